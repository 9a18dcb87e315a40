import { formatCallDuration, formatCost, formatCount } from '@aepkit/activity';
import type { Call, Cost, Session, Turn, UsageRow } from '@aepkit/api';
import { type Input, MAX_PAGE_ROWS } from '@aepkit/api/client';

import { clientCommand, CliError, EXIT, type FlagsOf, positive } from '../command.js';
import { HistoryClient } from '../history.js';
import { sessionLines } from '../session-text.js';
import { clip, column, formatTime, oneLine, paint, print } from '../terminal.js';

/** `aep show`. */
export const showCommand = clientCommand('show')
  .description('Show the turns of a session, what failed, and the calls of its latest turn.')
  .argument('<session>', 'Id of the session, or its first characters')
  .option('--turn <n>', 'Show only the turn with this number, and all its calls', positive)
  .addHelpText('after', '\nExample: aep show 3f2a');
showCommand.action(show);

/** Prompts, answers and errors are cut to this width. */
const MAX_TEXT_COLUMNS = 300;

/** The data that `show` prints about a session. */
interface Report {
  readonly session: Session;
  readonly turns: readonly Turn[];
  /** Calls of the last of the `turns`. Without turns, all calls. */
  readonly calls: readonly Call[];
  /** Failed calls of all `turns`. */
  readonly failures: readonly Call[];
  readonly usage: readonly UsageRow[];
}

async function show(id: string, flags: FlagsOf<typeof showCommand>): Promise<void> {
  const history = new HistoryClient(flags);
  // If several sources report this session, show the one with the latest Event.
  const [session] = await history.find(id);
  const report = await loadReport(history, session, flags.turn);
  await print(flags.json === true ? JSON.stringify(report) : reportLines(report, history.now));
}

/** @param turn number of the only turn to load */
async function loadReport(
  history: HistoryClient,
  session: Session,
  turn: number | undefined,
): Promise<Report> {
  const { sessionId } = session;
  const all = await allRows((page) =>
    history.call('GET /api/sessions/{sessionId}/turns', { sessionId, ...page }),
  );
  // Sort by time, because turns are numbered in order of arrival, and an import can add old turns
  // after newer ones.
  const turns = all
    .filter(({ number }) => turn === undefined || number === turn)
    .sort((a, b) => a.startedAt - b.startedAt);
  const latest = turns.at(-1);
  if (latest === undefined && turn !== undefined) {
    throw new CliError(
      `the session has ${formatCount(all.length, 'turn')}. Leave out --turn to list them`,
      EXIT.usage,
    );
  }

  const calls = await allCalls(history, { sessionId, turn: latest?.number });
  const failures = await allCalls(history, { sessionId, turn, outcome: ['failed'] });
  // The route returns at most 1,000 rows. Turns beyond that are shown without a cost.
  const { rows: usage } = await history.call('GET /api/usage', {
    by: 'turn',
    sessionId,
    limit: 1000,
  });
  return { session, turns, calls, failures, usage };
}

function reportLines(report: Report, now: number): string[] {
  const { session, turns, calls } = report;
  const about = [session.session, session.folder, session.branch, session.model].filter(
    (part) => part !== null,
  );
  const heading = [...sessionLines([session], now), paint.dim(about.map(oneLine).join('  '))];
  const body =
    turns.length === 0
      ? calls.flatMap(callLines)
      : turns.flatMap((turn) => turnLines(turn, report));

  const lines = [...heading, ...body];
  if (lacksReasons(report)) {
    lines.push(
      paint.dim(
        '\nThe reasons of failures were not stored. To read them in new sessions, run: aep setup',
      ),
    );
  }
  return lines;
}

/** Returns a turn with its failed calls. The latest turn has all its calls. */
function turnLines(turn: Turn, report: Report): string[] {
  const cost = report.usage.find((row) => row.turn === turn.number)?.cost;
  const isLatest = turn === report.turns.at(-1);
  const calls = isLatest
    ? report.calls
    : report.failures.filter((call) => call.turn === turn.number);

  const lines = ['', turnHeading(turn, cost)];
  if (turn.prompt !== null) lines.push(`  > ${clip(oneLine(turn.prompt), MAX_TEXT_COLUMNS)}`);
  for (const call of calls) lines.push(...callLines(call));
  if (turn.error !== null) lines.push(paint.red(`  Error: ${oneLine(turn.error)}`));
  if (turn.answer !== null) lines.push(`  ${clip(oneLine(turn.answer), MAX_TEXT_COLUMNS)}`);
  return lines;
}

/** Returns whether something failed, and the capture level has left out all text. */
function lacksReasons({ turns, failures }: Report): boolean {
  const hasTexts =
    turns.some(({ prompt }) => prompt !== null) || failures.some(({ text }) => text !== null);
  if (hasTexts) return false;
  return [...failures, ...turns].some(
    ({ outcome, error }) => outcome === 'failed' && error === null,
  );
}

function allCalls(
  history: HistoryClient,
  query: Input<'GET /api/sessions/{sessionId}/calls'>,
): Promise<Call[]> {
  return allRows((page) =>
    history.call('GET /api/sessions/{sessionId}/calls', { ...query, ...page }),
  );
}

async function allRows<Row extends Turn | Call>(
  readPage: (page: {
    after: number | undefined;
    limit: number;
  }) => Promise<{ rows: readonly Row[] }>,
): Promise<Row[]> {
  const all: Row[] = [];
  for (;;) {
    const { rows } = await readPage({ after: all.at(-1)?.number, limit: MAX_PAGE_ROWS });
    all.push(...rows);
    if (rows.length < MAX_PAGE_ROWS) return all;
  }
}

function turnHeading(
  { startedAt, outcome, number, calls, failedCalls }: Turn,
  cost: Cost | undefined,
): string {
  const failed = failedCalls === 0 ? '' : paint.red(`, ${failedCalls} failed`);
  // `estimatedUsd` is the part of the cost that comes from list prices and not from the agent.
  // Print "about" only if that part is at least a cent.
  const about = (cost?.estimatedUsd ?? 0) >= 0.01 ? 'about ' : '';
  const price = typeof cost?.usd === 'number' ? `, ${about}${formatCost(cost.usd)}` : '';
  const state = outcome === 'unfinished' ? 'no end reported' : outcome;
  return `${paint.bold(`Turn ${number}`)}  ${formatTime(startedAt)}  ${state}  ${formatCount(calls, 'call')}${failed}${price}`;
}

function callLines({ startedAt, tool, text, outcome, ms, error, exitCode }: Call): string[] {
  const length = ms === null ? '' : formatCallDuration(ms);
  const mark = paint[outcome === 'failed' ? 'red' : 'dim'](column(outcome, 10));
  // The Swedish format is 08:00:00.
  const time = new Date(startedAt).toLocaleTimeString('sv-SE');
  const cells = [time, mark, column(length, 10), oneLine(tool), clip(oneLine(text ?? ''), 80)];
  const line = `  ${cells.join('  ')}`.trimEnd();

  const reason = error ?? (exitCode === null ? null : `Exit code ${exitCode}`);
  if (reason === null) return [line];
  return [line, `            ${paint.red(clip(oneLine(reason), MAX_TEXT_COLUMNS))}`];
}
