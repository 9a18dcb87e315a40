import { expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { wire } from './events.js';

it('a position without an epoch is in epoch 0, and a sender can be a number', async () => {
  const wires = [0, 3].map((seq) => wire({ seq }));
  const session = wires[0]!.event.session!;
  const buffer = new ReplayBuffer({ perSession: undefined });
  for (const each of wires) buffer.admit(each, 42);
  buffer.missed({ session, seq: 3 });
  expect(
    await Array.fromAsync(buffer.follow([{ session, seq: 0 }], { live: false })),
  ).toMatchObject([{ session, epoch: 0, seq: 3 }, { json: wires[1]!.json }]);
});
