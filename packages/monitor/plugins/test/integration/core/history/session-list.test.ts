import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { WireEvent } from '@aepkit/envelope';
import { type Client, createClient, type Input, SESSION_SORTS } from '@aepkit/model/api/client';
import { buildWire } from '@aepkit/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { ndjson, post, startHistory } from '../../../core/support.js';

const HOUR_MS = 3_600_000;
const START = Date.UTC(2026, 0, 10, 12);

type Step = readonly [type: string, data?: object];

const prompt = (text: string): Step => ['run.started', { prompt: text }];
const finish = (summary?: string): Step => ['run.finished', { summary }];
const spend = (usd: number): Step => [
  'x.codex.run.usage',
  { models: [{ model: 'm', input: 10 }], cost: { total: usd, currency: 'USD' } },
];
const inFolder = (cwd: string, branch = 'main'): Step[] => [
  ['session.started', { cwd }],
  ['x.codex.session.branch', { branch }],
];
const run = (command: string, output: string, name = 'Bash'): Step[] => [
  ['tool.requested', { tool: { name, call_id: command }, args_redacted: { command } }],
  ['tool.completed', { tool: { name, call_id: command }, result_redacted: output }],
];

/** Returns the Events of a session, a second apart. */
function session(name: string, at: number, steps: readonly Step[], more: object = {}): WireEvent[] {
  let turn = 0;
  return steps.map(([type, data], seq) => {
    turn += Number(type === 'run.started');
    const time = new Date(at + seq * 1000).toISOString();
    const about = { id: `${name}-${seq}`, session: name, agent: 'codex', capture: 'redacted' };
    return buildWire({ ...about, seq, type, run: `r${turn}`, data, time, ...more });
  });
}

interface Started extends AsyncDisposable {
  readonly monitor: TestEndpoint;
  readonly api: Client;
  add(events: readonly WireEvent[]): Promise<void>;
  list(query?: Input<'GET /api/sessions'>): Promise<string[]>;
  search(query: Input<'GET /api/search'>): Promise<string[]>;
}

async function start(...sessions: readonly WireEvent[][]): Promise<Started> {
  const monitor = await startHistory();
  const headers = await monitor.authorize('owner');
  const api = createClient({ url: monitor.url, token: headers.authorization?.split(' ')[1] });
  const add = async (events: readonly WireEvent[]) => {
    for (let from = 0; from < events.length; from += 500) {
      const body = ndjson(events.slice(from, from + 500));
      expect((await post(monitor.url, body, headers)).status).toBe(202);
    }
  };
  await add(sessions.flat());
  return {
    monitor,
    api,
    add,
    list: async (query = {}) =>
      (await api.call('GET /api/sessions', query)).sessions.map((each) => each.session),
    search: async (query) =>
      (await api.call('GET /api/search', query)).results.map((each) => each.session.session),
    [Symbol.asyncDispose]: () => monitor.close(),
  };
}

describe('a history with four sessions', () => {
  let history: Started;
  beforeAll(async () => {
    history = await start(
      session('retry', START, [
        ...inFolder('~/acme/web'),
        prompt('Retry failed webhooks'),
        ...run('rg webhook', 'src/webhook.ts'),
        ...run('cat notes', 'a webhook may retry'),
        spend(3),
        ['message.replied', { text: '## Done\n- We **retry** each `webhook` now.' }],
        finish('## Done\n- We **retry** each `webhook` now.'),
      ]),
      session('worktree', START + HOUR_MS, [
        ...inFolder('~/acme/web/.claude/worktrees/otter', 'fix/cart'),
        prompt('Fix the cart'),
        ...run('make', 'no webhook'),
        ['x.codex.session.branch', { branch: 'fix/totals' }],
        spend(1),
        ['run.failed', { error: { message: 'overloaded' } }],
      ]),
      session(
        'other',
        START + 24 * HOUR_MS,
        [
          ...inFolder('~/globex/web'),
          prompt('Audit the logs'),
          finish(),
          prompt('And the webhook?'),
        ],
        { agent: 'claude-code' },
      ),
      session('asker', START + 2 * HOUR_MS, [
        ...inFolder('~/shop'),
        prompt('Look it up'),
        ...run('aep search webhook', 'Retry failed webhooks'),
        ...run('webhook', 'Retry failed webhooks', 'mcp__aepkit__search_history'),
        finish(),
      ]),
    );
  });
  afterAll(() => history[Symbol.asyncDispose]());

  it.each<[Input<'GET /api/sessions'>, string[]]>([
    [{}, ['other', 'asker', 'worktree', 'retry']],
    [{ project: ['~/acme/web'] }, ['worktree', 'retry']],
    [{ project: ['globex/web', 'shop'] }, ['other', 'asker']],
    [{ project: ['/web'] }, []],
    [{ folder: ['~/acme'] }, ['worktree', 'retry']],
    [{ branch: ['fix/cart'] }, ['worktree']],
    [{ agent: ['claude-code'] }, ['other']],
    [{ outcome: ['failed', 'interrupted'] }, ['other', 'worktree']],
    [{ since: START + HOUR_MS + 4000, until: START + HOUR_MS + 5000 }, ['worktree']],
    [{ project: ['web'], outcome: ['done'] }, ['retry']],
    [{ person: 'nobody' }, []],
    [{ title: 'CART fix' }, ['worktree']],
    [{ sessionId: [1, 3] }, ['other', 'retry']],
    [{ sort: 'cost' }, ['retry', 'worktree', 'other', 'asker']],
    [{ sort: 'title' }, ['other', 'worktree', 'asker', 'retry']],
    [{ perProject: 1 }, ['other', 'asker', 'worktree']],
  ])('the list for %j has %j', async (query, expected) => {
    expect(await history.list(query)).toEqual(expected);
  });

  it('a row has its cost and a name for its project, and the total covers all pages', async () => {
    const query = { project: ['acme/web'], limit: 1 };
    expect(await history.api.call('GET /api/sessions', query)).toMatchObject({
      sessions: [{ projectName: 'acme/web', cost: { usd: 1 } }],
      total: { sessions: 2, projects: 1, cost: { usd: 4 } },
    });
  });

  it.each([{ since: START }, { until: Date.UTC(3000, 0) }, { branch: ['main'] }])(
    "whole sessions don't add up to the cost of %j",
    async (filter) => {
      const { total } = await history.api.call('GET /api/sessions', filter);
      const facets = await history.api.call('GET /api/facets', filter);
      expect(total.sessions).toBeGreaterThan(0);
      expect(JSON.stringify([total, facets])).not.toContain('"cost"');
    },
  );

  it('usage counts the same sessions as the list', async () => {
    const filter = { project: ['acme/web'], outcome: ['failed' as const], since: START };
    const usage = await history.api.call('GET /api/usage', { ...filter, by: 'agent' });
    expect(usage.total.cost.usd).toBe(1);
  });

  it('each filter offers the values that the other filters leave', async () => {
    const query = { project: ['acme/web'], zone: 'Pacific/Auckland' };
    expect(await history.api.call('GET /api/facets', query)).toMatchObject({
      project: [
        { name: 'globex/web' },
        { name: 'shop' },
        { name: 'acme/web', sessions: 2, cost: { usd: 4 } },
      ],
      branch: [{ value: 'fix/cart' }, { value: 'fix/totals' }, { value: 'main', sessions: 1 }],
      agent: [{ value: 'codex', sessions: 2 }],
      outcome: [{ value: 'failed' }, { value: 'done' }],
      person: [{ value: 'local:agents', sessions: 2 }],
      day: [{ value: '2026-01-11', sessions: 2 }],
    });
  });

  it('without a token, no request reveals a title, a project or a branch', async () => {
    const get = (path: string) => fetch(`${history.monitor.url}/api/${path}`);
    for (const path of ['sessions?limit=1', 'sessions/1', 'facets']) {
      const text = await (await get(path)).text();
      expect(text).toContain('"lastAt"');
      expect(text).not.toMatch(/acme|globex|web"|fix\/|Audit|Retry/);
    }
    const queries = ['project=web', 'branch=main', 'title=cart', 'sort=title', 'perProject=1'];
    const paths = [...queries.map((query) => `sessions?${query}`), 'facets?branch=main'];
    for (const path of [...paths, 'usage?project=web', 'search?text=cart']) {
      expect([path, (await get(path)).status]).toEqual([path, 403]);
    }
  });

  it.each([{ outcome: ['faild'] }, { sort: 'size' }, { before: 'bm9uc2Vuc2U' }, { title: '  ' }])(
    'the list rejects %j',
    async (query) => {
      await expect(history.list(query as never)).rejects.toMatchObject({
        code: 'invalid-parameter',
      });
    },
  );

  it('a search has each session once, the best first, and never an earlier search', async () => {
    expect(await history.search({ text: 'webhook' })).toEqual(['retry', 'other', 'worktree']);
    const latest = await history.search({ text: 'webhook', sort: 'latest' });
    expect(latest).toEqual(['other', 'worktree', 'retry']);
  });

  it('a result has three hits without Markdown, and each opens the conversation there', async () => {
    const { results, total } = await history.api.call('GET /api/search', { text: 'webhook' });
    expect(total).toEqual({ sessions: 3, hits: 7, hasOlder: false });
    expect(results[0]).toMatchObject({
      titleMatches: [[13, 20]],
      count: 5,
      hits: [
        { place: 'prompt', turn: 1 },
        { place: 'command', text: 'rg webhook', matches: [[3, 10]] },
        { place: 'answer', text: 'Done We retry each webhook now.' },
      ],
    });
    const targets = [];
    for (const { event } of results[0]!.hits) {
      const route = 'GET /api/sessions/{sessionId}/conversation';
      targets.push((await history.api.call(route, { sessionId: 1, at: event })).target);
    }
    expect(new Set(targets).size).toBe(3);
    expect(targets).toEqual(targets.toSorted((a, b) => a! - b!));
  });

  it.each<[Input<'GET /api/search'>, string[]]>([
    [{ text: '"retry each webhook"' }, ['retry']],
    [{ text: 'webhook', project: ['globex/web'] }, ['other']],
    [{ text: 'webhook', outcome: ['failed'] }, ['worktree']],
    [{ text: 'webhook', place: ['title'] }, ['retry']],
    [{ text: 'webhook', place: ['output'], until: START + HOUR_MS }, ['retry']],
    [{ text: 'audit', tool: 'Bash' }, []],
  ])('a search for %j finds %j', async (query, expected) => {
    expect(await history.search(query)).toEqual(expected);
  });
});

const plain = (index: number, at = START) =>
  session(`s${index}`, at, [prompt(`Task ${index % 3}`), spend(index % 2), finish()]);

it.each(SESSION_SORTS)(
  'pages in the order %s have each session once, pinned ones first, while others come and go',
  async (sort) => {
    await using history = await start(...[1, 2, 3, 4, 5, 6, 7].map((index) => plain(index)));
    const { api } = history;
    await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId: 4, body: { pinned: true } });
    const expected = await history.list({ sort });
    expect(expected[0]).toBe('s4');

    let page = await api.call('GET /api/sessions', { sort, limit: 2 });
    const seen = [...page.sessions];
    await api.call('POST /api/delete', { body: { sessionIds: [seen[1]!.sessionId] } });
    await history.add(plain(8, START + HOUR_MS));
    while (page.next !== undefined) {
      page = await api.call('GET /api/sessions', { sort, limit: 2, before: page.next });
      seen.push(...page.sessions);
    }
    expect(seen.map((each) => each.session).filter((name) => name !== 's8')).toEqual(expected);
    expect(page.total.sessions).toBe(7);
  },
);

it('the list follows new tokens, a new title, and the passing of time', async () => {
  const now = Date.now() + 1000;
  const events = session('live', now, [prompt('Fix the cart'), spend(1), spend(2)]);
  await using history = await start(events.slice(0, 2));
  const { api } = history;
  const readCost = async () => (await api.call('GET /api/sessions')).total.cost?.usd;
  expect(await readCost()).toBe(1);
  await history.add(events.slice(2));
  expect(await readCost()).toBe(3);

  await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId: 1, body: { name: 'Zebra' } });
  expect(await history.search({ text: 'zebra' })).toEqual(['live']);

  expect(await history.list({ outcome: ['working'] })).toEqual(['live']);
  const clock = vi.spyOn(Date, 'now').mockReturnValue(now + HOUR_MS);
  onTestFinished(() => clock.mockRestore());
  expect(await history.list({ outcome: ['working'] })).toEqual([]);
  expect(await history.list({ outcome: ['interrupted'] })).toEqual(['live']);
});

it('a result is current while its session is open, and a failure until it is seen', async () => {
  await using history = await start(plain(1));
  const at = Date.now() + 1000;
  await history.add(session('failed', at, [prompt('Deploy'), ['run.failed'], ['session.ended']]));
  await history.add(session('ended', at, [prompt('Deploy'), finish(), ['session.ended']]));
  await history.add(session('open', at + 1000, [prompt('Deploy'), finish()]));
  expect(await history.list({ current: true })).toEqual(['open', 'failed']);
  const body = { seenAt: at + 2000 };
  await history.api.call('PUT /api/sessions/{sessionId}/marks', { sessionId: 2, body });
  expect(await history.list({ current: true })).toEqual(['open']);
});

it('a search for a common word reaches every session once, and an old title first', async () => {
  const noisy = (index: number) => {
    const calls = Array.from({ length: 60 }, (_, call) => run(`lint ${call}`, `lint ok ${call}`));
    return session(`s${index}`, START + index * HOUR_MS, [prompt('Tidy up'), ...calls.flat()]);
  };
  const indexes = Array.from({ length: 16 }, (_, index) => index + 1);
  await using history = await start(session('s0', START, [prompt('Lint')]), ...indexes.map(noisy));

  for (const sort of ['best', 'latest'] as const) {
    const load = (before?: string) =>
      history.api.call('GET /api/search', { text: 'lint', sort, limit: 5, before });
    let page = await load();
    expect(page.total.hasOlder).toBe(true);
    const results = [...page.results];
    while (page.next !== undefined) {
      page = await load(page.next);
      results.push(...page.results);
    }
    const newestFirst = indexes.toReversed().map((index) => [`s${index}`, 100, true]);
    const titled = ['s0', 1, false];
    expect(results.map((each) => [each.session.session, each.count, each.isCapped])).toEqual(
      sort === 'best' ? [titled, ...newestFirst] : [...newestFirst, titled],
    );
  }
});
