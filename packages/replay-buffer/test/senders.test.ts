import { expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { wire } from './events.js';

const event = (session: string, seq = 0) => wire({ id: `${session}-${seq}`, session, seq });
const routed = (session: string, id: string) =>
  wire({ type: 'attention.routed', id, session, seq: undefined, data: undefined });

function storedIds(buffer: ReplayBuffer): string[] {
  const steps = [...buffer.replay({ type: 'offset', offset: 0, skipEvicted: true }, Infinity)];
  return steps.flat().flatMap((step) => (step.type === 'event' ? step.wire.event.id : []));
}

it('a sender can fill the buffer, but a flood of sessions only evicts its own', () => {
  const buffer = new ReplayBuffer({ maxSessions: 4 });
  for (const name of 'abcd') buffer.admit(event(name), 'kim');
  expect(storedIds(buffer)).toHaveLength(4);
  for (const name of 'XY') buffer.admit(event(name), 'ada');
  for (const name of 'efghi') buffer.admit(event(name), 'kim');
  expect(storedIds(buffer)).toEqual(['X-0', 'Y-0', 'h-0', 'i-0']);
});

it('among senders with as many sessions, the idlest one is evicted', () => {
  const buffer = new ReplayBuffer({ maxSessions: 2 });
  buffer.admit(event('a'), 'ada');
  buffer.admit(event('k'), 'kim');
  buffer.admit(event('a', 1), 'ada');
  buffer.admit(event('l'), 'lee');
  expect(storedIds(buffer)).toEqual(['a-0', 'a-1', 'l-0']);
});

it.each([
  ['one long session', (i: number) => event('long', i)],
  ['many sessions', (i: number) => event(`s${i}`)],
  ["Events about another sender's session", (i: number) => routed('mine', `r${i}`)],
])('a flood of bytes in %s only evicts its sender', (_, next) => {
  const buffer = new ReplayBuffer({ maxBytes: 30_000 });
  buffer.admit(event('mine'), 'ada');
  buffer.admit(routed('mine', 'asked'), 'lee');
  for (let i = 0; i < 200; i++) expect(buffer.admit(next(i), 'kim')).toBe('admitted');
  // The newcomer takes its room from the flood, too.
  buffer.admit(event('new'), 'ada');
  expect(storedIds(buffer)).toEqual(expect.arrayContaining(['mine-0', 'asked', 'new-0']));
  expect(buffer.stats().bytes).toBeLessThanOrEqual(30_000);
});

it("one author's commands can't push another's out of a session", () => {
  const buffer = new ReplayBuffer({ perSession: 2 });
  buffer.admit(event('s'), 'ada');
  buffer.admit(routed('s', 'first'), 'lee');
  for (const id of 'abc') buffer.admit(routed('s', id), 'kim');
  expect(storedIds(buffer)).toEqual(['s-0', 'first', 'b', 'c']);
  expect(buffer.findForeign(routed('s', 'first'))).toMatchObject({ sender: 'lee' });
  expect(buffer.findForeign(routed('s', 'a'))).toBeUndefined();
});

it('an Event without a position costs the same however many sources its session has', () => {
  const costs = [1, 50].map((sources) => {
    const buffer = new ReplayBuffer();
    for (let i = 0; i < sources; i++) buffer.admit(wire({ session: 's', source: `aep://${i}` }));
    const before = buffer.stats().bytes;
    buffer.admit(routed('s', 'r'));
    return buffer.stats().bytes - before;
  });
  expect(costs[1]).toBe(costs[0]);
});

it("a flood doesn't make a replay of another session report a loss", () => {
  const buffer = new ReplayBuffer({ maxSessions: 2, maxEvictedSessions: 1 });
  buffer.admit(event('mine'), 'ada');
  for (const name of 'abcd') buffer.admit(event(name), 'kim');
  const hint = { sessions: new Set(['mine']) };
  expect([...buffer.replay({ type: 'offset', offset: 0 }, Infinity, hint)].flat()).toHaveLength(1);
});
