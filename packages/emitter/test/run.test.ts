import { tick } from '@aepkit/testkit';
import { afterEach, expect, expectTypeOf, it, vi } from 'vitest';

import { agent } from './command-target.js';
import { faults } from './support.js';

afterEach(() => {
  vi.useRealTimers();
});

it('a run pairs the Events of its calls, times them, and returns their results', async () => {
  const { session, sent, issues } = await agent();
  vi.useFakeTimers({ toFake: ['performance'] });
  const result = await session.run('Add them', async (run) => {
    const sum = await run.tool('add', { a: 1, b: 2 }, ({ a, b }) => {
      vi.advanceTimersByTime(250);
      return Promise.resolve({ sum: a + b });
    });
    expectTypeOf(sum).toEqualTypeOf<{ sum: number }>();
    return `It is ${sum.sum}`;
  });

  const events = await sent();
  const { run, id, data } = events[1]!;
  expect(result).toBe('It is 3');
  expect(events).toMatchObject([
    { type: 'run.started', run, data: { trigger: 'user', prompt: 'Add them' } },
    { type: 'tool.requested', subject: 'add', data: { args: { a: 1, b: 2 } } },
    { run, cause: id, data: { tool: data?.tool, result: { sum: 3 }, duration_ms: 250 } },
    { type: 'run.finished', run, data: { summary: 'It is 3', duration_ms: 250 } },
  ]);
  expect([faults(events), issues]).toEqual([[], []]);
});

it('a failure is recorded for the call and the run, and rethrown as it is', async () => {
  const { session, sent } = await agent();
  const failure = new RangeError('out of stock');
  const order = () => {
    throw failure;
  };
  await expect(session.run({}, (run) => run.tool('order', 7, order))).rejects.toBe(failure);
  const error = { type: 'RangeError', message: 'out of stock' };
  expect((await sent()).slice(1)).toMatchObject([
    { data: { args: { input: 7 } } },
    { type: 'tool.failed', data: { error } },
    { type: 'run.failed', data: { error } },
  ]);
});

const TRACEPARENT = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;

it('a traceparent is on the Events of its run and calls, and of no other run [E-025]', async () => {
  const { session, sent } = await agent();
  const other = session.startRun();
  await session.run({ traceparent: TRACEPARENT }, (run) => run.tool('A', {}, () => 1));
  other.finish();
  const traced = Array.from({ length: 4 }, () => TRACEPARENT);
  expect((await sent()).map((event) => event.traceparent)).toEqual([
    undefined,
    ...traced,
    undefined,
  ]);
});

it.each([
  [TRACEPARENT.toUpperCase(), 1],
  [`${TRACEPARENT}\n`, 1],
  [[TRACEPARENT], 1],
  [null, 0],
])('a run is reported without the traceparent %j', async (traceparent, count) => {
  const { session, sent, issues } = await agent();
  await session.run({ traceparent: traceparent as string }, () => 'done');
  expect((await sent()).map((event) => event.traceparent)).toEqual([undefined, undefined]);
  expect(issues).toHaveLength(count);
});

it.each(['metadata', 'full'] as const)("a subagent's calls name it at %s", async (ceiling) => {
  const { session, sent, issues } = await agent({ ceiling });
  const run = session.startRun();
  const report = await run.subagent('billing', 'Check order 7', async (subagent) => {
    await subagent.tool('find', {}, () => 1);
    subagent.startTool('read', {}).complete();
    run.startTool('own', {});
    return 'It is paid';
  });

  const events = (await sent()).slice(1);
  const id = events[1]?.subject;
  const call = { data: { subagent: id } };
  const delegation = { subject: id, run: run.id, data: { agent_type: 'billing' } };
  expect(report).toBe('It is paid');
  expect(events).toMatchObject([
    { type: 'tool.requested', data: { tool: { name: 'Agent', call_id: id } } },
    { type: 'delegation.subagent.started', ...delegation },
    ...[call, call, call, call],
    { subject: 'own' },
    { type: 'delegation.subagent.stopped', ...delegation },
    { type: 'tool.completed', subject: 'Agent' },
  ]);
  expect(events[6]?.data).not.toHaveProperty('subagent');
  expect(JSON.stringify(events).includes('Check order 7')).toBe(ceiling === 'full');
  expect([faults(await sent()), issues]).toEqual([[], []]);
});

it('a subagent that throws is stopped, and its call fails', async () => {
  const { session, sent } = await agent();
  const failure = new Error('no budget');
  const subagent = session.startRun().subagent('billing', 'Check', () => Promise.reject(failure));
  await expect(subagent).rejects.toBe(failure);
  expect((await sent()).slice(-2)).toMatchObject([
    { type: 'delegation.subagent.stopped' },
    { type: 'tool.failed', data: { error: { message: 'no budget' } } },
  ]);
});

it('calls that reuse an id each get their own end', async () => {
  const { session, sent, issues } = await agent();
  const run = session.startRun();
  const call = () => run.tool('A', {}, () => 1, { callId: 'call_0' });
  await Promise.all([call(), call()]);
  await call();
  const ids = (await sent('tool.completed')).map(({ data }) => JSON.stringify(data?.tool));
  expect([new Set(ids).size, issues]).toEqual([3, []]);
  expect(ids[0]).toContain('call_0');
});

it.each(['an invalid name', 'an ended session', 'a closed emitter'])(
  'a tool runs despite %s',
  async (problem) => {
    const { session, emitter, issues } = await agent();
    if (problem === 'an ended session') session.end();
    if (problem === 'a closed emitter') await emitter.close();
    const name = (problem === 'an invalid name' ? 5 : 'A') as string;
    expect(await session.run('Go', (run) => run.tool(name, {}, () => 'done'))).toBe('done');
    expect(issues.length > 0).toBe(problem !== 'an ended session');
  },
);

it('usage is reported per response, and in total at the end of the run', async () => {
  const { session, sent, issues } = await agent({ ceiling: 'metadata' });
  await session.run('Go', (run) => {
    run.usage({ model: 'm', inputTokens: 100, outputTokens: 5, cacheReadTokens: 80, costUsd: 1 });
    run.usage({ model: 'm', inputTokens: Number.NaN });
    run.usage({ model: 'n', inputTokens: 10, costUsd: 0.5 });
  });
  const [, first, second, end] = await sent();
  expect(first).toMatchObject({
    type: 'x.aepkit.run.usage',
    data: { models: [{ model: 'm', input: 100, output: 5, cache_read: 80 }], cost: { total: 1 } },
  });
  expect(end?.data).toMatchObject({
    'gen_ai.usage.input_tokens': 110,
    cost: { currency: 'USD', total: 1.5 },
  });
  // One response's output is unknown, and so is the total.
  expect(JSON.stringify([second?.data, end?.data])).not.toContain('output');
  expect(issues).toMatchObject([{ error: { path: '$.inputTokens' } }]);
});

it('a run states no total cost if that of one response is unknown', async () => {
  const { session, sent } = await agent();
  await session.run('Go', (run) => {
    run.usage({ inputTokens: 1, costUsd: 1 });
    run.usage({ inputTokens: 1 });
  });
  expect((await sent('run.finished'))[0]?.data).not.toHaveProperty('cost');
});

it('ask shows all arguments, and runs the tool only once it is allowed', async () => {
  const { session, answer, sent } = await agent();
  const execute = vi.fn(() => 'gone');
  const args = { ids: new Set([1n]), before: new Date(0) };
  const result = session.startRun().tool('purge', args, execute, { ask: true });
  await tick();
  expect(execute).not.toHaveBeenCalled();
  await answer({ option: 'allow' });

  expect(await result).toBe('gone');
  const [, call, question] = await sent();
  expect(question).toMatchObject({ subject: 'purge', cause: call?.id, run: call?.run });
  expect((question?.data?.prompt as string).replace(/\s+/g, ' ')).toBe(
    'Permission requested: purge { "ids": [ "1" ], "before": "1970-01-01T00:00:00.000Z" }',
  );
});

it('a denied call rejects with the reason, and its tool never runs', async () => {
  const { session, answer, sent } = await agent();
  const execute = vi.fn();
  const result = session.startRun().tool('purge', {}, execute, { ask: 'Purge?' });
  const error = result.catch((error: unknown) => error);
  await answer({ option: 'deny', text: 'not today' });

  expect(await error).toMatchObject({
    code: 'denied',
    message: 'the user denied purge: not today',
  });
  expect(execute).not.toHaveBeenCalled();
  expect((await sent('tool.')).map(({ type }) => type)).toEqual(['tool.requested', 'tool.failed']);
  expect(faults(await sent())).toEqual([]);
});

const cycle: unknown[] = [];
cycle.push(cycle);

it.each([
  ['nobody answers in time', {}, {}, { timeoutMs: 1 }, 'denied'],
  ['the question is withdrawn', {}, {}, { signal: AbortSignal.abort() }, 'denied'],
  ['no answer can arrive', { accepts: [] }, {}, true, 'cannot-ask'],
  ['the arguments have a cycle', {}, cycle, true, 'cannot-ask'],
  ['the arguments have an iterator', {}, [[1].values()], true, 'cannot-ask'],
  ['the arguments are too large to show', {}, 'x'.repeat(2 ** 20), true, 'too-large'],
])('a call is denied if %s', async (_, options, args, ask, code) => {
  const { session, sent } = await agent(options);
  const execute = vi.fn();
  await expect(session.startRun().tool('A', args, execute, { ask })).rejects.toMatchObject({
    code,
  });
  expect(execute).not.toHaveBeenCalled();
  expect((await sent('tool.')).at(-1)).toMatchObject({ type: 'tool.denied' });
});

it('a pause holds the next call, and a stop then cancels the run without it', async () => {
  const { session, send, sent } = await agent();
  const execute = vi.fn();
  await send('pause');
  const error = session.run('Go', (run) => run.tool('A', {}, execute)).catch((e: unknown) => e);
  const [started] = await sent('run.');
  await send('cancel', { run: started?.run, data: { scope: 'run' } });

  expect(await error).toMatchObject({ name: 'AbortError' });
  expect(execute).not.toHaveBeenCalled();
  expect((await sent('run.'))[1]).toMatchObject({ cause: 'c2', data: { by: 'control' } });
  expect(await session.run('Again', (run) => run.tool('A', {}, () => 1))).toBe(1);
});

it('a stop aborts the signal of a running tool, and dismisses a waiting one', async () => {
  const { session, send } = await agent();
  const run = session.startRun();
  const running = run.tool('A', {}, (_, { signal }) => signal);
  const waiting = run.tool('B', {}, () => 1, { ask: true }).catch((error: unknown) => error);
  await tick();
  await send('cancel', { data: { scope: 'session' } });
  expect((await running).aborted).toBe(true);
  expect(await waiting).toBe(run.signal.reason);
});
