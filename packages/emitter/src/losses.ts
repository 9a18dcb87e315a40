import { type AepEvent, SEVERITIES, type Severity, severityOf } from '@aepkit/envelope';
import { defined, ignoreErrors } from '@aepkit/envelope/internal';

/** Maximum number of Events in a {@link Loss}. Its `count` includes all. */
export const MAX_NAMED_LOSSES = 100;

/**
 * Reasons why an Event was lost.
 *
 * - `queue-full`: the queue was full. AEP-0003 §8.4 says which Events are dropped first.
 * - `refused`: the endpoint rejects the Event for good.
 * - `gave-up`: all `maxAttempts` have failed.
 * - `closed`: the emitter was closed before it could be delivered.
 */
export type LossReason = 'queue-full' | 'refused' | 'gave-up' | 'closed';

/** A lost Event, without its payload. */
export interface LostEvent {
  readonly id: string;
  readonly type: string;
  readonly severity: Severity;
  readonly session?: string;
}

/** Events that were lost for one reason since the last call of `onLoss`. */
export interface Loss {
  readonly reason: LossReason;
  readonly count: number;
  /** The first {@link MAX_NAMED_LOSSES} of them. Events of `notice` and above replace others. */
  readonly events: readonly LostEvent[];
  /** With `refused` and `gave-up`: the last error of the transport. */
  readonly error?: unknown;
}

interface OpenLoss {
  count: number;
  readonly events: LostEvent[];
  /** Indexes in `events` that a more important Event can replace. */
  readonly light: number[];
  error: unknown;
}

/** Counts losses. Reports them once per tick, so that many losses cause few calls. */
export class Losses {
  readonly #onLoss: ((loss: Loss) => void) | undefined;
  readonly #byReason: Record<LossReason, number> = { 'queue-full': 0, refused: 0, 'gave-up': 0, closed: 0 };
  readonly #bySeverity = Object.fromEntries(SEVERITIES.map((severity) => [severity, 0])) as Record<Severity, number>;
  #open = new Map<LossReason, OpenLoss>();

  constructor(onLoss: ((loss: Loss) => void) | undefined) {
    this.#onLoss = onLoss;
  }

  get byReason(): Readonly<Record<LossReason, number>> {
    return { ...this.#byReason };
  }

  get bySeverity(): Readonly<Record<Severity, number>> {
    return { ...this.#bySeverity };
  }

  get total(): number {
    return Object.values(this.#byReason).reduce((sum, count) => sum + count, 0);
  }

  add(reason: LossReason, event: AepEvent, error?: unknown): void {
    const severity = severityOf(event);
    this.#byReason[reason] += 1;
    this.#bySeverity[severity] += 1;
    if (this.#onLoss === undefined) return;
    if (this.#open.size === 0) queueMicrotask(() => this.report());
    let open = this.#open.get(reason);
    if (open === undefined) {
      open = { count: 0, events: [], light: [], error: undefined };
      this.#open.set(reason, open);
    }
    open.count += 1;
    open.error = error;
    const light = severity === 'debug' || severity === 'info';
    const full = open.events.length >= MAX_NAMED_LOSSES;
    const index = full ? (light ? undefined : open.light.pop()) : open.events.length;
    if (index === undefined) return;
    if (light) open.light.push(index);
    open.events[index] = { id: event.id, type: event.type, severity, ...(event.session === undefined ? {} : { session: event.session }) };
  }

  /** Calls `onLoss` for new losses. */
  report(): void {
    const open = this.#open;
    this.#open = new Map();
    for (const [reason, { count, events, error }] of open) {
      ignoreErrors(() => this.#onLoss?.(defined({ reason, count, events, error })));
    }
  }
}
