// All sessions of an agent report the limits of one subscription, each as it last saw them. An idle
// session repeats its old figures, which must not replace newer ones.
import { NEARLY_FULL_PERCENT, roundPercent } from '@aepkit/activity';
import type { Gauges, UsageLimit } from '@aepkit/adapter-kit';
import { BoundedMap } from '@aepkit/utils';

import { type SessionName, toSessionKey } from '../shared/session-name.js';

const MAX_SESSIONS = 256;
/** Reset times of one period differ by less than this, in milliseconds. */
const JITTER_MS = 300_000;
/** Figures of an agent that has reported none for this long are dropped, in milliseconds. */
const MAX_AGE_MS = 8 * 86_400_000;
/** Percentages that cause a warning, the highest first. */
const THRESHOLDS = [100, NEARLY_FULL_PERCENT];

/** The latest figures of a session. */
export interface SessionEntry extends SessionName {
  readonly gauges: Gauges;
}

/** The latest limits of an agent. */
export interface AgentEntry {
  readonly agent: string;
  /** Milliseconds since 1970. */
  readonly updatedAt: number;
  readonly limits: readonly KnownLimit[];
}

interface KnownLimit extends UsageLimit {
  /** The highest threshold that has caused a warning in this period, or 0. */
  readonly warnedPercent: number;
}

/** All that a {@link GaugeStore} knows, as JSON. */
export interface GaugeState {
  readonly agents: readonly AgentEntry[];
  readonly sessions: readonly SessionEntry[];
}

/** Keeps the latest figures, and warns once at each threshold of each period. */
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

  /** Takes the figures of a session. Returns false if it has reported the same before. */
  add({ agent, session }: SessionName, gauges: Gauges): boolean {
    const key = toSessionKey({ agent, session });
    const previous = this.#sessions.get(key)?.gauges;
    if (isSame(previous, gauges)) return false;
    this.#sessions.set(key, { agent, session, gauges });

    const known = this.#agents.get(agent);
    if (gauges.limits.length > 0 && (known === undefined || isNewer(gauges, known, previous))) {
      this.#setLimits(agent, gauges);
    }
    return true;
  }

  forget(name: SessionName): void {
    this.#sessions.delete(toSessionKey(name));
  }

  #setLimits(agent: string, { limits, time = Infinity }: Gauges): void {
    const known = this.#agents.get(agent)?.limits ?? [];
    const reported = limits.map((limit) => this.#checkThresholds(agent, limit, known));
    // After its reset, an agent leaves a limit out until it has a new figure. If it does so
    // earlier, the plan no longer has that limit.
    const updatedAt = Math.min(time, Date.now());
    const others = known.filter((limit) => findWindow(limits, limit) === undefined);
    const all = [
      ...reported,
      ...others.filter(
        ({ resetsAt }) => resetsAt <= updatedAt && Date.now() - resetsAt < MAX_AGE_MS,
      ),
    ];
    all.sort((a, b) => a.windowMs - b.windowMs);
    this.#agents.set(agent, { agent, updatedAt, limits: all });
  }

  #checkThresholds(agent: string, limit: UsageLimit, known: readonly KnownLimit[]): KnownLimit {
    const before = findWindow(known, limit);
    const isSamePeriod = before !== undefined && !isLaterPeriod(limit, before);
    const warnedPercent = isSamePeriod ? before.warnedPercent : 0;
    const reached = THRESHOLDS.find((each) => roundPercent(limit.usedPercent) >= each) ?? 0;
    if (reached > warnedPercent && limit.resetsAt > Date.now()) this.#warn(agent, limit);
    return { ...limit, warnedPercent: Math.max(reached, warnedPercent) };
  }
}

/** @param previous the last report of the same session */
function isNewer(gauges: Gauges, known: AgentEntry, previous: Gauges | undefined): boolean {
  if (gauges.time !== undefined) return gauges.time >= known.updatedAt;
  // Only a new response of the vendor changes a limit in a session. So that counts also if the
  // figure has fallen, as after an upgrade of the subscription.
  const hasChanged = gauges.limits.some(
    (limit) => previous !== undefined && !isSame(findWindow(previous.limits, limit), limit),
  );
  return hasChanged || gauges.limits.every((limit) => !isBehind(limit, known.limits));
}

/** Returns whether a figure is from an earlier period than the known one, or lower in the same. */
function isBehind(limit: UsageLimit, known: readonly UsageLimit[]): boolean {
  const other = findWindow(known, limit);
  if (other === undefined || isLaterPeriod(limit, other)) return false;
  return isLaterPeriod(other, limit) || limit.usedPercent < other.usedPercent;
}

function isLaterPeriod(limit: UsageLimit, other: UsageLimit): boolean {
  return limit.resetsAt > other.resetsAt + JITTER_MS;
}

function findWindow<T extends UsageLimit>(limits: readonly T[], { windowMs }: UsageLimit) {
  return limits.find((each) => each.windowMs === windowMs);
}

/** The file has lost the members that are undefined, so this compares JSON. */
function isSame(a: object | undefined, b: object): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
