import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';

import { OWNER } from '@aepkit/access';
import type { OftenAllowed } from '@aepkit/api';
import { type Caller, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import type { History } from '@aepkit/history';
import { apiPlugin } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';
import { describe, expect, it, onTestFinished } from 'vitest';

import { rulesPlugin } from '../../src/approvals/rules.js';
import { fakeSessions, freshHome } from '../fakes.js';

const SESSIONS = [
  {
    sessionId: 1,
    agent: 'claude-code',
    sender: OWNER,
    activity: { folder: '/code/tax', project: '/code/shop' },
  },
  { sessionId: 2, agent: 'claude-code', sender: OWNER, activity: { folder: '/code/blog' } },
  { sessionId: 3, agent: 'codex', sender: OWNER },
  { sessionId: 4, agent: 'claude-code', sender: 'laptop' },
  { sessionId: 5, agent: 'own-agent', sender: OWNER },
];

/** How a permission prompt was settled: in aepkit, or in the terminal with the end of its call. */
const SETTLED = {
  allow: { answer: 'allow' },
  always: { answer: 'always-allow' },
  deny: { answer: 'deny' },
  esc: { outcome: 'dismissed' },
  expired: { outcome: 'expired', answer: 'allow' },
  unknown: { call: null },
  running: { ends: 'running' },
  completed: { ends: 'completed' },
  failed: { ends: 'failed' },
  denied: { ends: 'denied' },
};
const THRICE = ['allow', 'allow', 'allow'] as const;

interface Query {
  since?: number;
  senders?: string[];
  outcomes: string[];
  order?: string;
  after: number;
}

async function start() {
  const home = await freshHome();
  const requests: { sessionId: number; askedAt: number; outcome: string; ends?: string }[] = [];
  const rows = (table: string, { since = 0, senders, outcomes, order, after }: Query) => {
    if (table === 'calls') return [{ outcome: requests[after]?.ends }];
    const found = requests.filter(
      ({ sessionId, askedAt, outcome }) =>
        askedAt >= since &&
        outcomes.includes(outcome) &&
        (senders?.includes(SESSIONS[sessionId - 1]?.sender ?? OWNER) ?? true),
    );
    return order === 'descending' ? found.toReversed() : found;
  };
  const history = { sessions: fakeSessions(() => SESSIONS), rows } as unknown as History;
  const endpoint = await startPlugins([apiPlugin, fakeService(HISTORY, history), rulesPlugin]);
  onTestFinished(() => endpoint.close());

  return {
    home,
    endpoint,
    ask(text: string | null, answers: readonly (keyof typeof SETTLED)[], members: object = {}) {
      for (const answer of answers) {
        const call = requests.length + 1;
        const request = { sessionId: 1, kind: 'permission', tool: 'Bash', text, call };
        const settled = { askedAt: 1000, settledAt: 1100, outcome: 'answered', answer: null };
        requests.push({ ...request, ...settled, ...SETTLED[answer], ...members });
      }
    },
    list: async (query = '', as?: Caller) =>
      (await endpoint.call<{ rows: OftenAllowed[] }>(`GET /api/allowed${query}`, { as })).body.rows,
    allow: (command: string, agent = 'claude-code') =>
      endpoint.call(`POST /api/rules/${agent}`, { body: { command } }),
  };
}

describe('what you keep allowing', () => {
  it.for([
    [['allow', 'completed', 'failed'], 3],
    [[...THRICE, 'unknown', 'running', 'expired'], 3],
    [['always', ...THRICE], 4],
    [['allow', 'allow'], undefined],
    [['allow', 'allow', 'unknown', 'running', 'expired'], undefined],
    [['deny', ...THRICE], undefined],
    [['denied', ...THRICE], undefined],
    [['esc', ...THRICE], undefined],
    [[...THRICE, 'always'], undefined],
  ] as const)('the answers %j count %s times', async ([answers, times]) => {
    const { ask, list } = await start();
    ask('npm test', answers);
    expect(await list()).toMatchObject(
      times === undefined ? [] : [{ times, waitedMs: times * 100 }],
    );
  });

  it.for([
    { sessionId: 3 },
    { sessionId: 4 },
    { sessionId: 99 },
    { tool: 'Read' },
    { text: 'npm test ' },
    { kind: 'question' },
  ])('a prompt with %j does not count as the same', async (members) => {
    const { ask, list } = await start();
    ask('npm test', ['allow', 'allow']);
    ask('npm test', ['allow'], members);
    expect(await list()).toEqual([]);
  });

  it.for([{ text: null }, { tool: null }, { sessionId: 4 }, { sessionId: 99 }])(
    'prompts with %j are never listed',
    async (members) => {
      const { ask, list } = await start();
      ask('npm test', THRICE, members);
      expect(await list()).toEqual([]);
    },
  );

  it('prompts count across sessions, unless a filter leaves them out', async () => {
    const { ask, list } = await start();
    ask('make', THRICE);
    ask('make', ['allow'], { sessionId: 2, askedAt: 500 });
    const count = async (query: string) => (await list(query))[0]?.times;
    expect(await count('?agent=claude-code')).toBe(4);
    expect(await count('?agent=codex')).toBeUndefined();
    expect(await count('?folder=/code/shop&folder=/other')).toBe(3);
    expect(await count('?since=900')).toBe(3);
  });

  it('the list has the ten longest waits, without those that have a rule by now', async () => {
    const { ask, list, allow } = await start();
    for (let n = 0; n < 12; n += 1) ask(`make ${n}`, THRICE, { settledAt: 1000 + n });
    await allow('make 10');
    const texts = (await list()).map(({ text }) => text);
    expect(texts).toEqual([11, 9, 8, 7, 6, 5, 4, 3, 2, 1].map((n) => `make ${n}`));
  });

  it('a rule is offered only for a plain shell command of a known agent', async () => {
    const { ask, list } = await start();
    ask('make', THRICE);
    ask('make && make install', THRICE);
    ask('notes.txt', THRICE, { tool: 'Read' });
    ask('make', THRICE, { sessionId: 5 });
    const rules = (await list()).map(({ offer }) => offer?.rule ?? offer);
    expect(rules).toEqual([null, null, null, 'Bash(make)']);
  });

  it.for<Caller>(['anonymous', { scopes: ['observe'], ownSessions: true }])(
    '%j gets an empty list',
    async (as) => {
      const { ask, list } = await start();
      ask('make', THRICE);
      expect(await list('', as)).toEqual([]);
    },
  );
});

describe('adding a rule', () => {
  it('the preview shows the rule, and writes nothing', async () => {
    const { home, endpoint } = await start();
    expect((await endpoint.call('GET /api/rules/claude-code?command=npm%20test')).body).toEqual({
      file: home.file('.claude', 'settings.json'),
      diff: expect.stringContaining('Bash(npm test)'),
    });
    expect(await readdir(home.path)).toEqual([]);
  });

  it('a rule goes into the settings of the named agent, beside what they had', async () => {
    const { home, allow } = await start();
    const file = home.file('.claude', 'settings.json');
    await mkdir(home.file('.claude'));
    await writeFile(file, '{ "permissions": { "deny": ["WebFetch"] } }');
    expect((await allow('npm test')).body).toEqual({ file });
    await allow('cargo test', 'codex');
    expect(JSON.parse(await readFile(file, 'utf8'))).toEqual({
      permissions: { deny: ['WebFetch'], allow: ['Bash(npm test)'] },
    });
  });

  it.for([
    ['npm *', 'claude-code'],
    ['aep respond', 'claude-code'],
    ['make', 'pi'],
    ['make', 'other'],
  ] as const)('no rule is written for %j and %s', async ([command, agent]) => {
    const { home, allow } = await start();
    expect((await allow(command, agent)).status).toBe(409);
    expect(await readdir(home.path)).toEqual([]);
  });
});
