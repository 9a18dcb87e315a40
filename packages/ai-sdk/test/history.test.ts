import '@aepkit/testkit/home-guard';

import type { AssistantContent, ModelMessage, UserContent } from 'ai';
import { expect, it } from 'vitest';

import { pruneUnanswered } from '../src/index.js';

const user = (content: UserContent): ModelMessage => ({ role: 'user', content });
const assistant = (content: AssistantContent): ModelMessage => ({ role: 'assistant', content });
const thought = { type: 'reasoning', text: 'Hmm' } as const;
const ids = { toolCallId: 'c1', toolName: 'refund' };
const call = { type: 'tool-call', ...ids, input: {} } as const;
const result: ModelMessage = {
  role: 'tool',
  content: [{ type: 'tool-result', ...ids, output: { type: 'text', value: 'Paid' } }],
};
const refunded = [user('Refund me'), assistant([thought, call]), result];
const interrupted = assistant('(interrupted)');
const tooLong = user('x'.repeat(2001));
const words = (length: number) => ({ type: 'text', text: 'x'.repeat(length) }) as const;

it('a sound history stays as it is', () => {
  for (const history of [[], refunded, [...refunded, assistant('Done'), user('Thanks')]]) {
    expect(pruneUnanswered(history)).toEqual(history);
  }
});

it('a question survives three turns with no answer, a blank one or only reasoning', () => {
  const history = [user('1'), user('2'), assistant(' '), user('3'), assistant([thought])];
  expect(pruneUnanswered([...history, user('Hello')])).toEqual([
    ...['1', '2', '3'].flatMap((text) => [user(text), interrupted]),
    user('Hello'),
  ]);
});

it("a short message is left out after three more failed turns, and doesn't come back", () => {
  const history = ['Forbidden', '1', '2', '3', 'Hello'].map(user);
  const pruned = [...['1', '2', '3'].flatMap((text) => [user(text), interrupted]), user('Hello')];
  expect(pruneUnanswered(history)).toEqual(pruned);
  const later = [assistant('Hi'), user('Thanks')];
  expect(pruneUnanswered([...history, ...later])).toEqual([...pruned, ...later]);
});

it('each outage has its own count', () => {
  const outage = [user('1'), user('2'), user('3'), user('4'), assistant('Done')];
  const pruned = pruneUnanswered(outage);
  expect(pruneUnanswered([...outage, ...outage])).toEqual([...pruned, ...pruned]);
});

it.each([
  ['is too long', tooLong],
  ['is too long in all', user([words(1000), words(1001)])],
  ['has an attachment', user([{ type: 'file', mediaType: 'image', data: new URL('https://a/b') }])],
])('a message that %s is left out at once, unless it was answered or is the last', (_, message) => {
  const [question, next] = [user('Where is it?'), user('Hello')];
  expect(pruneUnanswered([question, message, next])).toEqual([question, interrupted, next]);
  const sound = [message, assistant('Done'), message];
  expect(pruneUnanswered(sound)).toEqual(sound);
});

it.each([
  ['a string', user('x'.repeat(2000))],
  ['parts', user([words(1000), words(1000)])],
])('2,000 characters in %s still count as short', (_, message) => {
  expect(pruneUnanswered([message, user('Hello')])).toEqual([message, interrupted, user('Hello')]);
});

it('a turn that ended after a call keeps it, and gets a placeholder for its answer', () => {
  const history = [...refunded, assistant([thought]), tooLong, user('Hello')];
  expect(pruneUnanswered(history)).toEqual([...refunded, interrupted, user('Hello')]);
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
  expect(pruneUnanswered([tooLong, ...rest])).toEqual(rest);
  expect(pruneUnanswered([user('Hi'), ...rest])).toEqual([user('Hi'), interrupted, ...rest]);
});
