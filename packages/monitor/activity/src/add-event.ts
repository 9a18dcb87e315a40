// An activity is the summary of one session. Rows are its details, such as turns and calls. The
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
import { limitTime, rewindClock } from './clock.js';
import { noteLastCommand } from './commands.js';
import { readEventsSync } from './diff-reader.js';
import { correctEdits } from './edits.js';
import { addAgentMessage, addAnswer, addCompaction, addPrompt } from './messages.js';
import { ChangeCounter, noteChangedFiles, outdateCounts } from './net-changes.js';
import { classifyError, endedInError, toSessionOutcome } from './outcome.js';
import { setPhase } from './phase.js';
import { setBranch, setFolder, setProject } from './project.js';
import { endRequest, sendAnswer, settleRequest, startRequest } from './requests.js';
import { addRewind } from './rewinds.js';
import type { Call, Edit, Turn } from './rows.js';
import { noteWork, renewTitle, setLabel } from './title.js';
import {
  continueTurn,
  endOpenTurns,
  endTurn,
  findForgottenRun,
  findTurn,
  recallTurn,
  setLatePrompt,
  startTurn,
} from './turns.js';
import { addUsage } from './usage.js';
import { plainType, UNREPORTED } from './vendor-events.js';

/**
 * Returns whether an Event comes after all that were added, so that {@link addEvent} takes it. It
 * is false for Events of other sessions, and for Events without a position, such as commands.
 */
export function isNext(activity: SessionActivity, event: AepEvent): boolean {
  if (
    event.session !== activity.session ||
    event.source !== activity.source ||
    event.seq === undefined
  ) {
    return false;
  }
  return activity.last === null || compareOrder(orderOf(event), activity.last) > 0;
}

/**
 * Adds the next Event of a session, and returns the rows that it added or changed.
 *
 * Events have to come in the order of their session (AEP-0001 §7.3). If one is late, start again:
 * {@link buildActivity} with all of them.
 *
 * @param arrivedAt when the Event was stored, in milliseconds since 1970. An Event from the future
 *   counts as having happened then. Default: its own time always counts
 * @throws RangeError if {@link isNext} is false
 */
export function addEvent(activity: SessionActivity, event: AepEvent, arrivedAt?: number): Change[] {
  if (!isNext(activity, event)) {
    throw new RangeError(
      'the Event does not come after those that were added. Start again with buildActivity',
    );
  }
  const statedTime = timeMs(event.time);
  const time = limitTime(statedTime, arrivedAt ?? Infinity);
  rewindClock(activity, arrivedAt ?? Infinity);
  activity.clockAheadMs = statedTime - time;
  activity.last = orderOf(event);
  activity.agent = event.agent;
  activity.startedAt = activity.startedAt === 0 ? time : Math.min(activity.startedAt, time);
  activity.lastAt = Math.max(activity.lastAt, time);
  activity.hasText ||= hasText(event);

  // One Event can change a row several times. The map returns each row once.
  const changes = new Map<Change['row'], Change>();
  const type = plainType(event.type);
  const read = READERS.get(type);
  read?.({
    activity,
    event,
    data: event.data ?? {},
    time,
    changed: (change) => changes.set(change.row, change),
  });
  activity.outcome = toSessionOutcome(activity, activity.recentTurns.at(-1));
  for (const change of changes.values()) {
    noteLastCommand(activity, change);
    noteChangedFiles(activity, change);
    noteWork(activity, change);
  }
  // The session's folders decide what is a scratch file.
  if (type === 'session.started' || type === 'session.project') outdateCounts(activity, null);
  return [...changes.values()];
}

/**
 * Returns the activity of a session from all its Events, in any order, and calls back with each row
 * that changes.
 */
export function buildActivity(
  source: string,
  session: string,
  events: Iterable<AepEvent>,
  onChange: (change: Change) => void = () => undefined,
): SessionActivity {
  const activity = emptyActivity(source, session);
  // The activity is still empty, so this only drops Events of other sessions, and those without a
  // position.
  const ordered = [...events]
    .filter((event) => isNext(activity, event))
    .sort((a, b) => compareOrder(orderOf(a), orderOf(b)));
  const turns: Turn[] = [];
  const calls: Call[] = [];
  const edits: Edit[] = [];
  const keep = ({ kind, row }: Change): void => {
    const index = row.number - 1;
    if (kind === 'turn') turns[index] = row;
    if (kind === 'edit') edits[index] = row;
    if (kind === 'call') calls[index] = { ...row };
    if (kind === 'correction') Object.assign(calls[index] ?? {}, row);
  };
  for (const event of ordered) {
    // The same Event can come twice.
    if (!isNext(activity, event)) continue;
    const run = findForgottenRun(activity, event);
    const forgotten = run === undefined ? run : turns.findLast((turn) => turn.run === run);
    if (forgotten !== undefined) recallTurn(activity, forgotten);
    for (const change of addEvent(activity, event)) {
      keep(change);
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

/** Only the conversation counts. The level `default` keeps folders, titles and requests, too. */
function hasText({ type, capture }: AepEvent): boolean {
  return (capture === 'redacted' || capture === 'full') && /^(?:run|tool)\.|\.message\./.test(type);
}

function orderOf(event: AepEvent): EventOrder {
  return [epochOf(event), event.seq ?? 0, event.id];
}

/**
 * Compares by epoch, `seq` and id. Two Events at one position break the rules, but their ids give
 * every reader the same order.
 */
function compareOrder([epochA, seqA, idA]: EventOrder, [epochB, seqB, idB]: EventOrder): number {
  if (epochA !== epochB) return epochA - epochB;
  if (seqA !== seqB) return seqA - seqB;
  if (idA === idB) return 0;
  return idA < idB ? -1 : 1;
}

/** Effect of each type of Event. Other types only show that the session is alive. */
const READERS = new Map<string, (step: Step) => void>([
  ['session.started', startSession],
  ['session.project', setProject],
  ['session.branch', setBranch],
  ['session.named', (step) => setLabel(step, stringAt(step.data, 'name'))],
  ['session.model', (step) => setModel(step, stringAt(step.data, 'model'))],
  ['session.handoff', takeOver],
  ['session.rewound', rewind],
  ['session.busy', startOtherWork],
  ['session.idle', endOtherWork],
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
  ['tool.requested', useTool],
  ['tool.completed', (step) => endCall(step, 'completed')],
  ['tool.failed', (step) => endCall(step, 'failed')],
  ['tool.denied', (step) => endCall(step, 'denied')],
  ['tool.unfinished', (step) => endCall(step, 'unfinished')],
  ['tool.status', correctCall],
  ['tool.exited', endTask],
  ['tool.diffs', correctEdits],
  ['progress.status', setPhase],
  ['attention.requested', ask],
  ['control.accepted', sendAnswer],
  ['attention.answered', endRequest],
  ['attention.resolved', endRequest],
  ['attention.timeout', endRequest],
]);

/** An import can add the model of the past after that of the present. */
function setModel({ activity, time }: Step, model: string | null): void {
  if (model === null || (activity.model !== null && time < activity.modelAt)) return;
  activity.model = model;
  activity.modelAt = time;
}

function takeOver({ activity, event }: Step): void {
  if (event.subject !== undefined) activity.continues ??= event.subject;
}

function rewind(step: Step): void {
  addRewind(step);
  renewTitle(step.activity);
}

function startOtherWork({ activity, time }: Step): void {
  activity.busyAt = time;
}

function endOtherWork({ activity, time }: Step): void {
  activity.busyAt = 0;
  activity.readyAt = time;
}

function endSession(step: Step): void {
  endOpenTurns(step);
  for (const request of step.activity.openRequests) settleRequest(step, request, 'dismissed');
  step.activity.endedAt = step.time;
  step.activity.busyAt = 0;
}

function startRun(step: Step): void {
  resume(step);
  step.activity.busyAt = 0;
  // Stop waiting for the real ends of calls that are `unfinished`. Keep calls that started after
  // this turn: an import can add a turn from the past. Keep those of subagents too, which can work
  // on in the background. Otherwise their ends would count as further calls.
  step.activity.openCalls = step.activity.openCalls.filter(
    ({ outcome, startedAt, subagent }) =>
      outcome === 'running' || startedAt > step.time || subagent !== null,
  );
  // An agent has one turn at a time. If an earlier turn does continue, its next call opens it
  // again.
  endOpenTurns(step);
  startTurn(step);
}

function finishRun(step: Step): void {
  endTurn(step, 'finished');
  addAnswer(step);
  addUsage(step);
}

/** At the capture level `none`, only the subject says that the agent has crashed. */
function failRun(step: Step): void {
  const isCrash = (stringAt(step.data, 'reason') ?? step.event.subject) === 'crashed';
  endTurn(step, isCrash ? 'crashed' : classifyError(step.data));
}

function cancelRun(step: Step): void {
  endTurn(step, step.event.subject === UNREPORTED ? 'unfinished' : 'cancelled');
}

function useTool(step: Step): void {
  resume(step);
  continueTurn(step);
  startCall(step);
}

function ask(step: Step): void {
  resume(step);
  // `idle_prompt` only says that Claude Code waits for the next prompt. It comes as a request, but
  // nobody has to answer it.
  if (step.event.subject === 'idle_prompt') endOpenTurns(step);
  else startRequest(step);
}

/** Opens an ended session again, unless the Event is from before its end. */
function resume({ activity, time }: Step): void {
  if (activity.endedAt === null || time < activity.endedAt) return;
  activity.endedAt = null;
  activity.readyAt = time;
}

/**
 * A transcript says that a turn has failed. Hooks have reported no end of it, or have assumed that
 * it was cancelled.
 */
function correctEnd(step: Step): void {
  const turn = findTurn(step);
  if (turn === undefined || endedInError(turn)) return;
  // `endTurn` ignores a turn that already has an end.
  turn.endEvent = null;
  endTurn(step, classifyError(step.data));
}

/**
 * The agent has continued after the end of its turn, and the last answer counts. With `is_answer`,
 * a transcript says that the turn has finished after all.
 */
function correctAnswer(step: Step): void {
  addAnswer(step);
  const turn = findTurn(step);
  if (turn === undefined || turn.endedAt === null || step.time < turn.endedAt) return;
  const isResumed = step.event.data?.is_answer === true && step.time > turn.endedAt;
  if (turn.outcome !== 'finished' && !isResumed) return;
  turn.endEvent = null;
  endTurn(step, 'finished');
}

/** A session that has ended can be resumed under its old name. */
function startSession(step: Step): void {
  const { activity, data } = step;
  resume(step);
  // After a quick restart, no end of the session comes between the crash and this.
  if (activity.outcome === 'crashed') activity.readyAt = Math.max(activity.readyAt, step.time);
  setFolder(step);
  setLabel(step, stringAt(data, 'label'));
  setModel(step, stringAt(data, 'gen_ai.request.model'));
  activity.parent = stringAt(data, 'parent', 'session') ?? activity.parent;
}
