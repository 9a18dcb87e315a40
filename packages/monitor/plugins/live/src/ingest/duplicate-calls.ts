import { hash } from 'node:crypto';

import type { HookRecord } from '@aepkit/adapter-kit';
import { runsForeignHooks } from '@aepkit/agents';
import { BoundedMap } from '@aepkit/utils';

/** Longest time between a call and its copy, in milliseconds. Agents may run hooks in turn. */
const MAX_APART_MS = 30_000;
/** Maximum number of different calls that are remembered, and of equal ones. */
const MAX_CALLS = 1000;

/** One call of an agent, and the agents through whose settings it has come. */
interface SeenCall {
  readonly time: number;
  readonly hooksOf: Set<string>;
}

/**
 * Finds the copies of a hook call. An agent that reads several settings files runs our hook from
 * each of them, with the same payload. Equal calls from one file are not copies: an agent can run
 * the same command twice. So the second call from one file is matched to the second from another.
 */
export class DuplicateCalls {
  /** By the digest of what the calls say. */
  readonly #seen = new BoundedMap<readonly SeenCall[]>(MAX_CALLS);

  /** Notes a new call, and returns whether it has come through another file before. */
  isCopy({ agent, hooksOf = agent, session, hook, run, time, events }: HookRecord): boolean {
    if (!runsForeignHooks(agent)) return false;
    const digest = hash('sha256', JSON.stringify([agent, session, hook, run, events]));
    const equal = this.#seen.get(digest) ?? [];
    const recent = equal.filter((call) => Math.abs(time - call.time) <= MAX_APART_MS);

    const original = recent.find((call) => !call.hooksOf.has(hooksOf));
    if (original !== undefined) {
      original.hooksOf.add(hooksOf);
      return true;
    }
    this.#seen.set(digest, [...recent, { time, hooksOf: new Set([hooksOf]) }].slice(-MAX_CALLS));
    return false;
  }
}
