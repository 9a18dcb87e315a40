import { UNKNOWN } from '@aepkit/access/principal';
import { HistoryError } from '@aepkit/history';
import { LOOSE } from '@aepkit/history/rules';

import type { Query } from './database.js';
import { WRONG_ENCODING } from './errors.js';
import { COMMIT, DELETE, MOVE, SCHEMA } from './schema.js';

/**
 * Adds senders and times of arrival. An old session counts as arrived at the time of its last
 * Event, unless that is in the future. Activities, facts and the search are derived again.
 */
const VERSION_4_TO_5 = `
  ALTER TABLE events ADD COLUMN sender text NOT NULL DEFAULT '${UNKNOWN}', ADD COLUMN arrived_at bigint;
  CREATE INDEX loose_events ON events (sender, pos) WHERE ${LOOSE};
  ALTER TABLE repeats ADD COLUMN sender text NOT NULL DEFAULT '${UNKNOWN}';
  ALTER TABLE sessions ADD COLUMN sender text NOT NULL DEFAULT '${UNKNOWN}', ADD COLUMN arrived_at bigint;
  ALTER TABLE sessions ADD COLUMN seen_pos bigint NOT NULL DEFAULT 0;
  CREATE INDEX sessions_by_sender ON sessions (sender);
  UPDATE sessions SET arrived_at = least(last_time, extract(epoch FROM now()) * 1000) WHERE last_time IS NOT NULL;
  TRUNCATE activities, facts, search;
  UPDATE state SET derived = 0, revision = aep_after(revision);
  DROP FUNCTION aep_commit, aep_after, aep_delete, aep_erase, aep_tidy;
  ${DELETE}
  ${COMMIT}
  ${MOVE}
`;

/**
 * Activities and facts are derived again, now with messages, edits and commits. An older collector
 * would leave these out.
 */
const VERSION_5_TO_6 = `
  TRUNCATE activities, facts, search;
  UPDATE state SET derived = 0, revision = aep_after(revision);
`;

/** Changes a schema from one version to a later one. */
export interface Migration {
  /** 0: an empty database. */
  readonly from: number;
  readonly to: number;
  readonly sql: string;
  /** Collectors that know only an earlier version than `to` can no longer open the database. */
  readonly isBreaking?: true;
}

/**
 * To change the schema, append an entry that leads from the latest version to the next one. New
 * databases take the same way. Older collectors keep using the database, unless an entry is
 * breaking.
 */
export const MIGRATIONS: readonly Migration[] = [
  { from: 0, to: 6, sql: SCHEMA, isBreaking: true },
  { from: 4, to: 5, sql: VERSION_4_TO_5, isBreaking: true },
  { from: 5, to: 6, sql: VERSION_5_TO_6, isBreaking: true },
];

/**
 * Creates or upgrades the tables. Several processes may do it at the same time. Rejects with
 * HistoryError `newer-schema`, `older-schema` or `unavailable`.
 */
export async function migrate(
  query: Query,
  migrations: readonly Migration[] = MIGRATIONS,
): Promise<void> {
  await query(`DO $migrate$ BEGIN
    IF getdatabaseencoding() <> 'UTF8' THEN RAISE 'the encoding is %', getdatabaseencoding() USING ERRCODE = '${WRONG_ENCODING}'; END IF;
    PERFORM pg_advisory_xact_lock(hashtext('aepkit'));
    CREATE TABLE IF NOT EXISTS aep_version AS SELECT 0 AS version, 0 AS oldest;
    ${migrations.map(toStatement).join('\n')}
  END $migrate$`);

  const latest = Math.max(...migrations.map(({ to }) => to));
  const [found] = await query<{ version: number; oldest: number }>(
    'SELECT version, oldest FROM aep_version',
  );
  if (found === undefined || found.version < latest) {
    throw new HistoryError(
      'older-schema',
      'the database is too old to be upgraded. Export its Events with the version that wrote it, or use a new database',
    );
  }
  if (found.oldest > latest) {
    throw new HistoryError(
      'newer-schema',
      'a newer version of aepkit has changed the database. Update this one',
    );
  }
}

/** Returns PL/pgSQL that runs a migration if the database has its version. */
function toStatement({ from, to, sql, isBreaking }: Migration): string {
  // `oldest` is the lowest version that a collector has to know.
  const oldest = isBreaking ? to : 'oldest';
  return `IF (SELECT version FROM aep_version) = ${from} THEN
    ${sql}
    UPDATE aep_version SET version = ${to}, oldest = ${oldest};
  END IF;`;
}
