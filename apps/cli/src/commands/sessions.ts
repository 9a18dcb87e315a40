import { setTimeout as sleep } from 'node:timers/promises';

import { type Call, formatCount, formatDuration, type SessionOverview, STATE_NAMES, type Turn } from '@aepkit/activity';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, interruptible } from '../command.js';
import { type Endpoint, fetchJson, findEndpoint } from '../endpoint.js';
import { positive, URL_FLAG } from '../flags.js';
import { clip, column, escapeText, type Paint, painter, print } from '../terminal.js';
import { formatCost, type Usage } from './usage.js';

/** `aep status`. */
export const statusCommand = new Command('status')
  .description('Show which agent needs you, and what the others do.')
  .option('--watch', 'Refresh every 2 seconds until you press Ctrl-C')
  .option(...URL_FLAG)
  .option('--json', 'Print each session as a JSON object');
statusCommand.action(status);

type StatusFlags = FlagsOf<typeof statusCommand>;

/** `aep sessions`. */
export const sessionsCommand = new Command('sessions')
  .description('List sessions, the latest first.')
  .option('--limit <n>', 'Maximum number of sessions', positive, 20)
  .option(...URL_FLAG)
  .option('--json', 'Print each session as a JSON object')
  .addHelpText('after', '\nExample: aep sessions --limit 5');
sessionsCommand.action(sessions);

type SessionsFlags = FlagsOf<typeof sessionsCommand>;

/** `aep show`. */
export const showCommand = new Command('show')
  .description('Show the turns of a session, and the calls of its latest turn.')
  .argument('<session>', 'Id of the session, or its first characters')
  .option(...URL_FLAG)
  .option('--json', 'Print one JSON object')
  .addHelpText('after', '\nExample: aep show 3f2a');
showCommand.action(showSession);

type ShowFlags = FlagsOf<typeof showCommand>;

/** A session of the collector. */
export interface Session extends SessionOverview {
  readonly key: number;
}

interface Page {
  readonly now: number;
  readonly sessions: readonly Session[];
  readonly next?: number;
}

const MAX_PAGE = 500;
const REFRESH_MS = 2000;
/** Time for which `status` shows finished sessions. */
const RECENT_MS = 12 * 3_600_000;
/** Sessions that need you come first. */
const ORDER: readonly Session['state'][] = ['asks-you', 'working', 'failed', 'your-turn', 'quiet'];

/** Lists sessions, the one with the latest Event first. */
async function sessions(options: SessionsFlags): Promise<void> {
  const { limit } = options;
  const endpoint = await findEndpoint(options);
  const found: Session[] = [];
  let before: number | undefined;
  let now = 0;
  do {
    const page = await loadPage(endpoint, `limit=${Math.min(MAX_PAGE, limit - found.length)}${before === undefined ? '' : `&before=${before}`}`);
    found.push(...page.sessions);
    before = page.next;
    now = page.now;
  } while (before !== undefined && found.length < limit);
  await show(found.sort((a, b) => b.lastAt - a.lastAt), now, options);
}

/** Shows who needs you and who works. */
async function status(options: StatusFlags): Promise<void> {
  const endpoint = await findEndpoint(options);
  const once = async (): Promise<void> => {
    const { now, sessions: all } = await loadPage(endpoint, 'limit=200');
    const current = all.filter(({ state, lastAt }) => ORDER.includes(state) && (state === 'asks-you' || now - lastAt < RECENT_MS));
    current.sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state) || a.since - b.since);
    // On a terminal, each refresh starts at the top.
    if (options.watch === true && process.stdout.isTTY) process.stdout.write('\u001b[H\u001b[2J');
    if (current.length === 0 && options.json !== true) await print('No agent needs you, and none works.');
    await show(current, now, options);
  };
  if (options.watch !== true) {
    await once();
    return;
  }
  await interruptible(async (signal) => {
    while (!signal.aborted) {
      await once();
      await sleep(REFRESH_MS, undefined, { signal }).catch(() => undefined);
    }
  });
}

/** Shows the turns of a session, and the calls of its latest turn. */
async function showSession(id: string, options: ShowFlags): Promise<void> {
  const endpoint = await findEndpoint(options);
  const { now, session } = await findSession(endpoint, id);
  const { turns } = (await fetchJson(endpoint, `api/sessions/${session.key}`)) as { readonly turns: readonly Turn[] };
  const [latest] = turns;
  const costs = (await fetchJson(endpoint, `api/usage?by=turn&session=${session.key}&limit=1000`)) as Pick<Usage, 'rows'>;
  const { rows } = latest === undefined ? { rows: [] } : ((await fetchJson(endpoint, `api/sessions/${session.key}/calls?turn=${latest.number}&limit=${MAX_PAGE}`)) as { readonly rows: readonly Call[] });
  if (options.json === true) {
    await print(JSON.stringify({ session, turns, calls: rows, usage: costs.rows }));
    return;
  }
  const paint = painter(process.stdout);
  for (const text of [...sessionLines([session], now, paint), '', ...turns.toReversed().map((turn) => turnLine(turn, costs.rows.find(({ turn: number }) => number === turn.number)?.cost.usd ?? null, paint)), '', ...rows.map((call) => callLine(call, paint))]) await print(text);
}

/** Returns the session with an id, or the only one whose id starts with it. Throws CliError. */
export async function findSession(endpoint: Endpoint, id: string): Promise<{ readonly now: number; readonly session: Session }> {
  const { now, sessions: found } = await loadPage(endpoint, `limit=2&id=${encodeURIComponent(id)}`);
  const session = found.find((each) => each.session === id) ?? found[0];
  if (session === undefined) throw new CliError(`found no session whose id starts with ${escapeText(id)}`);
  if (session.session !== id && found.length > 1) throw new CliError(`the ids of several sessions start with ${escapeText(id)}: use more characters`, EXIT.usage);
  return { now, session };
}

/** Returns one page of sessions. Throws CliError. */
export async function loadPage(endpoint: Endpoint, query: string): Promise<Page> {
  const page = (await fetchJson(endpoint, `api/sessions?${query}`, { missing: 'has no list of sessions' })) as Partial<Page> | undefined;
  if (!Array.isArray(page?.sessions)) throw new CliError(`${endpoint.url} is not a collector`);
  return page as Page;
}

async function show(found: readonly Session[], now: number, { json }: ShowFlags): Promise<void> {
  const lines = json === true ? found.map((session) => JSON.stringify(session)) : sessionLines(found, now, painter(process.stdout));
  for (const text of lines) await print(text);
}

const COLOURS = { 'asks-you': 'yellow', failed: 'red', working: 'cyan', 'your-turn': 'bold', quiet: 'dim', ended: 'dim' } as const satisfies Record<Session['state'], keyof Paint>;

/** Returns a line per session: state and since when, name, agent, id, and what it is about. */
export function sessionLines(found: readonly Session[], now: number, paint: Paint): string[] {
  return found.map(({ state, since, name, agent, session, turn, asks, doing, turns, calls }) => {
    const action = state === 'asks-you' ? asks : state === 'working' ? doing : null;
    const about = action === null ? (turn?.prompt ?? `${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')}`) : `${action.tool ?? ''} ${action.text ?? ''}`.trim();
    const cells = [paint[COLOURS[state]](column(STATE_NAMES[state], 9)), column(formatDuration(now - since), 12), column(escapeText(name), 18), column(escapeText(agent), 12), paint.dim(escapeText(session).slice(0, 8).padEnd(8))];
    return `${cells.join('  ')}  ${clip(escapeText(about), 80)}`;
  });
}

function turnLine({ startedAt, outcome, prompt, number, calls, failedCalls }: Turn, usd: number | null, paint: Paint): string {
  const failed = failedCalls === 0 ? '' : paint.red(`, ${failedCalls} failed`);
  const cost = usd === null ? '' : paint.dim(`, ${formatCost(usd)}`);
  return `${timeOf(startedAt)}  ${column(outcome, 10)}  ${clip(escapeText(prompt ?? `turn ${number}`), 80)}  ${paint.dim(formatCount(calls, 'call'))}${failed}${cost}`;
}

function callLine({ startedAt, tool, text, outcome, ms, error }: Call, paint: Paint): string {
  const length = ms === null ? '' : ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : formatDuration(ms);
  const mark = outcome === 'completed' ? paint.dim(column(outcome, 10)) : outcome === 'failed' ? paint.red(column(outcome, 10)) : column(outcome, 10);
  return `${timeOf(startedAt)}  ${mark}  ${column(length, 8)}  ${column(escapeText(tool), 12)}  ${clip(escapeText(text ?? ''), 60)}${error === null ? '' : paint.red(`  ${clip(escapeText(error), 60)}`)}`;
}

/** Local time, as `tail` shows it. */
function timeOf(at: number): string {
  return new Date(at).toLocaleTimeString('sv-SE');
}
