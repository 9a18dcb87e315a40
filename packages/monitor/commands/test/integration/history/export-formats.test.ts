import { writeFileSync } from 'node:fs';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { decodeTraces } from '@aepkit/monitor-plugins/otlp';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { beforeAll, expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../../support.js';

const EVENTS = [
  buildWire({
    type: 'run.started',
    run: 'r1',
    seq: 0,
    capture: 'redacted',
    data: { prompt: 'kumquat' },
  }),
  buildWire({ type: 'run.finished', run: 'r1', seq: 2, data: {}, shopzone: 3 }),
  // It is stored out of order.
  buildWire({ type: 'x.a1.run.usage', run: 'r1', seq: 1, data: { models: [{ input: 5 }] } }),
];

let dir: TempDir;
const aep = (...args: string[]) =>
  aepIn(dir.path).run(args, { env: { AEP_DATA: dir.file('target') } });
const exportAs = async (...flags: string[]) =>
  (await aep('history', 'export', '--data', dir.file('source'), '--format', ...flags)).stdout;

beforeAll(async () => {
  dir = await tempDir();
  const monitor = await startMonitor({ port: 0, data: dir.file('source'), spool: 'off' });
  await fetch(`${monitor.url}/events`, {
    method: 'POST',
    headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' },
    body: EVENTS.map(({ json }) => json).join('\n'),
  });
  await monitor.close();
  return dir.remove;
});

it('[G-031] aep history export writes OTLP without text, unless a level is given', async () => {
  const traces = await exportAs('otlp-traces');
  const { spans } = decodeTraces(Buffer.from(traces), 'json');
  expect(spans.map(({ name }) => name)).toEqual(['invoke_agent a1', 'chat']);
  expect(traces).not.toContain('kumquat');
  expect(await exportAs('otlp-logs', '--capture', 'redacted')).toMatch(
    /dev\.aep\.run\.started.*kumquat/,
  );
});

it('[G-017] aep history export lowers an Event before it becomes a CloudEvent', async () => {
  const [first = ''] = (await exportAs('cloudevents', '--capture', 'metadata')).split('\n');
  expect(JSON.parse(first)).toMatchObject({ aepcapture: 'metadata' });
  expect(first).not.toContain('kumquat');
});

it('aep history import restores exported CloudEvents from lines and batches, and reports the rest', async () => {
  const [first, ...others] = (await exportAs('cloudevents')).trim().split('\n');
  writeFileSync(dir.file('lines'), `${first}\n\n{"type":"com.shop.paid"}\n{broken`);
  writeFileSync(dir.file('batch'), `\uFEFF[\r\n  ${others.join(',\r\n  ')}\r\n]\r\n`);
  const monitor = await startMonitor({ port: 0, data: dir.file('target'), spool: 'off' });
  onTestFinished(() => monitor.close());

  const flags = ['--url', monitor.url, '--format', 'cloudevents', '--keep-going'];
  const { code, stderr } = await aep(
    'history',
    'import',
    ...flags,
    dir.file('lines'),
    dir.file('batch'),
  );
  expect(stderr).toMatch(/lines:4: .*on each line[^]*skipped 1 CloudEvent [^]*3 Events accepted/);
  expect(code).toBe(1);

  const { stdout } = await aep('history', 'export', '--data', dir.file('target'));
  const restored = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(restored).toEqual(EVENTS.map(({ event }) => event));
});
