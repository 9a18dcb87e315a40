import { OWNER, UNKNOWN } from '@aepkit/access/principal';
import { describeState, formatDuration } from '@aepkit/activity';
import type { Session } from '@aepkit/api';
import { clip, column, oneLine, paint, shortId, stringWidth } from '@aepkit/commands';
import { formatCount } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';

const COLOURS = {
  'asks-you': 'yellow',
  failed: 'red',
  working: 'cyan',
  'your-turn': 'bold',
  quiet: 'dim',
  ended: 'dim',
} as const;
/** Width of a line if the output is not a terminal. */
const PIPE_COLUMNS = 160;
const MAX_CELL_COLUMNS = 18;
const MIN_SUBJECT_COLUMNS = 10;

/**
 * Returns a line per session: state and since when, name, agent, id, and what it is about. With
 * several machines, it names the machine. Unless all sessions are yours, it names the sender.
 */
export function sessionLines(
  context: MonitorContext,
  found: readonly Session[],
  now: number,
): string[] {
  const machines = found.map(findMachine);
  const hasMachines = new Set(machines.filter((name) => name !== '')).size > 1;
  const hasSenders = found.some(({ sender }) => sender !== OWNER && sender !== UNKNOWN);
  const columns = [
    found.map((session) => formatDuration(now - findStart(session))),
    ...(hasSenders ? [found.map(({ sender }) => sender)] : []),
    ...(hasMachines ? [machines] : []),
    found.map(({ name }) => name),
    found.map(({ agent }) => agent),
    found.map(({ session }) => shortId(session)),
  ].map(align);
  const width = context.stdout.columns || PIPE_COLUMNS;

  return found.map((session, index) => {
    const { state } = session;
    const stateCell = paint[COLOURS[state]](column(describeState(session), 9));
    const start = `${stateCell}  ${columns.map((cells) => cells[index]).join('  ')}  `;
    const room = Math.max(MIN_SUBJECT_COLUMNS, width - stringWidth(start));
    return start + clip(oneLine(describeSubject(session)), room);
  });
}

/** Returns cells with the width of the widest one. */
function align(texts: readonly string[]): string[] {
  const cells = texts.map((text) => clip(oneLine(text), MAX_CELL_COLUMNS));
  const width = cells.reduce((widest, cell) => Math.max(widest, stringWidth(cell)), 0);
  return cells.map((cell) => column(cell, width));
}

/**
 * `aep emit` and emitters without a `host` have `localhost` in their source. That can be any
 * machine, so the result is empty for them.
 */
function findMachine({ source }: Session): string {
  const host = URL.parse(source)?.hostname ?? '';
  return host === 'localhost' ? '' : host;
}

function describeSubject(session: Session): string {
  const { state, turn, asks, doing } = session;
  const action = state === 'asks-you' ? asks : doing;
  if (action !== null && (state === 'asks-you' || state === 'working')) {
    return `${action.tool ?? ''} ${action.text ?? ''}`;
  }
  if (turn?.outcome === 'crashed' && state === 'ended') return `Crashed: ${describeWork(session)}`;
  if (turn?.outcome !== 'failed') return describeWork(session);
  // An agent in a script ends right after its turn, and `Ended` alone would hide the failure.
  const reason = turn.error ?? describeWork(session);
  return state === 'failed' ? reason : `Failed: ${reason}`;
}

function describeWork({ turn, turns, calls }: Session): string {
  const failedCalls = turn?.failedCalls ?? 0;
  const subject = turn?.prompt ?? `${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')}`;
  return failedCalls === 0 ? subject : `(${formatCount(failedCalls, 'call')} failed) ${subject}`;
}

/** Returns since when a session has the state that its line names, such as "Paused". */
function findStart({ state, since, phase }: Session): number {
  return state === 'working' && phase !== undefined ? phase.since : since;
}
