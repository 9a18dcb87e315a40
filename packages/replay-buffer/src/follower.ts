import {
  type AepEvent,
  comparePositions,
  type EventItem,
  type Position,
  positionOf,
  type SeqPosition,
  type StreamItem,
  type WireEvent,
} from '@aepkit/envelope';
import {
  attributesOf,
  consumerQueries,
  headOf,
  SealedEvent,
  textOf,
  toEventItem,
} from '@aepkit/envelope/internal';
import {
  checkOptionNames,
  defined,
  Fifo,
  type OptionNames,
  own,
  resolveLimits,
  Wakeup,
} from '@aepkit/utils';

import type { Replayed, ReplayHint } from './contracts.js';
import { ReplayEvictedError } from './errors.js';
import { hasGapBefore, nextToCheck } from './positions.js';

const DEFAULT_LIMITS = { maxQueuedBytes: 16 * 1024 * 1024 };

/** What a pending gap marker counts toward `maxQueuedBytes`, on top of its session's name. */
const GAP_OVERHEAD_BYTES = 256;

/** Each live Event is checked against all of its session's pending markers. */
const MAX_GAPS_PER_SESSION = 100;

/** Options for `ReplayBuffer.follow`. */
export interface FollowOptions {
  /**
   * The names of the only sessions to follow. Nothing else is yielded: no Events or gap markers of
   * other sessions, and no Events without a session. An empty list follows nothing. Passing
   * `undefined` is an error, so that a failed lookup can't reveal everyone's Events.
   *
   * @defaultValue all sessions
   */
  readonly sessions?: readonly string[];
  /** Aborting ends the iteration without an error, even while it's waiting for an Event. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Whether to continue with live Events after the replay.
   *
   * @defaultValue true
   */
  readonly live?: boolean | undefined;
  /**
   * How far the follower may fall behind, measured as the text length of its unread live Events
   * plus a small amount per pending gap marker. Until it has caught up, whatever it has read of the
   * replay is added to the limit. `Infinity` disables the limit.
   *
   * @defaultValue 16_777_216 (16 MiB)
   */
  readonly maxQueuedBytes?: number | undefined;
}

const OPTIONS: OptionNames<FollowOptions> = {
  sessions: true,
  signal: true,
  live: true,
  ...DEFAULT_LIMITS,
};

/** A binding's query can serve as the options. Its source applies the filter and the ceiling. */
const QUERY = { ...OPTIONS, from: false, filter: false, capture: false };

/** Losses are queued along with the Events, so that a marker never overtakes an earlier Event. */
type LiveEntry = EventItem | { readonly type: 'missed'; readonly from: Position };

/** A gap marker that is waiting for its session's next live Event. */
interface PendingGap {
  /** Events before this position don't trigger the marker. */
  readonly from?: SeqPosition;
  /** The consumer resumed an unknown session here, so the next Event shows if there is a gap. */
  readonly after?: SeqPosition | undefined;
  /** 0 for a marker from the replay, which leaves at most one per requested position. */
  readonly bytes: number;
}

type Chunks = Iterator<readonly Replayed[], void>;

/**
 * Reads a replay, and then the live Events that were queued in the meantime. This wraps a generator
 * instead of being one, because a generator's `return` can't clean up before the first `next` or
 * during a wait.
 */
export class Follower implements AsyncIterableIterator<StreamItem> {
  readonly #followers: Set<Follower>;
  readonly #sessions: ReadonlySet<string> | undefined;
  readonly #signal: AbortSignal | undefined;
  readonly #isLive: boolean;
  readonly #maxQueuedBytes: number;
  readonly #replay: Iterator<StreamItem, void>;
  readonly #output: AsyncGenerator<StreamItem, void, void>;
  readonly #wakeup = new Wakeup();
  readonly #gaps = new Map<string, PendingGap[]>();
  #queue = new Fifo<LiveEntry>();
  #queuedBytes = 0;
  /** Reading the replay earns room in the queue, since live Events have to wait behind it. */
  #creditBytes = 0;
  #state: 'open' | 'closed' | 'overflowed' = 'open';

  /** @param followers the buffer's live followers, which this one joins until it's closed */
  constructor(
    startReplay: (hint: ReplayHint) => Chunks,
    followers: Set<Follower>,
    options: FollowOptions,
  ) {
    checkOptions(options);
    this.#maxQueuedBytes = resolveLimits(options, DEFAULT_LIMITS).maxQueuedBytes;
    this.#followers = followers;
    this.#sessions = readSessions(options);
    this.#signal = options.signal;
    this.#isLive = options.live ?? true;
    const replay = startReplay(defined({ sessions: this.#sessions }));
    // Take the first chunk now, so that evictions before the first read don't move the start.
    this.#replay = this.#replayItems(replay.next(), replay);
    this.#output = this.#read(this.#queuedItems());
    if (!this.#isLive || this.#isAborted()) return;
    followers.add(this);
    this.#signal?.addEventListener('abort', this.#close);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<StreamItem, void>> {
    try {
      // The replay never waits, so it's spared the cost of the async generator.
      const replayed = this.#isOpen() ? this.#replay.next() : undefined;
      return replayed?.done === false ? Promise.resolve(replayed) : this.#output.next();
    } catch (error) {
      this.#close();
      return this.#output.throw(error);
    }
  }

  return(): Promise<IteratorResult<StreamItem, void>> {
    this.#close();
    return this.#output.return();
  }

  push(entry: LiveEntry): void {
    if (!this.#follows(entry)) return;
    // Checked before adding, so that one huge Event doesn't cut off a follower that's keeping up.
    if (this.#queuedBytes >= this.#maxQueuedBytes + this.#creditBytes) {
      this.#overflow();
      return;
    }
    this.#queue.push(entry);
    this.#queuedBytes += entryBytes(entry);
    this.#wakeup.wake();
  }

  async *#read(items: Iterator<StreamItem | 'idle', void>): AsyncGenerator<StreamItem, void, void> {
    try {
      while (this.#isOpen()) {
        const { done, value } = items.next();
        if (done === true) break;
        if (value === 'idle') await this.#wakeup.wait();
        else yield value;
      }
      if (this.#state === 'overflowed' && !this.#isAborted()) {
        throw new ReplayEvictedError(
          'this follower has too many unread Events or pending gap markers (see maxQueuedBytes)',
        );
      }
    } finally {
      this.#close();
    }
  }

  *#replayItems(first: ReturnType<Chunks['next']>, rest: Chunks): Generator<StreamItem, void> {
    for (let chunk = first; chunk.done !== true; chunk = rest.next()) {
      for (const step of chunk.value) {
        const item = this.#replayItem(step);
        if (item !== undefined) yield item;
      }
    }
  }

  /** Yields `'idle'` whenever the queue is empty. */
  *#queuedItems(): Generator<StreamItem | 'idle', void> {
    while (this.#isLive && this.#state === 'open') {
      // The credit shrinks with the backlog, so a follower that has caught up has none left.
      this.#creditBytes = Math.min(this.#creditBytes, this.#queuedBytes);
      const entry = this.#queue.shift();
      if (entry === undefined) yield 'idle';
      else yield* this.#liveItems(entry);
    }
  }

  #replayItem(step: Replayed): StreamItem | undefined {
    if (step.type === 'event') {
      this.#creditBytes += textOf(step.wire).length;
      return toItem(step.wire);
    }
    if (step.type === 'exhausted') return step;
    if (step.gap === true) this.#addGap(step.session, { after: step.after, bytes: 0 });
    return undefined;
  }

  #liveItems(entry: LiveEntry): StreamItem[] {
    if (entry.type === 'missed') {
      this.#addGap(entry.from.session, { from: entry.from, bytes: entryBytes(entry) });
      return [];
    }
    this.#queuedBytes -= entryBytes(entry);
    const event = attributesOf(entry);
    const earliest = positionOf(event);
    if (earliest === undefined) return [entry];
    const due = this.#takeDueGaps(earliest);
    const hasGap = due.some(({ after }) => after === undefined || hasGapBefore(event, after));
    if (hasGap) return [{ type: 'exhausted', ...earliest }, entry];
    const after = due[0]?.after && nextToCheck(event, due[0].after);
    if (after !== undefined) this.#addGap(earliest.session, { after, bytes: 0 });
    return [entry];
  }

  #addGap(session: string, gap: PendingGap): void {
    const pending = this.#gaps.get(session) ?? [];
    if (pending.length < MAX_GAPS_PER_SESSION) this.#gaps.set(session, [...pending, gap]);
    else this.#overflow();
  }

  #takeDueGaps(position: Position): PendingGap[] {
    const pending = this.#gaps.get(position.session);
    if (pending === undefined) return [];
    const isDue = ({ from }: PendingGap): boolean =>
      from === undefined || comparePositions(position, from) >= 0;
    const due = pending.filter(isDue);
    const later = pending.filter((gap) => !isDue(gap));
    if (later.length > 0) this.#gaps.set(position.session, later);
    else this.#gaps.delete(position.session);
    for (const { bytes } of due) this.#queuedBytes -= bytes;
    return due;
  }

  #follows(entry: LiveEntry): boolean {
    if (this.#sessions === undefined) return true;
    const { session } = entry.type === 'event' ? attributesOf(entry) : entry.from;
    return session !== undefined && this.#sessions.has(session);
  }

  #isOpen(): boolean {
    return this.#state === 'open' && !this.#isAborted();
  }

  #isAborted(): boolean {
    return this.#signal?.aborted === true;
  }

  #overflow(): void {
    this.#close();
    this.#state = 'overflowed';
  }

  readonly #close = (): void => {
    this.#state = 'closed';
    this.#followers.delete(this);
    this.#signal?.removeEventListener('abort', this.#close);
    this.#queue = new Fifo();
    this.#gaps.clear();
    this.#wakeup.wake();
  };
}

/** All followers share a live Event's object, so each item has its own copy of the attributes. */
export function liveItem(wire: WireEvent): EventItem {
  const pair = toEventItem(wire);
  const item = toItem(pair, { ...pair.event });
  return pair.received === undefined ? item : Object.assign(item, { received: pair.received });
}

/** Until someone reads `event`, a stored Event stays unparsed, and a stream needn't check it. */
function toItem(wire: WireEvent, attributes?: AepEvent): EventItem {
  const item: WireEvent & { type?: 'event' } = new SealedEvent(
    attributes,
    textOf(wire),
    () => wire.event,
  );
  item.type = 'event';
  // Not enumerable, because a copy may be given another Event.
  return Object.defineProperty(item as EventItem, 'head', { value: headOf(wire) });
}

function checkOptions(options: FollowOptions): void {
  checkOptionNames('follow', options, QUERY);
  const query = options.signal && consumerQueries.get(options.signal);
  for (const name of ['filter', 'capture']) {
    const value = own(options, name);
    if (value === undefined || value === own(query, name)) continue;
    throw new TypeError(`follow doesn't apply ${name}. Pass sessions, or apply it to the items`);
  }
}

function readSessions(options: FollowOptions): ReadonlySet<string> | undefined {
  if (!('sessions' in options)) return undefined;
  const sessions: unknown = options.sessions;
  if (Array.isArray(sessions) && sessions.every((name) => typeof name === 'string')) {
    return new Set(sessions);
  }
  throw new TypeError('sessions must be a list of names. Leave it out to follow every session');
}

function entryBytes(entry: LiveEntry): number {
  if (entry.type === 'event') return entry.json.length;
  return GAP_OVERHEAD_BYTES + entry.from.session.length;
}
