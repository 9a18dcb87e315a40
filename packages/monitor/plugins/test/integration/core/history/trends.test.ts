import { homedir } from 'node:os';
import { join } from 'node:path';

import type { TestEndpoint } from '@aepkit/endpoint/testing';
import { buildWire } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

import { ndjson, post, startHistory } from '../../../core/support.js';

/** Clocks in Berlin went forward on 29 March 2026, so that day had 23 hours. */
const SUNDAY = Date.parse('2026-03-29T00:00:00+01:00');
const MONDAY = Date.parse('2026-03-30T00:00:00+02:00');
const HOUR = 3_600_000;
const PERIOD = `since=${SUNDAY}&until=${MONDAY + 24 * HOUR}&zone=Europe/Berlin`;

let monitor: TestEndpoint;
let token = '';

/** Events of a session, from a time on, a second after each other. */
function session(
  name: string,
  agent: string,
  start: number,
  events: readonly (readonly [type: string, run: string, data?: object, cause?: string])[],
) {
  const started = ['session.started', undefined, { cwd: `~/code/${name}` }] as const;
  const all = events[0]?.[0] === 'session.started' ? events : [started, ...events];
  return all.map(([type, run, data, cause], seq) =>
    buildWire({
      session: name,
      source: `aep://box/${name}`,
      agent,
      seq,
      id: `${name}-${seq}`,
      type,
      run,
      data,
      cause,
      capture: 'redacted',
      time: new Date(start + seq * 1000).toISOString(),
    }),
  );
}

const answer = (model: string, input: number, output: number, cacheRead = 0): object => ({
  models: [{ model, requests: 1, input, output, cache_read: cacheRead }],
});

beforeAll(async () => {
  monitor = await startHistory();
  token = (await monitor.authorize('owner')).authorization!.slice('Bearer '.length);
  const events = [
    // One second before midnight.
    ...session('shop', 'claude-code', MONDAY - 5000, [
      ['run.started', 'r1', { prompt: 'Add a test' }],
      ['tool.completed', 'r1', { tool: { name: 'Bash' }, duration_ms: 100 }],
      [
        'tool.failed',
        'r1',
        { tool: { name: 'Bash' }, duration_ms: 900, error: { message: 'no rule' } },
      ],
      ['x.claude-code.run.usage', 'r1', answer('claude-sonnet-4-5', 1_000_000, 0, 1_000_000)],
      ['run.finished', 'r1'],
    ]),
    ...session('blog', 'codex', MONDAY, [
      ['run.started', 'r2', { prompt: 'Write about it' }],
      ['x.codex.run.usage', 'r2', answer('unheard-of', 700, 7)],
      [
        'x.codex.run.usage',
        'r2',
        { ...answer('gpt-5', 300, 3), cost: { total: 2.5, currency: 'USD' } },
      ],
      ['attention.requested', 'r2', { kind: 'permission', prompt: 'May I?' }],
      ['attention.answered', 'r2', { answer: { option: 'allow' } }, 'blog-4'],
      ['run.started', 'r3', { prompt: 'Go on' }],
    ]),
  ];
  expect((await post(monitor.url, ndjson(events))).status).toBeLessThan(300);
  // Words are read last.
  await vi.waitFor(async () => {
    expect((await get('search?text=write')).body.results).toHaveLength(1);
  }, 20_000);
});

afterAll(async () => {
  await monitor.close();
});

async function get(
  path: string,
  headers: Readonly<Record<string, string>> = { authorization: `Bearer ${token}` },
): Promise<{ status: number; body: Record<string, never> }> {
  const response = await fetch(`${monitor.url}/api/${path}`, { headers });
  return { status: response.status, body: (await response.json()) as Record<string, never> };
}

it('the trends API counts tokens and cost on the day of the time zone, with what was stated, estimated and unknown', async () => {
  const { body } = await get(`usage?${PERIOD}`);
  expect(body).toMatchObject({
    by: 'day',
    zone: 'Europe/Berlin',
    total: {
      inputTokens: 1_001_000,
      cacheReadTokens: 1_000_000,
      outputTokens: 10,
      turns: 3,
      turnsWithoutTokens: 1,
      calls: 2,
      cost: { usd: 3.1, estimatedUsd: 0.6, guessedUsd: 0, unpricedTokens: 707 },
    },
    rows: [
      {
        key: '2026-03-29',
        since: SUNDAY,
        until: SUNDAY + 23 * HOUR,
        turns: 1,
        cost: { usd: 0.6 },
        models: [{ key: 'claude-sonnet-4-5', calls: 2 }],
      },
      {
        key: '2026-03-30',
        since: MONDAY,
        turns: 2,
        cost: { usd: 2.5 },
        models: [{ key: 'gpt-5' }, { key: 'unheard-of', cost: { usd: null, unpricedTokens: 707 } }],
      },
    ],
  });
  const inNewYork = (await get(`usage?${PERIOD.replace('Europe/Berlin', 'America/New_York')}`))
    .body;
  expect(inNewYork).toMatchObject({
    rows: [
      { key: '2026-03-28', turns: 0, cost: { usd: null } },
      { key: '2026-03-29', turns: 3 },
      { key: '2026-03-30', turns: 0 },
    ],
  });
});

it.each([
  [
    'model',
    [
      { key: 'gpt-5', turns: 1 },
      { key: 'claude-sonnet-4-5' },
      { key: 'unheard-of' },
      { key: null, turns: 1 },
    ],
  ],
  ['agent', [{ key: 'codex', turns: 2 }, { key: 'claude-code' }]],
  ['folder', [{ key: '~/code/blog' }, { key: '~/code/shop' }]],
  [
    'session',
    [
      { key: 2, session: 'blog', name: 'Write about it', agent: 'codex' },
      { key: 1, folder: '~/code/shop' },
    ],
  ],
  [
    'turn',
    [
      { key: 2, turn: 1, prompt: 'Write about it', cost: { usd: 2.5 } },
      { key: 1, turn: 1, prompt: 'Add a test' },
      { key: 2, turn: 2 },
    ],
  ],
])('the trends API adds up usage by %s, the most expensive first', async (by, rows) => {
  expect((await get(`usage?by=${by}&${PERIOD}`)).body).toMatchObject({ groups: rows.length, rows });
  expect((await get(`usage?by=${by}&limit=1&${PERIOD}`)).body).toMatchObject({
    groups: rows.length,
    rows: rows.slice(0, 1),
  });
});

it('the trends API filters by agent, folder and session', async () => {
  expect((await get('usage?by=turn&sessionId=2')).body).toMatchObject({
    groups: 2,
    rows: [
      { key: 2, turn: 1 },
      { key: 2, turn: 2 },
    ],
  });
  expect((await get('usage?sessionId=1')).body).toMatchObject({ total: { calls: 2 } });
  expect((await get(`usage?agent=codex&${PERIOD}`)).body).toMatchObject({ total: { turns: 2 } });
  expect((await get(`usage?folder=~/code/blog&${PERIOD}`)).body).toMatchObject({
    total: { calls: 0 },
  });
});

it('the trends API shows folders and prompts only to readers with a key', async () => {
  for (const path of ['usage?by=folder', 'usage?folder=~/code/shop', 'usage?folder=x']) {
    expect(await get(path, {})).toMatchObject({ status: 403, body: { error: 'key-needed' } });
  }
  for (const by of ['session', 'turn']) {
    const { status, body } = await get(`usage?by=${by}&${PERIOD}`, {});
    expect(status).toBe(200);
    expect(JSON.stringify(body)).not.toMatch(/~\/code|Add a test/);
  }
});

it.each([
  'usage?by=x',
  'usage?by=toString',
  'usage?zone=Mars/Base',
  'insights?since=5&until=5',
  'usage?since=1',
  'usage?limit=0',
  'insights?since=8639999999999999&until=8640000000000000',
  'usage?until=9999999999999999',
])('%s is rejected', async (path) => {
  expect(await get(path)).toMatchObject({ status: 400, body: { error: 'invalid-parameter' } });
});

it.each(['usage', 'insights'])(
  'the period of /api/%s for one session begins on the first day of that session',
  async (route) => {
    const [{ sessionId }] = (await get('sessions?prefix=shop')).body.sessions as unknown as [
      { sessionId: number },
    ];
    const { body } = await get(
      `${route}?sessionId=${sessionId}&until=${MONDAY + HOUR}&zone=Europe/Berlin`,
    );
    expect(body).toMatchObject({ since: SUNDAY });
  },
);

it('a folder counts once, also if some sessions have it with ~ and others with the whole path', async () => {
  const start = MONDAY + 100 * HOUR;
  const period = `since=${start}&until=${start + HOUR}`;
  const folders = [join('~', 'site'), join(homedir(), 'site'), `${homedir()}2`];
  await post(
    monitor.url,
    ndjson(
      folders.flatMap((cwd, index) =>
        session(`site${index}`, 'codex', start, [
          ['session.started', 'r', { cwd }],
          ['run.started', 'r'],
        ]),
      ),
    ),
  );
  const [short = '', , outside = ''] = folders;
  expect((await get(`usage?by=folder&${period}`)).body).toMatchObject({
    groups: 2,
    rows: [
      { key: short, turns: 2 },
      { key: outside, turns: 1 },
    ],
  });
  expect((await get(`usage?folder=${short}&${period}`)).body).toMatchObject({
    total: { turns: 2 },
  });
});
