// A restarted server gets a session's open run and question again, and then its new Events. That
// must not hide what was lost in between from a consumer that resumes by position.
import { postEvents } from '@aepkit/binding-http/client';
import { openSocket } from '@aepkit/binding-ws/client';
import type { Position, WireEvent } from '@aepkit/envelope';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';

import { createServer } from '../src/index.js';

const EVENTS = [
  buildWire({ seq: 0, type: 'run.started' }),
  buildWire({ seq: 3, type: 'attention.requested' }),
  buildWire({ seq: 9, type: 'x.aepkit.session.claimed' }),
];

/** Each resumes between the Events that come `before` and `after`. */
const consumers = {
  async server(before: WireEvent[], from: Position[], after: WireEvent[]) {
    const aep = createServer({ anonymousCeiling: 'full' });
    onTestFinished(aep.close);
    const url = await aep.listen(0);
    const hello = { role: 'consumer', identity: { agent: 'demo' } } as const;
    const peer = await openSocket(new WebSocket(`${url}/socket`), hello);
    for (const wire of before) await postEvents(`${url}/events`, wire);
    await peer.subscribe({ from });
    for (const wire of after) await postEvents(`${url}/events`, wire);
    return peer;
  },
  async buffer(before: WireEvent[], from: Position[], after: WireEvent[]) {
    const buffer = new ReplayBuffer();
    for (const wire of before) buffer.admit(wire);
    const follower = buffer.follow(from);
    for (const wire of after) buffer.admit(wire);
    return follower;
  },
};

describe.each(Object.entries(consumers))('a %s with resent starts', (_, resume) => {
  it.each([
    { seq: 2, stored: 0, markers: 1 },
    { seq: 2, stored: 3, markers: 1 },
    { seq: 5, stored: 0, markers: 1 },
    { seq: 5, stored: 2, markers: 1 },
    { seq: 5, stored: 3, markers: 1 },
    { seq: 8, stored: 0, markers: 0 },
    { seq: 8, stored: 2, markers: 0 },
    { seq: 8, stored: 3, markers: 0 },
  ])('has $markers gaps after seq $seq, if $stored Events came first', async (row) => {
    const from = [{ session: 's1', epoch: 0, seq: row.seq }];
    const items = await resume(EVENTS.slice(0, row.stored), from, EVENTS.slice(row.stored));
    let markers = 0;
    for await (const item of items) {
      if (item.type === 'exhausted') markers += 1;
      if (item.type === 'event' && item.event.seq === 9) break;
    }
    expect(markers).toBe(row.markers);
  });
});
