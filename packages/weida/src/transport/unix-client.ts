// Unix sockets aren't multiplexed, so a client opens several (weida §2.1). Each starts with a
// preamble that gives its role:
//
// - `control`: opened first, and kept for the life of the link. The server sends a secret token,
//   then both sides send HELLO.
// - `transfer`: one per message to the server. Its preamble repeats the token.
// - `reverse`: one per message from the server. Servers can't dial, so a subscriber opens these in
//   advance and "parks" them.
import { createConnection, type Socket } from 'node:net';

import { backgroundTimers, delay } from '@aepkit/utils';
import type { StreamRole } from '@aepkit/weida-codec';
import { encodeLocalPreamble, GROUP_TOKEN_BYTES } from '@aepkit/weida-codec/local';

import { noop, toWeidaError, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import { type Cancellation, Semaphore } from '../waiting.js';
import { Link, type LinkHandler, type UnixPeer } from './link.js';
import { endOfBurst, nextReplacementTick } from './pacing.js';
import {
  detectFraming,
  EMPTY,
  type Framing,
  onPeerGone,
  SocketStream,
  toWire,
} from './socket-stream.js';
import type { Stream } from './stream.js';
import { type Identify, loadIdentify, writeNow } from './system-calls.js';

const PARK_RETRY_MS = 50;

/** Shared by all sockets to avoid allocating 64 KiB per read. Data is copied out immediately. */
const readBuffer = Buffer.allocUnsafeSlow(65_536);

/** An open socket. Its owner must set `onBytes` in the same tick. */
interface Connection {
  readonly socket: Socket;
  readonly identity: UnixPeer;
  onBytes?: (bytes: Buffer) => void;
}

/** Opens a socket. If a user is given, the server must belong to that user. */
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

/** Opens the control connection to a Unix socket (weida §2.1). */
export async function connectUnix(path: string, settings: Settings): Promise<Link> {
  const identify = await loadIdentify();
  const control = await openSocket(path, identify, settings.options.serverUid);
  // Check each further connection too, because another user could replace the socket file.
  return new ClientLink(control, () => openSocket(path, identify, control.identity.uid), settings);
}

class ClientLink extends Link {
  readonly wrapsReports = false;
  /** Only servers use `tryOpen`. A client uses `open`. */
  readonly canOpen = false;
  #control: Connection;
  /** Set when the framing is known. */
  #helloStream: SocketStream | undefined;
  readonly #openSocket: () => Promise<Connection>;
  #framing: Framing = 'chunks';
  readonly #parked = new Set<Socket>();
  /**
   * Caps reverse connections, parked or in use, so that unread messages can't take the slots we
   * need for CREDIT and CURSOR frames.
   */
  readonly #reverseSlots: Semaphore;
  readonly #preambles: { transfer?: Buffer; reverse?: Buffer } = {};
  #token: Uint8Array = EMPTY;

  constructor(control: Connection, open: () => Promise<Connection>, settings: Settings) {
    super(settings, control.identity);
    this.#control = control;
    this.#openSocket = open;
    this.#reverseSlots = new Semaphore(
      Math.max(settings.maxParkedReverse, Math.floor(settings.maxLocalStreams / 2)),
    );
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    this.handler = handler;
    this.#greet(hello, 'chunks');
  }

  /**
   * Exchanges HELLO in the server's framing. If its HELLO doesn't arrive with the token, it may be
   * waiting for ours, as our own server does, so we guess and redial if `chunks` was wrong.
   */
  #greet(hello: Uint8Array, guess: Framing): void {
    const control = this.#control;
    const { socket } = control;
    let received = Buffer.alloc(0);
    let sent: Framing | undefined;
    let isAbandoned = false;
    const redial = (): void => {
      if (isAbandoned) return;
      isAbandoned = true;
      void this.#redial(hello);
    };

    control.onBytes = (bytes) => {
      received = Buffer.concat([received, bytes]);
      if (received.length < GROUP_TOKEN_BYTES) return;
      const rest = received.subarray(GROUP_TOKEN_BYTES);
      const theirs = rest.length === 0 ? undefined : detectFraming(rest);
      if (sent === undefined) {
        sent = theirs ?? guess;
        socket.write(toWire(sent, [hello], 'fin'));
      }
      if (theirs === 'plain' && sent === 'chunks') redial();
      else if (theirs !== undefined) this.#readHello(received, sent);
    };

    const onGone = (): void => {
      // A plain server that reads first hangs up on chunks.
      if (sent === 'chunks' && this.#helloStream === undefined) redial();
      // Wait a tick, because the server's last messages may be pending on parked connections.
      else setImmediate(() => this.end(new WeidaError('connection-lost')));
    };
    onPeerGone(socket, () => this.#helloStream?.framing === 'plain', onGone);
    socket.write(encodeLocalPreamble({ role: 'control' }));
  }

  async #redial(hello: Uint8Array): Promise<void> {
    this.#control.socket.destroy();
    try {
      this.#control = await this.#openSocket();
      if (this.endReason === undefined) this.#greet(hello, 'plain');
      else this.#control.socket.destroy();
    } catch (error) {
      this.end(toWeidaError(error));
    }
  }

  /** `received` is the token and the start of the server's HELLO. */
  #readHello(received: Buffer, framing: Framing): void {
    this.#token = received.subarray(0, GROUP_TOKEN_BYTES);
    this.#framing = framing;
    const stream = this.#createSocketStream(this.#control, 'control');
    this.#helloStream = stream;
    stream.push(received.subarray(GROUP_TOKEN_BYTES));
    this.handler?.onStream(stream);
  }

  override async expectStreams(): Promise<void> {
    const length = this.settings.maxParkedReverse;
    if (length === 0) {
      throw new WeidaError(
        'invalid-argument',
        'subscriptions and reports on a socket need parked connections. Set maxParkedReverse to 1 or more',
      );
    }
    // Start one loop for each connection, and wait until all have parked their first one.
    await Promise.all(
      Array.from({ length }, () => new Promise<void>((resolve) => void this.#keepParked(resolve))),
    );
  }

  /** Opens a `transfer` connection. A stream's role describes what arrives on it, hence `reply`. */
  open(cancellation?: Cancellation): Promise<Stream> {
    return this.openInSlot(async () => {
      const stream = this.#createSocketStream(await this.#openSocket(), 'reply');
      stream.preamble = this.#preamble('transfer');
      return stream;
    }, cancellation);
  }

  protected disconnect(reason: WeidaError): void {
    this.#control.socket.destroy();
    this.#helloStream?.disconnect(this.#parked, reason);
  }

  #preamble(role: 'transfer' | 'reverse'): Buffer {
    this.#preambles[role] ??= Buffer.from(encodeLocalPreamble({ role, token: this.#token }));
    return this.#preambles[role];
  }

  #createSocketStream(connection: Connection, role: StreamRole): SocketStream {
    const stream = new SocketStream(connection.socket, role, this.settings, this.#framing);
    connection.onBytes = (bytes) => stream.push(bytes);
    return stream;
  }

  /** Keeps one reverse connection parked until the link ends. */
  async #keepParked(onParked: () => void): Promise<void> {
    const semaphores = [this.#reverseSlots, this.slots];
    const release = (): void => semaphores.forEach((each) => each.release());
    while (this.endReason === undefined) {
      for (const each of semaphores) if (!each.tryAcquire()) await each.wait();
      // Retry on any error. If the server is gone, the control connection reports it and ends this
      // loop.
      const connection = await this.#openSocket().catch(noop);
      if (connection !== undefined) {
        onParked();
        // A used connection releases its slots when its stream closes.
        if ((await this.#park(connection, release)) === 'used') continue;
      }
      release();
      await delay(backgroundTimers, PARK_RETRY_MS);
    }
  }

  /** Offers a connection to the server. Resolves when it is time to replace it. */
  #park(connection: Connection, onStreamClose: () => void): Promise<'used' | 'unused'> {
    const { socket } = connection;
    if (this.endReason === undefined) writeNow(socket, this.#preamble('reverse'));
    else socket.destroy();
    this.#parked.add(socket);
    return new Promise((resolve) => {
      socket.on('end', () => {
        if (this.#parked.has(socket)) socket.destroy();
      });
      socket.on('close', () => {
        if (this.#parked.delete(socket)) resolve('unused');
      });
      connection.onBytes = (bytes) => {
        // Replacing a socket is slow. If all other sockets of this link are still parked, it can
        // wait, so that other subscriptions get their messages first.
        const hasReserve =
          this.#parked.size === this.settings.maxParkedReverse && this.#parked.size > 1;
        this.#parked.delete(socket);
        const stream = this.#createSocketStream(connection, 'reverse');
        const timeToReplace = hasReserve ? endOfBurst() : nextReplacementTick();
        stream.closeAfter = timeToReplace.then(() => resolve('used'));
        stream.onClose(onStreamClose);
        stream.push(bytes);
        this.handler?.onStream(this.track(stream));
      };
    });
  }
}
