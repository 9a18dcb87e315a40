import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { RedactionOptions } from '../src/index.js';
import { EVERYTHING, POST, settle, testEndpoint, TestSink } from './support.js';

const prompt = (seq: number, capture: string, text = 'verbatim', session = 's'): WireEvent =>
  buildWire({
    id: `${session}${seq}`,
    session,
    seq,
    type: 'run.started',
    capture,
    data: { trigger: 'user', prompt: text },
  });
const describeAll = (events: readonly WireEvent[]): string[] =>
  events.map(({ event }) => `${event.id} ${event.capture} ${JSON.stringify(event.data?.prompt)}`);

/** An endpoint whose pipeline works when the test says so. */
function redactingEndpoint(at: RedactionOptions['at']) {
  const endpoint = testEndpoint();
  const calls: { finish: () => void; fail: () => void }[] = [];
  endpoint.hub.redactWith({
    at,
    redact: (events) =>
      new Promise((resolve, reject) => {
        const copies = events.map(({ event }) =>
          prompt(event.seq!, 'redacted', 'clean', event.session),
        );
        calls.push({ finish: () => resolve(copies), fail: () => reject(new Error('broken')) });
      }),
  });
  const subscribe = (request: { capture?: string; from?: 'all' }): TestSink => {
    const sink = new TestSink();
    endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', ...request });
    return sink;
  };
  return { ...endpoint, calls, subscribe };
}

it('redacted consumers share one run of the pipeline and keep their order, and no other consumer waits [B-139] [B-141]', async () => {
  const { publish, calls, subscribe } = redactingEndpoint('fan-out');
  const redacted = [subscribe({ capture: 'redacted' }), subscribe({ capture: 'redacted' })];
  const asStored = subscribe({});
  await publish(prompt(0, 'full'));
  await publish(prompt(1, 'redacted', 'by the emitter'));
  await settle();
  expect(describeAll(asStored.events)).toEqual([
    's0 full "verbatim"',
    's1 redacted "by the emitter"',
  ]);
  expect([calls.length, ...redacted.map(({ ids }) => ids)]).toEqual([1, [], []]);

  calls[0]?.finish();
  await settle();
  for (const { events } of redacted) {
    expect(describeAll(events)).toEqual(['s0 redacted "clean"', 's1 redacted "by the emitter"']);
  }
});

it('a replay is redacted too, and an Event whose redaction fails goes out at metadata [B-102] [B-142]', async () => {
  const { publish, calls, subscribe } = redactingEndpoint('fan-out');
  await publish(prompt(0, 'full'));
  const sink = subscribe({ capture: 'redacted', from: 'all' });
  await publish(prompt(1, 'full'));
  await settle();
  calls[0]?.finish();
  await settle();
  calls[1]?.fail();
  await settle();
  expect(describeAll(sink.events)).toEqual(['s0 redacted "clean"', 's1 metadata undefined']);
});

it('nothing is written for a subscription that ends during its redaction [B-163]', async () => {
  const { hub, publish, calls } = redactingEndpoint('fan-out');
  const sink = new TestSink();
  const connection = hub.connect({ sink, principal: EVERYTHING });
  connection.subscribe({ id: 's', capture: 'redacted' });
  await publish(prompt(0, 'full'));
  await settle();
  connection.unsubscribe('s');
  calls[0]?.finish();
  await settle();
  expect([sink.ids, connection.queuedBytes]).toEqual([[], 0]);
});

it('redaction at ingest keeps the order of a sender, and lets other senders pass [B-150]', async () => {
  const { hub, log, calls, subscribe } = redactingEndpoint('ingest');
  const sink = subscribe({});
  const other: Principal = { ...EVERYTHING, name: 'other' };
  const receipts = [
    hub.ingest([prompt(0, 'full')], POST),
    hub.ingest([prompt(1, 'metadata', 'above its level')], POST),
    hub.ingest([prompt(0, 'redacted', 'fine', 't')], { principal: other, via: 'post' }),
  ];
  await settle();
  calls[0]?.finish();
  await settle();
  log.commit();
  await Promise.all(receipts);
  expect(describeAll(sink.events)).toEqual([
    't0 redacted "fine"',
    's0 redacted "clean"',
    's1 metadata undefined',
  ]);
});

it('a batch whose redaction fails at ingest is not stored, and its sender can try again', async () => {
  const { hub, log, calls } = redactingEndpoint('ingest');
  const receipt = hub.ingest([prompt(0, 'full')], POST);
  await settle();
  calls[0]?.fail();
  await expect(receipt).rejects.toMatchObject({ code: 'unavailable', isLogFailure: false });
  expect([log.waiting, hub.stats().uncommittedBytes]).toEqual([0, 0]);
});

it('Hub.lower redacts only for the ceiling redacted', async () => {
  const { hub, calls } = redactingEndpoint('fan-out');
  const events = [prompt(0, 'full')];
  const lowered = (['redacted', 'metadata', undefined] as const).map((ceiling) =>
    hub.lower(events, ceiling, EVERYTHING),
  );
  calls[0]?.finish();
  expect(describeAll((await Promise.all(lowered)).flat())).toEqual([
    's0 redacted "clean"',
    's0 metadata undefined',
    's0 full "verbatim"',
  ]);
});

it.each([
  ['ingest', 's0 redacted "clean"'],
  ['fan-out', 's0 full "verbatim"'],
] as const)('with redaction at %s, prepare returns what the log would get', async (at, stored) => {
  const { hub, calls } = redactingEndpoint(at);
  const prepared = hub.prepare([prompt(0, 'full')], EVERYTHING);
  await settle();
  calls[0]?.finish();
  expect(describeAll(await prepared)).toEqual([stored]);
});
