// Entry `@aepkit/binding-mqtt/client`: a client with the shape of all clients of aepkit.
import { type Client, ClientError } from '@aepkit/client/resume';

import { MqttSubscription } from './mqtt-subscription.js';
import type { MqttClientOptions } from './options.js';
import { Uploader } from './uploader.js';

export type { MqttClientOptions } from './options.js';

/**
 * Creates a client for the endpoint at `mqtt://host:port` or `mqtts://host:port`. It connects when
 * it is first used, and again after each break. Throws `TypeError` or `RangeError` for an invalid
 * URL or option.
 *
 * @example
 * await using client = connect('mqtt://127.0.0.1:1883', { token });
 * for await (const event of client.subscribe({ from: 'all' })) console.log(event.type);
 */
export function connect(address: string | URL, options: MqttClientOptions = {}): Client {
  const url = checkUrl(address);
  const closing = new AbortController();
  const closed = anySignal(closing.signal, options.signal);
  const uploader = new Uploader(url, options, closed);

  function close(): Promise<void> {
    closing.abort();
    return Promise.resolve();
  }

  return {
    subscribe(request = {}) {
      if (closed.aborted) {
        throw new ClientError('closed', 'the client was closed. Create a new one');
      }
      const signal = anySignal(closed, request.signal);
      return new MqttSubscription({ ...options, ...request, url, signal });
    },
    send: (events, { signal } = {}) => uploader.send(events, signal),
    close,
    [Symbol.asyncDispose]: close,
  };
}

function checkUrl(address: string | URL): string {
  const url = URL.parse(String(address));
  const isMqtt = url?.protocol === 'mqtt:' || url?.protocol === 'mqtts:';
  if (isMqtt && url.username === '' && url.password === '') return `${url.protocol}//${url.host}`;
  throw new TypeError('the URL must be like mqtt://127.0.0.1:1883. Pass a token as an option');
}

function anySignal(first: AbortSignal, second: AbortSignal | undefined): AbortSignal {
  return second === undefined ? first : AbortSignal.any([first, second]);
}
