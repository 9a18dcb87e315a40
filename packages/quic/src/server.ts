import { hkdfSync } from 'node:crypto';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

import { checkInteger, checkOptionNames, type OptionNames } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import type { QuicConnection } from './connection.js';
import { checkAlpn, Endpoint } from './endpoint.js';
import { QuicError } from './errors.js';
import type { Identity } from './identity.js';
import { DEFAULTS, type Limits, toLimits } from './limits.js';
import { type Address, SECRET_BYTES } from './quinn.js';
import { bindSocket } from './socket.js';

export interface ListenOptions extends Partial<Limits> {
  /**
   * IP address. Node can't choose a datagram's source address, so if the machine has several on one
   * network, name the one that clients use instead of `0.0.0.0`.
   *
   * @defaultValue `127.0.0.1`
   */
  readonly address?: string | undefined;
  /**
   * UDP port.
   *
   * @defaultValue any free port
   */
  readonly port?: number | undefined;
  /** Name of the application protocol. The handshake fails if the client uses a different one. */
  readonly alpn: string;
  readonly identity: Identity;
  /**
   * Decides during the handshake whether to trust a client's key. Only `true` lets it in.
   *
   * @defaultValue every client may connect, even without a key
   */
  readonly isTrusted?: ((fingerprint: string) => boolean) | undefined;
  /** Called after each successful handshake. It must not throw. */
  readonly onConnection: (connection: QuicConnection) => void;
  /**
   * Called with an `internal` error if the module crashes. The server restarts it and keeps
   * listening.
   */
  readonly onError?: ((error: QuicError) => void) | undefined;
}

const OPTIONS: OptionNames<ListenOptions> = {
  address: true,
  port: true,
  alpn: true,
  identity: true,
  isTrusted: true,
  onConnection: true,
  onError: true,
  ...DEFAULTS,
};

/** A listening server. */
export interface QuicServer {
  /** The bound IP address. */
  readonly address: string;
  /** The bound UDP port. */
  readonly port: number;
  /** Refuses new clients, and frees the port as soon as all its connections are closed. */
  close(): void;
}

/**
 * Starts a server.
 *
 * @throws {@link QuicError} `unavailable` if the module is missing or the port can't be bound, or
 * `invalid-identity` if TLS rejects the key
 * @throws RangeError if an option is invalid
 */
export async function listen(options: ListenOptions): Promise<QuicServer> {
  checkOptionNames('listen', options, OPTIONS);
  const { address = '127.0.0.1', port = 0, isTrusted } = options;
  if (isIP(address) === 0) throw new RangeError('address must be an IP address');
  checkInteger('port', port, 0, 65_535);
  checkAlpn(options.alpn);
  const limits = toLimits(options);

  const socket = await bindSocket(address, port).catch((cause: unknown) => {
    throw new QuicError(
      'unavailable',
      `cannot listen at UDP port ${port} of ${address} (${errorCode(cause) ?? 'error'}). Choose another address or port`,
      { cause },
    );
  });
  const bound = socket.address();
  const endpoint = new Endpoint(socket, {
    ...options,
    isServer: true,
    needsClientKey: isTrusted !== undefined,
    isTrusted: isTrusted ?? (() => true),
    limits,
    secret: deriveSecret(options.identity, bound),
  });
  return { address: bound.address, port: bound.port, close: () => endpoint.stopListening() };
}

/**
 * The secret survives a restart, so old clients get a stateless reset on their next packet. It must
 * differ between servers that share a key, or an attacker could use one to reset the other's
 * connections (RFC 9000 §21.11).
 */
function deriveSecret({ privateKey }: Identity, { address, port }: Address): Uint8Array {
  const key = privateKey.export({ type: 'pkcs8', format: 'der' });
  const serverId = JSON.stringify([hostname(), address, port]);
  return new Uint8Array(hkdfSync('sha256', key, 'aepkit quic reset', serverId, SECRET_BYTES));
}
