import { tick } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { generateText, streamText, tool, ToolLoopAgent } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { observe } from '../src/index.js';
import {
  call,
  errorOf,
  FUNCTIONS,
  inputSchema,
  mockModel,
  openSession,
  refunding,
  requestsOf,
  text,
  until,
} from './support.js';

afterEach(() => {
  vi.useRealTimers();
});

const never = () => new Promise<never>(() => undefined);
const ABORTED = { name: 'AbortError' };

/** A model whose answer stalls after its first word. */
function stalling() {
  const cancel = vi.fn();
  const stream = new ReadableStream({
    start(controller) {
      controller.enqueue({ type: 'text-start', id: 't' });
      controller.enqueue({ type: 'text-delta', id: 't', delta: 'One' });
    },
    cancel,
  });
  return { cancel, stream, model: new MockLanguageModelV4({ doStream: { stream } }) };
}

/** A model that calls `refund` twice in one response. */
const twoRefunds = () =>
  mockModel(
    [1, 2].map((order) => call('refund', { order }, { toolCallId: `call-${order}` })),
    [text('Done')],
  );

type App = Awaited<ReturnType<typeof openSession>> & { readonly controller: AbortController };

/** Everything that ends a turn early, and the end that it leads to. */
const ENDINGS: [string, (app: App) => unknown, object][] = [
  ['a stop', async (app) => app.stop(await app.find('run.started')), { data: { by: 'control' } }],
  [
    'a stop of the session',
    (app) => app.command('cancel', { data: { scope: 'session' } }),
    { data: { by: 'control' } },
  ],
  ["the app's abort", (app) => app.controller.abort('bye'), { data: { by: 'user' } }],
  ['the end of the session', (app) => app.session.end(), { data: { by: 'shutdown' } }],
  ['closing the emitter', (app) => app.emitter.close(), { data: { by: 'shutdown' } }],
];

describe.each(FUNCTIONS)('%s', (_, generate) => {
  describe.each(ENDINGS)('%s', (_, end, cancelled) => {
    async function open() {
      const app = { ...(await openSession()), controller: new AbortController() };
      const options = { session: app.session, abortSignal: app.controller.signal };
      return { app, options };
    }

    it('closes the request, and drops a call that was already allowed', async () => {
      const { app, options } = await open();
      const { spy, settings } = refunding();
      const model = twoRefunds();
      const error = errorOf(
        generate({ ...settings, model, ...observe({ ...options, ask: true }) }),
      );
      await app.answer({ option: 'allow' });
      await app.asked();
      await end(app);

      expect(app.session.openRequests).toEqual([]);
      expect(await error).toBeDefined();
      expect([spy.mock.calls, requestsOf(model).length, app.warnings]).toEqual([[], 1, []]);
      expect(await app.events('run.')).toMatchObject([{}, { type: 'run.cancelled', ...cancelled }]);
      expect((await app.types('tool.')).slice(2)).toEqual(['tool.denied', 'tool.failed']);
    });

    it("doesn't wait for a model that hasn't responded", async () => {
      const { app, options } = await open();
      const model = new MockLanguageModelV4({ doGenerate: never, doStream: never });
      const error = errorOf(generate({ model, ...observe(options) }));
      await until(() => requestsOf(model).length);
      await end(app);
      expect(await error).toBeDefined();
      expect(await app.events('run.')).toMatchObject([{}, { type: 'run.cancelled', ...cancelled }]);
    });

    it('reaches a call that a tool has made, without any wiring', async () => {
      const { app, options } = await open();
      const other = await openSession();
      const { spy, settings } = refunding();
      const delegate = () =>
        generate({ ...settings, ...observe({ session: other.session, ask: true }) });
      const error = errorOf(generate({ ...refunding(delegate).settings, ...observe(options) }));
      const request = await other.find('attention.requested');
      await end(app);

      expect(await other.respond(request, 'allow')).toBe(false);
      expect(await error).toBeDefined();
      expect(spy).not.toHaveBeenCalled();
      expect(await other.types('run.')).toEqual(['run.started', 'run.cancelled']);
    });

    it('interrupts a running tool through observed.signal', async () => {
      const { app, options } = await open();
      const execute = vi.fn(
        (_: unknown, { abortSignal }: { abortSignal?: AbortSignal }) =>
          new Promise((_, reject) => abortSignal?.addEventListener('abort', reject)),
      );
      const observed = observe(options);
      const settings = {
        ...refunding().settings,
        tools: { refund: tool({ inputSchema, execute }) },
      };
      const error = errorOf(generate({ ...settings, abortSignal: observed.signal, ...observed }));
      await until(() => execute.mock.calls.length);
      await end(app);
      expect(await error).toBeDefined();
      expect(await app.find('run.cancelled')).toMatchObject(cancelled);
    });
  });

  it.each([{ totalMs: 60_000 }, { stepMs: 60_000 }, 60_000])(
    'the timeout %j closes the request, and fails the turn',
    async (timeout) => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
      const { session, find, respond, events } = await openSession();
      const { spy, settings } = refunding();
      const error = errorOf(generate({ ...settings, timeout, ...observe({ session, ask: true }) }));
      const request = await find('attention.requested');
      await vi.advanceTimersByTimeAsync(60_000);

      expect(await respond(request, 'allow')).toBe(false);
      expect(String(await error)).toContain('timeout of 60000ms');
      expect(spy).not.toHaveBeenCalled();
      expect(await events('run.failed')).toMatchObject([
        { data: { error: { type: 'TimeoutError' } } },
      ]);
    },
  );

  it("a tool's timeout closes the requests inside it, and its turn carries on", async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    const { session, asked } = await openSession();
    const { spy, settings } = refunding();
    const delegate = () =>
      Promise.all([
        session.ask('Sure?'),
        generate({ ...settings, ...observe({ session, ask: true }) }),
      ]);
    const timeout = { toolMs: 60_000 };
    const result = generate({ ...refunding(delegate).settings, timeout, ...observe({ session }) });
    await asked(2);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(session.openRequests).toEqual([]);
    expect([await result, spy.mock.calls]).toEqual(['Done', []]);
  });

  it("closing the emitter ends a message's calls, then its turn, then its session", async () => {
    const { emitter, find, respond, types } = await openSession();
    const settings = { ...refunding().settings, model: twoRefunds() };
    const error = errorOf(generate({ ...settings, ...observe({ emitter, ask: true }) }));
    await respond(await find('attention.requested'), 'allow');
    await find('attention.requested', 1);
    await Promise.all([emitter.close(), error]);
    expect((await types()).slice(-5)).toEqual([
      'attention.resolved',
      'tool.denied',
      'tool.failed',
      'run.cancelled',
      'session.ended',
    ]);
  });

  it("closing the emitter doesn't wait for a running tool to end the session", async () => {
    const { emitter, find, types, warnings } = await openSession();
    const slow = withResolvers<string>();
    const error = errorOf(
      generate({ ...refunding(() => slow.promise).settings, ...observe({ emitter }) }),
    );
    await find('tool.requested');
    await emitter.close();
    slow.resolve('refunded');
    await error;
    const ends = ['x.aepkit.tool.unfinished', 'run.cancelled', 'session.ended'];
    expect([(await types()).slice(-3), warnings]).toEqual([ends, []]);
  });

  it('a tool that ignores the stop is reported with its result, and holds up no other turn', async () => {
    const { session, find, stop, types } = await openSession();
    const slow = withResolvers<string>();
    const first = observe({ session });
    const { settings } = refunding(() => slow.promise);
    const error = errorOf(generate({ ...settings, abortSignal: first.signal, ...first }));
    await stop(await find('tool.requested'));

    const second = observe({ session });
    const model = mockModel([text('Hello')]);
    expect(await generate({ model, abortSignal: second.signal, ...second })).toBe('Hello');
    slow.resolve('refunded');
    expect(await error).toMatchObject(ABORTED);
    await find('run.cancelled');
    const ends = (await types()).filter((type) => /completed|finished|cancelled/.test(type));
    expect(ends).toEqual(['run.finished', 'tool.completed', 'run.cancelled']);
  });

  it('a pause holds a tool that has been allowed, and a stop then drops it', async () => {
    const { session, find, command, respond, stop } = await openSession();
    const { spy, settings } = refunding();
    const error = errorOf(generate({ ...settings, ...observe({ session, ask: true }) }));
    const request = await find('attention.requested');
    await command('pause');
    await respond(request, 'allow');
    expect(await find('progress.status', 1)).toMatchObject({ data: { phase: 'paused' } });
    await stop(request);
    expect([await error, spy.mock.calls]).toMatchObject([ABORTED, []]);
  });

  it('a late stop is refused, and the next turn can still ask', async () => {
    const { session, find, stop, answer } = await openSession();
    await generate({ model: mockModel([text('One')]), ...observe({ session }) });
    const result = generate({ ...refunding().settings, ...observe({ session, ask: true }) });
    expect(await stop(await find('run.started'))).toBe(false);
    await answer({ option: 'allow' });
    expect(await result).toBe('Done');
  });

  it('nothing starts if the signal was aborted before the call', async () => {
    const { session, types } = await openSession();
    const { settings } = refunding();
    const result = generate({
      ...settings,
      ...observe({ session, abortSignal: AbortSignal.abort() }),
    });
    await expect(result).rejects.toMatchObject(ABORTED);
    expect(requestsOf(settings.model)).toEqual([]);
    expect(await types()).toEqual(['run.started', 'run.cancelled']);
  });

  it("observed.signal doesn't turn the model's error into an abort", async () => {
    const { session } = await openSession();
    const observed = observe({ session });
    const failure = new Error('overloaded');
    const result = generate({
      model: mockModel(failure),
      abortSignal: observed.signal,
      ...observed,
    });
    await expect(result).rejects.toBe(failure);
    expect(observed.signal.aborted).toBe(false);
  });

  it('a call that a tool has left running outlives a turn that finishes', async () => {
    const { session, answer } = await openSession();
    const inner = { ...refunding().settings, ...observe({ session, ask: true }) };
    let background: Promise<string> | undefined;
    const { settings } = refunding(() => void (background = generate(inner)));
    await generate({ ...settings, ...observe({ session }) });
    await answer({ option: 'allow' });
    expect(await background).toBe('Done');
  });

  it('with an emitter, each message is a session, and a name can be used again', async () => {
    // One of the two sessions is the helper's own.
    const { emitter, find, respond, events, warnings } = await openSession({ maxSessions: 2 });
    const { spy, settings } = refunding();
    for (const index of [0, 1, 2]) {
      const observed = observe({ emitter, name: 'chat-1', ask: true });
      const result = generate({ ...settings, ...observed });
      await respond(await find('attention.requested', index), 'allow');
      await Promise.all([result, observed.flush()]);
    }
    const names = new Set((await events('session.ended')).map(({ session }) => session));
    expect([...names]).toEqual(Array(3).fill(expect.stringMatching(/^chat-1\/\w{26}$/)));
    expect([spy.mock.calls.length, warnings]).toEqual([3, []]);
  });
});

it.each([
  ['without wiring', false, 'error'],
  ['with observed.signal', true, 'abort'],
])(
  "a stop in mid-answer cuts the stream %s, and cancels the provider's",
  async (_, isWired, end) => {
    const { session, find, stop, events } = await openSession();
    const { model, cancel } = stalling();
    const observed = observe({ session });
    const onError = vi.fn();
    const wiring = isWired && { abortSignal: observed.signal };
    const result = streamText({ model, prompt: 'Go', onError, ...wiring, ...observed });
    const types: string[] = [];
    for await (const { type } of result.stream) {
      types.push(type);
      if (type === 'text-delta') await stop(await find('run.started'));
    }
    await tick();
    expect(types[types.indexOf('text-delta') + 1]).toBe(end);
    expect([cancel.mock.calls.length, onError.mock.calls.length]).toEqual([1, isWired ? 0 : 1]);
    expect(await events('run.cancelled')).toMatchObject([{ cause: 'c1', data: { by: 'control' } }]);
  },
);

it('a stream that arrives after the stop is cancelled', async () => {
  const { session, find, stop } = await openSession();
  const { stream, cancel } = stalling();
  const response = withResolvers<{ stream: typeof stream }>();
  const model = new MockLanguageModelV4({ doStream: () => response.promise });
  streamText({ model, prompt: 'Go', onError: vi.fn(), ...observe({ session }) });
  await until(() => requestsOf(model).length);
  await stop(await find('run.started'));
  response.resolve({ stream });
  await until(() => cancel.mock.calls.length);
});

it('a stop ends the turn of a stream that nobody reads', async () => {
  const { session, find, stop, types } = await openSession();
  streamText({ model: stalling().model, prompt: 'Go', onError: vi.fn(), ...observe({ session }) });
  await stop(await find('run.started'));
  expect(await types('run.')).toEqual(['run.started', 'run.cancelled']);
});

it("the time in prepareStep counts against a question, as it does in the SDK's stepMs", async () => {
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'performance'],
    shouldAdvanceTime: true,
  });
  const { session, asked } = await openSession();
  const result = generateText({
    prompt: 'Go',
    timeout: { stepMs: 60_000 },
    prepareStep: () => void vi.advanceTimersByTime(40_000),
    ...refunding().settings,
    ...observe({ session, ask: true }),
  });
  const error = errorOf(result);
  await asked();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(session.openRequests).toEqual([]);
  expect(await error).toMatchObject({ name: 'TimeoutError' });
});

it('observed.signal is refused for a second call, which a stop of the first would reach', async () => {
  const { session } = await openSession();
  const model = mockModel([text('Hi')]);
  const observed = observe({ session });
  const agent = new ToolLoopAgent({ model, ...observed });
  const generate = () => agent.generate({ prompt: 'Go', abortSignal: observed.signal });
  await generate();
  await expect(generate()).rejects.toThrow('Call observe for each call');
  expect(() => observed.signal).toThrow('Call observe for each call');
  expect(Object.keys(observed)).toEqual(['telemetry']);
});

it("observed.signal follows the app's signal even if the app replaces telemetry", async () => {
  const { session } = await openSession();
  expect(observe({ session, abortSignal: AbortSignal.abort('bye') }).signal.reason).toBe('bye');
  const abortSignal = new AbortController() as never;
  expect(() => observe({ session, abortSignal })).toThrow('must be an AbortSignal');
});
