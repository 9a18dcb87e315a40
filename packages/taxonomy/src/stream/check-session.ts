// Stream rules within a session: ordering, starts and ends, and command acks.
import { type AepEvent, comparePositions, type JsonValue } from '@aepkit/envelope';
import { isAck } from '@aepkit/envelope/internal';
import { own } from '@aepkit/utils';

import { neverClosed } from './check-attention.js';
import { quote, type RuleContext, shorten, toMapKey, type UnitState } from './stream-state.js';

/** Checks that positions of a session increase and are never used twice (AEP-0001 §7.1, §7.4). */
export function checkOrder({ state, session, position, report }: RuleContext): void {
  const { epoch, seq } = position;
  const { maxPosition } = session;
  // With `arrival`, Events may come in any order, so only a position that is used twice is wrong.
  if (state.options.order === 'arrival') {
    const key = toMapKey(session.key, String(epoch), String(seq));
    if (state.positions.touch(key) === true) {
      report('position-taken', `another Event has epoch ${epoch}, seq ${seq}`, '$.seq');
    }
    state.positions.set(key, true);
  } else if (epoch < maxPosition.epoch) {
    report('epoch-return', `epoch ${epoch} after epoch ${maxPosition.epoch}`, '$.epoch');
  } else if (epoch === maxPosition.epoch) {
    if (seq === maxPosition.seq) {
      report('position-taken', `another Event has epoch ${epoch}, seq ${seq}`, '$.seq');
    }
    if (seq < maxPosition.seq) {
      report('position-not-increasing', `seq ${seq} after ${maxPosition.seq}`, '$.seq');
    }
  }
  if (comparePositions(position, maxPosition) > 0) session.maxPosition = position;
}

/** A kind of work with one Event for its start and one for its end. */
interface Unit {
  readonly kind: 'run' | 'tool' | 'step' | 'task' | 'subagent';
  readonly start: string;
  readonly ends: readonly string[];
  /** Returns the id that start and end have in common (AEP-0002 §2.1). */
  readonly id: (event: AepEvent) => JsonValue | undefined;
}

const UNITS: readonly Unit[] = [
  {
    kind: 'run',
    start: 'run.started',
    ends: ['run.finished', 'run.failed', 'run.cancelled'],
    id: ({ run }) => run,
  },
  {
    kind: 'tool',
    start: 'tool.requested',
    ends: ['tool.completed', 'tool.failed', 'tool.denied'],
    id: ({ data }) => own(own(data, 'tool'), 'call_id'),
  },
  { kind: 'step', start: 'run.step.started', ends: ['run.step.finished'], id: ({ step }) => step },
  {
    kind: 'task',
    start: 'progress.task.planned',
    ends: ['progress.task.completed'],
    id: ({ data }) => own(own(data, 'task'), 'id'),
  },
  {
    kind: 'subagent',
    start: 'delegation.subagent.started',
    ends: ['delegation.subagent.stopped'],
    id: ({ data, subject }) => own(own(data, 'child'), 'session') ?? subject,
  },
];

/**
 * Checks starts and ends (AEP-0002 §2.1, §2.5). A run can only end once, even across epochs. Units
 * that never end are valid, as are Events after an end.
 */
export function checkUnits(context: RuleContext): void {
  const { state, event, session, report } = context;
  const unit = UNITS.find(({ start, ends }) => start === event.type || ends.includes(event.type));
  if (unit === undefined) return;

  const id = unit.id(event);
  if (typeof id !== 'string') {
    if (unit.kind === 'run') {
      report(
        'missing-run',
        'does not name its run, so its start and end cannot be matched',
        '$.run',
        'warning',
      );
    }
    return;
  }

  // The name of a step is unique only within its run.
  const runScope = unit.kind === 'step' ? (event.run ?? '') : '';
  const key = toMapKey(unit.kind, session.key, runScope, id);
  const known = state.units.touch(key);
  const unitState = known ?? { start: undefined, hasEnded: false };
  if (unit.start === event.type) {
    unitState.start = toMapKey(event.id);
  } else {
    checkUnitEnd(context, unit, id, unitState);
    unitState.hasEnded = true;
  }
  if (known === undefined) state.units.set(key, unitState);
}

function checkUnitEnd(
  context: RuleContext,
  { kind }: Unit,
  id: string,
  { start, hasEnded }: UnitState,
): void {
  if (hasEnded && kind === 'run') {
    context.report('second-run-terminal', `run ${quote(id)} has already ended`, '$.type');
  }
  if (hasEnded && kind === 'tool') {
    context.report(
      'second-tool-terminal',
      `call ${quote(id)} has already ended`,
      '$.type',
      'warning',
    );
  }
  if (start !== undefined && !isLinked(context, start)) {
    const message = `cause is not the Event that started ${kind} ${quote(id)}`;
    context.report('unlinked-terminal', message, '$.cause', 'warning');
  }
}

/** Whether `cause` names the start, or the command or ack that led to the end (AEP-0004 §6). */
function isLinked({ state, event, session }: RuleContext, start: string): boolean {
  const { cause, source } = event;
  if (cause === undefined) return false;
  if (toMapKey(cause) === start) return true;
  if (state.commands.touch(toMapKey(session.nameKey, cause)) === true) return true;
  const causeType = state.events.touch(toMapKey(source, cause))?.type;
  return causeType !== undefined && isAck(causeType);
}

/**
 * Checks that a session ends only once, even across epochs, and has no open requests when it does
 * (AEP-0002 §2.5, §7.2).
 */
export function checkSessionEnd({ state, event, session, position, report }: RuleContext): void {
  if (event.type !== 'session.ended') return;
  if (session.end !== undefined) {
    report('second-session-end', 'the session has already ended', '$.type');
    return;
  }
  session.end = { id: shorten(event.id), source: shorten(event.source), at: position };
  // In arrival order a request may still be closed by a late Event, so wait for the stream to end.
  if (state.options.order === 'arrival') return;
  for (const request of session.open ?? []) {
    report('open-attention', neverClosed(request.id));
  }
}

/**
 * Checks that each target has one ack per command, and that it names the command in `cause`
 * (AEP-0004 §3).
 */
export function checkAck({ state, event, session, report }: RuleContext): void {
  if (!isAck(event.type)) return;
  if (event.cause === undefined) {
    report('missing-cause', 'does not name the command that it answers', '$.cause');
    return;
  }
  const causeEvent = state.events.touch(toMapKey(event.source, event.cause));
  // Ids are only unique per source, so a command can share one with an Event from its target. In
  // that case, `cause` refers to the command.
  const isKnownCommand = state.commands.touch(toMapKey(session.nameKey, event.cause)) === true;
  if (!isKnownCommand && causeEvent?.nameKey === session.nameKey && !causeEvent.isCommand) {
    report(
      'wrong-cause',
      `cause ${quote(event.cause)} is an Event of type ${causeEvent.type}`,
      '$.cause',
    );
    return;
  }
  const key = toMapKey(event.source, event.cause);
  if (state.acks.touch(key) === true) {
    report('second-ack', `command ${quote(event.cause)} has another ack`, '$.cause');
  }
  state.acks.set(key, true);
}
