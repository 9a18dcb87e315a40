import { CAPTURES, SUPPORTED_VERSIONS, type WireEvent } from '@aepkit/envelope';
import { backgroundTimers, within } from '@aepkit/envelope/internal';

import type { CloseReason, Connection, ConnectOptions, Ingress } from './contracts.js';
import { HubError } from './errors.js';
import type { CommittedBatch, Exhausted } from './event-log.js';
import { Fanout } from './fanout.js';
import { HubConnection } from './hub-connection.js';
import { type HubOptions, type HubState, notifyCommands, resolveOptions } from './hub-state.js';
import { Ingest, type IngestReceipt } from './ingest.js';
import { countCommit, type EndpointInfo, type HubStats, newCounters } from './stats.js';

/**
 * The core of an endpoint. It stores Events in its log and sends them to the subscriptions that match, live or as a replay. A binding
 * passes Events to it and implements `Sink`.
 *
 * @example
 * const hub = new Hub({ log: memoryLog(new ReplayBuffer({})), id: 'relay-1' });
 * const connection = hub.connect({ sink, principal });
 * connection.subscribe({ id: 's', filter: { text: '{"type":"tool.*"}' }, from: 'all' });
 * await hub.ingest([parseEvent(line)], { principal, via: 'post' });
 */
export class Hub {
  readonly #state: HubState;
  readonly #ingest: Ingest;
  readonly #connections = new Map<string, HubConnection>();
  readonly #unlisten: () => void;
  readonly #unlistenReset: (() => void) | undefined;
  #lastConnectionNumber = 0;

  /** Throws a `TypeError` or `RangeError` for invalid options. */
  constructor(options: HubOptions) {
    this.#state = { options: resolveOptions(options), counters: newCounters(), fanout: new Fanout(), offset: options.log.offset(), closing: undefined };
    this.#ingest = new Ingest(this.#state);
    this.#unlisten = options.log.onCommit((batch) => this.#committed(batch));
    this.#unlistenReset = options.log.onReset?.(() => this.#reset());
  }

  /**
   * Accepts a whole batch or none of it, in the order of the calls. The promise resolves after commit and fan-out. A duplicate of a stored
   * `(source, id)` counts as success (AEP-0003 §5).
   *
   * @throws HubError synchronously, if it rejects the batch: `unauthorized`, `command-refused`, `invalid-event`, `overloaded` or
   * `closing`. `index` names the invalid Event. The promise rejects with `unavailable` if the log could not store the batch, and with
   * `command-refused` if `commands` rejects a command later. In all cases no Event of the batch was sent to consumers.
   */
  ingest(events: readonly WireEvent[], from: Ingress): Promise<IngestReceipt> {
    return this.#ingest.ingest(events, from);
  }

  /**
   * Adds a peer. It gets no Events before it subscribes.
   * @throws HubError `limit-exceeded`, `closing`.
   */
  connect(options: ConnectOptions): Connection {
    if (this.#state.closing !== undefined) throw new HubError('closing', 'the endpoint is shutting down');
    if (this.#connections.size >= this.#state.options.maxConnections) {
      throw new HubError('limit-exceeded', `more than ${String(this.#state.options.maxConnections)} connections`);
    }
    const id = options.peer?.id ?? `c${String(++this.#lastConnectionNumber)}`;
    if (this.#connections.has(id)) throw new TypeError(`peer.id: ${id} is in use`);
    const connection = new HubConnection(id, options, this.#state, () => this.#connections.delete(id));
    this.#connections.set(id, connection);
    notifyCommands(this.#state, options.peer, (commands, peer) => commands.hello(peer));
    return connection;
  }

  /**
   * Reports that an upstream no longer has the Events of a session before a position. They count as evicted here. Every subscriber gets a
   * gap marker before the session's next Event (AEP-0003 §5). Call this after the earlier Events were accepted, and before you pass on
   * later ones.
   */
  missed(earliest: Exhausted): void {
    this.#state.options.log.missed?.(earliest);
    for (const connection of [...this.#connections.values()]) connection.missed(earliest);
  }

  /** Returns the description of this endpoint for discovery and `hello` (AEP-0003 §3.4, §4). */
  info(): EndpointInfo {
    const { id, role, replayAll, log, commands, control, experimental = {} } = this.#state.options;
    return {
      id,
      versions: [...SUPPORTED_VERSIONS],
      role,
      capabilities: {
        filters: ['attr-match'],
        replay: replayAll ? { buffer: log.buffer, all: true } : { buffer: log.buffer },
        capture: [...CAPTURES],
        ...(control === undefined || commands === undefined ? {} : { control }),
        ...(commands === undefined ? {} : { roster: {} }),
        experimental: typeof experimental === 'function' ? experimental() : experimental,
      },
    };
  }

  /** Returns counters and current sizes, for metrics. */
  stats(): HubStats {
    let queuedBytes = 0;
    let subscriptions = 0;
    for (const connection of this.#connections.values()) {
      queuedBytes += connection.queuedBytes;
      subscriptions += connection.subscriptions;
    }
    const { counters } = this.#state;
    return { ...counters, closed: { ...counters.closed }, connections: this.#connections.size, subscriptions, queuedBytes };
  }

  /**
   * Shuts down. Rejects new batches, waits until accepted ones are committed and sent, then closes every sink. Waits at most
   * `closeTimeoutMs`. A second call returns the same promise.
   */
  close(reason: CloseReason = 'shutdown'): Promise<void> {
    return (this.#state.closing ??= this.#shutDown(reason));
  }

  /** Queues may have Events that the log has lost. Consumers resume, and get only what it has. */
  #reset(): void {
    this.#state.offset = this.#state.options.log.offset();
    for (const connection of [...this.#connections.values()]) connection.end('unavailable');
  }

  async #shutDown(reason: CloseReason): Promise<void> {
    const { closeTimeoutMs } = this.#state.options;
    const flushed = this.#ingest.idle().then(() => Promise.all([...this.#connections.values()].map((each) => each.flushed())));
    await within(backgroundTimers, closeTimeoutMs, flushed);
    this.#unlisten();
    this.#unlistenReset?.();
    for (const connection of [...this.#connections.values()]) connection.end(reason);
  }

  /**
   * Delivers a committed batch. A sink may subscribe while it is written to. Then it reads an offset that covers this batch, and the batch
   * was not matched for the new subscription. So the batch is in the replay, and is not sent live as well.
   */
  #committed(batch: CommittedBatch): void {
    this.#state.fanout.run(batch, () => {
      this.#state.offset = batch.offset;
      countCommit(this.#state.counters, batch);
    });
  }
}
