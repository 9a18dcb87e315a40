// An agent's sessions all report the same subscription's limits, each as it last saw them. An idle
// session keeps repeating stale figures, which must not overwrite newer ones.
import type { Gauges, UsageLimit } from '@aepkit/adapters/kit';
import { NEARLY_FULL_PERCENT, roundPercent } from '@aepkit/model/activity';
import { BoundedMap } from '@aepkit/utils';

import { type SessionName, toSessionKey } from '../shared/session-name.js';

const MAX_SESSIONS = 256;
/** Reset times that are closer than this belong to the same period. */
const JITTER_MS = 300_000;
/** An agent's figures expire after this long without an update. */
const MAX_AGE_MS = 8 * 86_400_000;
/** The percentages that trigger a warning, highest first. */
const THRESHOLDS = [100, NEARLY_FULL_PERCENT];

export interface SessionEntry extends SessionName {
  readonly gauges: Gauges;
}

/** An agent's latest usage limits. */
export interface AgentEntry {
  readonly agent: string;
  /** Milliseconds since 1970. */
  readonly updatedAt: number;
  readonly limits: readonly KnownLimit[];
}

interface KnownLimit extends UsageLimit {
  /** The highest threshold that has triggered a warning in this period, or 0. */
  readonly warnedPercent: number;
}

export interface GaugeState {
  readonly agents: readonly AgentEntry[];
  readonly sessions: readonly SessionEntry[];
}

/** Keeps the latest figures, and warns once per threshold and period. */
export class GaugeStore {
  readonly #agents = new Map<string, AgentEntry>();
  readonly #sessions = new BoundedMap<SessionEntry>(MAX_SESSIONS);
  readonly #warn: (agent: string, limit: UsageLimit) => void;

  constructor({ agents, sessions }: GaugeState, warn: (agent: string, limit: UsageLimit) => void) {
    for (const entry of agents) this.#agents.set(entry.agent, entry);
    for (const entry of sessions) this.#sessions.set(toSessionKey(entry), entry);
    this.#warn = warn;
  }

  get state(): GaugeState {
    const agents = [...this.#agents.values()]
      .filter(({ updatedAt }) => Date.now() - updatedAt < MAX_AGE_MS)
      .sort((a, b) => a.agent.localeCompare(b.agent));
    return { agents, sessions: [...this.#sessions.values()] };
  }

  /** Records a session's figures. Returns false if they haven't changed. */
  add({ agent, session }: SessionName, gauges: Gauges): boolean {
    const key = toSessionKey({ agent, session });
    const previous = this.#sessions.get(key)?.gauges;
    if (isSameJson(previous, gauges)) return false;
    this.#sessions.set(key, { agent, session, gauges });

    const entry = this.#agents.get(agent);
    if (gauges.limits.length > 0 && (entry === undefined || isNewer(gauges, entry, previous))) {
      this.#setLimits(agent, gauges);
    }
    return true;
  }

  forget(name: SessionName): void {
    this.#sessions.delete(toSessionKey(name));
  }

  #setLimits(agent: string, { limits, time = Infinity }: Gauges): void {
    const stored = this.#agents.get(agent)?.limits ?? [];
    const reported = limits.map((limit) => this.#checkThresholds(agent, limit, stored));
    // After a reset, agents omit a limit until they have a new figure. If it disappears before its
    // reset, the plan no longer has that limit.
    const updatedAt = Math.min(time, Date.now());
    const resetLimits = stored
      .filter((limit) => findWindow(limits, limit) === undefined)
      .filter(({ resetsAt }) => resetsAt <= updatedAt && Date.now() - resetsAt < MAX_AGE_MS);
    const mergedLimits = [...reported, ...resetLimits].sort((a, b) => a.windowMs - b.windowMs);
    this.#agents.set(agent, { agent, updatedAt, limits: mergedLimits });
  }

  #checkThresholds(agent: string, limit: UsageLimit, stored: readonly KnownLimit[]): KnownLimit {
    const before = findWindow(stored, limit);
    const isSamePeriod = before !== undefined && !isLaterPeriod(limit, before);
    const warnedPercent = isSamePeriod ? before.warnedPercent : 0;
    const threshold = THRESHOLDS.find((each) => roundPercent(limit.usedPercent) >= each) ?? 0;
    if (threshold > warnedPercent && limit.resetsAt > Date.now()) this.#warn(agent, limit);
    return { ...limit, warnedPercent: Math.max(threshold, warnedPercent) };
  }
}

/** @param previous the same session's last report */
function isNewer(gauges: Gauges, entry: AgentEntry, previous: Gauges | undefined): boolean {
  if (gauges.time !== undefined) return gauges.time >= entry.updatedAt;
  // Within a session, a limit only changes with a fresh API response. Any change is therefore
  // current, even a drop, as after a plan upgrade.
  const hasChanged = gauges.limits.some(
    (limit) => previous !== undefined && !isSameJson(findWindow(previous.limits, limit), limit),
  );
  return hasChanged || gauges.limits.every((limit) => !isBehind(limit, entry.limits));
}

/** Returns whether a figure is from an earlier period, or is lower within the same period. */
function isBehind(limit: UsageLimit, stored: readonly UsageLimit[]): boolean {
  const other = findWindow(stored, limit);
  if (other === undefined || isLaterPeriod(limit, other)) return false;
  return isLaterPeriod(other, limit) || limit.usedPercent < other.usedPercent;
}

function isLaterPeriod(limit: UsageLimit, other: UsageLimit): boolean {
  return limit.resetsAt > other.resetsAt + JITTER_MS;
}

function findWindow<T extends UsageLimit>(limits: readonly T[], { windowMs }: UsageLimit) {
  return limits.find((each) => each.windowMs === windowMs);
}

/** Compares as JSON, because saving drops undefined properties. */
function isSameJson(a: object | undefined, b: object): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
