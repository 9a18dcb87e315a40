import { once } from 'node:events';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { setImmediate } from 'node:timers/promises';

import type { Log } from '@aepkit/plugin';
import { hasLines, openSpool } from '@aepkit/spool';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import type { RecordsTaken } from '../../../packages/plugins/hooks/src/ingest.js';
import { HookSpools, spoolFolders } from '../../../packages/plugins/hooks/src/spools.js';
import { startCollector } from '../src/index.js';
import { hookSpool, keptBy, linesOf, recordsOf, storiesIn, storyOf } from './spool-support.js';
import { launchCollector } from './support.js';

const TAKEN: RecordsTaken = { events: [], known: 0, rejected: [] };

function logOf(): { log: Log; logged: [string, object][] } {
  const logged: [string, object][] = [];
  const write = (info: object, message: string): void => void logged.push([message, info]);
  return { log: { info: write, warn: write, error: write, debug: write }, logged };
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await setImmediate();
}

async function freePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

describe('hook calls that wait', () => {
  it('spooled calls are stored in order, at the start and later, also from folders that do not exist yet', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const got: unknown[] = [];
    const { log } = logOf();
    const takeAll = (records: readonly unknown[]): Promise<RecordsTaken> => (
      got.push(...records),
      Promise.resolve(TAKEN)
    );
    const early = new HookSpools({ onLost: () => undefined, hookIngest: { takeAll }, log });
    void early.watch([path]);
    await early.flush();
    expect(hasLines(path)).toBe(false);
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }, { text: '2' }]);
    await until(() => got.length === 2);
    await early.close();
    await spool.append([{ text: '3' }]);
    const late = new HookSpools({ onLost: () => undefined, hookIngest: { takeAll }, log });
    void late.watch([path]);
    await late.flush();
    expect(got).toEqual([1, 2, 3]);
    await late.close();
  });

  it('spooled calls that cannot be stored are tried again, and the log reports that once', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }]);
    const { log, logged } = logOf();
    let tries = 0;
    const takeAll = (): Promise<RecordsTaken> =>
      (tries += 1) < 4 ? Promise.reject(new Error('the disk is full')) : Promise.resolve(TAKEN);
    const spools = new HookSpools({ onLost: () => undefined, hookIngest: { takeAll }, log });
    void spools.watch([path]);
    for (const _try of [2, 3, 4]) await spools.flush();
    await spools.close();
    expect([(await spool.stats()).lines, logged.map(([message]) => message)]).toEqual([
      0,
      ['cannot take hook calls from the spool; trying again', 'stored hook calls that had waited'],
    ]);
  });

  it('invalid spooled calls are dropped, and the log names them without their content', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path, maxBytes: 8192 });
    await spool.append([{ text: '{"secret"' }]);
    await spool.append([{ text: '2' }]);
    await spool.append([{ text: '3' }]);
    const { log, logged } = logOf();
    const got: unknown[] = [];
    const rejected = {
      ...TAKEN,
      rejected: [
        {
          index: 0,
          error: Object.assign(new Error('$: must be an object'), {
            code: 'invalid-record',
          }) as never,
        },
      ],
    };
    const spools = new HookSpools({
      onLost: () => undefined,
      hookIngest: { takeAll: (records) => (got.push(...records), Promise.resolve(rejected)) },
      log,
    });
    void spools.watch([path]);
    await spools.flush();
    await spools.close();
    expect([got, await spool.stats()]).toEqual([
      [undefined, 2],
      { lines: 0, bytes: 0, dropped: 0 },
    ]);
    expect(logged.map(([message]) => message)).toEqual([
      'a hook call is lost: it cannot be read',
      'stored hook calls that had waited',
      'hook calls are lost: the spool was full',
    ]);
    expect(logged[2]?.[1]).toMatchObject({ dropped: 1 });
    expect(JSON.stringify(logged)).not.toContain('secret');
  });

  it('direct calls wait in order, for a limited time, while another process delivers spooled calls', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }], 'codex');
    const held = Promise.withResolvers<undefined>();
    const begun = Promise.withResolvers<undefined>();
    const other = spool.drain(() => (begun.resolve(undefined), held.promise));
    await begun.promise;
    const spools = new HookSpools({
      onLost: () => undefined,
      hookIngest: { takeAll: () => Promise.reject(new Error('never')) },
      log: logOf().log,
    });
    void spools.watch([path]);
    expect(await spools.waiting()).toEqual(new Map([['codex', 1]]));
    const order: number[] = [];
    const direct = [1, 2].map((call) => spools.flush().then(() => order.push(call)));
    await direct[0];
    held.resolve(undefined);
    await other;
    await Promise.all(direct);
    expect(order).toEqual([1, 2]);
    await spools.close();
  });
});

describe('the folders', () => {
  it('collector reads the spool folders of all its names', () => {
    expect(
      spoolFolders('http://127.0.0.1:8787', {
        spool: '/s',
        'public-url': ['https://events.example/aep'],
      }),
    ).toEqual(['/s/hooks/local-8787', '/s/hooks/https-events.example-443_2faep']);
    expect(spoolFolders('https://192.0.2.7:8787', { spool: '/s', 'public-url': [] })).toEqual([
      '/s/hooks/local-8787',
      '/s/hooks/https-192.0.2.7-8787',
    ]);
  });
});

describe('a collector', () => {
  it('a collector that starts stores the waiting calls in order, each once', async () => {
    await using dir = await tempDir();
    const port = await freePort();
    const records = recordsOf();
    const spool = await hookSpool(dir.file('spool'), port);
    // Each call twice: if the answer is late, the hook command also writes the call to the spool.
    for (const record of records) await spool.append(linesOf([record, record]));
    const collector = await launchCollector({
      data: dir.file('data'),
      spool: dir.file('spool'),
      port: String(port),
    });
    await until(() => !hasLines(`${dir.file('spool')}/hooks/local-${port}`));
    const kept = await keptBy(collector.url);
    expect(storiesIn(kept)).toEqual(storyOf(records));
    expect(new Set(kept.map(({ id }) => id)).size).toBe(kept.length);
    expect(kept.map(({ id }) => id)).toEqual(expect.arrayContaining([records[0]?.key]));
    expect((await collector.process.stop()).code).toBe(0);
  });

  it('collector accepts the calls in a spool folder that an earlier release wrote', async () => {
    await using dir = await tempDir();
    const port = await freePort();
    await cp(
      new URL('earlier-spool', import.meta.url),
      dir.file('spool', 'hooks', `local-${port}`),
      {
        recursive: true,
      },
    );
    const collector = await launchCollector({
      'local-read': 'full',
      data: dir.file('data'),
      spool: dir.file('spool'),
      port: String(port),
    });
    await until(() => !hasLines(dir.file('spool', 'hooks', `local-${port}`)));
    const kept = await keptBy(collector.url);
    expect(kept.map(({ seq, type, capture }) => [seq, type, capture])).toEqual([
      [0, 'session.started', 'redacted'],
      [1, 'run.started', 'metadata'],
      [2, 'tool.requested', 'metadata'],
      [3, 'tool.completed', 'metadata'],
      [4, 'x.claude-code.session.message_display', 'metadata'],
      [5, 'run.finished', 'metadata'],
      [6, 'session.ended', 'metadata'],
    ]);
    expect(kept[3]).toMatchObject({
      cause: kept[2]?.id,
      data: {
        tool: { name: 'Bash', call_id: 'toolu_mock0001' },
        duration_ms: 23,
        result_digest: '7e85917546d61ad391594855d31d42f0',
      },
    });
    await collector.process.stop();
  });

  it(
    'a collector that is killed while it reads a spool loses and repeats no call',
    { timeout: 120_000 },
    async () => {
      await using dir = await tempDir();
      const port = await freePort();
      const records = recordsOf(60);
      const spool = await hookSpool(dir.file('spool'), port);
      await spool.append(linesOf(records));
      const flags = {
        data: dir.file('data'),
        spool: dir.file('spool'),
        port: String(port),
        'log-level': 'info',
      };
      for (const lines of [0, 1, 2]) {
        const collector = await launchCollector(flags);
        await until(
          () =>
            (collector.process.stderr().match(/had waited/g) ?? []).length >= lines ||
            !hasLines(`${dir.file('spool')}/hooks/local-${port}`),
        );
        for (let turn = 0; turn < lines * 10; turn += 1) await setImmediate();
        await collector.process.stop('SIGKILL');
      }
      const collector = await launchCollector(flags);
      await until(() => !hasLines(`${dir.file('spool')}/hooks/local-${port}`));
      const kept = await keptBy(collector.url);
      expect(storiesIn(kept)).toEqual(storyOf(records));
      expect(new Set(kept.map(({ id }) => id)).size).toBe(kept.length);
      await collector.process.stop();
    },
  );

  it.each(['json', 'x-ndjson'])(
    'a collector stores a new call in %s after those that wait',
    async (type) => {
      await using dir = await tempDir();
      const collector = await startCollector({
        port: 0,
        data: dir.file('data'),
        spool: dir.file('spool'),
      });
      const records = recordsOf();
      const end = records.find(({ hook }) => hook === 'SessionEnd');
      const spool = await openSpool({ path: dir.file('data/hook/spool') });
      await spool.append(linesOf(records.slice(0, 5)));
      const sent = await fetch(`${collector.url}/hooks/claude-code`, {
        method: 'POST',
        headers: { 'content-type': `application/${type}`, 'idempotency-key': end?.key ?? '' },
        body: JSON.stringify(
          type === 'json' ? { session_id: end?.session, hook_event_name: 'SessionEnd' } : end,
        ),
      });
      const kept = await keptBy(collector.url);
      await collector.close();
      expect([sent.status, kept[0]?.type, kept.at(-1)?.type]).toEqual([
        202,
        'session.started',
        'session.ended',
      ]);
    },
  );

  it('a collector reports for each agent how many of its calls wait', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('data/hook/spool') });
    for (const agent of ['codex', 'pi', 'codex']) await spool.append([{ text: '{}' }], agent);
    // The collector cannot take the calls during this delivery.
    await spool.drain(async () => {
      const collector = await startCollector({
        port: 0,
        data: dir.file('data'),
        spool: dir.file('spool'),
      });
      const { agents } = (await (await fetch(`${collector.url}/api/agents`)).json()) as {
        agents: { agent: string; hooks: { waiting: number } }[];
      };
      await collector.close();
      expect(
        Object.fromEntries(agents.map(({ agent, hooks }) => [agent, hooks.waiting])),
      ).toMatchObject({ 'claude-code': 0, codex: 2, pi: 1 });
    });
  });

  it('collector runs although its spool is unusable, and does not touch other spools', async () => {
    await using dir = await tempDir();
    const port = await freePort();
    await mkdir(`${dir.file('spool')}/hooks/local-${port}`, { recursive: true });
    for (const name of ['0000000000001-aaaaaaaaaaaa-k-1-2.lines', 'x']) {
      await writeFile(`${dir.file('spool')}/hooks/local-${port}/${name}`, 'not a spool');
    }
    const other = await hookSpool(dir.file('spool'), port - 1);
    await other.append(linesOf(recordsOf().slice(0, 1)));
    const collector = await launchCollector({
      data: dir.file('data'),
      spool: dir.file('spool'),
      port: String(port),
    });
    expect((await fetch(`${collector.url}/healthz`)).status).toBe(200);
    await collector.process.output(/cannot take hook calls/);
    expect((await other.stats()).lines).toBe(1);
    expect((await collector.process.stop()).code).toBe(0);
  });
});
