// What a history adds to the tables of `@aepkit/log-postgres`.
import { FUNCTION, NEEDS_ADMINISTRATOR, type Schema } from '@aepkit/log-postgres/extend';
import { MAX_CLOCK_SKEW_MS } from '@aepkit/model/activity';

import { LOOSE } from '../rules.js';
import { PLUGIN_STATE } from './plugin-state.js';

/** Hosting services install extensions in a schema of their own, outside of the search path. */
const SEARCH_INDEX = `
  DECLARE
    home name;
  BEGIN
    BEGIN
      CREATE EXTENSION IF NOT EXISTS pg_trgm SCHEMA aepkit;
    EXCEPTION WHEN insufficient_privilege THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = 'CREATE EXTENSION pg_trgm SCHEMA aepkit';
    END;
    SELECT nspname INTO home FROM pg_extension JOIN pg_namespace ON pg_namespace.oid = extnamespace WHERE extname = 'pg_trgm';
    IF NOT has_schema_privilege(home, 'USAGE') THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = format('GRANT USAGE ON SCHEMA %I TO %I', home, current_user);
    END IF;
    EXECUTE format('CREATE INDEX ON aepkit.search USING gin (text %I.gin_trgm_ops) WHERE text IS NOT NULL', home);
  END;`;

/**
 * `search` and the `DERIVED_TABLES` are derived up to `state.derived`. The new columns of
 * `sessions` are a person's marks.
 */
const TABLES = `
  ALTER TABLE aepkit.sessions ADD label text, ADD pinned boolean NOT NULL DEFAULT false, ADD seen_at bigint NOT NULL DEFAULT 0,
    ADD seen_pos bigint NOT NULL DEFAULT 0, ADD reviewed_edit text, ADD reviewed_at bigint NOT NULL DEFAULT 0;
  CREATE INDEX ON aepkit.sessions (last_time, session);
  CREATE INDEX loose_events ON aepkit.events (sender, pos) WHERE ${LOOSE};
  ALTER TABLE aepkit.deleted ADD revision bigint NOT NULL, ADD erased boolean NOT NULL DEFAULT false;
  CREATE INDEX ON aepkit.deleted (revision);
  CREATE INDEX ON aepkit.deleted (session) WHERE NOT erased;
  CREATE TABLE aepkit.checkpoints (name text PRIMARY KEY, value bigint NOT NULL);
  INSERT INTO aepkit.checkpoints VALUES ('seenAt', extract(epoch FROM now()) * 1000);
  CREATE TABLE aepkit.state (derived bigint NOT NULL, revision bigint NOT NULL, erased bigint NOT NULL);
  INSERT INTO aepkit.state VALUES (0, 0, 0);
  CREATE TABLE aepkit.search (pos bigint PRIMARY KEY, recency bigint NOT NULL, text text);
  CREATE INDEX ON aepkit.search (recency);
  ${SEARCH_INDEX}
`;

const END = 'ROW(session, max(time) FILTER (WHERE kind = 0), max(pos))::aepkit.session_end';
const WITH_UNANCHORED =
  'ids || ARRAY(SELECT session FROM aepkit.sessions WHERE source IS NULL AND name_key = ANY (ARRAY(SELECT name_key FROM aepkit.sessions WHERE session = ANY (ids))))';

/**
 * `delete_sessions` removes sessions from all lists. With `keep_after`, it keeps pinned ones and
 * those with Events after that offset. Commits wait while it has `head`, so it reads the sessions'
 * Events first, and under the lock only those that arrived meanwhile.
 *
 * `erase` removes some rows of a deleted session, and returns false if nothing was left.
 */
const DELETE = `
  -- Revisions follow the clock, so that they also grow after a failover that lost some.
  CREATE FUNCTION aepkit.next_revision(revision bigint) RETURNS bigint LANGUAGE sql AS 'SELECT greatest(revision, extract(epoch FROM now()) * 1e6)::bigint + 1';
  CREATE TYPE aepkit.session_end AS (session bigint, time bigint, last_pos bigint);
  CREATE FUNCTION aepkit.delete_sessions(ids bigint[], deleted_at bigint, keep_after bigint, OUT total bigint, OUT total_events bigint) ${FUNCTION} AS $$
  DECLARE changed bigint; seen bigint; ends aepkit.session_end[];
  BEGIN
    UPDATE aepkit.state SET revision = aepkit.next_revision(revision) RETURNING revision INTO changed;
    SELECT pos INTO seen FROM aepkit.head;
    ends := ARRAY(SELECT ${END} FROM aepkit.events WHERE session = ANY (${WITH_UNANCHORED}) GROUP BY session);
    PERFORM FROM aepkit.head FOR UPDATE;
    ends := ends || ARRAY(WITH added AS MATERIALIZED (SELECT session, kind, time, pos FROM aepkit.events WHERE pos > seen) SELECT ${END} FROM added GROUP BY session);
    -- A session may have got an Event or a pin since a retention chose it.
    SELECT array_agg(session), count(*), coalesce(sum(events), 0) INTO ids, total, total_events FROM aepkit.sessions AS s
    WHERE session = ANY (ids) AND (keep_after IS NULL OR NOT pinned AND NOT EXISTS (SELECT FROM unnest(ends) WHERE session = s.session AND last_pos > keep_after));
    ids := ${WITH_UNANCHORED};
    INSERT INTO aepkit.deleted SELECT s.session, name_key, greatest(last.time, deleted_at), coalesce(epoch, 0), coalesce(seq, 0), last.pos, changed
    FROM aepkit.sessions AS s CROSS JOIN LATERAL (SELECT max(time) AS time, max(last_pos) AS pos FROM unnest(ends) WHERE session = s.session) AS last
      LEFT JOIN LATERAL (SELECT epoch, seq FROM aepkit.events WHERE session = s.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1) AS top ON true
    WHERE s.session = ANY (ids);
    DELETE FROM aepkit.repeats WHERE name_key IN (SELECT name_key FROM aepkit.sessions WHERE session = ANY (ids));
    DELETE FROM aepkit.sessions WHERE session = ANY (ids);
    DELETE FROM aepkit.activities WHERE session = ANY (ids);
  END $$;
  CREATE FUNCTION aepkit.erase() RETURNS boolean ${FUNCTION} AS $$
  DECLARE deleted_id bigint; some_events bigint[];
  BEGIN
    SELECT session INTO deleted_id FROM aepkit.deleted WHERE NOT erased LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN RETURN false; END IF;
    DELETE FROM aepkit.facts WHERE session = deleted_id;
    some_events := ARRAY(SELECT pos FROM aepkit.events WHERE session = deleted_id LIMIT 2000);
    DELETE FROM aepkit.search WHERE pos = ANY (some_events);
    DELETE FROM aepkit.events WHERE pos = ANY (some_events);
    UPDATE aepkit.deleted SET erased = cardinality(some_events) < 2000 WHERE session = deleted_id;
    UPDATE aepkit.state SET erased = erased + cardinality(some_events);
    RETURN true;
  END $$;
`;

/**
 * Moves sessions to another sender, locking `head` so that the old sender can't commit meanwhile.
 * Each activity gets its own revision, so `changes` can resume after any of them.
 */
const MOVE = `
  CREATE FUNCTION aepkit.move_sessions(old_sender text, new_sender text, uplink text, name_keys uuid[], OUT total int) ${FUNCTION} AS $$
  DECLARE ids bigint[]; changed bigint;
  BEGIN
    PERFORM FROM aepkit.state FOR UPDATE;
    PERFORM FROM aepkit.head FOR UPDATE;
    ids := ARRAY(SELECT session FROM aepkit.sessions WHERE sender = old_sender AND source IS NOT NULL AND (name_keys IS NULL OR name_key = ANY (name_keys)));
    total := cardinality(ids);
    IF total = 0 THEN RETURN; END IF;
    UPDATE aepkit.state SET revision = aepkit.next_revision(revision) + total RETURNING revision INTO changed;
    UPDATE aepkit.sessions SET sender = new_sender WHERE session = ANY (ids);
    UPDATE aepkit.activities SET revision = changed - total + n FROM unnest(ids) WITH ORDINALITY AS moved (id, n) WHERE session = id;
    DELETE FROM aepkit.checkpoints WHERE starts_with(name, 'received from ') AND split_part(name, ' ', 4) = uplink;
  END $$;
`;

/**
 * The version with the latest `REBUILD`. During a rolling update, the database refuses activities
 * from older collectors, which would rebuild them by the old rules.
 */
export const RULES = 7;

/** Matches calls that edit or remove files. */
export const CHANGES_FILES =
  "kind = 'calls' AND coalesce(data ->> 'linesAdded', data ->> 'removed') IS NOT NULL";

/**
 * Everything that `derive.ts` computes per session. These tables can be dropped at any time, so a
 * migration that changes them just runs {@link REBUILD} again. `facts` has the rows of
 * `@aepkit/model/activity`. `activities.json` is NULL until an upgrade has rebuilt the session.
 */
const DERIVED_TABLES = `
  CREATE TABLE aepkit.activities (session bigint PRIMARY KEY, json text, folder text, project text, branch text, behind boolean NOT NULL, revision bigint NOT NULL,
    rules int CHECK (json IS NULL OR rules IS NOT DISTINCT FROM ${RULES}));
  CREATE INDEX ON aepkit.activities (revision);
  CREATE INDEX ON aepkit.activities (session) WHERE behind;
  CREATE TABLE aepkit.facts (session bigint, kind text, number bigint, time float8 NOT NULL, data jsonb NOT NULL, PRIMARY KEY (session, kind, number));
  CREATE INDEX ON aepkit.facts (kind, time);
  CREATE INDEX ON aepkit.facts (session) WHERE ${CHANGES_FILES};
  CREATE INDEX ON aepkit.facts (md5(data ->> 'startEvent')) WHERE kind = 'calls';
  CREATE INDEX ON aepkit.facts (md5(data ->> 'endEvent')) WHERE kind = 'calls';
`;

/**
 * Recreates the derived tables, and queues every session for a rebuild in the background. The new
 * revision voids any step that is under way.
 */
const REBUILD = `
  UPDATE aepkit.state SET revision = revision + 1;
  DROP TABLE IF EXISTS aepkit.activities, aepkit.facts;
  ${DERIVED_TABLES}
  INSERT INTO aepkit.activities (session, behind, revision) SELECT session, true, 0 FROM aepkit.sessions WHERE last_time IS NOT NULL;
`;

/**
 * A history does its own pruning, even if a relay shares the database. Backfilling an old session's
 * project must not reset its age.
 */
const LOG_RULES = `
  UPDATE aepkit.retention SET is_enabled = false;
  UPDATE aepkit.head SET max_skew_ms = ${MAX_CLOCK_SKEW_MS}, passive_types = 'x.%.session.project';
`;

export const HISTORY_SCHEMA: Schema = {
  versionTable: 'aepkit.history_version',
  migrations: [
    { from: 0, to: 6, sql: TABLES + DELETE + MOVE + LOG_RULES + PLUGIN_STATE },
    { from: 6, to: RULES, sql: REBUILD, isBreaking: true },
  ],
};
