import { emitsAs, OWNER, type Principal, UNKNOWN } from '@aepkit/access';
import {
  AdapterError,
  type HookAdapter,
  type HookRecord,
  mayBeSilent,
  type PlaceOptions,
} from '@aepkit/adapter-kit';
import { isProbe } from '@aepkit/agents/hooks';
import { type AepEvent, EnvelopeError, type WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import {
  type Hub,
  HubError,
  type Ingress,
  type PeerConnection,
  sessionTakenError,
} from '@aepkit/hub';
import { BoundedMap, groupAdjacent, ignoreErrors, ownString } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import type { SessionName } from '../shared/session-name.js';
import type { CallStats } from './call-stats.js';
import { DuplicateCalls } from './duplicate-calls.js';
import { HOOKS } from './hook-principal.js';
import { type LargeCalls, strangerOf } from './large-calls.js';

/**
 * Number of recent calls whose idempotency keys are remembered. The log cannot show the duplicate
 * of a call that gave no Event.
 */
const MAX_KNOWN_CALLS = 10_000;
/** Records above this size are checked in a thread, since that removes their secrets again. */
const LARGE_RECORD_CHARS = 32_768;
/** Size of the records in one commit. All other senders wait for it, so it has to be short. */
const MAX_COMMIT_CHARS = 262_144;
/** Sessions that belong to a connection. The oldest are forgotten. */
const MAX_CLAIMED_SESSIONS = 10_000;

/**
 * A record that would be rejected each time. A record is a hook call that was reduced to its
 * capture level.
 */
export interface RejectedRecord {
  /** Its place in the batch, from 0. */
  readonly index: number;
  readonly error: AdapterError | EnvelopeError | HubError;
}

/** Result of a batch of records. */
export interface RecordsTaken {
  /** The Events that were stored. */
  events: WireEvent[];
  /** Number of records that had been stored before. */
  known: number;
  rejected: RejectedRecord[];
}

/** Makes Events at the next positions of a session. */
export type CreateEvents = (
  adapter: HookAdapter,
) => readonly WireEvent[] | Promise<readonly WireEvent[]>;

/** A record, and its place in the batch. */
interface IndexedRecord {
  readonly index: number;
  readonly record: HookRecord;
}

/** Lets the live sessions take part in storing. Except for `onEvents`, it only sees the owner. */
interface IngestObserver {
  /** Stores whatever other sources have to report ahead of a call. Must not reject. */
  beforeCall?(record: HookRecord): Promise<void>;
  /** Returns what other sources know about a call, or are going to report. */
  consultSources?(record: HookRecord): PlaceOptions;
  /** Returns the connection that claims an agent's sessions. */
  findClaimant?(agent: string): PeerConnection | undefined;
  onStored?(record: HookRecord): void;
  /** Called with the new Events of each commit, after `onStored`. */
  onEvents?(name: SessionName, events: readonly WireEvent[]): void;
}

interface HookIngestDeps {
  readonly adapters: { get(agent: string): HookAdapter | undefined; keys(): Iterable<string> };
  readonly history: Pick<History, 'events' | 'sessions' | 'has' | 'deletedPosition' | 'findSender'>;
  readonly hub: Pick<Hub, 'ingest'>;
  /** Without it, even large records are validated on this thread. */
  readonly largeCalls?: LargeCalls;
  readonly stats?: CallStats;
}

/**
 * Stores hook calls as Events. Calls of one session are taken one after the other: hook commands
 * are separate processes and overlap, and positions are given in the order of arrival. A call with
 * an idempotency key is stored once, also after a restart.
 *
 * `from` is the sender of the Events. A connection that is named there owns the session from then
 * on: later Events of the session come from it, too.
 */
export class HookIngest {
  readonly #deps: HookIngestDeps;
  readonly #queues = new Map<string, Promise<unknown>>();
  readonly #knownCalls = new BoundedMap<true>(MAX_KNOWN_CALLS);
  readonly #copies = new DuplicateCalls();
  readonly #owners = new BoundedMap<PeerConnection>(MAX_CLAIMED_SESSIONS);
  #observer: IngestObserver = {};

  constructor(deps: HookIngestDeps) {
    this.#deps = deps;
  }

  /** Call this before the first hook call arrives. */
  setObserver(observer: IngestObserver): void {
    this.#observer = observer;
  }

  /**
   * Checks the record of a call that was read elsewhere. Rejects with AdapterError
   * `invalid-record`.
   */
  async parse(record: unknown, caller: Principal): Promise<HookRecord> {
    if (typeof record !== 'object' || record === null) {
      throw new AdapterError('invalid-record', '$', 'must be an object');
    }
    const adapter = this.#findAdapter('agent' in record ? record.agent : undefined);
    // A record that is nested too deeply has no JSON text. The adapter rejects it at once.
    const json = ignoreErrors(() => JSON.stringify(record)) ?? '';
    const { largeCalls } = this.#deps;
    if (largeCalls === undefined || json.length <= LARGE_RECORD_CHARS) {
      return adapter.parse(record, { stranger: strangerOf(caller) });
    }
    return await largeCalls.parse(adapter.agent, json, caller);
  }

  /**
   * Stores the Events of one call and returns them; none for a call that was stored before.
   * Rejects with errors of adapter and hub.
   */
  async take(record: HookRecord, from: Ingress): Promise<readonly WireEvent[]> {
    const { events, rejected } = await this.#takeCalls([{ index: 0, record }], from);
    if (rejected[0] !== undefined) throw rejected[0].error;
    return events;
  }

  /** Takes records that were read in this process, in their order. Rejects as `takeAll` does. */
  takeRead(records: readonly HookRecord[], from: Ingress): Promise<RecordsTaken> {
    const calls = records.map((record, index) => ({ index, record }));
    return this.#takeCalls(calls, from);
  }

  /**
   * Takes records from elsewhere, in their order. Rejects after a temporary error. Then all of
   * them may be sent again: those that were stored are known.
   */
  async takeAll(records: readonly unknown[], from: Ingress): Promise<RecordsTaken> {
    const invalid: RejectedRecord[] = [];
    const calls: IndexedRecord[] = [];
    const slices = new Slices();
    for (const [index, value] of records.entries()) {
      await slices.next();
      try {
        calls.push({ index, record: await this.parse(value, from.principal) });
      } catch (error) {
        if (!isFinal(error)) throw error;
        invalid.push({ index, error });
      }
    }
    const taken = await this.#takeCalls(calls, from);
    const rejected = [...invalid, ...taken.rejected].sort((a, b) => a.index - b.index);
    for (const { index, error } of rejected) {
      this.#deps.stats?.onRejected(
        ownString(records[index], 'agent') ?? '',
        error.code,
        from.principal,
      );
    }
    return { ...taken, rejected };
  }

  /**
   * Stores Events that do not come from a hook. `create` makes them at the next positions of the
   * session. If it or the hub fails, none is stored. Without `from`, they get the sender to
   * which the session belongs.
   */
  add(
    { agent, session }: SessionName,
    create: CreateEvents,
    from?: Ingress,
  ): Promise<readonly WireEvent[]> {
    const adapter = this.#findAdapter(agent);
    return this.#inOrder(session, async () => {
      const events = await this.#store(adapter, create, {
        session,
        from: from ?? this.#onBehalfOf(session),
      });
      this.#observer.onEvents?.({ agent, session }, events);
      return events;
    });
  }

  #findAdapter(agent: unknown): HookAdapter {
    const adapter = this.#deps.adapters.get(agent as string);
    if (adapter === undefined) {
      throw new AdapterError(
        'invalid-record',
        '$.agent',
        `must be one of ${[...this.#deps.adapters.keys()].join(', ')}`,
      );
    }
    return adapter;
  }

  #inOrder<T>(session: string, take: () => Promise<T>): Promise<T> {
    const result = (this.#queues.get(session) ?? Promise.resolve()).then(take, take).finally(() => {
      if (this.#queues.get(session) === result) this.#queues.delete(session);
    });
    this.#queues.set(session, result);
    return result;
  }

  /**
   * The hub rejects the Events of another sender. But by then the adapter would have changed the
   * state of the session, and a call without Events would not reach the hub at all.
   */
  #findTakenError(session: string, { principal }: Ingress): HubError | undefined {
    const sender = this.#deps.history.findSender?.(session) ?? UNKNOWN;
    const isTaken = sender !== UNKNOWN && sender !== emitsAs(principal);
    return isTaken ? sessionTakenError([session]) : undefined;
  }

  /** Returns the sender of Events that the collector adds on behalf of a session. */
  #onBehalfOf(session: string): Ingress {
    const stored = this.#deps.history.findSender?.(session) ?? OWNER;
    const sender = stored === UNKNOWN ? OWNER : stored;
    return { principal: { ...HOOKS, sender }, via: 'adapter' };
  }

  async #restore(adapter: HookAdapter, session: string): Promise<void> {
    if (adapter.knows(session)) return;
    const deletedPosition = await this.#deps.history.deletedPosition(session);
    await adapter.restore(
      session,
      readStateEvents(this.#deps.history, adapter, session),
      deletedPosition,
    );
  }

  /**
   * Makes Events at the next positions of a session and stores them, all or none. Returns those
   * that the history did not have.
   */
  async #store(
    adapter: HookAdapter,
    create: CreateEvents,
    { session, from }: { readonly session: string; readonly from: Ingress },
  ): Promise<readonly WireEvent[]> {
    try {
      await this.#restore(adapter, session);
      const events = await create(adapter);
      if (events.length === 0) return events;

      const agentSession = withSession(adapter.agent, session);
      if (from.connection !== undefined) this.#owners.set(agentSession, from.connection);
      const connection = this.#owners.touch(agentSession);
      const sender: Ingress =
        connection === undefined
          ? from
          : { principal: from.principal, via: 'connection', connection };
      const { admissions } = await this.#deps.hub.ingest(events, sender);

      const stored = events.filter((_, index) => admissions[index] !== 'duplicate');
      // The history reports an Event as a duplicate if it has it already, or if its session was
      // deleted later than the Event happened. The adapter has given that Event a position. Restore
      // the session from the log, so that the position is used again and leaves no gap.
      if (stored.length < events.length) adapter.forget(session);
      return stored;
    } catch (error) {
      // The adapter counts Events that were not stored: continue from those in the log.
      adapter.forget(session);
      throw error;
    }
  }

  async #isKnown(adapter: HookAdapter, record: HookRecord): Promise<boolean> {
    if (record.key === undefined) return false;
    if (this.#knownCalls.has(withSession(record.key, record.session))) return true;
    const first = adapter.identify(record);
    return first !== undefined && (await this.#deps.history.has(first.source, first.id));
  }

  /** Returns the records of a session that were not stored before. */
  async #findNewCalls(
    adapter: HookAdapter,
    calls: readonly IndexedRecord[],
  ): Promise<readonly IndexedRecord[]> {
    const fresh = new Map<string | IndexedRecord, IndexedRecord>();
    let hasLaterStored = false;
    for (const call of calls.toReversed()) {
      const { record } = call;
      if (await this.#isKnown(adapter, record)) {
        hasLaterStored = true;
        continue;
      }

      // Some calls create no Event, such as a reminder of an open request, so `isKnown` cannot find
      // them. If a later call was stored, such a call was handled too. Skip it: the request may be
      // closed by now, and the reminder would open a new one.
      if (hasLaterStored && mayBeSilent(record)) continue;

      // Of two copies, the first one counts. `set` alone would leave the entry at the place of the
      // later copy.
      fresh.delete(record.key ?? call);
      fresh.set(record.key ?? call, call);
    }
    return [...fresh.values()].reverse();
  }

  #markKnown({ key, session }: HookRecord): void {
    if (key !== undefined) this.#knownCalls.set(withSession(key, session), true);
  }

  /**
   * Returns the new calls of a session without their copies, and without unknown hooks at its
   * start: these alone must not open a session.
   */
  #selectCalls(adapter: HookAdapter, calls: readonly IndexedRecord[]): IndexedRecord[] {
    const selected: IndexedRecord[] = [];
    for (const call of calls) {
      const isStray = selected.length === 0 && adapter.isStray(call.record);
      if (isStray || this.#copies.isCopy(call.record)) this.#markKnown(call.record);
      else selected.push(call);
    }
    return selected;
  }

  /**
   * Stores calls of one session in one commit. If one of them is rejected, each in its own, so that
   * the others do not suffer.
   */
  async #storeCalls(
    adapter: HookAdapter,
    calls: readonly IndexedRecord[],
    { from, taken }: { readonly from: Ingress; readonly taken: RecordsTaken },
  ): Promise<void> {
    const [first] = calls;
    if (first === undefined) return;
    const { session } = first.record;
    try {
      const create = (): WireEvent[] =>
        calls.flatMap(({ record }) =>
          adapter.place(record, this.#observerFor(from)?.consultSources?.(record)),
        );
      const connection = from.connection ?? this.#observerFor(from)?.findClaimant?.(adapter.agent);
      const sender = connection === undefined ? from : { ...from, connection };
      const events = await this.#store(adapter, create, { session, from: sender });
      for (const { record } of calls) {
        this.#markKnown(record);
        this.#deps.stats?.onStored(record);
        this.#observerFor(from)?.onStored?.(record);
      }
      this.#observer.onEvents?.(first.record, events);
      for (const event of events) taken.events.push(event);
    } catch (error) {
      if (!isFinal(error)) throw error;
      if (calls.length === 1) {
        taken.rejected.push({ index: first.index, error });
        return;
      }
      for (const call of calls) await this.#storeCalls(adapter, [call], { from, taken });
    }
  }

  async #takeCalls(calls: readonly IndexedRecord[], from: Ingress): Promise<RecordsTaken> {
    const taken: RecordsTaken = { events: [], known: 0, rejected: [] };
    // Calls of one session that follow each other need only one commit.
    for (const group of groupAdjacent(calls, isSameSession)) {
      const { agent, session } = group[0].record;
      if (isProbe(session)) {
        this.#deps.stats?.onProbe(group[0].record);
        continue;
      }
      const adapter = this.#findAdapter(agent);
      await this.#observerFor(from)?.beforeCall?.(group[0].record);
      await this.#inOrder(session, async () => {
        const error = this.#findTakenError(session, from);
        if (error !== undefined) {
          for (const { index } of group) taken.rejected.push({ index, error });
          return;
        }
        // Which calls are known depends on the source of the session.
        await this.#restore(adapter, session);
        const fresh = await this.#findNewCalls(adapter, group);
        taken.known += group.length - fresh.length;
        for (const part of splitIntoCommits(this.#selectCalls(adapter, fresh))) {
          await this.#storeCalls(adapter, part, { from, taken });
        }
      });
    }
    return taken;
  }

  /** The observer reads files and steers processes as the owner, so no one else may name them. */
  #observerFor({ principal }: Ingress): IngestObserver | undefined {
    return principal.isHook === true ? this.#observer : undefined;
  }
}

/** Returns a key for a map, from a name that is only unique within its session. */
function withSession(name: string, session: string): string {
  return `${name} ${session}`;
}

function* splitIntoCommits(calls: readonly IndexedRecord[]): Generator<readonly IndexedRecord[]> {
  let start = 0;
  let chars = 0;
  // The last call ends a part anyway, so the usual single call is never measured.
  for (const [index, { record }] of calls.slice(0, -1).entries()) {
    chars += JSON.stringify(record).length;
    if (chars < MAX_COMMIT_CHARS) continue;
    yield calls.slice(start, index + 1);
    start = index + 1;
    chars = 0;
  }
  yield calls.slice(start);
}

function isSameSession({ record: a }: IndexedRecord, { record: b }: IndexedRecord): boolean {
  return a.session === b.session && a.agent === b.agent;
}

/** Returns whether the same record would be rejected again. */
export function isFinal(error: unknown): error is RejectedRecord['error'] {
  if (error instanceof HubError) {
    return !['unavailable', 'overloaded', 'closing'].includes(error.code);
  }
  return error instanceof AdapterError || error instanceof EnvelopeError;
}

/**
 * Yields the Events from which a session is restored. It does not collect them, because a session
 * can have hundreds of thousands. First come those that change the state of the adapter. Then comes
 * the last Event of any type, from which the adapter learns the next free position.
 */
async function* readStateEvents(
  history: HookIngestDeps['history'],
  { agent, stateTypes }: HookAdapter,
  session: string,
): AsyncGenerator<AepEvent> {
  // The latest source counts. Other agents may use the same session id.
  const sessions = await history.sessions({ session, limit: Infinity });
  const source = sessions
    .toSorted((a, b) => b.offset - a.offset)
    .find((each) => each.agent === agent)?.source;
  if (source === undefined) return;
  for await (const { event } of history.events({ session, source, types: stateTypes })) yield event;
  for await (const { event } of history.events({ session, source, order: 'descending' })) {
    // Events without a position, such as commands, can follow the last one that has one.
    if (event.seq === undefined) continue;
    yield event;
    return;
  }
}
