import { hash } from 'node:crypto';

import type { HookRecord } from '@aepkit/adapters/kit';
import { runsForeignHooks } from '@aepkit/agents';
import { BoundedMap } from '@aepkit/utils';

/** The maximum gap between a call and its copy. Agents may run their hooks sequentially. */
const MAX_GAP_MS = 30_000;
/** Limits both the distinct calls that are remembered and the repeats of each. */
const MAX_CALLS = 1000;

/** A call, and the agents whose settings files have delivered it so far. */
interface SeenCall {
  readonly time: number;
  readonly hooksOf: Set<string>;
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
  isCopy({ agent, hooksOf = agent, session, hook, run, time, events }: HookRecord): boolean {
    if (!runsForeignHooks(agent)) return false;
    const digest = hash('sha256', JSON.stringify([agent, session, hook, run, events]));
    const identicalCalls = this.#seen.get(digest) ?? [];
    const recent = identicalCalls.filter((call) => Math.abs(time - call.time) <= MAX_GAP_MS);

    const original = recent.find((call) => !call.hooksOf.has(hooksOf));
    if (original !== undefined) {
      original.hooksOf.add(hooksOf);
      return true;
    }
    this.#seen.set(digest, [...recent, { time, hooksOf: new Set([hooksOf]) }].slice(-MAX_CALLS));
    return false;
  }
}
