import { type AepEvent, digest, type JsonObject } from '@aepkit/envelope';
import { BoundedMap, own, ownString } from '@aepkit/envelope/internal';

import type { RequestMemory, SessionMemory, SessionNote } from './epoch-store.js';
import { EmitterError } from './errors.js';
import { checkDelta, requestOf, sizeOf, stateKey, stateRevision } from './payloads.js';

export const RUN_ENDS: ReadonlySet<string> = new Set(['run.finished', 'run.failed', 'run.cancelled']);
export const TOOL_ENDS: ReadonlySet<string> = new Set(['tool.completed', 'tool.failed', 'tool.denied']);
const ACKS: ReadonlySet<string> = new Set(['control.accepted', 'control.rejected']);

/** Type of the mark on a tool call that has no end when its run or session ends, after the name of its vendor. */
export const UNFINISHED = 'tool.unfinished';

/** Reports of one start of a session are at most this far apart, in milliseconds. A start has no id, and a killed agent resumes without an end. */
const SAME_START_MS = 5000;

/** Part of a session that Events start and end. */
type UnitKind = 'run' | 'step' | 'tool' | 'task' | 'subagent';

const STARTS: Readonly<Record<string, UnitKind>> = {
  'run.started': 'run',
  'run.step.started': 'step',
  'tool.requested': 'tool',
  'progress.task.planned': 'task',
  'delegation.subagent.started': 'subagent',
};
const ENDS: Readonly<Record<string, UnitKind>> = {
  ...Object.fromEntries([...RUN_ENDS].map((type) => [type, 'run'] as const)),
  'run.step.finished': 'step',
  ...Object.fromEntries([...TOOL_ENDS].map((type) => [type, 'tool'] as const)),
  'progress.task.completed': 'task',
  'delegation.subagent.stopped': 'subagent',
};

/** Types of the Events that change a {@link SessionState}, except for states and acks. */
export const STATE_TYPES: readonly string[] = Object.freeze([
  ...Object.keys(STARTS),
  ...Object.keys(ENDS),
  'session.started',
  'session.ended',
  'attention.requested',
  'attention.resolved',
  'attention.timeout',
]);

/** The parts of an Event that say something about its session. */
interface EventInfo {
  readonly type: string;
  readonly id?: string;
  readonly subject?: string | undefined;
  readonly run?: string | undefined;
  readonly step?: string | undefined;
  readonly cause?: string | undefined;
  readonly time?: string | undefined;
  readonly data?: JsonObject | undefined;
}

interface Unit {
  /** Id of the Event that started it, until it ends. */
  start?: string | undefined;
  /** Type of the last Event that started or ended it. */
  last?: string;
  /** Time of its end. */
  ended?: string | undefined;
}

/** A tool call without an end. */
export interface OpenCall {
  /** Id of its `tool.requested`. */
  readonly id: string;
  readonly name: string;
  readonly callId: string | undefined;
  /** Digest of its input. */
  readonly digest: string | undefined;
  readonly subject: string | undefined;
  readonly run: string | undefined;
  /** Whether it is marked as unfinished. An end may still come. */
  unfinished: boolean;
}

/** A request for attention that is not closed. */
export interface OpenRequest {
  readonly memory: RequestMemory;
  /** Id of the `tool.requested` that it is about. */
  readonly call: string | undefined;
  /** Digest of its prompt. */
  readonly prompt: string | undefined;
  readonly size: number;
  /** Id of its `attention.answered`. */
  answer?: string;
}

/** Limits of a {@link SessionState}. */
interface StateLimits {
  readonly maxUnits: number;
  readonly maxRequests: number;
  /** Maximum length of what open requests offer, as JSON. */
  readonly maxRequestUnits: number;
  /** Whether the session is a new one, of which nothing can be unknown here. */
  readonly fresh: boolean;
}

/**
 * State of one session: everything that has started and ended. With it a second end is rejected (AEP-0002 §2.5), requests are closed before the
 * session (AEP-0002 §7.2), and an end names its start as `cause` (AEP-0002 §2.1). It can be rebuilt from the Events of the session.
 */
export class SessionState {
  ended = false;
  /** Whether something started after the end. */
  resumed = false;
  /** The run that was started last, until it ends. */
  run: { readonly id: string; readonly event: string; readonly time: string | undefined } | undefined;
  /** Time of the last answer to a permission prompt, in milliseconds since 1970. NaN if it is unknown. */
  permissionAnsweredAt: number = Number.NaN;
  readonly #limits: StateLimits;
  readonly #runs: BoundedMap<Unit>;
  readonly #units: BoundedMap<Unit>;
  readonly #settled: BoundedMap<true>;
  readonly #acked: BoundedMap<true>;
  /** States by key: the revision that was reached, -1 if none was stated. */
  readonly #states: BoundedMap<number>;
  readonly #requests = new Map<string, OpenRequest>();
  #requestSize = 0;
  readonly #calls = new Map<string, OpenCall>();
  /** The last `session.started`, until a run or the session ends. */
  #start: { readonly time: number; readonly digest: string } | undefined;

  constructor(limits: StateLimits) {
    const { maxUnits } = limits;
    this.#limits = limits;
    this.#runs = new BoundedMap(maxUnits);
    this.#units = new BoundedMap(maxUnits);
    this.#settled = new BoundedMap(maxUnits);
    this.#acked = new BoundedMap(maxUnits);
    this.#states = new BoundedMap(maxUnits);
  }

  /** Takes in what a store remembers. Requests that the history has settled stay settled. */
  remember({ ended, closedRuns, requests }: Omit<SessionMemory, 'epoch'>): void {
    this.ended ||= ended ?? false;
    for (const run of closedRuns ?? []) this.#runs.set(run, { last: 'run.finished' });
    for (const request of requests ?? []) if (!this.#settled.has(request.id) && !this.#requests.has(request.id)) this.#open({ ...request });
  }

  /** Open requests, oldest first. */
  requests(): readonly OpenRequest[] {
    return [...this.#requests.values()];
  }

  request(id: string | undefined): RequestMemory | undefined {
    return id === undefined ? undefined : this.#requests.get(id)?.memory;
  }

  hasEnded(run: string): boolean {
    return isOver(this.#runs.get(run));
  }

  /** Returns whether a run has ended after a time, in milliseconds since 1970. Then an import has added it, and a hook call from that time says nothing new. */
  hasEndedAfter(run: string, time: number): boolean {
    const { ended } = this.#runs.get(run) ?? {};
    return ended !== undefined && Date.parse(ended) > time;
  }

  /** Returns whether a run has ended, or certainly never existed in this session. */
  lacksRun(run: string): boolean {
    return this.hasEnded(run) || (this.#limits.fresh && this.#runs.evicted === 0 && !this.#runs.has(run));
  }

  /** Calls that have no end and no mark, oldest first. With `run`: those of one run. */
  openCalls(run?: string): readonly OpenCall[] {
    return [...this.#calls.values()].filter((call) => !call.unfinished && (run === undefined || call.run === run));
  }

  /** The oldest call, if more are open than can be remembered. */
  overdueCall(): OpenCall | undefined {
    return this.#calls.size > this.#limits.maxUnits ? this.#calls.values().next().value : undefined;
  }

  /**
   * Finds the open call that a hook is about: by its id or, if a hook has none, by name and input. Of several that look the same, it is the
   * oldest one without a mark.
   *
   * @param unasked prefer a call without an open request
   */
  findCall({ name, call, input }: { readonly name: string; readonly call?: string | undefined; readonly input?: string | undefined }, unasked = false): OpenCall | undefined {
    const open = [...this.#calls.values()];
    const named = call === undefined ? undefined : open.findLast(({ callId }) => callId === call);
    if (named !== undefined) return named;
    // At capture `none` an Event has no digest, so the name has to do.
    const alike = open.filter((other) => other.name === name && (call === undefined || other.callId === undefined) && (other.digest === undefined || input === undefined || other.digest === input));
    const alive = alike.filter(({ unfinished }) => !unfinished);
    return (unasked ? alive.find(({ id }) => this.requestsAbout(id).length === 0) : undefined) ?? alive[0] ?? alike[0];
  }

  /** The open requests about a tool call. */
  requestsAbout(call: string): readonly OpenRequest[] {
    return this.requests().filter((request) => request.call === call);
  }

  /** Throws {@link EmitterError} if the Event would break a rule of the session. */
  check(event: EventInfo, late: boolean): void {
    const { type, subject, cause } = event;
    if (this.ended) {
      if (type === 'session.ended') throw second('the session', '$.type');
      if (!late) throw new EmitterError('session-ended', 'the session has ended', { path: '$.session' });
    }
    if (ENDS[type] === 'run' && isOver(this.#unit(event))) throw second('the run', '$.run');
    if (ENDS[type] === 'tool' && isOver(this.#unit(event))) throw second('the tool call', '$.data.tool.call_id');
    if (ACKS.has(type) && cause !== undefined && this.#acked.has(cause)) {
      throw new EmitterError('second-ack', 'the command was acknowledged before', { path: '$.cause' });
    }
    if (type === 'state.delta') this.#checkDelta(event);
    if (type === 'attention.requested') this.#checkRoom(event);
    if (isLaterAttention(type) && subject !== undefined && !this.#requests.has(subject)) {
      if (this.#settled.has(subject)) throw second('the request', '$.subject');
      throw new EmitterError('unknown-request', 'no open request of this session has this id', { path: '$.subject' });
    }
  }

  /** Returns whether an Event starts or ends a unit that an earlier Event has started or ended in the same way, by the id that its source gives. */
  repeats(event: EventInfo): boolean {
    const unit = this.#unit(event);
    return unit !== undefined && (unit.last === event.type || isOver(unit));
  }

  /** Returns whether a `session.started` says the same as one a moment ago, with no end between them. `time` is in milliseconds since 1970. */
  repeatsStart({ data }: EventInfo, time: number): boolean {
    return this.#start?.digest === dataDigest(data) && Math.abs(time - this.#start.time) <= SAME_START_MS;
  }

  /** Returns the id of the Event that led to this one, if the session knows it: the start of the unit that it ends. */
  causeOf(event: EventInfo): string | undefined {
    const { type, subject } = event;
    if (isLaterAttention(type) && subject !== undefined) {
      return (type === 'attention.resolved' ? this.#requests.get(subject)?.answer : undefined) ?? subject;
    }
    return Object.hasOwn(ENDS, type) ? this.#unit(event)?.start : undefined;
  }

  /** Takes an Event in. Returns what a store has to remember of it. */
  apply(event: EventInfo & { readonly id: string }): SessionNote | undefined {
    const { type, id, run, subject, cause } = event;
    if (run !== undefined && !this.#runs.has(run)) this.#runs.set(run, {});
    this.#applyUnit(event);
    if (type === 'session.started') this.#start = { time: Date.parse(event.time ?? ''), digest: dataDigest(event.data) };
    else if (RUN_ENDS.has(type) || type.endsWith('session.ended')) this.#start = undefined;
    if (Object.hasOwn(STARTS, type) || type === 'session.started' || type === 'attention.requested') this.resumed = this.ended;
    if (type === 'state.snapshot' || type === 'state.delta') {
      const key = stateKey(event.data);
      this.#states.set(key, stateRevision(event.data) ?? (type === 'state.delta' ? (this.#states.get(key) ?? -1) : -1));
    } else if (type === 'tool.requested') {
      const tool = own(event.data, 'tool');
      this.#calls.set(id, { id, name: ownString(tool, 'name') ?? subject ?? '', callId: ownString(tool, 'call_id'), digest: ownString(event.data, 'args_digest'), subject, run, unfinished: false });
    } else if (TOOL_ENDS.has(type)) this.#endCall(event);
    else if (type.startsWith('x.') && type.endsWith(`.${UNFINISHED}`)) this.#markCall(cause);
    else if (ACKS.has(type) && cause !== undefined) this.#acked.set(cause, true);
    else if (type.startsWith('x.') && type.endsWith('.session.ended')) this.resumed = false;
    else if (type === 'session.ended') {
      this.ended = true;
      this.resumed = false;
      return { type: 'ended' };
    } else if (type === 'run.started' && run !== undefined) {
      // An import adds past runs after the present one, which stays open.
      if (!isEarlier(event.time, this.run?.time)) this.run = { id: run, event: id, time: event.time };
    } else if (RUN_ENDS.has(type) && run !== undefined) {
      if (this.run?.id === run) this.run = undefined;
      return { type: 'run-closed', run };
    }
    return type.startsWith('attention.') ? this.#applyAttention(event) : undefined;
  }

  /** Takes in an Event of the session from before this process started. */
  restore(event: AepEvent): void {
    if (event.seq !== undefined) this.apply(event);
  }

  #unit(event: EventInfo): Unit | undefined {
    const key = unitKey(event);
    return key === undefined ? undefined : this.#unitsOf(event).get(key);
  }

  /** Runs have a map of their own: a run ends long after thousands of its calls. */
  #unitsOf({ type }: EventInfo): BoundedMap<Unit> {
    return STARTS[type] === 'run' || ENDS[type] === 'run' ? this.#runs : this.#units;
  }

  #applyUnit(event: EventInfo & { readonly id: string }): void {
    const key = unitKey(event);
    if (key === undefined) return;
    const units = this.#unitsOf(event);
    const unit = units.get(key) ?? {};
    unit.start = Object.hasOwn(STARTS, event.type) ? event.id : undefined;
    if (!isOver(unit)) {
      unit.last = event.type;
      if (isOver(unit)) unit.ended = event.time;
    }
    units.set(key, unit);
  }

  #applyAttention(event: EventInfo & { readonly id: string }): SessionNote | undefined {
    const { type, id, subject, cause } = event;
    if (type === 'attention.requested') {
      const { request, options } = requestOf(event);
      const prompt = ownString(event.data, 'prompt');
      this.#open(options === undefined ? request : { ...request, options }, cause, prompt === undefined ? undefined : digest(prompt));
      return { type: 'requested', request };
    }
    if (subject === undefined) return undefined;
    const request = this.#requests.get(subject);
    if (type === 'attention.answered' && request !== undefined) request.answer = id;
    if (type === 'attention.answered' && request?.memory.kind === 'permission') this.permissionAnsweredAt = Date.parse(event.time ?? '');
    if (type !== 'attention.resolved' && type !== 'attention.timeout') return undefined;
    this.#settle(subject);
    return { type: 'settled', id: subject };
  }

  #endCall(event: EventInfo): void {
    const id = ownString(own(event.data, 'tool'), 'call_id');
    const started = this.#calls.get(event.cause ?? '');
    const call = started !== undefined && (id === undefined || started.callId === undefined || started.callId === id) ? started : [...this.#calls.values()].find(({ callId }) => id !== undefined && callId === id);
    if (call !== undefined) this.#calls.delete(call.id);
  }

  #markCall(id: string | undefined): void {
    const call = id === undefined ? undefined : this.#calls.get(id);
    if (call === undefined) return;
    call.unfinished = true;
    if (this.#calls.size > this.#limits.maxUnits) this.#calls.delete(call.id);
  }

  #checkRoom({ data }: EventInfo): void {
    const { maxRequests, maxRequestUnits } = this.#limits;
    if (this.#requests.size >= maxRequests) throw new EmitterError('too-many-requests', `more than ${maxRequests} requests are open`);
    if (this.#requestSize + sizeOf(own(data, 'options'), own(data, 'fields')) > maxRequestUnits) {
      throw new EmitterError('too-many-requests', `open requests offer more than ${maxRequestUnits} characters`, { path: '$.data' });
    }
  }

  #open(memory: RequestMemory, call?: string, prompt?: string): void {
    const size = sizeOf(memory.options, memory.fields);
    this.#requestSize += size - (this.#requests.get(memory.id)?.size ?? 0);
    this.#requests.set(memory.id, { memory, call, prompt, size });
    // Only hooks get here with one too many: what an agent asks cannot be refused.
    for (const oldest of this.#requests.keys()) {
      if (this.#requests.size <= this.#limits.maxRequests) break;
      this.#settle(oldest);
    }
  }

  #settle(id: string): void {
    this.#requestSize -= this.#requests.get(id)?.size ?? 0;
    this.#requests.delete(id);
    this.#settled.set(id, true);
  }

  /** A change must follow the last snapshot of its key (AEP-0002 §5.4), so consumers need to have one. */
  #checkDelta({ data }: EventInfo): void {
    checkDelta(data);
    const reached = this.#states.get(stateKey(data));
    if (reached === undefined) throw new EmitterError('invalid-delta', 'there is no snapshot of this key', { path: '$.data.key' });
    const revision = stateRevision(data);
    if (revision !== undefined && revision <= reached) throw new EmitterError('invalid-delta', 'must be a later revision', { path: '$.data.rev' });
  }
}

/** Returns whether a time is before another one. False if one of them is unknown. */
function isEarlier(time: string | undefined, other: string | undefined): boolean {
  return time !== undefined && other !== undefined && Date.parse(time) < Date.parse(other);
}

/** Digests the JSON text, because `digest` throws for a lone surrogate in a value. */
function dataDigest(data: JsonObject | undefined): string {
  return digest(JSON.stringify(data ?? null));
}

function unitKey(event: EventInfo): string | undefined {
  const { type, run, step, subject } = event;
  const kind = STARTS[type] ?? ENDS[type];
  switch (kind) {
    case 'run':
      return run;
    case 'step':
      return keyOf(kind, step);
    case 'tool':
      // A call without an id is known by the Event that started it.
      return keyOf(kind, ownString(own(event.data, 'tool'), 'call_id')) ?? keyOf('call', type === 'tool.requested' ? event.id : event.cause);
    case 'task':
      return keyOf(kind, ownString(own(event.data, 'task'), 'id'));
    case 'subagent':
      return keyOf(kind, subject);
    default:
      return undefined;
  }
}

function keyOf(kind: string, id: string | undefined): string | undefined {
  return id === undefined ? undefined : `${kind}:${id}`;
}

/** Runs and tool calls end once. */
function isOver(unit: Unit | undefined): boolean {
  return unit?.last !== undefined && (RUN_ENDS.has(unit.last) || TOOL_ENDS.has(unit.last));
}

function isLaterAttention(type: string): boolean {
  return type === 'attention.answered' || type === 'attention.resolved' || type === 'attention.timeout';
}

function second(what: string, path: string): EmitterError {
  return new EmitterError('second-terminal', `${what} has ended before`, { path });
}

/** Returns the mark on a call without an end. It does not say how the call ended, because nobody knows, and a late end is still accepted. */
export function unfinishedCall({ id, name, callId, subject, run }: OpenCall): { readonly cause: string; readonly subject?: string; readonly run?: string; readonly data: JsonObject } {
  const tool = { name, ...(callId === undefined ? {} : { call_id: callId }) };
  return { cause: id, ...(subject === undefined ? {} : { subject }), ...(run === undefined ? {} : { run }), data: { tool, inferred: true } };
}
