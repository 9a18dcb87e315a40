// The five logs, with limits and pages so small that ten Events reach them.
import { randomUUID } from 'node:crypto';
import { cpSync, globSync, readFileSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

import { type History, openHistory } from '@aepkit/history';
import { type EventLog, type LogOffset, memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { openNatsLog } from '@aepkit/log-nats';
import { openPostgresLog } from '@aepkit/log-postgres';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { tempDir } from '@aepkit/testkit';
import { startNats } from '@aepkit/testkit/nats';
import { startPostgres } from '@aepkit/testkit/postgres';
import { needsNats, needsPostgres } from '@aepkit/testkit/stores';
import { systemTimers } from '@aepkit/utils';
import { onTestFinished } from 'vitest';

import { SLOTS } from '../../../../packages/log-nats/src/format.js';
import { administer } from '../../../../packages/log-nats/test/integration/support.js';
import { connect, type Query } from '../../../../packages/log-postgres/src/database.js';
import { logOn } from '../../../../packages/log-postgres/src/open-log.js';
import { expire, tidy } from '../../../../packages/log-postgres/src/retention.js';
import type { LogName } from './history.js';
import { AMPLE, type Limits, type StepName } from './scenario.js';
import { holdTimers } from './timeline.js';

/** The unit of `Limits.room`, in bytes. */
const ROOM_BYTES = 2000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** A batch of the model has at most this many Events, and each takes more than this many bytes. */
const MAX_BATCH = 4;
const MIN_EVENT_BYTES = 200;

export type OpenLog = EventLog & { close?(): Promise<void> };

/** An Event's session, and the log's offset after its commit. */
interface Place {
  readonly session: string;
  readonly offset: LogOffset;
}

/** Where one scenario's log lives. It has the optional methods that its faults need. */
export interface Store extends AsyncDisposable {
  readonly name: LogName;
  readonly replicas: number;
  /** Whether its own limits can remove Events. */
  readonly evicts: boolean;
  /** Whether its replicas follow each other on their own, so each step has to wait for them. */
  readonly isEager?: boolean;
  open(): Promise<OpenLog>;
  /** Removes an Event as retention would. Returns a test for those that may have gone with it. */
  expire?(place: Place): Promise<(other: Place) => boolean>;
  /** Moves its clock. */
  pass?(hours: number): void;
  /** Applies from the next `open`. */
  setLimits?(limits: Limits): void;
  /** Returns whether the log now ends within a line, and how many Events it can have lost. */
  cutTail?(bytes: number): { readonly isTorn: boolean; readonly maxEvents: number };
  /** Returns a function that restores the backup. */
  backUp?(): Promise<() => Promise<void>>;
}

type CreateStore = (limits: Limits) => Promise<Store>;

interface Log {
  /** The faults that are special to it. */
  readonly faults: readonly StepName[];
  /** Starts what all scenarios of the current test share. */
  start(): Promise<CreateStore> | CreateStore;
}

export const LOGS: Readonly<Record<LogName, Log>> = {
  memory: { faults: [], start: () => inMemory },
  files: { faults: ['powerFailure', 'rollBack', 'age', 'lowerLimit'], start: () => inFiles },
  SQLite: { faults: ['expire', 'rollBack'], start: () => inSqlite },
  PostgreSQL: { faults: ['expire', 'rollBack', 'upstreamLoss'], start: usePostgres },
  JetStream: { faults: ['expire', 'upstreamLoss'], start: useJetStream },
};

function inMemory({ depth, room }: Limits): Promise<Store> {
  const options = { perSession: depth, maxSessions: room, chunk: 2 };
  return Promise.resolve({
    name: 'memory',
    replicas: 1,
    evicts: true,
    open: () => Promise.resolve(memoryLog(new ReplayBuffer(options))),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  });
}

async function inFiles({ depth, ...first }: Limits): Promise<Store> {
  let { room, hours } = first;
  let passedMs = 0;
  const { now } = Date;
  Date.now = () => now() + passedMs;
  const folder = await tempDir();
  const path = folder.file('log');
  return {
    name: 'files',
    replicas: 1,
    get evicts() {
      return room < AMPLE;
    },
    pass(more) {
      passedMs += more * HOUR_MS;
    },
    setLimits(limits) {
      ({ room, hours } = limits);
    },
    open: () =>
      openFileLog({
        path,
        maxBytes: room * ROOM_BYTES,
        retentionMs: hours === AMPLE ? undefined : hours * HOUR_MS,
        buffer: depth,
        bufferBytes: depth ** 2 * 800,
        fsync: DAY_MS,
        pageSizes: {
          minFileBytes: 1,
          blockBytes: 800,
          scanBytes: 1500,
          pageLength: 400,
          pageRows: 2,
          maxFileBytes: 6000,
          sortedRows: 2,
        },
      }),
    cutTail(bytes) {
      const newest = globSync(join(path, '*.jsonl')).sort().at(-1);
      if (newest === undefined) return { isTorn: false, maxEvents: 0 };
      const rest = readFileSync(newest).subarray(0, -bytes);
      truncateSync(newest, rest.length);
      return {
        isTorn: rest.length > 0 && !rest.toString().endsWith('\n'),
        maxEvents: MAX_BATCH + Math.floor(bytes / MIN_EVENT_BYTES),
      };
    },
    backUp: () => backUpFolder(path),
    [Symbol.asyncDispose]() {
      Date.now = now;
      return folder.remove();
    },
  };
}

async function inSqlite({ depth }: Limits): Promise<Store> {
  const folder = await tempDir();
  let history: History;
  return {
    name: 'SQLite',
    replicas: 1,
    evicts: false,
    async open() {
      history = await openHistory({
        path: folder.file('log', 'history.db'),
        buffer: depth,
        pageSizes: { stepItems: 2, shortScan: 6, sessions: 2, prefixSessions: 2 },
      });
      return history;
    },
    /** The monitor's retention and `aep history delete` remove whole sessions. */
    async expire({ session }) {
      const found = (await history.sessions()).filter((each) => each.session === session);
      await history.delete(found.map(({ sessionId }) => sessionId));
      return (other) => other.session === session;
    },
    backUp: () => backUpFolder(folder.file('log')),
    [Symbol.asyncDispose]: folder.remove,
  };
}

function backUpFolder(path: string): Promise<() => Promise<void>> {
  const copy = `${path}.backup`;
  cpSync(path, copy, { recursive: true });
  return Promise.resolve(() => {
    rmSync(path, { recursive: true });
    renameSync(copy, path);
    return Promise.resolve();
  });
}

/** All scenarios use one database and one pool, since a new one costs more than a scenario. */
async function usePostgres(): Promise<CreateStore> {
  needsPostgres();
  const server = await startPostgres();
  onTestFinished(server.remove);
  const { url, password } = server;
  await (await openPostgresLog({ url, password })).close();
  const database = connect(url, password);
  onTestFinished(() => database.close());
  const query = database.log;
  const empty = await backUpTables(query);

  return async ({ depth }) => {
    await empty();
    // Without polls and notifications, a replica lags until it writes, or until the step `tick`.
    const polls = holdTimers(systemTimers);
    const unnotified = { ...database, listen: () => undefined, close: () => Promise.resolve() };
    const pageSizes = { events: 2, sessions: 2, scanRows: 6, sliceOffsets: 12, feedEvents: 3 };
    return {
      name: 'PostgreSQL',
      replicas: 2,
      evicts: false,
      open: () => logOn(unnotified, { url, buffer: depth, pageSizes }),
      async expire({ offset }) {
        const expired = await expireUpTo(query, offset);
        return (other) => other.offset <= expired;
      },
      backUp: () => backUpTables(query),
      [Symbol.asyncDispose]: () => Promise.resolve(polls[Symbol.dispose]()),
    };
  };
}

/**
 * Runs retention with the age of the commit at an offset, so that no time has to be forged. Returns
 * the last offset that's gone, since a commit in the same millisecond goes too.
 */
async function expireUpTo(query: Query, offset: LogOffset): Promise<LogOffset> {
  const age = 'ceil(extract(epoch FROM now() - max(at)) * 1000)::bigint - 1';
  await query(`SELECT aepkit.expire((SELECT ${age} FROM aepkit.commits WHERE pos <= $1))`, offset);
  await expire(query, DAY_MS);
  await tidy(query);
  // `tidy` would do this an hour later.
  await query('DELETE FROM aepkit.commits WHERE pos < (SELECT expired FROM aepkit.retention)');
  const [retention] = await query<{ expired: number }>('SELECT expired FROM aepkit.retention');
  return retention!.expired;
}

/** Copies the log's rows. Partitions stay as they are, and so does what's recorded about them. */
async function backUpTables(query: Query): Promise<() => Promise<void>> {
  const tables = await query<{ name: string }>(
    `SELECT oid::regclass::text AS name FROM pg_class WHERE relnamespace = 'aepkit'::regnamespace
      AND relkind IN ('r', 'p') AND relpersistence = 'p' AND NOT relispartition AND relname <> 'partitions'`,
  );
  const statements = ['CREATE TEMP TABLE kept ON COMMIT DROP AS SELECT capacity FROM aepkit.head'];
  for (const { name } of tables) {
    const [copy] = await query<{ rows: string }>(
      `SELECT quote_nullable(json_agg(t)::text) AS rows FROM ${name} AS t`,
    );
    statements.push(
      `DELETE FROM ${name}`,
      `INSERT INTO ${name} SELECT * FROM json_populate_recordset(NULL::${name}, ${copy!.rows})`,
    );
  }
  statements.push('UPDATE aepkit.head SET capacity = (TABLE kept)');
  return async () => void (await query(statements.join(';')));
}

async function useJetStream(): Promise<CreateStore> {
  needsNats();
  const nats = await startNats();
  onTestFinished(nats.remove);
  const { streams } = await administer(nats);

  return ({ depth, room }) => {
    const stream = randomUUID();
    const options = { buffer: depth, windowBytes: room * ROOM_BYTES, pageLength: 400 };
    return Promise.resolve({
      name: 'JetStream',
      replicas: 2,
      evicts: false,
      isEager: true,
      open: () => openNatsLog({ url: `${nats.url}/${stream}`, ...options }),
      async expire({ offset }) {
        await streams.purge(stream, { seq: Math.ceil(offset / SLOTS) + 1 });
        return (other) => other.offset <= offset;
      },
      async [Symbol.asyncDispose]() {
        for (const name of await Array.fromAsync(streams.names())) await streams.delete(name);
      },
    });
  };
}
