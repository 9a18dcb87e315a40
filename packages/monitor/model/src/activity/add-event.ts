// An activity summarizes one session, and rows hold its details, such as turns and calls. The
// protocol calls a turn a "run".
import { type AepEvent, timeMs } from '@aepkit/envelope';
import { epochOf } from '@aepkit/envelope/internal';

import {
  type Change,
  emptyActivity,
  type EventOrder,
  type SessionActivity,
  type Step,
  stringAt,
} from './activity.js';
import { endTask } from './background.js';
import { correctCall, endCall, startCall } from './calls.js';
import { clampTime, rewindClock } from './clock.js';
import { updateLastCommand } from './commands.js';
import { readEventsSync } from './diff-reader.js';
import { correctEdits } from './edits.js';
import { addAgentMessage, addAnswer, addCompaction, addPrompt } from './messages.js';
import { ChangeCounter, invalidateCounts, invalidateCountsForRow } from './net-changes.js';
import { classifyError, endedInError, toSessionOutcome } from './outcome.js';
import { setPhase } from './phase.js';
import { setBranch, setFolder, setProject } from './project.js';
import { endRequest, markAnswerSent, settleRequest, startRequest } from './requests.js';
import { addRewind } from './rewinds.js';
import type { Call, Edit, Turn } from './rows.js';
import { promoteSlashCommand, recomputeTitle, setLabel } from './title.js';
import {
  continueTurn,
  endOpenTurns,
  endTurn,
  findForgottenRun,
  findTurn,
  recallTurn,
  setLatePrompt,
  setTurnEnd,
  startTurn,
} from './turns.js';
import { addCallUsage, addUsage, settleUsage } from './usage.js';
import { plainType, UNREPORTED } from './vendor-events.js';

/**
 * Returns whether {@link addEvent} accepts an Event, because it follows all those added so far.
 * That excludes other sessions' Events, and those without a position, such as commands.
 */
export function isNext(activity: SessionActivity, event: AepEvent): boolean {
  const isSameSession = event.session === activity.session && event.source === activity.source;
  if (!isSameSession || event.seq === undefined) return false;
  return activity.last === null || compareOrder(orderOf(event), activity.last) > 0;
}

/**
 * Adds a session's next Event, and returns the rows that it added or changed.
 *
 * Events must be added in session order (AEP-0001 §7.3). If one arrives late, start over with
 * {@link buildActivity}.
 *
 * @param arrivedAt when the Event was stored, in Unix milliseconds. If given, it replaces a
 * timestamp from the future
 * @throws RangeError if {@link isNext} is false
 */
export function addEvent(activity: SessionActivity, event: AepEvent, arrivedAt?: number): Change[] {
  if (!isNext(activity, event)) {
    throw new RangeError(
      'the Event is out of order, or from another session. Start over with buildActivity',
    );
  }
  const type = plainType(event.type);
  // A claim only takes up a position, unless it's all that we know of the session.
  if (type === 'session.claimed' && activity.last !== null) {
    moveTo(activity, orderOf(event));
    return [];
  }
  const statedTime = timeMs(event.time);
  const time = clampTime(statedTime, arrivedAt ?? Infinity);
  rewindClock(activity, arrivedAt ?? Infinity);
  activity.clockAheadMs = statedTime - time;
  moveTo(activity, orderOf(event));
  activity.agent = event.agent;
  activity.startedAt = activity.startedAt === 0 ? time : Math.min(activity.startedAt, time);
  activity.lastAt = Math.max(activity.lastAt, time);
  activity.hasText ||= hasText(event);

  // An Event can change a row several times, but each row should be returned once.
  const changes = new Map<Change['row'], Change>();
  const handler = HANDLERS.get(type);
  handler?.({
    activity,
    event,
    data: event.data ?? {},
    time,
    changed: (change) => changes.set(change.row, change),
  });
  activity.outcome = toSessionOutcome(activity, activity.recentTurns.at(-1));
  for (const change of changes.values()) {
    updateLastCommand(activity, change);
    invalidateCountsForRow(activity, change);
    promoteSlashCommand(activity, change);
  }
  // Which files count as scratch files depends on the session's folders.
  if (type === 'session.started' || type === 'session.project') invalidateCounts(activity, null);
  return [...changes.values()];
}

/** Builds a session's activity from its Events in any order, reporting each changed row. */
export function buildActivity(
  source: string,
  session: string,
  events: Iterable<AepEvent>,
  onChange: (change: Change) => void = () => undefined,
): SessionActivity {
  const activity = emptyActivity(source, session);
  // On an empty activity, this only drops other sessions' Events and those without a position.
  const ordered = [...events]
    .filter((event) => isNext(activity, event))
    .sort((a, b) => compareOrder(orderOf(a), orderOf(b)));
  const turns: Turn[] = [];
  const calls: Call[] = [];
  const edits: Edit[] = [];
  const storeRow = ({ kind, row }: Change): void => {
    const index = row.number - 1;
    if (kind === 'turn') turns[index] = row;
    if (kind === 'edit') edits[index] = row;
    if (kind === 'call') calls[index] = { ...row };
    if (kind === 'correction') Object.assign(calls[index] ?? {}, row);
  };
  for (const event of ordered) {
    // Skip duplicates.
    if (!isNext(activity, event)) continue;
    const run = findForgottenRun(activity, event);
    const evictedTurn = run === undefined ? undefined : turns.findLast((turn) => turn.run === run);
    if (evictedTurn !== undefined) recallTurn(activity, evictedTurn);
    for (const change of addEvent(activity, event)) {
      storeRow(change);
      onChange(change);
    }
  }

  const byId = new Map(ordered.map((event) => [event.id, event]));
  const counting = new ChangeCounter().count(activity, { edits, calls });
  const counts = readEventsSync(counting, (id) => JSON.stringify(byId.get(id)));
  for (const turn of turns.filter(({ number }) => counts.has(number))) {
    onChange({ kind: 'turn', row: Object.assign(turn, counts.get(turn.number)) });
  }
  return activity;
}

/** Nothing records where an epoch ended, so Events that are lost at its end go unnoticed. */
function moveTo(activity: SessionActivity, order: EventOrder): void {
  const [epoch, seq] = activity.last ?? order;
  const skipped = order[0] === epoch ? order[1] - seq - 1 : 0;
  if (skipped > 0) activity.missingEvents = (activity.missingEvents ?? 0) + skipped;
  activity.last = order;
}

/** Only the conversation counts, since even `default` keeps folders, titles and requests. */
function hasText({ type, capture }: AepEvent): boolean {
  return (capture === 'redacted' || capture === 'full') && /^(?:run|tool)\.|\.message\./.test(type);
}

export function orderOf(event: AepEvent): EventOrder {
  return [epochOf(event), event.seq ?? 0, event.id];
}

/** Two Events shouldn't share a position, but if they do, their ids break the tie. */
function compareOrder([epochA, seqA, idA]: EventOrder, [epochB, seqB, idB]: EventOrder): number {
  if (epochA !== epochB) return epochA - epochB;
  if (seqA !== seqB) return seqA - seqB;
  if (idA === idB) return 0;
  return idA < idB ? -1 : 1;
}

/** The handler for each Event type. Other types only show that the session is alive. */
const HANDLERS = new Map<string, (step: Step) => void>([
  ['session.started', startSession],
  ['session.project', setProject],
  ['session.branch', setBranch],
  ['session.named', (step) => setLabel(step, stringAt(step.data, 'name'))],
  ['session.model', (step) => setModel(step, stringAt(step.data, 'model'))],
  ['session.handoff', recordHandoff],
  ['session.rewound', rewind],
  ['session.busy', markBusy],
  ['session.idle', markIdle],
  ['session.compacted', addCompaction],
  ['session.ended', endSession],
  ['run.started', startRun],
  ['run.prompt', setLatePrompt],
  ['run.finished', finishRun],
  ['run.failed', failRun],
  ['run.cancelled', cancelRun],
  ['run.error', correctEnd],
  ['run.answer', correctAnswer],
  ['run.end_proposed', addAnswer],
  ['run.usage', addUsage],
  ['message.replied', addAgentMessage],
  ['message.agent.replied', addAgentMessage],
  ['message.submitted', addPrompt],
  ['tool.requested', handleToolUse],
  ['tool.completed', completeCall],
  ['tool.failed', (step) => endCall(step, 'failed')],
  ['tool.denied', (step) => endCall(step, 'denied')],
  ['tool.unfinished', (step) => endCall(step, 'unfinished')],
  ['tool.status', correctCall],
  ['tool.exited', endTask],
  ['tool.diffs', correctEdits],
  ['progress.status', setPhase],
  ['attention.requested', handleRequest],
  ['control.accepted', markAnswerSent],
  ['attention.answered', endRequest],
  ['attention.resolved', endRequest],
  ['attention.timeout', endRequest],
]);

/** An import can deliver an earlier model after the current one. */
function setModel({ activity, time }: Step, model: string | null): void {
  if (model === null || (activity.model !== null && time < activity.modelAt)) return;
  activity.model = model;
  activity.modelAt = time;
}

function recordHandoff({ activity, event }: Step): void {
  if (event.subject !== undefined) activity.continues ??= event.subject;
}

function rewind(step: Step): void {
  addRewind(step);
  recomputeTitle(step.activity);
}

function markBusy({ activity, time }: Step): void {
  activity.busyAt = time;
}

function markIdle({ activity, time }: Step): void {
  activity.busyAt = 0;
  activity.readyAt = time;
}

function endSession(step: Step): void {
  endOpenTurns(step);
  for (const { run } of step.activity.pendingTokens ?? []) {
    settleUsage(run === null ? step : { ...step, event: { ...step.event, run } });
  }
  for (const request of step.activity.openRequests) settleRequest(step, request, 'dismissed');
  step.activity.endedAt = step.time;
  step.activity.busyAt = 0;
}

function startRun(step: Step): void {
  reopenSession(step);
  step.activity.busyAt = 0;
  // Stop waiting for `unfinished` calls to end. The exceptions are calls that started after this
  // turn, which an import may be backfilling, and subagents' calls, which can continue in the
  // background. Their ends would otherwise be counted as new calls.
  step.activity.openCalls = step.activity.openCalls.filter(
    ({ outcome, startedAt, subagent }) =>
      outcome === 'running' || startedAt > step.time || subagent !== null,
  );
  // An agent runs one turn at a time. If an earlier one does continue, its next call reopens it.
  endOpenTurns(step);
  startTurn(step);
}

function finishRun(step: Step): void {
  endTurn(step, 'finished');
  addAnswer(step);
  addUsage(step);
  settleUsage(step);
}

/** At capture level `none`, only the subject reveals a crash. */
function failRun(step: Step): void {
  const isCrash = (stringAt(step.data, 'reason') ?? step.event.subject) === 'crashed';
  endTurn(step, isCrash ? 'crashed' : classifyError(step.data));
  settleUsage(step);
}

function cancelRun(step: Step): void {
  endTurn(step, step.event.subject === UNREPORTED ? 'unfinished' : 'cancelled');
  settleUsage(step);
}

function handleToolUse(step: Step): void {
  reopenSession(step);
  continueTurn(step);
  startCall(step);
}

function completeCall(step: Step): void {
  endCall(step, 'completed');
  addCallUsage(step);
}

function handleRequest(step: Step): void {
  reopenSession(step);
  // `idle_prompt` looks like a request, but only means that Claude Code awaits the next prompt.
  if (step.event.subject === 'idle_prompt') endOpenTurns(step);
  else startRequest(step);
}

/** Reopens an ended session, unless the Event predates its end. */
function reopenSession({ activity, time }: Step): void {
  if (activity.endedAt === null || time < activity.endedAt) return;
  activity.endedAt = null;
  activity.readyAt = time;
}

/** Applies a failure from a transcript, where hooks reported no end or assumed a cancellation. */
function correctEnd(step: Step): void {
  const turn = findTurn(step);
  if (turn === undefined || endedInError(turn)) return;
  setTurnEnd(step, turn, classifyError(step.data));
}

/**
 * Applies an answer that came after the turn's end, since the last one wins. With `is_answer`, a
 * transcript says that the turn finished normally after all.
 */
function correctAnswer(step: Step): void {
  addAnswer(step);
  const turn = findTurn(step);
  if (turn === undefined || turn.endedAt === null || step.time < turn.endedAt) return;
  const isResumed = step.event.data?.is_answer === true && step.time > turn.endedAt;
  if (turn.outcome !== 'finished' && !isResumed) return;
  setTurnEnd(step, turn, 'finished');
}

/** An ended session can be resumed under the same id. */
function startSession(step: Step): void {
  const { activity, data } = step;
  reopenSession(step);
  // After a quick restart, no `session.ended` separates the crash from this start.
  if (activity.outcome === 'crashed') activity.readyAt = Math.max(activity.readyAt, step.time);
  setFolder(step);
  setLabel(step, stringAt(data, 'label'));
  setModel(step, stringAt(data, 'gen_ai.request.model'));
}
