import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { SharedBatch, SharedDelivery } from '../src/delivery.js';
import type { LiveBatch, LiveSubscription, QueuedBatch } from '../src/fanout.js';
import { LiveSegment } from '../src/live-segment.js';
import { Backlog } from '../src/replay/backlog.js';

const [a, b] = [{ id: 'a' }, { id: 'b' }] as unknown as [LiveSubscription, LiveSubscription];

function queued(events: readonly WireEvent[], admitted = true, after = 0): LiveBatch {
  return {
    batch: new SharedBatch(
      events.map((event) => new SharedDelivery(event, admitted ? 'admitted' : 'unbuffered')),
    ),
    sole: a,
    matched: [],
    after,
  };
}

function idsOf(batches: readonly QueuedBatch[]): string[] {
  return batches.flatMap(({ batch }) => batch.deliveries.map(({ wire }) => wire.event.id));
}

function ids(events: readonly WireEvent[]): string[] {
  return events.map(({ event }) => event.id);
}

describe('a live segment', () => {
  it('LiveSegment returns batches in order, at least one and no more bytes than requested', () => {
    const segment = new LiveSegment(0);
    const events = buildSession(3_000);
    for (const event of events) segment.push(queued([event]));
    const got: string[] = [];
    got.push(...idsOf(segment.take(1)));
    expect(got).toHaveLength(1);
    const [next] = events.slice(1).map((event) => queued([event]).batch.bytes);
    expect(segment.take(2 * next!)).toHaveLength(2);
    got.push(...ids(events.slice(1, 3)));
    while (!segment.isEmpty) got.push(...idsOf(segment.take(10_000)));
    expect(got).toEqual(ids(events));
    expect(segment.bytes).toBe(0);
    expect(segment.take(1)).toEqual([]);
  });

  it('LiveSegment skips the Events that the log can deliver again, and keeps the others in order', () => {
    const segment = new LiveSegment(0);
    const [one, two, three] = [buildSession(2), buildSession(2), buildSession(1)];
    segment.push(queued(one, false, 7));
    segment.push(queued(two));
    segment.push(queued(three, false));
    segment.skipStored(new Backlog(undefined, 'c1'));
    expect(segment.from).toBe(7);
    expect(segment.bytes).toBe(queued([...one, ...three], false).batch.bytes);
    expect(idsOf(segment.take(Infinity))).toEqual(ids([...one, ...three]));
  });

  it('LiveSegment removes the Events that only one subscription wanted', () => {
    const segment = new LiveSegment(0);
    const events = buildSession(3);
    const { batch } = queued(events);
    segment.push({ batch, after: 0, sole: undefined, matched: [[a], [a, b], [b]] });
    segment.push({ batch, after: 0, sole: undefined, matched: [[a], [a], [a]] });
    segment.push({ batch, after: 0, sole: b, matched: [] });
    segment.remove(a);
    const [first, second] = segment.take(Infinity);
    expect(idsOf([first!])).toEqual(ids(events.slice(1)));
    expect(first!.matched.flat()).toEqual([b, b]);
    expect(second!.batch).toBe(batch);
  });

  it('LiveSegment shares the rest of a batch with every other segment that contains it', () => {
    const deliveries = (['admitted', 'unbuffered'] as const).map(
      (admission) => new SharedDelivery(buildWire(), admission),
    );
    const batch = new SharedBatch(deliveries);
    const segments = [new LiveSegment(0), new LiveSegment(0)];
    for (const segment of segments) {
      segment.push({ ...queued([]), batch });
      segment.skipStored(new Backlog(undefined, 'c1'));
    }
    const [first, second] = segments.map((segment) => segment.take(1)[0]!.batch);
    expect(first).toBe(second);
    expect(first!.deliveries).toHaveLength(1);
  });
});
