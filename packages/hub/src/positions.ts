import type { DeliveredPosition } from '@aepkit/binding';
import { comparePositions } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { SourcePosition } from './delivery.js';

/** Maximum number of positions that `Sink.close` gets. */
export const MAX_DELIVERED_POSITIONS = 300;
/** Maximum additional sources per session name. Beyond that, the oldest is evicted. */
const MAX_SOURCES = 64;
/** Sessions are evicted this many at a time, because a true LRU would slow every delivery. */
const EVICTION_BATCH_SIZE = 64;

const latestFirst = (a: SessionEntry, b: SessionEntry): number => b.stamp - a.stamp;

interface SessionEntry {
  /** The subscription id. */
  readonly sub: string;
  readonly session: string;
  /** Logical time of the last write. */
  stamp: number;
  /** The first source. Its position is inlined, so that updates don't allocate. */
  readonly source: string;
  epoch: number;
  seq: number;
  /** Further sources that use the same session name. Rare. */
  others: BoundedMap<SourcePosition> | undefined;
}

/**
 * Tracks the last position written per subscription and session, which is reported when a consumer
 * is closed (AEP-0003 §3.5). Only the `maxSessions` most recently active are kept.
 */
export class DeliveredPositions {
  readonly #maxSessions: number;
  readonly #bySubscription = new Map<string, Map<string, SessionEntry>>();
  #clock = 0;
  // The next Event usually belongs to the same session and subscription.
  #lastEntry: SessionEntry | undefined;

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  /**
   * Records the highest position of each `(source, session)` that was written for a subscription.
   */
  record(sub: string, positions: readonly SourcePosition[]): void {
    for (const position of positions) {
      if (this.#lastEntry?.sub !== sub || this.#lastEntry.session !== position.session) {
        this.#lastEntry = this.#findOrAddEntry(sub, position);
      }
      this.#clock += 1;
      this.#lastEntry.stamp = this.#clock;
      advancePosition(this.#lastEntry, position);
    }
  }

  remove(subscription: string): void {
    this.#bySubscription.delete(subscription);
    this.#lastEntry = undefined;
  }

  /**
   * Returns positions, latest session first. If several sources use one session name, it returns
   * the lowest position, because a resume names only the session.
   */
  list(): readonly DeliveredPosition[] {
    const entries = [...this.#bySubscription.values()]
      .flatMap((sessions) => [...sessions.values()])
      .sort(latestFirst);
    return entries.slice(0, this.#maxSessions).map((entry) => {
      const positions = [entry, ...(entry.others?.values() ?? [])].sort(comparePositions);
      const { epoch, seq } = positions[0] ?? entry;
      return { sub: entry.sub, session: entry.session, epoch, seq };
    });
  }

  #findOrAddEntry(sub: string, { session, source, epoch, seq }: SourcePosition): SessionEntry {
    let sessions = this.#bySubscription.get(sub);
    if (sessions === undefined) {
      sessions = new Map();
      this.#bySubscription.set(sub, sessions);
    }
    const existing = sessions.get(session);
    if (existing !== undefined) return existing;

    if (sessions.size >= this.#maxSessions + EVICTION_BATCH_SIZE) {
      const sorted = [...sessions.values()].sort(latestFirst);
      for (const stale of sorted.slice(this.#maxSessions)) sessions.delete(stale.session);
    }
    const entry = { sub, session, source, epoch, seq, stamp: 0, others: undefined };
    sessions.set(session, entry);
    return entry;
  }
}

/** A redelivery does not move a position back. */
function advancePosition(entry: SessionEntry, position: SourcePosition): void {
  if (entry.source === position.source) {
    if (comparePositions(position, entry) <= 0) return;
    entry.epoch = position.epoch;
    entry.seq = position.seq;
    return;
  }

  entry.others ??= new BoundedMap(MAX_SOURCES);
  const { others } = entry;
  const existing = others.get(position.source);
  if (existing === undefined || comparePositions(position, existing) > 0) {
    others.set(position.source, position);
  }
}
