import { compileFilter } from '@aepkit/attr-match';
import type { EventFilter, WireEvent } from '@aepkit/envelope';
import { headOf } from '@aepkit/envelope/internal';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { SharedBatch, SharedDelivery } from '../src/delivery.js';
import type { LiveSubscription, QueuedBatch } from '../src/fanout.js';
import { createHub, type EventLog, memoryLog } from '../src/index.js';
import { LiveSegment } from '../src/segments.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

const [a, b] = [{ id: 'a' }, { id: 'b' }] as unknown as [LiveSubscription, LiveSubscription];

function queued(events: readonly WireEvent[], admitted = true): QueuedBatch {
  return {
    batch: new SharedBatch(
      events.map((event) => new SharedDelivery(event, admitted ? 'admitted' : 'duplicate')),
    ),
    sole: a,
    matched: [],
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

  it('LiveSegment drops debug and info from the front until it has the target size', () => {
    const segment = new LiveSegment(0);
    const chatter = buildSession(4);
    const loud = buildSession(4, { severity: 'error', first: 10 });
    segment.push(queued([chatter[0]!, loud[0]!]));
    segment.push(queued([chatter[1]!]));
    segment.push(queued([loud[1]!]));
    segment.push(queued([chatter[2]!, loud[2]!, chatter[3]!]));
    const last = queued([chatter[2]!]).batch.bytes;
    expect(segment.thin(segment.bytes - 1)).toBe(1);
    expect(segment.thin(segment.bytes - last)).toBe(1);
    expect(segment.thin(segment.bytes)).toBe(0);
    const rest = segment.bytes;
    expect(segment.thin(0)).toBe(2);
    expect(segment.bytes).toBe(rest - queued(chatter.slice(2)).batch.bytes);
    expect(segment.thin(0)).toBe(0);
    segment.push(queued([chatter[0]!]));
    expect(segment.thin(0)).toBe(1);
    expect(idsOf(segment.take(Infinity))).toEqual(ids(loud.slice(0, 3)));
    expect(segment.thin(0)).toBe(0);
    expect([segment.bytes, segment.isEmpty]).toEqual([0, true]);
  });

  it('LiveSegment drops the Events that the log can deliver again, and keeps the others in order', () => {
    const segment = new LiveSegment(0);
    const [one, two, three] = [buildSession(2), buildSession(2), buildSession(1)];
    segment.push(queued(one, false));
    segment.push(queued(two));
    segment.push(queued(three, false));
    segment.dropAdmitted();
    expect(segment.bytes).toBe(queued([...one, ...three], false).batch.bytes);
    expect(idsOf(segment.take(Infinity))).toEqual(ids([...one, ...three]));
  });

  it('LiveSegment removes the Events that only one subscription wanted', () => {
    const segment = new LiveSegment(0);
    const events = buildSession(3);
    const { batch } = queued(events);
    segment.push({ batch, sole: undefined, matched: [[a], [a, b], [b]] });
    segment.push({ batch, sole: undefined, matched: [[a], [a], [a]] });
    segment.push({ batch, sole: b, matched: [] });
    segment.remove(a);
    const [first, second] = segment.take(Infinity);
    expect(idsOf([first!])).toEqual(ids(events.slice(1)));
    expect(first!.matched.flat()).toEqual([b, b]);
    expect(second!.batch).toBe(batch);
  });

  it('LiveSegment shares a thinned batch with every other segment that contains it', () => {
    const shared = queued([...buildSession(2), buildWire({ severity: 'error' })]);
    const segments = [new LiveSegment(0), new LiveSegment(0)];
    for (const segment of segments) {
      segment.push(shared);
      segment.thin(0);
    }
    const [first, second] = segments.map((segment) => segment.take(1)[0]!.batch);
    expect(first).toBe(second);
    expect(first!.deliveries).toHaveLength(1);
  });
});

describe('a filtered replay', () => {
  const events = [
    buildWire({ id: 'first', session: 's1', seq: 0, type: 'run.started' }),
    buildWire({ id: 'loud', session: 's1', seq: 1, type: 'tool.failed', severity: 'error' }),
    buildWire({ id: 'other', session: 's2', seq: 0, type: 'tool.failed', source: 'aep://b' }),
    buildWire({ id: 'restarted', session: 's2', epoch: 1, seq: 0, type: 'run.started' }),
  ];

  /** Replays from a log that has heads, and notes whether anything had to be parsed. */
  async function replay(filter: EventFilter) {
    let hasParsed = false;
    const toLazy = (wire: WireEvent): WireEvent => ({
      json: wire.json,
      head: headOf(wire),
      get event() {
        hasParsed = true;
        return wire.event;
      },
    });
    const stored = memoryLog();
    const log: EventLog = {
      ...stored,
      async *replay(...range) {
        for await (const chunk of stored.replay(...range)) {
          yield chunk.map((step) => ('wire' in step ? { ...step, wire: toLazy(step.wire) } : step));
        }
      },
    };
    const hub = createHub({ events: log });
    await hub.ingest(events, POST);
    const sink = new TestSink();
    const request = { id: 's', from: 'all', live: false, filter: compileFilter(filter) } as const;
    hub.connect({ sink, principal: EVERYTHING }).subscribe(request);
    await settle();
    await hub.close();
    return { hasParsed, ids: sink.ids };
  }

  it.each<[EventFilter, string[]]>([
    [{ session: 's1' }, ['first', 'loud']],
    [{ type: 'tool.*' }, ['loud', 'other']],
    [{ source: 'aep://b', type: 'tool.failed', session: 's2' }, ['other']],
  ])('a replay of %j parses no Event', async (filter, ids) => {
    expect(await replay(filter)).toEqual({ hasParsed: false, ids });
  });

  it.each<[EventFilter, string[]]>([
    [{ session: 's1', severity: 'error' }, ['loud']],
    [{ epoch: 1 }, ['restarted']],
  ])('a replay of %j reads the attributes that a head lacks', async (filter, ids) => {
    expect(await replay(filter)).toEqual({ hasParsed: true, ids });
  });
});
