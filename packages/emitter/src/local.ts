// An emitter for the current user's monitor. Node only.
import { hostname } from 'node:os';

import type { Address } from '@aepkit/client';
import {
  checkOptionNames,
  checkOptionsObject,
  defined,
  ignoreErrors,
  type OptionNames,
} from '@aepkit/utils';

import { createEmitter, type Emitter } from './emitter.js';
import {
  discoverLocalMonitor,
  findUnprovenMonitor,
  hasFoundLocalMonitor,
} from './local-monitor.js';
import { createPreview } from './local-preview.js';
import type { EmitterOptions } from './options.js';
import { SHARED_OPTIONS } from './options.js';
import { postSync } from './post-sync.js';
import { type Transport, withSyncSend } from './transport.js';
import { webSocketTransport, type WebSocketTransportOptions } from './websocket.js';

export interface LocalEmitterOptions
  extends Omit<EmitterOptions, 'transport'>, Pick<WebSocketTransportOptions, 'lazy'> {
  /**
   * The endpoint's base URL.
   *
   * @defaultValue `AEP_URL`, or else this user's monitor
   */
  readonly url?: string | undefined;
  /**
   * The token for that URL.
   *
   * @defaultValue `AEP_TOKEN`, unless `url` is set
   */
  readonly token?: string | undefined;
  /**
   * Lets the process exit while the emitter is open, even during a question.
   *
   * @defaultValue false
   */
  readonly unref?: boolean | undefined;
}

const OPTIONS: OptionNames<LocalEmitterOptions> = {
  url: true,
  token: true,
  unref: true,
  lazy: true,
  ...SHARED_OPTIONS,
};

/** Checking for a local monitor is cheap, so keep the backoff short. */
const MAX_BACKOFF_MS = 2000;

/**
 * Creates an emitter that finds this user's monitor, even after it restarts, and queues Events in
 * memory while it's down. It authenticates with the agent key, which can send Events and ask
 * questions, but can't read or answer. Its sessions handle answers, cancel, pause and resume
 * through `ask`, `signal` and `resumed`.
 *
 * Questions are stored redacted, but whoever may answer one sees its real text.
 *
 * Set `AEP_DATA` to use another data folder. With `url`, or `AEP_URL` and `AEP_TOKEN`, it uses that
 * endpoint instead, falling back to POST if there's no WebSocket. An open socket keeps your program
 * running until you close the emitter.
 *
 * @throws RangeError, TypeError or {@link EmitterError} if an option is invalid
 *
 * @example
 * ```ts
 * const emitter = createLocalEmitter({ agent: 'night-shift' });
 * const session = await emitter.session();
 * const { text } = await session.ask({ prompt: 'Which branch?', kind: 'input' });
 * ```
 */
export function createLocalEmitter(options: LocalEmitterOptions): Emitter {
  checkOptionsObject(options, '{ agent }');
  checkOptionNames('createLocalEmitter', options, OPTIONS);
  const { url, token, unref, lazy, ...emitterOptions } = options;
  const socket = webSocketTransport({
    url: async () => configuredAddress(url, token) ?? (await discoverLocalMonitor()),
    maxBackoffMs: MAX_BACKOFF_MS,
    ...defined({ unref, lazy }),
  });
  const transport: Transport = {
    ...socket,
    // The program may crash before the first lookup, or after another user has taken the port.
    send: withSyncSend(
      (events, sendOptions) => socket.send(events, sendOptions),
      (events, timeoutMs) =>
        postSync(configuredAddress(url, token) ?? findUnprovenMonitor(), {}, events, timeoutMs),
    ),
    steerable: true,
    isOptional: () => configuredAddress(url, token) === undefined && !hasFoundLocalMonitor(),
    // Only send unredacted text to a monitor that proves the agent key, never to a configured
    // URL.
    preview: (request) =>
      configuredAddress(url, token) === undefined ? createPreview(request) : undefined,
  };
  // Deno needs a permission for the host name.
  const host = ignoreErrors(hostname) ?? '';
  return createEmitter({ host: host || 'localhost', ...defined(emitterOptions), transport });
}

function configuredAddress(
  url: string | undefined,
  token: string | undefined,
): Address | undefined {
  if (url !== undefined) return { url, token };
  const { AEP_URL = '', AEP_TOKEN = '' } = process.env;
  const address = { url: AEP_URL, token: token ?? AEP_TOKEN };
  return address.url !== '' && address.token !== '' ? address : undefined;
}
