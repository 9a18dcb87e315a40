// `onEvent` relies on each log's offsets, filtered replays and bookmarks.
import { openHistory } from '@aepkit/history';
import type { EventLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { openNatsLog } from '@aepkit/log-nats';
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';
import { buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { startNats } from '@aepkit/testkit/nats';
import { startPostgres } from '@aepkit/testkit/postgres';
import { needsNats, needsPostgres } from '@aepkit/testkit/stores';
import { expect, it, onTestFinished } from 'vitest';

type Open = () => Promise<EventLog & { close(): Promise<void> }>;

function untilFinished<T extends AsyncDisposable>(resource: T): T {
  onTestFinished(() => resource[Symbol.asyncDispose]());
  return resource;
}

const LOGS: Record<string, () => Promise<Open>> = {
  async files() {
    const { path } = untilFinished(await tempDir());
    return () => openFileLog({ path });
  },
  async SQLite() {
    const path = untilFinished(await tempDir()).file('history.sqlite');
    return () => openHistory({ path });
  },
  async PostgreSQL() {
    needsPostgres();
    const { url, password, remove } = await startPostgres();
    onTestFinished(remove);
    return () => openPostgresLog({ url, password });
  },
  async JetStream() {
    needsNats();
    const { url } = untilFinished(await startNats());
    return () => openNatsLog({ url });
  },
};

/** Together, they're more than `onEvent` keeps in memory. */
const ROUNDS = 50;
const TEXT = 'x'.repeat(500_000);
const WAIT = { timeout: 60_000 };

it.each(Object.keys(LOGS))(
  'onEvent keeps a failing session through restarts, and repeats no other: %s',
  async (name) => {
    const open = await LOGS[name]!();
    const handled: string[] = [];
    const { logger, messages } = watchLogger();
    const of = (prefix: string) => handled.filter((id) => id.startsWith(prefix));
    const ids = (prefix: string, count: number) =>
      Array.from({ length: count }, (_, seq) => `${prefix}${seq}`);

    async function start(failingId?: string) {
      const events = await open();
      const server = createServer({
        events,
        logger,
        onEvent({ id }) {
          if (id === failingId) throw new Error('down');
          handled.push(id);
        },
      });
      return { events, [Symbol.asyncDispose]: () => server.close().then(() => events.close()) };
    }

    {
      await using first = await start('a1');
      for (let seq = 0; seq < ROUNDS; seq += 1) {
        const other = buildWire({ id: `b${seq}`, session: 'b', seq });
        await first.events.append([
          buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined }),
          buildWire({ id: `a${seq}`, session: 'a', seq, data: { text: TEXT } }),
          other,
          other,
        ]);
      }
      await expect.poll(() => of('b'), WAIT).toEqual(ids('b', ROUNDS));
    }
    {
      await using _second = await start('a20');
      await expect.poll(() => of('a'), WAIT).toEqual(ids('a', 20));
    }
    await using _third = await start();
    await expect.poll(() => of('a'), WAIT).toEqual(ids('a', ROUNDS));
    expect(of('b')).toEqual(ids('b', ROUNDS));
    expect(messages.filter(([message]) => !/fail/.test(message))).toEqual([]);
  },
  180_000,
);
