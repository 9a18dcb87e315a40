import { connectSocket, type SocketClient, SocketClientError, type SocketClientOptions, type SocketStatus } from '@aepkit/binding-ws/client';
import type { WireEvent } from '@aepkit/envelope';
import { backgroundTimers, defined, withDeadline, within } from '@aepkit/envelope/internal';

import { TransportError } from './errors.js';
import { milliseconds } from './options.js';
import type { Transport, TransportOptions, TransportPeer } from './transport.js';

/** Default for `confirmTimeoutMs`. */
export const DEFAULT_CONFIRM_TIMEOUT_MS = 30_000;

/** Options of {@link webSocketTransport}. Those for queue and retries belong to the emitter. */
export interface WebSocketTransportOptions
  extends Pick<
    SocketClientOptions,
    | 'url'
    | 'token'
    | 'tokenIn'
    | 'headers'
    | 'connectTimeoutMs'
    | 'pingIntervalMs'
    | 'silenceTimeoutMs'
    | 'minBackoffMs'
    | 'maxBackoffMs'
    | 'maxUnconfirmedBytes'
    | 'webSocket'
    | 'random'
    | 'timers'
  > {
  /** Id of this process of the agent. Default: a new id for each transport. */
  readonly instance?: string;
  /** Identity document (AEP-0003 §8.3). */
  readonly card?: unknown;
  /** Categories of the emitted Events, for `capabilities.emits`. Default: not stated. */
  readonly emits?: readonly string[];
  /** Time for the endpoint to confirm a batch, in milliseconds. Default {@link DEFAULT_CONFIRM_TIMEOUT_MS}. */
  readonly confirmTimeoutMs?: number;
  /** Receives changes of the connection. Its errors are ignored. */
  readonly onStatus?: (status: SocketStatus) => void;
}

/**
 * Creates a transport that sends Events over a WebSocket (AEP-0003 §3.5), and receives commands (AEP-0004). It connects when an emitter uses it, and
 * stays connected until the emitter is closed. Until then, it keeps the program running.
 *
 * A pong of the endpoint confirms a batch. If the endpoint rejects one Event, only that Event is lost. After other errors, such as a wrong token, the
 * transport tries again. If the emitter accepts commands, the last Event of each open session is sent again after a reconnect, so that the
 * endpoint knows where to send them.
 *
 * Throws RangeError or TypeError for invalid options.
 *
 * @example
 * const transport = webSocketTransport({ url: 'ws://127.0.0.1:8787/socket', token });
 * const emitter = createEmitter({ agent: 'my-agent', transport, accepts: ['control.cancel'], onCommand });
 */
export function webSocketTransport(options: WebSocketTransportOptions): Transport {
  return new SocketTransport(options);
}

class SocketTransport implements Transport {
  readonly #options: WebSocketTransportOptions;
  readonly #confirmTimeoutMs: number;
  readonly #attached = Promise.withResolvers<SocketClient>();
  #client: SocketClient | undefined;
  #status: SocketStatus | undefined;
  /** Last Event of each open session, if the emitter accepts commands. */
  #claims: Map<string, WireEvent> | undefined;

  constructor(options: WebSocketTransportOptions) {
    this.#options = options;
    this.#confirmTimeoutMs = milliseconds('confirmTimeoutMs', options.confirmTimeoutMs ?? DEFAULT_CONFIRM_TIMEOUT_MS);
  }

  attach({ agent, control, onCommand }: TransportPeer): void {
    if (this.#client !== undefined) throw new TypeError('a WebSocket transport belongs to one emitter');
    const { instance, card, emits, confirmTimeoutMs: _, onStatus, ...socket } = this.#options;
    if (onCommand !== undefined) this.#claims = new Map();
    const capabilities = defined({ emits, control });
    this.#client = connectSocket({
      ...socket,
      role: 'emitter',
      identity: defined({ agent, instance, card }),
      ...(Object.keys(capabilities).length === 0 ? {} : { capabilities }),
      ...(onCommand === undefined ? {} : { onCommand }),
      // The endpoint rejects the connection, not the Events. They wait until the configuration is corrected.
      retryRefused: true,
      onStatus: (status) => {
        this.#status = status;
        if (status.type === 'open') this.#claimAgain();
        onStatus?.(status);
      },
    });
    this.#attached.resolve(this.#client);
  }

  async send(batch: readonly WireEvent[], { signal }: TransportOptions): Promise<void> {
    const { timers = backgroundTimers } = this.#options;
    // A spool can deliver before an emitter uses the transport.
    const client = this.#client ?? (await within(timers, Infinity, this.#attached.promise, signal));
    if (client === undefined) throw new TransportError('there is no emitter', { retryable: true });
    await withDeadline(timers, this.#confirmTimeoutMs, signal, async (deadline) => {
      await client.send(batch, { resend: false, signal: deadline }).catch((error: unknown) => {
        if (deadline.aborted && !signal.aborted) throw new TransportError('the endpoint did not confirm in time', { retryable: true, code: 'timeout' });
        throw this.#translate(error);
      });
    });
    this.#remember(batch);
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }

  #remember(batch: readonly WireEvent[]): void {
    if (this.#claims === undefined) return;
    for (const wire of batch) {
      const { session, seq, type } = wire.event;
      if (session === undefined || seq === undefined) continue;
      this.#claims.delete(session);
      if (type !== 'session.ended') this.#claims.set(session, wire);
    }
  }

  #claimAgain(): void {
    // A receiver ignores a second copy by its id.
    this.#client?.send([...(this.#claims?.values() ?? [])], { resend: false }).catch(() => undefined);
  }

  #translate(error: unknown): unknown {
    if (!(error instanceof SocketClientError)) return error;
    const { code, reason, index, message } = error;
    // A token can get the missing scope later. All other errors with an index concern that Event.
    if (index !== undefined && reason !== 'unauthorized') return new TransportError(message, { retryable: false, accepted: index, index, code, cause: error });
    if (code !== 'disconnected') return new TransportError(message, { retryable: true, code: reason === 'unauthorized' ? 'forbidden' : code, cause: error });
    // The error only says that the connection has ended. The reason is in the status. Use the same codes as over HTTP.
    const { detail = message, status = 0 } = this.#status?.type === 'closed' ? this.#status : {};
    const httpCode = { 401: 'unauthorized', 403: 'forbidden' }[status] ?? (status >= 400 && status < 500 ? 'refused' : 'network');
    return new TransportError(detail, { retryable: true, code: httpCode, cause: error });
  }
}
