import { appendFile, mkdir, readdir, rename, symlink, writeFile } from 'node:fs/promises';

import { httpPlugin } from '@aepkit/endpoint';
import { startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import type { WireEvent } from '@aepkit/envelope';
import { historyStore } from '@aepkit/history/storage';
import type { Logger } from '@aepkit/plugin';
import { buildSession, buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { followPlugin } from '../../../src/follow/index.js';

const start = (settings: Record<string, unknown>, logger?: Logger) =>
  startPlugins([httpPlugin, followPlugin], { settings, logger, store: historyStore });

const ndjson = (events: readonly WireEvent[]) => events.map(({ json }) => `${json}\n`).join('');

async function readStored(monitor: TestEndpoint): Promise<string[]> {
  const { body } = await monitor.call<string>('GET /stream?live=0&from=all');
  return body.match(/(?<=^data: ).*/gm) ?? [];
}

it('the monitor follows a folder across restarts and rotation, and reads no line twice', async () => {
  await using dir = await tempDir();
  const settings = { data: dir.file('data'), follow: [dir.file('logs')] };
  const file = dir.file('logs', 'agent', 's.jsonl');
  const events = buildSession(6, { session: 's' });
  const lines = events.map(({ json }) => json);

  // The folder appears later, and its log has been rotated before the monitor sees it.
  const first = await start(settings);
  await mkdir(dir.file('new', 'agent'), { recursive: true });
  await writeFile(dir.file('new', 'agent', 's.jsonl.1'), ndjson(events.slice(0, 1)));
  await writeFile(dir.file('new', 'agent', 's.jsonl'), `${lines[1]}\n${lines[2]!.slice(0, 40)}`);
  await rename(dir.file('new'), dir.file('logs'));
  await expect.poll(() => readStored(first)).toEqual(lines.slice(0, 2));
  await appendFile(file, `${lines[2]!.slice(40)}\n`);
  await expect.poll(() => readStored(first)).toEqual(lines.slice(0, 3));
  await first.close();

  await appendFile(file, ndjson(events.slice(3, 4)));
  await rename(`${file}.1`, `${file}.2`);
  await rename(file, `${file}.1`);
  await writeFile(file, ndjson(events.slice(4)));
  const second = await start(settings);
  await expect.poll(() => readStored(second)).toEqual(lines);
  expect(second.stats()).toMatchObject({ admitted: 3, duplicates: 0 });
  await second.close();

  const [positions = ''] = await readdir(dir.file('data', 'plugin-state')).then((names) =>
    names.filter((name) => name.startsWith('follow-')),
  );
  await writeFile(dir.file('data', 'plugin-state', positions), '{"logs":');
  const third = await start(settings);
  await expect.poll(() => third.stats().duplicates).toBe(6);
  await third.close();
});

it('a followed log cannot add to the session of another sender, and its bad lines cost only themselves', async () => {
  await using dir = await tempDir();
  const { logger, until, messages } = watchLogger();
  await mkdir(dir.file('real'));
  await symlink(dir.file('real'), dir.file('logs'), 'junction');
  await writeFile(dir.file('logs', '..old.jsonl.gz'), '');
  const monitor = await start(
    { data: dir.file('data'), follow: [dir.file('logs')], 'max-event-bytes': 2048 },
    logger,
  );
  const [owned, forged] = buildSession(2, { session: 'of-owner' });
  await monitor.emit([owned!.event]);

  const good = buildWire({ id: 'good', session: 'of-log' });
  const long = buildWire({
    id: 'long',
    session: 'of-log',
    subject: 'x',
    data: { a: 'x'.repeat(3000) },
  });
  const torn = '{"aep":"0.1","secret words';
  await writeFile(
    dir.file('logs', 'a.jsonl'),
    `${torn}\n${torn}\n${ndjson([forged!, long, good])}`,
  );
  expect(await until(/rejected/)).toMatchObject({ code: 'session-taken' });
  await expect
    .poll(async () => (await readStored(monitor)).sort())
    .toEqual([good.json, owned!.json].sort());

  const skipped = messages.filter(([message]) => message.includes('not an Event'));
  expect(skipped.map(([, { line }]) => line)).toEqual([1, 4]);
  expect(JSON.stringify(messages)).not.toContain('secret words');
  expect(monitor.host.ignored.list()).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ origin: dir.file('logs'), count: 2, example: 'a.jsonl:2' }),
      expect.objectContaining({ sender: 'plugin:follow', reason: 'rejected: session-taken' }),
      expect.objectContaining({ unit: 'path', example: '..old.jsonl.gz' }),
    ]),
  );
  expect(JSON.stringify(monitor.host.ignored.list())).not.toContain('secret words');
  const metrics = await monitor.call('GET /metrics');
  expect(metrics.body).toContain('aep_follow_skipped_lines_total 4');
  await monitor.close();
});

it('the monitor does not start with a relative folder to follow', async () => {
  await using dir = await tempDir();
  await expect(start({ data: dir.path, follow: ['logs'] })).rejects.toThrow(/absolute path/);
});
