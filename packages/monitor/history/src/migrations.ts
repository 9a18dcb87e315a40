import { UNKNOWN } from '@aepkit/access/principal';

import { type Database, PAGE_BYTES } from './database.js';
import {
  APPLICATION_ID,
  CONVERSATION_TABLES,
  LOOSE,
  ROW_TABLES,
  SEQUENCED,
  TABLES,
} from './schema.js';

/**
 * Renames `notes`, `calls.helper`, and `session` in rows. An activity contains its open calls. JSON
 * escapes the quotes inside a string, so `replace` finds only the name of a member.
 */
const VERSION_4_TO_5 = `
  ALTER TABLE notes RENAME TO checkpoints;
  ALTER TABLE calls RENAME COLUMN helper TO subagent;
  ALTER TABLE turns RENAME COLUMN session TO sessionId;
  ALTER TABLE calls RENAME COLUMN session TO sessionId;
  ALTER TABLE requests RENAME COLUMN session TO sessionId;
  ALTER TABLE usages RENAME COLUMN session TO sessionId;
  UPDATE activities SET json = replace(json, ',"helper":', ',"subagent":');
`;

/**
 * Adds senders and times of arrival. An old session counts as arrived at the time of its last
 * Event, unless that is in the future.
 */
const VERSION_5_TO_6 = `
  ALTER TABLE events ADD COLUMN sender TEXT NOT NULL DEFAULT '${UNKNOWN}';
  ALTER TABLE events ADD COLUMN arrived_at INTEGER;
  CREATE INDEX loose_events ON events (sender) WHERE ${LOOSE};
  ALTER TABLE sessions ADD COLUMN sender TEXT NOT NULL DEFAULT '${UNKNOWN}';
  ALTER TABLE sessions ADD COLUMN arrived_at INTEGER;
  ALTER TABLE sessions ADD COLUMN bytes INTEGER NOT NULL DEFAULT 0;
  ALTER TABLE sessions ADD COLUMN seen_offset INTEGER NOT NULL DEFAULT 0;
  CREATE INDEX sessions_by_sender ON sessions (sender);
  UPDATE sessions SET arrived_at = min(last_time, unixepoch() * 1000),
    bytes = (SELECT ifnull(sum(octet_length(json)), 0) FROM events WHERE session = sessions.session AND kind = ${SEQUENCED});
  ALTER TABLE requests ADD COLUMN approver TEXT;
  ALTER TABLE requests ADD COLUMN call INTEGER;
  -- The index of words is filled again, without accents.
  INSERT INTO texts (texts) VALUES ('delete-all');
  UPDATE state SET texts = 0;
`;

/** Adds messages, edits and commits. Activities and their rows are derived again. */
const VERSION_6_TO_7 = `
  ${CONVERSATION_TABLES}
  ${['activities', ...ROW_TABLES].map((table) => `DELETE FROM ${table};`).join(' ')}
  UPDATE state SET activities = 0;
`;

/**
 * Adds the tier of a price, and sets the pages of the index of words to a quarter of their size.
 * FTS5 merges its parts in bursts of a fixed number of pages, and commits wait for each burst.
 */
const VERSION_7_TO_8 = `
  ALTER TABLE usages ADD COLUMN tier TEXT;
  INSERT INTO texts (texts, rank) VALUES ('pgsz', 1000);
`;

/** Changes a schema from one version to a later one. */
export interface Migration {
  /** 0: an empty file. */
  readonly from: number;
  readonly to: number;
  readonly sql: string;
}

/**
 * To change the schema, add an entry that leads from the latest version to the next one. New files
 * take the same way.
 */
export const MIGRATIONS: readonly Migration[] = [
  { from: 0, to: 7, sql: TABLES },
  { from: 4, to: 5, sql: VERSION_4_TO_5 },
  { from: 5, to: 6, sql: VERSION_5_TO_6 },
  { from: 6, to: 7, sql: VERSION_6_TO_7 },
  { from: 7, to: 8, sql: VERSION_7_TO_8 },
];

/** The version that this package writes. */
export const SCHEMA_VERSION: number = latestVersion(MIGRATIONS);

/** The oldest version that this package can upgrade. */
export const OLDEST_VERSION = 4;

/** Returns the version that a list of migrations leads to. */
export function latestVersion(migrations: readonly Migration[]): number {
  return Math.max(...migrations.map(({ to }) => to));
}

/**
 * Brings a database from a version to the latest one in a single transaction. If it throws, closing
 * the connection undoes everything.
 */
export function migrate(
  db: Database,
  from: number,
  migrations: readonly Migration[] = MIGRATIONS,
): void {
  if (from === 0) db.exec(`PRAGMA page_size = ${PAGE_BYTES}`);
  db.exec('BEGIN IMMEDIATE');
  let version = from;
  while (version !== latestVersion(migrations)) {
    const next = migrations.find((migration) => migration.from === version);
    if (next === undefined) throw new Error(`no migration starts at version ${version}`);
    db.exec(next.sql);
    version = next.to;
  }
  db.exec(`PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = ${version}; COMMIT`);
}
