import { createId } from '@aepkit/envelope';
import type { Names } from '@aepkit/hub';

import { httpError } from '../../http-statuses.js';

/** Each one is a value of a metric's label. */
const MAX_CONSUMERS = 1000;
/** A program that makes up a name for each run must not use up everyone's. */
const MAX_PER_TOKEN = 100;
/** Leaves the log's other names to other features. */
const PREFIX = 'consumer ';
/** Only processes that share a name contend for it. */
const MAX_ATTEMPTS = 20;

/** What's stored under a consumer's name. */
export interface Consumer {
  /** Tells it from a deleted consumer of the same name, whose process may still be running. */
  readonly id: string;
  /** The name of the token that it belongs to. */
  readonly token: string;
  /** In normal form. */
  readonly filter: string;
  readonly prefixes?: readonly string[] | undefined;
  readonly cursor: string;
  /** In Unix milliseconds. */
  readonly seenAt: number;
}

type Change<Next> = (stored: Consumer | undefined) => Next | Promise<Next>;

/** The named consumers of a log, which all of its replicas share. */
export class Registry {
  readonly #names: Names;

  constructor(names: Names) {
    this.#names = names;
  }

  /** Sorted by name. */
  async list(): Promise<(Consumer & { readonly name: string })[]> {
    return [...(await this.#names.list())]
      .filter(([key]) => key.startsWith(PREFIX))
      .map(([key, text]) => ({ ...(JSON.parse(text) as Consumer), name: key.slice(PREFIX.length) }))
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }

  /**
   * Returns a consumer that starts with all that's stored, for {@link Registry.update} to save.
   *
   * @throws RouteError if there are too many
   */
  async create(fields: Omit<Consumer, 'id' | 'cursor'>): Promise<Consumer> {
    const all = await this.list();
    const advice = 'Delete unused ones with aep consumers delete NAME';
    if (all.length >= MAX_CONSUMERS) {
      throw httpError('too-many-consumers', `the server has ${MAX_CONSUMERS} names. ${advice}`);
    }
    if (all.filter(({ token }) => token === fields.token).length >= MAX_PER_TOKEN) {
      throw httpError('too-many-consumers', `the token has ${MAX_PER_TOKEN} names. ${advice}`);
    }
    return { id: createId(), cursor: '', ...fields };
  }

  /** Atomically replaces a consumer, or with undefined, deletes it. `change` may run again. */
  async update<Next extends Consumer | undefined>(
    name: string,
    change: Change<Next>,
  ): Promise<Next> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const text = await this.#names.get(PREFIX + name);
      const next = await change(text === undefined ? undefined : (JSON.parse(text) as Consumer));
      if (await this.#names.compareAndSet(PREFIX + name, text, next && JSON.stringify(next))) {
        return next;
      }
    }
    const message = 'too many processes use this name at once. Try again';
    throw httpError('overloaded', message, { 'retry-after': '1' });
  }
}
