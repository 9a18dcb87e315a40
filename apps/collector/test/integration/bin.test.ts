import { readFile, writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';

import { buildSession, launchNode, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { BIN, launchBin, replay } from '../support.js';

const EXAMPLES = new URL('../../../../docs/examples/events.jsonl', import.meta.url);
const READY = /ready at (http:[^,\s]+)(.*)/;

it('aep-collector replays what it acknowledged before kill -9', async () => {
  await using home = await tempDir();
  const launch = () => launchBin(['--port', '0', '--local-read=full'], { HOME: home.path });
  const first = launch();
  const [, url = '', summary] = await first.output(READY);
  expect(summary).toContain(`keeping all Events in ${home.path}`);
  const body = await readFile(EXAMPLES, 'utf8');
  const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  expect((await fetch(`${url}/events`, { method: 'POST', headers, body })).status).toBe(202);
  await first.stop('SIGKILL');

  const [, nextUrl = ''] = await launch().output(READY);
  expect(await replay(nextUrl)).toEqual(body.trim().split('\n'));
});

it('aep-collector accepts more Events than its heap could hold, even from a little gzip', async () => {
  await using home = await tempDir();
  const env = { HOME: home.path, NODE_OPTIONS: '--max-old-space-size=64' };
  const [, url = ''] = await launchBin(['--port', '0'], env).output(READY);
  const headers = {
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
    'content-encoding': 'gzip',
  };
  const events = buildSession(96, { data: { text: 'TEXT' } });
  const megabyte = gzipSync('x'.repeat(1_000_000));
  for (const { json } of events) {
    const [start = '', end = ''] = json.split('TEXT');
    const body = Buffer.concat([gzipSync(start), megabyte, gzipSync(end)]);
    expect((await fetch(`${url}/events`, { method: 'POST', headers, body })).status).toBe(202);
  }
});

it("aep-collector takes flags, variables and a file, also for a plugin's settings", async () => {
  await using dir = await tempDir();
  const plugin = `const setting = (value) => ({
    default: value, help: 'A setting.', placeholder: 'x', expected: 'anything',
    parseText: (text) => (Array.isArray(value) ? text.split(',') : text), isValid: () => true,
  });
  export default {
    name: 'echo',
    settings: { a: setting(false), b: setting([]), c: setting(''), d: setting('') },
    setup: (host, { a, b, c, d }) => ({ describe: () => JSON.stringify({ a, b, c, d }) }),
  };`;
  await writeFile(dir.file('echo.mjs'), plugin);
  await writeFile(dir.file('aep.toml'), 'port = 0\nd = "file"');
  const flags = ['--a', '--plugins', dir.file('echo.mjs'), '--b', '1,2', '--b=3'];
  const env = { AEP_C: 'variable', AEP_DATA: dir.path };
  const collector = launchBin([...flags, '--config', dir.file('aep.toml')], env);
  expect((await collector.output(READY))[2]).toContain(
    '{"a":true,"b":["1","2","3"],"c":"variable","d":"file"}',
  );
});

it.concurrent.for([
  [['--help'], 0, /--store <.*AEP_STORE[^]*--weida <[^]*--subscriptions /],
  [['--version'], 0, /^\d+\.\d+\.\d+/],
  [['--open'], 2, /^collector: Unknown option '--open'\. To list the flags, use --help\n$/],
  [['--redact-file', 'a', '--redact-file', 'b'], 2, /--redact-file takes one value/],
  [['--config', 'a', '--config', 'b'], 2, /--config takes one value/],
  [['--port', '1', '--port', '2', '--version'], 0, /^\d/],
  [['--redact-env', 'blue', 'horse'], 2, /^(?!.*horse).*several words/],
  [['--token', 'hunter2'], 2, /^collector: unknown flag --token/],
  [['postgres://ada:hunter2@db'], 2, /^collector: Unexpected argument 'postgres:..\*\*\*@db'/],
  [['--plugins'], 2, /^collector: Option '--plugins <value>' argument missing/],
  [['--port', 'x'], 2, /^collector: --port must be/],
  [['--host', '0.0.0.0'], 1, /^collector: .* needs a token: set AEP_TOKEN or token-file/],
] as const)('aep-collector %j', async ([args, code, output]) => {
  const { stdout, stderr, ...exit } = await launchNode(BIN, { args }).exit;
  expect([exit.code, stdout + stderr]).toEqual([code, expect.stringMatching(output)]);
});
