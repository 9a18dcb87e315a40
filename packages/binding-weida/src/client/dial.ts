import type { EndpointResponse } from '@aepkit/binding';
import { ClientError } from '@aepkit/client/resume';
import { isCount, isObject } from '@aepkit/utils';
import {
  connect,
  type Identity,
  type Message,
  type Peer,
  unixAddress,
  WeidaError,
} from '@aepkit/weida';

/** Ping often, because an idle QUIC client only notices a server restart when it sends a packet. */
const KEEP_ALIVE_MS = 2000;
const MAX_REPLY_BYTES = 65_536;

/** A server's address, and the client key to present there. */
export interface Target {
  readonly address: string;
  readonly identity: Identity | undefined;
}

/** Accepts a weida address or a socket path, and throws a `TypeError` if it's unusable. */
export function toTarget(pathOrAddress: string, identity: Identity | undefined): Target {
  const address = pathOrAddress.includes('://') ? pathOrAddress : unixAddress(pathOrAddress);
  const target = { address, identity };
  try {
    // This only validates the address, since weida connects lazily.
    dial(target);
  } catch (cause) {
    throw cause instanceof WeidaError ? new TypeError(cause.message, { cause }) : cause;
  }
  if (address.startsWith('weida://') && identity === undefined) {
    throw new TypeError('weida:// needs a key. Set identity, and tell the server its fingerprint');
  }
  return target;
}

/** Disables weida's reconnects, because our client retries and reports each attempt itself. */
export function dial({ address, identity }: Target): Peer {
  return connect(address, { identity, reconnect: false, keepAliveMs: KEEP_ALIVE_MS });
}

/** Reads a reply. If it is neither a receipt nor a rejection, its status is 0. */
export async function readReply(message: Message): Promise<EndpointResponse> {
  const value = await message.json({ maxBytes: MAX_REPLY_BYTES });
  const body = isObject(value) ? value : {};
  const { accepted, status, retryAfterMs } = body;
  const errorStatus = isCount(status) && status >= 400 ? status : 0;
  return {
    status: isCount(accepted) ? 202 : errorStatus,
    body,
    retryAfterMs: isCount(retryAfterMs) ? retryAfterMs : undefined,
  };
}

/** Converts a permanent weida failure, or returns `undefined` if it's worth retrying. */
export function toFatalError(cause: unknown, { identity }: Target): ClientError | undefined {
  if (!(cause instanceof WeidaError)) return undefined;
  const details = { cause, reason: cause.code };
  switch (cause.code) {
    case 'untrusted':
      return new ClientError(
        'unauthorized',
        `one side does not trust the other's key. Check the fingerprint in the address. The operator can add your key: aep access create-token NAME --scope emit observe --key ${identity?.fingerprint}`,
        details,
      );
    case 'unknown-endpoint':
    case 'unsupported':
      return new ClientError(
        'not-found',
        'this weida server does not serve Events. Check the address',
        details,
      );
    case 'invalid-payload':
    case 'too-large':
      return new ClientError(
        'unexpected-response',
        'the reply is not an AEP response. Check the address',
        details,
      );
    case 'unavailable':
      return new ClientError('rejected', cause.message, details);
    default:
      return undefined;
  }
}
