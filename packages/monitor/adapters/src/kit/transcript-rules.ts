// Turn rules that apply to every agent's transcript. The latest turn goes through these states:
//
//     none, ended → open   on a start
//     open → ended         on an end
//     open → ending        on a failure, or an end directly followed by a promptless start
//     ending → open        if work resumes, which discards the pending end
//     ending → ended       on the next prompt, or when the session or the file ends
//
// In any state, a promptless start is deferred until work follows. It then continues the turn, or
// opens a new one if that has ended. For the other stages, see docs/contributing/turns.md.
import { plainType, vendorEvent, vendorType } from '@aepkit/model/activity/vendor-events';
import { RUN_ENDS } from '@aepkit/taxonomy/internal';
import { BoundedMap, ignoreErrors, ownString } from '@aepkit/utils';

import type { AdapterDefinition } from './define-adapter.js';
import type { HookEvent } from './hook-event.js';
import { UNPROMPTED, unpromptedEvent } from './prompts.js';
import { answerEvent } from './run-events.js';
import { errorEvent, type TranscriptReader, type TranscriptStep } from './transcript.js';

/** Per file, although there's almost always just one. */
const MAX_SESSIONS = 20;

/**
 * Wraps a reader so that its steps follow the rules below. Every import uses this. Live sessions
 * don't, since hooks report their turns.
 *
 * - Only the user or an explicit notice starts a turn. A start with no `prompt`, or only markup,
 *   continues the open turn. Between turns it becomes a notice, provided that work follows.
 * - An error only fails a turn if no work follows, so failures are held until the next prompt or
 *   the end of the file.
 * - An answer that turns out not to end its turn is kept as `x.{agent}.run.answer`.
 * - `end` leaves no call running.
 *
 * Steps keep their ids, so a file that was imported without these rules isn't counted again.
 *
 * @example
 * ```ts
 * const reader = withRules(transcript.createReader(path), adapter);
 * const steps = [...lines.flatMap((line) => reader.read(line) ?? []), ...reader.end()];
 * ```
 */
export function withRules(reader: TranscriptReader, adapter: AdapterDefinition): TranscriptReader {
  const sessions = new BoundedMap<SessionRules>(MAX_SESSIONS);
  const apply = (steps: readonly TranscriptStep[]): readonly TranscriptStep[] =>
    steps.flatMap((step, index) => {
      const id = ownString(step.payload, 'session_id') ?? '';
      const session = sessions.get(id) ?? new SessionRules(adapter);
      sessions.set(id, session);
      return session.add(step, steps[index + 1]);
    });
  return {
    get version() {
      return reader.version;
    },
    get copies() {
      return reader.copies ?? 0;
    },
    get unknownValues() {
      return reader.unknownValues ?? 0;
    },
    subagents: () => reader.subagents?.(),
    read(line) {
      const steps = reader.read(line);
      return steps && apply(steps);
    },
    end: () => [...apply(reader.end()), ...[...sessions.values()].flatMap((rules) => rules.end())],
  };
}

/** A step by the main agent, with its first Event and its run id. */
interface MainStep {
  readonly step: TranscriptStep;
  readonly event: HookEvent;
  readonly type: string;
  readonly run: string | undefined;
}

interface TurnStart {
  readonly start: MainStep;
  /** The reader's current id for the turn, which changes when a promptless start joins it. */
  readonly run: string | undefined;
}

type Turn =
  | { readonly state: 'none'; readonly run?: never }
  | (TurnStart & { readonly state: 'open' })
  | (TurnStart & {
      readonly state: 'ending';
      readonly end: MainStep;
      readonly error?: TranscriptStep;
    })
  | (TurnStart & { readonly state: 'ended'; readonly end: MainStep });

class SessionRules {
  readonly #adapter: AdapterDefinition;
  #turn: Turn = { state: 'none' };
  #deferredStart: MainStep | undefined;
  #lastCall: TranscriptStep | undefined;
  #lastTime = 0;

  constructor(adapter: AdapterDefinition) {
    this.#adapter = adapter;
  }

  /** @param next the next step from the same line */
  add(step: TranscriptStep, next: TranscriptStep | undefined): readonly TranscriptStep[] {
    this.#lastTime = Math.max(this.#lastTime, step.time);
    if (Object.hasOwn(step.payload, 'tool_name')) {
      this.#lastCall = step;
      // Most steps are calls, and mapping them twice would slow an import down.
      if (this.#turn.state !== 'ending' && this.#deferredStart === undefined) return [step];
    }
    const mainStep = this.#toMainStep(step);
    if (mainStep === undefined) return [step];
    if (mainStep.type === 'run.started') return this.#handleStart(mainStep);
    if (RUN_ENDS.has(mainStep.type)) return this.#endTurn(mainStep, next);
    if (mainStep.type === 'session.ended') return [...this.#confirmEnd(), step];
    if (mainStep.type === 'run.error' && this.#turn.state === 'ending') {
      this.#turn = { ...this.#turn, error: step };
      return [];
    }
    // Usage alone doesn't undo a failure, since agents also request titles and suggestions.
    const isWork =
      mainStep.type === 'run.usage' ? this.#deferredStart !== undefined : showsWork(mainStep);
    return isWork ? [...this.#resume(), step] : [step];
  }

  end(): readonly TranscriptStep[] {
    const steps = this.#confirmEnd();
    const call = this.#lastCall;
    if (call === undefined) return steps;
    // The agent may just be slow, so the turn stays open and calls can still get results.
    const events = [{ type: vendorType(this.#adapter.agent, 'tool.unfinished'), endsCalls: true }];
    return [...steps, { ...call, id: `unfinished ${call.id}`, time: this.#lastTime, events }];
  }

  /** Returns undefined for subagent steps, and for steps that the adapter will reject. */
  #toMainStep(step: TranscriptStep): MainStep | undefined {
    const description = ignoreErrors(() => this.#adapter.describe(step.payload, step.events));
    const event = description?.events[0];
    if (event?.type === 'tool.requested') this.#lastCall = step;
    if (event?.type === undefined || description?.subagent !== undefined) return undefined;
    return { step, event, type: plainType(event.type), run: description?.run };
  }

  #handleStart(start: MainStep): readonly TranscriptStep[] {
    const pendingEnd = this.#turn.state === 'ending' ? this.#turn.end : undefined;
    if (continuesTurn(start, pendingEnd)) {
      this.#deferredStart = start;
      return [];
    }
    return [...this.#confirmEnd(), this.#openTurn(start)];
  }

  #openTurn(start: MainStep): TranscriptStep {
    // In the first turn, the prompt may be missing only because the file is truncated.
    const needsName = lacksPrompt(start) && this.#turn.state !== 'none';
    this.#turn = { state: 'open', start, run: start.run };
    return needsName ? { ...start.step, events: [unpromptedEvent()] } : start.step;
  }

  #endTurn(end: MainStep, next: TranscriptStep | undefined): readonly TranscriptStep[] {
    if (this.#isRedundant(end)) {
      this.#deferredStart = undefined;
      return [];
    }
    if (end.run !== (this.#deferredStart ?? this.#turn).run) return [end.step];
    const steps = this.#resume();
    const turn = this.#turn;
    if (turn.state === 'none') return [end.step];
    if (turn.state === 'ended') return this.#correctEnd(turn.end.step, end);

    // A reader that only learns of an end from the next start reports the two together.
    const nextStep = next && this.#toMainStep(next);
    if (
      end.type === 'run.failed' ||
      (nextStep?.type === 'run.started' && continuesTurn(nextStep, end))
    ) {
      this.#turn = { ...turn, state: 'ending', end };
      return steps;
    }
    this.#turn = { ...turn, state: 'ended', end };
    return [...steps, end.step];
  }

  /** Returns whether an end has no result, and its turn has a better end or never began. */
  #isRedundant(end: MainStep): boolean {
    if (hasResult(end)) return false;
    if (this.#turn.state === 'ending') return hasResult(this.#turn.end);
    return this.#deferredStart !== undefined && this.#turn.state !== 'open';
  }

  /** A run has only one end (AEP-0002 §2.5), so a later result becomes a correction. */
  #correctEnd(first: TranscriptStep, end: MainStep): readonly TranscriptStep[] {
    const { step, event } = end;
    if (event.isRepeated === true || step.time <= first.time) return [step];
    const id = step.id === first.id ? `${step.id} ${step.time}` : step.id;
    if (end.type !== 'run.failed') return this.#keepAnswer({ ...end, step: { ...step, id } });
    const message = ownString(event.data?.error, 'message') ?? '';
    return [{ ...step, id, events: [errorEvent(this.#adapter.agent, message)] }];
  }

  /** Work resumed, so discard any pending end and apply any deferred start. */
  #resume(): readonly TranscriptStep[] {
    const start = this.#deferredStart;
    const turn = this.#turn;
    this.#deferredStart = undefined;
    if (turn.state === 'none' || turn.state === 'ended') {
      return start === undefined ? [] : [this.#openTurn(start)];
    }
    const steps = turn.state === 'ending' ? this.#keepAnswer(turn.end) : [];
    this.#turn = { state: 'open', start: turn.start, run: (start ?? turn).run };
    if (start === undefined) return steps;
    const event = { ...vendorEvent(this.#adapter.agent, 'run.continued', {}), subject: start.run };
    return [...steps, { ...start.step, payload: turn.start.step.payload, events: [event] }];
  }

  /** No work followed, so emit any pending end and drop any deferred start. */
  #confirmEnd(): readonly TranscriptStep[] {
    this.#deferredStart = undefined;
    if (this.#turn.state !== 'ending') return [];
    const { start, run, end, error } = this.#turn;
    this.#turn = { state: 'ended', start, run, end };
    return error === undefined ? [end.step] : [end.step, error];
  }

  #keepAnswer({ step, event }: MainStep): readonly TranscriptStep[] {
    const summary = ownString(event.data, 'summary');
    if (summary === undefined) return [];
    return [{ ...step, events: [answerEvent(this.#adapter.agent, summary)] }];
  }
}

/** A user's prompt can be empty, as with an image, but it's never missing. */
function lacksPrompt({ step, event }: MainStep): boolean {
  const isByPerson = event.data?.trigger === 'user' && Object.hasOwn(step.payload, 'prompt');
  return event.data?.prompt === undefined && !isByPerson;
}

/** Returns whether a start may continue the turn before it, given the end between them. */
function continuesTurn(start: MainStep, end: MainStep | undefined): boolean {
  const trigger = start.event.data?.trigger;
  if (start.event.subject === UNPROMPTED) return true;
  if (lacksPrompt(start)) return trigger !== 'schedule';
  // A notice that arrives in the middle of a turn doesn't cancel it.
  return trigger === 'agent' && end !== undefined && !hasResult(end);
}

/** Returns whether an end has an answer or an error, or says who stopped the turn. */
function hasResult({ type, event: { data } }: MainStep): boolean {
  return type === 'run.failed' || data?.summary !== undefined || data?.by !== undefined;
}

function showsWork({ type, event }: MainStep): boolean {
  if (type === 'message.replied') return event.data?.kind !== 'report';
  return type === 'tool.requested' || type === 'run.answer';
}
