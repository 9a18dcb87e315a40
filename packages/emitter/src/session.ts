import type { AepEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/envelope/internal';
import { StreamValidator } from '@aepkit/taxonomy';

import { snapshot } from './check-input.js';
import type { EmissionArguments, Session, SessionAttributes, SessionEnd, SessionType, VendorType } from './emission.js';
import type { RequestMemory, SessionNote } from './epoch-store.js';
import { EmitterError } from './errors.js';
import { type AnyEmission, checkSessionType, type Draft, draft, make, readEmission, type SizedWire } from './event-maker.js';
import type { EmitterSettings } from './options.js';
import { type OpenCall, RUN_ENDS, type SessionState, UNFINISHED, unfinishedCall } from './session-state.js';

/** Type of the Event that marks a tool call as unfinished: its run or session has ended, or too many calls are open. */
export const UNFINISHED_TYPE: VendorType = `x.aepkit.${UNFINISHED}`;

/** Functions of an emitter that a session needs. */
export interface SessionHost {
  readonly settings: EmitterSettings;
  isClosed(): boolean;
  /** Adds an Event to the queue. Returns false if it is lost. Throws `queue-full` with `whenFull: 'throw'`. */
  offer(event: SizedWire): boolean;
  note(session: string, note: SessionNote): void;
  ended(session: OwnedSession): void;
  released(session: OwnedSession): void;
}

/** The {@link Session} of an emitter. */
export class OwnedSession implements Session {
  readonly name: string;
  readonly source: string;
  readonly epoch: number;
  readonly #host: SessionHost;
  readonly #state: SessionState;
  readonly #attributes: SessionAttributes;
  #nextSeq = 0;
  #released = false;
  /** Number of dropped Events, and how many of them were reported in an Event. */
  #drops = 0;
  #reportedDrops = 0;

  constructor(identity: { readonly name: string; readonly source: string; readonly epoch: number }, state: SessionState, attributes: SessionAttributes, host: SessionHost) {
    this.name = identity.name;
    this.source = identity.source;
    this.epoch = identity.epoch;
    this.#state = state;
    this.#attributes = attributes;
    this.#host = host;
  }

  get ended(): boolean {
    return this.#state.ended;
  }

  get openRequests(): readonly string[] {
    return this.#state.requests().map(({ memory }) => memory.id);
  }

  /** Returns an open request by the id of its `attention.requested`. */
  request(id: string | undefined): RequestMemory | undefined {
    return this.#state.request(id);
  }

  /** Returns whether a run has ended, or certainly does not belong to this session. */
  lacksRun(run: string): boolean {
    return this.#state.lacksRun(run);
  }

  emit<Type extends SessionType | VendorType>(type: Type, ...[emission]: EmissionArguments<Type>): string {
    return type === 'session.ended' ? this.end(emission as SessionEnd | undefined) : this.emitAny(type, emission);
  }

  /** `emit` without compile-time types. */
  emitAny(type: unknown, emission: AnyEmission | undefined): string {
    const draft = this.#draft(type, emission);
    if (RUN_ENDS.has(draft.type) && this.#state.openCalls(draft.run).length > 0) {
      // Check everything before marking the first call, so that an invalid Event changes nothing.
      this.#make(draft);
      for (const call of this.#state.openCalls(draft.run)) this.#mark(call, draft.time);
    }
    const id = this.#send(draft);
    const overdue = this.#state.ended ? undefined : this.#state.overdueCall();
    if (overdue !== undefined) this.#mark(overdue, draft.time);
    return id;
  }

  end(emission?: SessionEnd): string {
    const { requests = 'dismissed', ...rest } = readEmission(emission) as SessionEnd;
    const ending = this.#draft('session.ended', rest);
    // Check everything before closing the first request, so that an invalid Event changes nothing.
    this.#state.check(ending, false);
    this.#make(ending);
    for (const subject of this.openRequests) {
      const closing: AnyEmission = { subject, time: ending.time, ...(requests === 'timeout' ? {} : { data: { resolution: 'dismissed' } }) };
      this.emitAny(requests === 'timeout' ? 'attention.timeout' : 'attention.resolved', closing);
    }
    for (const call of this.#state.openCalls()) this.#mark(call, ending.time);
    return this.#send(ending);
  }

  #mark(call: OpenCall, time: string): void {
    this.#send(this.#draft(UNFINISHED_TYPE, { ...unfinishedCall(call), time }));
  }

  /** Creates the ack of a command, with the next position. `offerAck` sends it, also repeatedly. */
  makeAck(type: 'control.accepted' | 'control.rejected', emission: AnyEmission): SizedWire {
    // The same id from another source is another command (AEP-0004 §2.3), so it can be acked again.
    const event = this.#draft(type, emission, false);
    const made = this.#make(event);
    this.#nextSeq += 1;
    this.#reportedDrops = this.#drops;
    this.#state.apply({ ...event, id: made.wire.event.id, data: event.original });
    return made;
  }

  offerAck(ack: SizedWire): void {
    if (!this.#host.offer(ack)) this.#drops += 1;
  }

  release(): void {
    this.#released = true;
    this.#host.released(this);
  }

  /** Counts a dropped Event of this session. */
  dropped(): void {
    this.#drops += 1;
  }

  #draft(type: unknown, emission: AnyEmission | undefined, check = true): Draft {
    if (this.#released || this.#host.isClosed()) throw new EmitterError('closed', 'the emitter was closed, or the session released');
    const result = draft(type, emission, this.#host.settings);
    checkSessionType(result.type);
    if (check) this.#state.check({ ...result, data: result.original }, emission?.late === true);
    const { extensions, traceparent } = this.#attributes;
    return {
      ...result,
      cause: result.cause ?? this.#state.causeOf({ ...result, data: result.original }),
      traceparent: result.traceparent ?? traceparent,
      extensions: { ...extensions, ...result.extensions },
    };
  }

  #make(event: Draft): SizedWire {
    const { settings } = this.#host;
    const request = event.type === 'attention.answered' ? this.#state.request(event.subject) : undefined;
    const { source, name: session, epoch } = this;
    const drops = this.#drops === this.#reportedDrops ? undefined : this.#drops;
    const made = make(event, { id: settings.createId(), source, session, seq: this.#nextSeq, epoch, fields: request?.fields, drops }, settings);
    if (request !== undefined) checkAnswered(made.wire.event, request);
    return made;
  }

  #send(event: Draft): string {
    const made = this.#make(event);
    const { id } = made.wire.event;
    const drops = this.#drops;
    const kept = this.#host.offer(made);
    this.#nextSeq += 1;
    if (kept) this.#reportedDrops = drops;
    else this.#drops += 1;
    // Compare the answer with the options that consumers have seen. If content was removed, compare it with the original ones.
    const data = event.type === 'attention.requested' ? (made.wire.event.data ?? event.original) : event.original;
    const note = this.#state.apply({ ...event, id, data });
    if (note !== undefined) this.#host.note(this.name, note);
    if (note?.type === 'ended') this.#host.ended(this);
    return id;
  }
}

/**
 * Throws {@link EmitterError} `wrong-answer` if an `attention.answered` does not match its request (AEP-0002 §5.3, AEP-0006). Answers in commands are
 * checked by `checkAnswer` of `@aepkit/control`, which is stricter.
 */
function checkAnswered(answer: AepEvent, { id, kind, fields }: RequestMemory): void {
  const validator = new StreamValidator();
  const { aep, time, source, agent, session } = answer;
  validator.push(defined({ aep, id, type: 'attention.requested', time, source, agent, session, seq: 0, data: defined({ kind, prompt: '', fields }) }));
  const issue = validator.push({ ...answer, epoch: 0, seq: 1 }).find(({ severity }) => severity === 'error');
  if (issue !== undefined) throw new EmitterError('wrong-answer', issue.code, { path: issue.path ?? '$.data' });
}

/** Categories that only the program itself can report (AEP-0001 §9). */
const PROGRAMMATIC: readonly string[] = ['agent.', 'session.', 'run.', 'tool.', 'delegation.', 'control.'];
const PROGRAMMATIC_TYPES: ReadonlySet<string> = new Set(['attention.answered', 'attention.resolved', 'attention.timeout']);
/** Members that a model can set. */
const MEMBERS: readonly string[] = ['type', 'subject', 'run', 'step', 'severity', 'data'];

/** Limits for the input of a model. They are much lower than those for programs. */
const MODEL_LIMITS = { maxDepth: 16, maxUnits: 65_536 };

/**
 * Emits the Event that a model has passed to an `emit_event` tool. Returns its id. The Event is the same as with `session.emit` (AEP-0001 §9).
 *
 * The input can have these members: `{ type, subject?, run?, step?, severity?, data? }`. Throws {@link EmitterError} `not-for-models` for types that the
 * program itself reports, and the errors of `session.emit`. You can return the message to the model.
 *
 * @example
 * emitFromModel(session, { type: 'progress.status', data: { phase: 'build', percent: 40 } });
 */
export function emitFromModel(session: Session, input: unknown): string {
  const { type, ...emission } = snapshot(input, 'input', MODEL_LIMITS);
  for (const name of Object.keys(emission)) {
    if (!MEMBERS.includes(name)) throw new EmitterError('invalid-payload', 'has a member that models cannot set', { path: '$.input' });
  }
  if (typeof type !== 'string') throw new EmitterError('unknown-type', 'must be a string', { path: '$.type' });
  const category = type.startsWith('x.') ? `${type.split('.', 3)[2] ?? ''}.` : type;
  if (PROGRAMMATIC.some((prefix) => category.startsWith(prefix)) || PROGRAMMATIC_TYPES.has(type)) {
    throw new EmitterError('not-for-models', 'the program reports this type itself', { path: '$.type' });
  }
  // `emit` checks all attributes and the payload.
  return session.emit(type as VendorType, emission);
}
