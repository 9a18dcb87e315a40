import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { afterAll, expect, it } from 'vitest';

import { aepIn, postEvents, startMonitor } from '../../support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const monitor = await startMonitor(aep);
afterAll(async () => {
  await monitor.close();
  await home.remove();
});

const WORKING = 'bbbb9c1e-7b4d-4e8a-9c55-0d1e2f3a4b5c';
const LONG = 'Add fixed-amount coupons to the checkout and to the cart';
const edit = { name: 'Write', call_id: 'c' };
const input = { file_path: '~/shop/src/coupons.ts', content: 'a\nb\n' };
const usage = { models: [{ model: 'm', input: 1 }], cost: { total: 1.5, currency: 'USD' } };
await mkdir(home.file('shop/src'), { recursive: true });
await mkdir(home.file('shop/.git'));
for (const [session, agent, cwd, prompt, ...rest] of [
  ['aaaa-1', 'codex', '~/acme/web', 'Fix the login', { type: 'run.cancelled' }],
  [WORKING, 'codex', '~/globex/web', 'Fix the logout'],
  [
    'cccc-3',
    'claude-code',
    '~/shop',
    LONG,
    { type: 'x.claude-code.session.branch', data: { branch: 'feat/coupons' } },
    { type: 'x.claude-code.run.usage', data: usage },
    { type: 'tool.requested', data: { tool: edit, args_redacted: input } },
    { type: 'tool.completed', data: { tool: edit } },
    { type: 'run.finished' },
  ],
] as const) {
  const events = [
    { type: 'session.started', data: { cwd } },
    { type: 'run.started', data: { prompt } },
    ...rest,
  ];
  await postEvents(
    monitor,
    events.map((event) => ({ ...event, session, agent })),
  );
}

const run = (line: string, env = {}) =>
  aep.run(line.split(' '), { env, cwd: home.file('shop/src') });

it('aep sessions --project . lists the repository, with a total', async () => {
  const [heading, row, footer] = lines((await run('sessions --project .')).stdout);
  expect(heading).toMatch(/^ID +TITLE +BRANCH +AGENT +STATUS +CHANGES +COST +WHEN$/);
  expect(row).toMatch(
    /^3 +Add fixed.* feat\/coupons +Claude Code +Done +1 file +\$1\.50 +\d\d:\d\d$/,
  );
  expect(footer).toBe('1 session in shop · $1.50');
});

it('a list for a period has no total cost, since its sessions may have begun earlier', async () => {
  const { stdout } = await run('sessions --project . --since 2d');
  expect(lines(stdout).at(-1)).toBe('1 session in shop');
});

it('a list says that it has been cut', async () => {
  expect((await run('sessions --limit 1')).stdout).toContain('1 of 3 sessions in 3 projects');
  expect((await run('sessions --limit 1 --json')).stderr).toContain('--all');
});

it('a narrow terminal loses BRANCH, then AGENT, and then the end of titles', async () => {
  const headings = [];
  for (const width of [120, 94, 79, 60, 30]) {
    const table = lines((await run('sessions', { COLUMNS: String(width) })).stdout).slice(0, -1);
    expect(Math.max(...table.map((line) => line.length))).toBeLessThanOrEqual(width);
    headings.push(table[0]?.match(/BRANCH|AGENT/g)?.join() ?? '');
  }
  expect(headings).toEqual(['BRANCH,AGENT', 'AGENT', '', '', '']);
});

it.each([
  ['sessions --agent claude', ['cccc-3']],
  ['sessions --agent Claude-Code,codex --outcome stopped,Done', ['cccc-3', 'aaaa-1']],
  ['sessions --project acme/web', ['aaaa-1']],
  ['sessions --branch feat/coupons', ['cccc-3']],
  ['sessions --agent gemini-cli', []],
  ['status --outcome working', [WORKING]],
])('aep %s lists %j', async (line, expected) => {
  const { code, stdout } = await run(`${line} --json`);
  const sessions = lines(stdout).map((each) => (JSON.parse(each) as { session: string }).session);
  expect([code, sessions]).toEqual([0, expected]);
});

it.each(['sessions', 'search fix', 'status', 'usage'])(
  'aep %s names the values that a filter can take',
  async (command) => {
    for (const [flags, advice] of [
      ['--project web', 'globex/web, acme/web'],
      ['--project shpo', 'shop, globex/web'],
      ['--agent cdex', 'codex, claude-code'],
      ['--outcome ok', 'done, stopped'],
      ['--person kim', 'anonymous'],
    ]) {
      const { code, stderr } = await run(`${command} ${flags}`);
      expect([code, stderr]).toEqual([2, expect.stringContaining(advice!)]);
    }
  },
);

it('an empty list suggests the branches that exist', async () => {
  expect((await run('sessions --branch coupons')).stderr).toContain('branches: feat/coupons');
});

it.each([
  ['show', 'cccc-3'],
  ['show 1', 'aaaa-1'],
  ['show bbbb', WORKING],
  ['show the login', 'aaaa-1'],
  ['show fix', WORKING],
])('aep %s shows %s', async (line, session) => {
  expect(JSON.parse((await run(`${line} --json`)).stdout)).toMatchObject({ session: { session } });
});

it('aep open leads to a session', async () => {
  expect((await run('open coupons')).stdout).toMatch(/:\d+\/s\/3\?.*#code=/);
});

it.each(['stop fix', 'pause fix', 'resume fix', 'reply fix hello', 'history delete fix'])(
  'aep %s does not guess in a script',
  async (line) => {
    expect(await run(line)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('"#2" (Fix the logout), "#1" (Fix the login)') as string,
    });
  },
);

it.each(['stop', 'pause', 'resume'])('aep %s needs a session in a script', async (line) => {
  expect((await run(line)).code).toBe(2);
});

it('in a terminal, a person picks among the sessions that match', async () => {
  const terminal = aep.start(['search', 'fix', '--session', 'fix'], { terminal: true });
  await terminal.output(/Fix the logout[^]*Fix the login/);
  terminal.stdin.write('\u001b[B\r');
  expect((await terminal.exit).stdout).toMatch(/You +Fix the login\s+1 hit in 1 session/);
});

it('a search waits while the monitor catches up', async () => {
  const empty = JSON.stringify({ results: [], total: {} });
  const responses = [[503, '{"error":"catching-up"}'] as const, [200, empty] as const];
  await using server = createServer(({ url = '' }, response) => {
    const next = url.startsWith('/api/search') ? responses.shift() : undefined;
    const [status, body] = next ?? [404, ''];
    response.writeHead(status, { connection: 'close' }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await run(`search fix --json --url http://127.0.0.1:${port}`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('catching up') as string,
  });
});
