import { parseEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { buildEvent } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { isAnswerable, OpenRequests } from '../../src/control/index.js';

let seq = 0;
function make(type: string, over: Readonly<Record<string, unknown>> = {}): WireEvent {
  return wireEvent(buildEvent({ type, seq: (seq += 1), session: 's', ...over }));
}
const request = (id: string, over: Readonly<Record<string, unknown>> = {}): WireEvent =>
  make('attention.requested', { id, data: { kind: 'permission', prompt: 'p' }, ...over });
const open = (...wires: readonly WireEvent[]): string[] => {
  const requests = new OpenRequests();
  for (const wire of wires) requests.push(wire);
  return requests.list().map(({ event }) => event.id);
};

describe('OpenRequests', () => {
  it.each(['attention.answered', 'attention.resolved', 'attention.timeout'])(
    '%s closes the request that it names as its subject',
    (type) => {
      const data = {
        'attention.answered': { answer: { option: 'allow' } },
        'attention.resolved': { resolution: 'answered' },
      }[type];
      expect(
        open(
          request('a'),
          request('b'),
          make(type, { subject: 'a', ...(data === undefined ? {} : { data }) }),
        ),
      ).toEqual(['b']);
    },
  );

  it('the end of a session closes only its own requests', () => {
    expect(
      open(
        request('a'),
        request('b', { session: 't' }),
        make('session.ended', { data: { reason: 'normal' } }),
      ),
    ).toEqual(['b']);
  });

  it('a request that arrives after its end stays closed', () => {
    const late = request('a');
    expect(open(make('attention.timeout', { subject: 'a' }), late)).toEqual([]);
  });

  it('a copy that differs in a number beyond the range of a double is disputed', () => {
    const requests = new OpenRequests();
    const original = request('a', { data: { kind: 'permission', prompt: 'Deploy?', n: 1 } });
    requests.push(original);
    requests.push(parseEvent(original.json.replace('"n":1', '"n":1e999')));
    expect(requests.isDisputed(original.event)).toBe(true);
  });

  it('only its own source can close a request, and two requests with the same id are disputed', () => {
    const requests = new OpenRequests();
    const mine = request('a', { source: 'aep://h/agent/real' });
    const fake = request('a', {
      source: 'aep://h/agent/fake',
      capture: 'full',
      data: { kind: 'permission', prompt: 'harmless' },
    });
    requests.push(mine);
    requests.push(
      make('attention.resolved', {
        subject: 'a',
        source: 'aep://h/agent/fake',
        data: { resolution: 'answered' },
      }),
    );
    requests.push(
      make('session.ended', { source: 'aep://h/agent/fake', data: { reason: 'normal' } }),
    );
    expect([requests.list(), requests.isDisputed(mine.event)]).toEqual([[mine], false]);
    requests.push(fake);
    expect([
      requests.has(mine.event),
      requests.isDisputed(mine.event),
      requests.isDisputed(fake.event),
    ]).toEqual([true, true, true]);
    expect(requests.isDisputed(request('b').event)).toBe(false);
  });

  it.each(['attention.answered', 'attention.resolved', 'attention.timeout', 'control.accepted'])(
    "%s closes nothing from another session, even with the request's source",
    (type) => {
      const source = 'aep://h/agent/real';
      const asked = request('a', { source });
      const end = (session: string) => make(type, { source, session, subject: 'a', cause: 'c' });
      expect(open(asked, end('other'))).toEqual(['a']);
      expect(open(end('other'), asked)).toEqual(['a']);
      expect(open(asked, end('s'))).toEqual([]);
    },
  );

  it('OpenRequests keeps the copy with the highest capture level', () => {
    const requests = new OpenRequests();
    const id = 'a';
    const rich = request(id, { capture: 'redacted', data: { kind: 'permission', prompt: 'rm' } });
    const poor = gate(rich, 'metadata');
    for (const wire of [poor, rich, poor]) requests.push(wire);
    expect(requests.list().map(({ event }) => event.capture)).toEqual(['redacted']);
    expect(requests.isDisputed(rich.event)).toBe(false);
  });

  it.each([
    ['a fuller text', { capture: 'full', data: { kind: 'permission', prompt: 'ls' } }],
    ['another text', { data: { kind: 'permission', prompt: 'ls' } }],
    [
      'other choices',
      { data: { kind: 'permission', prompt: 'rm', options: [{ id: 'allow', label: 'Deny' }] } },
    ],
    ['another session', { session: 't' }],
  ])('a request is disputed if another Event with its identity has %s', (_, over) => {
    const mine = request('a', { capture: 'redacted', data: { kind: 'permission', prompt: 'rm' } });
    const forged = request('a', {
      capture: 'redacted',
      data: { kind: 'permission', prompt: 'rm' },
      ...over,
    });
    for (const wires of [
      [mine, forged],
      [forged, mine],
    ]) {
      const requests = new OpenRequests();
      for (const wire of wires) requests.push(wire);
      expect(requests.isDisputed(mine.event)).toBe(true);
    }
  });

  it('OpenRequests lists the oldest request first, whatever the order of the Events', () => {
    const events = [
      request('c', { time: '2026-01-01T00:00:03Z' }),
      request('a', { time: '2026-01-01T00:00:01Z' }),
      request('b', { time: '2026-01-01T00:00:02Z' }),
      make('attention.resolved', { subject: 'b', data: { resolution: 'dismissed' } }),
      make('attention.routed', { subject: 'a', seq: undefined, data: {} }),
    ];
    fc.assert(
      fc.property(fc.shuffledSubarray(events, { minLength: events.length }), (order) => {
        expect(open(...order)).toEqual(['a', 'c']);
      }),
    );
  });
});

describe('isAnswerable', () => {
  it.each([
    [{}, undefined],
    [{ respond_via: ['control'] }, true],
    [{ respond_via: ['oob', 'control'] }, true],
    [{ respond_via: ['oob'] }, false],
    [{ respond_via: [] }, false],
  ])('isAnswerable reads %j', (data, expected) => {
    expect(
      isAnswerable(request('r', { data: { kind: 'permission', prompt: 'p', ...data } }).event),
    ).toBe(expected);
  });
});

it.each([
  ['has expired', { data: { expires_at: '2020-01-01T00:00:00Z' } }, []],
  ['only says that the agent is idle', { subject: 'idle_prompt' }, []],
  ['has an answer on its way', {}, ['control.accepted']],
])('a request is not open if it %s', (_, members, later) => {
  const requests = new OpenRequests();
  const request = make('attention.requested', { id: 'asked', ...members });
  for (const wire of [request, ...later.map((type) => make(type, { subject: 'asked' }))]) {
    requests.push(wire);
  }
  expect([requests.list(), requests.has(request.event)]).toEqual([[], false]);
});

it('OpenRequests takes the Events that subscribe yields', () => {
  const requests = new OpenRequests();
  const [a, b] = [request('a'), request('b')];
  for (const { event } of [a, b, make('attention.timeout', { subject: 'a' })]) requests.push(event);
  expect(requests.list()).toMatchObject([{ event: b.event, json: b.json }]);
});
