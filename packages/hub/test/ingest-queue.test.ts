import { buildSession, tick } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { toBatch } from '../src/check-batch.js';
import { type Hub, HubError, type Ingress } from '../src/index.js';
import { IngestQueue } from '../src/ingest-queue.js';

const FROM: Ingress = {
  principal: { name: 'log', scopes: new Set(['emit']), authenticated: true },
  via: 'link',
};

/** A hub that remembers its calls, and fails on demand. */
function queueTo(
  failures: (HubError | Error)[] = [],
  refuse?: (id: string) => HubError | undefined,
) {
  const calls: string[][] = [];
  const from: Ingress[] = [];
  const stop = new AbortController();
  const messages: unknown[] = [];
  const ingest: Hub['ingest'] = (input, ingress) => {
    const events = toBatch(input);
    const failure =
      failures.shift() ??
      events.map(({ event }) => refuse?.(event.id)).find((each) => each !== undefined);
    if (failure instanceof HubError && failure.code !== 'unavailable') throw failure;
    if (failure !== undefined) return Promise.reject(failure);
    from.push(ingress);
    calls.push(events.map(({ event }) => String(event.seq)));
    return Promise.resolve({ admissions: events.map(() => 'admitted' as const) });
  };
  return {
    queue: new IngestQueue(
      { ingest },
      { from: FROM, onRejected: (error) => messages.push(error), signal: stop.signal },
    ),
    stop,
    calls,
    from,
    messages,
  };
}

describe('IngestQueue', () => {
  it('an ingest queue passes Events to the hub in order, one batch per tick', async () => {
    const { queue, calls, from } = queueTo();
    const events = buildSession(5);
    for (const event of events.slice(0, 3)) await queue.add(event);
    await tick();
    for (const event of events.slice(3)) await queue.add(event);
    await queue.flush();
    expect(calls).toEqual([
      ['0', '1', '2'],
      ['3', '4'],
    ]);
    expect(from).toEqual([FROM, FROM]);
  });

  it('an ingest queue limits the size of a batch, and stops reading while a full one waits', async () => {
    const { queue, calls } = queueTo();
    for (const event of buildSession(3_000)) await queue.add(event);
    expect(calls).toHaveLength(5);
    await queue.flush();
    expect(calls.map((call) => call.length)).toEqual([512, 512, 512, 512, 512, 440]);
    expect(calls.flat()).toEqual(Array.from({ length: 3_000 }, (_, seq) => String(seq)));
  });

  it('an ingest queue waits while the hub is overloaded, and sends the batch again', async () => {
    const { queue, calls, messages } = queueTo([
      new HubError('overloaded', 'x'),
      new HubError('unavailable', 'x'),
    ]);
    for (const event of buildSession(2)) await queue.add(event);
    await queue.flush();
    expect([calls, messages]).toEqual([[['0', '1']], []]);
  });

  it('an ingest queue drops only the Event that the hub rejects, and reports it', async () => {
    const events = buildSession(3);
    const { queue, calls, messages } = queueTo([], (id) =>
      id === events[1]?.event.id ? new HubError('invalid-event', 'x') : undefined,
    );
    for (const event of events) await queue.add(event);
    await queue.flush();
    expect(calls).toEqual([['0'], ['2']]);
    expect(messages).toHaveLength(1);
  });

  it('an ingest queue continues after an unexpected error', async () => {
    const { queue, calls, messages } = queueTo([new Error('out of everything')]);
    await queue.add(buildSession(1)[0]!);
    await queue.flush();
    await queue.add(buildSession(1, { first: 1 })[0]!);
    await queue.flush();
    expect(calls).toEqual([['1']]);
    expect(messages).toHaveLength(1);
  });

  it('an ingest queue gives up when the hub closes, and stores nothing after the gap', async () => {
    const { queue, calls, messages } = queueTo([new HubError('closing', 'x')]);
    for (const event of buildSession(2)) {
      await queue.add(event);
      expect(await queue.flush()).toBe(false);
    }
    expect([calls, messages]).toEqual([[], []]);
  });

  it('an ingest queue stops waiting for an unavailable hub when its signal aborts', async () => {
    const { queue, stop } = queueTo([], () => new HubError('unavailable', 'x'));
    await queue.add(buildSession(1)[0]!);
    stop.abort();
    expect(await queue.flush()).toBe(false);
  });
});
