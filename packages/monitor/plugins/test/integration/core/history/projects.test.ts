import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { JsonObject } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import type { Project, UsageReport } from '@aepkit/model/api';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startHistory } from '../../../core/support.js';

type Told = readonly [type: string, data: JsonObject];

const START = Date.now() - 3_600_000;
let seconds = 0;

async function store(monitor: TestEndpoint, session: string, cwd: string, ...told: Told[]) {
  const events = [['session.started', { cwd }] as const, ...told].map(([type, data], seq) => {
    seconds += 1;
    const time = new Date(START + seconds * 1000).toISOString();
    return buildWire({ session, seq, type, data, time, capture: 'redacted' });
  });
  await monitor.service(HISTORY)!.append(events);
}

const branch = (name: string): Told => ['x.a.session.branch', { branch: name }];
const tokens = (input: number): Told => ['x.a.run.usage', { models: [{ model: 'm', input }] }];

async function listProjects(monitor: TestEndpoint): Promise<readonly Project[]> {
  return (await monitor.call<{ projects: Project[] }>('GET /api/projects')).body.projects;
}

it('lists, searches and usage count a repository as one project', async () => {
  await using monitor = await startHistory();
  const inShop: Told = ['x.a.session.project', { project: '~/shop', worktree: '~/tax' }];
  await store(monitor, 'a', '~/shop', branch('main'), tokens(1), branch('tax'), tokens(20));
  await store(monitor, 'b', '~/tax', tokens(300), inShop, branch('tax'));
  await store(monitor, 'c', '~/acme/web', branch('main'), tokens(4000));
  await store(monitor, 'd', '~/globex/web');
  const usage = async (query: string) =>
    (await monitor.call<UsageReport>(`GET /api/usage?${query}`)).body.rows
      .map(({ name = '', key, inputTokens }) => `${inputTokens} ${name} ${key}`)
      .sort();

  expect(await listProjects(monitor)).toMatchObject([
    { name: 'globex/web', color: 2 },
    { name: 'acme/web', color: 1 },
    { name: 'shop', path: '~/shop', color: 0, sessions: 2, worktrees: ['~/tax'] },
  ]);
  expect(await usage('by=project')).toEqual(['321 shop ~/shop', '4000 acme/web ~/acme/web']);
  expect(await usage('by=branch')).toEqual(['1 shop main', '320 shop tax', '4000 acme/web main']);
  expect(await usage('by=folder&folder=~/shop')).toEqual(['21  ~/shop', '300  ~/tax']);
  expect(await usage('by=project&branch=tax')).toEqual(['320 shop ~/shop']);
  expect((await monitor.call('GET /api/sessions?folder=~/shop')).body).toMatchObject({
    sessions: [{ session: 'b' }, { session: 'a' }],
  });
});

it('a caller without a token learns no project and no branch', async () => {
  await using monitor = await startHistory();
  await store(monitor, 'a', '~/shop/.worktrees/tax', branch('tax'), tokens(1));
  const ask = (path: string) => monitor.call(`GET /api/${path}`, { as: 'anonymous' });

  for (const path of ['projects', 'sessions', 'usage?by=session']) {
    expect(JSON.stringify((await ask(path)).body)).not.toMatch(/shop|tax/);
  }
  for (const path of ['usage?by=project', 'usage?by=branch', 'sessions?scope=~/shop']) {
    expect((await ask(path)).status).toBe(403);
  }
});

it('a project keeps its color after a restart, and a new one gets the least used', async () => {
  await using dir = await tempDir();
  const colors = async (monitor: TestEndpoint) =>
    (await listProjects(monitor)).map(({ name, color }) => `${name}${color}`).join(' ');
  {
    await using monitor = await startHistory({ data: dir.path });
    for (const name of 'abcdefghi') await store(monitor, name, `~/${name}`);
    expect(await colors(monitor)).toBe('i0 h7 g6 f5 e4 d3 c2 b1 a0');
    await monitor.call('POST /api/delete', { body: { sessionIds: [3] } });
  }
  await using monitor = await startHistory({ data: dir.path });
  await store(monitor, 'j', '~/j');
  expect(await colors(monitor)).toBe('j2 i0 h7 g6 f5 e4 d3 b1 a0');
});
