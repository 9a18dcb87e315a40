import { Output } from 'ai';
import { describe, expect, it } from 'vitest';

import { observe } from '../src/index.js';
import { call, FUNCTIONS, mockModel, openSession, refunding, text } from './support.js';

const thought = { type: 'reasoning', text: 'Hmm' } as const;
const half = text('Green tea is');
const refund = call('refund', { order: 7 });
const halfCall = call('refund', {}, { toolCallId: 'half', input: '{"order": 7' });

type Cases = Record<string, Parameters<typeof mockModel>>;

const FAILING: Cases = {
  'reasoning uses up the limit': [{ content: [thought, text('\n')], reason: 'length' }],
  'a filter withholds the answer': [{ content: [], reason: 'content-filter' }],
  'the response breaks off in mid-thought': [{ content: [thought], reason: 'other' }],
  'the provider reports an interruption': [{ content: [thought], reason: 'interrupted' }],
  'the response breaks off in mid-sentence': [{ content: [half], reason: 'interrupted' }],
  'a stream ends without a reason': [{ content: [half], reason: 'other' }],
  'a filter cuts the answer short': [{ content: [half], reason: 'content-filter' }],
  "the provider's reason is unknown": [{ content: [half], reason: 'other', raw: 'overloaded' }],
  "the SDK's reason is newer than we are": [{ content: [half], reason: 'paused' as never }],
  'the limit keeps a call from running': [{ content: [refund, halfCall], reason: 'length' }],
  'its text led up to a call that was cut off': [
    { content: [text('One moment'), refund], reason: 'length' },
  ],
  'its only text came before a call': [
    [text('One moment'), refund],
    { content: [thought], reason: 'length' },
  ],
};
const FINISHING: Cases = {
  'the limit leaves half an answer': [{ content: [half], reason: 'length' }],
  'the provider has its own word for stop': [
    { content: [text('Hi')], reason: 'other', raw: 'eos' },
  ],
  'the model has nothing to add': [[refund], []],
  'stopWhen ends it after a call': Array.from({ length: 6 }, () => [refund]),
};

describe.each(FUNCTIONS)('%s', (_, generate) => {
  async function run(responses: Cases[string]) {
    const { session, types } = await openSession();
    await generate({
      ...refunding().settings,
      model: mockModel(...responses),
      ...observe({ session }),
    });
    return await types('run.');
  }

  it.each([
    ['run.failed', '{"order": 7', 'length'],
    ['run.finished', '{"order": 7}', 'stop'],
  ] as const)('structured output ends with %s if it is %s', async (type, json, reason) => {
    const { session, types } = await openSession();
    const model = mockModel({ content: [text(json)], reason });
    const settings = { model, prompt: 'Which?', output: Output.json(), ...observe({ session }) };
    await Promise.allSettled([generate(settings)]);
    expect(await types('run.')).toEqual(['run.started', type]);
  });

  it.each(Object.entries(FAILING))('a turn fails if %s', async (_, responses) => {
    expect(await run(responses)).toEqual(['run.started', 'run.failed']);
  });

  it.each(Object.entries(FINISHING))('a turn finishes if %s', async (_, responses) => {
    expect(await run(responses)).toEqual(['run.started', 'run.finished']);
  });
});
