// The tables and functions of a history. `migrations.ts` changes them.
import { UNKNOWN } from '@aepkit/access/principal';
import { MAX_CLOCK_SKEW_MS } from '@aepkit/activity';
import { LOOSE } from '@aepkit/history/rules';

import { NEEDS_ADMINISTRATOR } from './errors.js';

/** Hosting services install extensions in a schema of their own, outside of the search path. */
const SEARCH_INDEX = `
  DECLARE
    home name;
  BEGIN
    BEGIN
      CREATE EXTENSION IF NOT EXISTS pg_trgm;
    EXCEPTION WHEN insufficient_privilege THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = format('CREATE EXTENSION pg_trgm SCHEMA %I', current_schema());
    END;
    SELECT nspname INTO home FROM pg_extension JOIN pg_namespace ON pg_namespace.oid = extnamespace WHERE extname = 'pg_trgm';
    IF NOT has_schema_privilege(home, 'USAGE') THEN
      RAISE USING ERRCODE = '${NEEDS_ADMINISTRATOR}', MESSAGE = format('GRANT USAGE ON SCHEMA %I TO %I', home, current_user);
    END IF;
    EXECUTE format('CREATE INDEX ON search USING gin (text %I.gin_trgm_ops) WHERE text IS NOT NULL', home);
  END;`;

/**
 * `head` has one row. A commit locks it, so offsets (`pos`) have the order of commits. `commits`
 * has a random tag for each recent commit: a process that no longer finds the last one it saw knows
 * that a failover has lost it. `repeats` has duplicates for an hour, since all collectors forward
 * them live (AEP-0003 §5). Columns that end in `_key` are digests of names. `head.room` is the
 * highest offset that has a partition.
 *
 * `events.kind` is 0 for an Event with a position, and NULL for one without a session. Others, such
 * as commands, have 1 and the position of their anchor: the highest Event of the session at their
 * arrival. If there is none, they have 2 and a session without `source`. All other rows of one name
 * in `sessions` have the same `sender`. `arrived_at` is by the clock of the collector.
 *
 * `search` and the `DERIVED_TABLES` are derived up to `state.derived`.
 */
const TABLES = `
  CREATE TABLE head (id uuid NOT NULL, pos bigint NOT NULL, events bigint NOT NULL, room bigint NOT NULL, partition_size bigint NOT NULL);
  INSERT INTO head VALUES (gen_random_uuid(), 0, 0, 0, 10000000);
  CREATE TABLE commits (pos bigint PRIMARY KEY, tag uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(), at timestamptz NOT NULL DEFAULT now());
  INSERT INTO commits VALUES (0);
  CREATE TABLE events (
    pos bigint PRIMARY KEY, id_key uuid NOT NULL, source_key uuid NOT NULL, session bigint, epoch bigint NOT NULL, seq bigint NOT NULL,
    time bigint NOT NULL, kind smallint, admission text NOT NULL, type text NOT NULL, json text NOT NULL,
    sender text NOT NULL DEFAULT '${UNKNOWN}', arrived_at bigint
  ) PARTITION BY RANGE (pos);
  CREATE INDEX loose_events ON events (sender, pos) WHERE ${LOOSE};
  CREATE INDEX ON events (id_key, source_key);
  CREATE INDEX ON events (session, kind, epoch, seq, pos);
  CREATE TABLE partitions (name text PRIMARY KEY, first bigint NOT NULL, last bigint NOT NULL);
  CREATE TABLE repeats (pos bigint PRIMARY KEY, name_key uuid, json text NOT NULL, sender text NOT NULL DEFAULT '${UNKNOWN}');
  CREATE TABLE sessions (
    session bigserial PRIMARY KEY, name_key uuid NOT NULL, name text NOT NULL, source text, agent text NOT NULL,
    first_pos bigint NOT NULL, start_known boolean NOT NULL, events bigint NOT NULL DEFAULT 0, bytes bigint NOT NULL DEFAULT 0,
    first_time bigint, last_time bigint, last_pos bigint, last_type text, ended boolean NOT NULL DEFAULT false,
    label text, pinned boolean NOT NULL DEFAULT false, seen_at bigint NOT NULL DEFAULT 0, seen_pos bigint NOT NULL DEFAULT 0,
    sender text NOT NULL DEFAULT '${UNKNOWN}', arrived_at bigint
  );
  CREATE INDEX sessions_by_sender ON sessions (sender);
  CREATE INDEX ON sessions (name_key);
  CREATE INDEX ON sessions (last_time, session);
  CREATE TABLE deleted (
    session bigint PRIMARY KEY, name_key uuid NOT NULL, time bigint, epoch bigint NOT NULL, seq bigint NOT NULL, last_pos bigint,
    revision bigint NOT NULL, erased boolean NOT NULL DEFAULT false
  );
  CREATE INDEX ON deleted (name_key);
  CREATE INDEX ON deleted (revision);
  CREATE INDEX ON deleted (last_pos);
  CREATE INDEX ON deleted (session) WHERE NOT erased;
  CREATE TABLE checkpoints (name text PRIMARY KEY, value bigint NOT NULL);
  INSERT INTO checkpoints VALUES ('seenAt', extract(epoch FROM now()) * 1000);
  CREATE TABLE state (derived bigint NOT NULL, revision bigint NOT NULL, erased bigint NOT NULL, worker uuid, lease timestamptz NOT NULL);
  INSERT INTO state VALUES (0, 0, 0, NULL, '-infinity');
  CREATE TABLE search (pos bigint PRIMARY KEY, recency bigint NOT NULL, text text);
  CREATE INDEX ON search (recency);
  ${SEARCH_INDEX}
`;

/**
 * A function keeps its plans. They must use indexes, even if they were made while the tables were
 * empty.
 */
const FUNCTION =
  'LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan';

const INSERT_PENDING = 'INSERT INTO events SELECT * FROM unnest(pending); pending := NULL;';

/**
 * Commits a group, by the rules of `Writer` in `@aepkit/history`. Returns the tags of this commit
 * and of the one before it.
 *
 * The arrays `written_…` list the sessions that the group adds to, with their senders. If some of
 * them belong to other senders, nothing is stored, and `taken` has their numbers, from 1.
 *
 * One INSERT for all Events is much faster than one for each. So rows wait in `pending`, until the
 * end or until a decision has to read them. `buffer` is the number of Events that a replay returns
 * per session. Each other array has one element per Event. `h` is the head, `e` the current Event,
 * and `s` its session. `checked` is the name for which `deleted_at` was read. `stored` counts the
 * new Events of all sessions, so the sum `s.events + stored` may be higher than the number of
 * Events in `s`.
 */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
export const COMMIT: string = `
  CREATE OR REPLACE FUNCTION aep_commit(
    buffer bigint, arrival bigint, written_keys uuid[], written_senders text[], written_adopts boolean[],
    id_keys uuid[], source_keys uuid[], name_keys uuid[], sources text[], names text[], agents text[],
    epochs bigint[], seqs bigint[], times bigint[], types text[], jsons text[], senders text[],
    OUT taken bigint[], OUT admissions text[], OUT commit_tag uuid, OUT previous_tag uuid
  ) ${FUNCTION} AS $$
  DECLARE h head; e record; s sessions; anchor record; sums record; checked uuid; deleted_at bigint; part text;
    adopted bigint[]; number bigint; pending events[]; stored int := 0; total int := cardinality(jsons);
  BEGIN
    SELECT * INTO h FROM head FOR UPDATE;
    SELECT array_agg(n) FILTER (WHERE first.sender <> '${UNKNOWN}' OR NOT adopts), array_agg(n) INTO taken, adopted
    FROM unnest(written_keys, written_senders, written_adopts) WITH ORDINALITY AS written (name_key, sender, adopts, n),
      LATERAL (SELECT sender FROM sessions WHERE name_key = written.name_key AND source IS NOT NULL LIMIT 1) AS first
    WHERE first.sender <> written.sender;
    IF taken IS NOT NULL THEN RETURN; END IF;
    FOREACH number IN ARRAY coalesce(adopted, '{}') LOOP
      UPDATE sessions SET sender = written_senders[number] WHERE name_key = written_keys[number];
    END LOOP;
    WHILE h.pos + total > h.room LOOP
      part := 'events_' || h.room + 1;
      -- Unlike PARTITION OF, this does not wait for readers, such as a backup.
      EXECUTE format('CREATE TABLE %I (LIKE events)', part);
      EXECUTE format('ALTER TABLE events ATTACH PARTITION %I FOR VALUES FROM (%s) TO (%s)', part, h.room + 1, h.room + h.partition_size + 1);
      INSERT INTO partitions VALUES (part, h.room + 1, h.room + h.partition_size);
      h.room := h.room + h.partition_size;
    END LOOP;
    FOR e IN SELECT *, h.pos + n AS pos, NULL::bigint AS session, NULL::int AS kind, n > min(n) OVER (PARTITION BY id_key, source_key)
        OR (SELECT true FROM events WHERE id_key = given.id_key AND source_key = given.source_key LIMIT 1) AS is_duplicate
      FROM unnest(id_keys, source_keys, name_keys, sources, names, epochs, seqs, times, types)
      WITH ORDINALITY AS given (id_key, source_key, name_key, source, name, epoch, seq, time, type, n) ORDER BY n
    LOOP
      admissions[e.n] := 'duplicate';
      IF e.name_key IS DISTINCT FROM checked THEN
        SELECT max(time), e.name_key INTO deleted_at, checked FROM deleted WHERE name_key = e.name_key;
      END IF;
      -- Events of deleted sessions are neither stored nor forwarded.
      CONTINUE WHEN e.time <= deleted_at;
      IF e.is_duplicate THEN
        INSERT INTO repeats VALUES (e.pos, e.name_key, jsons[e.n], senders[e.n]);
        CONTINUE;
      END IF;
      IF e.name IS NOT NULL AND e.seq IS NULL THEN
        ${INSERT_PENDING}
        SELECT top.* INTO anchor FROM sessions AS owner, LATERAL (
          SELECT session, epoch, seq FROM events WHERE session = owner.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1
        ) AS top WHERE name_key = e.name_key ORDER BY epoch DESC, seq DESC, top.session LIMIT 1;
        e.kind := CASE WHEN FOUND THEN 1 ELSE 2 END;
        SELECT anchor.session, anchor.epoch, anchor.seq, NULL INTO e.session, e.epoch, e.seq, e.source;
      ELSIF e.name IS NOT NULL THEN
        e.kind := 0;
      END IF;
      IF e.kind <> 1 THEN
        IF (s.name_key, s.source) IS DISTINCT FROM (e.name_key, e.source) THEN
          SELECT * INTO s FROM sessions WHERE name_key = e.name_key AND source IS NOT DISTINCT FROM e.source;
        END IF;
        IF s.session IS NULL THEN
          INSERT INTO sessions (name_key, name, source, agent, first_pos, start_known, sender)
          VALUES (e.name_key, e.name, e.source, agents[e.n], e.pos, (deleted_at IS NULL AND (e.type = 'session.started' OR (e.epoch, e.seq) = (0, 0))) IS TRUE, senders[e.n])
          RETURNING * INTO s;
        END IF;
        e.session := s.session;
      END IF;
      admissions[e.n] := CASE WHEN e.kind < 2 THEN 'admitted' ELSE 'unbuffered' END;
      -- An Event is late if a replay is full of higher ones. The sum may be too high: it only saves the query for short sessions.
      IF e.kind = 0 AND s.events + stored >= buffer THEN
        ${INSERT_PENDING}
        PERFORM FROM events WHERE session = e.session AND kind = 0 AND (epoch, seq) > (e.epoch, e.seq) OFFSET buffer - 1 LIMIT 1;
        IF FOUND THEN admissions[e.n] := 'late'; END IF;
      END IF;
      stored := stored + 1;
      pending[stored] := ROW(e.pos, e.id_key, e.source_key, e.session, coalesce(e.epoch, 0), coalesce(e.seq, 0), e.time, e.kind, admissions[e.n], e.type, jsons[e.n], senders[e.n], arrival)::events;
    END LOOP;
    ${INSERT_PENDING}
    FOR sums IN
      WITH added AS MATERIALIZED (SELECT pos, session, kind, time, type, octet_length(json) AS size FROM events WHERE pos > h.pos)
      SELECT session, count(*), sum(size) AS size, min(time), max(time), max(pos) AS pos, (array_agg(type ORDER BY pos DESC))[1] AS type,
        bool_or(type = 'session.ended') AS ends,
        -- Finding the project of an old session must not restart its retention.
        bool_or(type NOT LIKE 'x.%.session.project') AS is_used FROM added WHERE kind = 0 GROUP BY session
    LOOP
      UPDATE sessions SET events = events + sums.count, bytes = bytes + sums.size, first_time = least(first_time, sums.min),
        last_time = least(greatest(last_time, sums.max), arrival + ${MAX_CLOCK_SKEW_MS}), last_pos = sums.pos, last_type = sums.type, ended = ended OR sums.ends,
        arrived_at = CASE WHEN sums.is_used THEN arrival ELSE arrived_at END
      WHERE session = sums.session;
    END LOOP;
    UPDATE head SET pos = pos + total, events = events + stored, room = h.room;
    SELECT tag INTO previous_tag FROM commits WHERE pos = h.pos;
    INSERT INTO commits VALUES (h.pos + total) RETURNING tag INTO commit_tag;
  END $$;
`;

/**
 * `aep_delete` removes sessions from all lists, `aep_erase` some of their Events, and `aep_tidy`
 * what is no longer needed. `pos + 0` makes PostgreSQL search by session and not by offset.
 *
 * With `keep_after`, `aep_delete` keeps pinned sessions and those with Events after that offset.
 * `aep_erase` returns false if nothing was left to erase.
 *
 * `aep_tidy` needs a lock on `events` to drop an empty partition. While it waits for a reader, it
 * blocks commits. So it gives up after 200 ms.
 */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
const DELETE: string = `
  -- Revisions follow the clock, so that they also grow after a failover that lost some.
  CREATE FUNCTION aep_after(revision bigint) RETURNS bigint LANGUAGE sql AS 'SELECT greatest(revision, extract(epoch FROM now()) * 1e6)::bigint + 1';
  CREATE FUNCTION aep_delete(ids bigint[], deleted_at bigint, keep_after bigint, OUT total bigint, OUT total_events bigint) ${FUNCTION} AS $$
  DECLARE changed bigint;
  BEGIN
    PERFORM FROM head FOR UPDATE;
    UPDATE state SET revision = aep_after(revision) RETURNING revision INTO changed;
    -- A session may have got an Event or a pin since a retention chose it.
    SELECT array_agg(session), count(*), coalesce(sum(events), 0) INTO ids, total, total_events FROM sessions AS s
    WHERE session = ANY (ids) AND (keep_after IS NULL OR NOT pinned AND NOT EXISTS (SELECT FROM events WHERE session = s.session AND pos + 0 > keep_after));
    ids := ids || ARRAY(SELECT session FROM sessions WHERE source IS NULL AND name_key IN (SELECT name_key FROM sessions WHERE session = ANY (ids)));
    INSERT INTO deleted SELECT s.session, name_key, greatest((SELECT max(time) FROM events WHERE session = s.session AND kind = 0), deleted_at), coalesce(epoch, 0), coalesce(seq, 0),
      (SELECT max(pos + 0) FROM events WHERE session = s.session), changed
    FROM sessions AS s LEFT JOIN LATERAL (SELECT epoch, seq FROM events WHERE session = s.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1) AS top ON true
    WHERE s.session = ANY (ids);
    DELETE FROM repeats WHERE name_key IN (SELECT name_key FROM sessions WHERE session = ANY (ids));
    DELETE FROM sessions WHERE session = ANY (ids);
    DELETE FROM activities WHERE session = ANY (ids);
    DELETE FROM facts WHERE session = ANY (ids);
  END $$;
  CREATE FUNCTION aep_erase() RETURNS boolean ${FUNCTION} AS $$
  DECLARE deleted_id bigint; some_events bigint[];
  BEGIN
    SELECT session INTO deleted_id FROM deleted WHERE NOT erased LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN RETURN false; END IF;
    some_events := ARRAY(SELECT pos FROM events WHERE session = deleted_id LIMIT 2000);
    DELETE FROM search WHERE pos = ANY (some_events);
    DELETE FROM events WHERE pos = ANY (some_events);
    UPDATE deleted SET erased = cardinality(some_events) < 2000 WHERE session = deleted_id;
    UPDATE state SET erased = erased + cardinality(some_events);
    RETURN true;
  END $$;
  CREATE FUNCTION aep_tidy() RETURNS void ${FUNCTION} SET lock_timeout = 200 AS $$
  DECLARE part text; oldest bigint := (SELECT max(pos) FROM commits WHERE at < now() - interval '1 hour');
  BEGIN
    DELETE FROM commits WHERE pos < oldest;
    DELETE FROM repeats WHERE pos <= oldest;
    BEGIN
      FOR part IN DELETE FROM partitions WHERE last <= (SELECT pos FROM head) AND NOT EXISTS (SELECT FROM events WHERE pos BETWEEN first AND last) RETURNING name LOOP
        EXECUTE format('DROP TABLE %I', part);
      END LOOP;
    -- Commits must not wait behind a reader. The next call tries again.
    EXCEPTION WHEN lock_not_available THEN NULL;
    END;
  END $$;
`;

/**
 * Moves sessions to another sender. It locks `head`, so that no commit of the old sender runs
 * meanwhile. Each activity gets its own revision, so that `changes` can continue after any.
 */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
const MOVE: string = `
  CREATE FUNCTION aep_move(old_sender text, new_sender text, uplink text, name_keys uuid[], OUT total int) ${FUNCTION} AS $$
  DECLARE ids bigint[]; changed bigint;
  BEGIN
    PERFORM FROM head FOR UPDATE;
    ids := ARRAY(SELECT session FROM sessions WHERE sender = old_sender AND source IS NOT NULL AND (name_keys IS NULL OR name_key = ANY (name_keys)));
    total := cardinality(ids);
    IF total = 0 THEN RETURN; END IF;
    UPDATE state SET revision = aep_after(revision) + total RETURNING revision INTO changed;
    UPDATE sessions SET sender = new_sender WHERE session = ANY (ids);
    UPDATE activities SET revision = changed - total + n FROM unnest(ids) WITH ORDINALITY AS moved (id, n) WHERE session = id;
    DELETE FROM checkpoints WHERE starts_with(name, 'received from ') AND split_part(name, ' ', 4) = uplink;
  END $$;
`;

/**
 * `replicas` has the heartbeat of each process, `claims` a row for each connection of an emitter,
 * and `messages` the messages between processes. These tables are unlogged: a crash or a failover
 * empties them, so no message is read twice. Processes write their claims again.
 */
const COMMANDS = `
  CREATE UNLOGGED TABLE replicas (replica uuid PRIMARY KEY, at timestamptz NOT NULL);
  CREATE UNLOGGED TABLE claims (connection text PRIMARY KEY, replica uuid NOT NULL REFERENCES replicas ON DELETE CASCADE, version bigint NOT NULL, json text NOT NULL);
  CREATE UNLOGGED TABLE messages (replica uuid NOT NULL, at timestamptz NOT NULL, json text NOT NULL);
`;

/** Creates the schema in an empty database. */
export const SCHEMA: string = TABLES + DELETE + COMMANDS + COMMIT + MOVE;

/**
 * Everything that `derive.ts` computes per session. These tables can be dropped at any time, so a
 * migration that changes them just runs {@link REBUILD} again. `facts` has the rows of
 * `@aepkit/activity`. `activities.json` is NULL until an upgrade has rebuilt the session.
 */
const DERIVED_TABLES = `
  CREATE TABLE activities (session bigint PRIMARY KEY, json text, folder text, project text, branch text, behind boolean NOT NULL, revision bigint NOT NULL);
  CREATE INDEX ON activities (revision);
  CREATE INDEX ON activities (session) WHERE behind;
  CREATE TABLE facts (session bigint, kind text, number bigint, time float8 NOT NULL, data jsonb NOT NULL, PRIMARY KEY (session, kind, number));
  CREATE INDEX ON facts (kind, time);
  CREATE INDEX ON facts (md5(data ->> 'startEvent')) WHERE kind = 'calls';
  CREATE INDEX ON facts (md5(data ->> 'endEvent')) WHERE kind = 'calls';
`;

/**
 * Recreates the derived tables, and queues every session for a rebuild in the background. The new
 * revision voids any step that is under way.
 */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
export const REBUILD: string = `
  UPDATE state SET revision = aep_after(revision), lease = '-infinity';
  DROP TABLE IF EXISTS activities, facts;
  ${DERIVED_TABLES}
  INSERT INTO activities (session, behind, revision) SELECT session, true, 0 FROM sessions WHERE last_time IS NOT NULL;
`;
