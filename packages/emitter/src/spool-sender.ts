import { type RetryPolicy, Triage } from '@aepkit/client/internal';
import type { WireEvent } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { BAD_REQUEST, SESSION_TAKEN, toSendFailure } from './errors.js';
import { toTransportIssue } from './transport.js';

const MAX_REMEMBERED = 100_000;

interface SenderHost {
  send(batch: readonly WireEvent[]): Promise<void>;
  /** Reports an Event that's lost because the endpoint will never accept it. */
  onRejected(error: unknown): void;
  /** Called once for each session that belongs to another sender. */
  onTaken(error: unknown): void;
}

/** The spooled Events that come after a batch. */
export interface Lookahead {
  readonly count: number;
  /** Resolves to undefined if there's nothing to send at that index. */
  peek(index: number): Promise<WireEvent | undefined>;
}

const keyOf = ({ event }: WireEvent): string => `${event.source} ${event.id}`;

/** Sends a spool's batches, so that nothing that the endpoint refuses holds up the rest. */
export class SpoolSender {
  readonly #host: SenderHost;
  readonly #policy: RetryPolicy;
  readonly #triage = new Triage();
  /** Events that were accepted or rejected. They stay in the spool until all of their batch is. */
  readonly #settled = new BoundedMap<true>(MAX_REMEMBERED);
  readonly #takenSessions = new BoundedMap<true>(MAX_REMEMBERED);
  #hasHurried = false;

  constructor(host: SenderHost, policy: RetryPolicy) {
    this.#host = host;
    this.#policy = policy;
  }

  /**
   * Throws if the batch should be tried again later. Its accepted Events aren't sent again then.
   *
   * @param keep receives the Events whose session belongs to another sender
   */
  async send(
    batch: readonly WireEvent[],
    lookahead: Lookahead,
    keep: (taken: readonly WireEvent[]) => unknown,
  ): Promise<void> {
    let maxCount = Infinity;
    for (let pending = this.#unsent(batch); pending.length > 0; pending = this.#unsent(batch)) {
      const total = pending.length + lookahead.count;
      const { start, length } = this.#triage.range(total);
      const events =
        start < pending.length
          ? pending.slice(start, start + Math.min(length, maxCount))
          : this.#unsent([await lookahead.peek(start - pending.length)]);
      if (events.length === 0) this.#triage.skip();
      else maxCount = (await this.#attempt(events, total, pending)) ?? maxCount;
    }
    const taken = batch.filter((wire) => !this.#settled.has(keyOf(wire)));
    if (taken.length > 0) await keep(taken);
    for (const wire of batch) this.#settled.delete(keyOf(wire));
  }

  /** After a 400, tries each Event once per backlog. A short job never gets to a later round. */
  hurry(): void {
    if (!this.#hasHurried) this.#triage.isUrgent = true;
    this.#hasHurried = true;
  }

  /** Call this once the spool is empty, since what we've found out is only about its Events. */
  reset(): void {
    this.#hasHurried = false;
    this.#triage.reset();
  }

  #unsent(events: readonly (WireEvent | undefined)[]): WireEvent[] {
    return events
      .filter((wire) => wire !== undefined)
      .filter((wire) => !this.#settled.has(keyOf(wire)) && !this.#isTaken(wire));
  }

  #isTaken({ event: { session } }: WireEvent): boolean {
    return session !== undefined && this.#takenSessions.has(session);
  }

  /** Returns a smaller batch size, if that's needed to find a rejected Event. */
  async #attempt(
    events: readonly WireEvent[],
    total: number,
    pending: readonly WireEvent[],
  ): Promise<number | undefined> {
    try {
      await this.#host.send(events);
      this.#accept(events);
      return undefined;
    } catch (error) {
      const { retryable, accepted, index } = toSendFailure(error, events.length);
      if (accepted > 0) this.#accept(events.slice(0, accepted));
      const rest = events.slice(accepted);
      if (rest.length === 0) return undefined;
      if (retryable) {
        this.#handleRetryable(error, rest, total - accepted, pending.slice(accepted));
        return undefined;
      }
      this.#triage.reset();
      const step = this.#policy.isolate(index, rest.length);
      if (step.type === 'split') return step.length;
      this.#reject(rest[step.index], error);
      return undefined;
    }
  }

  /** Rethrows the error, unless there's more to find out right away. */
  #handleRetryable(
    error: unknown,
    events: readonly WireEvent[],
    total: number,
    pending: readonly WireEvent[],
  ): void {
    if (toTransportIssue(error).code !== BAD_REQUEST) {
      this.#triage.interrupt();
      throw error;
    }
    const step = this.#triage.refuse(events.length, total, () => pending);
    if (step === 'wait') throw error;
    if (step === 'drop') this.#reject(events[0], error);
  }

  #accept(events: readonly WireEvent[]): void {
    for (const wire of events) this.#settled.set(keyOf(wire), true);
    this.#triage.accept(events.length);
  }

  #reject(wire: WireEvent | undefined, error: unknown): void {
    if (wire === undefined) return;
    const { session } = wire.event;
    // Otherwise, a single start with the wrong token would delete the backlog.
    if (session !== undefined && toTransportIssue(error).code === SESSION_TAKEN) {
      this.#takenSessions.set(session, true);
      this.#host.onTaken(error);
    } else {
      this.#settled.set(keyOf(wire), true);
      this.#host.onRejected(error);
    }
  }
}
