import { comparePositions } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { DeliveredPosition } from './contracts.js';
import type { SourcePosition } from './delivery.js';

/** Maximum number of positions that `Sink.close` gets. */
export const MAX_DELIVERED_POSITIONS = 300;
/** Maximum additional sources per session name. Beyond that, the oldest is evicted. */
const MAX_SOURCES = 64;
/** Sessions are evicted this many at a time, because a true LRU would slow every delivery. */
const SLACK = 64;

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
  #stamp = 0;
  // The next Event usually belongs to the same session and subscription.
  #entry: SessionEntry | undefined;

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  /**
   * Records the highest position of each `(source, session)` that was written for a subscription.
   */
  record(sub: string, latest: readonly SourcePosition[]): void {
    for (const position of latest) {
      if (this.#entry?.sub !== sub || this.#entry.session !== position.session) {
        this.#entry = this.#findOrAddEntry(sub, position);
      }
      this.#stamp += 1;
      this.#entry.stamp = this.#stamp;
      advancePosition(this.#entry, position);
    }
  }

  remove(subscription: string): void {
    this.#bySubscription.delete(subscription);
    this.#entry = undefined;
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
    const known = sessions.get(session);
    if (known !== undefined) return known;

    if (sessions.size >= this.#maxSessions + SLACK) {
      const sorted = [...sessions.values()].sort(latestFirst);
      for (const silent of sorted.slice(this.#maxSessions)) sessions.delete(silent.session);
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
  const known = others.get(position.source);
  if (known === undefined || comparePositions(position, known) > 0) {
    others.set(position.source, position);
  }
}
