import { fakeClock } from '@aepkit/testkit/fake-clock';
import { type Resolvers, withResolvers } from '@aepkit/utils';
import { tool } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';

import { observe } from '../src/index.js';
import {
  call,
  FUNCTIONS,
  inputSchema,
  isSdkBefore,
  mockModel,
  openSession,
  text,
  until,
} from './support.js';

const LACKS_ASYNC_TOOLS = isSdkBefore('7.1.17');

/** Like Anthropic's tool of that name, it has the SDK run `refund` in the background. */
const wait = {
  type: 'provider',
  id: 'mock.wait',
  args: {},
  isProviderExecuted: false,
  inputSchema: z.object({}),
  [Symbol.for('vercel.ai.tool.asyncToolExecution')]: {
    getRunningResult: ({ toolName }: { toolName: string }) =>
      toolName === 'refund' ? { text: 'running', providerOptions: {} } : undefined,
    getWaitTimeoutMs: () => undefined,
    getWaitResult: () => 'ready',
    canSendResults: () => true,
  },
} as never;

const refund = (order: number, toolCallId = `id-${order}`) =>
  call('refund', { order }, { toolCallId });

/** Refunds that run until the test finishes them, and a model that makes these calls first. */
function refundingSlowly(...responses: ReturnType<typeof call>[][]) {
  const ran: number[] = [];
  const running = new Map<number, Resolvers<string>>();
  function execute({ order }: { order: number }) {
    ran.push(order);
    running.set(order, withResolvers());
    return running.get(order)!.promise;
  }
  const model = mockModel(...responses, [call('wait')], [text('Done')], [text('Done')]);
  const tools = { refund: tool({ inputSchema, execute }), wait };
  const finish = async (order: number) =>
    (await until(() => running.get(order))).resolve(`refunded ${order}`);
  return { ran, finish, settings: { model, tools } };
}

describe.skipIf(LACKS_ASYNC_TOOLS).each(FUNCTIONS)('%s', (_, generate) => {
  it.each([
    { ask: ['refund'], recordOutputs: true },
    { ask: ['refund'], recordOutputs: false },
    { ask: undefined, recordOutputs: true },
  ])('an async call that starts after its step runs and is reported once (%j)', async (options) => {
    const { ask, recordOutputs } = options;
    const { session, events, find, respond, warnings } = await openSession();
    const { ran, finish, settings } = refundingSlowly([refund(1), refund(2)]);
    const observed = observe({ session, ask });
    const more = { toolCallConcurrency: 1, telemetry: { ...observed.telemetry, recordOutputs } };
    const result = generate({ ...settings, ...observed, ...more });
    for (const index of ask ? [0, 1] : []) {
      await respond(await find('attention.requested', index), 'allow');
    }
    await find('x.aepkit.run.usage', 1);
    await finish(1);
    await finish(2);
    await result;

    const calls = (await events('tool.')).filter(({ subject }) => subject === 'refund');
    expect({ ran, warnings, types: calls.map(({ type }) => type).sort() }).toEqual({
      ran: [1, 2],
      warnings: [],
      types: ['tool.completed', 'tool.completed', 'tool.requested', 'tool.requested'],
    });
  });

  it("a call can't use the Allow of a queued one with its id", async () => {
    const { session, find, respond } = await openSession();
    const { ran, finish, settings } = refundingSlowly([refund(1), refund(2)], [refund(3, 'id-2')]);
    const observed = observe({ session, ask: ['refund'] });
    // The app bypasses our approval for the last call.
    const toolApproval = (request: { toolCall: { input: { order?: number } } }) =>
      request.toolCall.input.order === 3 ? 'approved' : observed.toolApproval(request as never);
    const more: object = { toolCallConcurrency: 1, toolApproval };
    const result = generate({ ...settings, ...observed, ...more });
    for (const index of [0, 1]) await respond(await find('attention.requested', index), 'allow');
    await find('x.aepkit.run.usage', 2);
    await finish(1);
    await finish(2);
    await result;
    expect(ran).toEqual([1, 2]);
  });

  it("a denied call doesn't get the late result of one with its id", async () => {
    const { session, events, find } = await openSession();
    const { ran, finish, settings } = refundingSlowly([refund(1, 'call_0')], [refund(2, 'call_0')]);
    async function rule({ order }: { order: number }) {
      if (order === 1) return 'not-applicable';
      await finish(1);
      await find('tool.completed');
      return 'denied';
    }
    const options = { session, toolApproval: { refund: rule } };
    await generate({ ...settings, ...observe(options as never) });

    const calls = (await events('tool.')).filter(({ subject }) => subject === 'refund');
    expect({ ran, types: calls.map(({ type }) => type) }).toEqual({
      ran: [1],
      types: ['tool.requested', 'tool.completed', 'tool.requested', 'tool.denied'],
    });
  });

  it('calls that run together with the same id each get their own result', async () => {
    const { session, find } = await openSession();
    const { finish, settings } = refundingSlowly([refund(1, 'call_0')], [refund(2, 'call_0')]);
    const result = generate({ ...settings, ...observe({ session }) });
    await finish(2);
    const [requested, completed] = [await find('tool.requested', 1), await find('tool.completed')];
    await finish(1);
    await result;
    expect(completed).toMatchObject({ cause: requested.id, data: { result: 'refunded 2' } });
  });
});

describe.skipIf(LACKS_ASYNC_TOOLS).each(FUNCTIONS)(
  '%s, while an allowed async call is running',
  (_, generate) => {
    /** Resolves once the model is working on its next response. */
    async function startRefund() {
      const clock = fakeClock();
      const opened = await openSession();
      const { finish, settings } = refundingSlowly([refund(1)]);
      const response = withResolvers<never>();
      const respond = () => response.promise;
      const model = new MockLanguageModelV4({ doGenerate: respond, doStream: respond });
      const prepareStep = ({ stepNumber }: { stepNumber: number }) =>
        stepNumber > 0 ? { model } : {};
      const app = new AbortController();
      const observed = observe({
        session: opened.session,
        ask: ['refund'],
        abortSignal: app.signal,
      });
      const more: object = { prepareStep };
      const settled = generate({ ...settings, ...observed, ...more }).catch(() => undefined);
      const request = await opened.find('attention.requested');
      await opened.respond(request, 'allow');
      await until(() => model.doGenerateCalls.length + model.doStreamCalls.length > 0);
      const ends = async () =>
        (await opened.types()).filter((type) => /\.(completed|failed|cancelled)$/.test(type));
      async function stop() {
        await opened.stop(request);
        await settled;
      }
      return { ...opened, app, clock, ends, finish, observed, response, settled, stop };
    }

    it('a stopped turn reports the outcome if it comes within five seconds', async () => {
      const { clock, ends, finish, observed, stop } = await startRefund();
      await stop();
      const flushed = observed.flush().then(ends);
      await clock.advance(4000);
      await finish(1);
      expect(await flushed).toEqual(['tool.completed', 'run.cancelled']);
    });

    it('a stopped turn ends after five seconds without it', async () => {
      const { clock, ends, stop } = await startRefund();
      await stop();
      await clock.advance(5000);
      expect(await ends()).toEqual(['run.cancelled']);
    });

    it("a shutdown doesn't wait for it, even after a stop", async () => {
      const { emitter, ends, stop } = await startRefund();
      await stop();
      await emitter.close();
      expect(await ends()).toEqual(['run.cancelled']);
    });

    it("a model's failure doesn't wait for it", async () => {
      const { ends, response, settled } = await startRefund();
      response.reject(new Error('overloaded'));
      await settled;
      expect(await ends()).toEqual(['run.failed']);
    });

    it("a timeout doesn't wait for it", async () => {
      const { app, ends, settled } = await startRefund();
      app.abort(new DOMException('too slow', 'TimeoutError'));
      await settled;
      expect(await ends()).toEqual(['run.failed']);
    });
  },
);
