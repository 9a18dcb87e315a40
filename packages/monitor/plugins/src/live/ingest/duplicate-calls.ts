import { hash } from 'node:crypto';

import { ADAPTERS } from '@aepkit/adapters';
import { type HookRecord, isDerivedKey } from '@aepkit/adapters/kit';
import { runsForeignHooks } from '@aepkit/agents';
import { BoundedMap } from '@aepkit/utils';

/** The maximum gap between a call and its copy. Agents may run their hooks sequentially. */
const MAX_GAP_MS = 30_000;
/** Limits both the distinct calls that are remembered and the repeats of each. */
const MAX_CALLS = 1000;
const STAMPING_AGENTS = new Set(
  ADAPTERS.filter((each) => each.stampsCalls).map(({ name }) => name),
);

/** A call, and the hooks that have delivered it so far. */
interface SeenCall {
  readonly time: number;
  readonly origins: Set<string>;
}

/**
 * Detects copies of a hook call. An agent that reads several settings files runs our hook once for
 * each, with the same payload. Identical calls from a single file aren't copies, since an agent can
 * run the same command twice, so the nth call from one file is paired with the nth from another.
 */
export class DuplicateCalls {
  /** By content digest. */
  readonly #seen = new BoundedMap<readonly SeenCall[]>(MAX_CALLS);

  /** Records a call, and returns whether it has already arrived through another settings file. */
  isCopy({ agent, hooksOf = agent, key, session, hook, run, time, events }: HookRecord): boolean {
    // The user's and the project's hooks look alike, but each gives the call a key of its own.
    const isStamped = STAMPING_AGENTS.has(agent) && key !== undefined && !isDerivedKey(key);
    if (!isStamped && !runsForeignHooks(agent)) return false;
    const origin = isStamped ? key : hooksOf;
    const digest = hash(
      'sha256',
      JSON.stringify([agent, session, hook, run, isStamped && time, events]),
    );
    const identicalCalls = this.#seen.get(digest) ?? [];
    const recent = identicalCalls.filter((call) => Math.abs(time - call.time) <= MAX_GAP_MS);

    const original = recent.find((call) => !call.origins.has(origin));
    if (original !== undefined) {
      original.origins.add(origin);
      return true;
    }
    this.#seen.set(digest, [...recent, { time, origins: new Set([origin]) }].slice(-MAX_CALLS));
    return false;
  }
}
