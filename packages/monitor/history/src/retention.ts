// Chooses what a retention deletes. `@aepkit/history-postgres` follows the same rules. Whether a
// session is old never depends on the time of an Event, since its sender can write any time there.
import { findDeliverer, OWNER, UNKNOWN } from '@aepkit/access/principal';

/** Sessions to keep, for {@link History.prune}. Pinned sessions stay in any case. */
export interface Retention {
  /** Delete sessions whose last Event arrived before this time, in milliseconds since 1970. */
  readonly before?: number | undefined;
  /**
   * Delete sessions until the history needs at most this much space: the oldest ones of the largest
   * sender. A session stays for an hour after its last Event, unless its sender is not the owner
   * and has more than half of this space.
   */
  readonly maxBytes?: number | undefined;
  /**
   * Keep sessions that have an Event after this offset, for example because it was not sent yet.
   */
  readonly keepAfter?: number | undefined;
}

/** Events that a retention deletes together: a session, or the `LOOSE` Events of a sender. */
export interface Unit {
  /** Null for loose Events. */
  readonly sessionId: number | null;
  readonly sender: string;
  /** Size of the JSON text of its Events, and of the commands for it. */
  readonly bytes: number;
  /** Arrival of its last Event. Null for loose Events, which only go if their sender floods. */
  readonly arrivedAt: number | null;
  /** Time of its latest Event. It only orders the sessions of the owner. */
  readonly lastTime?: number | null;
  readonly lastOffset: number;
  readonly pinned: boolean | number;
}

/** Time after its last Event in which a session counts as running, in milliseconds. */
const QUIET_MS = 3_600_000;

/** The units of one sender. */
interface Share {
  readonly sender: string;
  /** Pinned units count too. Otherwise the others would pay for a flood that its sender pins. */
  bytes: number;
  /** Units that may be deleted, the oldest last. */
  readonly units: Unit[];
}

/** Returns the units to delete. `maxBytes` limits the sum of their `bytes`. */
export function chooseExpired(units: readonly Unit[], retention: Retention, now: number): Unit[] {
  const { before = -Infinity, maxBytes = Infinity, keepAfter = Infinity } = retention;
  const isOld = ({ arrivedAt, lastOffset, pinned }: Unit): boolean =>
    arrivedAt !== null && arrivedAt < before && lastOffset <= keepAfter && !pinned;
  const expired = units.filter(isOld);
  const rest = units.filter((unit) => !isOld(unit));

  const shares = toShares(rest, keepAfter);
  let bytes = sumBytes(rest);
  while (bytes > maxBytes) {
    const unit = takeNext(shares, maxBytes, now);
    if (unit === undefined) break;
    expired.push(unit);
    bytes -= unit.bytes;
  }
  return expired;
}

/** Returns the size of some units. */
export function sumBytes(units: readonly Unit[]): number {
  return units.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * An import stores the newest sessions first. By their arrival alone, they would be deleted first.
 */
function findLastUse({ sender, arrivedAt, lastTime }: Unit): number {
  if (arrivedAt === null) return Number.MAX_SAFE_INTEGER;
  return sender === OWNER ? Math.min(arrivedAt, lastTime ?? arrivedAt) : arrivedAt;
}

function toShares(units: readonly Unit[], keepAfter: number): Share[] {
  const newestFirst = units.toSorted(
    (a, b) => findLastUse(b) - findLastUse(a) || b.lastOffset - a.lastOffset,
  );
  const shares = new Map<string, Share>();
  for (const unit of newestFirst) {
    // As two senders, the owner would lose new sessions while those from before an upgrade stay.
    const sender = unit.sender === UNKNOWN ? OWNER : unit.sender;
    const share = shares.get(sender) ?? { sender, bytes: 0, units: [] };
    shares.set(sender, share);
    share.bytes += unit.bytes;
    if (unit.lastOffset <= keepAfter && !unit.pinned) share.units.push(unit);
  }
  return [...shares.values()];
}

/** Removes and returns the oldest unit of the largest sender that can give one up. */
function takeNext(shares: Share[], maxBytes: number, now: number): Unit | undefined {
  const delivered = sumByDeliverer(shares);
  for (const share of shares.sort((a, b) => b.bytes - a.bytes)) {
    const hasMost = (delivered.get(findDeliverer(share.sender)) ?? 0) > maxBytes / 2;
    const oldest = share.units.at(-1);
    const isQuiet = (oldest?.arrivedAt ?? now) < now - QUIET_MS;
    if (oldest !== undefined && (isQuiet || (hasMost && share.sender !== OWNER))) {
      share.bytes -= oldest.bytes;
      return share.units.pop();
    }
    // The others must not pay for a sender whose Events have to stay for now.
    if (hasMost) return undefined;
  }
  return undefined;
}

/** A token can also send as `anonymous@token`, and must not get half of the space twice. */
function sumByDeliverer(shares: readonly Share[]): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { sender, bytes } of shares) {
    const deliverer = findDeliverer(sender);
    sums.set(deliverer, (sums.get(deliverer) ?? 0) + bytes);
  }
  return sums;
}
