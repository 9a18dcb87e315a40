import { createConnection, type Socket } from 'node:net';

import { backgroundTimers, delay } from '@aepkit/envelope/internal';
import { encodeLocalPreamble, GROUP_TOKEN_BYTES, type StreamRole } from '@aepkit/weida-codec';

import { ignoreError, WeidaError } from '../errors.js';
import { type Limits } from '../options.js';
import { Semaphore } from '../waiting.js';
import { type Identify, loadIdentify } from './credentials.js';
import { writeNow } from './descriptor.js';
import { Link, type LinkHandler, type PeerIdentity, type TransportOptions } from './link.js';
import { endOfBurst, turnToReplace } from './pauses.js';
import { type Framing, SocketStream, toWire } from './socket-stream.js';
import { type Stream } from './stream.js';

/** Delay before the next try to park a connection, in milliseconds. */
const PARK_RETRY_MS = 50;

/** All sockets read into this buffer, which avoids an allocation of 64 KiB for each read. */
const readBuffer = Buffer.allocUnsafeSlow(65_536);

/** An open socket. Its owner sets `onBytes` in the tick in which it gets the socket. */
interface Connection {
  readonly socket: Socket;
  readonly identity: PeerIdentity;
  onBytes?: (bytes: Buffer) => void;
}

/** Opens a socket. If a user is given, the server must belong to that user. */
function openSocket(path: string, identify: Identify, uid: number | undefined): Promise<Connection> {
  return new Promise((resolve, reject) => {
    let connection: Connection | undefined;
    const callback = (length: number): boolean => {
      connection?.onBytes?.(Buffer.from(readBuffer.subarray(0, length)));
      return true;
    };
    const socket = createConnection({ path, allowHalfOpen: true, onread: { buffer: readBuffer, callback } });
    socket.on('error', (cause) => reject(connectError(path, cause)));
    const check = (identity: PeerIdentity | undefined): void => {
      if (identity !== undefined && (uid === undefined || identity.uid === uid)) resolve((connection = { socket, identity }));
      else {
        socket.destroy();
        reject(new WeidaError('unavailable', `the server at ${path} does not belong to the expected user. Check who created the socket`));
      }
    };
    // A Unix socket usually connects immediately, and only then does the kernel know its peer.
    const known = identify(socket);
    if (known === undefined) socket.on('connect', () => check(identify(socket)));
    else check(known);
  });
}

function connectError(path: string, cause: NodeJS.ErrnoException): WeidaError {
  const { code = 'error' } = cause;
  if (code === 'EACCES') return new WeidaError('unavailable', `you have no permission to open ${path}. Run as its owner, or set socketMode on the server`, { cause });
  if (code === 'ENOENT' || code === 'ECONNREFUSED') return new WeidaError('unreachable', `no server listens at ${path}. Start it, or check the path`, { cause });
  return new WeidaError('unreachable', `cannot connect to ${path} (${code}). Check the path, the load of the server, and ulimit -n`, { cause });
}

/** Opens the control connection to a Unix socket (weida §2.1). */
export async function connectUnix(path: string, limits: Limits, options: TransportOptions): Promise<Link> {
  const identify = await loadIdentify();
  const control = await openSocket(path, identify, options.serverUid);
  // Check each further connection too, because another user could replace the socket file.
  return new DialedLink(control, () => openSocket(path, identify, control.identity.uid), limits, options.framing ?? 'chunks');
}

class DialedLink extends Link {
  readonly canServerReport = false;
  readonly canOpen = false;
  readonly #control: Connection;
  readonly #greeting: SocketStream;
  readonly #openSocket: () => Promise<Connection>;
  readonly #framing: Framing;
  readonly #parked = new Set<Socket>();
  /** Limits parked and used reverse connections, so that unread messages leave slots for CREDIT and CURSOR. */
  readonly #reverseSlots: Semaphore;
  readonly #preambles: { transfer?: Buffer; reverse?: Buffer } = {};
  #token = Buffer.alloc(0);

  constructor(control: Connection, open: () => Promise<Connection>, limits: Limits, framing: Framing) {
    super(limits, control.identity);
    this.#control = control;
    this.#greeting = new SocketStream(control.socket, 'control', limits, framing);
    this.#openSocket = open;
    this.#framing = framing;
    this.#reverseSlots = new Semaphore(Math.max(limits.maxParkedReverse, Math.floor(limits.maxLocalStreams / 2)));
  }

  start(handler: LinkHandler, greeting: Uint8Array): void {
    const { socket } = this.#control;
    // Wait a tick, because the last messages of the server may be ready on parked connections.
    const onGone = (): unknown => setImmediate(() => this.end(new WeidaError('connection-lost')));
    this.handler = handler;
    this.#control.onBytes = (bytes) => {
      const missing = GROUP_TOKEN_BYTES - this.#token.length;
      this.#token = Buffer.concat([this.#token, bytes.subarray(0, missing)]);
      if (missing > 0 && bytes.length >= missing) socket.write(toWire(this.#framing, [greeting], true));
      this.#greeting.push(bytes.subarray(missing));
    };
    socket.on('end', onGone).on('error', onGone).write(encodeLocalPreamble({ role: 'control' }));
    handler.onStream(this.#greeting);
  }

  override async expectStreams(): Promise<void> {
    const length = this.limits.maxParkedReverse;
    if (length === 0) throw new WeidaError('invalid-argument', 'a subscriber on a socket needs parked connections. Set maxParkedReverse to 1 or more');
    await Promise.all(Array.from({ length }, () => new Promise<void>((resolve) => void this.#keepParked(resolve))));
  }

  protected async createStream(): Promise<Stream> {
    const stream = this.#streamOf(await this.#openSocket(), 'reply');
    stream.preamble = this.#preamble('transfer');
    return stream;
  }

  protected disconnect(reason: WeidaError): void {
    for (const socket of [this.#control.socket, ...this.#parked]) socket.destroy();
    this.#greeting.abort(reason);
  }

  #preamble(role: 'transfer' | 'reverse'): Buffer {
    return (this.#preambles[role] ??= Buffer.from(encodeLocalPreamble({ role, token: this.#token })));
  }

  #streamOf(connection: Connection, role: StreamRole): SocketStream {
    const stream = new SocketStream(connection.socket, role, this.limits, this.#framing);
    connection.onBytes = (bytes) => stream.push(bytes);
    return stream;
  }

  /** Keeps one reverse connection parked until the link ends. */
  async #keepParked(onParked: () => void): Promise<void> {
    const semaphores = [this.#reverseSlots, this.slots];
    const release = (): void => semaphores.forEach((each) => each.release());
    while (this.endReason === undefined) {
      for (const each of semaphores) if (!each.tryAcquire()) await each.wait();
      const connection = await this.#openSocket().catch(ignoreError);
      if (connection !== undefined) {
        onParked();
        if (await this.#park(connection, release)) continue;
      }
      release();
      await delay(backgroundTimers, PARK_RETRY_MS);
    }
  }

  /** Resolves when it is time to replace the connection: to true if the server has used it, or to false if it has ended unused. */
  #park(connection: Connection, onStreamClose: () => void): Promise<boolean> {
    const { socket } = connection;
    if (this.endReason === undefined) writeNow(socket, this.#preamble('reverse'));
    else socket.destroy();
    this.#parked.add(socket);
    return new Promise((resolve) => {
      socket.on('end', () => this.#parked.has(socket) && socket.destroy());
      socket.on('close', () => this.#parked.delete(socket) && resolve(false));
      connection.onBytes = (bytes) => {
        // While all others are still parked, the messages of other subscriptions are more urgent than replacing this one.
        const hasReserve = this.#parked.size === this.limits.maxParkedReverse && this.#parked.size > 1;
        this.#parked.delete(socket);
        const stream = this.#streamOf(connection, 'reverse');
        stream.closeAfter = (hasReserve ? endOfBurst() : turnToReplace()).then(() => resolve(true));
        stream.onClose(onStreamClose);
        stream.push(bytes);
        this.handler?.onStream(this.track(stream));
      };
    });
  }
}
