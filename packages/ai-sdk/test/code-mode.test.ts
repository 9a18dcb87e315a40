import { experimental_toolCaller, type Tool, tool, type ToolSet } from 'ai';
import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';

import { observe } from '../src/index.js';
import { call, ENTRIES, inputSchema, lastPrompt, mockModel, openSession, text } from './support.js';

/** A model whose code looks an order up and then refunds it, through the SDK's own routing. */
function coding(abortSignal?: AbortSignal) {
  const refund = vi.fn(() => 'refunded');
  const bind = (tools: ToolSet) =>
    tool({
      inputSchema: z.object({}),
      async execute(_, options) {
        const given = { ...options, ...(abortSignal && { abortSignal }) };
        function run(name: string): unknown {
          const { needsApproval, execute } = tools[name] as Tool;
          if (needsApproval === true) throw new Error('it requires approval');
          return execute!({ order: 7 }, { ...given, toolCallId: name });
        }
        return [await run('lookUp'), await run('refund')];
      },
    }) as Tool;
  const tools = {
    code: experimental_toolCaller(bind({}), { type: 'local', bind }),
    lookUp: tool({
      inputSchema,
      async *execute() {
        yield 'searching';
        yield 'found';
      },
    }),
    refund: tool({ inputSchema, execute: refund }),
  };
  const model = mockModel([call('code')], [text('Done')]);
  const experimental_toolCallers = { lookUp: ['code'], refund: ['code'] };
  return { refund, model, bind, settings: { model, tools, experimental_toolCallers } };
}

describe.each(Object.entries(ENTRIES))('code mode in %s', (_, generate) => {
  it.each([
    ['a list', { ask: ['refund'] }],
    ['a function', { ask: ({ toolName }: { toolName: string }) => toolName === 'refund' }],
    ['a rule', { toolApproval: { code: 'approved', refund: 'user-approval' } }],
  ] as const)('runs a tool that %s names only after an Allow', async (_, options) => {
    const { session, asked, answer, events } = await openSession();
    const { refund, model, settings } = coding();
    const result = generate({ ...settings, ...observe({ session, ...options }) });
    await asked();
    expect(refund).not.toHaveBeenCalled();
    await answer({ option: 'allow' });
    await result;

    expect(refund).toHaveBeenCalledOnce();
    expect(lastPrompt(model)).toContain('["found","refunded"]');
    expect((await events('attention.requested')).map(({ subject }) => subject)).toEqual(['refund']);
    const completed = await events('tool.completed');
    expect(completed.map(({ subject }) => subject)).toEqual(['lookUp', 'refund', 'code']);
  });

  it.each([
    ['the model sees', {}],
    ['is hidden from the model', { activeTools: ['code'] }],
  ])(
    'asks about a tool that the app has given to the sandbox itself, and that %s',
    async (_, more) => {
      const { session, answer } = await openSession();
      const { refund, model, settings, bind } = coding();
      const tools = { ...settings.tools, code: bind(settings.tools) };
      const result = generate({ model, tools, ...more, ...observe({ session, ask: ['refund'] }) });
      await answer({ option: 'deny' });
      await result;
      expect(refund).not.toHaveBeenCalled();
    },
  );

  it('asks about a tool with needsApproval, which the sandbox would refuse', async () => {
    const { session, answer } = await openSession();
    const { refund, settings } = coding();
    settings.tools.refund.needsApproval = true;
    const result = generate({ ...settings, ...observe({ session, ask: [] }) });
    await answer({ option: 'allow' });
    await result;
    expect(refund).toHaveBeenCalledOnce();
  });

  it("tells the model of a person's denial", async () => {
    const { session, answer } = await openSession();
    const { refund, model, settings } = coding();
    const result = generate({ ...settings, ...observe({ session, ask: ['refund'] }) });
    await answer({ option: 'deny' });
    await result;
    expect(refund).not.toHaveBeenCalled();
    expect(lastPrompt(model)).toContain('denied');
  });

  it("keeps to a rule's denial", async () => {
    const { session, events } = await openSession();
    const { refund, settings } = coding();
    await generate({ ...settings, ...observe({ session, toolApproval: { refund: 'denied' } }) });
    expect(refund).not.toHaveBeenCalled();
    expect(await events('tool.denied')).toMatchObject([{ subject: 'refund' }]);
  });

  it('withdraws the question once the sandbox gives up', async () => {
    const { session, asked } = await openSession();
    const sandbox = new AbortController();
    const { refund, settings } = coding(sandbox.signal);
    const result = generate({ ...settings, ...observe({ session, ask: ['refund'] }) });
    await asked();
    sandbox.abort();
    await result;
    expect(refund).not.toHaveBeenCalled();
    expect(session.openRequests).toEqual([]);
  });

  it('runs no code if the app has replaced our toolApproval', async () => {
    const { session } = await openSession();
    const { refund, settings } = coding();
    const { telemetry } = observe({ session, ask: ['refund'] });
    await generate({ ...settings, telemetry });
    expect(refund).not.toHaveBeenCalled();
  });

  it('leaves the same tools alone in a call that asks about nothing', async () => {
    const { session, types } = await openSession();
    const { refund, settings } = coding();
    await generate({ ...settings, ...observe({ session, toolApproval: { refund: 'denied' } }) });
    await generate({ ...settings, ...observe({ session }) });
    await generate(settings);
    expect(refund).toHaveBeenCalledTimes(2);
    expect(await types('attention.')).toEqual([]);
  });
});
