// What holds for the transcripts of every agent, whatever its reader reports.
import { plainType, vendorEvent, vendorType } from '@aepkit/activity/vendor-events';
import { RUN_ENDS } from '@aepkit/taxonomy/producer';
import { BoundedMap, ignoreErrors, ownString } from '@aepkit/utils';

import type { AdapterDefinition } from './define-adapter.js';
import type { HookEvent } from './hook-event.js';
import { UNPROMPTED, unpromptedEvent } from './prompts.js';
import { errorEvent, type TranscriptReader, type TranscriptStep } from './transcript.js';

/** Maximum number of sessions that are remembered for one file. Nearly always there is one. */
const MAX_SESSIONS = 20;

/**
 * Wraps a reader so that its steps follow these rules. Every import reads through it. A live
 * session doesn't, since hooks report its turns.
 *
 * - Only a person or a named notice starts a turn. A start without a `prompt` member, or with
 *   nothing but markup in it, continues the open turn. Between turns it becomes a notice, provided
 *   that any work follows.
 * - An error fails a turn only if it ended the work, so a failure waits for the next prompt or the
 *   end of the file.
 * - No answer is lost. One that turns out not to end its turn is kept as `x.{agent}.run.answer`.
 * - No call is left running by `end`.
 *
 * Steps keep their ids, so a file that was imported without these rules isn't counted again.
 *
 * @example
 * const reader = withRules(transcript.createReader(path), adapter);
 * const steps = [...lines.flatMap((line) => reader.read(line) ?? []), ...reader.end()];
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
    subagents: () => reader.subagents?.(),
    read(line) {
      const steps = reader.read(line);
      return steps && apply(steps);
    },
    end: () => [...apply(reader.end()), ...[...sessions.values()].flatMap((each) => each.end())],
  };
}

/** A step of the agent itself, with its first Event and the run that it names. */
interface OwnStep {
  readonly step: TranscriptStep;
  readonly event: HookEvent;
  readonly type: string;
  readonly run: string | undefined;
}

interface Turn {
  readonly start: OwnStep;
  /** The reader's present name for the turn. It changes when a promptless start joins it. */
  run: string | undefined;
  /** The latest end that was passed on. */
  end?: OwnStep;
}

/** Applies the rules to the steps of one session. */
class SessionRules {
  readonly #adapter: AdapterDefinition;
  #turn: Turn | undefined;
  /** An end that further work would take back, and the step with its error. */
  #heldEnd: { readonly end: OwnStep; error?: TranscriptStep } | undefined;
  /** A start that no person has caused, until work shows that it matters. */
  #heldStart: OwnStep | undefined;
  #lastCall: TranscriptStep | undefined;
  #lastTime = 0;

  constructor(adapter: AdapterDefinition) {
    this.#adapter = adapter;
  }

  /** @param next the following step of the same line */
  add(step: TranscriptStep, next: TranscriptStep | undefined): readonly TranscriptStep[] {
    this.#lastTime = Math.max(this.#lastTime, step.time);
    if (Object.hasOwn(step.payload, 'tool_name')) {
      this.#lastCall = step;
      // Most steps are calls, and mapping them twice would slow an import down.
      if (this.#heldEnd === undefined && this.#heldStart === undefined) return [step];
    }
    const own = this.#describe(step);
    if (own === undefined) return [step];
    if (own.type === 'run.started') return this.#start(own);
    if (RUN_ENDS.has(own.type)) return this.#endTurn(own, next);
    if (own.type === 'session.ended') return [...this.#release(), step];
    if (own.type === 'run.error' && this.#heldEnd !== undefined) {
      this.#heldEnd.error = step;
      return [];
    }
    // Tokens alone don't take back a failure: agents also ask for titles and suggestions.
    const isWork = own.type === 'run.usage' ? this.#heldStart !== undefined : showsWork(own);
    return isWork ? [...this.#resume(), step] : [step];
  }

  end(): readonly TranscriptStep[] {
    const steps = this.#release();
    const call = this.#lastCall;
    if (call === undefined) return steps;
    // The turn stays open, and a call can still get its result: the agent may only be slow.
    const events = [{ type: vendorType(this.#adapter.agent, 'tool.unfinished'), endsCalls: true }];
    return [...steps, { ...call, id: `unfinished ${call.id}`, time: this.#lastTime, events }];
  }

  /** Undefined for the steps of subagents, and for those that the adapter will reject. */
  #describe(step: TranscriptStep): OwnStep | undefined {
    const described = ignoreErrors(() => this.#adapter.describe(step.payload, step.events));
    const event = described?.events[0];
    if (event?.type === 'tool.requested') this.#lastCall = step;
    if (event?.type === undefined || described?.subagent !== undefined) return undefined;
    return { step, event, type: plainType(event.type), run: described?.run };
  }

  #start(start: OwnStep): readonly TranscriptStep[] {
    if (joins(start, this.#heldEnd?.end)) {
      this.#heldStart = start;
      return [];
    }
    return [...this.#release(), this.#open(start)];
  }

  #open(start: OwnStep): TranscriptStep {
    // A file can lack its beginning, and with it the first prompt.
    const needsName = lacksPrompt(start) && this.#turn !== undefined;
    this.#turn = { start, run: start.run };
    return needsName ? { ...start.step, events: [unpromptedEvent()] } : start.step;
  }

  #endTurn(end: OwnStep, next: TranscriptStep | undefined): readonly TranscriptStep[] {
    if (this.#isRedundant(end)) {
      this.#heldStart = undefined;
      return [];
    }
    const isCurrent = end.run === (this.#heldStart ?? this.#turn)?.run;
    const steps = isCurrent ? this.#resume() : [];
    const turn = this.#turn;
    if (!isCurrent || turn === undefined) return [end.step];
    if (turn.end !== undefined) return this.#endAgain(turn, end);

    // A reader that only learns of an end from the next start reports the two together.
    const following = next && this.#describe(next);
    if (end.type === 'run.failed' || (following?.type === 'run.started' && joins(following, end))) {
      this.#heldEnd = { end };
      return steps;
    }
    turn.end = end;
    return [...steps, end.step];
  }

  /** Returns whether an end says nothing, and its turn already has a better one or never began. */
  #isRedundant(end: OwnStep): boolean {
    if (hasResult(end)) return false;
    if (this.#heldEnd !== undefined) return hasResult(this.#heldEnd.end);
    return this.#heldStart !== undefined && !this.#isOpen;
  }

  get #isOpen(): boolean {
    return this.#turn !== undefined && this.#turn.end === undefined;
  }

  /** A run has one end (AEP-0002 §2.5), so the result of later work corrects it. */
  #endAgain(turn: Turn, end: OwnStep): readonly TranscriptStep[] {
    const { step, event } = end;
    const first = turn.end?.step;
    if (event.isRepeated === true || step.time <= (first?.time ?? 0)) return [step];
    const id = step.id === first?.id ? `${step.id} ${step.time}` : step.id;
    if (end.type !== 'run.failed') return this.#keepAnswer({ ...end, step: { ...step, id } });
    const message = ownString(event.data?.error, 'message') ?? '';
    return [{ ...step, id, events: [errorEvent(this.#adapter.agent, message)] }];
  }

  /** The agent works: the held end was none, and the held start joins the turn or begins one. */
  #resume(): readonly TranscriptStep[] {
    const start = this.#heldStart;
    const turn = this.#turn;
    const steps = this.#heldEnd === undefined ? [] : this.#keepAnswer(this.#heldEnd.end);
    this.#heldEnd = undefined;
    this.#heldStart = undefined;
    if (start === undefined) return steps;
    if (turn === undefined || !this.#isOpen) return [this.#open(start)];

    turn.run = start.run;
    const event = { ...vendorEvent(this.#adapter.agent, 'run.continued', {}), subject: start.run };
    return [...steps, { ...start.step, payload: turn.start.step.payload, events: [event] }];
  }

  /** Nothing has followed: the held end stands, and the held start is dropped. */
  #release(): readonly TranscriptStep[] {
    const held = this.#heldEnd;
    this.#heldEnd = undefined;
    this.#heldStart = undefined;
    if (held === undefined) return [];
    if (this.#turn !== undefined) this.#turn.end = held.end;
    return held.error === undefined ? [held.end.step] : [held.end.step, held.error];
  }

  #keepAnswer({ step, event }: OwnStep): readonly TranscriptStep[] {
    const summary = ownString(event.data, 'summary');
    if (summary === undefined) return [];
    const answer = vendorEvent(this.#adapter.agent, 'run.answer', { summary });
    return [{ ...step, events: [{ ...answer, isContent: true }] }];
  }
}

/** A person's prompt can be empty, as with an image. A missing one means that nobody wrote it. */
function lacksPrompt({ step, event }: OwnStep): boolean {
  const isByPerson = event.data?.trigger === 'user' && Object.hasOwn(step.payload, 'prompt');
  return event.data?.prompt === undefined && !isByPerson;
}

/** Returns whether a start may continue the turn before it, given the end between them. */
function joins(start: OwnStep, end: OwnStep | undefined): boolean {
  const trigger = start.event.data?.trigger;
  if (start.event.subject === UNPROMPTED) return true;
  if (lacksPrompt(start)) return trigger !== 'schedule';
  // A notice that arrives in the middle of a turn doesn't cancel it.
  return trigger === 'agent' && end !== undefined && !hasResult(end);
}

/** Returns whether an end has an answer or an error, or says who stopped the turn. */
function hasResult({ type, event: { data } }: OwnStep): boolean {
  return type === 'run.failed' || data?.summary !== undefined || data?.by !== undefined;
}

function showsWork({ type, event }: OwnStep): boolean {
  if (type === 'message.replied') return event.data?.kind !== 'report';
  return type === 'tool.requested' || type === 'run.answer';
}
