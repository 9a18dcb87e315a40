import { cp, mkdir, writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';

import { hasLines, openSpool } from '@aepkit/spool';
import { reservePort, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { startCollector } from '../src/index.js';
import { hookSpool, keptBy, linesOf, recordsOf, storiesIn, storyOf } from './spool-support.js';
import { asOwner, launchCollector } from './support.js';

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await setImmediate();
}

describe('a collector', () => {
  it('a collector that starts stores the waiting calls in order, each once', async () => {
    await using dir = await tempDir();
    const port = await reservePort();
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
    const port = await reservePort();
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
      const port = await reservePort();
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
        headers: {
          'content-type': `application/${type}`,
          'idempotency-key': end?.key ?? '',
          ...(await asOwner(collector)),
        },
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
    const port = await reservePort();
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
