import { WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import { type Cancellation, Condition, Semaphore } from '../waiting.js';
import type { Stream } from './stream.js';

/** Time for open streams to finish after the link has ended, in milliseconds (weida §2.1). */
const GRACE_MS = 10_000;

/** The other process, as the kernel reports it. A link inside one process has none. */
export interface PeerIdentity {
  readonly uid: number;
  readonly gid: number;
  /** Only on Linux. Process ids are reused, so never base a permission on one. */
  readonly pid?: number | undefined;
}

/** A way to listen at one address, or to connect to it. */
export interface Transport {
  readonly settings: Settings;
  listen(onLink: (link: Link) => void): Promise<StopListening>;
  connect(): Promise<Link>;
}

/**
 * Frees the address of a server. Existing links finish their streams, but get no new ones. Call it
 * only once.
 */
export type StopListening = () => Promise<void> | undefined;

/** Events of a {@link Link}. */
export interface LinkHandler {
  onStream(stream: Stream): void;
  /** `canOpen` may have become true. */
  onCapacity(): void;
  onEnd(reason: WeidaError): void;
}

/**
 * A connection to one peer, which carries one stream for each message. Each transport has its own
 * subclass.
 */
export abstract class Link {
  readonly identity: PeerIdentity | undefined;
  /**
   * Whether a queue on the server can report to a client that its message was accepted or
   * processed: see `PushOptions.report`. A report needs its own stream. On a Unix socket, the
   * server can only send messages and replies (weida §2.1).
   */
  abstract readonly canServerReport: boolean;
  /** Why the link has ended. Its last streams may still be open. */
  endReason: WeidaError | undefined;
  readonly settings: Settings;
  /** Limits the open streams to `maxLocalStreams`. */
  readonly slots: Semaphore;
  protected handler: LinkHandler | undefined;
  readonly #streams = new Set<Stream>();
  readonly #changed = new Condition();

  constructor(settings: Settings, identity?: PeerIdentity) {
    this.settings = settings;
    this.identity = identity;
    this.slots = new Semaphore(settings.maxLocalStreams);
  }

  /** Whether `tryOpen` would succeed. `open` may succeed even if this is false. */
  abstract readonly canOpen: boolean;

  /**
   * Sends our HELLO, the frame that starts a connection. The HELLO of the other side arrives as a
   * stream.
   */
  abstract start(handler: LinkHandler, hello: Uint8Array): void;

  /** On a server: opens a stream to the client, if that needs no wait. */
  tryOpen?(): Stream | undefined;

  /** On a client: prepares for streams that the server opens. */
  expectStreams?(): Promise<void>;

  /** Opens a stream, and waits while `maxLocalStreams` are open. If it throws, nothing was sent. */
  async open(cancellation?: Cancellation): Promise<Stream> {
    // `wait` alone would work too, but costs a promise for each message.
    if (!this.slots.tryAcquire()) await this.slots.wait(cancellation);
    try {
      if (this.endReason !== undefined) throw this.endReason;
      const stream = await this.createStream();
      return this.track(this.releaseSlotOnClose(stream));
    } catch (error) {
      this.slots.release();
      throw error;
    }
  }

  /**
   * Closes when no stream is open or the time has passed. Resolves to false if it aborted a stream.
   */
  async drain(timeoutMs: number): Promise<boolean> {
    const isDone = await this.#changed.until(() => this.#streams.size === 0, timeoutMs);
    this.close(new WeidaError('shutdown'));
    return isDone;
  }

  /** Resolves when the link and all its streams have ended. */
  async closed(): Promise<void> {
    await this.#changed.until(() => this.endReason !== undefined && this.#streams.size === 0);
  }

  /** Ends the link and aborts its streams. */
  close(reason: WeidaError): void {
    this.end(reason);
    for (const stream of this.#streams) stream.abort(reason);
  }

  protected abstract createStream(): Promise<Stream> | Stream;
  /** Frees the resources of the link, except its streams. */
  protected abstract disconnect(reason: WeidaError): void;

  /** Ends the link. Open streams get some time to finish. */
  protected end(reason: WeidaError): void {
    if (this.endReason !== undefined) return;
    this.endReason = reason;
    this.disconnect(reason);
    this.handler?.onEnd(reason);
    this.#changed.notify();
    for (const stream of this.#streams) stream.abortAfter(GRACE_MS, () => reason);
  }

  /** Counts a stream as work in progress until it closes. */
  protected track(stream: Stream): Stream {
    this.#streams.add(stream);
    stream.onClose(() => {
      this.#streams.delete(stream);
      this.#changed.notify();
    });
    if (this.endReason !== undefined) stream.abort(this.endReason);
    return stream;
  }

  protected releaseSlotOnClose<S extends Stream>(stream: S): S {
    stream.onClose(() => this.slots.release());
    return stream;
  }
}
