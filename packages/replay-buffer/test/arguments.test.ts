import { expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { range, wire } from './events.js';

const wires = range(0, 3).map((seq) => wire({ seq }));
const { event } = wires[0]!;
const session = event.session!;
const buffer = new ReplayBuffer();

it.each<[string, () => unknown, string]>([
  ['a number for the options', () => new ReplayBuffer(100 as never), '{ perSession'],
  ['admit of a list', () => buffer.admit(wires as never), 'one Event'],
  ["follow from 'start'", () => buffer.follow('start' as never), "'all'"],
  ['follow from a bare position', () => buffer.follow({ session, seq: 1 } as never), 'a list'],
  ['a seq of NaN', () => buffer.follow([{ session, seq: NaN }]), 'integers'],
  ["a seq of '197'", () => buffer.follow([{ session, seq: '197' as never }]), 'integers'],
  ["replay from 'all'", () => buffer.replay('all' as never, 0), "{ type: 'all' }"],
  [
    'replay without an end',
    () => buffer.replay({ type: 'all' }, undefined as never),
    'buffer.offset',
  ],
  ['missed without a seq', () => buffer.missed({ session } as never), 'integers'],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});
