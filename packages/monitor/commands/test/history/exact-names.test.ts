import { mkdir } from 'node:fs/promises';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { fakeApi } from '../fake-api.js';
import { aepIn } from '../support.js';

const UUID = '3f2a9c1e-7b4d-4e8a-9c55-0d1e2f3a4b5c';

it('an export takes a prefix, a whole id or a number, and fails for any other name', async () => {
  const dir = await tempDir();
  const monitor = await startMonitor({ port: 0, data: dir.file('data'), spool: 'off' });
  onTestFinished(() => monitor.close().then(dir.remove));
  const aep = (line: string, input = '') =>
    aepIn(dir.path).run(line.split(' '), { env: { AEP_DATA: dir.file('data') }, input });
  const log = [UUID, 'cust-7/a', 'cust-70/a', 'cust-7/b'].map((session) => buildWire({ session }));
  await aep('history import -', log.map(({ json }) => `${json}\n`).join(''));
  async function exported(name: string) {
    const { code, stdout } = await aep(`history export --session ${name}`);
    return [code, ...(stdout.match(/(?<="session":")[^"]+/g) ?? [])];
  }

  expect(await exported('cust-7/')).toEqual([0, 'cust-7/a', 'cust-7/b']);
  expect(await exported('cust-7/a')).toEqual([0, 'cust-7/a']);
  expect(await exported('1')).toEqual([0, UUID]);
  expect(await exported('cust-70')).toEqual([1]);
  expect(await exported('3f2a')).toEqual([1]);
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
  ['cust-7//', undefined],
  ['cust-9', undefined],
  ['3f2a', undefined],
])('with --yes, the name %s deletes %j', async (name, sessionIds) => {
  await using home = await tempDir();
  await using api = await fakeApi({
    'GET /api/sessions': () => ({ sessions: SESSIONS }),
    'POST /api/delete': () => ({ sessions: 1, events: 1 }),
  });
  await aepIn(home.path).run(['history', 'delete', name, '--yes', '--url', api.url]);
  expect(api.writes[0]?.body).toEqual(sessionIds && { sessionIds });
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
