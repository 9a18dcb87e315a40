import { formatCount, formatDuration, STATE_NAMES } from '@aepkit/activity';
import { lostCalls } from '@aepkit/agents/hooks';
import type { Seen, Session } from '@aepkit/api';
import { MAX_PAGE_ROWS } from '@aepkit/api/client';
import { hookFolder } from '@aepkit/config/folders';
import { delay, systemTimers } from '@aepkit/utils';

import { connect } from '../api.js';
import { clientCommand, CliError, type FlagsOf, interruptSignal, positive } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { folderNames, HistoryClient, NO_COLLECTOR } from '../history.js';
import { userSettings, variable } from '../installation.js';
import {
  clip,
  column,
  exactJson,
  oneLine,
  paint,
  print,
  say,
  shortId,
  stringWidth,
} from '../terminal.js';

/** `aep status`. */
export const statusCommand = clientCommand('status')
  .description('Show which agent needs you, what the others do, and what is new.')
  .option('--watch', 'Refresh every 2 seconds until you press Ctrl-C')
  .option('--seen', 'Mark all that has happened as seen, here and on the page');
statusCommand.action(status);

/** `aep sessions`. */
export const sessionsCommand = clientCommand('sessions')
  .description('List sessions, the latest first.')
  .option('--folder <path>', 'Only sessions in this folder and below it')
  .option('--limit <n>', 'Maximum number of sessions', positive, 20)
  .addHelpText('after', '\nExample: aep sessions --folder . --limit 5')
  .action(async (flags) => {
    const history = new HistoryClient(flags);
    const found = await history.sessions({ folder: folderNames(flags.folder), limit: flags.limit });
    if (found.length === 0 && flags.json !== true) {
      say('found no sessions. To add past ones, run: aep import --from all');
    }
    await print(flags.json === true ? found.map(exactJson) : sessionLines(found, history.now));
  });

const REFRESH_MS = 2000;
/** Time for which `status` shows finished sessions. */
const RECENT_MS = 12 * 3_600_000;
/** Sessions that need you come first. */
const ORDER: readonly Session['state'][] = [
  'asks-you',
  'working',
  'failed',
  'your-turn',
  'ended',
  'quiet',
];
const COLOURS = {
  'asks-you': 'yellow',
  failed: 'red',
  working: 'cyan',
  'your-turn': 'bold',
  quiet: 'dim',
  ended: 'dim',
} as const;
/** Lines of the screen that `status` keeps free for its notes and the prompt. */
const SPARE_ROWS = 8;
/** Width of a line if the output is not a terminal. */
const PIPE_COLUMNS = 160;
const CLEAR_SCREEN = '\u001b[H\u001b[2J';

async function status(flags: FlagsOf<typeof statusCommand>): Promise<void> {
  const history = new HistoryClient(flags);
  const isRedrawn = flags.watch === true && flags.json !== true && process.stdout.isTTY;
  if (flags.seen === true) {
    const api = connect(await findEndpoint(flags));
    await api.call('PUT /api/seen', { body: { at: Date.now() } });
  }
  const show = async (): Promise<void> => {
    const [all, seen] = await Promise.all([
      history.sessions({ limit: MAX_PAGE_ROWS }),
      history.call('GET /api/seen'),
    ]);
    const current = all.filter((session) => isCurrent(session, history.now, seen)).sort(byUrgency);
    const lines =
      flags.json === true
        ? current.map(exactJson)
        : [
            ...statusLines(current, history.now, seen),
            ...lostLines(flags.url, seen),
            ...(await uplinkLines(history)),
          ];
    if (isRedrawn) {
      process.stdout.write(history.isOffline ? `${CLEAR_SCREEN}${NO_COLLECTOR}\n` : CLEAR_SCREEN);
    }
    await print(lines);
  };
  if (flags.watch !== true) return show();
  const signal = interruptSignal();
  do {
    await show().catch((error: unknown) => {
      // After an upgrade or many Events, the collector needs a while.
      if (!(error instanceof CliError && error.message.includes(': catching-up'))) throw error;
      say(error.message);
    });
  } while (await delay(systemTimers, REFRESH_MS, signal));
}

/**
 * Returns whether `status` shows a session. An ended one stays until you have seen it, since agents
 * in scripts end right after their turn.
 */
function isCurrent({ state, lastAt, turns }: Session, now: number, { seenAt }: Seen): boolean {
  if (state === 'asks-you') return true;
  return now - lastAt < RECENT_MS && (state !== 'ended' || (turns > 0 && lastAt > seenAt));
}

/**
 * Sorts by state. Among those that ask you, the one that has waited longest comes first. In other
 * states, the latest one does.
 */
function byUrgency(a: Session, b: Session): number {
  return (
    ORDER.indexOf(shownState(a)) - ORDER.indexOf(shownState(b)) ||
    (a.state === 'asks-you' ? a.since - b.since : b.since - a.since)
  );
}

/** An agent in a script ends right after its turn, and `ended` would hide that the turn failed. */
function shownState({ state, turn }: Session): Session['state'] {
  return state === 'ended' && turn?.outcome === 'failed' ? 'failed' : state;
}

function statusLines(
  current: readonly Session[],
  now: number,
  { seenAt, finished, failed }: Seen,
): string[] {
  const room = Math.max(1, (process.stdout.rows || Infinity) - SPARE_ROWS);
  const lines = sessionLines(current.slice(0, room), now);
  if (current.length === 0) lines.push('No agent needs you, and none works.');
  if (current.length > room) lines.push(`… and ${current.length - room} more: aep sessions`);
  const failures = failed === 0 ? '' : `, ${failed} failed`;
  if (finished > 0) {
    lines.push(
      '',
      `New in the last ${formatDuration(now - seenAt)}: ${formatCount(finished, 'turn')}${failures}. Clear it with --seen.`,
    );
  }
  return lines;
}

/**
 * Returns a warning if your own collector has lost hook calls since the last `--seen`. The listed
 * sessions may then be out of date.
 */
function lostLines(url: string | undefined, { seenAt }: Seen): string[] {
  const lost =
    (url ?? variable('AEP_URL')) === undefined
      ? lostCalls(hookFolder(userSettings().data))
      : undefined;
  return lost === undefined || lost.time <= seenAt
    ? []
    : [`${formatCount(lost.count, 'hook call')} got lost lately. For details, run: aep doctor`];
}

async function uplinkLines(history: HistoryClient): Promise<string[]> {
  const uplink = await history.uplink();
  if (uplink === null) return [];
  const { url, capture, waiting, error } = uplink;
  const state = waiting === 0 ? 'all sent' : `${formatCount(waiting, 'Event')} to send`;
  return [
    oneLine(
      `Uplink to ${url} (${capture}): ${state}${error === null ? '' : `. Problem: ${error}`}`,
    ),
  ];
}

/**
 * Returns a line per session: state and since when, name, agent, id, and what it is about. With
 * several machines, it names the machine.
 */
export function sessionLines(found: readonly Session[], now: number): string[] {
  const hasMachines = new Set(found.map(machineOf).filter((name) => name !== '')).size > 1;
  const columns = [
    found.map(({ since }) => formatDuration(now - since)),
    ...(hasMachines ? [found.map(machineOf)] : []),
    found.map(({ name }) => name),
    found.map(({ agent }) => agent),
    found.map(({ session }) => shortId(session)),
  ].map(aligned);
  return found.map((session, index) => {
    const state = shownState(session);
    const start = [
      paint[COLOURS[state]](column(STATE_NAMES[state], 9)),
      ...columns.map((cells) => cells[index]),
      '',
    ].join('  ');
    return (
      start +
      clip(
        oneLine(subjectOf(session)),
        Math.max(10, (process.stdout.columns || PIPE_COLUMNS) - stringWidth(start)),
      )
    );
  });
}

/** Returns cells with the width of the widest one, at most 18 columns. */
function aligned(texts: readonly string[]): string[] {
  const cells = texts.map((text) => clip(oneLine(text), 18));
  const width = cells.reduce((widest, cell) => Math.max(widest, stringWidth(cell)), 0);
  return cells.map((cell) => column(cell, width));
}

/**
 * `aep emit` and emitters without a `host` have `localhost` in their source. That can be any
 * machine, so the result is empty for them.
 */
function machineOf({ source }: Session): string {
  const host = URL.parse(source)?.hostname ?? '';
  return host === 'localhost' ? '' : host;
}

function subjectOf({ state, turn, asks, doing, turns, calls }: Session): string {
  const action = state === 'asks-you' ? asks : doing;
  if (action !== null && (state === 'asks-you' || state === 'working')) {
    return `${action.tool ?? ''} ${action.text ?? ''}`;
  }
  if (turn?.outcome === 'failed' && turn.error !== null) return turn.error;
  const failures =
    turn === null || turn.failedCalls === 0
      ? ''
      : `(${formatCount(turn.failedCalls, 'call')} failed) `;
  return (
    failures + (turn?.prompt ?? `${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')}`)
  );
}
