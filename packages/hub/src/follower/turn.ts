import {
  abortable,
  backgroundTimers,
  coalesced,
  delay,
  ownString,
  systemTimers,
  Wakeup,
  within,
} from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import type { LogOffset } from '../event-log.js';
import { Bookmark } from './bookmark.js';
import {
  BACKOFF,
  type Dispatcher,
  type Following,
  isUnreplayable,
  type TurnContext,
} from './contracts.js';
import { Feed, type Page } from './feed.js';
import { stoppedError } from './losses.js';

/** Each save is a write to the log, so a crash may repeat this much instead. */
const SAVE_INTERVAL_MS = 1000;
/** How often to check that the log still has the Events that are waiting. */
const CHECK_INTERVAL_MS = 1000;

/** How long a call may hold up `close`, or the next turn of a follower that has lost this one. */
export const HUNG_CALL_MS = 30_000;

export interface TurnOptions extends Following {
  /** How long a call that has outlasted `close` holds up the next follower. */
  readonly graceMs: number;
  /** Where to start if the log has no bookmark. */
  readonly start: LogOffset;
  readonly createDispatcher: (context: TurnContext) => Dispatcher;
}

/** A follower's time as the active one. */
export class Turn {
  readonly #options: TurnOptions;
  readonly #bookmark: Bookmark;
  readonly #dispatcher: Dispatcher;
  readonly #end = new AbortController();
  readonly #ended = this.#end.signal;
  /** Aborts when the turn has ended or the follower is closing, which cuts retries short. */
  readonly #hurry: AbortSignal;
  readonly #changed = new Wakeup();
  #removeCommitListener: (() => void) | undefined;
  /** Undefined until the bookmark has been loaded. */
  #feed: Feed | undefined;
  /** The page that the dispatcher has yet to accept. */
  #page: Page | undefined;
  /** The dispatcher has accepted every Event up to this offset. */
  #offset = 0;
  #lastSave: Promise<void> | undefined;

  /** @param signal aborts once another follower may take over */
  constructor(options: TurnOptions, signal: AbortSignal) {
    this.#options = options;
    this.#bookmark = new Bookmark(options.log, options.name);
    // It's read several times for each Event, and Node is slow to read an `AbortSignal.any`.
    if (signal.aborted) this.#end.abort();
    signal.addEventListener('abort', () => this.#end.abort(), { signal: this.#ended });
    this.#hurry = AbortSignal.any([this.#ended, options.closing]);
    this.#hurry.addEventListener('abort', () => this.#changed.wake());
    this.#ended.addEventListener('abort', () => {
      this.#reportUnhandled();
      void this.end();
    });
    this.#dispatcher = options.createDispatcher({
      ...options,
      ended: this.#ended,
      retry: (task) => this.#retry(task),
      onProgress: () => void this.#save(),
    });
  }

  /** Never rejects. */
  async run(): Promise<void> {
    // The bookmark was undone along with the commits, so the next turn starts from that.
    const removeResetListener = this.#options.log.shared?.onReset(() => {
      this.#bookmark.discard();
      this.#end.abort();
    });
    await this.#retry(() => this.#load());
    if (this.#feed !== undefined) await this.#follow(this.#feed);
    this.#removeCommitListener?.();
    await this.#settled();
    await this.end();
    removeResetListener?.();
  }

  /** Starts no more calls, and waits for those in progress if their dispatcher can record them. */
  async finishCalls(timeoutMs: number): Promise<void> {
    this.#dispatcher.stop?.();
    await within(systemTimers, timeoutMs, Promise.resolve(this.#dispatcher.settled?.()));
  }

  /** Leaves the unhandled Events to the next turn, and saves the progress. Never rejects. */
  async end(): Promise<void> {
    this.#end.abort();
    // Only once, since a later save could undo the progress of the next turn.
    this.#lastSave ??= this.#save();
    await this.#lastSave;
  }

  /** Once the turn has ended, a call that hangs must not keep every follower from the next. */
  async #settled(): Promise<void> {
    const { closing, graceMs } = this.#options;
    const settled = Promise.resolve(this.#dispatcher.settled?.());
    await abortable(settled, this.#ended);
    await within(backgroundTimers, closing.aborted ? graceMs : HUNG_CALL_MS, settled);
  }

  /** Reports the unhandled Events that no later turn can be relied on to get. */
  #reportUnhandled(): void {
    const { log, name, report, closing } = this.#options;
    if (closing.aborted && log.durable !== true && this.#isUnfinished()) {
      report(stoppedError(name, 'A durable log would keep them for the next start'));
    } else if (
      this.#feed?.hasUnreplayable() === true ||
      this.#page?.entries.some(isUnreplayable) === true ||
      this.#dispatcher.hasUnreplayable?.() === true
    ) {
      report(stoppedError(name, "The log can't replay some, such as those without a session"));
    }
  }

  #isUnfinished(): boolean {
    const behind = this.#dispatcher.behind?.() ?? [];
    return this.#feed?.isEmpty === false || this.#page !== undefined || behind.length > 0;
  }

  async #load(): Promise<void> {
    const { log, start, closing } = this.#options;
    const progress = await this.#bookmark.load(start);
    const feed = new Feed(this.#options, progress.offset);
    this.#removeCommitListener = log.onCommit((batch) => {
      if (closing.aborted) return;
      feed.push(batch);
      this.#changed.wake();
    });
    this.#feed = feed;
    this.#offset = progress.offset;
    this.#dispatcher.resume?.(progress);
    void this.#watch();
    void this.#save();
  }

  async #follow(feed: Feed): Promise<void> {
    while (!this.#ended.aborted) {
      if (!feed.isEmpty) await this.#retry(() => this.#dispatch(feed));
      else if (this.#hurry.aborted) return;
      else await this.#changed.wait();
    }
  }

  async #dispatch(feed: Feed): Promise<void> {
    for await (const page of feed.read()) {
      this.#page = page;
      void this.#watch();
      await this.#dispatcher.dispatch(page.entries);
      if (this.#ended.aborted) return;
      this.#page = undefined;
      this.#offset = page.offset;
      void this.#save();
    }
  }

  /** Runs for as long as any Event is unhandled. A log doesn't announce what it drops. */
  readonly #watch = coalesced(async () => {
    while (this.#isUnfinished()) {
      if (!(await delay(backgroundTimers, CHECK_INTERVAL_MS, this.#hurry))) return;
      void this.#save();
      // If the log is down, the next check will tell.
      await this.#feed?.checkRetention().catch(() => undefined);
      await this.#dispatcher.checkRetention?.().catch(() => undefined);
    }
  });

  readonly #save = coalesced(async () => {
    if (this.#feed === undefined) return;
    const progress = { offset: this.#offset, sessions: this.#dispatcher.behind?.() ?? [] };
    try {
      await this.#bookmark.save(progress, this.#ended.aborted);
    } catch (error) {
      if (ownString(error, 'code') !== 'closed') this.#options.report(error);
    }
    await delay(backgroundTimers, SAVE_INTERVAL_MS, this.#ended);
  });

  /** Resolves once `task` has succeeded, or the turn has ended. A failure while closing ends it. */
  async #retry(task: () => unknown): Promise<void> {
    const { report, closing } = this.#options;
    for (let failures = 0; !this.#ended.aborted; failures += 1) {
      try {
        await task();
        return;
      } catch (error) {
        report(error);
        if (closing.aborted) this.#end.abort();
        await delay(backgroundTimers, backoffMs(failures, BACKOFF), this.#hurry);
      }
    }
  }
}
