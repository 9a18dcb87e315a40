import type { AepEvent } from '@aepkit/envelope';
import { generateText, streamText } from 'ai';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { observe } from '../src/index.js';
import { reportText } from '../src/messages.js';
import {
  call,
  FUNCTIONS,
  mockModel,
  openSession,
  refunding,
  text,
  typingModel,
} from './support.js';

const DELTA = 'x.aepkit.message.delta';
const REPLIED = 'x.aepkit.message.replied';

const textsOf = (events: AepEvent[]) => events.map(({ data }) => data?.text);
/** Returns each Event's text, or else its type. */
const outline = (events: AepEvent[]) =>
  events
    .filter(({ type }) => !/^(?:progress|control)\.|usage$/.test(type))
    .map(({ type, data }) => (type.includes('.message.') ? [type, data?.text] : type));

/** Starts an answer that the test writes, with timers that only the test moves. */
async function startAnswer() {
  const page = await openSession();
  const { model, write, push } = typingModel();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const observed = observe({ session: page.session, stream: true });
  const { textStream } = streamText({ model, prompt: 'Hi', onError: () => undefined, ...observed });
  const reader = textStream.getReader();
  async function type(...pieces: string[]) {
    for (const piece of pieces) {
      write(piece);
      await reader.read();
    }
  }
  async function end(how: () => unknown = () => push('finish')) {
    vi.useRealTimers();
    await how();
    while (!(await reader.read().catch(() => ({ done: true }))).done);
    return await page.events();
  }
  return { ...page, type, push, end };
}

describe('pieces', () => {
  it('the first piece is sent at once, and later ones are joined for 100 ms', async () => {
    const { type, end, events } = await startAnswer();
    await type('One', ' two');
    vi.advanceTimersByTime(99);
    await type(' three');
    expect(textsOf(await events(DELTA))).toEqual(['One']);
    vi.advanceTimersByTime(1);
    expect(textsOf(await events(DELTA))).toEqual(['One', ' two three']);
    vi.advanceTimersByTime(100);
    await type(' four', ' five');

    expect(outline(await end())).toEqual([
      'run.started',
      ...['One', ' two three', ' four', ' five'].map((piece) => [DELTA, piece]),
      [REPLIED, 'One two three four five'],
      'run.finished',
    ]);
  });

  it.each([
    ['stopped', 'run.cancelled'],
    ['failed', 'run.failed'],
    ['shut down', 'run.cancelled'],
  ])('an answer that is %s keeps its text', async (how, last) => {
    const { type, end, push, stop, find, emitter } = await startAnswer();
    await type('One', ' two');
    const events = await end(async () => {
      if (how === 'stopped') await stop(await find('run.started'));
      else if (how === 'failed') push('error');
      else await emitter.close();
    });
    expect(outline(events).slice(2)).toEqual([[DELTA, ' two'], [REPLIED, 'One two'], last]);
  });
});

describe.each(FUNCTIONS)('messages from %s', (name, run) => {
  const message = (words: string) => [
    ...(name === 'streamText' ? [[DELTA, words]] : []),
    [REPLIED, words],
  ];

  it('text comes before and after a call, and the answer is not repeated', async () => {
    const { session, events, answer } = await openSession();
    const model = mockModel([text('One moment'), call('refund', { order: 7 })], [text('Done')]);
    const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
    const observed = observe({ session, stream: true, ask: ['refund'], traceparent });
    await Promise.all([
      run({ ...refunding().settings, model, ...observed }),
      answer({ option: 'allow' }),
    ]);

    expect(outline(await events())).toEqual([
      'run.started',
      ...message('One moment'),
      ...['tool.requested', 'attention.requested', 'attention.answered', 'attention.resolved'],
      'tool.completed',
      ...message('Done'),
      'run.finished',
    ]);
    const [first, second] = await events(REPLIED);
    const [finished] = await events('run.finished');
    expect(first).toMatchObject({
      run: finished!.run,
      traceparent,
      data: { message_id: first!.subject },
    });
    expect(second!.subject).not.toBe(first!.subject);
    expect(finished!.data).not.toHaveProperty('summary');
  });

  it('messages can be full while tool results stay redacted', async () => {
    const { session, find } = await openSession({ ceilings: { tool: 'redacted' } });
    const model = mockModel([call('refund', { order: 7 })], [text('Sent to kim@shop.com')]);
    await run({
      ...refunding(() => 'kim@shop.com').settings,
      model,
      ...observe({ session, stream: true }),
    });
    expect((await find('tool.completed')).data?.result_redacted).toBe('[REDACTED:pii]');
    expect((await find('x.aepkit.message.')).data?.text).toBe('Sent to kim@shop.com');
  });

  it('reasoning and blank lines are not messages, and adjacent blocks are one', async () => {
    const { session, events } = await openSession();
    const thought = { type: 'reasoning', text: 'Hmm' } as const;
    const model = mockModel(
      [text('\n\n'), call('refund', { order: 7 })],
      [thought, text('A'), text('B')],
    );
    await run({ ...refunding().settings, model, ...observe({ session, stream: true }) });
    expect(textsOf(await events(REPLIED))).toEqual(['AB']);
    expect(textsOf(await events(DELTA)).join('')).toBe(name === 'streamText' ? 'AB' : '');
  });

  it('without the option, there are none', async () => {
    const { session, types } = await openSession();
    await run({ model: mockModel([text('Hi')]), ...observe({ session }) });
    expect(await types('x.aepkit.message.')).toEqual([]);
  });
});

it.each([
  [1_000_000, 1_000_000],
  [1_100_000, 65_537],
])('a message of %i characters keeps %i', async (chars, kept) => {
  const { session, find } = await openSession();
  const model = mockModel([text('a'.repeat(chars))]);
  await generateText({ model, prompt: 'Hi', ...observe({ session, stream: true }) });
  const { data } = await find(REPLIED);
  expect([(data?.text as string).length, data?.chars]).toEqual([kept, chars]);
});

it('a call that starts late does not split the text that follows it', async () => {
  const { session, events } = await openSession();
  const run = session.startRun();
  const parts = ['One', ' two'].map((delta) => ({ type: 'text-delta', delta }));
  const response = { stream: ReadableStream.from(parts) };
  reportText(run, response);
  const reader = response.stream.getReader();
  await reader.read();
  run.startTool('refund', { order: 7 });
  await reader.read();
  run.finish();
  expect(textsOf(await events(REPLIED))).toEqual(['One two']);
});
