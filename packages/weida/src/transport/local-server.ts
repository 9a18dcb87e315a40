// Sockets and pipes aren't multiplexed, so each client opens a group of them, tied together by a
// secret token (weida §2.1). local-client.ts describes their roles.
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';

import { APPLICATION_CODE } from '@aepkit/weida-codec';
import {
  decodeLocalPreamble,
  encodePipeChunk,
  GROUP_TOKEN_BYTES,
  type LocalPreamble,
} from '@aepkit/weida-codec/local';

import { toApplicationCode, toWeidaError, WeidaError } from '../errors.js';
import { LinkedList, type ListNode } from '../linked-list.js';
import type { Settings } from '../options.js';
import { type Cancellation, peerTimeout, Semaphore } from '../waiting.js';
import { reportError } from '../warnings.js';
import { Link, type LinkHandler, type LocalPeer } from './link.js';
import { belongsToGroup, type LocalCredentials, type LocalGroup } from './local-group.js';
import { OpenQueue } from './open-queue.js';
import { endOfBurst } from './pacing.js';
import { ReservedSlots } from './reserved-slots.js';
import { EMPTY, onPeerGone, SocketStream, toWire } from './socket-stream.js';
import type { Stream } from './stream.js';
import type { Identify } from './system-calls.js';

/** How many sockets may be waiting for their preamble or a slot, per allowed connection. */
const PENDING_PER_CONNECTION = 4;
const MIN_PENDING = 256;

/** What a server needs from Unix sockets or Windows pipes. */
interface LocalListener {
  readonly identify: Identify;
  /** Resolves once the connections that have sent something by now were accepted and read. */
  readonly readBacklog: () => Promise<void>;
  /** Set if the transport has only this framing. Otherwise, each stream's first byte tells. */
  readonly framing?: 'chunks';
}

/** A socket that does not belong to a link yet. */
interface PendingSocket {
  readonly socket: Socket;
  readonly cancelTimer: () => void;
  /** Unconsumed bytes: an incomplete preamble, or whatever followed it. */
  rest: Uint8Array;
  role?: LocalPreamble['role'];
  /** Set while it waits for a free slot. */
  stopWaiting?: () => void;
}

type PendingNode = ListNode<PendingSocket>;

/** Groups are looked up by a token's first six bytes, then compared in full in constant time. */
const groupKey = (token: Uint8Array): number => Buffer.from(token).readUIntBE(0, 6);

const credentialsOf = (peer: LocalPeer): LocalCredentials => ({
  user: peer.sid ?? peer.uid,
  pid: peer.pid,
});

/** Reads the preamble of each new socket, checks its sender, and passes it to its link. */
export class Acceptor {
  readonly #listener: LocalListener;
  readonly #settings: Settings;
  readonly #onLink: (link: Link) => void;
  /** Limits the links to `maxConnections`. */
  readonly #slots: Semaphore;
  readonly #links = new Map<number, ServerLink>();
  /** Oldest first. */
  readonly #pendingSockets = new LinkedList<PendingSocket>();

  constructor(listener: LocalListener, settings: Settings, onLink: (link: Link) => void) {
    this.#listener = listener;
    this.#settings = settings;
    this.#onLink = onLink;
    this.#slots = new Semaphore(settings.maxConnections);
  }

  accept(socket: Socket): void {
    this.#makeRoom();

    const pending: PendingSocket = {
      socket,
      rest: EMPTY,
      cancelTimer: peerTimeout(this.#settings.helloTimeoutMs, () => this.#expire(node)),
    };
    const node = this.#pendingSockets.push(pending);
    const onData = (bytes: Buffer): void => {
      try {
        pending.rest = pending.rest.length === 0 ? bytes : Buffer.concat([pending.rest, bytes]);
        const result = decodeLocalPreamble(pending.rest);
        if (result === undefined) return;
        socket.off('data', onData).off('end', onGone);
        pending.rest = result.rest;
        pending.role = result.preamble.role;
        this.#route(node, result.preamble);
      } catch (error) {
        this.#drop(node, toWeidaError(error));
      }
    };
    const onGone = (): void => this.#drop(node);
    socket.on('data', onData).on('end', onGone).on('error', onGone);
  }

  /** Reads the backlog, and drops the pending sockets that carry no message. */
  async finish(): Promise<void> {
    await this.#listener.readBacklog();
    for (const node of this.#pendingSockets.nodes()) {
      if (node.item.role !== 'transfer') this.#drop(node);
    }
  }

  /** Evicts the oldest pending socket, so that idle ones can't lock out a responsive peer. */
  #makeRoom(): void {
    const max = Math.max(MIN_PENDING, this.#settings.maxConnections * PENDING_PER_CONNECTION);
    if (this.#pendingSockets.size < max) return;

    const oldest = this.#pendingSockets.first;
    const message =
      'closed a connection because too many are waiting. Check the clients, or raise maxConnections';
    if (oldest !== undefined) this.#drop(oldest, new WeidaError('limit-exceeded', message));
  }

  #route(node: PendingNode, preamble: LocalPreamble): void {
    const pending = node.item;
    const identity = this.#listener.identify(pending.socket);
    if (identity === undefined) {
      throw new WeidaError(
        'rejected',
        'closed a connection because the kernel did not identify its process',
      );
    }
    if (preamble.role === 'control') {
      this.#admit(node, this.#slots, () => this.#addLink(pending, identity));
      return;
    }

    const link = this.#links.get(groupKey(preamble.token));
    const credentials = credentialsOf(identity);
    if (link !== undefined && belongsToGroup(preamble.token, credentials, link)) {
      if (preamble.role === 'transfer') {
        // Its sender may already consider it delivered, so only `#makeRoom` limits its wait.
        pending.cancelTimer();
        this.#admit(node, link.slots, () => link.add(pending));
      } else {
        this.#admit(node, link.reverseSlots, () => link.park(pending.socket));
      }
    } else if (link === undefined && preamble.role === 'reverse') {
      // Probably parked by a subscriber that just left, so nothing is lost.
      this.#drop(node);
    } else {
      const message = `closed a connection of user ${credentials.user}: its token has expired or belongs to another process`;
      this.#drop(node, new WeidaError('rejected', message));
    }
  }

  /** Calls back when there is a free slot. Until then, the socket is not read. */
  #admit(node: PendingNode, slots: Semaphore | ReservedSlots, callback: () => void): void {
    const pending = node.item;
    if (!slots.isFree) pending.socket.pause();
    pending.stopWaiting = slots.acquire(() => {
      this.#pendingSockets.delete(node);
      pending.cancelTimer();
      // If a slot was free, `acquire` has not returned yet.
      if (pending.stopWaiting === undefined) callback();
      // Another stream just released the slot. Calling back directly would overflow the stack if
      // thousands of streams closed immediately.
      else queueMicrotask(callback);
    });
  }

  #addLink(pending: PendingSocket, identity: LocalPeer): void {
    // Nothing may be read before the link has started.
    pending.socket.pause();
    const link = new ServerLink(pending, this.#settings, identity, this.#listener);
    this.#links.set(groupKey(link.token), link);
    void link.closed().then(() => {
      this.#links.delete(groupKey(link.token));
      this.#slots.release();
    });
    this.#onLink(link);
  }

  #expire(node: PendingNode): void {
    if (node.item.stopWaiting === undefined) {
      this.#drop(
        node,
        new WeidaError(
          'negotiation-failed',
          'closed a client that sent no preamble within helloTimeoutMs. Check that it speaks weida',
        ),
      );
    } else {
      this.#drop(
        node,
        new WeidaError(
          'limit-exceeded',
          'closed a connection that timed out waiting for a slot. Raise maxConnections or maxLocalStreams',
        ),
      );
    }
  }

  #drop(node: PendingNode, error?: WeidaError): void {
    if (!this.#pendingSockets.delete(node)) return;
    const pending = node.item;
    const { socket, rest, role = 'transfer' } = pending;
    pending.cancelTimer();
    pending.stopWaiting?.();
    // A silent close would look like success, so reset whatever may be a transfer in chunks.
    const isChunked = this.#listener.framing === 'chunks' || rest[0] === 0;
    if (role === 'transfer' && isChunked && socket.writable) {
      const code = error === undefined ? APPLICATION_CODE.shutdown : toApplicationCode(error);
      socket.write(encodePipeChunk({ type: 'reset', code }));
    }
    socket.destroy();
    if (error !== undefined) this.#settings.options.onError?.(error);
  }
}

/** Passes all bytes after the preamble to a stream. */
function pipeToStream(stream: SocketStream, pending: PendingSocket): void {
  const { socket, rest } = pending;
  // Node.js keeps a closed socket, and all that its listeners reach, until a full collection.
  pending.rest = EMPTY;
  socket.on('data', (bytes: Buffer) => stream.push(bytes)).resume();
  stream.push(rest);
  if (socket.readableEnded) stream.pushEnd();
}

class ServerLink extends Link implements LocalGroup {
  readonly token = randomBytes(GROUP_TOKEN_BYTES);
  readonly credentials: LocalCredentials;
  live = true;
  readonly reverseSlots = new ReservedSlots(this.slots, this.settings.maxParkedReverse);
  readonly #control: PendingSocket;
  readonly #listener: LocalListener;
  readonly #helloStream: SocketStream;
  readonly #parked = new LinkedList<Socket>();
  readonly #openQueue = new OpenQueue();
  /**
   * Whether a used reverse socket is being kept open until the burst ends. Closing is slow, but
   * each deferred close holds a file descriptor, so we allow only one.
   */
  #hasDelayedClose = false;
  /**
   * After the client's first transfer, a half-close means a disconnect rather than the end of
   * HELLO.
   */
  #hasTransfers = false;

  constructor(
    control: PendingSocket,
    settings: Settings,
    identity: LocalPeer,
    listener: LocalListener,
  ) {
    super(settings, identity);
    this.#listener = listener;
    this.credentials = credentialsOf(identity);
    this.#control = control;
    this.#helloStream = new SocketStream(control.socket, 'control', settings, listener.framing);
  }

  get canOpen(): boolean {
    return this.live && this.#parked.size > 0;
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    const { socket } = this.#control;
    const onGone = (): void => void this.#endAfterLastTransfers();
    this.handler = handler;
    socket.write(this.token);
    // Our HELLO must match the client's framing, so wait for its first bytes.
    this.#helloStream.onFirstBytes = (framing) => socket.write(toWire(framing, [hello], 'fin'));
    pipeToStream(this.#helloStream, this.#control);
    handler.onStream(this.#helloStream);
    onPeerGone(socket, () => this.#helloStream.framing === 'plain' && !this.#hasTransfers, onGone);
  }

  /**
   * A client may leave as soon as the kernel has its messages, and we may see it leave before we
   * see those (NOTE-20).
   */
  async #endAfterLastTransfers(): Promise<void> {
    // The protocol has no goodbye, so a client that dies looks like one that leaves. Neither is an
    // error.
    const reason = new WeidaError('shutdown');
    await this.#listener.readBacklog();
    this.disconnect(reason);
    this.startGrace(reason);
    // Queue behind the transfers that are waiting for a slot.
    await this.slots.wait();
    this.slots.release();
    this.end(reason);
  }

  /** Adopts a transfer connection that already holds a slot. */
  add(pending: PendingSocket): void {
    this.#hasTransfers = true;
    const stream = this.releaseSlotOnClose(
      new SocketStream(pending.socket, 'transfer', this.settings, this.#listener.framing),
    );
    if (this.endReason === undefined) {
      pipeToStream(stream, pending);
      this.handler?.onStream(this.track(stream));
    } else {
      // Not `CANCELED`, which the sender of a one-way transfer takes for success (NOTE-29).
      stream.reset(APPLICATION_CODE.shutdown);
      stream.abort('shutdown');
      const message =
        'dropped a message because its connection was closed while it waited for a slot. Read faster, or drain for longer';
      reportError(this.settings, 'no slot was free', new WeidaError('connection-lost', message));
    }
  }

  /**
   * Parks a reverse connection that already holds a slot. Anything the peer writes is discarded.
   */
  park(socket: Socket): void {
    const node = this.#parked.push(socket);
    // `end` fires for both a close and a half-close, but an empty write only fails after a close.
    socket.on('end', () => {
      if (node.isLinked) socket.write(EMPTY);
    });
    socket.on('close', () => {
      if (this.#parked.delete(node)) this.reverseSlots.release();
    });
    socket.resume();
    if (socket.readableEnded) socket.write(EMPTY);
    this.#openQueue.retry();
    if (this.live) this.handler?.onCapacity();
    else socket.destroy();
  }

  override tryOpen(): Stream | undefined {
    const socket = this.live ? this.#parked.shift() : undefined;
    if (socket === undefined) return undefined;
    const stream = new SocketStream(socket, 'reverse', this.settings, this.#helloStream.framing);
    stream.onClose(() => this.reverseSlots.release());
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
    return this.#openQueue.open(() => this.tryOpen(), cancellation);
  }

  protected disconnect(reason: WeidaError): void {
    this.live = false;
    for (const socket of [this.#control.socket, ...this.#parked]) socket.destroy();
    this.#helloStream.abort(reason);
    this.#openQueue.fail(reason);
  }
}
