import { EventBytes } from '@aepkit/binding/internal/node';
import { textOf } from '@aepkit/envelope/internal';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { jsonBytes } from '../src/durable/index.js';

const { event, json } = buildWire({ capture: 'full', data: { phase: 'größe 😀' } });

function receive() {
  const body = Buffer.from(`\n${json}\n`);
  return { body, wire: new EventBytes(body).parse(1, body.length) };
}

it("a plugin's copy of the hub reads an Event without decoding it, into bytes of its own", async () => {
  const { body, wire } = receive();
  vi.resetModules();
  const plugin = await import('../src/durable/event-parts.js');
  expect(plugin.attributesOf(wire)).toMatchObject({ id: event.id, type: event.type });
  const bytes = plugin.jsonBytes(wire);
  expect(textOf(wire)).toBeTypeOf('object');
  expect(bytes.buffer.byteLength).toBe(bytes.length);
  body.fill(0);
  expect(Buffer.from(bytes).toString()).toBe(json);
});

it('an Event that is text, or whose text was replaced, gives the bytes of that text', () => {
  expect(jsonBytes({ event, json })).toEqual(new TextEncoder().encode(json));
  expect(jsonBytes(Object.assign(receive().wire, { json: '{}' }))).toEqual(
    new TextEncoder().encode('{}'),
  );
});
