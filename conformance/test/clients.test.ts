// Our clients and relay, against endpoints that do what the specification allows and ours don't.
import { connect as connectSocket, type Subscription } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { startRelay } from '@aepkit/relay';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { TOKEN, toyEndpoint } from './toy/endpoint.js';
import type { Quirk } from './toy/traits.js';

const AWKWARD: readonly Quirk[] = [
  'sends headers with the first message',
  'ends SSE lines with CRLF',
  'delivers everything twice',
  'answers 202 before it stores',
  'takes only small batches',
  'adds an extension attribute',
  'sends unknown frames and pings',
  'answers pings late',
  'sits behind a path prefix',
];
const options = { token: TOKEN, minBackoffMs: 1 };

/** Returns a function that reads up to an Event, and lists the seqs and gaps on the way. */
function reader(subscription: Subscription) {
  const items = subscription.items();
  return async (lastSeq: number): Promise<unknown[]> => {
    const seen: unknown[] = [];
    while (seen.at(-1) !== lastSeq) {
      const { value: item } = await items.next();
      if (item === undefined) break;
      if (item.type === 'event') seen.push(item.event.seq);
      else if (item.type === 'gap') seen.push(item.reason);
      else if (item.type === 'invalid' || item.type === 'rejected') seen.push(item);
    }
    return seen;
  };
}

describe.each([
  ['HTTP', connectHttp],
  ['WebSocket', connectSocket],
])('the %s client', (_, connect) => {
  it('sends, reads and resumes through an awkward endpoint', async () => {
    using toy = await toyEndpoint(...AWKWARD);
    await using client = connect(toy.url, options);
    const events = buildSession(10);
    const read = reader(client.subscribe({ from: 'all' }));
    await client.send(events.slice(0, 8));
    expect(await read(7)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    toy.cut();
    await client.send(events.slice(8));
    expect(await read(9)).toEqual([8, 9]);
  });

  it('asks for a named session by position if there is no replay-all', async () => {
    using toy = await toyEndpoint('has no replay-all');
    await using client = connect(toy.url, options);
    await client.send(buildSession(3));
    const read = reader(client.subscribe({ filter: { session: 's1' }, from: 'all' }));
    expect(await read(2)).toEqual(['not-listed', 1, 2]);
  });
});

it('the WebSocket client reports a gap if the endpoint has no buffer to resume from', async () => {
  using toy = await toyEndpoint('has no buffer');
  await using client = connectSocket(toy.url, options);
  const subscription = client.subscribe({ from: [{ session: 's1', epoch: 0, seq: 0 }] });
  await subscription.opened;
  await client.send(buildWire({ seq: 5 }));
  expect(await reader(subscription)(5)).toEqual(['not-stored', 5]);
});

it.each<Quirk[]>([['answers a mixed batch with 207'], []])(
  'the HTTP client finds the rejected Event, however the endpoint reports it: %s',
  async (...quirks) => {
    using toy = await toyEndpoint('rejects unusual session names', ...quirks);
    await using client = connectHttp(toy.url, options);
    const events = buildSession(7).toSpliced(5, 0, buildWire({ session: 'not this one' }));
    await expect(client.send(events)).rejects.toMatchObject({
      code: 'invalid-event',
      index: 5,
      accepted: 5,
    });
  },
);

it.each<Quirk>(['has no SSE', 'has no WebSocket'])(
  'our relay reads from an awkward upstream that %s',
  async (quirk) => {
    using toy = await toyEndpoint(...AWKWARD, 'lets anyone read and send', quirk);
    const relay = await startRelay({
      port: 0,
      upstream: [toy.url],
      token: TOKEN,
      'shutdown-ms': 0,
    });
    onTestFinished(() => relay.close());
    await using emitter = connectHttp(toy.url, options);
    await using consumer = connectHttp(relay.url, options);
    await emitter.send(buildSession(3));
    expect(await reader(consumer.subscribe({ from: 'all' }))(2)).toEqual([0, 1, 2]);
  },
);
