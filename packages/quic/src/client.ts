import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';

import { checkInteger } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import type { QuicConnection } from './connection.js';
import { checkAlpn, Endpoint } from './endpoint.js';
import { QuicError } from './errors.js';
import type { Identity } from './identity.js';
import { type Limits, toLimits } from './limits.js';
import { type Address, SECRET_BYTES } from './quinn.js';
import { connectSocket } from './socket.js';

export interface ClientOptions extends Partial<Limits> {
  /** Name of the application protocol. The handshake fails if the server uses a different one. */
  readonly alpn: string;
  /** Decides during the handshake whether to trust a server's key. Only `true` accepts it. */
  readonly isTrusted: (fingerprint: string) => boolean;
  /** The client's key. Omit it to connect anonymously. */
  readonly identity?: Identity | undefined;
}

/**
 * Opens QUIC connections. Those to the same address share a socket and a WebAssembly instance,
 * which are released when the last one closes.
 */
export class QuicClient {
  readonly #options: ClientOptions;
  readonly #limits: Limits;
  readonly #endpoints = new Map<string, Promise<Endpoint>>();

  /** @throws RangeError if an option is invalid */
  constructor(options: ClientOptions) {
    checkAlpn(options.alpn);
    this.#options = options;
    this.#limits = toLimits(options);
  }

  /**
   * Connects to an IP address and UDP port. The server checks the client's key last, so it may
   * still close the returned connection with `untrusted`.
   *
   * @param signal aborts the handshake with `unreachable`
   * @throws {@link QuicError} if the handshake fails or QUIC is unavailable
   * @throws RangeError if the address or port is invalid
   */
  async connect(address: string, port: number, signal?: AbortSignal): Promise<QuicConnection> {
    if (isIP(address) === 0) throw new RangeError('address must be an IP address');
    checkInteger('port', port, 1, 65_535);
    const endpoint = await this.#getEndpoint({ address, port });
    return endpoint.dial({ address, port }, signal);
  }

  #getEndpoint(remote: Address): Promise<Endpoint> {
    const key = `${remote.address} ${remote.port}`;
    const existing = this.#endpoints.get(key);
    if (existing !== undefined) return existing;

    const remove = (): void => void this.#endpoints.delete(key);
    const endpoint = this.#createEndpoint(remote, remove);
    endpoint.catch(remove);
    this.#endpoints.set(key, endpoint);
    return endpoint;
  }

  async #createEndpoint({ address, port }: Address, onClose: () => void): Promise<Endpoint> {
    const socket = await connectSocket(address, port).catch((cause: unknown) => {
      throw new QuicError(
        'unreachable',
        `cannot send to ${address} (${errorCode(cause) ?? 'error'}). Check the address and the network`,
        { cause },
      );
    });
    const { alpn, identity, isTrusted } = this.#options;
    return new Endpoint(socket, {
      isServer: false,
      alpn,
      identity,
      needsClientKey: false,
      isTrusted,
      limits: this.#limits,
      secret: randomBytes(SECRET_BYTES),
      onClose,
    });
  }
}
