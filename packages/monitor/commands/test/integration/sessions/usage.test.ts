import type { UsageReport } from '@aepkit/model/api';
import { buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import stringWidth from 'string-width';
import { expect, it } from 'vitest';

import { usageLines } from '../../../src/sessions/usage.js';
import { aepIn, startMonitor } from '../../support.js';

const sums = {
  inputTokens: 5_700_000,
  outputTokens: 10_000,
  cacheReadTokens: 5_300_000,
  cacheWriteTokens: 0,
  turns: 12,
  turnsWithoutTokens: 0,
  calls: 1410,
  cost: { usd: 8.1, estimatedUsd: 8.1, guessedUsd: 0, unpricedTokens: 0 },
};

it('usage keeps columns in line for Chinese names, emoji and combining accents', () => {
  const folders = [
    '~/shop',
    '代码审查',
    'レビュー担当のとても長い名前のフォルダーです',
    'cafe\u0301 👩‍👩‍👧',
    '\u001b[2J',
    null,
  ];
  const usage: UsageReport = {
    unpriced: [],
    guessed: [],
    since: 0,
    until: 1,
    by: 'folder',
    zone: 'UTC',
    total: sums,
    groups: folders.length,
    rows: folders.map((key) => ({ ...sums, key, models: [] })),
  };
  const table = usageLines(usage).slice(1, folders.length + 2);
  expect(
    new Set(table.map((line) => stringWidth(line.slice(0, line.indexOf('5.71M'))))),
  ).toHaveProperty('size', 1);
  expect(table[0]).toMatch(/^~\/shop +5\.71M +93% +12 +1,410 +\$8\.10$/);
  expect(table.join('')).not.toContain('\u001b');
});

it.each([
  ['session', '1281 · Fix the cart'],
  ['turn', '1281 turn 2 · Fix the cart'],
] as const)('usage by %s names the number and title of the session', (by, name) => {
  const row = { ...sums, models: [], key: 1281, name: 'Fix the cart', turn: 2, prompt: 'yes' };
  const period = { since: 0, until: 1, zone: 'UTC', unpriced: [], guessed: [] };
  const [, line] = usageLines({ ...period, by, total: sums, groups: 1, rows: [row] });
  expect(line?.split('  ')[0]).toBe(name);
});

it('usage keeps a cost that fills its column apart from the number of calls', () => {
  const cost = { ...sums.cost, usd: 1240.43, estimatedUsd: 1240.43, guessedUsd: 1240.43 };
  const period = { since: 0, until: 1, zone: 'UTC', unpriced: [], guessed: [] };
  const total = { ...sums, cost };
  const [, line] = usageLines({ ...period, by: 'agent', total, groups: 0, rows: [] });
  expect(line).toMatch(/ 1,410 ~\$1,240\.43/);
});

it('usage marks the cost of a new model as a guess, and names its stand-in', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await using monitor = await startMonitor(aep, { data: home.file('data') });
  const env = { AEP_URL: monitor.url, AEP_DATA: home.file('data') };
  const models = [{ model: 'gpt-9-mini', requests: 1, input: 100_000, output: 0 }];
  const time = new Date().toISOString();
  const usage = { type: 'x.codex.run.usage', session: 's1', seq: 0, run: 'r1', time } as const;
  await fetch(`${monitor.url}/events`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'aep-version': '0.1' },
    body: buildWire({ ...usage, data: { models }, capture: 'redacted' }).json,
  });

  expect((await aep.run(['usage'], { env })).stdout).toMatch(/~\$0\.08[^]*~ marks a new model/);
  expect((await aep.run(['usage', '--explain'], { env })).stdout).toContain(
    'gpt-9-mini is priced like gpt-5.4-mini',
  );
});

it('usage prints tokens and cost, and says what is an estimate and what is missing', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const monitor = await startMonitor(aep, { data: home.file('data') });
  const env = { AEP_URL: monitor.url, AEP_DATA: home.file('data') };
  expect((await aep.run(['usage'], { env })).stdout).toBe('No turns recorded in this period.\n');
  const models = [
    { model: 'gpt-5', requests: 1, input: 100_000, output: 1000 },
    { model: 'unheard-of', requests: 1, input: 5, output: 1 },
  ];
  const data = [{ cwd: '~/shop' }, {}, { models }];
  const events = ['session.started', 'run.started', 'x.codex.run.usage'].map(
    (type, seq) =>
      buildWire({
        seq,
        session: 's1',
        type,
        run: 'r1',
        data: data[seq],
        capture: 'redacted',
        time: new Date().toISOString(),
      }).json,
  );
  const headers = { 'content-type': 'application/x-ndjson', 'aep-version': '0.1' };
  expect(
    (
      await fetch(`${monitor.url}/events`, {
        method: 'POST',
        body: `${events.join('\n')}\n`,
        headers,
      })
    ).status,
  ).toBe(202);
  const { code, stdout } = await aep.run(['usage', '--by', 'model', '--since', '2d'], { env });
  expect([code, lines(stdout)]).toEqual([
    0,
    [
      expect.stringMatching(/^MODEL +TOKENS +CACHED +TURNS +CALLS +COST$/),
      expect.stringMatching(/^gpt-5 +101K +0% +1 +0 +\$0\.14$/),
      expect.stringMatching(/^unheard-of +6 +0% +1 +0 +–$/),
      expect.stringMatching(/^Total +101K +0% +1 +0 +\$0\.14\+$/),
      'A turn with several models counts in each of their rows, but only once in the total.',
      'Estimated at API prices; subscriptions are billed differently.',
      '6 tokens have no known price. To see which models used them, add --explain.',
    ],
  ]);
  // The shell replaces ~.
  expect(
    (await aep.run(['usage', '--by', 'folder', '--folder', home.file('shop')], { env })).stdout,
  ).toMatch(/^~\/shop +101K/m);
  expect((await aep.run(['usage', '--folder', home.file('blog')], { env })).stdout).toBe(
    'No turns recorded in this period.\n',
  );
  expect((await aep.run(['usage', '--explain'], { env })).stdout).toMatch(
    /\$0\.00 reported by agents, and \$0\.14 estimated[^]*^No price unheard-of: 6 tokens$/m,
  );
  expect(JSON.parse((await aep.run(['usage', '--json'], { env })).stdout)).toMatchObject({
    by: 'day',
    groups: 7,
    total: { turns: 1 },
  });
  // The capture level `full` stores the whole path of the same folder.
  const steps = [
    { type: 'session.started', data: { cwd: home.file('shop') } },
    { type: 'run.started' },
    { type: 'x.codex.run.usage', data: { models, cost: { total: 2.5, currency: 'USD' } } },
  ];
  const body = steps
    .map(
      (step, seq) =>
        buildWire({
          ...step,
          seq,
          session: 's2',
          run: 'r2',
          capture: 'full',
          time: new Date().toISOString(),
        }).json,
    )
    .join('\n');
  await fetch(`${monitor.url}/events`, { method: 'POST', body, headers });
  expect((await aep.run(['usage', '--folder', home.file('shop')], { env })).stdout).toMatch(
    /^Total +202K/m,
  );
  const shown = await Promise.all(
    ['s1', 's2'].map(
      async (id) =>
        /0 tool calls, (.*\$.*)/.exec((await aep.run(['show', id], { env })).stdout)?.[1],
    ),
  );
  expect(shown).toEqual(['$0.14+', '$2.50']);
  await monitor.close();
});
