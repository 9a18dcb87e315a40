import { addAbortListener } from 'node:events';
import { PassThrough } from 'node:stream';

import type { EndpointResponse } from '@aepkit/binding';
import { isCount, tryParseJson } from '@aepkit/utils';
import { connect, ErrorWithReasonCode, type MqttClient } from 'mqtt';

import { EVENTS_TOPIC, type Status, STATUS_TOPIC } from '../protocol.js';

/** CONNACK return codes for "bad credentials" and "not authorized". */
const NOT_AUTHORIZED: readonly number[] = [4, 5];

/** What a subscription receives: an Event's JSON or a non-error status. */
export type Message = Buffer | Status;

/**
 * One MQTT connection, which never reconnects. It makes one request at a time, and reports the
 * outcome the way HTTP would. A request rejects if there was no response.
 */
export class Link {
  /** Yields each {@link Message}, applying backpressure to the socket. */
  readonly messages: PassThrough = new PassThrough({ objectMode: true, highWaterMark: 1 });
  readonly #client: MqttClient;
  readonly #ready: Promise<unknown>;
  readonly #abortListener: Disposable;
  #request: PromiseWithResolvers<EndpointResponse | undefined> | undefined;
  /** The endpoint publishes the reason for a rejection before it acknowledges or hangs up. */
  #rejection: EndpointResponse | undefined;

  /** @param signal ends the connection */
  constructor(url: string, token: string | undefined, signal: AbortSignal) {
    const credentials = token === undefined ? {} : { username: 'aep', password: token };
    this.#client = connect(url, { ...credentials, reconnectPeriod: 0, protocolVersion: 4 });
    this.#client.on('error', (error) => this.#end(error)).on('close', () => this.#end());
    this.#client.handleMessage = ({ topic, payload }, next) => {
      this.#receive(topic, Buffer.from(payload), () => next());
    };
    this.#ready = this.#client.subscribeAsync(STATUS_TOPIC).catch(() => undefined);
    this.#abortListener = addAbortListener(signal, () => this.#end());
  }

  get isOpen(): boolean {
    return !this.messages.writableEnded;
  }

  /** Resolves with the rejection, or with undefined once the stream has begun. */
  subscribe(topic: string): Promise<EndpointResponse | undefined> {
    return this.#send(() => this.#client.subscribeAsync(topic));
  }

  async publish(lines: readonly string[], signal: AbortSignal): Promise<EndpointResponse> {
    // Hang up on abort, or a late status would be attributed to the next message.
    const abort = addAbortListener(signal, () => this.#end());
    const rejection = await this.#send(() =>
      this.#client.publishAsync(EVENTS_TOPIC, lines.join('\n'), { qos: 1 }),
    ).finally(() => abort[Symbol.dispose]());
    return rejection ?? { status: 202, body: { accepted: lines.length } };
  }

  #send(packet: () => Promise<unknown>): Promise<EndpointResponse | undefined> {
    const request = Promise.withResolvers<EndpointResponse | undefined>();
    this.#request = request;
    this.#rejection = undefined;
    this.#ready.then(packet).then(
      () => request.resolve(this.#rejection),
      (error: unknown) => this.#end(error),
    );
    return request.promise;
  }

  #receive(topic: string, payload: Buffer, next: () => void): void {
    const status =
      topic === STATUS_TOPIC ? (tryParseJson(String(payload)) as Status | undefined) : undefined;
    if (status?.type === 'error') {
      const retryAfterMs = isCount(status.retryAfterMs) ? status.retryAfterMs : undefined;
      this.#rejection = {
        status: status.status,
        body: { ...status, error: status.code },
        retryAfterMs,
      };
      next();
    } else if (this.isOpen) {
      // A replay can begin before the SUBACK, which is stuck behind it until somebody reads.
      if (topic !== STATUS_TOPIC || status?.type !== undefined) this.#request?.resolve(undefined);
      this.messages.write(status ?? payload, next);
    }
  }

  #end(error: unknown = new Error('the connection has ended')): void {
    if (error instanceof ErrorWithReasonCode && NOT_AUTHORIZED.includes(error.code)) {
      this.#rejection = { status: 401, body: { error: 'unauthorized' } };
    }
    if (this.#rejection === undefined) this.#request?.reject(error);
    else this.#request?.resolve(this.#rejection);
    if (!this.isOpen) return;
    this.#abortListener[Symbol.dispose]();
    this.messages.end();
    this.#client.end(true);
  }
}
