import { readdir, readFile, writeFile } from 'node:fs/promises';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startCollector } from '../src/index.js';
import { asOwner, ndjson, post, readLive, readReplay } from './support.js';

const call = (seq: number, command: string) =>
  buildWire({
    id: `call-${seq}`,
    seq,
    type: 'tool.requested',
    capture: 'full',
    data: { tool: { name: 'Bash' }, args: { command } },
  });
const EVENTS = [call(0, 'deploy --with our-own-word'), call(1, 'login password=hunter2hunter2')];
const COMMANDS = ['deploy --with [REDACTED:secret]', 'login password=[REDACTED:secret]'];

function expectRedacted(lines: readonly string[]): void {
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject(
    COMMANDS.map((command) => ({ capture: 'redacted', data: { args_redacted: { command } } })),
  );
  expect(lines.join()).not.toMatch(/hunter2|our-own-word/);
}

async function start(at: 'fan-out' | 'ingest') {
  const dir = await tempDir();
  await writeFile(dir.file('secrets'), 'our-own-word\n');
  const collector = await startCollector({
    port: 0,
    data: dir.file('data'),
    'redact-at': at,
    'redact-file': dir.file('secrets'),
  });
  return {
    dir,
    url: collector.url,
    headers: await asOwner(collector),
    async [Symbol.asyncDispose]() {
      await collector.close();
      await dir[Symbol.asyncDispose]();
    },
  };
}

it('redact-at fan-out gives a redacted reader the same redacted text live and in a replay [B-144] [E-098]', async () => {
  await using collector = await start('fan-out');
  const { url, headers } = collector;
  const stream = await fetch(`${url}/stream?capture=redacted`, { headers });
  await post(url, ndjson(EVENTS), headers);

  const live = await readLive(stream, 2);
  expectRedacted(live);
  const asked = { from: 'all', capture: 'redacted' };
  expect((await readReplay(url, asked, headers)).data).toEqual(live);
  expect((await readReplay(url, { from: 'all' }, headers)).data).toEqual(
    EVENTS.map(({ json }) => json),
  );
  // The ceiling of a caller without a token is still `metadata`.
  expect((await readReplay(url, asked)).data.join()).not.toContain('deploy');
});

it('redact-at ingest keeps the secrets of a full Event off the disk [B-150]', async () => {
  await using collector = await start('ingest');
  const { dir, url, headers } = collector;
  expect((await post(url, ndjson(EVENTS), headers)).status).toBe(202);
  expectRedacted((await readReplay(url, { from: 'all' }, headers)).data);

  const files = (await readdir(dir.file('data'))).filter((name) => name.startsWith('history'));
  const contents = await Promise.all(
    files.map((name) => readFile(dir.file('data', name), 'latin1')),
  );
  expect(contents.join()).toContain('[REDACTED:secret]');
  expect(contents.join()).not.toContain('hunter2');
});
