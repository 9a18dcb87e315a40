// What operators see of the named consumers: a list, and metrics.
import type { Principal } from '@aepkit/access';
import type { Host, ReadableLog } from '@aepkit/plugin';
import { coalesced, systemTimers, within } from '@aepkit/utils';

import { STORE_TIMEOUT_MS } from '../../health.js';
import { isHeld, listStandbys } from './hold.js';
import { type Lag, measureLag } from './places.js';
import { belongsTo, type Consumer, type Registry } from './registry.js';

/** Leaves a database's other connections to senders and readers. */
const MEASURED_AT_ONCE = 4;

type Entry = readonly [name: string, consumer: Consumer];

export class Listing {
  readonly #log: ReadableLog;
  /** Calls that come together share the work. */
  readonly #list: () => Promise<Entry[]>;
  readonly #measureAll = coalesced(async () => await this.#measure(await this.#list()));

  constructor(log: ReadableLog, registry: Registry) {
    this.#log = log;
    this.#list = coalesced(async () => [...(await registry.list())]);
  }

  /** Returns the consumers that a caller may know of, by name. */
  async describe(caller: Principal): Promise<object[]> {
    // Another consumer's filter could name sessions that a restricted token may not know of.
    if (caller.only === undefined) return await this.#measureAll();
    const own = (await this.#list()).filter(([, consumer]) => belongsTo(consumer, caller));
    return await this.#measure(own.map(([key, consumer]) => [key.replace(/@.*/, ''), consumer]));
  }

  addMetrics(host: Host): void {
    const addGauge = (name: string, member: keyof Lag, help: string): void => {
      const read = async () => {
        const all = await within(systemTimers, STORE_TIMEOUT_MS, this.#measureAll());
        return all && Object.fromEntries(all.map((each) => [each.name, Number(each[member])]));
      };
      host.metric({ name, help, label: 'consumer', read });
    };
    addGauge(
      'aep_consumer_lag_seconds',
      'lagSeconds',
      "How long ago the first Event after a named consumer's place arrived.",
    );
    addGauge('aep_consumer_gap', 'hasGap', "1 if Events after a named consumer's place are gone.");
  }

  async #measure(entries: readonly Entry[]) {
    await this.#log.shared?.sync();
    const lags = new Map<string, Lag>();
    const cursors = new Set(entries.map(([, { cursor }]) => cursor)).values();
    const measureNext = async (): Promise<void> => {
      for (const cursor of cursors) lags.set(cursor, await measureLag(this.#log, cursor));
    };
    await Promise.all(Array.from({ length: MEASURED_AT_ONCE }, measureNext));
    const collator = new Intl.Collator('en', { numeric: true });
    return entries
      .toSorted(([a], [b]) => collator.compare(a, b))
      .flatMap(([name, consumer]) => {
        const lag = lags.get(consumer.cursor);
        return lag === undefined ? [] : toListed(name, consumer, lag);
      });
  }
}

function toListed(name: string, consumer: Consumer, lag: Lag) {
  const { token, filter, prefixes, seenAt } = consumer;
  const use = { isHeld: isHeld(consumer), waiting: listStandbys(consumer).length };
  return {
    name,
    token,
    filter,
    prefixes,
    ...lag,
    ...use,
    lastSeen: new Date(seenAt).toISOString(),
  };
}
