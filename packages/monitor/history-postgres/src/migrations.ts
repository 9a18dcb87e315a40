import { HistoryError } from '@aepkit/history';

import type { Query } from './database.js';
import { NEEDS_ADMINISTRATOR, WRONG_ENCODING } from './errors.js';
import { COMMIT, REBUILD, SCHEMA } from './schema.js';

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
  // An older collector that is still running keeps storing Events. Renaming the column keeps it
  // from taking the lease, and so from deriving them by its own rules.
  {
    from: 6,
    to: 7,
    sql: `ALTER TABLE state RENAME worker TO holder;
      ALTER TABLE sessions ADD calls_pending boolean NOT NULL DEFAULT false;
      ${COMMIT}
      ${REBUILD}`,
    isBreaking: true,
  },
  {
    from: 7,
    to: 8,
    sql: 'ALTER TABLE sessions ADD reviewed_edit text, ADD reviewed_at bigint NOT NULL DEFAULT 0;',
  },
  // Older collectors select this column whenever they list sessions.
  { from: 8, to: 9, sql: 'ALTER TABLE sessions DROP calls_pending;', isBreaking: true },
];

/** Without a schema that the user may use, the first one of its search path has to be set up. */
const CHECK_SCHEMA = `
  DECLARE
    wanted name := replace(trim(split_part(current_setting('search_path'), ',', 1), '" '), '$user', current_user);
  BEGIN
    IF current_schema() IS NULL THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = format('CREATE SCHEMA IF NOT EXISTS %1$I; GRANT CREATE, USAGE ON SCHEMA %1$I TO %2$I', wanted, current_user);
    ELSIF NOT has_schema_privilege(current_schema(), 'CREATE') THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = format('GRANT CREATE ON SCHEMA %I TO %I', current_schema(), current_user);
    END IF;
  END;`;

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
    ${CHECK_SCHEMA}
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
