// A Unix socket has no streams, so a client opens a group of sockets (weida §2.1). Each starts with
// a preamble that states its role.
//
// - `control`: the first one. We send a secret token, which the others must repeat. Then both sides
//   send HELLO.
// - `transfer`: one for each message from the client.
// - `reverse`: opened in advance by a subscriber. It is "parked" until we use it for one message to
//   that client.
import { randomBytes } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';

import { after, checkInteger, systemTimers } from '@aepkit/utils';
import {
  APPLICATION_CODE,
  belongsToGroup,
  decodeLocalPreamble,
  encodePipeChunk,
  GROUP_TOKEN_BYTES,
  type LocalCredentials,
  type LocalGroup,
  type LocalPreamble,
} from '@aepkit/weida-codec';

import { toApplicationCode, toWeidaError, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import { type Cancellation, Semaphore } from '../waiting.js';
import { Link, type LinkHandler, type StopListening, type UnixPeer } from './link.js';
import { OpenQueue } from './open-queue.js';
import { endOfBurst } from './pacing.js';
import { bindSocketFile } from './socket-file.js';
import { NOTHING, onPeerGone, SocketStream, toWire } from './socket-stream.js';
import type { Stream } from './stream.js';
import { type Identify, loadIdentify } from './system-calls.js';

/** For each allowed peer, this many sockets can wait for their preamble or for a free slot. */
const WAITING_PER_CONNECTION = 4;
const MIN_WAITING = 256;

/** Listens at a Unix socket, and groups its connections into one link per peer (weida §2.1). */
export async function listenUnix(
  path: string,
  settings: Settings,
  onLink: (link: Link) => void,
): Promise<StopListening> {
  const mode = checkInteger('socketMode', settings.options.socketMode ?? 0o600, 0, 0o777);
  const acceptor = new Acceptor(await loadIdentify(), settings, onLink);
  // The low high-water mark keeps Node.js from reading ahead on a paused socket.
  const server = createServer({ allowHalfOpen: true, highWaterMark: 1 }, (socket) =>
    acceptor.accept(socket),
  );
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
    removeFile();
    await acceptor.finish();
    server.close();
  };
}

/** A socket that does not belong to a link yet. */
interface PendingSocket {
  readonly socket: Socket;
  readonly cancelTimer: () => void;
  /**
   * Bytes that have arrived but are not used yet: an incomplete preamble, or those after the
   * preamble.
   */
  rest: Uint8Array;
  role?: LocalPreamble['role'];
  /** Set while it waits for a free slot. */
  stopWaiting?: () => void;
}

/**
 * The first six bytes of a token find its group. The whole token is then compared in constant time.
 */
const groupKey = (token: Uint8Array): number =>
  token.reduce((key, byte, index) => (index < 6 ? key * 256 + byte : key), 0);

/** Reads the preamble of each new socket, checks its sender, and passes it to its link. */
class Acceptor {
  readonly #identify: Identify;
  readonly #settings: Settings;
  readonly #onLink: (link: Link) => void;
  /** Limits the links to `maxConnections`. */
  readonly #slots: Semaphore;
  readonly #links = new Map<number, ServerLink>();
  /** Oldest first. */
  readonly #pendingSockets = new Set<PendingSocket>();
  #accepted = 0;

  constructor(identify: Identify, settings: Settings, onLink: (link: Link) => void) {
    this.#identify = identify;
    this.#settings = settings;
    this.#onLink = onLink;
    this.#slots = new Semaphore(settings.maxConnections);
  }

  accept(socket: Socket): void {
    this.#accepted++;
    this.#makeRoom();

    const pending: PendingSocket = {
      socket,
      rest: NOTHING,
      cancelTimer: after(systemTimers, this.#settings.helloTimeoutMs, () => this.#expire(pending)),
    };
    const onData = (bytes: Buffer): void => {
      try {
        pending.rest = pending.rest.length === 0 ? bytes : Buffer.concat([pending.rest, bytes]);
        const result = decodeLocalPreamble(pending.rest);
        if (result === undefined) return;
        socket.off('data', onData).off('end', onGone);
        pending.rest = result.rest;
        pending.role = result.preamble.role;
        this.#route(pending, result.preamble);
      } catch (error) {
        this.#drop(pending, toWeidaError(error));
      }
    };
    const onGone = (): void => this.#drop(pending);
    this.#pendingSockets.add(pending);
    socket.on('data', onData).on('end', onGone).on('error', onGone);
  }

  /**
   * Takes the connections that the kernel has queued, because their senders consider them
   * delivered. Then drops all that still wait.
   */
  async finish(): Promise<void> {
    // The socket file is gone, so no new connections come and this loop ends.
    for (let seen = -1; seen !== this.#accepted;) {
      seen = this.#accepted;
      // One tick accepts a connection, and the next one reads it.
      await setImmediate();
      await setImmediate();
    }
    for (const pending of this.#pendingSockets) this.#drop(pending);
  }

  /** Drops the oldest waiting socket, so that silent ones cannot lock out a prompt peer. */
  #makeRoom(): void {
    const max = Math.max(MIN_WAITING, this.#settings.maxConnections * WAITING_PER_CONNECTION);
    if (this.#pendingSockets.size < max) return;

    const [oldest] = this.#pendingSockets;
    const message =
      'closed a connection because too many are waiting. Check the clients, or raise maxConnections';
    if (oldest !== undefined) this.#drop(oldest, new WeidaError('limit-exceeded', message));
  }

  #route(pending: PendingSocket, preamble: LocalPreamble): void {
    const identity = this.#identify(pending.socket);
    if (identity === undefined) {
      throw new WeidaError(
        'rejected',
        'closed a connection because the kernel did not identify its process',
      );
    }
    if (preamble.role === 'control') {
      this.#admit(pending, this.#slots, () => this.#addLink(pending, identity));
      return;
    }

    const link = this.#links.get(groupKey(preamble.token));
    const credentials = { user: identity.uid, pid: identity.pid };
    if (link !== undefined && belongsToGroup(preamble.token, credentials, link)) {
      this.#admit(pending, link.slots, () =>
        preamble.role === 'transfer' ? link.add(pending) : link.park(pending.socket),
      );
    } else if (link === undefined && preamble.role === 'reverse') {
      // A subscriber that has just left may have parked this connection. Nothing is lost then.
      this.#drop(pending);
    } else {
      const message = `closed a connection of user ${identity.uid}: its token has expired or belongs to another process`;
      this.#drop(pending, new WeidaError('rejected', message));
    }
  }

  /** Calls back when there is a free slot. Until then, the socket is not read. */
  #admit(pending: PendingSocket, slots: Semaphore, callback: () => void): void {
    if (!slots.isFree) pending.socket.pause();
    pending.stopWaiting = slots.acquire(() => {
      this.#pendingSockets.delete(pending);
      pending.cancelTimer();
      // If a slot was free, `acquire` has not returned yet.
      if (pending.stopWaiting === undefined) callback();
      // Another stream has just released this slot. With a direct call, thousands of streams that
      // close immediately would overflow the stack.
      else queueMicrotask(callback);
    });
  }

  #addLink(pending: PendingSocket, identity: UnixPeer): void {
    // Nothing may be read before the link has started.
    pending.socket.pause();
    const link = new ServerLink(pending, this.#settings, identity);
    this.#links.set(groupKey(link.token), link);
    void link.closed().then(() => {
      this.#links.delete(groupKey(link.token));
      this.#slots.release();
    });
    this.#onLink(link);
  }

  #expire(pending: PendingSocket): void {
    if (pending.stopWaiting === undefined) {
      this.#drop(
        pending,
        new WeidaError(
          'negotiation-failed',
          'closed a client that sent no preamble within helloTimeoutMs. Check that it speaks weida',
        ),
      );
    } else {
      this.#drop(
        pending,
        new WeidaError(
          'limit-exceeded',
          'closed a connection that found no free slot. Raise maxConnections or maxLocalStreams',
        ),
      );
    }
  }

  #drop(pending: PendingSocket, error?: WeidaError): void {
    if (!this.#pendingSockets.delete(pending)) return;
    const { socket, rest, role } = pending;
    pending.cancelTimer();
    pending.stopWaiting?.();
    // A silent close would look as if we had taken the message. Only a stream in chunks can carry a
    // reset. Its first byte is 0, the type of a payload chunk.
    if (role === 'transfer' && rest[0] === 0 && socket.writable) {
      const code = error === undefined ? APPLICATION_CODE.shutdown : toApplicationCode(error);
      socket.write(encodePipeChunk({ type: 'reset', code }));
    }
    socket.destroy();
    if (error !== undefined) this.#settings.options.onError?.(error);
  }
}

/** Passes all bytes after the preamble to a stream. */
function feed(stream: SocketStream, { socket, rest }: PendingSocket): void {
  socket.on('data', (bytes: Buffer) => stream.push(bytes)).resume();
  stream.push(rest);
  if (socket.readableEnded) stream.pushEnd();
}

class ServerLink extends Link implements LocalGroup {
  readonly wrapsReports = true;
  readonly token = randomBytes(GROUP_TOKEN_BYTES);
  readonly credentials: LocalCredentials;
  readonly #control: PendingSocket;
  readonly #helloStream: SocketStream;
  readonly #parked = new Set<Socket>();
  readonly #waiting = new OpenQueue();
  /**
   * Whether a used reverse socket stays open until a burst of messages ends. Closing is slow, but
   * only one socket waits, since each keeps a file descriptor.
   */
  #hasDelayedClose = false;
  /** Once the client has sent a transfer, a half-close is a goodbye and not the end of HELLO. */
  #isUsed = false;

  constructor(control: PendingSocket, settings: Settings, identity: UnixPeer) {
    super(settings, identity);
    this.credentials = { user: identity.uid, pid: identity.pid };
    this.#control = control;
    this.#helloStream = new SocketStream(control.socket, 'control', settings);
  }

  get live(): boolean {
    return this.endReason === undefined;
  }

  get canOpen(): boolean {
    return this.live && this.#parked.size > 0;
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    const { socket } = this.#control;
    // The protocol has no goodbye, so a client that dies looks like one that leaves. Neither is an
    // error (OPEN-20).
    const onGone = (): void => this.end(new WeidaError('shutdown'));
    this.handler = handler;
    socket.write(this.token);
    // Our HELLO must have the framing of the client, so wait for its first bytes.
    this.#helloStream.onFirstBytes = (framing) => socket.write(toWire(framing, [hello], 'fin'));
    feed(this.#helloStream, this.#control);
    handler.onStream(this.#helloStream);
    onPeerGone(socket, () => this.#helloStream.framing === 'plain' && !this.#isUsed, onGone);
  }

  /** Takes a transfer connection that has a slot. */
  add(pending: PendingSocket): void {
    this.#isUsed = true;
    const stream = this.releaseSlotOnClose(
      new SocketStream(pending.socket, 'transfer', this.settings),
    );
    if (this.live) {
      feed(stream, pending);
      this.handler?.onStream(this.track(stream));
    } else {
      stream.cancel();
    }
  }

  /**
   * Takes a reverse connection that has a slot. Anything that the peer writes on it is discarded.
   */
  park(socket: Socket): void {
    this.#parked.add(socket);
    // `end` does not say whether the peer has closed the socket, or only stopped writing. An empty
    // write fails only in the first case.
    socket.on('end', () => {
      if (this.#parked.has(socket)) socket.write(NOTHING);
    });
    socket.on('close', () => {
      if (this.#parked.delete(socket)) this.slots.release();
    });
    socket.resume();
    if (socket.readableEnded) socket.write(NOTHING);
    this.#waiting.retry();
    if (this.live) this.handler?.onCapacity();
    else socket.destroy();
  }

  override tryOpen(): Stream | undefined {
    const [socket] = this.#parked;
    if (socket === undefined || !this.live) return undefined;
    this.#parked.delete(socket);
    const stream = this.releaseSlotOnClose(
      new SocketStream(socket, 'reverse', this.settings, this.#helloStream.framing),
    );
    if (!this.#hasDelayedClose) {
      stream.closeAfter = endOfBurst().then(() => {
        this.#hasDelayedClose = false;
      });
    }
    this.#hasDelayedClose = true;
    // The client sends nothing back, so the stream closes after our last write.
    stream.receiveEnd('fin');
    return this.track(stream);
  }

  open(cancellation?: Cancellation): Promise<Stream> {
    return this.#waiting.open(() => this.tryOpen(), cancellation);
  }

  protected disconnect(reason: WeidaError): void {
    this.#helloStream.disconnect(this.#parked, reason);
    this.#waiting.fail(reason);
  }
}
