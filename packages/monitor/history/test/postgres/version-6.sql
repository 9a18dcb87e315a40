-- pg_dump of a database with version 2 of the log and 6 of the history, after an upgrade.
SET check_function_bodies = false;
CREATE SCHEMA aepkit;
CREATE EXTENSION IF NOT EXISTS pg_trgm WITH SCHEMA public;
CREATE TYPE aepkit.session_end AS (
	session bigint,
	"time" bigint,
	last_pos bigint
);
CREATE FUNCTION aepkit.append(buffer bigint, arrival bigint, written_keys uuid[], written_senders text[], written_adopts boolean[], id_keys uuid[], source_keys uuid[], name_keys uuid[], sources text[], names text[], agents text[], epochs bigint[], seqs bigint[], times bigint[], types text[], jsons text[], senders text[], OUT taken bigint[], OUT admissions text[], OUT commit_tag uuid, OUT previous_tag uuid) RETURNS record
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
  DECLARE h aepkit.head; e record; s aepkit.sessions; peak aepkit.events; anchor record; sums record; checked uuid; deleted_at bigint; part text;
    adopted bigint[]; number bigint; pending aepkit.events[]; stored int := 0; total int := cardinality(jsons);
  BEGIN
    SELECT * INTO h FROM aepkit.head FOR UPDATE;
    SELECT array_agg(n) FILTER (WHERE first.sender <> 'unknown' OR NOT adopts), array_agg(n) INTO taken, adopted
    FROM unnest(written_keys, written_senders, written_adopts) WITH ORDINALITY AS written (name_key, sender, adopts, n),
      LATERAL (SELECT sender FROM aepkit.sessions WHERE name_key = written.name_key AND source IS NOT NULL LIMIT 1) AS first
    WHERE first.sender <> written.sender;
    IF taken IS NOT NULL THEN RETURN; END IF;
    FOREACH number IN ARRAY coalesce(adopted, '{}') LOOP
      UPDATE aepkit.sessions SET sender = written_senders[number] WHERE name_key = written_keys[number];
    END LOOP;
    WHILE h.pos + total > h.room LOOP
      part := 'events_' || h.room + 1;
      -- Unlike PARTITION OF, this does not wait for readers, such as a backup.
      EXECUTE format('CREATE TABLE aepkit.%I (LIKE aepkit.events)', part);
      EXECUTE format('ALTER TABLE aepkit.events ATTACH PARTITION aepkit.%I FOR VALUES FROM (%s) TO (%s)', part, h.room + 1, h.room + h.partition_size + 1);
      INSERT INTO aepkit.partitions VALUES (part, h.room + 1, h.room + h.partition_size);
      h.room := h.room + h.partition_size;
    END LOOP;
    FOR e IN SELECT *, h.pos + n AS pos, NULL::bigint AS session, NULL::int AS kind, n > min(n) OVER (PARTITION BY id_key, source_key)
        OR (SELECT true FROM aepkit.events WHERE id_key = given.id_key AND source_key = given.source_key LIMIT 1) AS is_duplicate
      FROM unnest(id_keys, source_keys, name_keys, sources, names, epochs, seqs, times, types)
      WITH ORDINALITY AS given (id_key, source_key, name_key, source, name, epoch, seq, time, type, n) ORDER BY n
    LOOP
      admissions[e.n] := 'duplicate';
      IF e.name_key IS DISTINCT FROM checked THEN
        SELECT max(time), e.name_key INTO deleted_at, checked FROM aepkit.deleted WHERE name_key = e.name_key;
      END IF;
      -- Events of deleted sessions are neither stored nor forwarded.
      CONTINUE WHEN e.time <= deleted_at;
      IF e.is_duplicate THEN
        INSERT INTO aepkit.repeats VALUES (e.pos, e.name_key, jsons[e.n], senders[e.n]);
        CONTINUE;
      END IF;
      IF e.name IS NOT NULL AND e.seq IS NULL THEN
        INSERT INTO aepkit.events SELECT * FROM unnest(pending); pending := NULL;
        SELECT top.* INTO anchor FROM aepkit.sessions AS owner, LATERAL (
          SELECT session, epoch, seq FROM aepkit.events WHERE session = owner.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1
        ) AS top WHERE name_key = e.name_key ORDER BY epoch DESC, seq DESC, top.session LIMIT 1;
        e.kind := CASE WHEN FOUND THEN 1 ELSE 2 END;
        SELECT anchor.session, anchor.epoch, anchor.seq, NULL INTO e.session, e.epoch, e.seq, e.source;
        UPDATE aepkit.sessions SET prefixes = prefixes || (split_part(e.type, '.', 1) || '.') WHERE session = e.session AND NOT e.type ^@ ANY (prefixes);
      ELSIF e.name IS NOT NULL THEN
        e.kind := 0;
      END IF;
      IF e.kind <> 1 THEN
        IF (s.name_key, s.source) IS DISTINCT FROM (e.name_key, e.source) THEN
          SELECT * INTO s FROM aepkit.sessions WHERE name_key = e.name_key AND source IS NOT DISTINCT FROM e.source;
        END IF;
        IF s.session IS NULL THEN
          INSERT INTO aepkit.sessions (name_key, name, source, agent, first_pos, start_known, sender)
          VALUES (e.name_key, e.name, e.source, agents[e.n], e.pos, (deleted_at IS NULL AND (e.type = 'session.started' OR (e.epoch, e.seq) = (0, 0))) IS TRUE, senders[e.n])
          RETURNING * INTO s;
        END IF;
        e.session := s.session;
      END IF;
      admissions[e.n] := CASE WHEN e.kind < 2 THEN 'admitted' ELSE 'unbuffered' END;
      -- An Event is late if a replay is full of higher ones. The sum may be too high: it only saves the query for short sessions.
      IF e.kind = 0 AND s.events + stored >= buffer THEN
        IF peak.session IS DISTINCT FROM e.session THEN
          SELECT session, epoch, seq INTO peak.session, peak.epoch, peak.seq FROM aepkit.events WHERE session = e.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1;
        END IF;
        -- Above the session's peak, only Events of this commit can be higher.
        IF stored >= buffer OR (e.epoch, e.seq) < (peak.epoch, peak.seq) THEN
          INSERT INTO aepkit.events SELECT * FROM unnest(pending); pending := NULL;
          PERFORM FROM aepkit.events WHERE session = e.session AND kind = 0 AND (epoch, seq) > (e.epoch, e.seq) OFFSET buffer - 1 LIMIT 1;
          IF FOUND THEN admissions[e.n] := 'late'; END IF;
        END IF;
      END IF;
      stored := stored + 1;
      pending[stored] := ROW(e.pos, e.id_key, e.source_key, e.session, coalesce(e.epoch, 0), coalesce(e.seq, 0), e.time, e.kind, admissions[e.n], e.type, jsons[e.n], senders[e.n], arrival)::aepkit.events;
    END LOOP;
    INSERT INTO aepkit.events SELECT * FROM unnest(pending); pending := NULL;
    FOR sums IN
      WITH added AS MATERIALIZED (SELECT pos, session, kind, time, type, octet_length(json) AS size FROM aepkit.events WHERE pos > h.pos)
      SELECT session, count(*), sum(size) AS size, min(time), max(time), max(pos) AS pos, (array_agg(type ORDER BY pos DESC))[1] AS type,
        bool_or(type = 'session.ended') AS ends, array_agg(DISTINCT split_part(type, '.', 1) || '.') AS prefixes,
        bool_or(type NOT LIKE h.passive_types) AS is_used FROM added WHERE kind = 0 GROUP BY session
    LOOP
      UPDATE aepkit.sessions SET events = events + sums.count, bytes = bytes + sums.size, first_time = least(first_time, sums.min),
        last_time = least(greatest(last_time, sums.max), arrival + h.max_skew_ms), last_pos = sums.pos, last_type = sums.type, ended = ended OR sums.ends,
        prefixes = CASE WHEN prefixes @> sums.prefixes THEN prefixes ELSE ARRAY(SELECT DISTINCT unnest(prefixes || sums.prefixes)) END,
        arrived_at = CASE WHEN sums.is_used THEN arrival ELSE arrived_at END
      WHERE session = sums.session;
    END LOOP;
    UPDATE aepkit.head SET pos = pos + total, events = events + stored, room = h.room;
    SELECT tag INTO previous_tag FROM aepkit.commits WHERE pos = h.pos;
    INSERT INTO aepkit.commits VALUES (h.pos + total) RETURNING tag INTO commit_tag;
  END $$;
CREATE FUNCTION aepkit.delete_sessions(ids bigint[], deleted_at bigint, keep_after bigint, OUT total bigint, OUT total_events bigint) RETURNS record
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
  DECLARE changed bigint; seen bigint; ends aepkit.session_end[];
  BEGIN
    UPDATE aepkit.state SET revision = aepkit.next_revision(revision) RETURNING revision INTO changed;
    SELECT pos INTO seen FROM aepkit.head;
    ends := ARRAY(SELECT ROW(session, max(time) FILTER (WHERE kind = 0), max(pos))::aepkit.session_end FROM aepkit.events WHERE session = ANY (ids || ARRAY(SELECT session FROM aepkit.sessions WHERE source IS NULL AND name_key = ANY (ARRAY(SELECT name_key FROM aepkit.sessions WHERE session = ANY (ids))))) GROUP BY session);
    PERFORM FROM aepkit.head FOR UPDATE;
    ends := ends || ARRAY(WITH added AS MATERIALIZED (SELECT session, kind, time, pos FROM aepkit.events WHERE pos > seen) SELECT ROW(session, max(time) FILTER (WHERE kind = 0), max(pos))::aepkit.session_end FROM added GROUP BY session);
    -- A session may have got an Event or a pin since a retention chose it.
    SELECT array_agg(session), count(*), coalesce(sum(events), 0) INTO ids, total, total_events FROM aepkit.sessions AS s
    WHERE session = ANY (ids) AND (keep_after IS NULL OR NOT pinned AND NOT EXISTS (SELECT FROM unnest(ends) WHERE session = s.session AND last_pos > keep_after));
    ids := ids || ARRAY(SELECT session FROM aepkit.sessions WHERE source IS NULL AND name_key = ANY (ARRAY(SELECT name_key FROM aepkit.sessions WHERE session = ANY (ids))));
    INSERT INTO aepkit.deleted SELECT s.session, name_key, greatest(last.time, deleted_at), coalesce(epoch, 0), coalesce(seq, 0), last.pos, changed
    FROM aepkit.sessions AS s CROSS JOIN LATERAL (SELECT max(time) AS time, max(last_pos) AS pos FROM unnest(ends) WHERE session = s.session) AS last
      LEFT JOIN LATERAL (SELECT epoch, seq FROM aepkit.events WHERE session = s.session AND kind = 0 ORDER BY epoch DESC, seq DESC LIMIT 1) AS top ON true
    WHERE s.session = ANY (ids);
    DELETE FROM aepkit.repeats WHERE name_key IN (SELECT name_key FROM aepkit.sessions WHERE session = ANY (ids));
    DELETE FROM aepkit.sessions WHERE session = ANY (ids);
    DELETE FROM aepkit.activities WHERE session = ANY (ids);
  END $$;
CREATE FUNCTION aepkit.erase() RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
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
CREATE FUNCTION aepkit.expire(age_ms bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
  DECLARE start bigint; stop bigint; sums record;
  BEGIN
    SELECT expired INTO start FROM aepkit.retention WHERE is_enabled FOR UPDATE SKIP LOCKED;
    SELECT max(pos) INTO stop FROM (SELECT pos, at FROM aepkit.commits WHERE pos > start ORDER BY pos LIMIT 1000) AS oldest
    WHERE extract(epoch FROM now() - at) * 1000 > age_ms;
    IF stop IS NULL THEN RETURN false; END IF;
    stop := least(stop, start + 1000);
    UPDATE aepkit.retention SET expired = stop;
    DELETE FROM aepkit.repeats WHERE pos > start AND pos <= stop;
    FOR sums IN
      WITH gone AS (DELETE FROM aepkit.events WHERE pos > start AND pos <= stop RETURNING CASE WHEN kind = 0 THEN session END AS session, epoch, seq, octet_length(json) AS size)
      SELECT session, count(*), sum(size) AS size, max(ARRAY[epoch, seq]) AS top, row_number() OVER () AS n, sum(count(*)) OVER () AS total FROM gone GROUP BY session
    LOOP
      IF sums.n = 1 THEN UPDATE aepkit.head SET events = events - sums.total; END IF;
      UPDATE aepkit.sessions SET events = events - sums.count, bytes = bytes - sums.size, expired_epoch = greatest(expired_epoch, sums.top[1]),
        expired_seq = (greatest(ARRAY[expired_epoch, expired_seq], sums.top))[2]
      WHERE session = sums.session;
    END LOOP;
    RETURN true;
  END $$;
CREATE FUNCTION aepkit.forget(ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
  BEGIN
    PERFORM FROM aepkit.head FOR UPDATE;
    DELETE FROM aepkit.sessions AS s WHERE session = ANY (ids) AND (SELECT true FROM aepkit.events WHERE session = s.session LIMIT 1) IS NULL;
  END $$;
CREATE FUNCTION aepkit.move_sessions(old_sender text, new_sender text, uplink text, name_keys uuid[], OUT total integer) RETURNS integer
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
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
CREATE FUNCTION aepkit.next_revision(revision bigint) RETURNS bigint
    LANGUAGE sql
    AS $$SELECT greatest(revision, extract(epoch FROM now()) * 1e6)::bigint + 1$$;
CREATE FUNCTION aepkit.tidy() RETURNS void
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '200'
    AS $$
  DECLARE part text; oldest bigint := (SELECT coalesce(max(pos), 0) FROM aepkit.commits WHERE at < now() - interval '1 hour');
    evicted bigint := greatest((SELECT expired FROM aepkit.retention), (SELECT max(last_pos) FROM aepkit.deleted));
  BEGIN
    IF NOT pg_try_advisory_xact_lock(hashtext('aepkit.tidy')) THEN RETURN; END IF;
    DELETE FROM aepkit.commits WHERE pos = ANY (ARRAY(SELECT pos FROM aepkit.commits WHERE pos < least(oldest, evicted) ORDER BY pos LIMIT 200000));
    DELETE FROM aepkit.repeats WHERE pos = ANY (ARRAY(SELECT pos FROM aepkit.repeats WHERE pos <= oldest FOR UPDATE SKIP LOCKED));
    BEGIN
      DELETE FROM aepkit.replicas WHERE at < now() - interval '1 minute';
      DELETE FROM aepkit.messages WHERE at < now() - interval '1 minute';
      DELETE FROM aepkit.claims WHERE json IS NULL AND at < now() - interval '1 minute';
    EXCEPTION WHEN lock_not_available THEN NULL;
    END;
    BEGIN
      FOR part IN DELETE FROM aepkit.partitions WHERE last <= (SELECT pos FROM aepkit.head) AND NOT EXISTS (SELECT FROM aepkit.events WHERE pos BETWEEN first AND last) RETURNING name LOOP
        EXECUTE format('DROP TABLE aepkit.%I', part);
      END LOOP;
    -- Commits must not wait behind a reader. The next call tries again.
    EXCEPTION WHEN lock_not_available THEN NULL;
    END;
  END $$;
CREATE TABLE aepkit.activities (
    session bigint NOT NULL,
    json text,
    folder text,
    project text,
    branch text,
    behind boolean NOT NULL,
    revision bigint NOT NULL,
    rules integer,
    CONSTRAINT activities_check CHECK (((json IS NULL) OR (NOT (rules IS DISTINCT FROM 6))))
);
CREATE TABLE aepkit.aep_version (
    version integer,
    oldest integer
);
CREATE TABLE aepkit.checkpoints (
    name text NOT NULL,
    value bigint NOT NULL
);
CREATE UNLOGGED TABLE aepkit.claims (
    connection text NOT NULL,
    replica text NOT NULL,
    version bigint NOT NULL,
    json text,
    at timestamp with time zone NOT NULL
);
CREATE TABLE aepkit.commits (
    pos bigint NOT NULL,
    tag uuid DEFAULT gen_random_uuid() NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE aepkit.deleted (
    session bigint NOT NULL,
    name_key uuid NOT NULL,
    "time" bigint,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    last_pos bigint,
    revision bigint NOT NULL,
    erased boolean DEFAULT false NOT NULL
);
CREATE TABLE aepkit.events (
    pos bigint NOT NULL,
    id_key uuid NOT NULL,
    source_key uuid NOT NULL,
    session bigint,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    "time" bigint NOT NULL,
    kind smallint,
    admission text NOT NULL,
    type text NOT NULL,
    json text NOT NULL,
    sender text DEFAULT 'unknown'::text NOT NULL,
    arrived_at bigint
)
PARTITION BY RANGE (pos);
CREATE TABLE aepkit.events_1 (
    pos bigint NOT NULL,
    id_key uuid NOT NULL,
    source_key uuid NOT NULL,
    session bigint,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    "time" bigint NOT NULL,
    kind smallint,
    admission text NOT NULL,
    type text NOT NULL,
    json text NOT NULL,
    sender text DEFAULT NULL NOT NULL,
    arrived_at bigint
);
CREATE TABLE aepkit.facts (
    session bigint NOT NULL,
    kind text NOT NULL,
    number bigint NOT NULL,
    "time" double precision NOT NULL,
    data jsonb NOT NULL
);
CREATE TABLE aepkit.followers (
    name text NOT NULL,
    pos bigint NOT NULL,
    holder uuid NOT NULL,
    lease timestamp with time zone NOT NULL
);
CREATE TABLE aepkit.head (
    id uuid NOT NULL,
    pos bigint NOT NULL,
    events bigint NOT NULL,
    room bigint NOT NULL,
    partition_size bigint NOT NULL,
    max_skew_ms bigint,
    passive_types text DEFAULT ''::text NOT NULL
);
CREATE TABLE aepkit.history_version (
    version integer,
    oldest integer
);
CREATE TABLE aepkit.log_version (
    version integer,
    oldest integer
);
CREATE UNLOGGED TABLE aepkit.messages (
    replica text NOT NULL,
    sender text NOT NULL,
    at timestamp with time zone NOT NULL,
    sealed bytea NOT NULL
);
CREATE TABLE aepkit.partitions (
    name text NOT NULL,
    first bigint NOT NULL,
    last bigint NOT NULL
);
CREATE TABLE aepkit.plugin_state (
    name text NOT NULL,
    json text NOT NULL,
    version text DEFAULT gen_random_uuid() NOT NULL
);
CREATE TABLE aepkit.repeats (
    pos bigint NOT NULL,
    name_key uuid,
    json text NOT NULL,
    sender text DEFAULT 'unknown'::text NOT NULL
);
CREATE UNLOGGED TABLE aepkit.replicas (
    replica text NOT NULL,
    at timestamp with time zone NOT NULL,
    life uuid DEFAULT gen_random_uuid() NOT NULL
);
CREATE TABLE aepkit.retention (
    expired bigint NOT NULL,
    is_enabled boolean NOT NULL,
    missed bigint DEFAULT '-1'::integer NOT NULL
);
CREATE TABLE aepkit.search (
    pos bigint NOT NULL,
    recency bigint NOT NULL,
    text text
);
CREATE TABLE aepkit.sessions (
    session bigint NOT NULL,
    name_key uuid NOT NULL,
    name text NOT NULL,
    source text,
    agent text NOT NULL,
    first_pos bigint NOT NULL,
    start_known boolean NOT NULL,
    events bigint DEFAULT 0 NOT NULL,
    bytes bigint DEFAULT 0 NOT NULL,
    first_time bigint,
    last_time bigint,
    last_pos bigint,
    last_type text,
    ended boolean DEFAULT false NOT NULL,
    label text,
    pinned boolean DEFAULT false NOT NULL,
    seen_at bigint DEFAULT 0 NOT NULL,
    seen_pos bigint DEFAULT 0 NOT NULL,
    sender text DEFAULT 'unknown'::text NOT NULL,
    arrived_at bigint,
    reviewed_edit text,
    reviewed_at bigint DEFAULT 0 NOT NULL,
    expired_epoch bigint DEFAULT '-1'::integer NOT NULL,
    expired_seq bigint DEFAULT '-1'::integer NOT NULL,
    prefixes text[] DEFAULT '{}'::text[] NOT NULL
);
CREATE SEQUENCE aepkit.sessions_session_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE aepkit.sessions_session_seq OWNED BY aepkit.sessions.session;
CREATE TABLE aepkit.state (
    derived bigint NOT NULL,
    revision bigint NOT NULL,
    erased bigint NOT NULL
);
CREATE TABLE public.aep_version (
    version integer,
    oldest integer
);
ALTER TABLE ONLY aepkit.events ATTACH PARTITION aepkit.events_1 FOR VALUES FROM ('1') TO ('10000001');
ALTER TABLE ONLY aepkit.sessions ALTER COLUMN session SET DEFAULT nextval('aepkit.sessions_session_seq'::regclass);
INSERT INTO aepkit.activities VALUES (1, '{"source":"aep://test/agent/a1/session/kept","session":"kept","agent":"a1","last":[0,1,"e-000003"],"startedAt":1767225600000,"lastAt":1767225600000,"endedAt":null,"folder":null,"project":null,"worktree":null,"isProjectRecorded":false,"remote":null,"branch":null,"branches":[],"clockAheadMs":0,"label":null,"firstPrompt":null,"outcome":null,"model":null,"modelAt":0,"busyAt":0,"readyAt":0,"notice":null,"parent":null,"turns":0,"calls":2,"failedCalls":0,"requests":0,"usages":0,"messages":0,"edits":0,"commits":0,"hasText":true,"toolMs":0,"waitedMs":0,"inputTokens":0,"outputTokens":0,"cacheReadTokens":0,"cacheWriteTokens":0,"tests":null,"testsPassed":null,"testsFailed":null,"changedFiles":0,"linesAdded":0,"linesRemoved":0,"recentTurns":[],"openCalls":[{"number":1,"turn":null,"tool":"Read","text":null,"command":null,"subagent":null,"callId":null,"startedAt":1767225600000,"endedAt":null,"ms":null,"outcome":"running","error":null,"errorLine":null,"exitCode":null,"tests":null,"testsPassed":null,"testsFailed":null,"linesAdded":null,"linesRemoved":null,"removed":null,"inputDigest":null,"outputEvents":null,"startEvent":"e-000002","endEvent":null},{"number":2,"turn":null,"tool":"Read","text":null,"command":null,"subagent":null,"callId":null,"startedAt":1767225600000,"endedAt":null,"ms":null,"outcome":"running","error":null,"errorLine":null,"exitCode":null,"tests":null,"testsPassed":null,"testsFailed":null,"linesAdded":null,"linesRemoved":null,"removed":null,"inputDigest":null,"outputEvents":null,"startEvent":"e-000003","endEvent":null}],"openEdits":[],"awaitedDiffs":[],"callWaits":[],"unclearCalls":[],"background":[],"polls":[],"openRequests":[],"recentDurations":[],"lastCommand":null,"ledger":{"commands":[],"files":[],"testRuns":[],"committingCalls":[],"committedAt":0,"uncountedFrom":null}}', NULL, NULL, NULL, false, 1798598798604140, 6);
INSERT INTO aepkit.aep_version VALUES (10, 10);
INSERT INTO aepkit.checkpoints VALUES ('seenAt', 1798515629011);
INSERT INTO aepkit.checkpoints VALUES ('sent to team', 7);
INSERT INTO aepkit.commits VALUES (0, '18d199c8-2970-4b09-b291-08db223d3f9d', '2026-12-29 03:40:29.011274+00');
INSERT INTO aepkit.commits VALUES (2, '4ba15960-9af2-4f04-b587-d83b7c4c9ff2', '2026-12-29 03:40:29.182546+00');
INSERT INTO aepkit.commits VALUES (4, 'da61b28b-5eb4-43c3-ad35-5124c2be0f12', '2026-12-29 03:40:29.216912+00');
INSERT INTO aepkit.deleted VALUES (2, '67a0d0c0-7440-5dee-6a2b-d3041c6f87a7', 1798515629299, 0, 1, 4, 1798515629300508, true);
INSERT INTO aepkit.events_1 VALUES (1, 'f69549ff-489e-c753-1dac-93f77c9a0355', '9a96da18-d280-fc1d-57ed-7454804eb3bf', 1, 0, 0, 1767225600000, 0, 'admitted', 'tool.requested', '{"aep":"0.1","id":"e-000002","type":"tool.requested","time":"2026-01-01T00:00:00.000Z","source":"aep://test/agent/a1/session/kept","agent":"a1","session":"kept","seq":0,"data":{"tool":{"name":"Read"}},"capture":"redacted"}', 'owner', 1798515629144);
INSERT INTO aepkit.events_1 VALUES (2, 'd7db7cf8-5ece-e75f-d9ad-fa2a3151ecca', '9a96da18-d280-fc1d-57ed-7454804eb3bf', 1, 0, 1, 1767225600000, 0, 'admitted', 'tool.requested', '{"aep":"0.1","id":"e-000003","type":"tool.requested","time":"2026-01-01T00:00:00.000Z","source":"aep://test/agent/a1/session/kept","agent":"a1","session":"kept","seq":1,"data":{"tool":{"name":"Read"}},"capture":"redacted"}', 'owner', 1798515629144);
INSERT INTO aepkit.facts VALUES (1, 'calls', 1, 1767225600000, '{"ms": null, "text": null, "tool": "Read", "turn": null, "error": null, "tests": null, "callId": null, "number": 1, "command": null, "endedAt": null, "outcome": "running", "removed": null, "endEvent": null, "exitCode": null, "subagent": null, "errorLine": null, "startedAt": 1767225600000, "linesAdded": null, "startEvent": "e-000002", "inputDigest": null, "testsFailed": null, "testsPassed": null, "linesRemoved": null, "outputEvents": null}');
INSERT INTO aepkit.facts VALUES (1, 'calls', 2, 1767225600000, '{"ms": null, "text": null, "tool": "Read", "turn": null, "error": null, "tests": null, "callId": null, "number": 2, "command": null, "endedAt": null, "outcome": "running", "removed": null, "endEvent": null, "exitCode": null, "subagent": null, "errorLine": null, "startedAt": 1767225600000, "linesAdded": null, "startEvent": "e-000003", "inputDigest": null, "testsFailed": null, "testsPassed": null, "linesRemoved": null, "outputEvents": null}');
INSERT INTO aepkit.followers VALUES ('aepkit.derive.6', 4, '3a5675ef-57b4-4b63-b5cb-ace96cbabf34', '-infinity');
INSERT INTO aepkit.head VALUES ('d1940fe5-dc4f-43ad-bcc1-34c350c6253d', 4, 4, 10000000, 10000000, 60000, 'x.%.session.project');
INSERT INTO aepkit.history_version VALUES (6, 6);
INSERT INTO aepkit.log_version VALUES (2, 0);
INSERT INTO aepkit.partitions VALUES ('events_1', 1, 10000000);
INSERT INTO aepkit.retention VALUES (0, false, -1);
INSERT INTO aepkit.search VALUES (1, 2108382265737217, NULL);
INSERT INTO aepkit.search VALUES (2, 2108382265737218, NULL);
INSERT INTO aepkit.sessions VALUES (1, '4cb7a5ce-5c08-a575-1343-8c0de18bb935', 'kept', 'aep://test/agent/a1/session/kept', 'a1', 1, true, 2, 444, 1767225600000, 1767225600000, 2, 'tool.requested', false, 'Mine', true, 0, 0, 'owner', 1798515629144, NULL, 0, -1, -1, '{""}');
INSERT INTO aepkit.state VALUES (4, 1798598798604140, 2);
INSERT INTO public.aep_version VALUES (10, 10);
SELECT pg_catalog.setval('aepkit.sessions_session_seq', 2, true);
ALTER TABLE ONLY aepkit.activities
    ADD CONSTRAINT activities_pkey PRIMARY KEY (session);
ALTER TABLE ONLY aepkit.checkpoints
    ADD CONSTRAINT checkpoints_pkey PRIMARY KEY (name);
ALTER TABLE ONLY aepkit.claims
    ADD CONSTRAINT claims_pkey PRIMARY KEY (connection);
ALTER TABLE ONLY aepkit.commits
    ADD CONSTRAINT commits_pkey PRIMARY KEY (pos);
ALTER TABLE ONLY aepkit.commits
    ADD CONSTRAINT commits_tag_key UNIQUE (tag);
ALTER TABLE ONLY aepkit.deleted
    ADD CONSTRAINT deleted_pkey PRIMARY KEY (session);
ALTER TABLE ONLY aepkit.events
    ADD CONSTRAINT events_pkey PRIMARY KEY (pos);
ALTER TABLE ONLY aepkit.events_1
    ADD CONSTRAINT events_1_pkey PRIMARY KEY (pos);
ALTER TABLE ONLY aepkit.facts
    ADD CONSTRAINT facts_pkey PRIMARY KEY (session, kind, number);
ALTER TABLE ONLY aepkit.followers
    ADD CONSTRAINT followers_pkey PRIMARY KEY (name);
ALTER TABLE ONLY aepkit.partitions
    ADD CONSTRAINT partitions_pkey PRIMARY KEY (name);
ALTER TABLE ONLY aepkit.plugin_state
    ADD CONSTRAINT plugin_state_pkey PRIMARY KEY (name);
ALTER TABLE ONLY aepkit.repeats
    ADD CONSTRAINT repeats_pkey PRIMARY KEY (pos);
ALTER TABLE ONLY aepkit.replicas
    ADD CONSTRAINT replicas_pkey PRIMARY KEY (replica);
ALTER TABLE ONLY aepkit.search
    ADD CONSTRAINT search_pkey PRIMARY KEY (pos);
ALTER TABLE ONLY aepkit.sessions
    ADD CONSTRAINT sessions_pkey PRIMARY KEY (session);
CREATE INDEX activities_revision_idx ON aepkit.activities USING btree (revision);
CREATE INDEX activities_session_idx ON aepkit.activities USING btree (session) WHERE behind;
CREATE INDEX claims_replica_version_idx ON aepkit.claims USING btree (replica, version);
CREATE INDEX deleted_last_pos_idx ON aepkit.deleted USING btree (last_pos);
CREATE INDEX deleted_name_key_idx ON aepkit.deleted USING btree (name_key);
CREATE INDEX deleted_revision_idx ON aepkit.deleted USING btree (revision);
CREATE INDEX deleted_session_idx ON aepkit.deleted USING btree (session) WHERE (NOT erased);
CREATE INDEX events_id_key_source_key_idx ON ONLY aepkit.events USING btree (id_key, source_key);
CREATE INDEX events_1_id_key_source_key_idx ON aepkit.events_1 USING btree (id_key, source_key);
CREATE INDEX loose_events ON ONLY aepkit.events USING btree (sender, pos) WHERE ((kind IS NULL) OR (kind = 2) OR (type = 'attention.routed'::text));
CREATE INDEX events_1_sender_pos_idx ON aepkit.events_1 USING btree (sender, pos) WHERE ((kind IS NULL) OR (kind = 2) OR (type = 'attention.routed'::text));
CREATE INDEX events_session_kind_epoch_seq_pos_idx ON ONLY aepkit.events USING btree (session, kind, epoch, seq, pos);
CREATE INDEX events_1_session_kind_epoch_seq_pos_idx ON aepkit.events_1 USING btree (session, kind, epoch, seq, pos);
CREATE INDEX facts_kind_time_idx ON aepkit.facts USING btree (kind, "time");
CREATE INDEX facts_md5_idx ON aepkit.facts USING btree (md5((data ->> 'startEvent'::text))) WHERE (kind = 'calls'::text);
CREATE INDEX facts_md5_idx1 ON aepkit.facts USING btree (md5((data ->> 'endEvent'::text))) WHERE (kind = 'calls'::text);
CREATE INDEX facts_session_idx ON aepkit.facts USING btree (session) WHERE ((kind = 'calls'::text) AND (COALESCE((data ->> 'linesAdded'::text), (data ->> 'removed'::text)) IS NOT NULL));
CREATE INDEX search_recency_idx ON aepkit.search USING btree (recency);
CREATE INDEX search_text_idx ON aepkit.search USING gin (text public.gin_trgm_ops) WHERE (text IS NOT NULL);
CREATE INDEX sessions_by_sender ON aepkit.sessions USING btree (sender);
CREATE INDEX sessions_last_time_session_idx ON aepkit.sessions USING btree (last_time, session);
CREATE INDEX sessions_name_key_idx ON aepkit.sessions USING btree (name_key);
ALTER INDEX aepkit.events_id_key_source_key_idx ATTACH PARTITION aepkit.events_1_id_key_source_key_idx;
ALTER INDEX aepkit.events_pkey ATTACH PARTITION aepkit.events_1_pkey;
ALTER INDEX aepkit.loose_events ATTACH PARTITION aepkit.events_1_sender_pos_idx;
ALTER INDEX aepkit.events_session_kind_epoch_seq_pos_idx ATTACH PARTITION aepkit.events_1_session_kind_epoch_seq_pos_idx;
ALTER TABLE ONLY aepkit.claims
    ADD CONSTRAINT claims_replica_fkey FOREIGN KEY (replica) REFERENCES aepkit.replicas(replica) ON DELETE CASCADE;
