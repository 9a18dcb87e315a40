import type { EndpointResponse } from '@aepkit/binding';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { connect } from '../../src/http/index.js';
import { createClient } from '../../src/resume/index.js';
import { type ConsumerTransport, NamedPlace } from '../../src/resume/named-place.js';

const OK = { status: 200, body: { id: 'i', cursor: 'c:1' } };
const DOWN = { status: 503, body: {} };
const refusal = (status: number, error: string) => ({ status, body: { error, detail: 'why' } });

/** Each request gets the next of the responses, and then the last one again. */
function setup(...responses: (EndpointResponse | Error)[]) {
  const clock = fakeClock();
  const transport = vi.fn<ConsumerTransport>(async () => {
    const response = (responses.length > 1 ? responses.shift() : responses[0]) ?? OK;
    return response instanceof Error ? Promise.reject(response) : response;
  });
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const report = vi.fn();
  const place = new NamedPlace({ name: 'w', selection: {}, transport, ended: end.signal, report });
  const takeSaves = () =>
    transport.mock.calls.splice(0).flatMap(([method, , body]) => (method === 'PUT' ? [body] : []));
  return { place, clock, end, report, takeSaves };
}

it('a place is saved once a second, with its last Events only if the cursor is the same', async () => {
  const { place, clock, takeSaves } = setup();
  expect(await place.open()).toBe('c:1');
  for (const id of ['2', '3']) {
    place.reached(`c:${id}`);
    place.handled({ type: 'tool.failed', source: 's', id, session: 's1' });
  }
  place.reached('c:3');
  await clock.advance(1000);
  expect(takeSaves()).toEqual([{ id: 'i', cursor: 'c:3' }]);
  await clock.advance(14_000);
  expect(takeSaves()).toEqual([
    { id: 'i', cursor: 'c:3', handled: expect.objectContaining({ count: 1 }) },
  ]);
});

it('an idle consumer still reports now and then, until its end', async () => {
  const { place, clock, end, takeSaves } = setup();
  await place.open();
  await clock.advance(30_000);
  expect(takeSaves()).toHaveLength(2);
  end.abort();
  await place.flush();
  await clock.advance(30_000);
  expect(takeSaves()).toEqual([]);
});

it('opening waits for an endpoint that is down, and reports each attempt', async () => {
  const { place, clock, report } = setup(new TypeError('fetch failed'), DOWN, OK);
  const opening = place.open();
  await clock.advance(5000);
  expect(await opening).toBe('c:1');
  expect(report.mock.calls.flat()).toMatchObject([
    { type: 'closed', reason: 'no-response', retryInMs: expect.any(Number) },
    { type: 'closed', reason: 'unavailable', status: 503 },
  ]);
});

it('the end of the subscription ends that wait', async () => {
  const { place, clock, end } = setup(DOWN);
  const opening = place.open();
  await clock.advance(1);
  end.abort();
  expect(await opening).toBeUndefined();
  expect(clock.pending()).toBe(0);
});

it.each([
  { status: 404, body: { error: 'not-found' } },
  { status: 200, body: {} },
])('an endpoint that answers $status without a place has no named consumers', async (response) => {
  const { place, report } = setup(response);
  await place.open();
  expect(report.mock.calls.flat()).toMatchObject([{ type: 'rejected', code: 'not-offered' }]);
});

it('a failed save is repeated, but a deleted name ends the subscription', async () => {
  const passing = [DOWN, refusal(401, 'unauthorized'), refusal(404, 'not-found')];
  const { place, clock, report, takeSaves } = setup(
    OK,
    ...passing,
    refusal(404, 'unknown-consumer'),
  );
  await place.open();
  place.reached('c:2');
  await clock.advance(3000);
  expect(report).not.toHaveBeenCalled();
  await clock.advance(1000);
  expect(report.mock.calls.flat()).toMatchObject([{ type: 'rejected', code: 'unknown-consumer' }]);
  await place.flush();
  expect(takeSaves()).toHaveLength(4);
});

it.each([
  [[DOWN, DOWN, OK], undefined],
  [[DOWN], 'store-failed'],
])('the last save has three attempts (%#)', async (responses, code) => {
  const { place, clock, end } = setup(OK, ...responses);
  await place.open();
  place.reached('c:2');
  end.abort();
  const result = place.flush().catch((error: { code: string }) => error.code);
  await clock.advance(2000);
  expect(await result).toBe(code);
});

it('a name excludes other ways to start, and needs a transport that has names', () => {
  const client = connect('http://127.0.0.1:1');
  const positions = { load: () => [], save: () => undefined };
  for (const options of [{ from: [] }, { positions }, { resume: 'all' as const }]) {
    expect(() => client.subscribe({ name: 'w', ...options })).toThrow('a name decides');
  }
  expect(() => client.subscribe({ name: 'w', redeliveries: true })).toThrow('redeliveries');
  const other = createClient({ open: vi.fn(), post: vi.fn() });
  expect(() => other.subscribe({ name: 'w' })).toThrow('WebSocket or HTTP client');
});
