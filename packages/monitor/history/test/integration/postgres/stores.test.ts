import { setImmediate } from 'node:timers/promises';

import { parseEvent } from '@aepkit/envelope';
import type { PeerConnection } from '@aepkit/hub';
import { LOG_SCHEMA, migrate, type Query } from '@aepkit/log-postgres/extend';
import { buildEvent } from '@aepkit/testkit';
import { PGlite } from '@electric-sql/pglite';
import { pg_trgm } from '@electric-sql/pglite/contrib/pg_trgm';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { topology } from '../../../../../hub/test/router/topology.js';
import { HistoryError } from '../../../src/index.js';
import { historyOn } from '../../../src/postgres/open-history.js';
import { HISTORY_SCHEMA } from '../../../src/postgres/schema.js';
import { arrive, at, sender, tested, testStore } from '../../support.js';

// PostgreSQL in this process, so that these tests need no server.
const db = await PGlite.create({ extensions: { pg_trgm } });
afterAll(() => db.close());

const query: Query = async <Row>(sql: string, ...values: readonly unknown[]) => {
  // As with a server, other work has its turn.
  await setImmediate();
  return (await db.query<Row>(sql, [...values])).rows;
};
async function createTables(): Promise<void> {
  await migrate(query, LOG_SCHEMA);
  await migrate(query, HISTORY_SCHEMA);
}
await createTables();

const EMPTY = `
  ${['events', 'repeats', 'sessions', 'deleted', 'activities', 'facts', 'search', 'commits'].map((table) => `DELETE FROM aepkit.${table};`).join('')}
  INSERT INTO aepkit.commits VALUES (0); UPDATE aepkit.head SET pos = 0, events = 0; UPDATE aepkit.state SET derived = 0, revision = 0, erased = 0; SELECT setval('aepkit.sessions_session_seq', 1, false)`;
let current = '';

/** For a test that alters the schema: it starts with a new one, and leaves a new one behind. */
async function useOwnSchema(): Promise<void> {
  const recreate = async (): Promise<void> => {
    await db.exec('DROP SCHEMA aepkit CASCADE');
    await createTables();
  };
  await recreate();
  onTestFinished(recreate);
}

tested.isFile = false;
tested.open = async ({ path, ...options }) => {
  if (path !== current) await db.exec(EMPTY);
  current = path;
  const closed = new AbortController();
  const ask: Query = (...args) =>
    closed.signal.aborted ? Promise.reject(new HistoryError('closed', 'closed')) : query(...args);
  return await historyOn(
    {
      read: ask,
      log: ask,
      listen: () => undefined,
      close: () => setImmediate().then(() => closed.abort()),
    },
    { url: path, ...options },
  );
};

// The cases of SQLite. `model` uses fast-check to compare both with the log in memory.
describe.each([
  ['model', () => import('../model.test.js')],
  ['replay-sessions', () => import('../replay-sessions.test.js')],
  ['replay-log', () => import('../../replay-log.test.js')],
  ['event-queries', () => import('../event-queries.test.js')],
  ['session-queries', () => import('../../session-queries.test.js')],
  ['activity', () => import('../activity.test.js')],
  ['trends', () => import('../../trends.test.js')],
  ['search', () => import('../search.test.js')],
  ['deletion', () => import('../deletion.test.js')],
  ['senders', () => import('../senders.test.js')],
  ['retention', () => import('../retention.test.js')],
])('%s', async (_name, load) => {
  await load();
});

/** Three histories that are connected only by the database. */
topology.start = async (options) => {
  await db.exec(EMPTY);
  const running = new Set<Promise<unknown>>();
  const tracked: Query = <Row>(sql: string, ...values: readonly unknown[]) => {
    const rows: Promise<Row[]> = query<Row>(sql, ...values).finally(() => running.delete(rows));
    running.add(rows);
    return rows;
  };
  const replicas = await Promise.all(
    [0, 1, 2].map(async () => {
      let onNotice: ((payload: string) => void) | undefined;
      const close = await db.listen('aepkit', (payload) => onNotice?.(payload));
      const log = await historyOn(
        { read: tracked, log: tracked, listen: (listener) => (onNotice = listener), close },
        { url: '' },
      );
      onTestFinished(() => log.close());
      return { log, commands: log.createRouter(options) };
    }),
  );
  const settle = async (): Promise<void> => {
    do await Promise.allSettled(running).then(() => setImmediate());
    while (running.size > 0);
  };
  return { replicas, settle };
};

describe.each(['hub/test/router/router', 'server/test/command-loop'])(
  '%s, with sender and target at different replicas',
  async (path) => {
    await import(/* @vite-ignore */ `../../../../../${path}.test.ts`);
  },
);

it('processes that commit at the same time emit the same Events in the same order, duplicates included', async () => {
  const { replicas, settle } = await topology.start({});
  const emitted = replicas.map(({ log }) => {
    const seqs: unknown[] = [];
    log.onCommit(({ events }) => seqs.push(...events.map(({ event }) => event.seq)));
    return seqs;
  });
  const twice = at(9);
  await Promise.all(replicas.map(async ({ log }, seq) => await log.append([at(seq)])));
  expect(await replicas[0]?.log.append([twice, twice])).toEqual(['admitted', 'duplicate']);
  await settle();
  expect(emitted[0]?.toSorted()).toEqual([0, 1, 2, 9, 9]);
  expect(emitted).toEqual(replicas.map(() => emitted[0]));
});

it('only one sender gets a session that several start at different processes', async () => {
  const { replicas } = await topology.start({});
  const results = await Promise.allSettled(
    replicas.map(async ({ log }, seq) => await log.append([at(seq)], sender(`laptop-${seq}`))),
  );
  expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected', 'rejected']);
});

it('names and content that PostgreSQL cannot store or index stay apart, and are found', async () => {
  await using store = await testStore();
  const names = [
    'a',
    'a\0b',
    'a\\u0000b',
    '\'"{,}',
    'NULL',
    Array.from({ length: 2000 }, (_, index) => index).join(),
  ];
  const events = names.map((session) =>
    at(0, {
      session,
      id: session,
      type: 'run.started',
      run: session,
      data: { prompt: `100%_\\ ${session}` },
    }),
  );
  await store.history.append(events);
  await store.history.caughtUp();
  expect((await store.history.sessions()).map(({ session }) => session).sort()).toEqual(
    names.toSorted(),
  );
  expect(
    (await store.history.search({ text: '%_\\' })).hits.map(({ stored }) => stored.json).reverse(),
  ).toEqual(events.map(({ json }) => json));
});

it('a session that is read again counts both Events of a position at the end of a page', async () => {
  await using store = await testStore();
  const call = (seq: number, id = `call-${seq}`) =>
    at(seq, { id, type: 'tool.requested', data: { tool: { name: 'Read', call_id: id } } });
  await store.history.append([
    call(499, 'twin'),
    ...Array.from({ length: 500 }, (_, seq) => call(seq)),
  ]);
  await store.history.caughtUp();
  expect(await store.history.sessions()).toMatchObject([{ activity: { calls: 501 } }]);
});

it('a process notices that the database has lost a commit, even if its offset was given again', async () => {
  await using store = await testStore();
  const onReset = vi.fn();
  store.history.onReset?.(onReset);
  await store.history.append([at(0)]);
  await store.history.sync?.();
  expect(onReset).not.toHaveBeenCalled();
  await query('UPDATE aepkit.commits SET tag = gen_random_uuid()');
  await store.history.sync?.();
  expect(onReset).toHaveBeenCalledOnce();
});

it('a command reaches the target of another process unchanged, and only after it is stored', async () => {
  const { replicas } = await topology.start({});
  const [owner, other] = [replicas[0]!, replicas[1]!];
  const control = { accepts: ['control.cancel'], large: 2n ** 60n + 1n };
  const send = vi.fn(() => true);
  const peer: PeerConnection = {
    id: 'c',
    role: 'both',
    principal: { name: 'p', authenticated: true, scopes: new Set(['control']) },
    capabilities: { control },
    send,
  };
  const session = 'a\0b';
  owner.commands.hello(peer);
  owner.commands.seen(peer, at(0, { session }));
  await owner.log.append([at(0, { session })], sender('p'));
  const command = parseEvent(
    JSON.stringify(buildEvent({ type: 'control.cancel', session, seq: undefined }), null, 2),
  );
  await query('ALTER TABLE aepkit.commits ADD CONSTRAINT is_full CHECK (false) NOT VALID');
  await expect(owner.commands.route(command, peer)).rejects.toThrow('full');
  expect(send).not.toHaveBeenCalled();
  await query('ALTER TABLE aepkit.commits DROP CONSTRAINT is_full');
  // A target that has stopped reading cannot undo a stored command.
  send.mockReturnValue(false);
  expect(await other.commands.route(command, peer)).toMatchObject({ type: 'routed' });
  await expect.poll(() => send.mock.calls).toEqual([[command]]);
  expect(other.commands.roster()).toEqual([{ session, control }]);
});

it('retention drops the partitions that it has emptied', async () => {
  await useOwnSchema();
  await using store = await testStore();
  await db.exec('UPDATE aepkit.head SET partition_size = 2');
  await arrive(store.history, '2020-01-01', [at(0), at(1), at(2)]);
  await store.history.append([at(0, { session: 'new' })]);
  await store.history.prune({ before: Date.parse('2021-01-01') });
  expect(await query("SELECT tablename FROM pg_tables WHERE tablename LIKE 'events_%'")).toEqual([
    { tablename: 'events_3' },
  ]);
});

it("reading a session leaves the other sessions' partitions alone", async () => {
  await useOwnSchema();
  await using store = await testStore();
  await db.exec('UPDATE aepkit.head SET partition_size = 2');
  for (const session of ['a', 'b', 'c']) {
    await store.history.append([at(0, { session }), at(2, { session })]);
  }
  await store.history.caughtUp();
  await db.exec('BEGIN');
  const events = await Array.fromAsync(store.history.events({ session: 'b' }));
  const locked = await query(
    "SELECT DISTINCT relname FROM pg_locks JOIN pg_class ON oid = relation WHERE relname ~ '^events_\\d+$'",
  );
  await db.exec('COMMIT');
  expect([events.length, locked]).toEqual([2, [{ relname: 'events_3' }]]);
});

it('a database that is too old for an upgrade is rejected', async () => {
  await useOwnSchema();
  await query('UPDATE aepkit.history_version SET version = -version');
  await expect(createTables()).rejects.toMatchObject({ code: 'older-schema' });
});

it('an older version works beside a newer one, unless an upgrade says that it cannot', async () => {
  await useOwnSchema();
  await using store = await testStore();
  const latest = Math.max(...HISTORY_SCHEMA.migrations.map(({ to }) => to));
  const sql = 'ALTER TABLE aepkit.sessions ADD COLUMN later text;';
  const next = [...HISTORY_SCHEMA.migrations, { from: latest, to: latest + 1, sql }];
  await store.history.append([at(0)]);
  await migrate(query, { ...HISTORY_SCHEMA, migrations: next });
  expect(await store.history.append([at(1)])).toEqual(['admitted']);
  await store.reopen();
  await migrate(query, {
    ...HISTORY_SCHEMA,
    migrations: [...next, { from: latest + 1, to: latest + 2, sql: '', isBreaking: true }],
  });
  await expect(store.reopen()).rejects.toMatchObject({ code: 'newer-schema' });
});
