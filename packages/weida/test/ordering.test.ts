import { encodeFrame, type Uint } from '@aepkit/weida-codec';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { ReorderBuffer, SequenceCounter, sequenceScope } from '../src/ordering.js';

describe('sequence', () => {
  it('sequence counts per endpoint and topic, and a failed start uses no number [W-222]', () => {
    const counter = new SequenceCounter();
    const scopes = [
      { endpoint: '/a' },
      { endpoint: '/a', topic: '' },
      { endpoint: '/a', topic: 'x' },
      { endpoint: '/b', topic: 'x' },
    ].map(sequenceScope);
    expect(() =>
      counter.use(scopes[0]!, () => encodeFrame({ kind: 'DATA', reportId: 1 })),
    ).toThrow();
    expect([...scopes, ...scopes].map((scope) => counter.use(scope, Number))).toEqual([
      0, 0, 0, 0, 1, 1, 1, 1,
    ]);
  });

  it('gaps are found per scope, starting at the first number (NOTE-15) [W-222, W-400]', () => {
    const buffer = new ReorderBuffer<null>(0);
    const messages: [string, Uint][] = [
      ['a', 7],
      ['a', 8],
      ['b', 0],
      ['a', 12],
      ['a', 10],
      ['a', 12],
      ['b', 1],
      ['b', 2n ** 60n],
    ];
    expect(
      messages.map(([scope, sequence]) => buffer.push(scope, sequence, null)[0]!.missed),
    ).toEqual([0, 0, 0, 3, 0, 0, 0, Number(2n ** 60n - 2n)]);
  });

  it('receiver keeps 1024 scopes and forgets the one that was idle for longest [W-407]', () => {
    const buffer = new ReorderBuffer<null>(0);
    for (let i = 0; i < 1024; i++) buffer.push(`/${i}`, 0, null);
    buffer.push('/0', 1, null);
    buffer.push('/more', 0, null);
    expect(
      ['/0', '/more', '/2', '/1'].map((scope) => buffer.push(scope, 9, null)[0]!.missed),
    ).toEqual([7, 8, 8, 0]);
  });
});

describe('reassembly', () => {
  const order = (released: readonly { value: unknown; missed: Uint }[]): unknown[] =>
    released.map(({ value, missed }) => (missed > 0 ? [value, 'gap'] : value));

  it('reorder buffer keeps early messages until missing ones arrive', () => {
    const buffer = new ReorderBuffer<string>();
    expect(order(buffer.push('s', 0, 'a'))).toEqual(['a']);
    expect(order(buffer.push('s', 2, 'c'))).toEqual([]);
    expect(order(buffer.push('t', 9, 'z'))).toEqual(['z']);
    expect(order(buffer.push('s', 3, 'd'))).toEqual([]);
    expect(buffer.size).toBe(2);
    expect(order(buffer.push('s', 1, 'b'))).toEqual(['b', 'c', 'd']);
    expect(order(buffer.push('s', 0, 'late'))).toEqual(['late']);
    expect(buffer.size).toBe(0);
  });

  it('reorder buffer keeps 256 messages in total, and then releases the oldest with a gap [W-408]', () => {
    const buffer = new ReorderBuffer<number>();
    for (const scope of ['s', 't']) buffer.push(scope, 0, 0);
    for (let i = 0; i < 256; i++) {
      expect(buffer.push(i % 2 === 0 ? 's' : 't', i + 10, i)).toEqual([]);
    }
    expect(buffer.size).toBe(256);
    expect(buffer.push('t', 1000, 999)).toEqual([{ value: 0, missed: 9 }]);
    expect(buffer.size).toBe(256);
  });

  it('reorder buffer releases earlier and directly following messages together with the oldest', () => {
    const buffer = new ReorderBuffer<string>(3);
    buffer.push('s', 0, '0');
    for (const sequence of [5, 3, 6]) expect(buffer.push('s', sequence, `${sequence}`)).toEqual([]);
    expect(order(buffer.push('s', 9, '9'))).toEqual([['3', 'gap'], ['5', 'gap'], '6']);
    expect(order(buffer.push('s', 7, '7'))).toEqual(['7']);
    expect(order(buffer.flush())).toEqual([['9', 'gap']]);
  });

  it('reorder buffer neither loses nor repeats messages, and keeps their order except for gaps', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom('a', 'b'), fc.integer({ min: 0, max: 30 })), {
          maxLength: 60,
        }),
        fc.integer({ min: 1, max: 8 }),
        (messages, maxWaiting) => {
          const buffer = new ReorderBuffer<number>(maxWaiting);
          const out = messages.flatMap(([scope, sequence], i) => {
            const released = buffer.push(scope, sequence, i);
            expect(buffer.size).toBeLessThanOrEqual(maxWaiting);
            return released;
          });
          out.push(...buffer.flush());
          expect(out.map(({ value }) => value).sort((a, b) => a - b)).toEqual(
            messages.map((_, i) => i),
          );
        },
      ),
    );
  });

  it('reorder buffer releases the messages of a scope that it forgets [W-407]', () => {
    const buffer = new ReorderBuffer<string>();
    buffer.push('a', 0, 'x');
    buffer.push('a', 2, 'w');
    for (let i = 1; i < 1024; i++) buffer.push(`${i}`, 0, 'other');
    expect(order(buffer.push('b', 5, 'y'))).toEqual([['w', 'gap'], 'y']);
    expect(order(buffer.push('b', 9, 'z'))).toEqual([]);
  });
});

it('reorder buffer without limit releases many messages quickly, in order per scope', () => {
  const buffer = new ReorderBuffer<number>(Infinity);
  buffer.push('s', 0, 0);
  for (let i = 2; i < 200_000; i++) buffer.push('s', i, i);
  expect(buffer.flush().length).toBe(199_998);
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom('a', 'b'), fc.nat({ max: 12 })), { maxLength: 30 }),
      (messages) => {
        const held = new ReorderBuffer<number>();
        for (const [i, [scope, sequence]] of messages.entries()) held.push(scope, sequence, i);
        const { size } = held;
        const released = held.flush();
        expect([released.length, held.size]).toEqual([size, 0]);
        for (const scope of ['a', 'b']) {
          const row = released
            .map(({ value }) => messages[value]!)
            .filter(([name]) => name === scope)
            .map(([, sequence]) => sequence);
          expect(row).toEqual(row.toSorted((x, y) => x - y));
        }
      },
    ),
    { numRuns: 1000 },
  );
});
