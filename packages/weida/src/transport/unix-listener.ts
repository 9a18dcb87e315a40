import { randomBytes } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';

import { after, checkInteger, systemTimers } from '@aepkit/envelope/internal';
import { APPLICATION_CODE, belongsToGroup, encodePipeChunk, GROUP_TOKEN_BYTES, type LocalCredentials, type LocalGroup, type LocalPreamble, LocalPreambleReader } from '@aepkit/weida-codec';

import { applicationCodeOf, toWeidaError, WeidaError } from '../errors.js';
import { type Limits } from '../options.js';
import { Semaphore } from '../waiting.js';
import { type Identify, loadIdentify } from './credentials.js';
import { Link, type LinkHandler, type Listener, type PeerIdentity, type TransportOptions } from './link.js';
import { endOfBurst } from './pauses.js';
import { bindSocketFile } from './socket-file.js';
import { NOTHING, SocketStream, toWire } from './socket-stream.js';
import { type Stream } from './stream.js';

/** For each allowed peer, this many sockets can wait for their preamble or for a free place. */
const WAITING_PER_CONNECTION = 4;
const MIN_WAITING = 256;

/** Listens at a Unix socket, and groups its connections into one link per peer (weida §2.1). */
export async function listenUnix(path: string, limits: Limits, options: TransportOptions, onLink: (link: Link) => void): Promise<Listener> {
  const mode = checkInteger('socketMode', options.socketMode ?? 0o600, 0, 0o777);
  const acceptor = new Acceptor(await loadIdentify(), limits, options, onLink);
  const server = createServer({ allowHalfOpen: true, highWaterMark: 1 }, (socket) => acceptor.accept(socket));
  const removeFile = await bindSocketFile(server, path, mode);
  server.on('error', (cause) => options.onError?.(new WeidaError('limit-exceeded', `cannot accept a connection: ${cause.message}. Raise ulimit -n`, { cause })));
  return {
    async close() {
      removeFile();
      await acceptor.finish();
      server.close();
    },
  };
}

/** A socket that does not belong to a link yet. */
interface Newcomer {
  readonly socket: Socket;
  readonly cancelTimer: () => void;
  /** Bytes that came with the preamble. */
  rest: Uint8Array;
  role?: LocalPreamble['role'];
  /** Set while it waits for a free place. */
  stopWaiting?: () => void;
}

/** The first six bytes of a token find its group. The whole token is then compared in constant time. */
const groupKey = (token: Uint8Array): number => token.reduce((key, byte, index) => (index < 6 ? key * 256 + byte : key), 0);

class Acceptor {
  readonly #identify: Identify;
  readonly #limits: Limits;
  readonly #options: TransportOptions;
  readonly #onLink: (link: Link) => void;
  readonly #places: Semaphore;
  readonly #links = new Map<number, AcceptedLink>();
  /** Oldest first. */
  readonly #newcomers = new Set<Newcomer>();
  #accepted = 0;

  constructor(identify: Identify, limits: Limits, options: TransportOptions, onLink: (link: Link) => void) {
    this.#identify = identify;
    this.#limits = limits;
    this.#options = options;
    this.#onLink = onLink;
    this.#places = new Semaphore(limits.maxConnections);
  }

  accept(socket: Socket): void {
    this.#accepted++;
    // Drop the oldest, so that silent connections cannot lock out a peer that speaks promptly.
    if (this.#newcomers.size >= Math.max(MIN_WAITING, this.#limits.maxConnections * WAITING_PER_CONNECTION)) {
      const [oldest] = this.#newcomers;
      if (oldest !== undefined) this.#drop(oldest, new WeidaError('limit-exceeded', 'closed a connection because too many are waiting. Check the clients, or raise maxConnections'));
    }
    const newcomer: Newcomer = { socket, rest: NOTHING, cancelTimer: after(systemTimers, this.#limits.helloTimeoutMs, () => this.#expire(newcomer)) };
    const reader = new LocalPreambleReader();
    const onData = (bytes: Buffer): void => {
      try {
        const result = reader.push(bytes);
        if (result === undefined) return;
        socket.off('data', onData).off('end', onGone);
        newcomer.rest = result.rest;
        newcomer.role = result.preamble.role;
        this.#route(newcomer, result.preamble);
      } catch (error) {
        this.#drop(newcomer, toWeidaError(error));
      }
    };
    const onGone = (): void => this.#drop(newcomer);
    this.#newcomers.add(newcomer);
    socket.on('data', onData).on('end', onGone).on('error', onGone);
  }

  /** Takes the connections that the kernel has queued, because their senders consider them delivered. Then drops all that still wait. */
  async finish(): Promise<void> {
    for (let seen = -1; seen !== this.#accepted; ) {
      seen = this.#accepted;
      // One tick accepts a connection, and the next one reads it.
      await setImmediate();
      await setImmediate();
    }
    for (const newcomer of this.#newcomers) this.#drop(newcomer);
  }

  #route(newcomer: Newcomer, preamble: LocalPreamble): void {
    const identity = this.#identify(newcomer.socket);
    if (identity === undefined) throw new WeidaError('rejected', 'closed a connection because the kernel did not identify its process');
    if (preamble.role === 'control') {
      this.#admit(newcomer, this.#places, () => this.#addLink(newcomer, identity));
      return;
    }
    const link = this.#links.get(groupKey(preamble.token));
    if (link === undefined || !belongsToGroup(preamble.token, { user: identity.uid, pid: identity.pid }, link)) {
      // A subscriber that has just left may have parked this connection. Nothing is lost then.
      const isHarmless = link === undefined && preamble.role === 'reverse';
      this.#drop(newcomer, isHarmless ? undefined : new WeidaError('rejected', `closed a connection of user ${identity.uid}: its token has expired or belongs to another process`));
    } else this.#admit(newcomer, link.slots, () => (preamble.role === 'transfer' ? link.add(newcomer) : link.park(newcomer.socket)));
  }

  /** Calls back when there is a free place. Until then, the socket is not read. */
  #admit(newcomer: Newcomer, places: Semaphore, callback: () => void): void {
    if (!places.isFree) newcomer.socket.pause();
    newcomer.stopWaiting = places.acquire(() => {
      this.#newcomers.delete(newcomer);
      newcomer.cancelTimer();
      if (newcomer.stopWaiting === undefined) callback();
      // Not directly after a wait: thousands of streams that close immediately would overflow the stack.
      else queueMicrotask(callback);
    });
  }

  #addLink(newcomer: Newcomer, identity: PeerIdentity): void {
    // Nothing may be read before the link has started.
    newcomer.socket.pause();
    const link = new AcceptedLink(newcomer, this.#limits, identity);
    this.#links.set(groupKey(link.token), link);
    void link.closed().then(() => {
      this.#links.delete(groupKey(link.token));
      this.#places.release();
    });
    this.#onLink(link);
  }

  #expire(newcomer: Newcomer): void {
    if (newcomer.stopWaiting === undefined) this.#drop(newcomer, new WeidaError('negotiation-failed', 'closed a connection that sent no preamble within helloTimeoutMs'));
    else this.#drop(newcomer, new WeidaError('limit-exceeded', 'closed a connection that found no free place. Raise maxConnections or maxLocalStreams'));
  }

  #drop(newcomer: Newcomer, error?: WeidaError): void {
    if (!this.#newcomers.delete(newcomer)) return;
    const { socket, rest, role } = newcomer;
    newcomer.cancelTimer();
    newcomer.stopWaiting?.();
    // A silent close would look as if we had taken the transfer.
    if (role === 'transfer' && rest[0] === 0 && socket.writable) {
      socket.write(encodePipeChunk({ type: 'reset', code: error ? applicationCodeOf(error) : APPLICATION_CODE.shutdown }));
    }
    socket.destroy();
    if (error !== undefined) this.#options.onError?.(error);
  }
}

/** Passes all bytes after the preamble to a stream. */
function feed(stream: SocketStream, { socket, rest }: Newcomer): void {
  socket.on('data', (bytes: Buffer) => stream.push(bytes)).resume();
  stream.push(rest);
  if (socket.readableEnded) stream.pushEnd();
}

class AcceptedLink extends Link implements LocalGroup {
  readonly canServerReport = false;
  readonly token = randomBytes(GROUP_TOKEN_BYTES);
  readonly credentials: LocalCredentials;
  readonly #control: Newcomer;
  readonly #greeting: SocketStream;
  readonly #parked = new Set<Socket>();
  /** Whether a used connection waits for the end of a burst. Only one does, because it keeps a file descriptor. */
  #hasDelayedClose = false;

  constructor(control: Newcomer, limits: Limits, identity: PeerIdentity) {
    super(limits, identity);
    this.credentials = { user: identity.uid, pid: identity.pid };
    this.#control = control;
    this.#greeting = new SocketStream(control.socket, 'control', limits);
  }

  get live(): boolean {
    return this.endReason === undefined;
  }

  get canOpen(): boolean {
    return this.live && this.#parked.size > 0;
  }

  start(handler: LinkHandler, greeting: Uint8Array): void {
    const { socket } = this.#control;
    const onGone = (): void => this.end(new WeidaError('shutdown'));
    this.handler = handler;
    socket.on('end', onGone).on('error', onGone).write(this.token);
    // Our HELLO must have the form that the peer uses.
    this.#greeting.onFirstBytes = (framing) => socket.write(toWire(framing, [greeting], true));
    feed(this.#greeting, this.#control);
    handler.onStream(this.#greeting);
    if (socket.readableEnded) onGone();
  }

  /** Takes a transfer connection that has a slot. */
  add(newcomer: Newcomer): void {
    const stream = this.freeSlotAfter(new SocketStream(newcomer.socket, 'transfer', this.limits));
    if (this.live) {
      feed(stream, newcomer);
      this.handler?.onStream(this.track(stream));
    } else stream.cancel();
  }

  /** Takes a reverse connection that has a slot. Anything that the peer writes on it is discarded. */
  park(socket: Socket): void {
    this.#parked.add(socket);
    // An empty write fails if the peer has closed, and not only ended its direction.
    socket.on('end', () => this.#parked.has(socket) && socket.write(NOTHING)).resume();
    socket.on('close', () => this.#parked.delete(socket) && this.slots.release());
    if (socket.readableEnded) socket.write(NOTHING);
    if (this.live) this.handler?.onCapacity();
    else socket.destroy();
  }

  override tryOpen(): Stream | undefined {
    const [socket] = this.#parked;
    if (socket === undefined || !this.live) return undefined;
    this.#parked.delete(socket);
    const stream = this.freeSlotAfter(new SocketStream(socket, 'reverse', this.limits, this.#greeting.framing));
    if (!this.#hasDelayedClose) stream.closeAfter = endOfBurst().then(() => (this.#hasDelayedClose = false));
    this.#hasDelayedClose = true;
    stream.endReading();
    return this.track(stream);
  }

  protected createStream(): never {
    throw new WeidaError('unsupported', 'a server can only use parked connections');
  }

  protected disconnect(reason: WeidaError): void {
    for (const socket of [this.#control.socket, ...this.#parked]) socket.destroy();
    this.#greeting.abort(reason);
  }
}
