import { fromWire, ignoreError, toApplicationCode, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import type { Cancellation } from '../waiting.js';
import { Link, type LinkHandler, type StopListening } from './link.js';
import { type Next, Stream } from './stream.js';

/** A server in this thread. */
interface MemoryServer {
  readonly name: string;
  readonly settings: Settings;
  readonly onLink: (link: Link) => void;
  /** Number of connected clients. */
  links: number;
}

/** The servers of this thread by name. */
const servers = new Map<string, MemoryServer>();

/**
 * Listens at `weida+inproc://name`. This transport carries the same bytes as a socket, and also the
 * reason for each abort.
 */
export function listenInProcess(
  name: string,
  settings: Settings,
  onLink: (link: Link) => void,
): StopListening {
  if (servers.has(name)) {
    throw new WeidaError(
      'unavailable',
      `a server already listens at weida+inproc://${name}. Choose another name`,
    );
  }
  servers.set(name, { name, settings, onLink, links: 0 });
  return () => void servers.delete(name);
}

/** Connects to `weida+inproc://name`. */
export function connectInProcess(name: string, settings: Settings): Promise<Link> {
  const server = servers.get(name);
  if (server === undefined) return Promise.reject(new WeidaError('unreachable'));
  // `dialer.ts` tries again after `unreachable`, so the client waits for a free place, unless
  // `reconnect` is off.
  if (server.links >= server.settings.maxConnections) {
    return Promise.reject(
      new WeidaError('unreachable', 'the server is full. Raise its maxConnections'),
    );
  }
  const link = new MemoryLink(settings, server);
  server.links++;
  void link.other.closed().then(() => server.links--);
  server.onLink(link.other);
  return Promise.resolve(link);
}

/** One end of a connection. The end of the client creates the `other` one for the server. */
class MemoryLink extends Link {
  readonly wrapsReports = false;
  readonly other: MemoryLink;
  readonly #server: MemoryServer;
  /** Receives the HELLO of the other side. */
  readonly #control = new MemoryStream('control', Infinity);

  constructor(settings: Settings, server: MemoryServer, other?: MemoryLink) {
    super(settings);
    this.#server = server;
    this.other = other ?? new MemoryLink(server.settings, server, this);
  }

  get canOpen(): boolean {
    return this.endReason === undefined && this.slots.isFree;
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    this.handler = handler;
    // Each side only reads its own `#control`. So we write our HELLO into the opposite end of the
    // other side's `#control`.
    this.other.#control.createOpposite(Infinity).write([hello], 'fin').catch(ignoreError);
    if (this.endReason === undefined) handler.onStream(this.#control);
    else handler.onEnd(this.endReason);
  }

  override tryOpen(): Stream | undefined {
    if (!this.canOpen || !this.slots.tryAcquire()) return undefined;
    return this.track(this.releaseSlotOnClose(this.#createPair()));
  }

  open(cancellation?: Cancellation): Promise<Stream> {
    return this.openInSlot(() => {
      // A server that has stopped listening rejects new streams, as with a socket whose file is
      // gone.
      if (servers.get(this.#server.name) !== this.#server) throw new WeidaError('unreachable');
      return this.#createPair();
    }, cancellation);
  }

  protected disconnect(reason: WeidaError): void {
    this.#control.abort(reason);
    if (this.other.endReason === undefined) {
      this.other.close(fromWire('application', toApplicationCode(reason)));
    }
  }

  /** Creates a stream. Passes one end to the other side, and returns ours. */
  #createPair(): Stream {
    const theirs = new MemoryStream('transfer', this.other.settings.idleTimeoutMs);
    const ours = theirs.createOpposite(this.settings.idleTimeoutMs);
    ours.onClose(() => queueMicrotask(() => this.handler?.onCapacity()));
    this.other.handler?.onStream(this.other.track(theirs));
    return ours;
  }
}

/** One end of a stream. It passes everything directly to the opposite end. */
class MemoryStream extends Stream {
  /** `this` is a placeholder until `createOpposite` pairs two ends. */
  #other: MemoryStream = this;

  createOpposite(idleTimeoutMs: number): MemoryStream {
    this.#other = new MemoryStream('reply', idleTimeoutMs);
    this.#other.#other = this;
    return this.#other;
  }

  /**
   * `fin` marks the last write. If this returns false, the writer waits until `resume` of the other
   * end calls `flushed`.
   */
  protected send(parts: readonly Uint8Array[], next: Next): boolean {
    // A copy, because the sender may reuse its memory.
    const bytes = Buffer.concat(parts);
    const hasSpace = this.#other.receive(bytes, bytes.length);
    if (next === 'fin') this.#other.receiveEnd('fin');
    // Nothing follows the last write, so it need not wait for the reader.
    return hasSpace || next === 'fin';
  }

  protected sendReset(code: number): void {
    this.#other.receiveEnd(fromWire('application', code));
  }

  protected override sendStop(code: number): void {
    this.#other.fail(fromWire('application', code));
  }

  protected resume(): void {
    this.#other.flushed();
  }

  protected release(): void {
    if (this.failure !== undefined) this.#other.fail(this.failure);
    // Only the first end counts, so this does nothing after a regular one.
    this.#other.receiveEnd(this.failure ?? 'connection-lost');
  }
}
