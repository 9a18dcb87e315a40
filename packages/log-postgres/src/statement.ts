// Our statements wait for a row's lock and then read what its holder committed, which only works
// under `read committed`. The database may default to a stricter level, and a session setting would
// reach the app's own transactions through a pooler. So each transaction chooses its own level.
import pg from 'pg';

/** Lasts for one transaction, like `SET TRANSACTION`, which would log a warning without `BEGIN`. */
const READ_COMMITTED = "SET transaction_isolation = 'read committed'";

/**
 * Runs a statement in a `read committed` transaction of its own. It's all one request, so the
 * server never waits for this process while it holds a lock.
 */
export function runStatement<Row>(
  client: pg.ClientBase,
  sql: string,
  values: readonly unknown[],
): Promise<Row[]> {
  return new Promise((resolve, reject) => {
    const hasValues = values.length > 0;
    const text = hasValues ? sql : `${READ_COMMITTED}; ${sql}`;
    const query = new pg.Query(text, [...values], (error, results) => {
      if (error) reject(error);
      else resolve([results].flat().at(-1)?.rows as Row[]);
    });
    if (hasValues) prependIsolation(query);
    client.query(query);
  });
}

/** A statement with values can't share its text, but all before its `Sync` is one transaction. */
function prependIsolation(query: pg.Query): void {
  const submit = query.submit.bind(query);
  query.submit = (connection) => {
    connection.stream.cork();
    try {
      connection.parse({ name: '', text: READ_COMMITTED, types: [] }, true);
      connection.bind({}, true);
      connection.execute({}, true);
      submit(connection);
    } finally {
      connection.stream.uncork();
    }
  };
}
