import { type Hub, HubError, type Ingress } from '@aepkit/hub';
import { buildSession, tick } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { LinkIngest } from '../src/link-ingest.js';

/** A hub that remembers its calls, and fails on demand. */
function linkTo(
  failures: (HubError | Error)[] = [],
  refuse?: (id: string) => HubError | undefined,
) {
  const calls: string[][] = [];
  const from: Ingress[] = [];
  const messages: unknown[] = [];
  const ingest: Hub['ingest'] = (events, ingress) => {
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
    link: new LinkIngest({ ingest }, (error) => messages.push(error)),
    calls,
    from,
    messages,
  };
}

describe('what comes over a link', () => {
  it('a link passes Events to the hub in order, one batch per tick', async () => {
    const { link, calls, from } = linkTo();
    const events = buildSession(5);
    for (const event of events.slice(0, 3)) await link.add(event);
    await tick();
    for (const event of events.slice(3)) await link.add(event);
    await link.flush();
    expect(calls).toEqual([
      ['0', '1', '2'],
      ['3', '4'],
    ]);
    expect(from[0]).toMatchObject({ via: 'link', principal: { authenticated: true } });
    expect([...(from[0]?.principal.scopes ?? [])]).toEqual(['emit']);
  });

  it('a link limits the size of a batch, and stops reading while a full one waits', async () => {
    const { link, calls } = linkTo();
    for (const event of buildSession(3_000)) await link.add(event);
    expect(calls).toHaveLength(5);
    await link.flush();
    expect(calls.map((call) => call.length)).toEqual([512, 512, 512, 512, 512, 440]);
    expect(calls.flat()).toEqual(Array.from({ length: 3_000 }, (_, seq) => String(seq)));
  });

  it('a link waits while the hub is overloaded, and sends the batch again', async () => {
    const { link, calls, messages } = linkTo([
      new HubError('overloaded', 'x'),
      new HubError('unavailable', 'x'),
    ]);
    for (const event of buildSession(2)) await link.add(event);
    await link.flush();
    expect([calls, messages]).toEqual([[['0', '1']], []]);
  });

  it('a link drops only the Event that the hub rejects, and reports it', async () => {
    const events = buildSession(3);
    const { link, calls, messages } = linkTo([], (id) =>
      id === events[1]?.event.id ? new HubError('invalid-event', 'x') : undefined,
    );
    for (const event of events) await link.add(event);
    await link.flush();
    expect(calls).toEqual([['0'], ['2']]);
    expect(messages).toHaveLength(1);
  });

  it('a link continues after an unexpected error', async () => {
    const { link, calls, messages } = linkTo([new Error('out of everything')]);
    await link.add(buildSession(1)[0]!);
    await link.flush();
    await link.add(buildSession(1, { first: 1 })[0]!);
    await link.flush();
    expect(calls).toEqual([['1']]);
    expect(messages).toHaveLength(1);
  });

  it('a link drops its batches when the endpoint closes', async () => {
    const { link, calls, messages } = linkTo([new HubError('closing', 'x')]);
    for (const event of buildSession(2)) await link.add(event);
    await link.flush();
    expect([calls, messages]).toEqual([[], []]);
  });
});
