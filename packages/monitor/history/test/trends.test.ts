import { expect, it } from 'vitest';

import type { TurnUsage } from '../src/index.js';
import { at, testStore } from './support.js';

const START = Date.UTC(2026, 0, 1);
const ALL_TIME = { since: 0, until: Date.UTC(2100) };

/** Events of a session, a minute after each other. */
function session(
  name: string,
  cwd: string,
  events: readonly (readonly [type: string, run: string, data?: object])[],
) {
  const started = ['session.started', undefined, { cwd }] as const;
  return [started, ...events].map(([type, run, data], seq) =>
    at(seq, {
      session: name,
      source: `aep://h/${name}`,
      agent: name === 'other' ? 'codex' : 'claude-code',
      id: `${name}${seq}`,
      type,
      run,
      data,
      capture: 'redacted',
      time: new Date(START + seq * 60_000).toISOString(),
    }),
  );
}

function answer(model: string, input: number, output = 0): object {
  return { models: [{ model, requests: 1, input, output, cache_read: 1 }] };
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  return await Array.fromAsync(items);
}

it('the history adds up tokens by turn and model, with long requests apart from short ones', async () => {
  await using store = await testStore();
  await store.history.append([
    ...session('shop', '~/shop', [
      ['run.started', 'r1'],
      ['tool.requested', 'r1', { tool: { name: 'Bash' } }],
      ['x.a.run.usage', 'r1', answer('big', 10, 1)],
      ['x.a.run.usage', 'r1', answer('big', 20, 2)],
      ['x.a.run.usage', 'r1', answer('small', 5)],
      ['x.a.run.usage', 'r1', answer('big', 250_000)],
      ['run.finished', 'r1'],
      ['run.started', 'r2'],
    ]),
    ...session('other', '~/blog', [
      ['run.started', 'r3'],
      ['x.a.run.usage', 'r3', { ...answer('big', 7), cost: { total: 0.5, currency: 'USD' } }],
    ]),
  ]);
  await store.history.caughtUp();
  const usage = await all(store.history.usage(ALL_TIME));
  const brief = ({
    sessionId,
    turn,
    calls,
    model,
    requests,
    inputTokens,
    cost,
  }: TurnUsage): unknown[] => [sessionId, turn, calls, model, requests, inputTokens, cost];
  expect(usage.map(brief)).toEqual(
    expect.arrayContaining([
      [1, 1, 1, 'big', 2, 30, null],
      [1, 1, 1, 'big', 1, 250_000, null],
      [1, 1, 1, 'small', 1, 5, null],
      [1, 2, 0, null, null, 0, null],
      [2, 1, 0, 'big', 1, 7, 0.5],
    ]),
  );
  expect(usage).toHaveLength(5);
  expect(usage.find(({ requests }) => requests === 2)).toMatchObject({
    agent: 'claude-code',
    folder: '~/shop',
    project: '~/shop',
    branch: null,
    time: START + 180_000,
    outputTokens: 3,
    cacheReadTokens: 2,
  });
  expect((await all(store.history.usage({ ...ALL_TIME, sessionIds: [2, 99] }))).map(brief)).toEqual(
    [[2, 1, 0, 'big', 1, 7, 0.5]],
  );
  expect(await all(store.history.usage({ ...ALL_TIME, sessionIds: [] }))).toEqual([]);
  expect(
    (await all(store.history.usage({ since: START + 300_000, until: START + 360_000 }))).map(brief),
  ).toEqual([[1, 1, 1, 'small', 1, 5, null]]);
});

it('tokens of an unknown number of requests do not make a short request look long', async () => {
  await using store = await testStore();
  const unknown = { models: [{ model: 'big', input: 150_000, output: 0 }] };
  await store.history.append(
    session('shop', '~/shop', [
      ['run.started', 'r'],
      ['x.a.run.usage', 'r', answer('big', 150_000)],
      ['x.a.run.usage', 'r', unknown],
    ]),
  );
  await store.history.caughtUp();
  expect((await all(store.history.usage(ALL_TIME))).map(({ inputTokens }) => inputTokens)).toEqual([
    150_000, 150_000,
  ]);
});

it('the history finds the commands and failures of a period', async () => {
  await using store = await testStore();
  const call = (name: string, args?: object) => ({ tool: { name }, args_redacted: args });
  const error = { message: 'Exit code 2\nfatal: no remote' };
  await store.history.append(
    session('shop', '~/shop', [
      ['run.started', 'r1'],
      ['x.a.run.usage', 'r1', answer('big', 1000)],
      ['tool.completed', 'r1', { ...call('Bash', { command: 'make -j all' }), duration_ms: 5 }],
      ['tool.completed', 'r1', call('Read', { file_path: 'a.ts' })],
      ['tool.failed', 'r1', { ...call('Bash', { command: 'git push -f' }), error }],
      ['tool.completed', 'r1', call('Bash')],
      ['run.started', 'r2'],
      ['x.a.run.usage', 'r2', answer('big', 1200)],
    ]),
  );
  await store.history.caughtUp();

  expect(await all(store.history.notableCalls(ALL_TIME))).toMatchObject([
    { command: 'make all', text: null, hasInput: 1, outcome: 'completed', folder: '~/shop' },
    { command: 'git push', text: 'git push -f', errorLine: 'fatal: no remote', exitCode: 2 },
    { tool: 'Bash', command: null, hasInput: 0, startedAt: START + 6 * 60_000 },
  ]);
  const minute = { since: START + 5 * 60_000, until: START + 6 * 60_000 };
  expect(await all(store.history.notableCalls(minute))).toMatchObject([{ command: 'git push' }]);
});
