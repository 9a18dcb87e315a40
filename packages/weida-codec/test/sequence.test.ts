import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  type Agreed,
  DedupWindow,
  encodeFrame,
  type GuaranteeSet,
  hello,
  mayBeDuplicate,
  negotiate,
  ReorderBuffer,
  SequenceCounter,
  sequenceScope,
  traceContext,
  type Uint,
  type WeidaEncodeError,
} from '../src/index.js';
import { header } from './support.js';

function agreedOn(set: GuaranteeSet): Agreed {
  const outcome = negotiate(hello({ offered: set }), hello({ offered: set }));
  if (!outcome.ok) throw new Error('unreachable');
  return outcome;
}

describe('sequence', () => {
  it('sequence is only written if an order per producer was negotiated [W-220]', () => {
    for (const ordering of [1, 2] as const) {
      expect(
        encodeFrame({ kind: 'DATA', sequence: 1 }, { agreed: agreedOn({ ordering }) }),
      ).toHaveLength(6);
    }
    for (const set of [{}, { ordering: 3 }, { ordering: 4 }] as const) {
      expect(() => encodeFrame({ kind: 'DATA', sequence: 1 }, { agreed: agreedOn(set) })).toThrow(
        expect.objectContaining({
          code: 'forbidden-combination',
          field: 'sequence',
        }) as WeidaEncodeError,
      );
      expect(encodeFrame({ kind: 'DATA', topic: 'a' }, { agreed: agreedOn(set) })).toHaveLength(7);
    }
  });

  it('achieved 0 is only written with a negotiated acknowledgement [W-231]', () => {
    const zero = { kind: 'DATA', achieved: 0 } as const;
    expect(() => encodeFrame(zero, { agreed: agreedOn({}) })).toThrow(
      expect.objectContaining({
        code: 'forbidden-combination',
        field: 'achieved',
      }) as WeidaEncodeError,
    );
    expect(encodeFrame(zero, { agreed: agreedOn({ acknowledgement: 2 }) })).toHaveLength(6);
    expect(encodeFrame({ kind: 'DATA' }, { agreed: agreedOn({}) })).toHaveLength(4);
  });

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

  it('gaps are found per scope, starting at the first number (OPEN-15) [W-222, W-400]', () => {
    const buffer = new ReorderBuffer<null>({ maxWaiting: 0 });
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
    ).toEqual([0, 0, 0, 3, 0, 0, 0, 2n ** 60n - 2n]);
  });

  it('receiver keeps 1024 scopes and forgets the one that was idle for longest [W-407]', () => {
    const buffer = new ReorderBuffer<null>({ maxWaiting: 0 });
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
    expect(buffer.push('t', 1000, 999)).toEqual([
      { value: 0, scope: 's', sequence: 10, missed: 9 },
    ]);
    expect(buffer.size).toBe(256);
  });

  it('reorder buffer releases earlier and directly following messages together with the oldest', () => {
    const buffer = new ReorderBuffer<string>({ maxWaiting: 3 });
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
          const buffer = new ReorderBuffer<number>({ maxWaiting });
          const out = messages.flatMap(([scope, sequence], i) => {
            const released = buffer.push(scope, sequence, i);
            expect(buffer.size).toBeLessThanOrEqual(maxWaiting);
            return released;
          });
          out.push(...buffer.flush());
          expect(out.map(({ value }) => value).sort((a, b) => a - b)).toEqual(
            messages.map((_, i) => i),
          );
          for (const { value, scope, sequence } of out) {
            expect([scope, sequence]).toEqual(messages[value]);
          }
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

describe('deduplication', () => {
  it('deduplication remembers 4096 identities and forgets the oldest [W-409]', () => {
    const window = new DedupWindow(Infinity);
    for (let i = 0; i < 4096; i++) expect(window.admit(`${i}`)).toBe(true);
    expect([window.admit('0'), window.size]).toEqual([false, 4096]);
    expect(window.admit('new')).toBe(true);
    expect([window.size, window.admit('1'), window.admit('0')]).toEqual([4096, false, true]);
  });

  it('maxEntries sets how many identities deduplication remembers', () => {
    const window = new DedupWindow(Infinity, { maxEntries: 5000 });
    for (let i = 0; i <= 5000; i++) window.admit(`${i}`);
    expect([window.size, window.admit('1'), window.admit('0')]).toEqual([5000, false, true]);
  });

  it('deduplication remembers identities for the negotiated window', () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const window = new DedupWindow(100);
    window.admit('a');
    vi.advanceTimersByTime(99);
    expect(window.admit('a')).toBe(false);
    vi.advanceTimersByTime(1);
    expect(window.admit('a')).toBe(true);
    expect(() => new DedupWindow(-1)).toThrow(RangeError);
    expect(new DedupWindow(0).admit('a')).toBe(true);
  });

  it('repeated delivery only means a possible duplicate [W-245, W-246]', () => {
    expect(
      [undefined, 1, 2, 2n ** 60n].map((deliveryAttempt) => mayBeDuplicate({ deliveryAttempt })),
    ).toEqual([false, false, true, true]);
  });
});

describe('trace context', () => {
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';

  it('missing and invalid trace contexts are treated alike [W-214, W-215]', () => {
    for (const bad of [
      undefined,
      '',
      'x',
      traceparent.toUpperCase(),
      traceparent.slice(1),
      `${traceparent}-00`,
      `${traceparent}x`,
      'ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01',
      '00-00000000000000000000000000000000-b7ad6b7169203331-01',
      '00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01',
    ]) {
      expect(traceContext({ traceparent: bad, tracestate: 'a=1' })).toBeUndefined();
    }
    expect(header('DATA', 'a1036178')).toEqual({ kind: 'DATA', traceparent: 'x' });
  });

  it('trace context is returned unchanged [W-219]', () => {
    expect(traceContext({ traceparent })).toEqual({ traceparent });
    expect(traceContext({ traceparent: `01${traceparent.slice(2)}-extra` })).toEqual({
      traceparent: `01${traceparent.slice(2)}-extra`,
    });
    for (const tracestate of ['', ' a=1 , b=2', 'é', 'not valid at all']) {
      expect(traceContext({ traceparent, tracestate })).toEqual({ traceparent, tracestate });
    }
  });
});
