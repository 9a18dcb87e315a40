import { randomUUID } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';

import type { RouterOptions } from '@aepkit/control';
import type { History, HistoryOptions } from '@aepkit/history';
import { REPLAY_LIMITS } from '@aepkit/history/internal';
import type { Commands } from '@aepkit/hub';
import { delay, resolveLimits, systemTimers, withDeadline } from '@aepkit/utils';

import { checkDurability, connect, type Database, escaped, sqlInteger } from './database.js';
import { derive } from './derive.js';
import { deleteSessions, mark, prune, setCheckpoint, tidy } from './edits.js';
import { changes, event, events, gaps, rows, sessions } from './queries.js';
import { deletedPosition, replay } from './replay.js';
import { migrate } from './schema.js';
import { search } from './search.js';
import { SharedLog } from './shared-log.js';
import { SharedRouter } from './shared-router.js';
import { tools, usage, waits } from './trends.js';

/** Options of {@link openPostgresHistory}. */
export interface PostgresOptions extends Pick<HistoryOptions, 'buffer' | 'sessions'> {
  /**
   * Address of a database that aepkit has for itself, without the password:
   * `postgres://aepkit@db.example/aepkit?sslmode=verify-full`.
   */
  readonly url: string;
  /** Default: the variable `PGPASSWORD`. */
  readonly password?: string | undefined;
  /** Called once when work in the background begins to fail. It is tried again each second. */
  readonly onError?: (error: unknown) => void;
  /**
   * Called with advice if the server could lose acknowledged Events. That is checked at the start
   * and every ten minutes.
   */
  readonly onWarning?: (message: string) => void;
}

/** A history that several processes share. `path` is its URL. */
export interface PostgresHistory extends History {
  /** Identity of the history, the same in all processes. */
  readonly id: string;
  /** Resolves when this process has all Events that any process has acknowledged. */
  sync(): Promise<void>;
  /**
   * Returns `commands` for the hub of this process. Commands reach the emitters of all processes. A
   * second call throws TypeError.
   */
  readonly createRouter: (options?: Omit<RouterOptions, 'onChange'>) => Commands;
}

const POLL_MS = 1000;
const TIDY_MS = 600_000;
/**
 * If commits arrive during a round of `derive`, the pause after it is this many times as long as
 * the round, up to `POLL_MS`.
 */
const COMMIT_SHARE = 3;

/**
 * `head` and `state` have one row each. `count(last_time)` leaves out rows that have only commands
 * for an unknown session.
 */
const STATS = `SELECT events - erased AS events, (SELECT count(last_time) FROM sessions) AS sessions, pg_database_size(current_database()) AS "databaseBytes"
  FROM (SELECT events FROM head LIMIT 1) AS head, (SELECT erased FROM state LIMIT 1) AS state`;

/**
 * Opens a history in PostgreSQL 15 or later, and creates or upgrades its tables. Any number of
 * processes can open the same one.
 *
 * Rejects with HistoryError `unavailable` or `newer-schema`, and with TypeError or RangeError for
 * invalid options.
 *
 * @example
 * const history = await openPostgresHistory({ url: 'postgres://aepkit@127.0.0.1/aepkit' });
 * const hub = new Hub({ log: history, id: history.id });
 */
export async function openPostgresHistory(options: PostgresOptions): Promise<PostgresHistory> {
  const url = URL.parse(options.url);
  if (url === null || !/^postgres(?:ql)?:$/.test(url.protocol)) {
    throw new TypeError('the URL must have the form postgres://user@host/database');
  }
  if (url.password !== '' || url.searchParams.has('password')) {
    throw new TypeError(
      'the URL must not contain the password. Put it into a file, or into PGPASSWORD',
    );
  }
  const db = connect(url, options.password);
  try {
    return await historyOn(db, options);
  } catch (error) {
    await db.close();
    throw error;
  }
}

/** Opens the history in a database. */
export async function historyOn(db: Database, options: PostgresOptions): Promise<PostgresHistory> {
  const { buffer, sessions: replayedSessions } = resolveLimits(options, REPLAY_LIMITS);
  const limits = { buffer: sqlInteger(buffer), sessions: sqlInteger(replayedSessions) };
  // Despite its name, `read` also runs edits. `db.log` has separate connections, so slow queries
  // and edits cannot use them up.
  const { read } = db;
  await migrate(db.log);
  const [head] = await read<{ id: string }>('SELECT id FROM head');
  const log = new SharedLog(db.log, limits.buffer);
  await log.sync();
  await checkDurability(read, options.onWarning);
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  let router: SharedRouter | undefined;
  const onNotice = (payload: string | undefined): void => {
    if (payload === 'commands') router?.wake();
    // An error can be ignored here: `follow` also calls `sync`, and reports its errors.
    else log.sync().catch(() => undefined);
  };
  const following = follow(db, log, closing.signal, onNotice, options);
  let closed: Promise<void> | undefined;

  /** Waits for a change, then tells the other processes, and the listeners of this one. */
  const announced = async <T>(edit: Promise<T>): Promise<T> => {
    const result = await edit;
    log.notify();
    await log.sync();
    return result;
  };
  const listen =
    (name: 'commit' | 'change' | 'reset') => (listener: (...values: never) => void) => {
      log.on(name, listener);
      return () => void log.off(name, listener);
    };

  return {
    id: head?.id ?? '',
    path: options.url,
    backup: undefined,
    buffer,
    offset: () => log.offset,
    revision: () => log.head.revision,
    append: (batch) => log.append(batch),
    sync: () => log.sync(),
    onCommit: listen('commit'),
    onChange: listen('change'),
    onReset: listen('reset'),
    replay: (from, upTo, hint) =>
      replay(read, from, { ...limits, upTo: Math.min(upTo, log.offset), wanted: hint?.sessions }),
    sessions: (query) => sessions(read, query),
    changes: (after, limit) => changes(read, after, log.head.revision, limit),
    rows: (table, query) => rows(read, table, query),
    events: (query) => events(read, query),
    event: (source, id) => event(read, source, id),
    has: async (source, id) => (await event(read, source, id)) !== undefined,
    gaps: (session) => gaps(read, session),
    search: (query) => search(read, query),
    usage: (period) => usage(read, period),
    waits: (period) => waits(read, period),
    tools: (period) => tools(read, period),
    deletedPosition: (session) => deletedPosition(read, session),
    checkpoint: async (name) =>
      (
        await db.log<{ value: number }>(
          'SELECT value FROM checkpoints WHERE name = $1',
          escaped(name),
        )
      )[0]?.value,
    setCheckpoint: (name, value) => setCheckpoint(db.log, name, value, log.head.tag),
    mark: (session, marks) => announced(mark(read, session, marks)),
    delete: (keys) => announced(deleteSessions(read, keys)),
    prune: (retention) => announced(prune(read, retention, log.offset)),
    stats: async () => ({
      events: 0,
      sessions: 0,
      databaseBytes: 0,
      walBytes: 0,
      ...(await read<object>(STATS))[0],
      ...log.counts,
    }),
    // Ignores the parameter `part`, because rows and the search are derived together here.
    async caughtUp() {
      await log.sync();
      const { pos } = log.head;
      // `pos` is the last offset. A failover can lower it during the wait.
      while (log.head.derived < Math.min(pos, log.head.pos) && !closing.signal.aborted) {
        await waitFor(log, 'change', closing.signal);
        await log.sync();
      }
    },
    createRouter(routing = {}) {
      if (router !== undefined) {
        throw new TypeError('this history has a router already. Open one history for each hub');
      }
      return (router = new SharedRouter(db.log, log, routing));
    },
    close() {
      closing.abort();
      return (closed ??= Promise.all([following, router?.close()])
        .then(() => log.drained())
        .then(() => db.close()));
    },
  };
}

/** Follows the commits of other processes, and derives tables, until the signal comes. */
async function follow(
  db: Database,
  log: SharedLog,
  signal: AbortSignal,
  onNotice: Parameters<Database['listen']>[0],
  { onError, onWarning }: PostgresOptions,
): Promise<void> {
  const worker = randomUUID();
  let tidyAt = performance.now() + TIDY_MS;
  let hasFailed = false;
  while (!signal.aborted) {
    const start = performance.now();
    try {
      db.listen(onNotice);
      await log.sync();
      const { head } = log;
      // `derive` adds Events to the activities and the search. It returns false if another process
      // has the lease for this work.
      if (head.derived >= head.pos) await waitFor(log, 'commit', signal);
      else if (await derive(db.log, worker, head)) {
        log.notify();
        if (log.head.pos > head.pos) {
          await delay(
            systemTimers,
            Math.min(POLL_MS, COMMIT_SHARE * (performance.now() - start)),
            signal,
          );
        }
      } else await delay(systemTimers, POLL_MS, signal);
      if (start > tidyAt) {
        tidyAt = start + TIDY_MS;
        Promise.all([tidy(db.read), checkDurability(db.read, onWarning)]).catch((error: unknown) =>
          onError?.(error),
        );
      }
      hasFailed = false;
    } catch (error) {
      if (!hasFailed) onError?.(error);
      hasFailed = true;
      await delay(systemTimers, POLL_MS, signal);
    }
  }
  // Release the lease, so that another process can derive now. If the update fails, the lease
  // expires instead.
  await db
    .log("UPDATE state SET lease = '-infinity' WHERE worker = $1", worker)
    .catch(() => undefined);
}

/** Resolves when the log emits this name, or when it is time to poll. */
async function waitFor(
  log: SharedLog,
  name: 'commit' | 'change',
  signal: AbortSignal,
): Promise<void> {
  await withDeadline(systemTimers, POLL_MS, signal, (deadline) =>
    once(log, name, { signal: deadline }).catch(() => undefined),
  );
}
