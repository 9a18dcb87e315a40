import { HttpEmitError, HttpEmitter, type HttpEmitterOptions } from '@aepkit/binding-http/client';

import { TransportError } from './errors.js';
import type { Transport } from './transport.js';

/** Options of {@link httpTransport}. Those for queue and retries belong to the emitter. */
export type HttpTransportOptions = Pick<HttpEmitterOptions, 'url' | 'token' | 'fetch' | 'maxBatchEvents' | 'maxBatchBytes' | 'requestTimeoutMs' | 'now' | 'timers'>;

/**
 * Creates a transport that sends Events by HTTP POST (AEP-0003 §3.2). If the endpoint rejects one Event, only that Event is lost. After other errors,
 * such as a wrong token or path, the Events wait, and the transport tries again. `issue` in the outcome of `flush` and `close` names the error
 * (`unauthorized`, `forbidden`, `refused`, `network`).
 *
 * Throws RangeError or TypeError for invalid options.
 *
 * @example
 * const transport = httpTransport({ url: 'http://127.0.0.1:8787/events', token });
 */
export function httpTransport(options: HttpTransportOptions): Transport {
  const emitter = new HttpEmitter({ ...options, maxQueuedBytes: Infinity, maxAttempts: 1 });
  return {
    async send(batch, { signal }) {
      try {
        await emitter.send(batch, { signal });
      } catch (error) {
        throw translate(error, batch.length);
      }
    },
  };
}

function translate(error: unknown, events: number): unknown {
  if (!(error instanceof HttpEmitError)) return error;
  const { accepted, index, retryAfterMs } = error;
  return new TransportError(error.message, { retryable: !isAboutEvents(error, events - accepted), accepted, index, retryAfterMs, cause: error });
}

/** Returns whether the response rejects an Event, not the request. Without an index, that is only certain for a single Event. */
function isAboutEvents({ code, reason, index }: HttpEmitError, events: number): boolean {
  switch (code) {
    case 'invalid-event':
      // A 400 without details may come from a proxy.
      return reason !== undefined;
    case 'too-large':
      // A batch was already split until one Event was left.
      return index !== undefined || events === 1;
    case 'forbidden':
      // Commands are always rejected here. But a token can get a missing scope later.
      return reason === 'command-refused' || index !== undefined;
    default:
      return false;
  }
}
