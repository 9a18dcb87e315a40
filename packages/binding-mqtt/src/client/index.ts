// Entry `@aepkit/binding-mqtt/client`: a client with the shape of all clients of aepkit.
import {
  type BatchOptions,
  BatchUploader,
  type ClientOptions,
  type EndpointResponse,
  RequestClient,
  type StreamLimits,
  type StreamOptions,
} from '@aepkit/client/resume';

import { MESSAGE_BYTES } from '../protocol.js';
import { Link } from './link.js';
import { MqttSubscription } from './mqtt-subscription.js';

/** Options of {@link connect}. They have the same names as in the clients of other bindings. */
export type MqttClientOptions = Omit<ClientOptions, 'headers' | 'endpoints'> &
  BatchOptions &
  Pick<StreamLimits, 'connectTimeoutMs'>;

/** The base classes batch, retry and resume. This one only moves the bytes. */
class MqttClient extends RequestClient<MqttSubscription> {
  protected readonly uploader: BatchUploader;
  readonly #url: string;
  readonly #options: MqttClientOptions;
  #link: Link | undefined;

  constructor(url: string, options: MqttClientOptions) {
    super(options.signal);
    this.#url = url;
    this.#options = options;
    this.uploader = new BatchUploader(
      { maxBatchBytes: MESSAGE_BYTES, ...options },
      (lines, signal) => this.#publish(lines, signal),
    );
  }

  protected createSubscription(options: StreamOptions): MqttSubscription {
    return new MqttSubscription(this.#url, { ...this.#options, ...options });
  }

  #publish(lines: readonly string[], signal: AbortSignal): Promise<EndpointResponse> {
    if (this.#link?.isOpen !== true) {
      this.#link = new Link(this.#url, this.#options.token, this.closed);
    }
    return this.#link.publish(lines, signal);
  }
}

/**
 * Creates a client for the endpoint at `mqtt://host:port` or `mqtts://host:port`. It connects on
 * first use and reconnects automatically. Throws `TypeError` or `RangeError` for an invalid URL or
 * option.
 * @example
 * await using client = connect('mqtt://127.0.0.1:1883', { token });
 * for await (const event of client.subscribe({ from: 'all' })) console.log(event.type);
 */
export function connect(
  address: string | URL,
  options: MqttClientOptions = {},
): RequestClient<MqttSubscription> {
  const url = URL.parse(String(address));
  const isMqtt = url?.protocol === 'mqtt:' || url?.protocol === 'mqtts:';
  if (!isMqtt || url.username !== '' || url.password !== '') {
    throw new TypeError('the URL must be like mqtt://127.0.0.1:1883. Pass a token as an option');
  }
  return new MqttClient(`${url.protocol}//${url.host}`, options);
}
