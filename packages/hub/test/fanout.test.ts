import type { DeliveryBatch, Encoder, Sink } from '@aepkit/binding';
import { type AepEvent, type Capture, parseEvent, type WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { EVERYTHING, POST, settle, testEndpoint, TestSink, textEncoder } from './support.js';

function outcome(capture: Capture | undefined, more: object = {}): WireEvent {
  return buildWire({
    type: 'tool.completed',
    capture,
    data: { tool: { name: 'shell' }, status: 'ok', duration_ms: 5 },
    ...more,
  });
}

/** Stores the batches themselves. */
class BatchSink implements Sink {
  readonly batches: DeliveryBatch[] = [];
  write(batch: DeliveryBatch): boolean {
    this.batches.push(batch);
    return true;
  }
  drained(): Promise<void> {
    return Promise.resolve();
  }
  exhausted(): void {}
  close(): void {}
}

function watch(
  endpoint: ReturnType<typeof testEndpoint>,
  filter: object = {},
  capture?: string,
): TestSink {
  const sink = new TestSink();
  endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({
    id: 's',
    filter: { value: filter },
    ...(capture === undefined ? {} : { capture }),
  });
  return sink;
}

describe('fan-out', () => {
  it('hub passes on the received text, once per committed batch [B-005, B-141, E-058]', async () => {
    const endpoint = testEndpoint();
    const sink = watch(endpoint);
    const json = `{"id":"1","aep":"0.1","type":"x.acme.build.done","time":"2026-01-01T00:00:00Z","source":"urn:s","agent":"a","session":"s1","seq":1,"acmebig":9007199254740993,"data":{"n":2512292042121000001,"e":"\\u0041"}}`;
    await endpoint.publish(parseEvent(json), buildWire());
    expect(sink.writes).toHaveLength(1);
    expect(sink.events[0]?.json).toBe(json);
  });

  it('hub sends each subscription the Events that match its filter, and agent-scoped ones if the filter is empty [B-115, B-162]', async () => {
    const endpoint = testEndpoint();
    const all = watch(endpoint);
    const tools = watch(endpoint, { type: 'tool.*' });
    const loud = watch(endpoint, { severity: { gte: 'warning' } });
    const none = watch(endpoint, { agent: 'nobody' });
    const events = [
      buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
      buildWire({ severity: 'error' }),
      buildWire({ type: 'run.started', data: undefined }),
    ];
    await endpoint.publish(...events);
    expect(all.events).toEqual(events);
    expect(tools.events).toEqual([events[1]]);
    expect(loud.events).toEqual([events[1]]);
    expect(none.writes).toEqual([]);
  });

  it('hub delivers an Event to its sender, too', async () => {
    const { hub, log } = testEndpoint();
    const sink = new TestSink();
    const peer = { id: 'p', principal: EVERYTHING, role: 'both' as const, send: () => true };
    hub.connect({ sink, principal: EVERYTHING, peer }).subscribe({ id: 's' });
    const event = buildWire();
    const receipt = hub.ingest([event], {
      principal: EVERYTHING,
      via: 'connection',
      connection: peer,
    });
    log.commit();
    await receipt;
    expect(sink.events).toEqual([event]);
  });

  it('hub forwards a duplicate live, as it was received this time [B-110]', async () => {
    const endpoint = testEndpoint();
    const sink = watch(endpoint);
    const event = buildWire({ id: 'twice' });
    const again = parseEvent(event.json.replace('{', '{ '));
    await endpoint.publish(event);
    await endpoint.publish(again);
    await endpoint.publish(event, again);
    expect(sink.events.map(({ json }) => json)).toEqual([
      event.json,
      again.json,
      event.json,
      again.json,
    ]);
  });

  it('hub forwards Events live that the log does not store', async () => {
    const endpoint = testEndpoint({ depth: 1 });
    const sink = watch(endpoint);
    const [old, one, two] = [1, 2, 3].map((seq) => buildWire({ session: 'x', seq })) as [
      WireEvent,
      WireEvent,
      WireEvent,
    ];
    expect(await endpoint.publish(one, two, old)).toEqual(['admitted', 'admitted', 'late']);
    expect(sink.events).toEqual([one, two, old]);
  });

  it('hub stops one subscription on unsubscribe, and ignores an unknown id [B-163]', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    const first = connection.subscribe({ id: 'a', filter: { value: { agent: 'a1' } } });
    connection.subscribe({ id: 'b', filter: { value: { agent: 'b1' } } });
    connection.unsubscribe('a');
    connection.unsubscribe('never');
    await first.done;
    await publish(buildWire({ agent: 'a1' }), buildWire({ agent: 'b1' }));
    expect(sink.events.map(({ event }) => event.agent)).toEqual(['b1']);
  });

  it('hub sends an Event that matches several subscriptions of a connection once, at the widest ceiling [B-224]', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 'narrow', capture: 'none' });
    connection.subscribe({
      id: 'wide',
      filter: { value: { type: 'tool.*' } },
      capture: 'metadata',
    });
    connection.subscribe({ id: 'narrow2', capture: 'none' });
    const [tool, run] = [
      buildWire(),
      buildWire({ type: 'run.started', data: { trigger: 'user' } }),
    ];
    await publish(tool, run);
    expect(sink.events).toHaveLength(2);
    expect(sink.events[0]).toBe(tool);
    expect(sink.events[1]?.event).toMatchObject({ id: run.event.id, capture: 'none' });
    expect(sink.events[1]?.event).not.toHaveProperty('data');
  });
});

describe('a ceiling', () => {
  it('the ceiling of a consumer limits its subscriptions, live and replayed, whatever they ask for [B-139]', async () => {
    const endpoint = testEndpoint();
    const sinks = [undefined, 'none', 'full'].map((capture) => {
      const sink = new TestSink();
      const connection = endpoint.hub.connect({
        sink,
        principal: { ...EVERYTHING, ceiling: 'metadata' },
      });
      connection.subscribe({ id: 's', ...(capture === undefined ? {} : { capture }) });
      return sink;
    });
    await endpoint.publish(
      buildWire({
        type: 'run.started',
        capture: 'full',
        data: { trigger: 'user', prompt: 'hello' },
      }),
    );
    const late = new TestSink();
    endpoint.hub
      .connect({ sink: late, principal: { ...EVERYTHING, ceiling: 'metadata' } })
      .subscribe({ id: 's', from: 'all' });
    await settle();
    expect(
      [...sinks, late].map(({ events }) =>
        events.map(({ event: { capture, data } }) => [capture, data]),
      ),
    ).toEqual([
      [['metadata', { trigger: 'user' }]],
      [['none', undefined]],
      [['metadata', { trigger: 'user' }]],
      [['metadata', { trigger: 'user' }]],
    ]);
  });

  const levels: readonly (Capture | undefined)[] = [
    'none',
    'metadata',
    'redacted',
    'full',
    undefined,
  ];
  const expected: Record<string, readonly (Capture | undefined)[]> = {
    none: ['none', 'none', 'none', 'none', 'none'],
    metadata: ['none', 'metadata', 'metadata', 'metadata', 'metadata'],
    redacted: ['none', 'metadata', 'redacted', 'redacted', 'redacted'],
    full: ['none', 'metadata', 'metadata', 'full', 'full'],
    absent: ['none', undefined, undefined, undefined, undefined],
  };
  for (const [level, outcomes] of Object.entries(expected)) {
    it(`hub lowers Events to ${level} and never raises them, live and in a replay [B-102, B-139, B-140, B-142, B-143, B-144, B-146, E-100, E-103, E-105, E-107]`, async () => {
      const endpoint = testEndpoint();
      const event = outcome(
        level === 'absent' ? undefined : (level as Capture),
        level === 'none' ? { data: undefined } : {},
      );
      const live = levels.map((ceiling) => watch(endpoint, {}, ceiling));
      await endpoint.publish(event);
      const replayed = levels.map((ceiling) => {
        const sink = new TestSink();
        endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({
          id: 's',
          from: 'all',
          ...(ceiling === undefined ? {} : { capture: ceiling }),
        });
        return sink;
      });
      await settle();
      expect(live.map((sink) => sink.events[0]?.event.capture)).toEqual(outcomes);
      expect(replayed.map((sink) => sink.events[0]?.json)).toEqual(
        live.map((sink) => sink.events[0]?.json),
      );
      for (const sink of live) {
        const got = sink.events[0]!;
        if (got.event.capture === event.event.capture) expect(got).toBe(event);
        else expect(got.event.data === undefined).toBe(got.event.capture === 'none');
      }
    });
  }

  it('hub applies the filter to the Event as stored, then the ceiling', async () => {
    const endpoint = testEndpoint();
    const sink = watch(endpoint, { capture: 'full' }, 'metadata');
    await endpoint.publish(outcome('full'), outcome('metadata'));
    expect(sink.events.map(({ event }) => event.capture)).toEqual(['metadata']);
  });

  it('hub closes only the consumers for which an Event cannot be lowered', async () => {
    const incidents: unknown[] = [];
    const endpoint = testEndpoint({ onIncident: (incident) => incidents.push(incident) });
    const [open, gated] = [watch(endpoint), watch(endpoint, {}, 'metadata')];
    const good = outcome('full');
    const lying: WireEvent = { event: good.event, json: '[]' };
    // Unlike the hub, a log takes it.
    const appending = endpoint.log.append([lying]);
    endpoint.log.commit();
    await appending;
    expect(open.events).toEqual([lying]);
    expect(gated.seen).toEqual([{ type: 'close', reason: 'internal-error', delivered: [] }]);
    expect(incidents).toHaveLength(1);
  });
});

describe('sharing', () => {
  it('hub shares one batch between consumers of the same Events, whatever their filters and ceilings, and encodes it once per encoder', async () => {
    const { hub, publish } = testEndpoint();
    const requests = [
      {},
      { filter: { value: { agent: 'a1' } } },
      { filter: { value: { type: 'tool.*' } }, capture: 'full' },
      { capture: 'redacted' },
    ];
    const sinks = requests.map((request) => {
      const sink = new BatchSink();
      hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', ...request });
      return sink;
    });
    const odd = new BatchSink();
    hub
      .connect({ sink: odd, principal: EVERYTHING })
      .subscribe({ id: 's', filter: { value: { severity: 'error' } } });
    const events = [buildWire(), buildWire({ severity: 'error' }), buildWire()];
    await publish(...events);
    const batches = sinks.map((sink) => sink.batches[0]!);
    expect(new Set(batches).size).toBe(1);
    let calls = 0;
    const encoder: Encoder = (event) => {
      calls++;
      return textEncoder(event);
    };
    const bytes = batches.map((batch) => batch.encoded(encoder));
    expect(new Set(bytes).size).toBe(1);
    expect(new TextDecoder().decode(bytes[0])).toBe(events.map(({ json }) => `${json}\n`).join(''));
    // One Event is in two batches. Its frame is still made only once.
    odd.batches[0]!.encoded(encoder);
    expect(calls).toBe(3);
    expect(batches[0]!.encoded(textEncoder)).not.toBe(bytes[0]);
  });

  it('hub encodes frames of a single consumer together if they are strings', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new BatchSink();
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    const events = [buildWire(), buildWire(), buildWire({ agent: 'ä' })];
    await publish(...events);
    let frames = 0;
    const frame: Encoder = (event) => {
      frames++;
      return textEncoder(event);
    };
    const encoder: Encoder = Object.assign(frame, {
      text: ({ json }: { readonly json: string }) => `${json}\n`,
    });
    const bytes = sink.batches[0]!.encoded(encoder);
    expect(new TextDecoder().decode(bytes)).toBe(events.map(({ json }) => `${json}\n`).join(''));
    expect([frames, sink.batches[0]!.encoded(encoder) === bytes]).toEqual([0, true]);
  });

  it('hub lowers an Event once per ceiling', async () => {
    const endpoint = testEndpoint();
    const sinks = [
      watch(endpoint, {}, 'metadata'),
      watch(endpoint, { agent: 'a1' }, 'metadata'),
      watch(endpoint, {}, 'none'),
    ];
    await endpoint.publish(outcome('full'));
    const [first, second, third] = sinks.map((sink) => sink.events[0]);
    expect(first).toBe(second);
    expect(third).not.toBe(first);
  });
});

describe('a sink', () => {
  it('hub closes a sink that throws, and continues for the sender and the others', async () => {
    const incidents: unknown[] = [];
    const endpoint = testEndpoint({ onIncident: (incident) => incidents.push(incident) });
    const bad = watch(endpoint);
    const good = watch(endpoint);
    bad.onWrite = () => {
      throw new Error('boom');
    };
    expect(await endpoint.publish(buildWire())).toEqual(['admitted']);
    await endpoint.publish(buildWire());
    expect(good.events).toHaveLength(2);
    expect(bad.closing?.reason).toBe('internal-error');
    expect(incidents).toMatchObject([{ type: 'sink-failed' }]);
    expect(endpoint.hub.stats()).toMatchObject({
      connections: 1,
      incidents: 1,
      closed: { 'internal-error': 1 },
    });
  });

  it('hub puts the current batch into the replay of a sink that subscribes during a write, and does not send it live [B-215]', async () => {
    const { hub, publish } = testEndpoint();
    const sinks = [new TestSink(), new TestSink()];
    const connections = sinks.map((sink) => hub.connect({ sink, principal: EVERYTHING }));
    for (const connection of connections) {
      connection.subscribe({ id: 'a', filter: { value: { agent: 'a1' } } });
    }
    let asked = false;
    sinks[0]!.onWrite = () => {
      if (asked) return;
      asked = true;
      // The current fan-out has not reached the second connection yet.
      for (const connection of connections) {
        connection.subscribe({ id: 'b', filter: { value: { agent: 'b1' } }, from: 'all' });
      }
    };
    const wires = [buildWire({ agent: 'a1' }), buildWire({ agent: 'b1' })];
    await publish(...wires);
    await settle();
    await publish(buildWire({ agent: 'b1', id: 'later' }));
    await settle();
    for (const sink of sinks) {
      expect(sink.ids).toEqual([...wires.map(({ event }) => event.id), 'later']);
    }
  });

  it('hub lets a sink unsubscribe or close during a write', async () => {
    const endpoint = testEndpoint();
    const { hub, log } = endpoint;
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 'a' });
    const other = new TestSink();
    const otherConnection = hub.connect({ sink: other, principal: EVERYTHING });
    otherConnection.subscribe({ id: 'a' });
    sink.onWrite = () => {
      connection.close();
      otherConnection.close();
    };
    const receipt = hub.ingest([buildWire()], POST);
    log.commit();
    await receipt;
    expect(sink.events).toHaveLength(1);
    expect(other.seen).toEqual([]);
    expect(hub.stats()).toMatchObject({ connections: 0, subscriptions: 0, closed: { peer: 2 } });
  });

  it('a connection gets no subscription if the delivery that subscribing flushes closes it', async () => {
    const { hub, publish } = testEndpoint();
    const [first, second] = [new TestSink(), new TestSink()];
    hub.connect({ sink: first, principal: EVERYTHING }).subscribe({ id: 'a' });
    const connection = hub.connect({ sink: second, principal: EVERYTHING });
    connection.subscribe({ id: 'a' });
    second.onWrite = () => connection.close();
    let error: unknown;
    first.onWrite = () => {
      try {
        connection.subscribe({ id: 'b' });
      } catch (thrown) {
        error = thrown;
      }
    };
    await publish(buildWire());
    expect(error).toMatchObject({ code: 'closing' });
    expect(hub.stats()).toMatchObject({ connections: 1, subscriptions: 1 });
  });
});

describe('matching', () => {
  it('hub never matches members of data [B-120, E-006]', async () => {
    const endpoint = testEndpoint();
    const sink = watch(endpoint, { tool: 'shell' });
    await endpoint.publish(buildWire({ data: { tool: 'shell' } }), buildWire({ tool: 'shell' }));
    expect(sink.events.map(({ event }) => (event as AepEvent & { tool?: string }).tool)).toEqual([
      'shell',
    ]);
  });
});
