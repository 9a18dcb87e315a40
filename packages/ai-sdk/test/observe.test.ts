import { generateText, registerTelemetry, streamText, type Tool, ToolLoopAgent } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { afterEach, describe, expect, expectTypeOf, it, vi } from 'vitest';

import { observe } from '../src/index.js';
import { call, ENTRIES, lastPrompt, mockModel, openSession, refunding, text } from './support.js';

afterEach(() => {
  globalThis.AI_SDK_TELEMETRY_INTEGRATIONS = undefined;
});

it('a traceparent is on every Event of the turn', async () => {
  const { session, events } = await openSession();
  const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
  const { settings } = refunding();
  await generateText({ ...settings, prompt: 'Go', ...observe({ session, traceparent }) });
  expect(new Set((await events()).map((event) => event.traceparent))).toEqual(
    new Set([traceparent]),
  );
});

describe.each(Object.entries(ENTRIES))('%s', (_, generate) => {
  it('a call is a turn with its tool calls and the tokens of each response', async () => {
    const { session, events } = await openSession();
    const { settings } = refunding(() => ({ at: new Date(0) }));
    expect(await generate({ ...settings, ...observe({ session }) })).toBe('Done');

    const tool = { name: 'refund', call_id: 'id-refund' };
    const tokens = { input: 100, output: 20, cache_read: 60, cache_write: 10 };
    const usage = { data: { models: [{ model: 'claude-sonnet-4-5', ...tokens }] } };
    expect(await events()).toMatchObject([
      { type: 'run.started', data: { prompt: 'Refund order 7' } },
      usage,
      { type: 'tool.requested', data: { tool, args: { order: 7 } } },
      { type: 'tool.completed', data: { tool, result: { at: '1970-01-01T00:00:00.000Z' } } },
      usage,
      { type: 'run.finished', data: { summary: 'Done', 'gen_ai.usage.input_tokens': 200 } },
    ]);
  });

  it('a tool that throws fails its call, and the turn goes on', async () => {
    const { session, events } = await openSession();
    const { settings } = refunding(() => Promise.reject(new RangeError('too late')));
    expect(await generate({ ...settings, ...observe({ session }) })).toBe('Done');
    expect(await events('tool.failed')).toHaveLength(1);
  });

  it('a tool that streams its result is reported with the last one', async () => {
    const { session, events } = await openSession();
    const { settings } = refunding(async function* () {
      yield 'working';
      yield await Promise.resolve('refunded');
    });
    await generate({ ...settings, ...observe({ session }) });
    expect(await events('tool.completed')).toMatchObject([{ data: { result: 'refunded' } }]);
  });

  it('calls that the SDK does not execute are reported too', async () => {
    const { session, events } = await openSession();
    const provider = { providerExecuted: true, dynamic: true };
    const model = mockModel(
      [
        call('refund', { order: 'seven' }),
        call('search', {}, provider),
        { type: 'tool-result', toolCallId: 'id-search', toolName: 'search', result: 'found' },
        call('purge', { order: 1 }),
      ],
      [text('Done')],
    );
    const { refund } = refunding().settings.tools;
    const toolApproval = { purge: 'denied' } as never;
    await generate({
      model,
      tools: { refund, purge: refund },
      toolApproval,
      ...observe({ session }),
    });
    const ends = (await events('tool.')).filter(({ type }) => type !== 'tool.requested');
    expect(ends.map(({ subject, type }) => `${subject} ${type}`).sort()).toEqual([
      'purge tool.denied',
      'refund tool.failed',
      'search tool.completed',
    ]);
  });

  it('a call id that the provider uses again is a new call', async () => {
    const { session, types } = await openSession();
    const again = [call('refund', { order: 7 })];
    const model = mockModel(again, again, [text('Done')]);
    await generate({ ...refunding().settings, model, ...observe({ session }) });
    expect(await types('tool.completed')).toHaveLength(2);
  });

  it.each([0, 1])('an error of the model after %i steps fails the turn', async (steps) => {
    const { session, types } = await openSession();
    const error = new Error('overloaded');
    const model = steps === 0 ? mockModel(error) : mockModel([call('refund', { order: 7 })], error);
    const result = generate({ ...refunding().settings, model, ...observe({ session }) });
    await expect(result).rejects.toBe(error);
    await expect.poll(() => types('run.')).toEqual(['run.started', 'run.failed']);
    expect(await types('x.aepkit.run.usage')).toHaveLength(steps);
  });

  it('an abort cancels the turn', async () => {
    const { session, types } = await openSession();
    const controller = new AbortController();
    const { settings } = refunding(() => controller.abort());
    const result = generate({
      ...settings,
      abortSignal: controller.signal,
      ...observe({ session }),
    });
    await expect(result).rejects.toThrow();
    await expect.poll(() => types('run.')).toEqual(['run.started', 'run.cancelled']);
  });

  it('a stop ends the call before the next model request', async () => {
    const { session, command, events } = await openSession();
    const { settings } = refunding(() => command('cancel', { data: { scope: 'session' } }));
    const result = generate({ ...settings, ...observe({ session }) });
    await expect(result).rejects.toMatchObject({ name: 'AbortError' });
    await expect.poll(() => events('run.cancelled')).toMatchObject([{ data: { by: 'control' } }]);
    expect(lastPrompt(settings.model)).not.toContain('tool-result');
  });

  it('a pause holds the next model request until a resume', async () => {
    const { session, command, events } = await openSession();
    const { settings } = refunding(() => command('pause'));
    const result = generate({ ...settings, ...observe({ session }) });
    await expect.poll(async () => (await events('progress.')).at(-1)?.data?.phase).toBe('paused');
    expect(lastPrompt(settings.model)).not.toContain('tool-result');
    await command('resume');
    expect(await result).toBe('Done');
  });

  it('a tool in ask runs once a person allows it', async () => {
    const { session, asked, answer, events, types } = await openSession();
    const { spy, settings } = refunding();
    const result = generate({ ...settings, ...observe({ session, ask: ['refund'] }) });
    await asked();
    expect(spy).not.toHaveBeenCalled();
    await answer({ option: 'allow' });

    expect(await result).toBe('Done');
    expect(spy).toHaveBeenCalledOnce();
    expect(await types('tool.')).toEqual(['tool.requested', 'tool.completed']);
    expect((await events('attention.requested'))[0]?.data?.prompt).toContain('"order": 7');
  });

  it('a denied tool never runs, and the model learns why', async () => {
    const { session, answer, types } = await openSession();
    const { spy, settings } = refunding();
    const result = generate({ ...settings, ...observe({ session, ask: true }) });
    await answer({ option: 'deny', text: 'already refunded' });

    expect(await result).toBe('Done');
    expect(spy).not.toHaveBeenCalled();
    expect(lastPrompt(settings.model)).toContain('already refunded');
    expect(await types('tool.')).toEqual(['tool.requested', 'tool.failed']);
  });

  it('a misspelled name in ask fails the call before the tool can run', async () => {
    const { session } = await openSession();
    const { spy, settings } = refunding();
    const result = generate({ ...settings, ...observe({ session, ask: ['refnud'] }) });
    await expect(result).rejects.toThrow('ask names "refnud", but the tools are: refund');
    expect(spy).not.toHaveBeenCalled();
  });

  it('an abort withdraws a question that has the same signal', async () => {
    const { session, asked, types } = await openSession();
    const controller = new AbortController();
    const { signal } = controller;
    const { spy, settings } = refunding();
    const ask = () => ({ signal });
    const result = generate({ ...settings, abortSignal: signal, ...observe({ session, ask }) });
    await asked();
    controller.abort();
    await expect(result).rejects.toThrow();
    await expect.poll(() => types('run.')).toEqual(['run.started', 'run.cancelled']);
    expect([spy.mock.calls, session.openRequests]).toEqual([[], []]);
  });
});

it.each([
  ['a function of ask', { ask: () => 'Refund it?' }, {}, 'Refund it?'],
  ['needsApproval', { ask: [] }, { needsApproval: true }, 'Permission requested: refund'],
  [
    'a function of needsApproval',
    { ask: () => false },
    { needsApproval: ({ order }: { order: number }) => order === 7 },
    'Permission requested: refund',
  ],
])('%s can require approval', async (_, options, more, prompt) => {
  const { session, answer, events } = await openSession();
  const { settings } = refunding(undefined, more);
  const result = generateText({ prompt: 'Go', ...settings, ...observe({ session, ...options }) });
  await answer({ option: 'allow' });
  expect((await result).toolResults).toMatchObject([{ output: 'refunded' }]);
  expect((await events('attention.requested'))[0]?.data?.prompt).toContain(prompt);
});

it('tools that ask leaves out run unasked', async () => {
  const { session, types } = await openSession();
  const { spy, settings } = refunding();
  await generateText({ prompt: 'Go', ...settings, ...observe({ session, ask: [] }) });
  expect([spy.mock.calls.length, await types('attention.')]).toEqual([1, []]);
});

it('ask: false asks nobody', async () => {
  const { session, types } = await openSession();
  const { spy, settings } = refunding();
  await generateText({ prompt: 'Go', ...settings, ...observe({ session, ask: false }) });
  expect([spy.mock.calls.length, await types('attention.')]).toEqual([1, []]);
});

it.each(['refnud', new Set(['refund']), null])('ask: %o fails the call', async (ask) => {
  const { session } = await openSession();
  const { spy, settings } = refunding();
  const result = generateText({ prompt: 'Go', ...settings, ...observe({ session, ask } as never) });
  await expect(result).rejects.toThrow('ask must be a list of tool names');
  expect(spy).not.toHaveBeenCalled();
});

it('the type of the tools types the names and inputs in ask', () => {
  type Tools = Record<'refund', Tool<{ amount: number }>> & Record<'lookup', Tool<{ id: string }>>;
  observe<Tools>({
    agent: 'support',
    ask: ({ toolName, input }) => toolName === 'refund' && input.amount > 100,
  });
  // @ts-expect-error No tool has this name.
  expectTypeOf(observe<Tools>).toBeCallableWith({ agent: 'support', ask: ['refnud'] });
});

it('a call is still asked about if prepareStep replaces the messages', async () => {
  const { session, answer } = await openSession();
  const result = generateText({
    prompt: 'Go',
    prepareStep: ({ messages }) => ({ messages: messages.slice(-5) }),
    ...refunding().settings,
    ...observe({ session, ask: true }),
  });
  await answer({ option: 'allow' });
  expect((await result).toolResults).toMatchObject([{ output: 'refunded' }]);
});

it('concurrent calls of one agent each ask in their own turn', async () => {
  const { session, asked, command, events } = await openSession();
  const agent = new ToolLoopAgent({ ...refunding().settings, ...observe({ session, ask: true }) });
  const results = [agent.generate({ prompt: 'One' }), agent.generate({ prompt: 'Two' })];
  await asked(2);
  for (const subject of session.openRequests) {
    await command('attention.respond', { subject, data: { answer: { option: 'allow' } } });
  }
  await Promise.all(results);
  for (const type of ['attention.requested', 'tool.completed', 'run.finished']) {
    expect(new Set((await events(type)).map(({ run }) => run)).size).toBe(2);
  }
});

it('an abort of a stream withdraws its question', async () => {
  const { session, asked } = await openSession();
  const controller = new AbortController();
  const settings = { ...refunding().settings, ...observe({ session, ask: true }) };
  const result = ENTRIES.streamText!({ ...settings, abortSignal: controller.signal });
  await asked();
  controller.abort();
  await expect(result).rejects.toThrow();
  expect(session.openRequests).toEqual([]);
});

it.each([
  ['ends there', []],
  [
    'goes on',
    [
      {
        type: 'finish',
        finishReason: { unified: 'stop' },
        usage: { inputTokens: {}, outputTokens: {} },
      },
    ],
  ],
])('an error fails the turn if its stream %s', async (_, rest) => {
  const { session, events } = await openSession();
  const stream = ReadableStream.from([
    { type: 'error', error: new Error('overloaded') },
    ...rest,
  ] as never[]);
  const model = new MockLanguageModelV4({ doStream: { stream } });
  const onError = () => undefined;
  await streamText({ model, prompt: 'Go', onError, ...observe({ session }) }).consumeStream();
  expect(await events('run.failed')).toHaveLength(1);
});

it('integrations that are registered globally keep working', async () => {
  const { session } = await openSession();
  const onEnd = vi.fn();
  registerTelemetry({ onEnd });
  await generateText({ model: mockModel([text('Hi')]), prompt: 'Go', ...observe({ session }) });
  expect(onEnd).toHaveBeenCalledOnce();
});

it('an invalid option fails the call, instead of hiding it', async () => {
  const result = generateText({ model: mockModel(), prompt: 'Go', ...observe({ agent: '' }) });
  await expect(result).rejects.toMatchObject({ code: 'invalid-identifier' });
});
