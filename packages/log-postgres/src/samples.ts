// ANALYZE copies whole values into the planner's statistics, where no erasure reaches them. The
// columns with Events aren't sampled since version 11, and this removes what was sampled before.
import { LogError } from '@aepkit/hub/durable';
import { notify, succeeds } from '@aepkit/utils';

import type { Query } from './database.js';

/** `repeats`, `events` and its partitions, if they have samples. */
const SAMPLED = `
  SELECT
    tablename AS name,
    to_json(most_common_vals::text::text[] || histogram_bounds::text::text[]) AS samples
  FROM pg_stats
  WHERE schemaname = 'aepkit'
    AND tablename ~ '^(repeats|events(_[0-9]+)?)$'
    AND attname = 'json'`;

/**
 * Before PostgreSQL 18, a table's owner can only delete statistics by setting the column's type.
 * That rewrites nothing, but commits queue up behind its lock, so the wait is just long enough for
 * autovacuum to give way. It's left out if something depends on the column: a view would make it
 * fail, and an index would be rebuilt under that lock.
 */
const dropFrom = (table: string): string => `
  DO $$
  DECLARE
    sampled record;
  BEGIN
    SET LOCAL lock_timeout = '2s';
    ALTER TABLE aepkit.${table} ALTER json SET STATISTICS 0;
    FOR sampled IN
      SELECT attrelid, attnum, relname, relkind = 'p' AS inherited
      FROM pg_attribute
      JOIN pg_class ON oid = attrelid
      WHERE attname = 'json'
        AND coalesce(pg_partition_root(oid), oid) = 'aepkit.${table}'::regclass
    LOOP
      IF to_regproc('pg_clear_attribute_stats') IS NOT NULL THEN
        PERFORM pg_clear_attribute_stats('aepkit', sampled.relname, 'json', sampled.inherited);
      ELSIF has_table_privilege('pg_statistic', 'DELETE') THEN
        DELETE FROM pg_statistic
        WHERE starelid = sampled.attrelid AND staattnum = sampled.attnum;
      ELSIF EXISTS (
        SELECT
        FROM pg_depend
        WHERE refclassid = 'pg_class'::regclass
          AND refobjid = sampled.attrelid AND refobjsubid = sampled.attnum
      ) THEN
        RETURN;
      END IF;
    END LOOP;
    IF EXISTS (SELECT FROM (${SAMPLED}) AS s WHERE starts_with(name, '${table}')) THEN
      ALTER TABLE aepkit.${table} ALTER json TYPE text;
    END IF;
  END $$`;

/** Takes the fewest samples that replace the old ones. No commit waits for its locks. */
const resample = (name: string): string => `
  ALTER TABLE ONLY aepkit.${name} ALTER json SET STATISTICS 1;
  ANALYZE aepkit.${name} (json);
  ALTER TABLE ONLY aepkit.${name} ALTER json SET STATISTICS 0`;

const REMEDY =
  'drop your own views and indexes on the column json, restart this server while no backup is running, and create them again';

interface Sampled {
  readonly name: string;
  readonly samples: readonly string[] | null;
}

/** Returns the tables that still have samples. */
async function dropSamples(query: Query): Promise<readonly Sampled[]> {
  const sampled = await query<Sampled>(SAMPLED);
  if (sampled.length === 0) return [];
  // Each has its own transaction, since holding both locks could deadlock with a commit.
  for (const table of ['events', 'repeats']) {
    if (sampled.some(({ name }) => name.startsWith(table))) await succeeds(query(dropFrom(table)));
  }
  return await query<Sampled>(SAMPLED);
}

/** Removes all samples, or warns. It's no part of the migration, so each start can retry it. */
export async function clearSamples(
  query: Query,
  warn: ((message: string) => void) | undefined,
): Promise<void> {
  if ((await dropSamples(query)).length === 0) return;
  notify(
    warn,
    `PostgreSQL's statistics still have samples of Events, which an erasure has to replace. To remove them all, ${REMEDY}`,
  );
}

/**
 * Removes the samples of Events that have just been erased, even if others have to stay.
 *
 * @throws {@link LogError} `unavailable` if one is left
 */
export async function eraseSamples(
  query: Query,
  hasErasedText: (json: string) => boolean,
): Promise<void> {
  const isStale = ({ samples }: Sampled): boolean => samples?.some(hasErasedText) === true;
  if (!(await query<Sampled>(SAMPLED)).some(isStale)) return;
  for (const { name } of (await dropSamples(query)).filter(isStale)) await query(resample(name));
  // ANALYZE keeps the old samples if it finds no rows.
  if (!(await query<Sampled>(SAMPLED)).some(isStale)) return;
  const advice = `the Events are erased, but PostgreSQL's statistics still have samples of them. To remove those, ${REMEDY}`;
  throw new LogError('unavailable', advice, { advice });
}
