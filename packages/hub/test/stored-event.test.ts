import { EventBytes } from '@aepkit/binding/internal/node';
import { parseEvent } from '@aepkit/envelope';
import { textOf, toWireEvent } from '@aepkit/envelope/internal';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { assert, expect, it, vi } from 'vitest';

import { storedEvent } from '../src/durable/stored-event.js';

const HEAD =
  '"aep":"0.1","id":"e1","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":0';

it.each([
  ['plain', `{${HEAD}}`],
  ['with an integer attribute beyond 2^53', `{${HEAD},"acmeid":9007199254740993}`],
  ['with an attribute that has an exponent', `{${HEAD},"acmeid":1e20}`],
  [
    'with data that JSON.parse rounds',
    `{${HEAD},"data":{"id":2512292042121000001,"__proto__":{"x":1}}}`,
  ],
])('a stored Event equals the received one: %s', (_, json) => {
  const stored = storedEvent(json);
  expect(stored).toMatchObject({ json });
  expect(stored.event).toEqual(parseEvent(json).event);
  expect(stored.event).toBe(stored.event);
});

it('a stored string that is not an Event is reported as damage', () => {
  const damage = expect.objectContaining({ code: 'corrupt' }) as Error;
  expect(() => storedEvent('{"aep":').event).toThrow(damage);
  for (const json of ['{"aep":', '42', '[]']) {
    expect(() => toWireEvent(storedEvent(json))).toThrow(damage);
  }
});

it("a plugin's own copy of the writers takes a stored Event that is no longer valid", async () => {
  vi.resetModules();
  const copy = await import('@aepkit/envelope/internal');
  const wire = storedEvent(`{${HEAD},"tenantId":"acme"}`);
  expect(copy.toWireEvent).not.toBe(toWireEvent);
  expect(copy.toWireEvent(wire)).toBe(wire);
});

it.each([`{${HEAD},"tenantId":"acme"}`, `{${HEAD}, "data":{"n":1,"n":2}}`])(
  'writers take a stored Event that is no longer valid, until its text changes: %s',
  async (json) => {
    // Some logs replay from a buffer.
    const buffer = new ReplayBuffer();
    buffer.admitTrusted(storedEvent(json));
    const [step] = [...buffer.replay({ type: 'all' }, buffer.offset)].flat();
    assert(step?.type === 'event');
    const { value: followed } = await buffer.follow('all')[Symbol.asyncIterator]().next();
    assert(followed?.type === 'event');

    for (const item of [storedEvent(json), step.wire, followed]) {
      expect(toWireEvent(item)).toBe(item);
      expect(item.event.id).toBe('e1');
      expect(toWireEvent(item)).toBe(item);
      const event = Object.assign(item.event, { userId: 'kim' });
      expect(() => toWireEvent(item)).toThrow(/disagree/);
      Object.assign(item, { json: JSON.stringify(event) });
      expect(() => toWireEvent(item)).toThrow(expect.objectContaining({ code: 'invalid-name' }));
    }
  },
);

it('a copy of a stored or replayed Event has its event', () => {
  const wire = parseEvent(`{${HEAD}}`);
  const buffer = new ReplayBuffer();
  buffer.admit(wire);
  const [step] = [...buffer.replay({ type: 'all' }, 1)].flat();
  assert(step?.type === 'event');
  for (const item of [step.wire, storedEvent(wire.json)]) {
    expect(structuredClone(item)).toMatchObject(wire);
  }
});

it('a writer checks a stored Event whose text was replaced before anyone read it', () => {
  const wire = Object.assign(storedEvent(`{${HEAD}}`), { json: `{${HEAD},"tenantId":"acme"}` });
  expect(() => toWireEvent(wire)).toThrow(expect.objectContaining({ code: 'invalid-name' }));
});

function admitBytes(text: string) {
  const json = `{${HEAD},"data":{"text":"${text}"}}`;
  const request = Buffer.from(`${json}\n${' '.repeat(1000)}`);
  const wire = new EventBytes(request).parse(0, Buffer.byteLength(json));
  const buffer = new ReplayBuffer();
  buffer.admit(wire);
  const replay = () => {
    const [step] = [...buffer.replay({ type: 'all' }, 1)].flat();
    assert(step?.type === 'event');
    return step.wire;
  };
  return { json, request, wire, buffer, replay };
}

it.each(['x', 'é', '日本 😀'])("a buffer keeps no reference to a request's bytes: %s", (text) => {
  const { json, request, wire, replay } = admitBytes(text);
  request.fill(0);
  expect({ ...replay() }).toMatchObject(parseEvent(json));
  expect(wire.json).toBe(json);
});

it('a buffer counts bytes, and replays them without decoding or parsing', async () => {
  const { json, buffer, replay } = admitBytes('日'.repeat(10_000));
  expect(buffer.stats().bytes).toBeGreaterThan(Buffer.byteLength(json));
  using parse = vi.spyOn(JSON, 'parse');
  const [followed] = await Array.fromAsync(buffer.follow('all', { live: false }));
  assert(followed?.type === 'event');
  for (const item of [replay(), followed]) {
    expect(textOf(toWireEvent(item))).toHaveLength(Buffer.byteLength(json));
  }
  expect(parse).not.toHaveBeenCalled();
});

it('a change to replayed bytes is checked, and leaves the buffer alone', () => {
  const { json, replay } = admitBytes('日本');
  const item = replay();
  expect(item.event.id).toBe('e1');
  Object.assign(item, { json: json.replace('日本', '') });
  expect(() => toWireEvent(item)).toThrow(/disagree/);
  expect(replay().json).toBe(json);
});
