// Tells the operator what a store keeps, and what its limits delete.
import type { Deletion } from '@aepkit/hub/durable';
import { formatLimit } from '@aepkit/hub/internal';
import type { Logger } from '@aepkit/plugin';
import { after, backgroundTimers, formatCount } from '@aepkit/utils';

/** A busy store with a small limit deletes many times a second. */
const REPORT_INTERVAL_MS = 60_000;
const LIMIT_NAMES = { bytes: 'size limit', age: 'age limit' };

interface Limits {
  readonly maxBytes?: number | undefined;
  readonly retentionMs?: number | undefined;
}

/** Returns a store's part of the startup message. */
export function describeRetention(place: string, limits: Limits): string {
  const { maxBytes = Infinity, retentionMs = Infinity } = limits;
  const age = retentionMs === Infinity ? undefined : formatLimit('retentionMs', retentionMs);
  const size = maxBytes === Infinity ? undefined : formatLimit('maxBytes', maxBytes);
  if (age !== undefined) {
    return `keeping ${age} of Events${size === undefined ? '' : ` (at most ${size})`} in ${place}`;
  }
  return `keeping ${size === undefined ? 'all' : `the newest ${size} of`} Events in ${place}`;
}

/** Logs a deletion at once, and then the sum of any further ones once a minute. */
export class DeletionLogger {
  readonly #logger: Logger;
  readonly #unreported = new Map<Deletion['reason'], { events: number; bytes: number }>();
  #cancelPause: (() => void) | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  readonly add = ({ reason, events = 0, bytes = 0 }: Deletion): void => {
    const total = this.#unreported.get(reason) ?? { events: 0, bytes: 0 };
    this.#unreported.set(reason, { events: total.events + events, bytes: total.bytes + bytes });
    if (this.#cancelPause === undefined) this.#report();
  };

  /** Logs what's left to report. Call it once the store is closed. */
  readonly flush = (): void => {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    for (const [reason, { events, bytes }] of this.#unreported) {
      const what = events > 0 ? formatCount(events, 'old Event') : 'old Events';
      const message = `deleted ${what} under the store's ${LIMIT_NAMES[reason]}`;
      this.#logger.info(bytes > 0 ? { bytes } : {}, message);
    }
    this.#unreported.clear();
  };

  #report(): void {
    const isIdle = this.#unreported.size === 0;
    this.flush();
    if (isIdle) return;
    this.#cancelPause = after(backgroundTimers, REPORT_INTERVAL_MS, () => this.#report());
  }
}
