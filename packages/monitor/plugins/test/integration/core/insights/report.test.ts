import type { Insights, UsageReport } from '@aepkit/model/api';
import { expect, it } from 'vitest';

import {
  DAY,
  END,
  listSessions,
  MINUTE,
  PERIOD,
  readInsights,
  Session,
  START,
  store,
} from '../../../core/insights/sessions.js';
import { startHistory } from '../../../core/support.js';

/** A million tokens cost a dollar. From the cache they cost a tenth, and a quarter more into it. */
const prices = ['one input=1 output=1 cache-read=0.1 cache-write=1.25 cache-write-1h=2'];
const dollars = (usd: number) => ({ model: 'one', input: usd * 1e6 });

it('cost by day, project, model and branch is compared with the period before', async () => {
  await using monitor = await startHistory({ prices });
  const fix = new Session({ at: START + DAY, worktree: '~/fix', branch: 'fix' }).respond(
    dollars(3),
  );
  await store(monitor, [
    new Session({ at: START - 30 * DAY, branch: 'main' }).respond(dollars(2)),
    new Session({ at: START - DAY, project: '~/old' }).respond(dollars(7)),
    new Session({ at: START, branch: 'main' }).respond(dollars(1)),
    new Session({ at: START, project: '~/blog', branch: 'main' }).respond(dollars(2)),
    fix,
  ]);
  const { cost, previous } = await readInsights(monitor, `${PERIOD}&limit=2`);
  expect(previous).toEqual({ since: START - 30 * DAY, until: START });
  expect(cost).toMatchObject({
    total: { usd: 6 },
    tokens: 6e6,
    previous: { usd: 9 },
    byProject: {
      rows: [
        { projectName: 'shop', tokens: 4e6, cost: { usd: 4 }, previous: { usd: 2 }, sessions: 2 },
        { projectName: 'blog', cost: { usd: 2 }, previous: { usd: null } },
      ],
      others: { groups: 1, cost: { usd: null }, previous: { usd: 7 } },
    },
    byModel: { rows: [{ model: 'one', sessions: 3 }], others: null },
    byBranch: { rows: [{ branch: 'fix' }, { branch: 'main', projectName: 'blog' }] },
  });
  expect(cost.days.map((day) => day.cost.usd).slice(0, 3)).toEqual([3, 3, null]);
  expect(cost.byProject.rows[0]?.dailyUsd.slice(0, 3)).toEqual([1, 3, 0]);

  const { body: usage } = await monitor.call<UsageReport>(`GET /api/usage?${PERIOD}`);
  expect(cost.total).toEqual(usage.total.cost);
  expect(await listSessions(monitor, cost.byBranch.rows[0]!)).toEqual([fix.name]);
  const secondDay = `since=${START + DAY}&until=${START + 2 * DAY}`;
  expect(await listSessions(monitor, cost.byProject.rows[0]!, secondDay)).toEqual([fix.name]);

  const filtered = await readInsights(monitor, `${PERIOD}&project=blog`);
  expect(filtered.cost).toMatchObject({ total: { usd: 2 }, previous: { usd: null } });
});

it('the others of a cost table lead to their sessions', async () => {
  await using monitor = await startHistory({ prices });
  const sessions = [3, 2, 1].map((usd) =>
    new Session({ project: `~/p${usd}` }).respond(dollars(usd)),
  );
  await store(monitor, sessions);
  const { others } = (await readInsights(monitor, `${PERIOD}&limit=1`)).cost.byProject;
  expect(others).toMatchObject({ groups: 2, sessions: 2, tokens: 3e6, cost: { usd: 3 } });
  expect((await listSessions(monitor, others!)).sort()).toEqual(
    sessions
      .slice(1)
      .map(({ name }) => name)
      .sort(),
  );
});

it('a filter by branch counts only the tokens that were used on it', async () => {
  await using monitor = await startHistory({ prices });
  const session = new Session({ branch: 'main' }).respond(dollars(1)).reply(MINUTE);
  session.add('x.claude-code.session.branch', { branch: 'fix' });
  await store(monitor, [session.respond(dollars(2))]);
  expect((await readInsights(monitor, `${PERIOD}&branch=fix`)).cost.total.usd).toBe(2);
});

it('nothing is compared with a period that the history covers only in part', async () => {
  await using monitor = await startHistory({ prices });
  await store(monitor, [
    new Session({ at: START - 20 * DAY }).respond(dollars(2)).run('ls', 1, MINUTE),
    new Session().respond(dollars(1)).respond({ model: 'unheard-of', input: 500 }),
  ]);
  expect(await readInsights(monitor)).toMatchObject({
    previous: null,
    cost: { total: { usd: 1, unpricedTokens: 500 }, tokens: 1_000_500, previous: null },
  });
});

it('a period can begin with the history, however long ago that was', async () => {
  await using monitor = await startHistory({ prices });
  const firstDay = START - 2000 * DAY;
  await store(monitor, [new Session({ at: firstDay + MINUTE }).respond(dollars(2))]);
  const { since, cost } = await readInsights(monitor, `since=0&until=${END}&zone=UTC`);
  expect([since, cost.total.usd, cost.days.at(-1)?.until]).toEqual([firstDay, 2, END]);
});

it('sessions without text still have a cost, and the findings that need more are named', async () => {
  await using monitor = await startHistory({ prices });
  const sessions = [1, 2, 3].map(() =>
    new Session().call('Bash', undefined, { error: 'hidden' }).respond(dollars(1)),
  );
  await store(monitor, sessions);
  expect(await readInsights(monitor)).toMatchObject({
    failures: { failedCalls: 3, rows: [] },
    cost: { total: { usd: 3 } },
    incomplete: { reason: 'capture', sessions: 3, findings: ['failures'] },
  });
});

it('a caller without a key learns no command, error, project or branch', async () => {
  await using monitor = await startHistory({ prices });
  const sessions = [1, 2, 3].map(() =>
    new Session({ branch: 'secret' })
      .fail('secret', 'Error: secret', { ms: MINUTE })
      .respond(dollars(1)),
  );
  await store(monitor, sessions);
  const { failures, cost, incomplete } = await readInsights(monitor);
  expect(incomplete).toBeNull();

  const get = async (path: string): Promise<unknown> => (await fetch(monitor.url + path)).json();
  const open = (await get(`/api/insights?${PERIOD}`)) as Insights;
  expect(JSON.stringify(open)).not.toMatch(/secret|shop/);
  expect(open).toMatchObject({
    cost: { byModel: { rows: [{ cost: { usd: 3 } }] }, byProject: { rows: [] } },
    incomplete: { reason: 'key', findings: ['failures', 'projects'] },
  });
  // An id is a hash of a name, so it could confirm a guess.
  for (const row of [failures.rows[0], cost.byBranch.rows[0]]) {
    expect(await get(`/api/sessions?finding=${row?.finding}`)).toMatchObject({ sessions: [] });
  }
});
