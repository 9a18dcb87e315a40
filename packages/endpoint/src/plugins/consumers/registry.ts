import { DEFAULT_TOKEN } from '@aepkit/access/internal';
import {
  isOutsidePrefixes,
  OWNER,
  type Principal,
  SCOPES,
  senderOf,
} from '@aepkit/access/internal/principal';
import type { Names } from '@aepkit/hub';
import { systemTimers, within } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import type { Hold } from './hold.js';

/** Leaves the log's other names to other features. */
const PREFIX = 'consumer ';
/** Only processes that share a name contend for it. */
const MAX_ATTEMPTS = 20;
/** A database without its standby doesn't fail a write, but never finishes it. */
const WRITE_TIMEOUT_MS = 1500;

/** What's stored under a consumer's name. */
export interface Consumer extends Hold {
  /** Changes if it's reset, or deleted and created again, which voids the saves from before. */
  readonly id: string;
  /** The name of the token that it belongs to. */
  readonly token: string;
  /** That token's first prefix, if any, since its name could pass to another customer. */
  readonly customer?: string | undefined;
  /** In normal form. */
  readonly filter: string;
  readonly prefixes?: readonly string[] | undefined;
  /** Empty in one that an earlier version has created, until it's opened. */
  readonly cursor: string;
}

export interface Updated {
  readonly consumer: Consumer;
  /** Whether the log has its place. */
  readonly isSaved: boolean;
}

/** A change that the log couldn't take. It counts for as long as the log has the text `base`. */
interface Unwritten {
  readonly base: string;
  readonly consumer: Consumer;
}

/** With the server's own `AEP_TOKEN`, `aep` signs in as the owner, but a program uses the token. */
const OPERATOR: readonly string[] = [OWNER, DEFAULT_TOKEN];

export function belongsTo({ token, customer }: Consumer, caller: Principal): boolean {
  const sender = senderOf(caller);
  // A line in the token file can have the same name, with fewer rights.
  const hasAllRights =
    caller.only === undefined && SCOPES.every((scope) => caller.scopes.has(scope));
  const isOperator = OPERATOR.includes(sender) && hasAllRights;
  if (token !== sender && !(isOperator && OPERATOR.includes(token))) return false;
  return customer === undefined || !isOutsidePrefixes(caller, customer);
}

/** Calls `attempt` until it has no conflict with another writer, and so returns something. */
export async function retryConflicts<T>(attempt: () => Promise<T | undefined>): Promise<T> {
  for (let count = 0; count < MAX_ATTEMPTS; count += 1) {
    const result = await attempt();
    if (result !== undefined) return result;
  }
  const message = 'too many processes change this name at once. Try again';
  throw httpError('overloaded', message, { 'retry-after': '1' });
}

/** The named consumers of a log, which all of its replicas share. */
export class Registry {
  readonly #names: Names;
  readonly #onOutage: (error: unknown) => void;
  readonly #unwritten = new Map<string, Unwritten>();
  #isFailing = false;

  /** @param onOutage called when writes start to fail */
  constructor(names: Names, onOutage: (error: unknown) => void) {
    this.#names = names;
    this.#onOutage = onOutage;
  }

  async list(): Promise<Map<string, Consumer>> {
    const consumers = new Map<string, Consumer>();
    for (const [name, text] of await this.#names.list()) {
      const key = name.slice(PREFIX.length);
      if (name.startsWith(PREFIX)) consumers.set(key, this.#read(key, text));
    }
    return consumers;
  }

  async get(key: string): Promise<Consumer | undefined> {
    const text = await this.#names.get(PREFIX + key);
    return text === undefined ? undefined : this.#read(key, text);
  }

  /** Returns false if it exists. */
  async create(key: string, consumer: Consumer): Promise<boolean> {
    return await this.#names.compareAndSet(PREFIX + key, undefined, JSON.stringify(consumer));
  }

  /** Atomically replaces or deletes a consumer in the log. `change` may run again. */
  async write(
    key: string,
    change: (stored: Consumer | undefined) => Consumer | undefined,
  ): Promise<void> {
    await retryConflicts(async () => {
      const text = await this.#names.get(PREFIX + key);
      const next = change(text === undefined ? undefined : this.#read(key, text));
      const isSet = await this.#names.compareAndSet(
        PREFIX + key,
        text,
        next && JSON.stringify(next),
      );
      return isSet || undefined;
    });
    this.#unwritten.delete(key);
  }

  /**
   * Changes an existing consumer. If the log can't be written, this replica keeps the change in
   * memory, so that a full disk doesn't stop readers. `change` may run again.
   */
  async update(
    key: string,
    change: (stored: Consumer) => Consumer | Promise<Consumer>,
  ): Promise<Updated | 'missing'> {
    return await retryConflicts<Updated | 'missing'>(async () => {
      const base = await this.#names.get(PREFIX + key);
      if (base === undefined) return 'missing';
      const unwritten = this.#unwritten.get(key);
      const stored = this.#read(key, base);
      const consumer = await change(stored);
      const isWritten = consumer === stored ? undefined : await this.#tryWrite(key, base, consumer);
      if (isWritten === true) {
        this.#unwritten.delete(key);
        return { consumer, isSaved: true };
      }
      if (isWritten === false || this.#unwritten.get(key) !== unwritten) return undefined;
      if (consumer !== stored) this.#unwritten.set(key, { base, consumer });
      return { consumer, isSaved: consumer.cursor === (JSON.parse(base) as Consumer).cursor };
    });
  }

  #read(key: string, text: string): Consumer {
    const unwritten = this.#unwritten.get(key);
    return unwritten?.base === text ? unwritten.consumer : (JSON.parse(text) as Consumer);
  }

  /** Returns false after a conflict, and undefined if the log has failed. */
  async #tryWrite(key: string, base: string, next: Consumer): Promise<boolean | undefined> {
    try {
      const writing = this.#names.compareAndSet(PREFIX + key, base, JSON.stringify(next));
      const isSet = await within(systemTimers, WRITE_TIMEOUT_MS, writing);
      if (isSet === undefined) throw new Error(`a write has taken over ${WRITE_TIMEOUT_MS} ms`);
      this.#isFailing = false;
      return isSet;
    } catch (error) {
      if (!this.#isFailing) this.#onOutage(error);
      this.#isFailing = true;
      return undefined;
    }
  }
}
