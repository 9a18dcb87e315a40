import { inspect } from 'node:util';

import { expect, it } from 'vitest';

import { parseEvent, type WireEvent } from '../src/index.js';
import { attributesOf, seal, sealedCopy, textOf, toWireEvent } from '../src/internal.js';

const LINE =
  '{"aep":"0.1","id":"e1","type":"x.shop.order.placed","time":"2027-01-02T09:00:00Z","source":"app:shop","agent":"shop","session":"s1","seq":0,"data":{"card":"4242"}}';

type Writable = { -readonly [Name in keyof WireEvent]: WireEvent[Name] };

const KINDS = [
  ['parsed', () => seal(parseEvent(LINE))],
  ['unparsed', () => sealedCopy(parseEvent(LINE))],
] as const;

it.each(KINDS)('a sealed Event that is %s can be spread, cloned and printed', (_, create) => {
  const plain = parseEvent(LINE);
  expect(create()).toStrictEqual(plain);
  expect({ ...create() }).toStrictEqual(plain);
  expect(structuredClone(create())).toStrictEqual(plain);
  expect(JSON.stringify(create())).toBe(JSON.stringify(plain));
  expect(inspect(create())).toBe(inspect(plain));
});

it('a writer skips its check until someone has read the Event', () => {
  const mismatch = seal({ event: parseEvent(LINE).event, json: LINE.replace('4242', '0000') });
  expect([attributesOf(mismatch).id, textOf(mismatch)]).toEqual(['e1', mismatch.json]);
  expect(toWireEvent(mismatch)).toBe(mismatch);
  expect(mismatch.event.id).toBe('e1');
  expect(() => toWireEvent(mismatch)).toThrow(/disagree/);
});

it.each<[string, (wire: Writable) => unknown]>([
  ['changing its data', (wire) => Object.assign(wire.event.data!, { card: '' })],
  ['replacing its event', (wire) => (wire.event = parseEvent(LINE.replace('4242', '')).event)],
  ['replacing its json', (wire) => (wire.json = LINE.replace('4242', ''))],
  ['adding received', (wire) => (wire.received = LINE.replace('4242', ''))],
  ['adding data', (wire) => Object.assign(wire, { data: {} })],
])('%s makes a writer refuse a sealed Event', (_, change) => {
  for (const [, create] of KINDS) {
    const wire = create();
    change(wire);
    expect(() => toWireEvent(wire)).toThrow(TypeError);
  }
});

it('a sealed Event can be given a new event and json that agree', () => {
  const wire = Object.assign(sealedCopy(parseEvent(LINE)), parseEvent(LINE.replace('e1', 'e2')));
  expect(attributesOf(toWireEvent(wire)).id).toBe('e2');
  expect(textOf(wire)).toContain('"e2"');
});

it('a change to a sealed copy leaves the original alone', () => {
  const original = parseEvent(LINE);
  Object.assign(sealedCopy(original).event.data!, { card: '' });
  expect(original).toEqual(parseEvent(LINE));
});
