import { HistoryError } from '@aepkit/history';

import type { Query } from './database.js';
import { SCHEMA } from './schema.js';

/**
 * Renames `notes`, `mail` and the member `helper` of calls. An activity contains its open calls.
 * JSON escapes the quotes inside a string, so `replace` finds only the name of a member.
 */
const VERSION_3_TO_4 = `
  ALTER TABLE notes RENAME TO checkpoints;
  ALTER TABLE mail RENAME TO messages;
  UPDATE facts SET data = data - 'helper' || jsonb_build_object('subagent', data -> 'helper') WHERE kind = 'calls';
  UPDATE activities SET json = replace(json, ',"helper":', ',"subagent":');
`;

/** Only the requests in an activity have the member `event`. */
const VERSION_4_TO_5 = `
  UPDATE facts SET data = data || '{"call":null}' WHERE kind = 'requests';
  UPDATE activities SET json = replace(json, ',"event":', ',"call":null,"event":');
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
  { from: 0, to: 4, sql: SCHEMA, isBreaking: true },
  { from: 3, to: 4, sql: VERSION_3_TO_4, isBreaking: true },
  { from: 4, to: 5, sql: VERSION_4_TO_5, isBreaking: true },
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
    IF getdatabaseencoding() <> 'UTF8' THEN RAISE 'create the database with the encoding UTF8'; END IF;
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
