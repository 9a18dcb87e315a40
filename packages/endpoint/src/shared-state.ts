import type { SessionRef, State } from '@aepkit/plugin';
import { coalesced, serial } from '@aepkit/utils';

import type { StateTable } from './definition.js';
import { httpError } from './http-statuses.js';

/** An attempt only fails when another replica's succeeds, so retries always make progress. */
const MAX_ATTEMPTS = 100;
const MAX_BYTES = 64 * 1024 ** 2;

/** This process's copies of the states in a {@link StateTable}. */
export class SharedStates {
  readonly table: StateTable;
  readonly states: Pick<SharedState<unknown>, 'name' | 'version' | 'receive'>[] = [];

  constructor(table: StateTable) {
    this.table = table;
  }

  /**
   * Refreshes the local copies. Calls never overlap, so a stale read can't overwrite a newer one.
   */
  readonly sync: () => Promise<void> = coalesced(async () => {
    const rows = await this.table.read(this.states.flatMap(({ version }) => version ?? []));
    for (const state of this.states) {
      const row = rows.find(({ name }) => name === state.name);
      if (row?.version !== state.version) await state.receive(row?.json ?? 'null', row?.version);
    }
  });
}

/** A state that replicas change by compare-and-swap. */
export class SharedState<T> implements State<T> {
  value: T | undefined;
  version: string | undefined;
  readonly name: string;
  readonly forgetListeners: ((session: SessionRef) => void)[] = [];
  readonly #syncListeners: (() => void)[] = [];
  readonly #registry: SharedStates;
  readonly #parse: (json: string) => Promise<T | undefined>;
  readonly #enqueue = serial();

  constructor(
    registry: SharedStates,
    name: string,
    parse: (json: string) => Promise<T | undefined>,
  ) {
    this.name = name;
    this.#registry = registry;
    this.#parse = parse;
    registry.states.push(this);
  }

  async receive(json: string, version: string | undefined): Promise<void> {
    this.value = json === 'null' ? undefined : await this.#parse(json);
    this.version = version;
    for (const listener of this.#syncListeners) listener();
  }

  async save(value: T | undefined): Promise<void> {
    await this.update(() => value);
  }

  async update(change: (value: T | undefined) => T | undefined): Promise<T | undefined> {
    // Outside the queue, so that calls fail together while the database is down.
    await this.sync();
    return await this.#enqueue(async () => {
      for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
        const { name, value, version } = this;
        const next = change(value);
        if (next === value) return value;
        const json = JSON.stringify(next ?? null);
        if (Buffer.byteLength(json) > MAX_BYTES) {
          throw new RangeError(`the state ${name} is over 64 MiB`);
        }
        const isWritten = await this.#registry.table.write(name, json, version);
        await this.sync();
        if (isWritten) return value;
      }
      throw httpError('overloaded', `other replicas keep changing ${this.name}. Try again`);
    });
  }

  sync(): Promise<void> {
    return this.#registry.sync();
  }

  onSync(listener: () => void): void {
    this.#syncListeners.push(listener);
  }

  onForget(listener: (session: SessionRef) => void): void {
    this.forgetListeners.push(listener);
  }
}
