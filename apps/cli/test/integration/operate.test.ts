import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';

import { buildWire, launch, reservePort, selfSigned, tempDir } from '@aepkit/testkit';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

const NGINX = ['nginx', '/usr/sbin/nginx'].find((path) => spawnSync(path, ['-v']).status === 0);

const home = await tempDir();
const aep = aepIn(home.path);
const env = { AEP_CONFIG: home.file('config.toml'), AEP_DATA: home.file('data') };
await writeFile(env.AEP_CONFIG, '');
const monitor = await startMonitor(aep, ['--log-level', 'warn'], env);
afterAll(async () => {
  await monitor.process.stop();
  await home[Symbol.asyncDispose]();
});

const run = (command: string) => aep.call(['access', ...command.split(' ')], { env });
const create = async (flags: string): Promise<string> =>
  (await run(`create-token ${flags}`)).stdout.trim();
const get = (path: string, token: string) =>
  fetch(`${monitor.url}${path}`, { headers: { authorization: `Bearer ${token}` } });
const admin = await create('admin --scope emit observe control');

it('saving the settings file names the changes that need a restart, and no others', async () => {
  await writeFile(env.AEP_CONFIG, 'redact-at = "ingest"\nredact-pii = false\nrate-limit = 9000');
  const [, keys] = await monitor.process.output(
    /has changed\. Restart to apply: ([^"]*redact[^"]*)/,
  );
  expect(keys).toBe('redact-at');
  await writeFile(env.AEP_CONFIG, '');
});

it('SIGHUP says why it could not read redact-file again', async () => {
  needs('signals');
  await using dir = await tempDir();
  const file = dir.file('secrets');
  await writeFile(file, 'blue-horse\n');
  const { process } = await startMonitor(aepIn(dir.path), ['--redact-file', file]);
  try {
    await writeFile(file, `blue-horse\n${'x'.repeat(9000)}`);
    process.child.kill('SIGHUP');
    const [line] = await process.output(/reloaded its settings.*\n/);
    expect(line).toMatch(/may not be removed: line 2 of redact-file is longer than 8192/);
  } finally {
    await process.stop();
  }
});

it('SIGHUP applies settings, names those that need a restart, survives a broken file, and keeps streams', async () => {
  needs('signals');
  const reload = async (settings: string, message: RegExp): Promise<number> => {
    await writeFile(env.AEP_CONFIG, settings);
    monitor.process.child.kill('SIGHUP');
    await monitor.process.output(message);
    return (await fetch(`${monitor.url}/readyz`)).status;
  };
  const stream = await get('/stream', admin);
  expect(
    await reload('min-free-mb = 1000000000\nmax-batch = 5', /Restart it to apply: max-batch\n/),
  ).toBe(503);
  expect(await reload('min-free-mb = ', /keeps its old settings: .*config.toml:1/)).toBe(503);
  expect(await reload('', /reloaded its settings\n/)).toBe(200);
  const { json } = buildWire();
  await fetch(`${monitor.url}/events`, {
    method: 'POST',
    body: json,
    headers: {
      authorization: `Bearer ${admin}`,
      'aep-version': '0.1',
      'content-type': 'application/json',
    },
  });
  let text = '';
  for await (const chunk of stream.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    if ((text += chunk).includes(json)) break;
  }
  expect(text).toContain(json);
});

it('docs/reference/metrics.md explains every metric of the monitor', async () => {
  const names = (await (await get('/metrics', admin)).text()).match(/(?<=^# TYPE )\w+/gm) ?? [];
  const page = await readFile(
    new URL('../../../../docs/reference/metrics.md', import.meta.url),
    'utf8',
  );
  expect(names).toContain('aep_store_bytes');
  expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});

it('through deploy/nginx.conf the monitor passes aep conformance, live streams included', async () => {
  skipUnless(NGINX !== undefined, 'needs nginx. On Debian: apt-get install nginx');
  const port = await reservePort();
  const { cert, key } = selfSigned();
  await writeFile(home.file('fullchain.pem'), cert);
  await writeFile(home.file('privkey.pem'), key);
  const site = (await readFile(new URL('../../../../deploy/nginx.conf', import.meta.url), 'utf8'))
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace('http://127.0.0.1:8787', monitor.url)
    .replaceAll(/\/etc\/ssl\/aep|\/var\/log\/nginx/g, home.path);
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
    .map((name) => `${name}_temp_path ${name};`)
    .join('\n');
  await writeFile(
    home.file('nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}\nhttp { access_log off; ${folders}\n${site} }`,
  );
  const nginx = launch(NGINX ?? '', { args: ['-p', home.path, '-c', home.file('nginx.conf')] });
  onTestFinished(() => void nginx.child.kill('SIGKILL'));
  await nginx.output(/using the "\w+" event method/);
  const { code, stdout } = await aep.run(
    ['conformance', `https://localhost:${port}`, '--json', '--timeout', '30'],
    { env: { AEP_TOKEN: admin, NODE_EXTRA_CA_CERTS: home.file('fullchain.pem') } },
  );
  expect([code, JSON.parse(stdout)], stdout).toMatchObject([
    0,
    { warning: 0, failed: 0, skipped: 1 },
  ]);
  const log = await readFile(home.file('aep.log'), 'utf8');
  expect([log.includes('GET /stream'), log.includes('?')]).toEqual([true, false]);
});
