import { ClientError, type Sendable } from '@aepkit/client/resume';
import { isWireEvent, wireEvent } from '@aepkit/envelope';
import { delay, resolveLimits, serial, systemTimers, utf8Length, within } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import { MESSAGE_BYTES } from '../protocol.js';
import { isTemporary, Link } from './link.js';
import type { MqttClientOptions } from './options.js';

const LIMITS = {
  maxAttempts: 8,
  maxQueuedBytes: 67_108_864,
  minBackoffMs: 200,
  maxBackoffMs: 10_000,
};
/** Maximum number of Events in one message. */
const MESSAGE_EVENTS = 500;

/** Publishes Events, one message at a time, in the order of the calls. */
export class Uploader {
  readonly #url: string;
  readonly #token: string | undefined;
  readonly #limits: typeof LIMITS;
  readonly #closed: AbortSignal;
  readonly #inOrder = serial();
  #link: Link | undefined;
  #queuedBytes = 0;

  /** @param closed ends the connection, and all calls */
  constructor(url: string, options: MqttClientOptions, closed: AbortSignal) {
    this.#url = url;
    this.#token = options.token;
    this.#limits = resolveLimits(options, LIMITS);
    this.#closed = closed;
  }

  /** Resolves when all Events are stored. Rejects with `ClientError` or `EnvelopeError`. */
  async send(events: Sendable, signal: AbortSignal | undefined): Promise<void> {
    const lines = [events].flat().map((each) => (isWireEvent(each) ? each : wireEvent(each)).json);
    const bytes = lines.reduce((sum, line) => sum + utf8Length(line), 0);
    if (this.#queuedBytes + bytes > this.#limits.maxQueuedBytes) {
      const message = 'the queue is full. Wait for earlier calls, or raise maxQueuedBytes';
      throw new ClientError('queue-full', message);
    }

    this.#queuedBytes += bytes;
    const stop = AbortSignal.any(signal === undefined ? [this.#closed] : [this.#closed, signal]);
    const sent = this.#inOrder(() => this.#sendAll(lines, stop)).finally(() => {
      this.#queuedBytes -= bytes;
    });
    // `within` would not handle the rejection if the signal has aborted already.
    sent.catch(() => undefined);
    if ((await within(systemTimers, Infinity, sent, stop)) === true) return;
    throw this.#closed.aborted
      ? new ClientError('closed', 'the client was closed. Create a new one')
      : new ClientError('aborted', 'the caller aborted the request', { cause: signal?.reason });
  }

  /** Returns false if it was stopped. */
  async #sendAll(lines: readonly string[], stop: AbortSignal): Promise<boolean> {
    let accepted = 0;
    for (const message of splitMessages(lines)) {
      try {
        if (!(await this.#sendMessage(message.join('\n'), stop))) return false;
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        const { code, reason, index, cause } = error;
        const place = index === undefined ? undefined : accepted + index;
        throw new ClientError(code, error.message, { reason, cause, accepted, index: place });
      }
      accepted += message.length;
    }
    return !stop.aborted;
  }

  /** A repeated message is harmless, because the endpoint stores each Event once (AEP-0003 §5). */
  async #sendMessage(message: string, stop: AbortSignal): Promise<boolean> {
    const { maxAttempts, minBackoffMs: minMs, maxBackoffMs: maxMs } = this.#limits;
    for (let attempt = 1; !stop.aborted; attempt += 1) {
      try {
        await (await this.#connect()).publish(message);
        return true;
      } catch (error) {
        const mayRetry = error instanceof ClientError && isTemporary(error);
        if (!mayRetry || attempt >= maxAttempts) throw error;
      }
      await delay(systemTimers, backoffMs(attempt - 1, { minMs, maxMs }), stop);
    }
    return false;
  }

  async #connect(): Promise<Link> {
    if (this.#link?.ended.aborted !== false) {
      this.#link = await Link.open({ url: this.#url, token: this.#token, signal: this.#closed });
    }
    return this.#link;
  }
}

/** Yields the lines of each message. A line that is too large for one is sent alone. */
function* splitMessages(lines: readonly string[]): Generator<string[]> {
  const message: string[] = [];
  let bytes = 0;
  for (const line of lines) {
    const size = utf8Length(line) + 1;
    const isFull = message.length === MESSAGE_EVENTS || bytes + size > MESSAGE_BYTES;
    if (isFull && message.length > 0) {
      yield message.splice(0);
      bytes = 0;
    }
    message.push(line);
    bytes += size;
  }
  if (message.length > 0) yield message;
}
