// Browser shims for the Node APIs that the history and its routes use. The demo build resolves
// every `node:` import to this file.
import { utf8Length } from '@aepkit/utils';
import loadSqlite, { type BindingSpec, type SqlValue } from '@sqlite.org/sqlite-wasm';

const { oo1, capi } = await loadSqlite();

/** The subset of `node:sqlite` that `@aepkit/history` uses. Rows are always returned as arrays. */
export class DatabaseSync {
  readonly isOpen = true;
  readonly #db = new oo1.DB(':memory:');

  get isTransaction(): boolean {
    return capi.sqlite3_get_autocommit(this.#db) === 0;
  }

  exec(sql: string): void {
    this.#db.exec(sql);
  }

  prepare(sql: string) {
    const statement = this.#db.prepare(sql);
    function* iterate(...values: readonly unknown[]): Generator<SqlValue[], undefined> {
      try {
        if (statement.parameterCount > 0) statement.clearBindings().bind(toBindings(values));
        while (statement.step()) yield statement.get([]);
      } finally {
        statement.reset();
      }
    }
    const all = (...values: readonly unknown[]): SqlValue[][] => [...iterate(...values)];
    return {
      iterate,
      all,
      get: (...values: readonly unknown[]) => all(...values)[0],
      run: (...values: readonly unknown[]) => {
        all(...values);
        return { changes: this.#db.changes() };
      },
      setReturnArrays: () => undefined,
      columns: () =>
        Array.from({ length: statement.columnCount }, (_, index) => ({
          name: statement.getColumnName(index),
        })),
    };
  }
}

/** Unlike Node, sqlite-wasm expects named parameters to include their colon. */
function toBindings(values: readonly unknown[]): BindingSpec {
  const [first] = values;
  if (first?.constructor !== Object) return values as BindingSpec;
  const named = Object.entries(first as Record<string, SqlValue>);
  return Object.fromEntries(named.map(([name, value]) => [`:${name}`, value]));
}

/** Uses a message channel, since timers are throttled when nested or in a hidden tab. */
export function setImmediate(): Promise<unknown> {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(undefined);
  const { promise, resolve } = Promise.withResolvers();
  port1.onmessage = resolve;
  return promise.finally(() => port1.close());
}

/** Uses FNV-1a, since Web Crypto is asynchronous and the routes only hash to derive ids. */
export function hash(_algorithm: string, data: string | Uint8Array, encoding = 'hex') {
  const encoder = new TextEncoder();
  let state = 0xcbf29ce484222325n;
  for (const byte of typeof data === 'string' ? encoder.encode(data) : data) {
    state = BigInt.asUintN(64, (state ^ BigInt(byte)) * 0x100000001b3n);
  }
  const digits = state.toString(16).padStart(16, '0').repeat(4);
  return encoding === 'buffer' ? encoder.encode(digits) : digits;
}

export function homedir(): string {
  return '/home/demo';
}

/** The routes only use `Buffer.from` to make cursors URL-safe, which the demo doesn't need. */
export const Buffer = {
  from: (text: string) => ({ toString: () => text }),
  byteLength: utf8Length,
};
