import { type AepEvent, SEVERITIES, type Severity, severityOf } from '@aepkit/envelope';
import { defined, notify } from '@aepkit/utils';

/** How many Events a {@link Loss} lists individually. */
const MAX_NAMED_LOSSES = 100;

/**
 * Why an Event was lost.
 *
 * - `queue-full`: the queue was full. AEP-0003 §8.4 says which Events are dropped first.
 * - `rejected`: the endpoint rejected it permanently.
 * - `gave-up`: all `maxAttempts` failed.
 * - `closed`: the emitter was closed, or the process exited, before it could be delivered.
 */
export type LossReason = 'queue-full' | 'rejected' | 'gave-up' | 'closed';

/** A lost Event, without its payload. */
export type LostEvent = Pick<AepEvent, 'id' | 'type' | 'session'> & { readonly severity: Severity };

/** Events that were lost for one reason since the last call of `onLoss`. */
export interface Loss {
  readonly reason: LossReason;
  readonly count: number;
  /**
   * The first 100 of them. If the list is full, a later Event of `notice` or above replaces a
   * `debug` or `info` Event.
   */
  readonly events: readonly LostEvent[];
  /** The last transport error, for `rejected` and `gave-up`. */
  readonly error?: unknown;
}

const isMinor = ({ severity }: LostEvent): boolean => severity === 'debug' || severity === 'info';

/** Counts lost Events, and batches the calls to `onLoss` in a microtask. */
export class Losses {
  total = 0;
  readonly byReason: Record<LossReason, number> = {
    'queue-full': 0,
    rejected: 0,
    'gave-up': 0,
    closed: 0,
  };
  readonly bySeverity = Object.fromEntries(SEVERITIES.map((severity) => [severity, 0])) as Record<
    Severity,
    number
  >;
  readonly #onLoss: ((loss: Loss) => void) | undefined;
  readonly #unreported = new Map<LossReason, Loss & { events: LostEvent[] }>();

  constructor(onLoss: ((loss: Loss) => void) | undefined) {
    this.#onLoss = onLoss;
  }

  add(reason: LossReason, event: AepEvent, error?: unknown): void {
    const severity = severityOf(event);
    this.total += 1;
    this.byReason[reason] += 1;
    this.bySeverity[severity] += 1;
    if (this.#onLoss === undefined) return;
    if (this.#unreported.size === 0) queueMicrotask(() => this.report());
    const { count = 0, events = [] } = this.#unreported.get(reason) ?? {};
    const lost = defined({ id: event.id, type: event.type, severity, session: event.session });
    if (events.length < MAX_NAMED_LOSSES) events.push(lost);
    else if (!isMinor(lost) && events.some(isMinor)) events[events.findLastIndex(isMinor)] = lost;
    this.#unreported.set(reason, { reason, count: count + 1, events, error });
  }

  report(): void {
    const losses = [...this.#unreported.values()];
    this.#unreported.clear();
    for (const loss of losses) notify(this.#onLoss, defined(loss));
  }
}
