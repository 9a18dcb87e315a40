// An app stops reading a stream at its first error, or when its user closes the tab.
import { APICallError, isStepCount, streamText } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { expect, it, vi } from 'vitest';

import { observe, type ObserveOptions } from '../src/index.js';
import {
  call,
  isSdkBefore,
  mockModel,
  openSession,
  refunding,
  text,
  typingModel,
  until,
} from './support.js';

/** An older SDK doesn't cancel a stream with its last reader. */
const KEEPS_STREAMS = isSdkBefore('7.1.25');

type Settings = Partial<Parameters<typeof streamText>[0]>;

async function readUntil(type: string, settings: object, options: Partial<ObserveOptions> = {}) {
  const opened = await openSession();
  const describeError = (error: unknown) => (error as Error).message;
  const observed = observe({
    session: opened.session,
    describeError,
    ...options,
  } as ObserveOptions);
  const { stream } = streamText({
    model: mockModel(),
    prompt: 'Refund order 7',
    stopWhen: isStepCount(3),
    onError() {},
    ...(settings as Omit<Settings, 'messages'>),
    ...observed,
    abortSignal: observed.signal,
  });
  const reader = stream.getReader();
  while (![type, undefined].includes((await reader.read()).value?.type));
  const end = () => until(async () => (await opened.events('run.'))[1]);
  return { ...opened, end, observed, leave: () => void reader.cancel() };
}

const refusal = (statusCode: number) =>
  new APICallError({
    message: 'refused',
    url: '',
    requestBodyValues: {},
    statusCode,
    responseHeaders: { 'retry-after-ms': '0' },
  });

it.each([
  [400, 2],
  [429, 4],
])('a %i in the second step fails the turn, after %i requests', async (status, requests) => {
  const model = mockModel([call('refund', { order: 7 })], refusal(status));
  const { leave, end } = await readUntil('error', { ...refunding().settings, model });
  leave();
  expect(await end()).toMatchObject({
    type: 'run.failed',
    data: { error: { message: 'refused' } },
  });
  expect(model.doStreamCalls).toHaveLength(requests);
});

it('a turn finishes if its last retry succeeds', async () => {
  const answering = mockModel([call('refund', { order: 7 })], [text('Done')]);
  const doStream = vi.fn(answering.doStream);
  doStream.mockImplementationOnce(answering.doStream);
  doStream.mockRejectedValueOnce(refusal(429)).mockRejectedValueOnce(refusal(503));
  const model = new MockLanguageModelV4({ doStream });
  const { end } = await readUntil('none', { ...refunding().settings, model });
  expect((await end()).type).toBe('run.finished');
});

it.skipIf(KEEPS_STREAMS)('a reader that leaves in mid-answer cancels the turn', async () => {
  const { model, write } = typingModel();
  write('Hello');
  const { leave, end } = await readUntil('text-delta', { model });
  leave();
  expect((await end()).type).toBe('run.cancelled');
});

it.skipIf(KEEPS_STREAMS)('a reader that leaves during a tool lets it finish', async () => {
  const result = Promise.withResolvers<string>();
  const { spy, settings } = refunding(() => result.promise);
  const { leave, end, observed, types } = await readUntil('tool-call', settings);
  await until(() => spy.mock.calls.length > 0);
  leave();
  await types();
  expect(observed.signal.aborted).toBe(false);
  result.resolve('refunded');
  expect((await end()).type).toBe('run.cancelled');
  expect(await types('tool.')).toEqual(['tool.requested', 'tool.completed']);
});

it.skipIf(KEEPS_STREAMS)('once the reader has left, an Allow runs nothing', async () => {
  const { spy, settings } = refunding();
  const { leave, end, find, respond } = await readUntil('tool-call', settings, { ask: ['refund'] });
  const request = await find('attention.requested');
  leave();
  await respond(request, 'allow');
  expect((await end()).type).toBe('run.cancelled');
  expect(spy).not.toHaveBeenCalled();
});
