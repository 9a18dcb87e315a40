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

const event = (seq: number, type: string, epoch = 0) =>
  buildWire({ id: `e${epoch}-${seq}`, epoch, seq, type });

describe.each(Object.entries(consumers))('a %s with resent starts', (_, resume) => {
  /** Resumes from `seq` once some of the Events are stored, and reads up to the last one. */
  async function countMarkers(events: WireEvent[], stored: number, seq: number): Promise<number> {
    const from = [{ session: 's1', epoch: 0, seq }];
    let markers = 0;
    for await (const item of await resume(events.slice(0, stored), from, events.slice(stored))) {
      if (item.type === 'exhausted') markers += 1;
      if (item.type === 'event' && item.json === events.at(-1)?.json) break;
    }
    return markers;
  }

  it.each([
    { seq: 0, markers: 1 },
    { seq: 2, markers: 1 },
    { seq: 3, markers: 1 },
    { seq: 5, markers: 1 },
    { seq: 8, markers: 0 },
  ])('has $markers gaps after seq $seq, whenever the consumer resumes', async (row) => {
    for (let stored = 0; stored <= EVENTS.length; stored += 1) {
      expect(await countMarkers(EVENTS, stored, row.seq), `${stored} stored`).toBe(row.markers);
    }
  });

  it('has no gap if the next Event directly follows the starts', async () => {
    const events = [
      event(2, 'run.started'),
      event(3, 'attention.requested'),
      event(4, 'run.finished'),
    ];
    expect(await countMarkers(events, 2, 2)).toBe(0);
  });

  it.each([
    ['session.started', 'run.started'],
    ['run.started', 'progress.status', 'attention.requested'],
  ])('has no gap if an agent restarts after %s and %s', async (...types) => {
    const events = [...types.map((type, seq) => event(seq, type)), event(0, 'progress.status', 1)];
    expect(await countMarkers(events, types.length, types.length - 1)).toBe(0);
  });
});

it("doesn't take a run's start for a resend once the session's start is evicted", () => {
  const buffer = new ReplayBuffer({ perSession: 1 });
  for (const wire of [event(0, 'session.started'), event(1, 'run.started')]) buffer.admit(wire);
  const positions = [{ session: 's1', epoch: 0, seq: 1 }];
  const steps = [...buffer.replay({ type: 'positions', positions }, buffer.offset)].flat();
  expect(steps).toEqual([{ type: 'session-end', session: 's1' }]);
});

it('still expects a gap if the Event after it arrives during the replay', () => {
  const buffer = new ReplayBuffer({ chunk: 1 });
  buffer.admit(event(3, 'run.started'));
  const positions = [{ session: 's1', epoch: 0, seq: 2 }];
  const replay = buffer.replay({ type: 'positions', positions }, buffer.offset);
  replay.next();
  buffer.admit(event(9, 'progress.status'));
  expect([...replay].flat()).toMatchObject([{ gap: true, after: { epoch: 0, seq: 3 } }]);
});
