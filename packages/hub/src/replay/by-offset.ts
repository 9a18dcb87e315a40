import type { EventLog, LogOffset, ReplayHint } from '../event-log.js';
import { type EventStep, replayRemaining } from '../log-order.js';
import type { ReplaySource, Step } from './contracts.js';

interface Range {
  readonly offset: LogOffset;
  readonly upTo: LogOffset;
  /** Whether Events that are gone before the first one has been read go unreported. */
  readonly skipEvicted?: boolean | undefined;
  /** Whether to report what an upstream has lost in this range. */
  readonly reportsLosses?: boolean;
}

/** Reads what the log still has between two offsets, and places the losses of its upstreams. */
export class OffsetReplay implements ReplaySource {
  readonly #log: EventLog;
  readonly #upTo: LogOffset;
  #offset: LogOffset;
  #skipsEvicted: boolean;
  /** The offset of the next loss, or undefined if there's none. */
  #loss: LogOffset | 'unknown' | undefined;
  /** The offset that `#loss` was looked up for. */
  #askedAt: LogOffset;

  constructor(log: EventLog, { offset, upTo, skipEvicted = false, reportsLosses }: Range) {
    this.#log = log;
    this.#upTo = upTo;
    this.#offset = offset;
    this.#skipsEvicted = skipEvicted;
    this.#loss = reportsLosses === true ? 'unknown' : undefined;
    this.#askedAt = offset;
  }

  async *read(hint: ReplayHint): AsyncGenerator<Iterable<Step>> {
    if (this.#loss === 'unknown') this.#loss = await this.#log.findLoss(this.#offset);
    const options = { ...hint, skipEvicted: this.#skipsEvicted };
    for await (const page of replayRemaining(this.#log, this.#offset, this.#upTo, options)) {
      if (page === 'gap') {
        this.#skipsEvicted = true;
        yield [{ type: 'evicted' }];
      } else if (this.#loss === undefined) {
        yield this.#pass(page);
      } else {
        yield* this.#splitAtLosses(page);
      }
    }
    this.#offset = this.#upTo;
    if (!this.#hasLossBefore(this.#upTo + 1)) return;
    this.#loss = undefined;
    yield [{ type: 'loss' }];
  }

  *#pass(steps: readonly EventStep[]): Generator<Step> {
    for (const step of steps) {
      this.#offset = step.offset ?? this.#offset;
      // From here on, a later read has to notice what was evicted in the meantime.
      this.#skipsEvicted = false;
      yield step;
    }
  }

  async *#splitAtLosses(page: readonly EventStep[]): AsyncGenerator<Iterable<Step>> {
    let start = 0;
    for (const [index, { offset }] of page.entries()) {
      if (offset === undefined || !this.#hasLossBefore(offset)) continue;
      yield this.#pass(page.slice(start, index));
      start = index;
      // A loss that the log can't place covers the whole replay.
      this.#loss = this.#loss === this.#askedAt ? undefined : await this.#log.findLoss(offset - 1);
      this.#askedAt = offset - 1;
      yield [{ type: 'loss', offset: offset - 1 }];
    }
    yield this.#pass(page.slice(start));
  }

  #hasLossBefore(offset: LogOffset): boolean {
    return typeof this.#loss === 'number' && this.#loss < offset;
  }
}
