import type { Inbox } from '@aepkit/control';
import { type AepEvent, epochOf, type Severity, type WireEvent } from '@aepkit/envelope';
import { BoundedMap, defined, ignoreErrors, within } from '@aepkit/envelope/internal';

import { identifier } from './check-input.js';
import { type CommandHost, commandInbox, peerOf } from './commands.js';
import type { AgentEmissionArguments, AgentType, Session, SessionAttributes } from './emission.js';
import type { SessionMemory } from './epoch-store.js';
import { EmitterError } from './errors.js';
import { checkAgentType, draft, extensionsOf, make, type SizedWire } from './event-maker.js';
import { EventQueue, priorityOf } from './event-queue.js';
import { Losses, type LossReason } from './losses.js';
import { type EmitterOptions, type EmitterSettings, resolveOptions } from './options.js';
import { type FlushOptions, type FlushOutcome, flushTimeout, Sender } from './sender.js';
import { SessionState } from './session-state.js';
import { OwnedSession, type SessionHost } from './session.js';
import { pendingOf } from './transport.js';

/** Options of `emitter.session`. */
export interface SessionOptions extends SessionAttributes {
  /**
   * Earlier Events of this session, in order. Pass them if no epoch store remembers the session. Its source, ends and open requests are taken from
   * them. An epoch that is not higher than theirs is rejected.
   */
  readonly history?: Iterable<AepEvent> | AsyncIterable<AepEvent>;
}

/** Statistics of an emitter. */
export interface EmitterStats {
  readonly emitted: number;
  /** Number of delivered Events. Events in a spool do not count yet. */
  readonly sent: number;
  /** Number of Events in a spool, as in {@link FlushOutcome}. */
  readonly spooled: number;
  /** Number of queued Events, including those in flight. */
  readonly queued: number;
  readonly queuedBytes: number;
  readonly failures: number;
  /** Number of open sessions. */
  readonly sessions: number;
  readonly lost: Readonly<Record<LossReason, number>>;
  readonly lostBySeverity: Readonly<Record<Severity, number>>;
}

/** Emits Events of an agent. `await using` closes it. */
export interface Emitter extends AsyncDisposable {
  /**
   * Opens a session. Without a name, it is a new one with a new id. With a name, it continues an earlier session with a new epoch. If that session
   * is already open, the same object is returned.
   *
   * Rejects with {@link EmitterError} `no-epoch-memory`, `invalid-epoch`, `invalid-identifier`, `invalid-extension`,
   * `too-many-sessions`, `closed`, and with the errors of the epoch store.
   */
  session(name?: string, options?: SessionOptions): Promise<Session>;
  /** Emits an Event about the agent itself. It has no session and no position (AEP-0001 §5.2). Throws like `session.emit`. */
  emitAgent<Type extends AgentType>(type: Type, ...emission: AgentEmissionArguments<Type>): string;
  /**
   * Sends all queued Events immediately, then those in a spool. Resolves after the timeout at the latest, or earlier if the endpoint does not answer
   * and all Events are in the spool. Errors of the transport do not reject it, but are in `issue`.
   */
  flush(options?: FlushOptions): Promise<FlushOutcome>;
  /** Stops accepting Events, flushes, and closes transport and epoch store. Events that are still in memory are lost. */
  close(options?: FlushOptions): Promise<FlushOutcome>;
  stats(): EmitterStats;
}

/**
 * Creates an emitter. It adds ids and positions to Events, removes content above the ceiling, and sends them in batches. Errors of the transport
 * are never thrown into your program.
 *
 * Throws RangeError, TypeError and {@link EmitterError} `invalid-identifier` for invalid options.
 *
 * @example
 * const emitter = createEmitter({ agent: 'my-agent', transport: memoryTransport() });
 * const session = await emitter.session();
 * session.emit('run.started', { run: 'r1', data: { trigger: 'user' } });
 * await emitter.close();
 */
export function createEmitter(options: EmitterOptions): Emitter {
  return new QueuedEmitter(resolveOptions(options));
}

/** Maximum time for a transport or store to close, in milliseconds. */
const CLOSE_GRACE_MS = 1_000;

class QueuedEmitter implements Emitter, SessionHost, CommandHost {
  readonly settings: EmitterSettings;
  readonly #queue: EventQueue;
  readonly #sender: Sender;
  readonly #losses: Losses;
  /** Open and ended sessions, and those that are being opened. */
  readonly #sessions = new Map<string, Promise<OwnedSession>>();
  readonly #ended: BoundedMap<Promise<OwnedSession>>;
  /** The same sessions after they were opened. */
  readonly #owners = new Map<string, OwnedSession>();
  /** Latest epoch of each session name. */
  readonly #epochs: BoundedMap<number>;
  readonly #inbox: Inbox | undefined;
  #agentDrops = 0;
  #reportedAgentDrops = 0;
  #emitted = 0;
  #closing: Promise<FlushOutcome> | undefined;

  constructor(settings: EmitterSettings) {
    this.settings = settings;
    this.#queue = new EventQueue(settings);
    this.#losses = new Losses(settings.onLoss);
    this.#ended = new BoundedMap(settings.maxSessions, { onEvict: (_, name) => this.#owners.delete(name) });
    this.#epochs = new BoundedMap<number>(settings.maxSessions);
    this.#sender = new Sender(this.#queue, settings, (reason, wire, error) => this.#lose(reason, wire, error));
    this.#inbox = commandInbox(settings, this);
    settings.transport.attach?.(peerOf(settings, this.#inbox));
  }

  // `#open` runs synchronously up to its first `await`, so that two calls with the same name get the same session.
  async session(name?: string, options: SessionOptions = {}): Promise<Session> {
    if (this.isClosed()) throw new EmitterError('closed', 'the emitter was closed');
    const attributes = { ...options, extensions: extensionsOf(options.extensions) as NonNullable<SessionOptions['extensions']> };
    if (name !== undefined) {
      identifier('session', name);
      const known = this.#sessions.get(name) ?? this.#ended.get(name);
      if (known !== undefined) return known;
      if (this.settings.epochs === undefined) {
        throw new EmitterError('no-epoch-memory', 'a session by name needs the option epochs', { path: '$.session' });
      }
    }
    const fresh = name ?? this.#freshName();
    const { maxSessions } = this.settings;
    if (this.#sessions.size >= maxSessions) throw new EmitterError('too-many-sessions', `more than ${maxSessions} sessions are open`);
    const opening = this.#open(fresh, attributes, name === undefined);
    this.#sessions.set(fresh, opening);
    opening.catch(() => {
      this.#sessions.delete(fresh);
    });
    return opening;
  }

  emitAgent<Type extends AgentType>(type: Type, ...[emission]: AgentEmissionArguments<Type>): string {
    if (this.isClosed()) throw new EmitterError('closed', 'the emitter was closed');
    const event = draft(type, emission, this.settings);
    checkAgentType(event.type);
    const drops = this.#agentDrops;
    const made = make(event, { id: this.settings.createId(), source: this.settings.source(), drops: drops === this.#reportedAgentDrops ? undefined : drops }, this.settings);
    if (this.offer(made)) this.#reportedAgentDrops = drops;
    else this.#agentDrops += 1;
    return made.wire.event.id;
  }

  async flush(options: FlushOptions = {}): Promise<FlushOutcome> {
    return this.#flush(flushTimeout(options));
  }

  // Check the timeout first: after an invalid one, the emitter must stay open.
  async close(options: FlushOptions = {}): Promise<FlushOutcome> {
    this.#closing ??= this.#close(flushTimeout(options));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  stats(): EmitterStats {
    return {
      emitted: this.#emitted,
      sent: this.#sender.sent,
      spooled: pendingOf(this.settings.transport),
      queued: this.#queue.count,
      queuedBytes: this.#queue.bytes,
      failures: this.#sender.failures,
      sessions: this.#sessions.size,
      lost: this.#losses.byReason,
      lostBySeverity: this.#losses.bySeverity,
    };
  }

  isClosed(): boolean {
    return this.#closing !== undefined;
  }

  offer({ wire, bytes }: SizedWire): boolean {
    const dropped = this.#queue.offer(wire, bytes);
    if (dropped === undefined && this.settings.throwWhenFull && priorityOf(wire) === 2) {
      throw new EmitterError('queue-full', 'the queue is full of Events that are never dropped');
    }
    this.#emitted += 1;
    if (dropped === undefined) {
      this.#losses.add('queue-full', wire.event);
      return false;
    }
    for (const entry of dropped) this.#lose('queue-full', entry.wire);
    this.#sender.wake();
    return true;
  }

  owned(session: string): OwnedSession | undefined {
    return this.#owners.get(session);
  }

  note(session: string, note: Parameters<SessionHost['note']>[1]): void {
    const { epochs, onIssue } = this.settings;
    try {
      epochs?.note?.(session, note);
    } catch (error) {
      ignoreErrors(() => onIssue?.({ type: 'memory', error }));
    }
  }

  ended(session: OwnedSession): void {
    const opening = this.#sessions.get(session.name);
    if (opening === undefined) return;
    this.#sessions.delete(session.name);
    this.#ended.set(session.name, opening);
  }

  released(session: OwnedSession): void {
    this.#sessions.delete(session.name);
    this.#ended.delete(session.name);
    this.#owners.delete(session.name);
  }

  /** Returns a new name. No two sessions can have the same (AEP-0001 §5.2). */
  #freshName(): string {
    const name = identifier('session', this.settings.createId());
    if (this.#sessions.has(name) || this.#ended.has(name) || this.#epochs.get(name) !== undefined) {
      throw new EmitterError('invalid-identifier', 'createId returned the same id twice', { path: '$.session' });
    }
    return name;
  }

  async #open(name: string, options: SessionOptions, fresh: boolean): Promise<OwnedSession> {
    const { epochs, source, maxUnits, maxRequests, maxRequestUnits } = this.settings;
    const proposed = source(name);
    let used = this.#epochs.get(name) ?? -1;
    let before: string | undefined;
    const state = new SessionState({ maxUnits, maxRequests, maxRequestUnits, fresh });
    for await (const event of options.history ?? []) {
      if (event.session !== name || event.seq === undefined) continue;
      before = event.source;
      used = Math.max(used, epochOf(event));
      state.restore(event);
    }
    const memory: SessionMemory = epochs === undefined ? { epoch: 0 } : await epochs.open(name, before ?? proposed, used);
    state.remember(memory);
    const { epoch } = memory;
    if (!Number.isSafeInteger(epoch) || epoch <= used) throw new EmitterError('invalid-epoch', 'the epoch is invalid or was used before', { path: '$.epoch' });
    if (this.isClosed()) throw new EmitterError('closed', 'the emitter was closed');
    this.#epochs.set(name, epoch);
    const session = new OwnedSession({ name, source: memory.source ?? before ?? proposed, epoch }, state, options, this);
    this.#owners.set(name, session);
    if (session.ended) this.ended(session);
    return session;
  }

  #lose(reason: LossReason, { event }: WireEvent, error?: unknown): void {
    this.#losses.add(reason, event, error);
    if (event.session === undefined) this.#agentDrops += 1;
    else this.#owners.get(event.session)?.dropped();
  }

  async #flush(timeoutMs: number): Promise<FlushOutcome> {
    const done = await this.#sender.flush(timeoutMs);
    return this.#outcome(done, this.#queue.count, this.#queue.bytes);
  }

  #outcome(done: boolean, left: number, leftBytes: number): FlushOutcome {
    const spooled = pendingOf(this.settings.transport);
    return defined({ done, left, leftBytes, spooled, lost: this.#losses.total, issue: this.#sender.lastError(!done || spooled > 0) });
  }

  async #close(timeoutMs: number): Promise<FlushOutcome> {
    const { transport, epochs, timers } = this.settings;
    // No more acks: a repeated command goes to the next process that owns the session.
    this.#inbox?.close();
    await this.#sender.flush(timeoutMs);
    const ending = [this.#sender.stop().then(() => transport.close?.()), Promise.resolve().then(() => epochs?.close?.())];
    // Do not wait for a transport that hangs, because the program is ending.
    await within(timers, CLOSE_GRACE_MS, Promise.allSettled(ending));
    const { count, bytes } = this.#queue;
    for (const { wire } of this.#queue.clear()) this.#lose('closed', wire);
    this.#losses.report();
    return this.#outcome(count === 0, count, bytes);
  }
}
