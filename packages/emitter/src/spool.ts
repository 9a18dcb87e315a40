import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { backgroundTimers, backoffMs, delay, ignoreErrors, serial, systemTimers, type Timers, Wakeup, within } from '@aepkit/envelope/internal';
import { openSpool, type Spool, SpoolError, type SpoolLine, type SpoolOptions } from '@aepkit/spool';

import { TransportError, transportErrorInfo } from './errors.js';
import { priorityOf } from './event-queue.js';
import { milliseconds } from './options.js';
import type { Transport, TransportOptions, TransportPeer } from './transport.js';

/**
 * Default for `directTimeoutMs`. It is shorter than the timeout of `flush` and `close`, so that Events that cannot be delivered are on disk when
 * the program ends.
 */
const DEFAULT_DIRECT_TIMEOUT_MS = 2_000;

/** Longest delay before a retry during a flush, in milliseconds. */
const FLUSH_PAUSE_MS = 100;

/** Options of {@link spoolTransport}, with those of `@aepkit/spool`. */
export interface SpoolTransportOptions extends SpoolOptions {
  /** Transport that delivers the Events. */
  readonly transport: Transport;
  /** Maximum number of Events in a delivery from the spool. Default 500. */
  readonly maxBatchEvents?: number;
  /** Maximum size of a delivery from the spool in bytes. Default 1 MiB. */
  readonly maxBatchBytes?: number;
  /** Time for the transport to deliver, in milliseconds. After it, the Events are written to the spool. Default 2,000. */
  readonly directTimeoutMs?: number;
  /** First delay before a retry, in milliseconds. It doubles each time. Default 500. */
  readonly retryBaseMs?: number;
  /** Longest delay before a retry, in milliseconds. Default 30,000. */
  readonly retryMaxMs?: number;
  /** Receives the error of every failed delivery. Its own errors are ignored. */
  readonly onError?: (error: unknown) => void;
  /** Receives the number of Events that were dropped because the spool was full. All of them are `debug` or `info`. Its own errors are ignored. */
  readonly onDropped?: (events: number) => void;
  /** Receives the number of Events from the spool that the endpoint rejects for good, and of invalid lines. Its own errors are ignored. */
  readonly onRefused?: (events: number, error: unknown) => void;
  /** Returns a number from 0 up to but not including 1. Default `Math.random`. */
  readonly random?: () => number;
  /** Default: the global timers. */
  readonly timers?: Timers;
}

/** A {@link Transport} with a spool on disk. */
export interface SpoolTransport extends Transport {
  /**
   * Delivers the Events in the spool. Rejects with the error of the inner transport, or with `TransportError` if no delivery ends within
   * `directTimeoutMs`.
   */
  flush(options: TransportOptions): Promise<void>;
  /** Number of Events in the spool, as far as this process knows. It includes those of other processes with the same folder. */
  pending(): number;
  close(): Promise<void>;
  /** Resolves when the spool is empty. Resolves to `false` after `timeoutMs` milliseconds. */
  drained(timeoutMs: number): Promise<boolean>;
}

/**
 * Adds a spool on disk to a transport. If the transport cannot deliver, Events are written to the spool until it is empty again, so that their order
 * stays. Events of an earlier process are sent first. Several processes can share a folder.
 *
 * `flush` and `close` of the emitter also deliver the Events in the spool. If the disk is full, `debug` and `info` Events are dropped, and others
 * stay in the queue of the emitter. `close` leaves the spool on disk.
 *
 * Rejects with `SpoolError` if the folder is unusable.
 *
 * @example
 * const transport = await spoolTransport({ path: '/var/lib/me/spool', transport: httpTransport({ url }) });
 */
export async function spoolTransport(options: SpoolTransportOptions): Promise<SpoolTransport> {
  const transport = new Spooling(options, await openSpool(options));
  await transport.begin();
  return transport;
}

class Spooling implements SpoolTransport {
  readonly #options: SpoolTransportOptions;
  readonly #spool: Spool;
  readonly #inner: Transport;
  readonly #timers: Timers;
  readonly #abort = new AbortController();
  /** Whether all Events are written to the spool. */
  #hasBacklog = true;
  /** End of the last call of the inner transport that has timed out. */
  #direct: Promise<unknown> = Promise.resolve();
  #draining: Promise<void> | undefined;
  /** Ends the delay before a retry. */
  #retryNow = new AbortController();
  /** Running flushes, with the error that each is going to throw. A flush that is removed has failed. */
  readonly #flushes = new Set<{ error?: unknown }>();
  /** Whether a call of the inner transport has timed out and is still running. */
  #isHanging = false;
  #waiting = 0;
  /** Wakes flushes after each delivery or error, and when the spool is empty. */
  readonly #progress = new Wakeup();
  readonly #empty = new Wakeup();
  readonly #exclusive = serial();

  constructor(options: SpoolTransportOptions, spool: Spool) {
    for (const name of ['directTimeoutMs', 'retryBaseMs', 'retryMaxMs'] as const) milliseconds(name, options[name] ?? 0);
    this.#options = options;
    this.#spool = spool;
    this.#inner = options.transport;
    this.#timers = options.timers ?? systemTimers;
  }

  attach(peer: TransportPeer): void {
    this.#inner.attach?.(peer);
  }

  async begin(): Promise<void> {
    this.#hasBacklog = !(await this.#spool.isEmpty());
    if (!this.#hasBacklog) return;
    await this.#count();
    this.#drain();
  }

  send(batch: readonly WireEvent[], { signal }: TransportOptions): Promise<void> {
    return this.#exclusive(async () => {
      const isDirect = !this.#hasBacklog;
      const accepted = isDirect ? await this.#sendDirect(batch, signal) : 0;
      if (accepted === batch.length) return;
      this.#hasBacklog = true;
      // Drain even if nothing was written: the transport is used again only after the spool was found empty.
      await this.#store(batch.slice(accepted), accepted).finally(() => this.#drain(isDirect));
    });
  }

  async flush({ signal }: TransportOptions): Promise<void> {
    const isOver = (): boolean => !this.#hasBacklog || signal.aborted || this.#abort.signal.aborted;
    if (isOver()) return;
    if (this.#isHanging) throw tookTooLong();
    const flush: { error?: unknown } = {};
    this.#flushes.add(flush);
    this.#drain();
    this.#retryNow.abort();
    try {
      // Wait as long as deliveries continue.
      while (!isOver() && this.#flushes.has(flush)) {
        if (!(await this.#endsInTime(this.#progress.wait(), signal)) && !isOver()) throw tookTooLong();
      }
      if ('error' in flush) throw flush.error;
    } finally {
      this.#flushes.delete(flush);
      await this.#count();
    }
  }

  pending(): number {
    return this.#waiting;
  }

  async drained(timeoutMs: number): Promise<boolean> {
    this.#retryNow.abort();
    if (this.#hasBacklog) await within(this.#timers, timeoutMs, this.#empty.wait());
    return !this.#hasBacklog;
  }

  async close(): Promise<void> {
    this.#abort.abort();
    this.#progress.wake();
    this.#retryNow.abort();
    await this.#draining;
    await this.#exclusive(() => this.#spool.close());
    await this.#inner.close?.();
  }

  /** Returns the number of Events that the inner transport has accepted. Rejects if the endpoint rejects one for good. */
  async #sendDirect(batch: readonly WireEvent[], signal: AbortSignal): Promise<number> {
    await this.#direct;
    const timeout = new AbortController();
    try {
      const sending = this.#inner.send(batch, { signal: AbortSignal.any([signal, this.#abort.signal, timeout.signal]) });
      if (await this.#endsInTime(sending)) return batch.length;
      this.#isHanging = true;
      this.#direct = Promise.allSettled([sending]).then(() => (this.#isHanging = false));
      timeout.abort();
      throw tookTooLong();
    } catch (error) {
      const info = transportErrorInfo(error, batch.length);
      if (info?.retryable === false) throw error;
      ignoreErrors(() => this.#options.onError?.(error));
      return info?.accepted ?? 0;
    }
  }

  async #endsInTime(task: Promise<void>, signal?: AbortSignal): Promise<boolean> {
    return (await within(this.#timers, this.#options.directTimeoutMs ?? DEFAULT_DIRECT_TIMEOUT_MS, task.then(() => true), signal)) ?? false;
  }

  /** Writes Events to the spool. Rejects if there is no room for one that must not be dropped. */
  async #store(batch: readonly WireEvent[], before: number): Promise<void> {
    let accepted = before;
    for (const run of runsOf(batch)) {
      try {
        const { kept, dropped } = await this.#spool.append(run);
        this.#waiting = Math.max(0, this.#waiting + run.length - dropped);
        if (dropped > 0) ignoreErrors(() => this.#options.onDropped?.(run[0]?.expendable === true ? dropped : dropped - (run.length - kept)));
        if (kept < run.length && run[0]?.expendable !== true) throw new TransportError('the spool is full', { retryable: true, code: 'spool-full', accepted: accepted + kept });
        accepted += run.length;
      } catch (cause) {
        if (cause instanceof TransportError) throw cause;
        const tooLong = cause instanceof SpoolError && cause.code === 'line-too-long';
        throw new TransportError('the spool did not take it', { retryable: !tooLong, accepted, cause });
      }
    }
  }

  #drain(pauseFirst = false): void {
    this.#draining ??= this.#drainAll(pauseFirst).finally(() => {
      this.#draining = undefined;
    });
  }

  async #drainAll(pauseFirst: boolean): Promise<void> {
    const { signal } = this.#abort;
    const { maxBatchEvents = 500, maxBatchBytes = 1_048_576 } = this.#options;
    let failures = 0;
    if (pauseFirst) await this.#pause(1);
    while (!isAborted(signal)) {
      try {
        const { left, busy, delivered } = await this.#spool.drain((lines) => this.#deliver(lines), { maxLines: maxBatchEvents, maxBytes: maxBatchBytes, signal });
        if (delivered > 0) failures = 0;
        // Under the same lock as `send`, so that no Event is added between the check and the change.
        if (!left && (await this.#exclusive(() => this.#switchBack()))) return;
        if (!busy) continue;
      } catch (error) {
        if (isAborted(signal)) return;
        ignoreErrors(() => this.#options.onError?.(error));
        for (const flush of this.#flushes) flush.error = error;
        this.#flushes.clear();
        this.#progress.wake();
      }
      failures += 1;
      await this.#pause(failures);
      // Another process that was busy may have emptied it.
      if (!isAborted(signal) && (await this.#exclusive(() => this.#switchBack()))) return;
    }
  }

  async #switchBack(): Promise<boolean> {
    try {
      if (!(await this.#spool.isEmpty())) return false;
    } catch (error) {
      ignoreErrors(() => this.#options.onError?.(error));
      return false;
    }
    this.#hasBacklog = false;
    this.#waiting = 0;
    this.#progress.wake();
    this.#empty.wake();
    return true;
  }

  /** Rejects if the Events must stay in the spool. Skips Events that the endpoint rejects for good. Otherwise later ones would never be sent. */
  async #deliver(lines: readonly string[]): Promise<void> {
    await this.#direct;
    let rest = this.#parse(lines);
    let single = false;
    while (rest.length > 0) {
      const batch = single ? rest.slice(0, 1) : rest;
      try {
        await this.#inner.send(batch, { signal: this.#abort.signal });
        rest = rest.slice(batch.length);
      } catch (error) {
        const info = transportErrorInfo(error, batch.length);
        if (info?.retryable !== false) throw error;
        const { accepted, index } = info;
        rest = rest.slice(accepted);
        if (index === undefined) single = true;
        else {
          rest = rest.toSpliced(index - accepted, 1);
          for (const flush of this.#flushes) flush.error = error;
          ignoreErrors(() => this.#options.onRefused?.(1, error));
        }
      }
    }
    this.#waiting = Math.max(0, this.#waiting - lines.length);
    this.#progress.wake();
  }

  async #count(): Promise<void> {
    try {
      const { lines } = await this.#spool.stats();
      this.#waiting = this.#hasBacklog ? lines : 0;
    } catch {
      // If the spool is closed or unreadable, the last count stays.
    }
  }

  #parse(lines: readonly string[]): readonly WireEvent[] {
    const events: WireEvent[] = [];
    for (const line of lines) {
      try {
        events.push(parseEvent(line, { maxBytes: Infinity }));
      } catch (error) {
        ignoreErrors(() => this.#options.onRefused?.(1, error));
      }
    }
    return events;
  }

  async #pause(failures: number): Promise<void> {
    if (isAborted(this.#abort.signal)) return;
    const { retryBaseMs = 500, retryMaxMs = 30_000, random = Math.random } = this.#options;
    // During a flush, another process may hold the lock.
    const patience = this.#flushes.size > 0 ? FLUSH_PAUSE_MS : Infinity;
    const delayMs = backoffMs(failures - 1, { minMs: retryBaseMs, maxMs: Math.min(retryMaxMs, patience), random });
    this.#retryNow = new AbortController();
    await delay(this.#options.timers ?? backgroundTimers, delayMs, this.#retryNow.signal);
  }
}

function tookTooLong(): TransportError {
  return new TransportError('the transport took too long', { retryable: true, code: 'timeout' });
}

function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}

/** Groups successive Events by whether they may be dropped. The spool only reports how many of a group it has stored. */
function runsOf(batch: readonly WireEvent[]): readonly (readonly SpoolLine[])[] {
  const runs: SpoolLine[][] = [];
  for (const wire of batch) {
    const line = { text: wire.json, expendable: priorityOf(wire) < 2 };
    const run = runs.at(-1);
    if (run?.[0]?.expendable === line.expendable) run.push(line);
    else runs.push([line]);
  }
  return runs;
}
