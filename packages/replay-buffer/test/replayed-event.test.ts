import { headOf } from '@aepkit/envelope/internal';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { ReplayBuffer } from '../src/index.js';
import { TypeNames } from '../src/type-names.js';
import { ALL, command, wire } from './events.js';

it('replayed Events have the head that their text says, parsed or not', () => {
  const members = fc.record({
    session: fc.constantFrom('s', 't', 'größe'),
    seq: fc.nat(30),
    epoch: fc.option(fc.nat(2), { nil: undefined }),
    type: fc.constantFrom('tool.completed', 'run.started', 'x.acme.session.synced'),
    data: fc.constantFrom(undefined, { text: '漢字 …' }, { seq: 99, type: 'nested' }),
  });
  fc.assert(
    fc.property(fc.array(members, { maxLength: 30 }), fc.boolean(), (list, copy) => {
      const buffer = new ReplayBuffer({ perSession: 10, copy });
      for (const [at, each] of list.entries()) {
        buffer.admit(wire(each));
        if (at % 5 === 4) buffer.admit(command({ session: each.session }));
      }
      for (const from of [ALL, { type: 'offset', offset: 0 }] as const) {
        let events = 0;
        try {
          for (const chunk of buffer.replay(from, buffer.offset)) {
            for (const step of chunk) {
              if (step.type !== 'event') continue;
              const { event, json } = step.wire;
              expect(headOf(step.wire)).toEqual(
                headOf({ event: JSON.parse(json) as typeof event, json }),
              );
              expect(event).toEqual(JSON.parse(json));
              events += 1;
            }
          }
          expect(events).toBe(buffer.stats().events);
        } catch (error) {
          expect(error).toMatchObject({ code: 'replay-evicted' });
        }
      }
    }),
  );
});

it('TypeNames stores one string per type, up to its limits', () => {
  const names = new TypeNames();
  const first = names.intern('x.acme.a.b');
  expect(names.intern(['x', 'acme', 'a', 'b'].join('.'))).toBe(first);
  expect(names.intern(`x.acme.${'a'.repeat(300)}.b`)).toBeUndefined();
  for (let at = 1; at < 1_000; at += 1) {
    expect(names.intern(`x.acme.a.b${at}`)).toBe(`x.acme.a.b${at}`);
  }
  expect(names.intern('x.acme.a.other')).toBeUndefined();
  expect(names.intern('x.acme.a.b')).toBe('x.acme.a.b');
});

it('buffer returns Events of more types than it stores', () => {
  const buffer = new ReplayBuffer({});
  for (let seq = 0; seq < 1_100; seq += 1) buffer.admit(wire({ seq, type: `x.acme.a.b${seq}` }));
  const types = [...buffer.replay(ALL, buffer.offset)]
    .flat()
    .flatMap((step) => (step.type === 'event' ? headOf(step.wire).type : []));
  expect(types).toEqual(Array.from({ length: 1_100 }, (_, seq) => `x.acme.a.b${seq}`));
});
