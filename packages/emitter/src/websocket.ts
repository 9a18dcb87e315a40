import {
  type AddressLookup,
  ClientError,
  connect,
  type SocketClient,
  type SocketClientOptions,
  type SocketStatus,
} from '@aepkit/client';
import type { WireEvent } from '@aepkit/envelope';
import { backgroundTimers, defined, withDeadline, within } from '@aepkit/utils';

import { TransportError } from './errors.js';
import { resolveTimes } from './options.js';
import type { Transport, TransportPeer } from './transport.js';

/**
 * If the endpoint rejects the connection, Events wait until the configuration is corrected. The
 * emitter limits the queue.
 */
const FIXED_OPTIONS = { role: 'emitter', retryRejected: true, maxQueuedBytes: Infinity } as const;

/** Options of the client that the transport sets itself, or that are not about sending. */
type ReservedOption =
  | 'role'
  | 'retryRejected'
  | 'maxQueuedBytes'
  | 'identity'
  | 'capabilities'
  | 'onCommand'
  | 'signal'
  | 'maxSeen'
  | 'maxSessions'
  | 'maxReceivedBytes'
  | 'requestTimeoutMs';

/** Options of {@link webSocketTransport}. Queue and retry options belong to the emitter. */
export interface WebSocketTransportOptions extends Omit<SocketClientOptions, ReservedOption> {
  /** Base URL of the endpoint, such as `http://127.0.0.1:8787`, or a function that finds it. */
  readonly url: string | URL | AddressLookup;
  /** Id of this process of the agent. Default: a new id for each transport. */
  readonly instance?: string;
  /** Identity document (AEP-0003 §8.3). */
  readonly card?: unknown;
  /** Categories of the emitted Events, for `capabilities.emits`. Default: omitted. */
  readonly emits?: readonly string[];
  /** How long the endpoint has to confirm a batch, in milliseconds. Default 30,000. */
  readonly confirmTimeoutMs?: number;
}

/**
 * Creates a transport that sends Events over a WebSocket (AEP-0003 §3.5), and receives commands
 * (AEP-0004). It connects when an emitter uses it, and stays connected until the emitter is closed.
 * Until then, it keeps the program running.
 *
 * A pong from the endpoint confirms a batch. If the endpoint rejects one Event, only that Event is
 * lost. After other errors, such as a wrong token, the transport retries. If the emitter accepts
 * commands, the last Event of each open session is sent again after a reconnect, so that the
 * endpoint knows where to send commands.
 *
 * Throws RangeError or TypeError for invalid options.
 *
 * @example
 * const transport = webSocketTransport({ url: 'http://127.0.0.1:8787', token });
 * const accepts = ['control.cancel'];
 * const emitter = createEmitter({ agent: 'my-agent', transport, accepts, onCommand });
 */
export function webSocketTransport(options: WebSocketTransportOptions): Transport {
  const { url, instance, card, emits, onStatus, ...socket } = options;
  const { confirmTimeoutMs } = resolveTimes(options, { confirmTimeoutMs: 30_000 });
  const attached = Promise.withResolvers<SocketClient>();
  let client: SocketClient | undefined;
  let lastStatus: SocketStatus | undefined;
  /** Sessions that can get commands. */
  let targets: TransportPeer['openSessions'] = new Set();
  /**
   * The last Event of each session in `targets`. Sending it claims the session: its commands then
   * come to this connection (AEP-0003 §4.1).
   */
  const claims = new Map<string, WireEvent>();

  function dropClosedClaims(): void {
    for (const session of claims.keys()) if (!targets.has(session)) claims.delete(session);
  }

  function updateClaims(batch: readonly WireEvent[]): void {
    for (const wire of batch) {
      const { session, seq } = wire.event;
      // Only an Event with a position claims a session.
      if (session === undefined || seq === undefined) continue;
      claims.delete(session);
      if (targets.has(session)) claims.set(session, wire);
    }
    // No Event says that a session was released. Checking all claims after each batch would be
    // slow, so wait until most of them are outdated.
    if (claims.size > 2 * targets.size) dropClosedClaims();
  }

  function handleStatus(status: SocketStatus): void {
    lastStatus = status;
    dropClosedClaims();
    // Receivers recognise these Events as duplicates by their ids. A failure is harmless, because
    // the next connection sends the claims again.
    if (status.type === 'open' && claims.size > 0) {
      client?.send([...claims.values()], { resend: false }).catch(() => undefined);
    }
    onStatus?.(status);
  }

  return {
    attach({ agent, openSessions, control, onCommand }) {
      if (client !== undefined) {
        throw new TypeError('this transport is in use. Create one for each emitter');
      }
      if (onCommand !== undefined) targets = openSessions;
      const identity = defined({ agent, instance, card });
      const hasCapabilities = emits !== undefined || control !== undefined;
      const capabilities = hasCapabilities ? defined({ emits, control }) : undefined;
      client = connect(url, {
        ...socket,
        ...defined({ identity, capabilities, onCommand }),
        ...FIXED_OPTIONS,
        onStatus: handleStatus,
      });
      attached.resolve(client);
    },

    async send(batch, { signal }) {
      // A spool can deliver before an emitter uses the transport.
      const connected =
        client ?? (await within(backgroundTimers, Infinity, attached.promise, signal));
      if (connected === undefined) {
        throw new TransportError('pass this transport to createEmitter first', { retryable: true });
      }
      await withDeadline(backgroundTimers, confirmTimeoutMs, signal, async (deadline) => {
        await connected.send(batch, { resend: false, signal: deadline }).catch((error: unknown) => {
          if (deadline.aborted && !signal.aborted) {
            throw new TransportError('the endpoint did not confirm in time', {
              retryable: true,
              code: 'timeout',
            });
          }
          throw error instanceof ClientError ? transportError(error, lastStatus) : error;
        });
      });
      updateClaims(batch);
    },

    close: async () => client?.close(),
  };
}

function transportError(error: ClientError, lastStatus: SocketStatus | undefined): TransportError {
  const { code, reason, index, message } = error;
  // If there is an `index` but no `reason`, the client itself has rejected that Event, and has not
  // sent the batch.
  const accepted = reason === undefined ? 0 : (index ?? 0);
  // A token can get the missing scope later. All other errors with an index concern that Event.
  if (index !== undefined && reason !== 'unauthorized') {
    return new TransportError(message, { retryable: false, accepted, index, code, cause: error });
  }
  if (code !== 'disconnected') {
    return new TransportError(message, {
      retryable: true,
      code: reason === 'unauthorized' ? 'forbidden' : code,
      cause: error,
    });
  }
  // The error only says that the connection has ended. `lastStatus` says why. Use the same codes as
  // over HTTP.
  const { detail = message, status = 0 } = lastStatus?.type === 'closed' ? lastStatus : {};
  return new TransportError(detail, { retryable: true, code: toHttpCode(status), cause: error });
}

function toHttpCode(status: number): string {
  if (status === 401) return 'unauthorized';
  if (status === 403) return 'forbidden';
  if (status === 404 || status === 405) return 'not-found';
  return status >= 400 && status < 500 ? 'rejected' : 'network';
}
