import { expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { wire } from './events.js';

it.each([
  ['perSession', 1],
  ['maxSessions', 1],
  ['maxBytes', 1],
  ['chunk', 1],
  ['maxEvictedSessions', 0],
] as const)('buffer accepts whole numbers from %2$i and Infinity for %1$s', (name, least) => {
  for (const value of [least, least + 1, Infinity]) {
    expect(() => new ReplayBuffer({ [name]: value })).not.toThrow();
  }
  for (const value of [least - 1, -1, 1.5, NaN, -Infinity, '5' as unknown as number]) {
    expect(() => new ReplayBuffer({ [name]: value })).toThrow(RangeError);
  }
});

it('buffer does not change the options of the caller', () => {
  const options = Object.freeze({ perSession: 3 });
  new ReplayBuffer(options);
  expect(options).toEqual({ perSession: 3 });
});

it('buffer limits sessions only if asked to', () => {
  const buffers = [new ReplayBuffer(), new ReplayBuffer({ maxSessions: 1000 })];
  for (let index = 0; index < 1500; index += 1) {
    const event = wire({ session: `s${index}` });
    for (const buffer of buffers) buffer.admit(event);
  }
  expect(buffers.map((buffer) => buffer.stats().sessions)).toEqual([1500, 1000]);
});
