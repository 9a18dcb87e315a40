-- Run this beside a collector's events folder, even while it runs: duckdb < failures.sql
-- The table leaves out heartbeats, batch markers and duplicates. An erased Event's data is NULL.
CREATE TABLE events AS
SELECT DISTINCT ON (source, id) * FROM read_ndjson('events/*.jsonl',
  ignore_errors = true,
  columns = {source: 'TEXT', id: 'TEXT', type: 'TEXT', time: 'TIMESTAMPTZ',
    agent: 'TEXT', session: 'TEXT', data: 'JSON'})
WHERE session IS NOT NULL;

-- Which tools are failing, and why?
SELECT data->>'$.tool.name' AS tool, data->>'$.error.message' AS error, count(*)
FROM events WHERE type = 'tool.failed' GROUP BY ALL ORDER BY 3 DESC LIMIT 10;

-- When did it start?
SELECT date_trunc('minute', time) AS minute, count(*) FROM events
WHERE type LIKE '%.failed' AND time > now() - INTERVAL 1 DAY
GROUP BY ALL ORDER BY 1;

-- Which customers were hit, if sessions are named like cust-7/…?
SELECT split_part(session, '/', 1) AS customer, count(DISTINCT session)
FROM events WHERE type LIKE '%.failed' GROUP BY ALL ORDER BY 2 DESC LIMIT 10;

-- Which sessions went quiet without ending?
SELECT session, arg_max(type, time) AS last_type, max(time) AS last_time
FROM events GROUP BY ALL
HAVING NOT bool_or(type = 'session.ended')
  AND last_time < now() - INTERVAL 10 MINUTE
ORDER BY last_time DESC LIMIT 10;
