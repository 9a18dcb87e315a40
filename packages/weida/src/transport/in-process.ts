import { applicationCodeOf, fromWire, ignoreError, WeidaError } from '../errors.js';
import { type Limits } from '../options.js';
import { Link, type LinkHandler, type Transport } from './link.js';
import { Stream } from './stream.js';

/** A server in this thread. */
interface Bus {
  readonly name: string;
  readonly limits: Limits;
  readonly onLink: (link: Link) => void;
  links: number;
}

/** The servers of this thread by name. */
const buses = new Map<string, Bus>();

/** Returns the transport for `weida+inproc://name`. It carries the same bytes as a socket, and also the codes of stops and closes. */
export function inProcessTransport(name: string): Transport {
  return {
    listen(limits, _options, onLink) {
      if (buses.has(name)) return Promise.reject(new WeidaError('unavailable', `a server already listens at weida+inproc://${name}. Choose another name`));
      buses.set(name, { name, limits, onLink, links: 0 });
      return Promise.resolve({ close: () => void buses.delete(name) });
    },
    connect(limits) {
      const bus = buses.get(name);
      if (bus === undefined) return Promise.reject(new WeidaError('unreachable'));
      if (bus.links >= bus.limits.maxConnections) return Promise.reject(new WeidaError('unreachable', 'the server is full. Raise its maxConnections'));
      const link = new MemoryLink(limits, bus);
      bus.links++;
      void link.other.closed().then(() => bus.links--);
      bus.onLink(link.other);
      return Promise.resolve(link);
    },
  };
}

class MemoryLink extends Link {
  readonly canServerReport = true;
  readonly other: MemoryLink;
  readonly #bus: Bus;
  /** Receives the HELLO of the other side. */
  readonly #control = new MemoryStream('control', Infinity);

  constructor(limits: Limits, bus: Bus, other?: MemoryLink) {
    super(limits);
    this.#bus = bus;
    this.other = other ?? new MemoryLink(bus.limits, bus, this);
  }

  get canOpen(): boolean {
    return this.endReason === undefined && this.slots.isFree;
  }

  start(handler: LinkHandler, greeting: Uint8Array): void {
    this.handler = handler;
    this.other.#control.connect(Infinity).write([greeting], true).catch(ignoreError);
    if (this.endReason === undefined) handler.onStream(this.#control);
    else handler.onEnd(this.endReason);
  }

  override tryOpen(): Stream | undefined {
    if (!this.canOpen || !this.slots.tryAcquire()) return undefined;
    return this.track(this.freeSlotAfter(this.#pair()));
  }

  protected createStream(): Stream {
    if (buses.get(this.#bus.name) !== this.#bus) throw new WeidaError('unreachable');
    return this.#pair();
  }

  protected disconnect(reason: WeidaError): void {
    this.#control.abort(reason);
    this.other.close(fromWire('application', applicationCodeOf(reason)));
  }

  #pair(): Stream {
    const theirs = new MemoryStream('transfer', this.other.limits.idleTimeoutMs);
    const ours = theirs.connect(this.limits.idleTimeoutMs);
    ours.onClose(() => queueMicrotask(() => this.handler?.onCapacity()));
    this.other.handler?.onStream(this.other.track(theirs));
    return ours;
  }

  override close(reason: WeidaError): void {
    if (this.endReason === undefined) super.close(reason);
  }
}

class MemoryStream extends Stream {
  #other: MemoryStream = this;

  /** Creates the opposite end. */
  connect(idleTimeoutMs: number): MemoryStream {
    this.#other = new MemoryStream('reply', idleTimeoutMs);
    this.#other.#other = this;
    return this.#other;
  }

  protected send(parts: readonly Uint8Array[], isLast: boolean): boolean {
    // A copy, because the sender may reuse its memory.
    const bytes = Buffer.concat(parts);
    const hasSpace = this.#other.receive(bytes, bytes.length);
    if (isLast) this.#other.receiveEnd('fin');
    return hasSpace || isLast;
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
    this.#other.receiveEnd(this.failure ?? 'connection-lost');
  }
}
