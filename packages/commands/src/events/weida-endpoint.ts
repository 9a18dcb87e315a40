// Lets `aep emit` and `aep tail` reach a collector over weida, where callers are identified by user
// or key instead of a token.
import { resolve } from 'node:path';

import type { WeidaClientOptions } from '@aepkit/binding-weida/client';
import type { RequestClient } from '@aepkit/client/resume';
import { errorMessage } from '@aepkit/utils';

import { UsageError } from '../command.js';
import type { Context } from '../context.js';
import { type Endpoint, type EndpointFlags, findEndpoint, fixedEndpoint } from '../endpoint.js';

/** The `--url` help for commands that also support weida. */
export const EVENTS_URL_HELP =
  'URL of the collector, its weida:// address, or its weida socket (default: AEP_URL, or your own collector)';
export const WEIDA_KEY_FLAG = [
  '--key <file>',
  'Your key for a weida:// address, from aep weida key',
] as const;

export interface EventsEndpointFlags extends EndpointFlags {
  readonly key?: string | undefined;
}

/** Whether a `--url` value is a weida address or a socket path. */
export function isWeida(url: string): boolean {
  return /^weida(?:\+\w+)?:\/\/|^\.{0,2}\/|^[^:]+\.sock$/.test(url);
}

/** Like `findEndpoint`, but also accepts addresses for {@link connectWeida}. */
export async function findEventsEndpoint(
  context: Context,
  flags: EventsEndpointFlags,
): Promise<Endpoint> {
  const { url, key } = flags;
  const needsKey = url?.startsWith('weida://') === true;
  if (needsKey && key === undefined) {
    throw new UsageError('weida:// needs --key. To create a key, run: aep weida key FILE');
  }
  if (!needsKey && key !== undefined) {
    throw new UsageError('--key needs a weida:// address in --url');
  }
  if (url === undefined || !isWeida(url)) return await findEndpoint(context, flags);
  return fixedEndpoint({ url: url.includes('://') ? url : resolve(url), token: undefined });
}

/** Creates a weida client, reporting a bad address or key file as a usage error. */
export async function connectWeida(
  address: string,
  keyFile: string | undefined,
  options: WeidaClientOptions = {},
): Promise<RequestClient> {
  const { connect, loadIdentity } = await import('@aepkit/binding-weida/client');
  try {
    const identity = keyFile === undefined ? undefined : await loadIdentity(keyFile);
    return connect(address, { ...options, identity });
  } catch (cause) {
    throw new UsageError(errorMessage(cause), { cause });
  }
}
