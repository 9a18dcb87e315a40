import '@aepkit/testkit/home-guard';

import type { AssistantContent, ModelMessage } from 'ai';
import { expect, it } from 'vitest';

import { pruneUnanswered } from '../src/index.js';

const user = (content: string): ModelMessage => ({ role: 'user', content });
const assistant = (content: AssistantContent): ModelMessage => ({ role: 'assistant', content });
const thought = { type: 'reasoning', text: 'Hmm' } as const;
const ids = { toolCallId: 'c1', toolName: 'refund' };
const call = { type: 'tool-call', ...ids, input: {} } as const;
const result: ModelMessage = {
  role: 'tool',
  content: [{ type: 'tool-result', ...ids, output: { type: 'text', value: 'Paid' } }],
};
const refunded = [user('Refund me'), assistant([thought, call]), result];

it('a sound history stays as it is', () => {
  for (const history of [[], refunded, [...refunded, assistant('Done'), user('Thanks')]]) {
    expect(pruneUnanswered(history)).toEqual(history);
  }
});

it('messages that got no answer, a blank one or only reasoning are left out', () => {
  const history = [user('1'), user('2'), assistant(' '), user('3'), assistant([thought])];
  expect(pruneUnanswered([...history, user('Hello')])).toEqual([user('Hello')]);
});

it('a turn that ended after a call keeps it, and gets a placeholder for its answer', () => {
  const history = [...refunded, assistant([thought]), user('Too long'), user('Hello')];
  expect(pruneUnanswered(history)).toEqual([
    ...refunded,
    assistant('(interrupted)'),
    user('Hello'),
  ]);
});

it("the assistant's consecutive messages are joined, without changing the originals", () => {
  const history = [assistant([thought]), assistant('Sure'), assistant([call])];
  expect(pruneUnanswered(history)).toEqual([
    assistant([thought, { type: 'text', text: 'Sure' }, call]),
  ]);
  expect(history[0]).toEqual(assistant([thought]));
});

it('joined texts stay separate paragraphs', () => {
  expect(pruneUnanswered([assistant('It ships on'), assistant('Good news')])).toMatchObject([
    { content: [{ text: 'It ships on' }, { text: '\n\nGood news' }] },
  ]);
});

it("a system message doesn't count as an answer", () => {
  const rest: ModelMessage[] = [{ role: 'system', content: 'Be brief' }, user('Hello')];
  expect(pruneUnanswered([user('Too long'), ...rest])).toEqual(rest);
});
