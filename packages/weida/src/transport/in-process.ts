import { fromWire, noop, toApplicationCode, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import type { Cancellation } from '../waiting.js';
import { Link, type LinkHandler, type StopListening } from './link.js';
import { type Next, Stream } from './stream.js';

interface MemoryServer {
  readonly name: string;
  readonly settings: Settings;
  readonly onLink: (link: Link) => void;
  /** Number of connected clients. */
  links: number;
}

/** This thread's servers, by name. */
const servers = new Map<string, MemoryServer>();

/**
 * Listens at `weida+inproc://name`. Unlike a socket, this transport conveys every abort's reason.
 */
export function listenInProcess(
  name: string,
  settings: Settings,
  onLink: (link: Link) => void,
): StopListening {
  if (servers.has(name)) {
    throw new WeidaError(
      'unavailable',
      `a server is already listening at weida+inproc://${name}. Choose another name`,
    );
  }
  servers.set(name, { name, settings, onLink, links: 0 });
  return () => void servers.delete(name);
}

/** Connects to `weida+inproc://name`. */
export function connectInProcess(name: string, settings: Settings): Promise<Link> {
  const server = servers.get(name);
  if (server === undefined) return Promise.reject(new WeidaError('unreachable'));
  // The dialer retries on `unreachable`, so the client waits for a slot unless `reconnect` is off.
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

/** One end of a connection. The client's end creates the server's. */
class MemoryLink extends Link {
  readonly other: MemoryLink;
  /** Nothing is ever in transit. */
  protected override readonly graceMs: number = 0;
  readonly #server: MemoryServer;
  /** Receives the peer's HELLO. */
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
    // Each side reads its own `#control`, so write our HELLO into the peer's.
    this.other.#control.createOpposite(Infinity).write([hello], 'fin').catch(noop);
    if (this.endReason === undefined) handler.onStream(this.#control);
    else handler.onEnd(this.endReason);
  }

  override tryOpen(): Stream | undefined {
    if (!this.canOpen || !this.slots.tryAcquire()) return undefined;
    return this.track(this.releaseSlotOnClose(this.#createPair()));
  }

  open(cancellation?: Cancellation): Promise<Stream> {
    return this.openInSlot(() => {
      // Like a socket whose file was removed, a server that stopped listening refuses new streams.
      if (servers.get(this.#server.name) !== this.#server) throw new WeidaError('unreachable');
      return this.#createPair();
    }, cancellation);
  }

  protected disconnect(reason: WeidaError): void {
    this.#control.abort(reason);
    this.other.end(fromWire('application', toApplicationCode(reason)));
  }

  /** Creates a stream, hands one end to the peer and returns the other. */
  #createPair(): Stream {
    const remoteEnd = new MemoryStream('transfer', this.other.settings.idleTimeoutMs);
    const localEnd = remoteEnd.createOpposite(this.settings.idleTimeoutMs);
    localEnd.onClose(() => queueMicrotask(() => this.handler?.onCapacity()));
    this.other.handler?.onStream(this.other.track(remoteEnd));
    return localEnd;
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

  /** If this returns false, the writer waits until the reader's `resume` calls `flushed`. */
  protected send(parts: readonly Uint8Array[], next: Next): boolean {
    // Copy, because the sender may reuse its buffers.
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
    // A no-op if the stream already ended cleanly.
    this.#other.receiveEnd(this.failure ?? 'connection-lost');
  }
}
