import {
  type AepEvent,
  captureOf,
  createId,
  type JsonObject,
  type Position,
  sourceUri,
  timeMs,
  type WireEvent,
} from '@aepkit/envelope';
import { type VendorName, vendorType } from '@aepkit/model/activity/vendor-events';
import { createRedactor, SessionSecrets } from '@aepkit/redaction';
import {
  ceilingOf,
  type Ceilings,
  lowerCeilings,
  lowerLevel,
  REQUEST_ENDS,
  resolveCeilings,
  UNFINISHED,
  UNITS,
} from '@aepkit/taxonomy/internal';
import { BoundedMap, checkLimit, defined, elementsOf, own, ownString } from '@aepkit/utils';

import type { AdapterSpec } from './adapter-spec.js';
import type {
  AdapterOptions,
  AnswerDraft,
  Decision,
  EventDraft,
  PlaceOptions,
  ReadOptions,
  RequestState,
  TerminalPrompt,
} from './adapter-types.js';
import { AdapterError } from './errors.js';
import type { LinkOptions } from './event-writer.js';
import { DEFAULT_SEVERITIES, type LowerOptions, lowerPayload } from './hook-event.js';
import { type HookRecord, parseRecord } from './hook-record.js';
import { HookSession } from './hook-session.js';
import { linkEvents } from './link-events.js';
import type { Observation } from './observation.js';
import { type CallReader, readCall } from './read-call.js';
import { firstString } from './read-json.js';
import { reconcile } from './reconcile.js';
import { createOutput, findTerminalPrompt } from './request-hooks.js';
import { forSession } from './session-secrets.js';

const DEFAULT_MAX_CONTENT_BYTES = 262_144;
const DEFAULT_MAX_SESSIONS = 1000;
/** A session remembers no more than this anyway. */
const MAX_SENT_SECRETS = 200;

/** The vendor types that a session needs to restore its state. */
const VENDOR_STATE_TYPES: readonly VendorName[] = [
  UNFINISHED,
  'tool.status',
  'run.end_proposed',
  'run.answer',
  'run.continued',
  'run.prompt',
  'session.busy',
  'session.idle',
  'session.named',
  'session.ended',
];

/**
 * Turns one agent's hook calls into Events (AEP-0002 Annex A, AEP-0003 §9).
 *
 * The adapter tracks each session's position, and its open runs, calls and requests. That state is
 * derived from the Events it emitted, so {@link HookAdapter.restore} can rebuild it after a
 * restart.
 */
export class HookAdapter {
  readonly agent: string;
  /** The Event types that {@link restore} needs, in addition to the session's last Event. */
  readonly stateTypes: readonly string[];
  readonly #host: string;
  readonly #reader: CallReader;
  readonly #createId: () => string;
  readonly #namedRuns: boolean;
  readonly #findStranger: AdapterOptions['findStranger'];
  readonly #sessions: BoundedMap<HookSession>;

  constructor(spec: AdapterSpec, options: AdapterOptions) {
    const { agent } = spec;
    if (options.host === '') throw new RangeError('host must not be empty');
    if (options.redactor?.keepsHomes === true) {
      throw new TypeError(
        "Events can't keep home folders: create the redactor without homes: false",
      );
    }
    const lowering = {
      agent,
      ceilings: resolveCeilings(options),
      redactor: options.redactor ?? createRedactor(),
      maxContentBytes: checkLimit(
        'maxContentBytes',
        options.maxContentBytes ?? DEFAULT_MAX_CONTENT_BYTES,
      ),
    };
    const maxSessions = checkLimit('maxSessions', options.maxSessions ?? DEFAULT_MAX_SESSIONS);

    this.agent = agent;
    this.stateTypes = [
      ...UNITS.keys(),
      ...REQUEST_ENDS,
      'attention.requested',
      'control.accepted',
      'progress.status',
      'session.started',
      'session.ended',
      ...VENDOR_STATE_TYPES.map((type) => vendorType(agent, type)),
    ];
    this.#host = options.host;
    const secrets = options.secrets ?? new SessionSecrets();
    this.#reader = { spec, lowering, secrets, home: options.home, now: options.now ?? Date.now };
    this.#createId = options.createId ?? (() => createId());
    this.#namedRuns = options.namedRuns ?? spec.namedRuns ?? false;
    this.#findStranger = options.findStranger;
    this.#sessions = new BoundedMap(maxSessions);
  }

  /**
   * Whether a session is in memory. If not, restore it before its next call. Asking counts as a
   * use, so that restoring another session doesn't evict this one just before its call.
   */
  knows(session: string): boolean {
    return this.#sessions.touch(session) !== undefined;
  }

  /**
   * Rebuilds a session from stored Events, skipping those of other agents. Await it before the
   * session's next call. If iterating `events` fails, it rejects and changes nothing.
   *
   * @param events one source's Events in order: either all, or the {@link stateTypes} and the last
   * @param deleted the highest position of any deleted Events. Numbering continues after it
   */
  async restore(
    name: string,
    events: Iterable<AepEvent> | AsyncIterable<AepEvent>,
    deleted?: Pick<Position, 'epoch' | 'seq'>,
  ): Promise<void> {
    const session = this.#createSession(name, deleted);
    for await (const event of events) {
      if (event.session === name && event.agent === this.agent) session.restore(event);
    }
    this.#sessions.set(name, session);
  }

  /** Evicts a session. Call this if its Events couldn't be stored. */
  forget(session: string): void {
    this.#sessions.delete(session);
  }

  /**
   * Converts a hook call to a record at its capture level, ready to be stored or sent.
   *
   * @throws {@link AdapterError} `invalid-payload` or `invalid-key` if either is malformed
   */
  read(payload: unknown, options: ReadOptions = {}): HookRecord {
    return readCall(payload, options, this.#reader);
  }

  /** Returns a hook call's working folder. Never throws. */
  findFolder(payload: unknown): string | undefined {
    const { folder } = this.#reader.spec;
    return folder === undefined ? firstString(payload, 'cwd') : folder(payload);
  }

  /**
   * Returns whether a record must not be a session's first: either its hook is unknown, so it may
   * come from another program, or all of its Events are implied. Restore the session first.
   */
  isStray({ hook, session, events }: HookRecord): boolean {
    if ((this.#sessions.get(session)?.lastAt ?? 0) > 0) return false;
    return Object.hasOwn(this.#reader.spec.hooks, hook)
      ? events.length > 0 && events.every(({ isImplied }) => isImplied === true)
      : events.every(({ type }) => type.startsWith('x.'));
  }

  /**
   * Validates a record from disk or the network, and lowers it to this adapter's capture levels.
   * Its `secrets` are remembered for the session and stripped from the result.
   *
   * @throws {@link AdapterError} `invalid-record` if the record is malformed
   */
  parse(record: unknown, { stranger }: Pick<ReadOptions, 'stranger'> = {}): HookRecord {
    const { lowering, secrets } = this.#reader;
    const memory = secrets.of(ownString(record, 'session') ?? '', stranger);
    for (const secret of elementsOf(own(record, 'secrets')).slice(0, MAX_SENT_SECRETS)) {
      if (typeof secret === 'string') memory.add(secret);
    }
    return parseRecord(record, forSession(lowering, memory));
  }

  /** Scans a JSON value for secrets, so that they're removed from the session's later text. */
  learn(session: string, content: unknown): void {
    this.#lowerOptions(session).redactor.learn?.(content);
  }

  /**
   * Turns a record into positioned Events. A duplicate may yield none. If this throws, the session
   * is evicted.
   */
  place(record: HookRecord, options: PlaceOptions = {}): readonly WireEvent[] {
    // Only the spec says whether hooks name their runs, since every import sets `#namedRuns`.
    const run = this.#reader.spec.namedRuns === true ? record.run : undefined;
    return this.#update(record.session, (session) =>
      linkEvents(session.callIds.assign(record, run), {
        ...options,
        ...this.#linkOptions(session),
      }),
    );
  }

  /**
   * Emits what an observation shows but hooks haven't reported: the session's name, or the end of a
   * request, a run or the session. Restore the session first. `levels` can lower the adapter's
   * capture levels.
   */
  reconcile(name: string, observation: Observation, levels?: Ceilings): readonly WireEvent[] {
    const { now } = this.#reader;
    const lowering = this.#lowerOptions(name);
    const ceilings = lowerCeilings(lowering.ceilings, levels ?? lowering.ceilings);
    return this.#update(name, (session) =>
      reconcile(observation, {
        ...this.#linkOptions(session),
        sessionName: name,
        lowering: { ...lowering, ceilings },
        now: now(),
      }),
    );
  }

  /** Returns whether a session has started or resumed, and hasn't ended since. */
  isLive(session: string): boolean {
    return this.#sessions.get(session)?.isLive === true;
  }

  /** Returns whether a tool call is in flight. */
  hasOpenCall(session: string): boolean {
    return (this.#sessions.get(session)?.openCalls().length ?? 0) > 0;
  }

  /** @internal Returns a report on earlier calls with their stored ids, in case those repeat. */
  withStoredCallIds(record: HookRecord): HookRecord {
    return this.#getOrCreateSession(record.session).callIds.assign(record, undefined);
  }

  /** @internal Returns the digests of a placed record's commands, by their calls' stored ids. */
  commandDigests({
    session,
    time,
    events,
  }: HookRecord): (readonly [callId: string, digest: string])[] {
    const { callIds } = this.#getOrCreateSession(session);
    return events.flatMap((event) => {
      const { call, command } = event.tool ?? {};
      if (call === undefined || command === undefined) return [];
      return [[callIds.find(call, time, event), command] as const];
    });
  }

  /** Returns the id of the open run, if any. */
  openRun(session: string): string | undefined {
    return this.#sessions.get(session)?.run?.id;
  }

  /** Returns when the open run started, if there is one, in milliseconds since 1970. */
  runStartedAt(session: string): number | undefined {
    return this.#sessions.get(session)?.run?.time;
  }

  /** Shorthand for {@link read} followed by {@link place}. */
  handle(payload: unknown, options?: ReadOptions): readonly WireEvent[] {
    return this.place(this.read(payload, options));
  }

  /**
   * Returns the source and id of a record's first Event, so that you can check whether the call is
   * already stored. Restore the session first. Undefined without an idempotency key.
   */
  identify(record: HookRecord): { readonly source: string; readonly id: string } | undefined {
    const { key: id, session, events } = record;
    if (id === undefined) return undefined;
    // `agent.*` Events use the agent's source rather than the session's.
    if (events[0]?.type.startsWith('agent.') === true) {
      return { source: sourceUri({ host: this.#host, agent: this.agent }), id };
    }
    return { source: this.#getOrCreateSession(session).source, id };
  }

  /**
   * Backfills Events produced by another instance of this adapter, giving them the session's source
   * and next positions. An open run stays open.
   */
  append(name: string, events: readonly AepEvent[]): readonly WireEvent[] {
    return this.#update(name, (session) =>
      events.map((event) => {
        const { id, time, cause } = event;
        const run = session.continuedRuns.get(event.run ?? '') ?? event.run;
        const placement = { id, time: timeMs(time), run, cause };
        return session.place({ ...event, capture: captureOf(event) }, placement);
      }),
    );
  }

  /**
   * Creates an Event, such as an ack, at the session's next position.
   *
   * @throws {@link AdapterError} `unknown-session` if the session isn't in memory
   */
  createEvent(name: string, { type, subject, run, cause, prompt, data }: EventDraft): WireEvent {
    const { now } = this.#reader;
    const lowering = this.#lowerOptions(name);
    const session = this.#sessions.get(name);
    if (session === undefined) {
      throw new AdapterError(
        'unknown-session',
        '$.session',
        'this session is not in memory. Restore it first',
      );
    }

    const level = ceilingOf(lowering.ceilings, type);
    // If the Event answers a form, the fields of that form decide which values are content.
    const fields = session.request(subject)?.fields as readonly JsonObject[] | undefined;
    const payload =
      data === undefined
        ? { capture: lowerLevel(level, 'metadata') }
        : lowerPayload({ type, data, subject, prompt, fields }, level, lowering);

    const event = defined({ type, subject, severity: DEFAULT_SEVERITIES[type], ...payload });
    const placement = { id: this.#createId(), time: now(), run: run ?? session.run?.id, cause };
    return session.place(event, placement);
  }

  /**
   * Creates the `control.accepted` for a command that answers a request. The request stays open
   * until a hook call shows what the agent did. {@link place} then emits `attention.answered` with
   * this answer, or with the terminal's if that came first.
   *
   * @throws {@link AdapterError} `unknown-session` if the session isn't in memory
   */
  acceptAnswer(name: string, { request, command, answer, by }: AnswerDraft): WireEvent {
    const session = this.#sessions.get(name);
    const memory = session?.request(request);
    const ack = this.createEvent(name, {
      type: 'control.accepted',
      subject: request,
      run: memory?.run,
      cause: command,
      data: defined({ option: ownString(answer, 'option'), by }),
    });

    const lowering = this.#lowerOptions(name);
    const type = 'attention.answered';
    const fields = memory?.fields as readonly JsonObject[] | undefined;
    const input = { type, subject: request, fields, data: { answer, by, via: 'control' } };
    const { capture, data } = lowerPayload(input, ceilingOf(lowering.ceilings, type), lowering);
    const sent = session?.sentAnswers.get(request);
    if (sent !== undefined && data !== undefined) {
      session?.sentAnswers.set(request, { ...sent, whole: { capture, data } });
    }
    return ack;
  }

  /** Returns a session's open requests. */
  requests(name: string): readonly RequestState[] {
    const session = this.#sessions.get(name);
    return (session?.requests() ?? []).map(({ memory }) => ({
      ...memory,
      ...defined({ sent: session?.sentAnswers.get(memory.id) }),
    }));
  }

  /**
   * Returns when the terminal prompts for this call, or undefined if the hook can't answer it.
   *
   * @throws {@link AdapterError} `invalid-payload` if the payload is malformed
   */
  terminalPrompt(payload: unknown): TerminalPrompt | undefined {
    return findTerminalPrompt(this.#reader.spec, payload);
  }

  /**
   * Returns what the hook should print to pass a decision to the agent.
   *
   * @throws {@link AdapterError} `invalid-payload` if the decision doesn't answer the call
   */
  output(payload: unknown, decision: Decision): string {
    return createOutput(this.#reader.spec, payload, decision);
  }

  #lowerOptions(session: string): LowerOptions {
    const { lowering, secrets } = this.#reader;
    return forSession(lowering, secrets.of(session, this.#findStranger?.(session)));
  }

  #linkOptions(session: HookSession): LinkOptions {
    const { spec } = this.#reader;
    return {
      session,
      createId: this.#createId,
      namedRuns: this.#namedRuns,
      unannouncedRuns: spec.unannouncedRuns ?? false,
      unmarkedSubagents: spec.unmarkedSubagents ?? false,
      watchedTools: spec.watchedTools ?? [],
    };
  }

  #update(
    name: string,
    createEvents: (session: HookSession) => readonly WireEvent[],
  ): readonly WireEvent[] {
    const session = this.#getOrCreateSession(name);
    try {
      const events = createEvents(session);
      this.#sessions.set(name, session);
      return events;
    } catch (error) {
      // The session may have assigned positions to Events that are now discarded. Evict it, so that
      // those positions are reused.
      this.#sessions.delete(name);
      throw error;
    }
  }

  #getOrCreateSession(name: string): HookSession {
    return this.#sessions.get(name) ?? this.#createSession(name);
  }

  #createSession(session: string, deleted?: Pick<Position, 'epoch' | 'seq'>): HookSession {
    return new HookSession({ host: this.#host, agent: this.agent, session }, deleted);
  }
}
