import { LogError } from '@aepkit/hub/durable';
import { repeat } from '@aepkit/hub/internal';
import { delay, errorMessage, ignoreErrors, succeeds, systemTimers, within } from '@aepkit/utils';
import {
  type ApiError,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  jetstreamManager,
  type StreamConfig,
} from '@nats-io/jetstream';
import { connect, type NatsConnection } from '@nats-io/transport-node';

import { closedError, hasApiCode, unavailable } from './errors.js';
import type { Settings } from './settings.js';

export const POLL_MS = 1000;
/** How long an operation is retried. An election takes up to nine seconds. */
export const PATIENCE_MS = 12_000;
/** A request to a server that has just died is never answered. */
export const REQUEST_TIMEOUT_MS = 2000;
const RETRY_MS = 100;
const MAX_MESSAGE_BYTES = 1024 ** 2;
/** Left free in each message, for its first line and the server's headers. */
const HEADER_BYTES = 1024;
const NO_JETSTREAM =
  'the NATS server is running without JetStream. Start it with --jetstream, or check that no other one has its port';

export interface StoredMessage {
  readonly seq: number;
  readonly data: Buffer;
  /** When the server stored it, in Unix milliseconds. */
  readonly time: number;
}

/** A connection that never gives up, and the requests that both streams need. */
export class Connection {
  readonly nats: NatsConnection;
  readonly manager: JetStreamManager;
  readonly client: JetStreamClient;
  readonly reconnectListeners: Set<() => void> = new Set<() => void>();
  readonly #closing = new AbortController();
  readonly #onError: ((error: unknown) => void) | undefined;

  private constructor(manager: JetStreamManager, nats: NatsConnection, onError?: OnError) {
    this.nats = nats;
    this.manager = manager;
    this.client = manager.jetstream();
    this.#onError = onError;
    void this.#watch();
  }

  static async open({ connection }: Settings, onError?: OnError): Promise<Connection> {
    const nats = await connect({
      ...connection,
      name: 'aepkit',
      maxReconnectAttempts: -1,
      ignoreAuthErrorAbort: true,
      reconnectTimeWait: 250,
      reconnectJitterTLS: 100,
      timeout: REQUEST_TIMEOUT_MS,
      // A server that has vanished doesn't close its connections.
      pingInterval: 1000,
      maxPingOut: 3,
      noAsyncTraces: true,
    }).catch((error: unknown) => {
      const message = `cannot connect to NATS (${errorMessage(error)}). Check that it's running, and check the URL, the credentials and the certificates`;
      throw new LogError('unavailable', message);
    });
    const manager = await jetstreamManager(nats, { timeout: REQUEST_TIMEOUT_MS, checkAPI: false });
    // A server without JetStream can still pass requests on to others.
    if (nats.info?.jetstream !== true && !(await succeeds(manager.getAccountInfo()))) {
      await nats.close();
      throw new LogError('unavailable', NO_JETSTREAM);
    }
    return new Connection(manager, nats, onError);
  }

  /** Aborts when the connection closes. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /** How much content fits into one message. */
  get capacity(): number {
    const maxPayload = this.nats.info?.max_payload ?? MAX_MESSAGE_BYTES;
    return Math.min(maxPayload, MAX_MESSAGE_BYTES) - HEADER_BYTES;
  }

  report(error: unknown): void {
    if (!this.signal.aborted) ignoreErrors(() => this.#onError?.(error));
  }

  /** Repeats a request until it works, for long enough to outlast an election. */
  async retry<T>(request: () => Promise<T>): Promise<T> {
    const deadline = performance.now() + PATIENCE_MS;
    while (!this.signal.aborted) {
      try {
        return await request();
      } catch (error) {
        if (performance.now() > deadline) throw unavailable(error);
      }
      await delay(systemTimers, RETRY_MS);
    }
    throw closedError();
  }

  /** Runs `step` in a loop until the signal aborts. */
  repeat(step: () => Promise<unknown>, signal: AbortSignal = this.signal): Promise<void> {
    return repeat(step, signal, (error) => this.report(error));
  }

  chooseReplicas(replicas: number | undefined): number {
    return replicas ?? (this.nats.info?.cluster === undefined ? 1 : 3);
  }

  /** Returns a stream's configuration, and creates the stream first if it's missing. */
  ensureStream(config: Partial<StreamConfig> & { name: string }): Promise<StreamConfig> {
    const { streams } = this.manager;
    return this.retry(async () => {
      const info = await streams.info(config.name).catch((error: unknown) => {
        if (!hasApiCode(error, JetStreamApiCodes.StreamNotFound)) throw error;
        return streams.add(config);
      });
      return info.config;
    });
  }

  /**
   * Asks a stream's leader for one message. The client has a method for this, but decodes base64
   * a character at a time.
   */
  async getMessage(
    stream: string,
    query: { seq: number } | { last_by_subj: string },
  ): Promise<StoredMessage | undefined> {
    const subject = `$JS.API.STREAM.MSG.GET.${stream}`;
    const options = { timeout: REQUEST_TIMEOUT_MS };
    const reply = await this.nats.request(subject, JSON.stringify(query), options);
    const { error, message } = reply.json<{
      error?: ApiError;
      message: { seq: number; data: string; time: string };
    }>();
    if (error?.err_code === JetStreamApiCodes.NoMessageFound) return undefined;
    if (error !== undefined) throw new JetStreamApiError(error);
    const { seq, data, time } = message;
    return { seq, data: Buffer.from(data, 'base64'), time: Date.parse(time) };
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await within(systemTimers, POLL_MS, succeeds(this.nats.flush()));
    await this.nats.close();
  }

  async #watch(): Promise<void> {
    for await (const status of this.nats.status()) {
      if (status.type === 'reconnect') for (const listener of this.reconnectListeners) listener();
      if (status.type === 'error') this.report(status.error);
    }
  }
}

type OnError = (error: unknown) => void;
