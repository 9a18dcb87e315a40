// `@aepkit/binding-weida/client`: the standard aepkit client over weida.
import { createClient, type RequestClient, type RequestClientOptions } from '@aepkit/client/resume';
import { checkOptionNames, type OptionNames } from '@aepkit/utils';
import type { Identity } from '@aepkit/weida';

import { toTarget } from './dial.js';
import { weidaTransport } from './transport.js';

export { ClientError, type RequestClient } from '@aepkit/client/resume';
export { createIdentity, type Identity, loadIdentity } from '@aepkit/weida';

/** Set a limit to `Infinity` to disable it. */
export interface WeidaClientOptions extends Omit<RequestClientOptions, 'token'> {
  /** The key that identifies this client at a `weida://` address. A Unix socket needs none. */
  readonly identity?: Identity | undefined;
}

const OPTIONS: OptionNames<WeidaClientOptions> = {
  identity: true,
  onRetry: true,
  signal: true,
  idleTimeoutMs: true,
  maxSessions: true,
  connectTimeoutMs: true,
  maxMessageBytes: true,
  minBackoffMs: true,
  maxBackoffMs: true,
  maxBatchEvents: true,
  maxQueuedBytes: true,
  maxBatchBytes: true,
  requestTimeoutMs: true,
  maxSeen: true,
  maxAttempts: true,
  maxRetryMs: true,
};

/**
 * Creates a client that sends Events as weida requests, and reads them as streamed replies. It
 * connects on first use.
 *
 * Each subscription has its own connection, of which a key can have 64. An open client can keep the
 * process alive. If either side doesn't trust the other's key, calls fail with `unauthorized`.
 *
 * @param address a Unix socket path, or a weida address such as `weida://FINGERPRINT@HOST:PORT`
 * @throws TypeError if the address is invalid, or needs an `identity`
 * @throws RangeError if an option is out of range
 * @example
 * ```ts
 * await using client = connect('/run/aep.sock');
 * for await (const event of client.subscribe({ from: 'all' })) console.log(event.type);
 * ```
 */
export function connect(address: string, options: WeidaClientOptions = {}): RequestClient {
  checkOptionNames('connect', options, OPTIONS);
  return createClient(weidaTransport(toTarget(address, options.identity)), options);
}
