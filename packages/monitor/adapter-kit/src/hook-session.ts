import { plainType, vendorName } from '@aepkit/activity/vendor-events';
import {
  type AepEvent,
  captureOf,
  digest,
  type Position,
  sourceUri,
  type WireEvent,
} from '@aepkit/envelope';
import { wireOwnEvent } from '@aepkit/envelope/internal';
import {
  type EventInfo,
  isFinal,
  type OpenCall,
  type OpenRequest,
  REQUEST_ENDS,
  RUN_ENDS,
  SessionState,
  startsUnit,
} from '@aepkit/taxonomy/producer';
import { BoundedMap, defined, ownString } from '@aepkit/utils';

import type { Payload, RecordedEvent } from './hook-event.js';
import type { RequestFacts } from './request-end.js';
import { BACKGROUND, COMPACTION, UNANNOUNCED } from './run-events.js';
import { parseSentAnswer, type SentAnswer } from './sent-answers.js';
import { STEERING } from './steering.js';

/** Maximum number of open calls and ended runs that are remembered for each session. */
const MAX_REMEMBERED = 1000;

/**
 * Two equal `session.started` within this time, in milliseconds, are duplicates. Only the time can
 * tell: a start has no id, and a killed agent starts the session again without having ended it.
 */
const SAME_START_MS = 5000;

/** The parts of the source of a session. */
type SessionNames = Readonly<Record<'host' | 'agent' | 'session', string>>;

/** Attributes of an Event besides its payload. */
type Placement = Pick<EventInfo, 'run' | 'cause'> & { readonly id: string; readonly time: number };

/** A run without an end. */
export interface OpenRun {
  readonly id: string;
  /** Id of its `run.started`. */
  readonly event: string;
  /** Its start, in milliseconds since 1970. */
  readonly time: number;
  readonly isCompaction: boolean;
}

/** A `run.finished` that a hook has reported, and that waits for its confirmation. */
export interface ProposedEnd {
  readonly payload: Payload;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly hasBackgroundWork: boolean;
}

/**
 * One session of an agent with hooks. Numbers its Events, and finds the run or call that a hook is
 * about.
 */
export class HookSession extends SessionState {
  /** A session keeps its first source, even if the host has another name now (AEP-0001 §5.2). */
  source: string;
  /** Whether the session has continued after its `session.ended`, and has not ended again. */
  resumed = false;
  /** The run that was started last, until it ends. */
  run: OpenRun | undefined;
  /** The end of the open run, unless the agent has continued since. */
  proposedEnd: ProposedEnd | undefined;
  /** The run that was open last, if it has finished. `answer` is a digest of its data. */
  finishedRun: { readonly id: string; readonly answer: string } | undefined;
  /** By the name that the agent gave to its work after a notice: the run that this continues. */
  readonly continuedRuns: BoundedMap<string> = new BoundedMap<string>(MAX_REMEMBERED);
  /** Time of the latest Event, in milliseconds since 1970. 0 without Events. */
  lastAt = 0;
  /** Time of the latest start of the session, or start or end of a run, in the same unit. */
  boundaryAt = 0;
  /** Whether the agent works outside of any run. */
  isBusy = false;
  /** Unannounced runs whose prompt is still to come. */
  readonly runsWithoutPrompt: BoundedMap<true> = new BoundedMap<true>(MAX_REMEMBERED);
  /**
   * Time of the last answer to a permission prompt, in milliseconds since 1970. NaN if it is
   * unknown.
   */
  permissionAnsweredAt: number = Number.NaN;
  /** Answers that the agent has not confirmed yet, by the id of their open request. */
  readonly sentAnswers: Map<string, SentAnswer> = new Map<string, SentAnswer>();
  /** Open calls that are stored as denied, and whether with a reason. */
  readonly denials: WeakMap<OpenCall, boolean> = new WeakMap<OpenCall, boolean>();
  /** Open calls that the agent has certainly left behind. In memory only. */
  readonly abandonedCalls: WeakSet<OpenCall> = new WeakSet<OpenCall>();
  /** An end that came while no run was known. The transcript may name its run. In memory only. */
  earlyEnd: { readonly event: RecordedEvent; readonly time: number } | undefined;
  readonly #names: SessionNames;
  /** The last `session.started`, until a run or the session ends. */
  #start: { readonly time: number; readonly digest: string } | undefined;
  /** Digest of the latest prompt. */
  #prompt: string | undefined;
  /** Digest of the name of the session. */
  #name: string | undefined;
  /** Open calls that the main agent has made, as opposed to a subagent. */
  readonly #ownCalls = new WeakSet<OpenCall>();
  readonly #asked = new WeakMap<OpenRequest, RequestFacts>();
  readonly #startedAt = new WeakMap<OpenCall, number>();
  /** Start of each call that began while nothing asked. The next request empties it. */
  #calledAt = new WeakMap<OpenCall, number>();
  /** The command that has asked for the end of a run. */
  #cancel: { readonly run: string | undefined; readonly command: string | undefined } | undefined;
  #epoch = 0;
  #nextSeq = 0;

  /**
   * @param deleted highest position of the Events that were deleted. The session continues after it
   */
  constructor(names: SessionNames, deleted?: Pick<Position, 'epoch' | 'seq'>) {
    super(MAX_REMEMBERED);
    this.#names = names;
    this.source = sourceUri(names);
    if (deleted !== undefined) {
      this.#epoch = deleted.epoch;
      this.#nextSeq = deleted.seq + 1;
    }
  }

  /**
   * Updates the state with the next Event of the session, a stored or a new one. The last stored
   * Event may come twice: a restore reads it again for its `seq`.
   */
  restore(event: AepEvent): void {
    if (event.seq === undefined) return;
    this.source = event.source;
    this.#epoch = event.epoch ?? 0;
    this.#nextSeq = event.seq + 1;
    this.#trackDenial(event);
    this.apply(event);

    const time = Date.parse(event.time);
    this.lastAt = Math.max(this.lastAt, time);
    this.#trackLifecycle(event, time);
    this.#trackAnswer(event, time);
    this.#trackRun(event, time);
    this.#trackWork(event, time);
    this.#trackCall(event, time);
    this.#trackRequest(event, time);
    this.#trackPrompt(event);
    this.#trackSentAnswer(event);
    if (event.type === 'progress.status' && event.subject === STEERING) this.#trackCancel(event);
    if (event.type === 'attention.answered' && this.request(event.subject)?.kind === 'permission') {
      this.permissionAnsweredAt = time;
    }
  }

  /** Whether the session has Events, and has not ended. */
  get isLive(): boolean {
    return this.lastAt > 0 && (!this.ended || this.resumed);
  }

  #trackAnswer(event: AepEvent, time: number): void {
    const { type, run, subject, data } = event;
    if (run === undefined) return;
    if (vendorName(type) === 'run.continued' && subject !== undefined) {
      this.continuedRuns.set(subject, run);
    }
    const isLateAnswer = vendorName(type) === 'run.answer' && run === this.finishedRun?.id;
    if (isLateAnswer || (type === 'run.finished' && run === this.run?.id)) {
      this.finishedRun = { id: run, answer: dataDigest(event) };
    }
    if (run !== this.run?.id) return;

    if (vendorName(type) === 'run.end_proposed') {
      const payload = defined({ capture: captureOf(event), data });
      this.proposedEnd = { payload, time, hasBackgroundWork: subject === BACKGROUND };
    } else if (vendorName(type) === 'run.answer' || RUN_ENDS.has(type)) {
      this.proposedEnd = undefined;
    }
  }

  #trackCall({ id, data }: AepEvent, time: number): void {
    const call = this.calls.get(id);
    if (call === undefined) return;
    this.#startedAt.set(call, time);
    if (this.openRequests.size === 0) this.#calledAt.set(call, time);
    if (data !== undefined && data.subagent === undefined) this.#ownCalls.add(call);
  }

  /** Runs while the request that an Event answers is still open. */
  #trackDenial({ type, subject = '', cause, data }: AepEvent): void {
    const isAnswer = type === 'attention.answered' && ownString(data?.answer, 'option') === 'deny';
    if (!isAnswer && !(vendorName(type) === 'tool.status' && data?.status === 'denied')) return;
    const call = this.calls.get((isAnswer ? this.openRequests.get(subject)?.call : cause) ?? '');
    const reason = ownString(data?.answer, 'text') ?? data?.reason;
    if (call !== undefined) this.denials.set(call, reason !== undefined);
  }

  /** Returns when an open call has started, in milliseconds since 1970. */
  startOf(call: OpenCall): number {
    return this.#startedAt.get(call) ?? 0;
  }

  #trackRequest({ id, data, cause = '' }: AepEvent, askedAt: number): void {
    const request = this.openRequests.get(id);
    if (request === undefined || this.#asked.has(request)) return;
    // Without data, nothing says that the terminal shows the request.
    const isHeldBack = data === undefined || data.expires_at !== undefined;
    const call = this.calls.get(cause);
    const calledAt = call === undefined ? undefined : this.#calledAt.get(call);
    this.#asked.set(request, { askedAt, isHeldBack, callId: call?.callId, calledAt });
    this.#calledAt = new WeakMap();
  }

  /** Returns when and how an open request was asked. */
  describeRequest(request: OpenRequest): RequestFacts {
    return this.#asked.get(request) ?? { askedAt: this.lastAt, isHeldBack: true };
  }

  #trackPrompt({ type, run = '', subject, data }: AepEvent): void {
    if (type === 'run.started' || vendorName(type) === 'run.prompt') {
      const prompt = ownString(data, 'prompt');
      this.#prompt = digest(prompt ?? '');
      if (subject === UNANNOUNCED && prompt === undefined) this.runsWithoutPrompt.set(run, true);
      else this.runsWithoutPrompt.delete(run);
    }
    if (vendorName(type) === 'message.submitted') {
      this.#prompt = digest(ownString(data, 'text') ?? '');
    }
  }

  #trackSentAnswer(event: AepEvent): void {
    const { type, subject = '' } = event;
    if (REQUEST_ENDS.has(type)) this.sentAnswers.delete(subject);
    if (type === 'control.accepted' && this.request(subject) !== undefined) {
      this.sentAnswers.set(subject, parseSentAnswer(event));
    }
  }

  #trackCancel({ run, cause, data }: AepEvent): void {
    this.#cancel = data?.phase === 'cancelling' ? { run, command: cause } : undefined;
  }

  /** The end of a run that a command has asked for names that command (AEP-0004 §6). */
  #findCause(type: string, { run, cause }: Placement): string | undefined {
    const isOutcome = type === 'run.cancelled' && run === this.#cancel?.run;
    return (isOutcome ? this.#cancel?.command : undefined) ?? cause;
  }

  #trackLifecycle(event: AepEvent, time: number): void {
    const { type } = event;
    // This includes `x.{agent}.session.ended`, the end of a resumed session.
    const isEnd = plainType(type) === 'session.ended';
    const isActivity =
      startsUnit(event) || type === 'session.started' || type === 'attention.requested';
    if (isActivity) this.resumed = this.ended;
    if (isEnd) this.resumed = false;

    if (vendorName(type) === 'session.named') this.#name = dataDigest(event);
    if (type === 'session.started') this.#start = { time, digest: dataDigest(event) };
    if (isEnd || RUN_ENDS.has(type)) this.#start = undefined;
  }

  #trackRun({ type, id, run, subject }: AepEvent, time: number): void {
    // An import adds past runs after the present one, which stays open.
    const isPast = this.run !== undefined && time < this.run.time;
    if (type === 'run.started' && run !== undefined && !isPast) {
      this.run = { id: run, event: id, time, isCompaction: subject === COMPACTION };
      this.proposedEnd = undefined;
      this.finishedRun = undefined;
    }
    if (RUN_ENDS.has(type) && this.run?.id === run) this.run = undefined;
  }

  #trackWork({ type }: AepEvent, time: number): void {
    if (type === 'session.started' || type === 'run.started' || RUN_ENDS.has(type)) {
      this.boundaryAt = Math.max(this.boundaryAt, time);
    }
    if (vendorName(type) === 'session.busy') this.isBusy = true;
    if (['session.idle', 'session.ended', 'run.started'].includes(plainType(type))) {
      this.isBusy = false;
    }
  }

  /** Returns whether the agent means the open run by this name. */
  isOpenRun(name: string): boolean {
    return (this.continuedRuns.get(name) ?? name) === this.run?.id;
  }

  /** Returns whether no run has started, continued or ended under this name. */
  isNewRun(name: string): boolean {
    return name !== this.run?.id && !this.continuedRuns.has(name) && !this.hasEnded(name);
  }

  /** Whether any Event has named a run. */
  get hasRuns(): boolean {
    return this.runs.size > 0;
  }

  /** Returns whether any Event has named this run. */
  hasMentioned(run: string): boolean {
    return this.runs.has(run);
  }

  /**
   * Makes an Event at the next position. An `agent.*` Event belongs to no session, so it gets no
   * position.
   */
  place(
    event: Pick<RecordedEvent, 'type' | 'subject' | 'severity' | 'capture' | 'data'>,
    placement: Placement,
  ): WireEvent {
    const { id, time, run } = placement;
    const { type, subject, severity, capture, data } = event;
    const { host, agent, session } = this.#names;
    const position = type.startsWith('agent.')
      ? { source: sourceUri({ host, agent }), agent }
      : {
          source: this.source,
          agent,
          session,
          run,
          seq: this.#nextSeq,
          epoch: this.#epoch === 0 ? undefined : this.#epoch,
          cause: this.#findCause(type, placement),
        };
    const wire = wireOwnEvent(
      defined({
        aep: '0.1',
        id,
        type,
        subject,
        time: new Date(time).toISOString(),
        ...position,
        severity,
        capture,
        data,
      }),
    );
    this.restore(wire.event);
    return wire;
  }

  /**
   * Returns whether a run ended after `time`, the time of a hook call in milliseconds since 1970.
   * If so, an import has added the run already.
   */
  hasEndedAfter(run: string, time: number): boolean {
    return this.hasEnded(run) && Date.parse(this.runs.get(run)?.time ?? '') > time;
  }

  /**
   * Returns whether an earlier Event has reported the same start or end. `time` is in milliseconds
   * since 1970.
   */
  isDuplicate(event: EventInfo, time: number): boolean {
    // Without its data, a name says nothing.
    if (vendorName(event.type) === 'session.named') {
      return event.data === undefined || this.#name === dataDigest(event);
    }
    if (event.type === 'session.started') {
      return (
        this.#start?.digest === dataDigest(event) &&
        Math.abs(time - this.#start.time) <= SAME_START_MS
      );
    }
    // A unit is something with a start and an end, such as a run or a call. `findUnit` returns its
    // last Event.
    const unit = this.findUnit(event);
    return unit?.type === event.type || isFinal(unit);
  }

  /**
   * Finds the open call that a hook is about: by its id or, if a hook has none, by name and input.
   * Of several that look the same, it is the oldest one that is not marked as unfinished.
   *
   * With `preferUnasked`, a call without an open request comes first.
   */
  findCall(
    { name, call, input }: NonNullable<RecordedEvent['tool']>,
    { preferUnasked = false }: { readonly preferUnasked?: boolean } = {},
  ): OpenCall | undefined {
    const open = [...this.calls.values()];
    const named = call === undefined ? undefined : open.findLast(({ callId }) => callId === call);
    if (named !== undefined) return named;

    // At capture `none` an Event has no digest, so the name has to do.
    const agree = (one?: string, other?: string): boolean =>
      one === undefined || other === undefined || one === other;
    const possible = open.filter(
      (other) => other.name === name && agree(other.callId, call) && agree(other.digest, input),
    );
    // An input with a secret has no digest either. That tells its call from those that have one.
    const exact = possible.filter((other) => other.digest === input);
    const alike = exact.length > 0 ? exact : possible;
    const alive = alike.filter(({ unfinished }) => !unfinished);
    const unasked = preferUnasked
      ? alive.find(({ id }) => this.requestsAbout(id).length === 0)
      : undefined;
    return unasked ?? alive[0] ?? alike[0];
  }

  /** Returns whether the latest prompt had this text. */
  isLatestPrompt(text: string): boolean {
    return this.#prompt === digest(text);
  }

  /** Returns the open requests about the main agent's calls that have not ended. */
  ownRequests(): readonly OpenRequest[] {
    return this.requests().filter((request) => {
      const call = this.calls.get(request.call ?? '');
      return call !== undefined && this.#ownCalls.has(call);
    });
  }

  /** Returns the open requests about a tool call. */
  requestsAbout(call: string): readonly OpenRequest[] {
    return this.requests().filter((request) => request.call === call);
  }
}

/** Digests the JSON text, because `digest` throws for a lone surrogate in a value. */
export function dataDigest({ data }: Pick<EventInfo, 'data'>): string {
  return digest(JSON.stringify(data ?? null));
}
