import { createConnection, type Socket } from 'node:net';

import { WeidaError } from '../errors.js';
import type { UnixPeer } from './link.js';
import type { Identify } from './system-calls.js';

/** Shared by all sockets to avoid allocating 64 KiB per read. Data is copied out immediately. */
const readBuffer = Buffer.allocUnsafeSlow(65_536);

/** An open socket. Its owner must set `onBytes` in the same tick. */
export interface Connection {
  readonly socket: Socket;
  readonly identity: UnixPeer;
  onBytes?: (bytes: Buffer) => void;
}

/** Opens a socket. If `uid` is set, rejects unless the server runs as that user. */
export function openSocket(
  path: string,
  identify: Identify,
  uid: number | undefined,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    let connection: Connection | undefined;
    const callback = (length: number): boolean => {
      connection?.onBytes?.(Buffer.from(readBuffer.subarray(0, length)));
      return true;
    };
    const socket = createConnection({
      path,
      allowHalfOpen: true,
      onread: { buffer: readBuffer, callback },
    });
    socket.on('error', (cause) => reject(connectError(path, cause)));
    const verifyPeer = (identity: UnixPeer | undefined): void => {
      if (identity !== undefined && (uid === undefined || identity.uid === uid)) {
        connection = { socket, identity };
        resolve(connection);
      } else {
        socket.destroy();
        reject(
          new WeidaError(
            'unavailable',
            `cannot confirm that the server at ${path} belongs to the expected user. Check who created the socket`,
          ),
        );
      }
    };
    // A Unix socket usually connects immediately, and only then does the kernel know its peer.
    const peer = identify(socket);
    if (peer === undefined) socket.on('connect', () => verifyPeer(identify(socket)));
    else verifyPeer(peer);
  });
}

function connectError(path: string, cause: NodeJS.ErrnoException): WeidaError {
  const { code = 'error' } = cause;
  if (code === 'EACCES') {
    return new WeidaError(
      'unavailable',
      `you do not have permission to open ${path}. Run as its owner, or set socketMode on the server`,
      { cause },
    );
  }
  if (code === 'ENOENT' || code === 'ECONNREFUSED') {
    return new WeidaError(
      'unreachable',
      `no server is listening at ${path}. Start it, or check the path`,
      { cause },
    );
  }
  return new WeidaError(
    'unreachable',
    `cannot connect to ${path} (${code}). Check the path, the server load and ulimit -n`,
    { cause },
  );
}
