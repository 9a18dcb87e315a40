import { mkdir, readdir } from 'node:fs/promises';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { fakeApi } from '../../fake-api.js';
import { aepIn } from '../../support.js';

const UUID = '3f2a9c1e-7b4d-4e8a-9c55-0d1e2f3a4b5c';

async function withEvents(events: readonly Parameters<typeof buildWire>[0][]) {
  const dir = await tempDir();
  const monitor = await startMonitor({ port: 0, data: dir.file('data'), spool: 'off' });
  onTestFinished(() => monitor.close().then(dir.remove));
  const aep = (line: string, input = '') =>
    aepIn(dir.path).run(line.split(' '), { env: { AEP_DATA: dir.file('data') }, input });
  await aep('history import -', events.map((each) => `${buildWire(each).json}\n`).join(''));
  async function exported(name: string) {
    const { code, stdout } = await aep(`history export --session ${name}`);
    return [code, ...(stdout.match(/(?<="session":")[^"]+/g) ?? [])];
  }
  return { aep, exported, dir };
}

it('an export takes a prefix, a whole id or a number, and fails for any other name', async () => {
  const names = [UUID, 'cust-7/a', 'cust-70/a', 'cust-7/b'];
  const { exported } = await withEvents(names.map((session) => ({ session })));

  expect(await exported('cust-7/')).toEqual([0, 'cust-7/a', 'cust-7/b']);
  expect(await exported('cust-7/a')).toEqual([0, 'cust-7/a']);
  expect(await exported('1')).toEqual([0, UUID]);
  expect(await exported('cust-70')).toEqual([1]);
  expect(await exported('3f2a')).toEqual([1]);
});

it.each(['history export', 'tail --no-follow --json'])(
  'in %s, a number selects one session, whatever its id is',
  async (command) => {
    const { aep } = await withEvents([
      { id: 'e1', session: 'main' },
      { id: 'e2', session: 'main', agent: 'bot', source: 'aep://test/agent/bot' },
      { id: 'e3', session: 'cust-7/' },
      { id: 'e4', session: 'cust-7/a' },
    ]);
    const select = async (name: string) =>
      (await aep(`${command} --session ${name}`)).stdout.match(/(?<="id":")e\d/g);

    expect(await select('2')).toEqual(['e2']);
    expect(await select('3')).toEqual(['e3']);
    expect(await select('main')).toEqual(['e1', 'e2']);
    expect(await select('cust-7/')).toEqual(['e3', 'e4']);
  },
);

it('a prefix without sessions fails before it replaces an export', async () => {
  const { aep, dir, exported } = await withEvents([{ session: 'cust-7/a' }]);
  await aep(`history export ${dir.file('bk')}`);

  expect(await aep(`history export ${dir.file('bk')} --force --session Cust-7/`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no session is under the prefix'),
  });
  expect(await readdir(dir.file('bk'))).not.toEqual([]);
  expect(await exported('cust-7/ --type run.started')).toEqual([0]);
});

it("a retried deletion doesn't take a deleted session's id for a number", async () => {
  const { aep, exported } = await withEvents(['2', 'b', 'c'].map((session) => ({ session })));
  expect((await aep('history delete 2 --yes')).stderr).toContain('"#2" (');
  await aep('history delete #1 --yes');

  expect((await aep('history delete 2 --yes')).stderr).toContain('write "#2"');
  expect(await exported('b')).toEqual([0, 'b']);
  for (const name of ['#2', '3']) {
    expect((await aep(`history delete ${name} --yes`)).stdout).toContain('Deleted 1 session');
  }
});

it('deleting a prefix also deletes the Events of names that never had a session', async () => {
  const { aep } = await withEvents(
    ['cust-7/none', 'cust-70/none'].map((session) => ({
      session,
      type: 'attention.routed',
      seq: undefined,
    })),
  );
  const stored = async () => (await aep('history export')).stdout.match(/cust-\d+/g);
  await aep('history delete cust-7/');
  expect(await stored()).toEqual(['cust-7', 'cust-70']);

  expect((await aep('history delete cust-7/ --yes')).code).toBe(0);
  expect(await stored()).toEqual(['cust-70']);
});

it('with --yes, --agent takes a list of names as they are spelled', async () => {
  const { aep, exported } = await withEvents(
    ['bot', 'cat', 'dog'].map((agent) => ({
      agent,
      session: agent,
      source: `aep://test/${agent}`,
    })),
  );
  for (const names of ['Bot', 'bot,x']) {
    expect((await aep(`history delete --agent ${names} --yes`)).code).toBe(2);
  }
  expect((await aep('history delete --agent bot,cat --yes')).stdout).toContain('2 sessions');
  expect(await exported('dog')).toEqual([0, 'dog']);
});

const SESSIONS = [
  ['cust-7/chat-12', ''],
  ['cust-70/a', ''],
  ['cust-7', ''],
  [UUID, 'Refund the order of cust-9'],
].map(([session, name], index) => ({ sessionId: index + 1, session, name }));

it.each([
  ['cust-7/', [1, 3]],
  ['cust-7', [3]],
  ['4', [4]],
  [UUID, [4]],
  ['cust-7/chat-1', undefined],
  ['cust-70', undefined],
  ['cust-7//', []],
  ['cust-9', undefined],
  ['3f2a', undefined],
])('with --yes, the name %s deletes %j', async (name, sessionIds) => {
  await using home = await tempDir();
  await using api = await fakeApi({
    'GET /api/sessions': () => ({ sessions: SESSIONS }),
    'POST /api/delete': () => ({ sessions: 1, events: 1 }),
  });
  await aepIn(home.path).run(['history', 'delete', name, '--yes', '--url', api.url]);
  expect(api.writes[0]?.body).toEqual(sessionIds && expect.objectContaining({ sessionIds }));
});

it.each([
  ['Shop', true],
  ['code/Shop', true],
  ['.', true],
  ['shop', false],
  ['docs', false],
  ['./docs', false],
  ['./gone', false],
])('with --yes, whether --project %s deletes the project is %s', async (name, deletes) => {
  await using home = await tempDir();
  const cwd = home.file('code/Shop');
  for (const folder of ['.git', 'docs']) await mkdir(`${cwd}/${folder}`, { recursive: true });
  await using api = await fakeApi({
    'GET /api/facets': () => ({ project: [{ value: cwd, name: 'Shop' }] }),
    'GET /api/sessions': () => ({ sessions: [{ sessionId: 1, startedAt: 0, lastAt: 0 }] }),
    'POST /api/delete': () => ({ sessions: 1, events: 1 }),
  });
  const args = ['history', 'delete', '--project', name, '--yes', '--url', api.url];
  await aepIn(home.path).run(args, { cwd });
  expect(api.writes).toHaveLength(deletes ? 1 : 0);
});
