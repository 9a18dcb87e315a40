import { expect, it } from 'vitest';

import { ReplayBuffer, ReplayEvictedError } from '../src/index.js';
import { ALL, fill, words } from './events.js';

const START = { type: 'offset', offset: 0 } as const;
const KIM = { sessionPrefixes: ['kim'] };

it('a replay by prefix skips other sessions, and those that `sessions` leaves out', () => {
  const buffer = new ReplayBuffer();
  for (const [seq, session] of ['kim', 'kimberly', 'kim/1'].entries()) {
    fill(buffer, [seq], { session });
  }
  expect(words(buffer, START, undefined, KIM)).toBe('0:0 0:2');
  expect(words(buffer, ALL, undefined, KIM)).toBe('0:0 .kim 0:2 .kim/1');
  const sessions = new Set(['kim', 'kimberly']);
  expect(words(buffer, START, undefined, { ...KIM, sessions })).toBe('0:0');
});

it.each([
  ['its first Event', { perSession: 1 }, (name: string) => [name, name]],
  ['a whole session', { maxSessions: 2 }, (name: string) => [name, 'ada']],
])('a replay by prefix has a gap only if it was the one to lose %s', (_, options, toSessions) => {
  function replayAfterLossOf(name: string): string {
    const buffer = new ReplayBuffer(options);
    for (const [seq, session] of [...toSessions(name), 'kim/2'].entries()) {
      fill(buffer, [seq], { session });
    }
    return words(buffer, START, undefined, KIM);
  }
  expect(replayAfterLossOf('kimberly/1')).toBe('0:2');
  expect(() => replayAfterLossOf('kim/1')).toThrow(ReplayEvictedError);
});

it('a replay by prefix has a gap if the buffer has forgotten whose session it evicted', () => {
  const buffer = new ReplayBuffer({ maxSessions: 1, maxEvictedSessions: 1 });
  for (const session of ['kim/1', 'ada', 'kim-1']) fill(buffer, [0], { session });
  expect(() => words(buffer, START, undefined, KIM)).toThrow(ReplayEvictedError);
});

it('a replay by prefix notices a loss between its chunks, after passing those of others', () => {
  const buffer = new ReplayBuffer({ perSession: 1, chunk: 1 });
  fill(buffer, [0, 1], { session: 'ada' });
  for (const session of ['kim/1', 'kim/2']) fill(buffer, [0], { session });
  const chunks = buffer.replay(START, buffer.offset, KIM);
  chunks.next();
  fill(buffer, [1], { session: 'kim/2' });
  expect(() => chunks.next()).toThrow(ReplayEvictedError);
});
