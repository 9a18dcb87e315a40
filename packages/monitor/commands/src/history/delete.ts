import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import {
  clientCommand,
  CliError,
  type Endpoint,
  findEndpoint,
  type FlagsOf,
  formatTime,
  pastTime,
  UsageError,
} from '@aepkit/commands';
import { isExplicitPrefix, prefixRoot } from '@aepkit/envelope/internal';
import type { Deleted, Session } from '@aepkit/model/api';
import { defined, formatCount } from '@aepkit/utils';
import { InvalidArgumentError } from '@commander-js/extra-typings';

import { connect, type ConnectOptions } from '../client/api.js';
import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { confirm } from '../prompts.js';
import { commaList, toSessionFilter } from '../sessions/filter.js';
import { sessionTable } from '../sessions/session-text.js';

/** The timeout is generous: deleting takes about a second per gigabyte. */
const DELETE_OPTIONS: ConnectOptions = {
  timeoutMs: 30 * 60_000,
  missing: 'cannot delete sessions',
};

export function deleteCommand(context: MonitorContext) {
  const command = clientCommand('delete')
    .description(
      "Delete sessions and everything aepkit has stored about them. Your agents' own transcripts are kept.",
    )
    .argument(
      '[session...]',
      "The session's number or whole id. Or all under a prefix, such as cust-7/",
    )
    .option('--project <project>', 'All sessions of this project: its name or its path')
    .option('--folder <path>', 'All sessions in this folder, below it, or in its worktrees')
    .option(
      '--agent <names>',
      `All sessions of these agents, such as ${EXAMPLE_AGENT.name}`,
      commaList,
    )
    .option(
      '--since <time>',
      'All sessions that started at or after this time: 2026-01-31, or 2h',
      pastTime,
    )
    .option(
      '--before <time>',
      'All sessions with no activity since this time: 2026-01-31, or 90d',
      parseBefore,
    )
    .option('--yes', "Don't ask for confirmation, and take every name exactly")
    .addHelpText('after', '\nExample: aep history delete --folder ~/code/shop --before 30d');
  command.action((ids, flags) => deleteSessions(context, ids, flags));
  return command;
}

function parseBefore(text: string): number {
  if (/^\d+ ?m[a-z]*(?: ago)?$/i.test(text)) {
    throw new InvalidArgumentError(
      'Months and minutes are easy to confuse. Use days, hours or seconds, such as 180d or 360s.',
    );
  }
  const time = pastTime(text);
  // In the morning, `23:00` probably means yesterday, and every session is before tonight.
  if (!/^\d\d:/.test(text) || time <= Date.now()) return time;
  throw new InvalidArgumentError(
    `That time is still to come. Add its day, as in "yesterday ${text}".`,
  );
}

export function pruneCommand(context: MonitorContext) {
  return clientCommand('prune')
    .description(
      'Delete old sessions now, according to the keep-days and keep-mb settings. The monitor also does this every hour.',
    )
    .option('--trust-clock', 'Confirm that the system date is right after a jump')
    .action(async (flags) => {
      const api = connect(context, await findEndpoint(context, flags), DELETE_OPTIONS);
      const deleted = await api.call('POST /api/prune', { trustClock: flags.trustClock });
      await printDeleted(context, deleted, flags);
    });
}

type DeleteFlags = FlagsOf<typeof deleteCommand>;

const SESSIONS_PER_REQUEST = 10_000;
/** How many sessions to list before asking for confirmation. */
const MAX_SHOWN = 10;
const TRANSCRIPTS_STAY =
  "The agent's own transcript isn't deleted. To remove that too, delete the session in the agent or from its folder.";

async function deleteSessions(
  context: MonitorContext,
  ids: readonly string[],
  flags: DeleteFlags,
): Promise<void> {
  const { project, folder, agent, since, before } = flags;
  const hasIds = ids.length > 0;
  const hasFilter = (project ?? folder ?? agent ?? since ?? before) !== undefined;
  if (hasIds === hasFilter) {
    throw new UsageError(
      'name the sessions to delete, or use --project, --folder, --agent, --since or --before, but not both',
    );
  }
  if (ids.some((id) => prefixRoot(id) === '')) throw new UsageError('a name must not be empty');

  const endpoint = await findEndpoint(context, flags);
  // Passing a URL disables the fallback to the data folder, which lacks any hook calls that are
  // still in the spool.
  const history = new HistoryClient(context, { url: endpoint.url });
  const sessions = await selectSessions(history, ids, flags);
  if (flags.yes !== true && sessions.length > 0) {
    await confirmDeletion(context, sessions, flags, history.now);
  }

  const isConfirmed = flags.yes === true || sessions.length > 0;
  const prefixes = ids.filter((id) => isConfirmed && isExplicitPrefix(id));
  // On a retry, the id of the session that's gone would be taken for another one's number.
  const bareNumbers = ids.filter(
    (id) =>
      flags.yes === true && /^\d+$/.test(id) && !sessions.some(({ session }) => session === id),
  );
  const names = {
    ...(prefixes.length > 0 && { prefixes }),
    ...(bareNumbers.length > 0 && { bareNumbers }),
  };
  const sessionIds = sessions.map(({ sessionId }) => sessionId);
  await printDeleted(context, await sendDeletions(context, endpoint, sessionIds, names), flags);
  if (sessions.length > 0) context.say(TRANSCRIPTS_STAY);
}

async function selectSessions(
  history: HistoryClient,
  ids: readonly string[],
  flags: DeleteFlags,
): Promise<Session[]> {
  const { project, folder, agent, since, before } = flags;
  // Without a prompt, nobody would see a wrong guess.
  const isExact = flags.yes === true;
  const matches: Session[] = [];
  // Sequential, since the user may have to pick among matches.
  for (const id of ids) matches.push(...(await findNamed(history, id, isExact)));
  if (ids.length === 0) {
    await history.waitForRebuild();
    const filter = await toSessionFilter(history, defined({ project, folder, agent }), { isExact });
    // The list includes sessions that merely overlap the period, so filter those out.
    const candidates = await history.sessions({ ...filter, since, until: before, withEmpty: true });
    matches.push(
      ...candidates.filter(
        ({ startedAt, lastAt }) =>
          startedAt >= (since ?? -Infinity) && lastAt < (before ?? Infinity),
      ),
    );
  }
  // Two ids can mean the same session.
  const byId = new Map(matches.map((session) => [session.sessionId, session]));
  return [...byId.values()];
}

async function findNamed(
  history: HistoryClient,
  name: string,
  isExact: boolean,
): Promise<readonly Session[]> {
  if (!isExplicitPrefix(name)) {
    return await history.find(name, { match: isExact ? 'exact' : 'title' });
  }
  await history.waitForRebuild();
  return await history.findUnder(name);
}

/** Lists the sessions, and throws unless the user confirms. */
async function confirmDeletion(
  context: MonitorContext,
  sessions: readonly Session[],
  { since, before }: DeleteFlags,
  now: number,
): Promise<void> {
  const { lines } = await sessionTable(context, sessions.slice(0, MAX_SHOWN), { now });
  for (const line of lines) context.stderr.write(`${line}\n`);
  if (sessions.length > MAX_SHOWN) context.say(`… and ${sessions.length - MAX_SHOWN} more`);
  const period = [
    ...(since === undefined ? [] : [` started since ${formatTime(since)}`]),
    ...(before === undefined ? [] : [` with no activity since ${formatTime(before)}`]),
  ].join(',');
  const question = `Permanently delete ${formatCount(sessions.length, 'session')}${period}?`;
  if (!(await confirm(context, question))) throw new CliError('nothing was deleted');
}

async function sendDeletions(
  context: MonitorContext,
  endpoint: Endpoint,
  ids: readonly number[],
  names: { readonly prefixes?: string[]; readonly bareNumbers?: string[] },
): Promise<Deleted> {
  const api = connect(context, endpoint, DELETE_OPTIONS);
  const deleted = { sessions: 0, events: 0 };
  // A prefix may have Events even if it has no session.
  const end = Math.max(ids.length, names.prefixes === undefined ? 0 : 1);
  for (let start = 0; start < end; start += SESSIONS_PER_REQUEST) {
    const sessionIds = ids.slice(start, start + SESSIONS_PER_REQUEST);
    const body = { sessionIds, ...(start === 0 && names) };
    const { sessions, events } = await api.call('POST /api/delete', { body });
    deleted.sessions += sessions;
    deleted.events += events;
  }
  return deleted;
}

async function printDeleted(
  context: MonitorContext,
  deleted: Deleted,
  { json }: { readonly json?: boolean },
): Promise<void> {
  await context.print(
    json === true
      ? JSON.stringify(deleted)
      : `Deleted ${formatCount(deleted.sessions, 'session')} with ${formatCount(deleted.events, 'Event')}.`,
  );
}
