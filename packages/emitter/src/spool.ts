// A transport that stores undelivered Events in a spool, which is a queue on disk. A drain delivers
// them from there.
import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { openSpool, type Spool, SpoolError, type SpoolOptions } from '@aepkit/spool';
import {
  after,
  backgroundTimers,
  defined,
  delay,
  groupAdjacent,
  ignoreErrors,
  serial,
  systemTimers,
  Wakeup,
  within,
} from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import { TransportError, transportErrorInfo } from './errors.js';
import { isDroppable } from './event-queue.js';
import { resolveTimes } from './options.js';
import type { Transport, TransportOptions, TransportPeer } from './transport.js';

/** Times of a spool transport, with their defaults. */
const TIMES = {
  /**
   * Time for the transport to deliver, in milliseconds. After it, the Events are written to the
   * spool. Default 2,000. Keep it below the timeout of `close`, so that undelivered Events are on
   * disk when the program ends.
   */
  directTimeoutMs: 2_000,
  /** First delay before a retry, in milliseconds. It doubles each time. Default 500. */
  minBackoffMs: 500,
  /** Longest delay before a retry, in milliseconds. Default 30,000. */
  maxBackoffMs: 30_000,
};

/**
 * Delay before the next attempt while another process delivers from the same folder, in
 * milliseconds.
 */
const BUSY_PAUSE_MS = 200;

/** Options of {@link spoolTransport}, with those of `@aepkit/spool`. */
export interface SpoolTransportOptions extends SpoolOptions, Partial<Readonly<typeof TIMES>> {
  /** Transport that delivers the Events. */
  readonly transport: Transport;
  /** Maximum number of Events in a delivery from the spool. Default 500. */
  readonly maxBatchEvents?: number;
  /** Maximum size of a delivery from the spool in bytes. Default 1 MiB. */
  readonly maxBatchBytes?: number;
  /** Receives the error of every failed delivery. Exceptions are ignored. */
  readonly onError?: (error: unknown) => void;
  /**
   * Receives the number of Events that were dropped because the spool was full. All of them are
   * `debug` or `info`. Exceptions are ignored.
   */
  readonly onDropped?: (events: number) => void;
  /**
   * Receives the number of spooled Events that were permanently rejected, plus any invalid lines.
   * Exceptions are ignored.
   */
  readonly onRejected?: (events: number, error: unknown) => void;
}

/**
 * Wraps a transport with a disk spool. If the transport cannot deliver, Events are written to the
 * spool until it is empty again, which preserves their order. Events left by an earlier process are
 * sent first. Several processes can share a folder.
 *
 * The emitter's `flush` and `close` also deliver the Events in the spool. If the spool is full,
 * `debug` and `info` Events are dropped, and others stay in the emitter's queue. `close` leaves the
 * spool on disk.
 *
 * Rejects with `SpoolError` if the folder is unusable.
 *
 * @example
 * const http = httpTransport({ url });
 * const transport = await spoolTransport({ path: '/var/lib/me/spool', transport: http });
 */
export async function spoolTransport(
  options: SpoolTransportOptions,
): Promise<Required<Omit<Transport, 'preview'>>> {
  const transport = new SpoolTransport(options, await openSpool(options));
  await transport.begin();
  return transport;
}

class SpoolTransport implements Required<Omit<Transport, 'preview'>> {
  readonly #options: SpoolTransportOptions & typeof TIMES;
  readonly #spool: Spool;
  readonly #closed = new AbortController();
  /** Wakes flushes after each delivery from the spool. */
  readonly #progress = new Wakeup();
  readonly #exclusive = serial();
  /** Whether new Events go to the spool. Then a drain is running or planned. */
  #hasBacklog = false;
  /** Number of Events in the spool, including those of other processes. */
  #waiting = 0;
  /** A call of the inner transport that has timed out and is still running. */
  #hanging: Promise<unknown> | undefined;
  #draining: Promise<void> | undefined;
  #cancelRetry: (() => void) | undefined;
  #failures = 0;
  /**
   * The last error with which the endpoint rejected an Event from the spool for good. `flush`
   * clears it at its start, and throws it at its end.
   */
  #rejection: unknown;

  constructor(options: SpoolTransportOptions, spool: Spool) {
    this.#options = { ...options, ...resolveTimes(options, TIMES) };
    this.#spool = spool;
  }

  /** Starts to deliver the Events of earlier processes. */
  async begin(): Promise<void> {
    await this.#count();
    if (this.#hasBacklog) void this.#drain();
  }

  attach(peer: TransportPeer): void {
    this.#options.transport.attach?.(peer);
  }

  send(batch: readonly WireEvent[], { signal }: TransportOptions): Promise<void> {
    return this.#exclusive(async () => {
      const accepted = this.#hasBacklog ? 0 : await this.#sendDirect(batch, signal);
      if (accepted === batch.length) return;
      if (!this.#hasBacklog) this.#drainLater();
      this.#hasBacklog = true;
      await this.#store(batch, accepted);
    });
  }

  /**
   * Waits until the spool is empty. Rejects if the inner transport fails, rejects an Event, still
   * hangs, or ends no delivery within `directTimeoutMs`.
   */
  async flush({ signal }: TransportOptions): Promise<void> {
    const isOver = (): boolean =>
      !this.#hasBacklog || signal.aborted || this.#closed.signal.aborted;
    this.#rejection = undefined;
    try {
      while (!isOver()) {
        if (this.#hanging !== undefined) throw tookTooLong();
        const progress = Promise.race([this.#drain(), this.#progress.wait()]);
        const hasMoved = await this.#endsInTime(progress, signal);
        if (!hasMoved && !isOver()) throw tookTooLong();
      }
      if (this.#rejection instanceof Error) throw this.#rejection;
    } finally {
      if (this.#hasBacklog) await this.#updateWaiting();
    }
  }

  /** If the spool is closed or unreadable, the last count stays. */
  async #updateWaiting(): Promise<void> {
    const stats = await this.#spool.stats().catch(() => undefined);
    if (stats !== undefined) this.#waiting = this.#hasBacklog ? stats.lines : 0;
  }

  pending(): number {
    // `#waiting` can be negative: a drain also subtracts Events that another process has added
    // since the last count.
    return Math.max(0, this.#waiting);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    this.#progress.wake();
    await Promise.allSettled([this.#draining]);
    await this.#exclusive(() => this.#spool.close());
    this.#cancelRetry?.();
    await this.#options.transport.close?.();
  }

  /**
   * Returns the number of Events that the inner transport has accepted. Rejects if the endpoint
   * rejects one for good.
   */
  async #sendDirect(batch: readonly WireEvent[], signal: AbortSignal): Promise<number> {
    // A transport gets one call at a time.
    if (this.#hanging !== undefined) return 0;
    const timeout = new AbortController();
    try {
      const sending = this.#options.transport.send(batch, {
        signal: AbortSignal.any([signal, this.#closed.signal, timeout.signal]),
      });
      if (await this.#endsInTime(sending)) return batch.length;
      // The call may still succeed. Its Events then arrive twice, because the spool sends them
      // again.
      this.#hanging = Promise.allSettled([sending]).then(() => {
        this.#hanging = undefined;
      });
      timeout.abort();
      throw tookTooLong();
    } catch (error) {
      const { retryable, accepted } = transportErrorInfo(error, batch.length);
      if (!retryable) throw error;
      ignoreErrors(() => this.#options.onError?.(error));
      return accepted;
    }
  }

  #endsInTime(task: Promise<void>, signal?: AbortSignal): Promise<boolean | undefined> {
    return within(
      systemTimers,
      this.#options.directTimeoutMs,
      task.then(() => true),
      signal,
    );
  }

  /**
   * Writes the Events from index `start` on to the spool. Rejects if there is no room for one that
   * must not be dropped.
   */
  async #store(batch: readonly WireEvent[], start: number): Promise<void> {
    let accepted = start;
    const all = batch
      .slice(start)
      .map((wire) => ({ text: wire.json, expendable: isDroppable(wire) }));
    // The spool reports how many lines it has stored, but not which. To know whether a missing line
    // was expendable, each append has lines of only one kind.
    for (const lines of groupAdjacent(all, (first, line) => first.expendable === line.expendable)) {
      const { stored, dropped } = await this.#spool.append(lines).catch((cause: unknown) => {
        const isTooLong = cause instanceof SpoolError && cause.code === 'line-too-long';
        throw new TransportError('cannot write to the spool', {
          retryable: !isTooLong,
          accepted,
          cause,
        });
      });
      // Lines without room that must not be dropped stay in the queue of the emitter. The spool
      // still counts them in `dropped`.
      const returned = lines[0].expendable ? 0 : lines.length - stored;
      this.#waiting += lines.length - dropped;
      accepted += lines.length - returned;
      if (dropped > returned) ignoreErrors(() => this.#options.onDropped?.(dropped - returned));
      if (returned > 0) {
        throw new TransportError(
          'the spool is full. Make the endpoint reachable, or raise the limits of the spool',
          { retryable: true, code: 'spool-full', accepted },
        );
      }
    }
  }

  /**
   * Takes the same lock as `send`, so that no Event is added between the count and the end of the
   * backlog.
   */
  #count(): Promise<void> {
    return this.#exclusive(async () => {
      this.#waiting = (await this.#spool.stats()).lines;
      this.#hasBacklog = this.#waiting > 0;
      if (!this.#hasBacklog) this.#failures = 0;
    });
  }

  /** Returns the running drain, or starts one. If it fails, the next one is planned. */
  #drain(): Promise<void> {
    if (this.#draining !== undefined) return this.#draining;
    this.#draining = this.#deliverAll().finally(() => {
      this.#draining = undefined;
    });
    this.#draining.catch((error: unknown) => {
      if (this.#closed.signal.aborted) return;
      ignoreErrors(() => this.#options.onError?.(error));
      this.#drainLater();
    });
    return this.#draining;
  }

  #drainLater(): void {
    const { minBackoffMs: minMs, maxBackoffMs: maxMs } = this.#options;
    const delayMs = backoffMs(this.#failures, { minMs, maxMs });
    this.#failures += 1;
    this.#cancelRetry?.();
    this.#cancelRetry = after(backgroundTimers, delayMs, () => void this.#drain());
  }

  async #deliverAll(): Promise<void> {
    const { signal } = this.#closed;
    const limits = defined({
      maxLines: this.#options.maxBatchEvents,
      maxBytes: this.#options.maxBatchBytes,
      signal,
    });
    while (this.#hasBacklog && !signal.aborted) {
      const { busy } = await this.#spool.drain((lines) => this.#deliver(lines), limits);
      if (busy) await delay(backgroundTimers, BUSY_PAUSE_MS, signal);
      else await this.#count();
    }
  }

  async #deliver(lines: readonly string[]): Promise<void> {
    const batch: WireEvent[] = [];
    for (const line of lines) {
      try {
        batch.push(parseEvent(line, { maxBytes: Infinity }));
      } catch (error) {
        ignoreErrors(() => this.#options.onRejected?.(1, error));
      }
    }
    await this.#hanging;
    await this.#sendSpooled(batch);
    this.#failures = 0;
    this.#waiting -= lines.length;
    this.#progress.wake();
  }

  /**
   * Rejects if the Events must stay in the spool. Skips Events that the endpoint rejects for good.
   * Otherwise later ones would never be sent.
   */
  async #sendSpooled(batch: readonly WireEvent[]): Promise<void> {
    try {
      if (batch.length > 0) {
        await this.#options.transport.send(batch, { signal: this.#closed.signal });
      }
    } catch (error) {
      const { retryable, accepted, index } = transportErrorInfo(error, batch.length);
      if (retryable) throw error;
      if (index === undefined) {
        // Send them separately to find the rejected one. A single Event always gets an index, so
        // this ends.
        for (const wire of batch.slice(accepted)) await this.#sendSpooled([wire]);
        return;
      }
      this.#rejection = error;
      ignoreErrors(() => this.#options.onRejected?.(1, error));
      await this.#sendSpooled(batch.toSpliced(index, 1).slice(accepted));
    }
  }
}

function tookTooLong(): TransportError {
  return new TransportError(
    'the transport took too long. Check the endpoint, or raise directTimeoutMs',
    { retryable: true, code: 'timeout' },
  );
}
