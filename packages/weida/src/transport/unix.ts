// This uses `node:net` rather than plain descriptors, because polling those with `koffi` crashes
// the process when a worker thread is terminated.
import { createConnection, createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';

import { checkInteger } from '@aepkit/utils';

import { noop, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import type { Link, LocalPeer, StopListening } from './link.js';
import { ClientLink } from './local-client.js';
import type { Connection } from './local-handshake.js';
import { Acceptor } from './local-server.js';
import { BACKLOG, bindSocketFile } from './socket-file.js';
import { type Identify, loadIdentify } from './system-calls.js';

/** Shared by all sockets to avoid allocating 64 KiB per read. Data is copied out immediately. */
const readBuffer = Buffer.allocUnsafeSlow(65_536);

/** Listens at a Unix socket, and groups its connections into one link per peer (weida §2.1). */
export async function listenUnix(
  path: string,
  settings: Settings,
  onLink: (link: Link) => void,
): Promise<StopListening> {
  const mode = checkInteger('socketMode', settings.options.socketMode ?? 0o600, 0, 0o777);
  let acceptedCount = 0;
  let isListening = true;

  /** Resolves to false if the backlog is empty. */
  async function readNext(): Promise<boolean> {
    const lastCount = acceptedCount;
    // One tick accepts a connection, and the next one reads it.
    await setImmediate();
    await setImmediate();
    return acceptedCount > lastCount;
  }

  async function readBacklog(): Promise<void> {
    // A full backlog refuses the marker, so count as well.
    const maxCount = acceptedCount + BACKLOG;
    let marker: Socket | undefined;
    while ((await readNext()) && marker?.readableEnded !== true && acceptedCount <= maxCount) {
      // A busy server's backlog never empties, so join it with an empty connection. By the time we
      // hang up on that one, we've read all those ahead of it.
      if (isListening) marker ??= createConnection(path).on('error', noop).end().resume();
    }
    marker?.destroy();
  }

  const acceptor = new Acceptor({ identify: await loadIdentify(), readBacklog }, settings, onLink);
  // The low high-water mark keeps Node.js from reading ahead on a paused socket.
  const server = createServer({ allowHalfOpen: true, highWaterMark: 1 }, (socket) => {
    acceptedCount++;
    acceptor.accept(socket);
  });
  const removeFile = await bindSocketFile(server, path, mode);
  server.on('error', (cause) =>
    settings.options.onError?.(
      new WeidaError(
        'limit-exceeded',
        `cannot accept a connection: ${cause.message}. Raise ulimit -n`,
        { cause },
      ),
    ),
  );
  return async () => {
    isListening = false;
    removeFile();
    await acceptor.finish();
    server.close();
  };
}

/** Opens the control connection to a Unix socket (weida §2.1). */
export async function connectUnix(path: string, settings: Settings): Promise<Link> {
  const identify = await loadIdentify();
  const control = await openSocket(path, identify, settings.options.serverUid);
  // Check each further connection too, because another user could replace the socket file.
  return new ClientLink(control, () => openSocket(path, identify, control.identity.uid), settings);
}

/** Opens a socket. If `uid` is set, rejects unless the server runs as that user. */
function openSocket(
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
    const verifyPeer = (identity: LocalPeer | undefined): void => {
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
