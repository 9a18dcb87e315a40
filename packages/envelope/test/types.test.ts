import { expect, it } from 'vitest';

import {
  type AepEvent,
  comparePositions,
  digest,
  type EventInput,
  isCommand,
  parseEvent,
  sessionKey,
  sourceUri,
  wireEvent,
} from '../src/index.js';

interface Step {
  readonly name: string;
  readonly error?: string | undefined;
  readonly steps?: readonly Step[];
}

const step: Step = { name: 'lint', error: undefined };
const event = {
  aep: '0.1',
  id: 'e1',
  type: 'x.acme.build.finished',
  time: '2026-01-01T00:00:00Z',
  source: 'aep://ci',
  agent: 'ci',
  session: 's1',
  seq: 0,
} as const;
const wire = wireEvent(event);

it('wireEvent leaves out whatever is undefined', () => {
  expect(wireEvent({ ...wire.event, branch: undefined, run: undefined, data: undefined })).toEqual(
    wire,
  );
  expect(
    wireEvent({ ...event, data: { a: undefined } }, { maxBytes: undefined }).event.data,
  ).toStrictEqual({});
  expect(sourceUri({ host: 'h', agent: 'a', session: undefined })).toBe('aep://h/agent/a');
});

it('an Event and its data can be typed with interfaces', () => {
  interface Build extends Readonly<typeof event> {
    readonly branch?: string;
    readonly data: Step;
  }
  const build: Build = { ...event, data: step };
  const record: Record<string, unknown> = { name: 'lint' };
  const toLine = <const T>(input: EventInput<T>): string => wireEvent<T>(input).json;
  expect(wireEvent({ ...wire.event, data: step }).json).toBe(toLine(build));
  expect(wireEvent({ ...event, data: record }).json).toBe(toLine(build));
  expect(digest({ steps: [step] })).toBe(digest({ steps: [record] }));
});

it('an Event can be a union of your own types', () => {
  type Build = typeof event & ({ data: Step } | { data: { ms: number }; branch: string });
  const builds: Build[] = [{ ...event, data: step }];
  for (const build of builds) expect(digest(wireEvent(build).event)).toBe(digest(build));
});

it('what wireEvent rejects for its shape does not compile', () => {
  // @ts-expect-error -- a Date has no JSON form
  expect(() => wireEvent({ ...event, data: { at: new Date() } })).toThrow();
  // @ts-expect-error -- nor has an undefined item
  expect(() => wireEvent({ ...event, data: { list: [undefined] } })).toThrow();
  // @ts-expect-error -- data is an object
  expect(() => wireEvent({ ...event, data: [1] })).toThrow();
  // @ts-expect-error -- not a string
  expect(() => wireEvent({ ...event, data: 'text' })).toThrow();
  // @ts-expect-error -- the id is required
  expect(() => wireEvent({ ...event, id: undefined })).toThrow();
  // @ts-expect-error -- the level is `warning`
  expect(() => wireEvent({ ...event, severity: 'warn' })).toThrow();
  // @ts-expect-error -- it already is a wire Event
  expect(() => wireEvent(wire)).toThrow();
  // @ts-expect-error -- a Map has no JSON form
  expect(() => digest(new Map())).toThrow();
});

it('digest, sessionKey and isCommand take an Event', () => {
  expect(digest(wire.event)).toBe(digest(event));
  expect(sessionKey(wire.event)).toBe(sessionKey({ source: 'aep://ci', session: 's1' }));
  expect(sessionKey({ source: 'a:' })).not.toBe(sessionKey({ source: 'a:', session: 'undefined' }));
  expect([wire.event, { ...event, type: 'control.pause' }].map(isCommand)).toEqual([false, true]);
});

it('parseEvent takes an ArrayBuffer', async () => {
  expect(parseEvent(await new Response(wire.json).arrayBuffer())).toEqual(wire);
});

it('a position without an epoch is in epoch 0', () => {
  expect(comparePositions({ seq: 1 }, { epoch: 0, seq: 2 })).toBe(-1);
});

it('an Event from a helper needs no `as const`', () => {
  const build = () => ({ ...event, aep: '0.1', severity: 'error', capture: 'full', data: step });
  expect(wireEvent(build()).event.severity).toBe('error');
  // @ts-expect-error -- a literal is still checked
  expect(() => wireEvent({ ...build(), aep: '1' })).toThrow();
});

it('generic code can pass on its Events', () => {
  const check = <E extends AepEvent>(input: E): E => wireEvent(input).event as E;
  expect(check(event)).toEqual(event);
});
