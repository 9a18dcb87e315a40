import { formatDuration, isCurrent } from '@aepkit/activity';
import { lostCalls } from '@aepkit/agents/lost-calls';
import type { Seen, Session } from '@aepkit/api';
import { MAX_PAGE_ROWS } from '@aepkit/api/client';
import { clientCommand, exactJson, findEndpoint, type FlagsOf, oneLine } from '@aepkit/commands';
import { hookFolder } from '@aepkit/config/folders';
import { delay, formatCount, systemTimers } from '@aepkit/utils';

import { connect, RequestError } from '../client/api.js';
import { describeOffline, HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { findGauges, limitHintLines, limitLines } from './limit-text.js';
import { sessionLines } from './session-text.js';

/** `aep status`. */
export function statusCommand(context: MonitorContext) {
  const command = clientCommand('status')
    .description('Show which agent needs you, what the others do, and how near their limits are.')
    .option('--watch', 'Refresh every 2 seconds until you press Ctrl-C')
    .option('--seen', 'Mark all that has happened as seen, here and on the page');
  command.action((flags) => status(context, flags));
  return command;
}

const REFRESH_MS = 2000;
/** Time for which `status` shows ended sessions. */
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
/** Lines of the screen that `status` keeps free for its notes and the prompt. */
const SPARE_ROWS = 8;
const CLEAR_SCREEN = '\u001b[H\u001b[2J';

type StatusFlags = FlagsOf<typeof statusCommand>;

async function status(context: MonitorContext, flags: StatusFlags): Promise<void> {
  const history = new HistoryClient(context, flags);
  if (flags.seen === true) {
    const api = connect(context, await findEndpoint(context, flags));
    await api.call('PUT /api/seen', { body: { at: Date.now() } });
  }
  if (flags.watch === true) await watch(context, history, flags);
  else await context.print(await loadLines(context, history, flags));
}

async function watch(
  context: MonitorContext,
  history: HistoryClient,
  flags: StatusFlags,
): Promise<void> {
  const isRedrawn = flags.json !== true && context.stdout.isTTY;
  const signal = context.interruptSignal();
  do {
    try {
      const lines = await loadLines(context, history, flags);
      if (isRedrawn) {
        context.stdout.write(
          history.isOffline ? `${CLEAR_SCREEN}${describeOffline(context)}\n` : CLEAR_SCREEN,
        );
      }
      await context.print(lines);
    } catch (error) {
      // After an upgrade or many Events, the collector needs a while.
      if (!(error instanceof RequestError && error.cause.code === 'catching-up')) throw error;
      context.say(error.message);
    }
  } while (await delay(systemTimers, REFRESH_MS, signal));
}

async function loadLines(
  context: MonitorContext,
  history: HistoryClient,
  { json, url }: StatusFlags,
): Promise<string[]> {
  const [all, seen] = await Promise.all([
    history.sessions({ limit: MAX_PAGE_ROWS }),
    history.call('GET /api/seen'),
  ]);
  const current = all.filter((session) => isListed(session, history.now, seen)).sort(byUrgency);
  const limits = await history.limits();
  if (json === true) {
    return current.map((session) => exactJson({ ...session, ...findGauges(limits, session) }));
  }
  const notes = [...limitHintLines(limits, current), ...limitLines(limits)];
  return [
    ...statusLines(context, current, history.now, { seen, noteRows: notes.length }),
    ...notes,
    ...lostLines(context, url, seen),
    ...(await uplinkLines(history)),
  ];
}

/**
 * Returns whether `status` shows a session: those that the page counts, and ended ones until you
 * have seen them. Agents in scripts end right after their turn.
 */
function isListed(session: Session, now: number, { seenAt }: Seen): boolean {
  const { state, lastAt, turns } = session;
  if (isCurrent(session, now)) return true;
  return state === 'ended' && turns > 0 && lastAt > seenAt && now - lastAt < RECENT_MS;
}

/**
 * Sorts by state. Among those that ask you, the one that has waited longest comes first. In other
 * states, the latest one does.
 */
function byUrgency(a: Session, b: Session): number {
  const byState = ORDER.indexOf(a.state) - ORDER.indexOf(b.state);
  if (byState !== 0) return byState;
  return a.state === 'asks-you' ? a.since - b.since : b.since - a.since;
}

function statusLines(
  context: MonitorContext,
  current: readonly Session[],
  now: number,
  { seen, noteRows }: { readonly seen: Seen; readonly noteRows: number },
): string[] {
  const { seenAt, finished, failed } = seen;
  const room = Math.max(1, (context.stdout.rows || Infinity) - SPARE_ROWS - noteRows);
  const lines = sessionLines(context, current.slice(0, room), now);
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
function lostLines(context: MonitorContext, url: string | undefined, { seenAt }: Seen): string[] {
  if ((url ?? context.variable('AEP_URL')) !== undefined) return [];
  const lost = lostCalls(hookFolder(context.settings().data));
  if (lost === undefined || lost.time <= seenAt) return [];
  return [`${formatCount(lost.count, 'hook call')} got lost lately. For details, run: aep doctor`];
}

async function uplinkLines(history: HistoryClient): Promise<string[]> {
  const uplink = await history.uplink();
  if (uplink === null) return [];
  const { url, capture, waiting, leftOut, error } = uplink;
  const state = waiting === 0 ? 'all sent' : `${formatCount(waiting, 'Event')} to send`;
  const taken = leftOut === 0 ? '' : `, except ${formatCount(leftOut, 'Event')} (see: aep doctor)`;
  const problem = error === null ? '' : `. Problem: ${error}`;
  return [oneLine(`Uplink to ${url} (${capture}): ${state}${taken}${problem}`)];
}
