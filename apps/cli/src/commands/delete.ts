import { formatCount } from '@aepkit/activity';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf } from '../command.js';
import { type Endpoint, fetchJson, findEndpoint } from '../endpoint.js';
import { timeOfFlag, URL_FLAG } from '../flags.js';
import { confirm, painter, print, say } from '../terminal.js';
import { findSession, loadPage, type Session, sessionLines } from './sessions.js';
import { folderOf } from './usage.js';

/** `aep delete`. */
export const deleteCommand = new Command('delete')
  .description('Delete sessions, with all that is stored about them.')
  .argument('[session...]', 'Ids of sessions, or their first characters')
  .option('--folder <path>', 'All sessions in this folder, as aep show names it')
  .option('--agent <agent>', 'All sessions of this agent, such as codex')
  .option('--before <time>', 'All sessions whose last Event is older: 2026-01-31, or 90d')
  .option('--yes', 'Delete without a question')
  .option(...URL_FLAG)
  .option('--json', 'Print the number of deleted sessions and Events as a JSON object')
  .addHelpText('after', '\nExample: aep delete --folder ~/code/shop --before 30d');
deleteCommand.action(deleteSessions);

type DeleteOptions = FlagsOf<typeof deleteCommand>;

/** `aep prune`. */
export const pruneCommand = new Command('prune')
  .description('Delete old sessions now, by the settings keep-days and keep-mb. The collector also does this every hour.')
  .option(...URL_FLAG)
  .option('--json', 'Print the number of deleted sessions and Events as a JSON object')
  .action(async (flags) => send(await findEndpoint(flags), 'api/prune', {}, flags));

const MAX_PAGE = 500;
/** Maximum number of sessions that are listed before the question. */
const MAX_SHOWN = 10;
/** Deleting takes about a second per GB. */
const TIMEOUT_MS = 30 * 60_000;

/** Deletes sessions with all that is stored about them. Asks first. */
async function deleteSessions(ids: readonly string[], options: DeleteOptions): Promise<void> {
  const { folder, agent, before, yes = false } = options;
  if (ids.length > 0 === ((folder ?? agent ?? before) !== undefined)) throw new CliError('name the sessions to delete, or use --folder, --agent or --before', EXIT.usage);
  if (folder === '') throw new CliError('--folder must not be empty', EXIT.usage);
  // With the capture level `full`, sessions have the whole path.
  const searches = folder === undefined ? [options] : [...new Set([folder, folderOf(folder)])].map((name) => ({ ...options, folder: name }));
  const endpoint = await findEndpoint(options);
  const now = Date.now();
  const found = ids.length > 0 ? await Promise.all(ids.map(async (id) => (await findSession(endpoint, id)).session)) : (await Promise.all(searches.map((search) => findAll(endpoint, search)))).flat();
  const sessions = [...new Map(found.map((session) => [session.key, session])).values()].filter((session) => agent === undefined || session.agent === agent);
  if (sessions.length === 0) {
    say('no session matches: nothing was deleted');
    return;
  }
  if (!yes) {
    if (!process.stdin.isTTY) throw new CliError('cannot ask without a terminal. Use --yes to delete without a question', EXIT.usage);
    for (const line of sessionLines(sessions.slice(0, MAX_SHOWN), now, painter(process.stderr))) say(line);
    if (sessions.length > MAX_SHOWN) say(`… and ${sessions.length - MAX_SHOWN} more`);
    if (!(await confirm(`Delete ${formatCount(sessions.length, 'session')} for good? [y/N] `))) {
      say('nothing was deleted');
      process.exitCode = EXIT.failure;
      return;
    }
  }
  await send(endpoint, 'api/delete', { sessions: sessions.map(({ key }) => key) }, options);
}

async function send(endpoint: Endpoint, path: string, request: object, { json }: DeleteOptions): Promise<void> {
  const deleted = (await fetchJson(endpoint, path, {
    method: 'POST',
    body: JSON.stringify(request),
    headers: { 'content-type': 'application/json' },
    timeoutMs: TIMEOUT_MS,
    missing: 'cannot delete sessions',
  })) as { readonly sessions: number; readonly events: number };
  await print(json === true ? JSON.stringify(deleted) : `Deleted ${formatCount(deleted.sessions, 'session')} with ${formatCount(deleted.events, 'Event')}.`);
}

async function findAll(endpoint: Endpoint, { folder, before }: DeleteOptions): Promise<readonly Session[]> {
  const query = new URLSearchParams({ limit: String(MAX_PAGE) });
  if (folder !== undefined) query.set('folder', folder);
  if (before !== undefined) query.set('until', String(timeOfFlag('before', before)));
  const found: Session[] = [];
  for (let next: number | undefined, isFirst = true; isFirst || next !== undefined; isFirst = false) {
    if (next !== undefined) query.set('before', String(next));
    const page = await loadPage(endpoint, query.toString());
    found.push(...page.sessions);
    next = page.next;
  }
  return found;
}
