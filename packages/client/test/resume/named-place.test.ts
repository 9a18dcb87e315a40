import type { EndpointResponse } from '@aepkit/binding';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { connect } from '../../src/http/index.js';
import { createClient } from '../../src/resume/index.js';
import type { ConsumerTransport } from '../../src/resume/name-request.js';
import { NamedPlace } from '../../src/resume/named-place.js';

const held = (members = {}) => ({ status: 200, body: { id: 'i', cursor: 'c:1', ...members } });
const OK = held();
const DOWN = { status: 503, body: {} };
const WAITING = { status: 202, body: { waiting: true } };
const refusal = (status: number, error: string) => ({ status, body: { error, detail: 'why' } });
const holder = expect.any(String);

/** Each request gets the next of the responses, and then the last one again. */
function setup(...responses: (EndpointResponse | Error)[]) {
  const clock = fakeClock();
  const transport = vi.fn<ConsumerTransport>(async () => {
    const response = (responses.length > 1 ? responses.shift() : responses[0]) ?? OK;
    return response instanceof Error ? Promise.reject(response) : response;
  });
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const calls = { report: vi.fn(), start: vi.fn(), stop: vi.fn(), isBusy: vi.fn() };
  const request = { holdMs: 10_000 };
  const place = new NamedPlace({ name: 'w', request, transport, ended: end.signal, ...calls });
  const take = (wanted: string) =>
    transport.mock.calls.splice(0).flatMap(([method, , body]) => (method === wanted ? [body] : []));
  return { place, clock, end, transport, ...calls, take, takeSaves: () => take('PUT') };
}

it('a place is saved once a second, with its last Events only if the cursor is the same', async () => {
  const { place, clock, start, takeSaves } = setup();
  await place.open();
  expect(start).toHaveBeenCalledWith('c:1');
  for (const id of ['2', '3']) {
    place.reached(`c:${id}`);
    place.handled({ type: 'tool.failed', source: 's', id, session: 's1' });
  }
  place.reached('c:3');
  await clock.advance(1000);
  expect(takeSaves()).toEqual([{ id: 'i', holder, cursor: 'c:3' }]);
  await clock.advance(2000);
  expect(takeSaves()).toEqual([
    { id: 'i', holder, cursor: 'c:3', handled: expect.objectContaining({ count: 1 }) },
  ]);
});

it('an idle consumer renews its hold, even after its end, until it releases the name', async () => {
  const { place, clock, end, takeSaves } = setup();
  await place.open();
  await clock.advance(6000);
  end.abort();
  await clock.advance(6000);
  expect(takeSaves()).toEqual(Array(4).fill({ id: 'i', holder }));
  await place.release();
  await clock.advance(30_000);
  expect(takeSaves()).toEqual([{ id: 'i', holder, release: true }]);
});

it("a standby says once that it's waiting, and doesn't bring back a deleted name", async () => {
  const { place, clock, report, start, take } = setup(WAITING, WAITING, OK);
  void place.open();
  await clock.advance(2000);
  expect(report.mock.calls.flat()).toEqual([{ type: 'waiting', name: 'w' }]);
  expect(take('POST')).toMatchObject([{ create: true }, { create: false }, { create: false }]);
  expect(start).toHaveBeenCalledOnce();
});

it('a name that arrives after the end is released', async () => {
  const { place, end, start, takeSaves } = setup();
  void place.open();
  end.abort();
  await place.release();
  expect(start).not.toHaveBeenCalled();
  expect(takeSaves()).toMatchObject([{ release: true }]);
});

it('a loop that starves the timer has to renew, but goes on while its hold lasts', async () => {
  const { place, clock } = setup(OK, DOWN, DOWN, OK);
  await place.open();
  expect(place.isInDoubt).toBe(false);
  vi.setSystemTime(Date.now() + 5000);
  expect(place.isInDoubt).toBe(true);
  expect(await place.confirm()).toBeUndefined();
  expect(place.isInDoubt).toBe(false);

  vi.setSystemTime(Date.now() + 5000);
  expect(await place.confirm()).toMatchObject({ type: 'closed', reason: 'unavailable' });
  expect(place.isInDoubt).toBe(true);
  await clock.advance(3000);
  expect(place.isInDoubt).toBe(false);
});

it('a token that is still refused when the hold has lapsed ends the subscription', async () => {
  const { place, report, stop } = setup(OK, refusal(401, 'unauthorized'));
  await place.open();
  vi.setSystemTime(Date.now() + 10_000);
  await place.confirm();
  expect(stop).toHaveBeenCalled();
  expect(report.mock.calls.flat()).toMatchObject([{ type: 'rejected', code: 'unauthorized' }]);
});

it("a holder reads on while the collector can't write, and keeps trying to save", async () => {
  const { place, clock, takeSaves } = setup(OK, held({ saved: false }));
  await place.open();
  place.reached('c:2');
  await clock.advance(20_000);
  expect(place.isInDoubt).toBe(false);
  expect(takeSaves().at(-1)).toMatchObject({ cursor: 'c:2' });
});

it('opening waits for an endpoint that is down, and reports each attempt', async () => {
  const { place, clock, report, start } = setup(new TypeError('fetch failed'), DOWN, OK);
  void place.open();
  await clock.advance(5000);
  expect(start).toHaveBeenCalledWith('c:1');
  expect(report.mock.calls.flat()).toMatchObject([
    { type: 'closed', reason: 'no-response', retryInMs: expect.any(Number) },
    { type: 'closed', reason: 'unavailable', status: 503 },
  ]);
});

it('the end of the subscription ends that wait', async () => {
  const { place, clock, end, take } = setup(DOWN);
  const opening = place.open();
  await clock.advance(1);
  end.abort();
  await opening;
  await clock.advance(60_000);
  expect(take('POST')).toHaveLength(1);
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
  [[held({ saved: false })], 'store-failed'],
  [[...Array(5).fill(held({ saved: false, pending: true })), OK], undefined],
])('the last save has three attempts, and waits for a search (%#)', async (responses, code) => {
  const { place, clock, end } = setup(OK, ...responses);
  await place.open();
  place.reached('c:2');
  end.abort();
  const result = place.release().catch((error: { code: string }) => error.code);
  await clock.advance(3000);
  expect(await result).toBe(code);
});

it('a name excludes other ways to start, and needs a transport that has names', () => {
  const client = connect('http://127.0.0.1:1');
  const positions = { load: () => [], save: () => undefined };
  for (const options of [{ from: [] }, { positions }, { resume: 'all' as const }]) {
    expect(() => client.subscribe({ name: 'w', ...options })).toThrow('a name decides');
  }
  expect(() => client.subscribe({ name: 'w', redeliveries: true })).toThrow('redeliveries');
  expect(() => client.subscribe({ since: 0 })).toThrow('need a name');
  expect(() => client.subscribe({ name: 'w', since: new Date(NaN) })).toThrow('valid Date');
  expect(() => client.subscribe({ name: 'w', holdMs: 60 })).toThrow('holdMs');
  const other = createClient({ open: vi.fn(), post: vi.fn() });
  expect(() => other.subscribe({ name: 'w' })).toThrow('WebSocket or HTTP client');
});
