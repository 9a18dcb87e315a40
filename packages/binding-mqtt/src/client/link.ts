import { ClientError, rejectionError } from '@aepkit/client/resume';
import { defined, ignoreErrors, own, systemTimers, within } from '@aepkit/utils';
import { connect, ErrorWithReasonCode, type MqttClient } from 'mqtt';

import { type ErrorStatus, EVENTS_TOPIC, type Status, STATUS_TOPIC } from '../protocol.js';

/** Longest wait for the response to a packet, in milliseconds. */
const TIMEOUT_MS = 30_000;
/** Return codes of CONNACK for a wrong password, and for a caller without rights. */
const NOT_AUTHORIZED: readonly number[] = [4, 5];

/** Options of {@link Link}. */
export interface LinkOptions {
  readonly url: string;
  readonly token: string | undefined;
  /** Ends the connection. */
  readonly signal: AbortSignal;
  /** Gets the text of each Event. Nothing more is read until its promise resolves. */
  readonly onEvent?: (text: Buffer) => Promise<void>;
  readonly onStatus?: (status: Exclude<Status, ErrorStatus>) => void;
}

/** One MQTT connection. It ends at the first error, and never reconnects. */
export class Link {
  readonly #ending = new AbortController();
  /** Aborts at the end. Its reason is the {@link ClientError} with which all calls reject. */
  readonly ended: AbortSignal = this.#ending.signal;
  readonly #options: LinkOptions;
  readonly #client: MqttClient;

  private constructor(options: LinkOptions) {
    const { url, token, signal } = options;
    this.#options = options;
    const credentials = token === undefined ? {} : { username: 'aep', password: token };
    this.#client = connect(url, { ...credentials, reconnectPeriod: 0, protocolVersion: 4 });
    this.#client.on('error', (error) => this.close(toConnectError(error)));
    this.#client.on('close', () => this.close());
    this.#client.handleMessage = ({ topic, payload }, next) => {
      void this.#receive(topic, Buffer.from(payload)).then(() => next());
    };
    signal.addEventListener('abort', () => this.close(), { signal: this.ended });
    if (signal.aborted) this.close();
  }

  /** Connects, and subscribes to the reasons of the endpoint. */
  static async open(options: LinkOptions): Promise<Link> {
    const link = new Link(options);
    await link.subscribe(STATUS_TOPIC);
    return link;
  }

  subscribe(topic: string): Promise<void> {
    return this.#wait(this.#client.subscribeAsync(topic));
  }

  /** Resolves when the endpoint has stored the Events of the message. */
  publish(message: string): Promise<void> {
    return this.#wait(this.#client.publishAsync(EVENTS_TOPIC, message, { qos: 1 }));
  }

  close(reason = new ClientError('network', 'the connection has ended')): void {
    if (this.ended.aborted) return;
    this.#ending.abort(reason);
    this.#client.end(true);
  }

  async #wait(response: Promise<unknown>): Promise<void> {
    const outcome = response.then(
      () => true,
      () => false,
    );
    if ((await within(systemTimers, TIMEOUT_MS, outcome, this.ended)) === true) return;
    this.close();
    throw this.ended.reason;
  }

  async #receive(topic: string, payload: Buffer): Promise<void> {
    if (this.ended.aborted) return;
    if (topic !== STATUS_TOPIC) {
      await this.#options.onEvent?.(payload);
      return;
    }
    const status = ignoreErrors(() => JSON.parse(payload.toString()) as Status);
    if (status === undefined || own(status, 'type') === undefined) return;
    if (status.type === 'error') this.close(toStatusError(status));
    else this.#options.onStatus?.(status);
  }
}

/** Returns whether another attempt may succeed. */
export function isTemporary({ code }: ClientError): boolean {
  return code === 'network' || code === 'unavailable';
}

function toStatusError({ code, status, detail, index }: ErrorStatus): ClientError {
  if (status !== 429 && status < 500) return rejectionError({ code, detail }, index);
  return new ClientError('unavailable', detail, defined({ reason: code }));
}

function toConnectError(cause: Error): ClientError {
  if (cause instanceof ErrorWithReasonCode && NOT_AUTHORIZED.includes(cause.code)) {
    const detail = 'the token is missing or wrong. Ask the owner of the endpoint for one';
    return rejectionError({ code: 'unauthorized', detail });
  }
  return new ClientError('network', 'the endpoint did not accept the connection', { cause });
}
