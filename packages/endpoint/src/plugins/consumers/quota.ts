// Limits the number of names, without listing all of them for each new one.
import type { Names } from '@aepkit/hub';
import { coalesced, serial } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import { type Registry, retryConflicts } from './registry.js';

/** Each one is a value of a metric's label. Replicas can pass it by what they add in a moment. */
const MAX_CONSUMERS = 1000;
/** A program that makes up a name for each run must not use up everyone's. */
const MAX_PER_TOKEN = 100;
/** Under this and its name, a token has the names that it has just been granted. */
const PREFIX = 'granted ';
const CENSUS_MS = 5000;
/** By then, a name that was granted is in every replica's census, or was never created. */
const GRANT_MS = 60_000;
const ADVICE = 'Delete unused ones with aep consumers delete NAME';

type Grant = readonly [key: string, time: number];

export class Quota {
  readonly #names: Names;
  readonly #registry: Registry;
  /** Requests of one token would only get in each other's way. */
  readonly #turns = new Map<string, ReturnType<typeof serial>>();
  /** The token of each name. */
  #census = new Map<string, string>();
  #countedAt = -Infinity;

  constructor(names: Names, registry: Registry) {
    this.#names = names;
    this.#registry = registry;
  }

  /** @throws RouteError if the token can't have another name */
  async grant(token: string, key: string): Promise<void> {
    const inTurn = this.#turns.get(token) ?? serial();
    this.#turns.set(token, inTurn);
    await inTurn(async () => {
      if (performance.now() - this.#countedAt > CENSUS_MS) await this.#count();
      await this.#changeGrants(token, async (grants) => {
        // Another replica may have deleted some.
        if (this.#findExcess(token, key, grants) !== undefined) await this.#count();
        const excess = this.#findExcess(token, key, grants);
        if (excess !== undefined) throw httpError('too-many-consumers', `${excess}. ${ADVICE}`);
        this.#census.set(key, token);
        return [...grants.filter(([each]) => each !== key), [key, Date.now()]];
      });
    });
  }

  /** Call this after deleting a name. */
  async free(token: string, key: string): Promise<void> {
    this.#census.delete(key);
    await this.#changeGrants(token, (grants) => grants.filter(([each]) => each !== key));
  }

  readonly #count = coalesced(async () => {
    const startedAt = performance.now();
    const consumers = await this.#registry.list();
    this.#census = new Map(Array.from(consumers, ([key, { token }]) => [key, token]));
    this.#countedAt = startedAt;
  });

  #findExcess(token: string, key: string, grants: readonly Grant[]): string | undefined {
    const own = new Set([key, ...grants.map(([each]) => each)]);
    for (const [each, owner] of this.#census) if (owner === token) own.add(each);
    if (own.size > MAX_PER_TOKEN) return `the token has ${MAX_PER_TOKEN} names`;
    const isFull = this.#census.size >= MAX_CONSUMERS && !this.#census.has(key);
    return isFull ? `the server has ${MAX_CONSUMERS} names` : undefined;
  }

  async #changeGrants(
    token: string,
    change: (grants: readonly Grant[]) => Grant[] | Promise<Grant[]>,
  ): Promise<void> {
    await retryConflicts(async () => {
      const text = await this.#names.get(PREFIX + token);
      const stored = JSON.parse(text ?? '[]') as Grant[];
      const grants = await change(stored.filter(([, time]) => Date.now() - time < GRANT_MS));
      const next = grants.length === 0 ? undefined : JSON.stringify(grants);
      return (
        next === text || (await this.#names.compareAndSet(PREFIX + token, text, next)) || undefined
      );
    });
  }
}
