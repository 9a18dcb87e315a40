import { streamText, type Tool, tool, type ToolSet } from 'ai';
import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';

import { observe } from '../src/index.js';
import {
  call,
  errorOf,
  FUNCTIONS,
  inputSchema,
  mockModel,
  openSession,
  refunding,
  type Settings,
  text,
} from './support.js';

const ask = ['refund'];
const shared = () => 'refunded';

describe.each(FUNCTIONS)('%s', (_, generate) => {
  /** A model whose tool `billing` starts a subagent, which calls `refund`. */
  function delegating(more: (tools: ToolSet) => Partial<Settings> = () => ({})) {
    const { spy, settings } = refunding();
    const start = vi.fn(() => generate({ ...settings, ...more(settings.tools) }));
    const billing = tool({ inputSchema: z.object({}), execute: () => start() });
    const model = mockModel([call('billing')], [text('Done')]);
    return { spy, start, settings: { model, tools: { billing, ...settings.tools } } };
  }

  describe.each([
    ['without observe', undefined],
    ['that asks about nothing', {}],
    ['that asks about other tools', { ask: [] }],
    ['that asks about it too', { ask }],
    ['whose own rule approves it', { toolApproval: { refund: 'approved' } }],
  ] as const)('a subagent %s', (_, options) => {
    it.each([
      ['allow', 1],
      ['deny', 0],
    ])("asks once about a tool in its parent's ask, and obeys %s", async (option, calls) => {
      const { emitter, session, find, respond, events } = await openSession();
      const { spy, settings } = delegating(() => (options ? observe({ emitter, ...options }) : {}));
      const result = generate({ ...settings, ...observe({ session, ask }) });
      const request = await find('attention.requested');
      expect(spy).not.toHaveBeenCalled();
      expect(request.data?.prompt).toContain('"order": 7');
      await respond(request, option);

      expect(await result).toBe('Done');
      expect(spy).toHaveBeenCalledTimes(calls);
      const reports = (await events('tool.')).filter(({ subject }) => subject === 'refund');
      const end = calls === 1 ? 'tool.completed' : 'tool.failed';
      expect(reports.map(({ type }) => type)).toEqual(['tool.requested', end]);
    });

    it("doesn't run it once the app has aborted the parent", async () => {
      const { emitter, session, find, respond } = await openSession();
      const { spy, settings } = delegating(() => (options ? observe({ emitter, ...options }) : {}));
      const stop = new AbortController();
      const observed = observe({ session, ask });
      const result = errorOf(generate({ ...settings, ...observed, abortSignal: stop.signal }));
      const request = await find('attention.requested');
      stop.abort();
      expect(await respond(request, 'allow')).toBe(false);
      await result;
      expect(spy).not.toHaveBeenCalled();
    });

    it("obeys its parent's denial", async () => {
      const { emitter, session } = await openSession();
      const own = options && { ...options, ask: undefined };
      const { spy, settings } = delegating(() => (own ? observe({ emitter, ...own }) : {}));
      await generate({ ...settings, ...observe({ session, toolApproval: { refund: 'denied' } }) });
      expect(spy).not.toHaveBeenCalled();
    });

    it("runs a tool that its parent doesn't ask about", async () => {
      const { emitter, session, events } = await openSession();
      const own = options && { ...options, ask: undefined };
      const { spy, settings } = delegating(() => (own ? observe({ emitter, ...own }) : {}));
      await generate({ ...settings, ...observe({ session, ask: () => false }) });
      expect(spy).toHaveBeenCalledOnce();
      expect(await events('attention.')).toEqual([]);
    });
  });

  it.each([
    ['another name', ({ refund }: ToolSet) => ({ pay: refund! }), 'pay'],
    ['the same function', () => ({ pay: tool({ inputSchema, execute: shared }) }), 'pay'],
    ['its own object', () => ({ refund: tool({ inputSchema, execute: () => 1 }) }), 'refund'],
  ])('an observed subagent asks about a tool with %s', async (_, toTools, name) => {
    const { emitter, session, find, respond } = await openSession();
    const model = mockModel([call(name, { order: 7 })], [text('Done')]);
    const { settings } = delegating((tools) => ({
      model,
      tools: toTools(tools),
      ...observe({ emitter }),
    }));
    settings.tools.refund.execute = shared;
    const result = generate({ ...settings, ...observe({ session, ask }) });
    expect(await respond(await find('attention.requested'), 'deny')).toBe(true);
    await result;
  });

  it("a parent's function also judges a tool that only an observed subagent has", async () => {
    const { emitter, session, find, respond } = await openSession();
    const { spy, settings } = delegating(() => observe({ emitter }));
    const observed = observe({ session, ask: ({ toolName }) => toolName === 'refund' });
    const tools = { billing: settings.tools.billing };
    const result = generate({ ...settings, tools, ...observed });
    await respond(await find('attention.requested'), 'deny');
    await result;
    expect(spy).not.toHaveBeenCalled();
  });

  it("a subagent's call is asked about even if the parent's tool of that name can't run", async () => {
    const { emitter, session, find, respond } = await openSession();
    const own = refunding();
    const { settings } = delegating(() => ({ tools: own.settings.tools, ...observe({ emitter }) }));
    const tools = { ...settings.tools, refund: { inputSchema } };
    const observed = observe({ session, ask: ({ toolName }) => toolName === 'refund' });
    const result = generate({ ...settings, tools, ...observed });
    await respond(await find('attention.requested'), 'deny');
    await result;
    expect(own.spy).not.toHaveBeenCalled();
  });

  it.each([
    [ask, 0],
    [[], 1],
  ])("a subagent that records no inputs obeys the parent's ask of %j", async (ask, calls) => {
    const { emitter, session } = await openSession();
    const own = refunding();
    const { settings } = delegating(() => {
      const telemetry = { ...observe({ emitter }).telemetry, recordInputs: false };
      return { tools: own.settings.tools, telemetry };
    });
    await generate({ ...settings, ...observe({ session, ask }) });
    expect(own.spy).toHaveBeenCalledTimes(calls);
  });

  it("a subagent still gets a harmless tool's progress", async () => {
    const { session } = await openSession();
    const outputs: unknown[] = [];
    const refund = tool({
      inputSchema,
      async *execute() {
        yield* ['searching', 'found'];
      },
    });
    const { start, settings } = delegating();
    start.mockImplementation(async () => {
      const { model } = refunding().settings;
      for await (const part of streamText({ model, tools: { refund }, prompt: 'Go' }).stream) {
        if (part.type === 'tool-result') outputs.push(part.output);
      }
      return '';
    });
    const tools = { ...settings.tools, refund };
    await generate({ ...settings, tools, ...observe({ session, ask: () => false }) });
    expect(outputs).toEqual(['searching', 'found', 'found']);
  });

  it.each([
    ['in ask', ask, 0],
    ['that needs no approval', () => false, 1],
  ])('a subagent that outlives its turn runs a tool %s: %i times', async (_, ask, calls) => {
    const { session } = await openSession();
    const { spy, start, settings } = delegating();
    const turn = Promise.withResolvers<undefined>();
    const work = start.getMockImplementation()!;
    let background: Promise<string> | undefined;
    start.mockImplementation(async () => {
      background = turn.promise.then(work);
      return 'started';
    });
    await generate({ ...settings, ...observe({ session, ask }) });
    turn.resolve(undefined);
    await background;
    expect(spy).toHaveBeenCalledTimes(calls);
  });

  it('leaves the same tool alone in a call beside the turn', async () => {
    const { session, asked, answer } = await openSession();
    const { spy, settings } = refunding();
    const result = generate({ ...settings, ...observe({ session, ask }) });
    await asked();
    await generate(settings);
    expect(spy).toHaveBeenCalledOnce();
    await answer({ option: 'deny' });
    await result;
  });

  it.each([
    ['a tool', (each: Tool) => each],
    ['a frozen tool', (each: Tool) => Object.freeze(each) as Tool],
  ])('an abort that only the SDK hears of withdraws the question about %s', async (_, prepare) => {
    const { session, find, respond } = await openSession();
    const onInputAvailable = vi.fn();
    const { spy, settings } = refunding(undefined, { onInputAvailable });
    const tools = { refund: prepare(settings.tools.refund as Tool) };
    const stop = new AbortController();
    const observed = observe({ session, ask });
    const result = errorOf(generate({ ...settings, tools, ...observed, abortSignal: stop.signal }));
    const request = await find('attention.requested');
    stop.abort();

    expect(await respond(request, 'allow')).toBe(false);
    expect(await result).toMatchObject({ name: 'AbortError' });
    await find('run.cancelled');
    expect([spy.mock.calls.length, onInputAvailable.mock.calls.length]).toEqual([0, 1]);
  });
});
