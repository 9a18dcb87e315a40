import { Fifo } from '@aepkit/utils';

import type { CommittedBatch, LogOffset } from '../event-log.js';
import { isInLog, isNextEvicted, offsetsOf, replayRemaining } from '../log-order.js';
import { type Entry, type Following, isUnreplayable, sizeOf } from './contracts.js';
import { evictedError, overflowError } from './losses.js';

/** Commits are merged into one page until it has this many Events. */
const PAGE_EVENTS = 500;
/** In UTF-16 code units of JSON. */
const MAX_QUEUED_SIZE = 8_388_608;

/** The Events between the previous page and `offset`. */
export interface Page {
  readonly entries: readonly Entry[];
  readonly offset: LogOffset;
}

/** Returns a commit's Events, except for duplicates. */
export function toEntries(batch: CommittedBatch): Entry[] {
  const offsets = offsetsOf(batch);
  const entries: Entry[] = [];
  batch.events.forEach((wire, index) => {
    const admission = batch.admissions[index];
    if (admission === 'duplicate') return;
    entries.push({ wire, offset: isInLog(admission) ? offsets[index] : undefined });
  });
  return entries;
}

/**
 * The Events after an offset, in log order. They come from a queue of commits in memory, and from a
 * replay only for what the queue lacks: after a restart, or once the queue has overflowed.
 */
export class Feed {
  readonly #following: Following;
  /** The end of the last page that was read. */
  #offset: LogOffset;
  readonly #queue = new Fifo<Page>();
  #queuedUnreplayable = 0;
  #queuedSize = 0;
  /** Events up to this offset aren't in the queue, so they have to be replayed. */
  #queueStart: LogOffset;
  /** What an overflow spared because a replay would lack it, each with the offset it follows. */
  readonly #spared: { readonly entry: Entry; readonly after: LogOffset }[] = [];
  #hasReportedGap = false;

  /** From now on, pass each commit to `push`. */
  constructor(following: Following, after: LogOffset) {
    this.#following = following;
    this.#offset = after;
    this.#queueStart = following.log.offset();
  }

  get isEmpty(): boolean {
    return !this.#isBehind && this.#queue.length === 0;
  }

  get #isBehind(): boolean {
    return this.#offset < this.#queueStart || this.#spared.length > 0;
  }

  push(batch: CommittedBatch): void {
    const entries = toEntries(batch);
    if (entries.length === 0) return;
    this.#queue.push({ entries, offset: batch.offset });
    this.#queuedSize += sizeOf(entries);
    this.#queuedUnreplayable += entries.filter(isUnreplayable).length;
    if (this.#queuedSize > MAX_QUEUED_SIZE) this.#overflow();
  }

  /** Yields the next pages. After a failure, another call continues where this one stopped. */
  async *read(): AsyncGenerator<Page> {
    if (this.#isBehind) yield* this.#replay(this.#queueStart);
    else yield this.#dequeue();
  }

  /** Reports a gap ahead now, since a stuck handler may keep us from ever reaching it. */
  async checkRetention(): Promise<void> {
    const after = this.#offset;
    if (after >= this.#queueStart || this.#hasReportedGap) return;
    const isGone = await isNextEvicted(this.#following.log, after);
    if (isGone && after === this.#offset) this.#reportGap();
  }

  /** Whether it has Events that the log can't replay. */
  hasUnreplayable(): boolean {
    return this.#spared.length + this.#queuedUnreplayable > 0;
  }

  #overflow(): void {
    let after = Math.max(this.#offset, this.#queueStart);
    for (let page = this.#queue.shift(); page !== undefined; page = this.#queue.shift()) {
      for (const entry of page.entries) {
        if (isUnreplayable(entry)) this.#spared.push({ entry, after });
        after = entry.offset ?? after;
      }
      this.#queueStart = page.offset;
    }
    this.#queuedSize = 0;
    this.#queuedUnreplayable = 0;
    if (sizeOf(this.#spared.map(({ entry }) => entry)) <= MAX_QUEUED_SIZE) return;
    const { name, report } = this.#following;
    report(overflowError(name, this.#spared.splice(0).length));
  }

  #dequeue(): Page {
    const entries: Entry[] = [];
    while (entries.length < PAGE_EVENTS) {
      const commit = this.#queue.shift();
      if (commit === undefined) break;
      for (const entry of commit.entries) entries.push(entry);
      this.#offset = commit.offset;
    }
    this.#queuedSize -= sizeOf(entries);
    this.#queuedUnreplayable -= entries.filter(isUnreplayable).length;
    return { entries, offset: this.#offset };
  }

  async *#replay(upTo: LogOffset): AsyncGenerator<Page> {
    for await (const chunk of replayRemaining(this.#following.log, this.#offset, upTo)) {
      if (chunk === 'gap') {
        this.#reportGap();
        continue;
      }
      const entries: Entry[] = [];
      for (const step of chunk) {
        this.#offset = step.offset ?? this.#offset;
        this.#takeSpared(entries, this.#offset - 1);
        entries.push(step);
      }
      yield { entries, offset: this.#offset };
    }
    this.#offset = upTo;
    this.#hasReportedGap = false;
    const entries: Entry[] = [];
    this.#takeSpared(entries, upTo);
    yield { entries, offset: upTo };
  }

  #takeSpared(entries: Entry[], upTo: LogOffset): void {
    const end = this.#spared.findIndex(({ after }) => after > upTo);
    for (const { entry } of this.#spared.splice(0, end < 0 ? Infinity : end)) entries.push(entry);
  }

  #reportGap(): void {
    const { name, report } = this.#following;
    if (!this.#hasReportedGap) report(evictedError(name));
    this.#hasReportedGap = true;
  }
}
