// One process at a time holds a name. It picks its own id, so that it can repeat any request.

/** A standby asks every second, but that's only written down now and then. */
const STANDBY_REFRESH_MS = 3000;
const STANDBY_EXPIRY_MS = 8000;
/** They have to fit into a text of the log's `names`. More can wait, but aren't counted. */
const MAX_STANDBYS = 16;
/** After an outage every hold looks expired, so its holder gets this long to renew it. */
const GRACE_MS = 5000;

type Standby = readonly [holder: string, seenAt: number];

/** The part of a stored consumer that says who is using it. Times are in Unix milliseconds. */
export interface Hold {
  /** The process that opened it last, and the only one that may save its place. */
  readonly holder?: string | undefined;
  /** How long after `seenAt` that process keeps the name. Absent once it has released it. */
  readonly holdMs?: number | undefined;
  readonly seenAt: number;
  readonly standbys?: readonly Standby[] | undefined;
  /** When a standby first found the hold about to end. */
  readonly challengedAt?: number | undefined;
}

export function isHeld({ holdMs = 0, seenAt }: Hold): boolean {
  return isRecent(seenAt, holdMs);
}

/** Returns whether a standby's turn has come. */
export function isFree(hold: Hold): boolean {
  const { holdMs, challengedAt } = hold;
  if (holdMs === undefined) return true;
  return !isHeld(hold) && challengedAt !== undefined && !isRecent(challengedAt, GRACE_MS);
}

export function secondsLeft({ holdMs = 0, seenAt }: Hold): number {
  return Math.ceil((seenAt + holdMs - Date.now()) / 1000);
}

export function listStandbys({ standbys = [] }: Hold): Standby[] {
  return standbys.filter(([, seenAt]) => isRecent(seenAt, STANDBY_EXPIRY_MS));
}

/** A process without an id reads the name, but doesn't keep others out. */
export function take<T extends Hold>(stored: T, holder: string | undefined, holdMs: number): T {
  const others = listStandbys(stored).filter(([id]) => id !== holder);
  return {
    ...stored,
    holder,
    holdMs: holder === undefined ? undefined : holdMs,
    seenAt: Date.now(),
    standbys: others.length === 0 ? undefined : others,
    challengedAt: undefined,
  };
}

/** A released name stays released, even if an earlier renewal arrives late. */
export function renew<T extends Hold>(stored: T, { release }: { readonly release: boolean }): T {
  const holdMs = release ? undefined : stored.holdMs;
  return { ...stored, seenAt: Date.now(), holdMs, challengedAt: undefined };
}

/** Returns `stored` itself if there's nothing to write. */
export function standBy<T extends Hold>(stored: T, holder: string): T {
  const { seenAt, holdMs = 0, challengedAt } = stored;
  const challenges = challengedAt === undefined && !isRecent(seenAt, holdMs - GRACE_MS);
  return addStandby(challenges ? { ...stored, challengedAt: Date.now() } : stored, holder);
}

function addStandby<T extends Hold>(stored: T, holder: string): T {
  const standbys = listStandbys(stored);
  const others = standbys.filter(([id]) => id !== holder);
  const isListed = standbys.some(([id, at]) => id === holder && isRecent(at, STANDBY_REFRESH_MS));
  if (isListed || others.length >= MAX_STANDBYS) return stored;
  return { ...stored, standbys: [...others, [holder, Date.now()]] };
}

/** After the clock has been set back, a dead process mustn't keep its name until it catches up. */
function isRecent(time: number, ms: number): boolean {
  return Math.abs(Date.now() - time) < ms;
}
