// The app's own tables, in SQLite or PostgreSQL. Every query works on both.
import { mkdirSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

import pg from 'pg';

const { DATA = '.data', DATABASE_URL: url } = process.env;

const TABLES = `
  CREATE TABLE IF NOT EXISTS orders (
    id integer PRIMARY KEY,
    customer text NOT NULL,
    product text NOT NULL,
    cents integer NOT NULL,
    status text NOT NULL -- packing, cancelled or delivered
  );

  CREATE TABLE IF NOT EXISTS turns (
    id ${url ? 'serial PRIMARY KEY' : 'integer PRIMARY KEY AUTOINCREMENT'},
    customer text NOT NULL,
    author text NOT NULL, -- who wrote the prompt: customer or shop
    prompt text NOT NULL,
    follows integer REFERENCES turns ON DELETE CASCADE, -- keeps late news out of a deleted chat
    reply text NOT NULL DEFAULT '[]', -- see addPart in history.js
    status text NOT NULL DEFAULT 'running', -- then finished, cut, stopped, failed or interrupted
    saved timestamptz NOT NULL
  );
  CREATE INDEX IF NOT EXISTS turns_by_customer ON turns (customer, id);
  CREATE INDEX IF NOT EXISTS turns_following ON turns (follows);
  CREATE INDEX IF NOT EXISTS turns_running ON turns (saved) WHERE status = 'running';

  CREATE TABLE IF NOT EXISTS refunds (
    id text PRIMARY KEY,
    customer text NOT NULL,
    turn_id integer REFERENCES turns ON DELETE SET NULL,
    order_id integer NOT NULL REFERENCES orders,
    cents integer NOT NULL,
    reason text NOT NULL,
    expires timestamptz NOT NULL,
    answer text, -- allow, deny, withdraw or timeout
    answered_by text,
    answered timestamptz,
    started timestamptz,
    ended timestamptz
  );
  CREATE INDEX IF NOT EXISTS refunds_by_customer ON refunds (customer);
  CREATE INDEX IF NOT EXISTS refunds_by_turn ON refunds (turn_id);
  CREATE INDEX IF NOT EXISTS refunds_unsettled ON refunds (expires) WHERE ended IS NULL;
  -- However often a customer asks, an order has only one refund that's open or allowed.
  CREATE UNIQUE INDEX IF NOT EXISTS one_refund_per_order ON refunds (order_id)
    WHERE answer IS NULL OR answer = 'allow';`;

function openSqlite() {
  mkdirSync(DATA, { recursive: true, mode: 0o700 });
  const file = new DatabaseSync(`${DATA}/shop.db`, { timeout: 5000 });
  file.exec(`PRAGMA journal_mode = WAL; PRAGMA secure_delete = ON; ${TABLES}`);
  return {
    query: (parts, values) => file.prepare(parts.join('?')).all(...values),
    close: () => file.close(),
  };
}

async function openPostgres() {
  const pool = new pg.Pool({ connectionString: url }).on('error', console.error);
  // Without the lock, two servers that start together would both create the tables. Without the
  // path, a database user called "aepkit" would get a second, empty set in the log's schema.
  await pool.query(`SELECT pg_advisory_xact_lock(hashtext('support-chat'));
    SET LOCAL search_path = public; ${TABLES}`);
  const toText = (parts) => parts.reduce((text, part, index) => `${text}$${index}${part}`);
  return {
    query: async (parts, values) => (await pool.query(toText(parts), values)).rows,
    close: () => pool.end(),
  };
}

export const db = url ? await openPostgres() : openSqlite();

/** Runs a query, and returns its rows. Each `${value}` is sent as a parameter, never as SQL. */
export const sql = async (parts, ...values) => await db.query(parts, values);

export const now = (offsetMs = 0) => new Date(Date.now() + offsetMs).toISOString();
