import { expect, it } from 'vitest';

import { type AepEvent, parseEvent, wireEvent } from '../src/index.js';
import { toWireEvent, toWireEvents } from '../src/internal.js';

/** As another program would write it, and `JSON.stringify` wouldn't. */
const LINE = String.raw`{"aep": "0.1", "id": "e1", "type": "x.shop.order.placed", "time": "2027-01-02T09:00:00Z", "source": "app:shop", "agent": "shop", "session": "s1", "seq": 0, "big": 9007199254740993, "data": {"name": "Zo\u00eb", "numbers": [1.0, -0, 1e999, 9007199254740993], "empty": {}, "__proto__": {}}}`;

it('an unchanged item keeps its text, also as a copy in another order', () => {
  const { event, json } = structuredClone(parseEvent(LINE));
  const { id, ...others } = event;
  expect(toWireEvent({ json, event: { ...others, id, unset: undefined } }).json).toBe(LINE);
});

it.each<[string, (data: Record<string, unknown>) => unknown]>([
  ['a new value', (data) => (data.name = 'hidden')],
  ['a new member', (data) => (data.more = 1)],
  ['a deleted member', (data) => delete data.name],
  ['an unset member', (data) => (data.name = undefined)],
  ['a renamed member', (data) => Object.assign(data, { name: undefined, title: 'Zoë' })],
  ['a shorter list', (data) => (data.numbers as unknown[]).pop()],
  ['a longer list', (data) => (data.numbers as unknown[]).push(1)],
  ['a list for an object', (data) => (data.empty = [])],
  ['a cycle', (data) => (data.empty = data)],
])('an item is refused if its event has %s', (_, change) => {
  const item = parseEvent(LINE);
  change(item.event.data!);
  expect(() => toWireEvent(item)).toThrow(/pass only the one that you changed/);
});

const pairOf = (json: string) => ({ event: JSON.parse(json) as AepEvent, json });
const pairWith = (members: object) =>
  pairOf(JSON.stringify({ ...parseEvent(LINE).event, big: 1, ...members }));

it.each([
  ['invalid-name', pairWith({ tenantId: 'acme' })],
  ['invalid-name', pairOf(LINE.replace('"big"', '"tenantId"'))],
  ['missing-attribute', pairWith({ seq: undefined })],
  ['lone-surrogate', pairWith({ subject: '\ud83d' })],
  ['duplicate-member', pairOf(pairWith({}).json.replace('"name"', '"name":"secret","name"'))],
])('a pair that was built by hand is refused for %s', (code, pair) => {
  expect(() => toWireEvent(pair)).toThrow(expect.objectContaining({ name: 'EnvelopeError', code }));
});

it('a pair is refused if only its text is valid', () => {
  const event = { ...pairWith({}).event, time: new Date() as never };
  expect(() => toWireEvent({ event, json: JSON.stringify(event) })).toThrow(/disagree/);
});

it("a pair's data is judged by what its toJSON writes", () => {
  const check = (data: object) => () => {
    const event = { ...pairWith({}).event, data: data as never };
    toWireEvent({ event, json: JSON.stringify(event) });
  };
  expect(check(new Date())).toThrow(/must be an object/);
  expect(check({ toJSON: () => ({ order: 7 }) })).not.toThrow();
});

it.each([
  ['an extension', { tenant: 'acme' }],
  ['text that was cut in a character', { data: { text: '\ud83d' } }],
  ['more than the default size', { data: { text: 'x'.repeat(1_100_000) } }],
  [
    'more than the default depth',
    { data: pairOf(`${'{"a":'.repeat(99)}1${'}'.repeat(99)}`).event },
  ],
])('a valid pair with %s passes, however its text is spaced', (_, members) => {
  const compact = pairWith(members);
  for (const pair of [compact, pairOf(compact.json.replace(':', ': '))]) {
    expect(toWireEvent(pair)).toBe(pair);
  }
});

it("the refusal of broken text doesn't quote it", () => {
  expect(() => toWireEvent({ ...parseEvent(LINE), json: 'secret' })).toThrow(/^(?!.*secret)/);
});

it('a changed command is refused while it still has the text that was received', () => {
  const { seq: _, big: __, ...attributes } = parseEvent(LINE).event;
  const command = parseEvent(JSON.stringify({ ...attributes, type: 'control.pause' }, null, 2));
  expect(toWireEvent(command).received).toContain('\n');
  const halves = wireEvent({ ...command.event, data: {} });
  expect(() => toWireEvent({ ...command, ...halves })).toThrow(/disagree/);
});

it('a payload on the item instead of its event is refused', () => {
  expect(() => toWireEvents({ ...parseEvent(LINE), data: {} })).toThrow('{ ...item.event, data }');
});
