import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { DEFAULT_LIMITS } from '../src/limits.js';
import { Credit, SubscriptionTable } from '../src/subscription-table.js';

const MAX_UINT = 2n ** 64n - 1n;

const deliverAll = (credit: Credit, settle = true): number => {
  let count = 0;
  while (count < 10_000 && credit.deliver()) {
    count++;
    if (settle) credit.settle();
  }
  return count;
};

describe('credit', () => {
  it('credit starts at 0, so nothing is delivered [W-321]', () => {
    const credit = new Credit();
    expect([credit.limit, credit.available, credit.deliver()]).toEqual([0, false, false]);
  });

  it('credit is a total since the subscription started [W-320, W-326]', () => {
    const credit = new Credit();
    credit.grant(5);
    expect(deliverAll(credit)).toBe(5);
    credit.grant(5);
    expect(deliverAll(credit)).toBe(0);
    credit.grant(7);
    expect(deliverAll(credit)).toBe(2);
  });

  it('credit has the highest granted value, in any order of grants [W-322, W-323, W-324, W-325]', () => {
    const credit = new Credit();
    expect([5, 3, 5, 0, 9, 8].map((limit) => credit.grant(limit))).toEqual([
      true,
      false,
      false,
      false,
      true,
      false,
    ]);
    expect(credit.limit).toBe(9);
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 50 }), { maxLength: 20 }), (grants) => {
        const shuffled = new Credit();
        for (const grant of grants) shuffled.grant(grant);
        expect(shuffled.limit).toBe(Math.max(0, ...grants));
        expect(deliverAll(shuffled)).toBe(Math.max(0, ...grants));
      }),
    );
  });

  it('credit for everything is an ordinary number [W-327]', () => {
    const credit = new Credit();
    expect(credit.grant(MAX_UINT)).toBe(true);
    expect(credit.grant(MAX_UINT)).toBe(false);
    expect(credit.grant(2n ** 64n - 2n)).toBe(false);
    expect(deliverAll(credit)).toBe(10_000);
  });

  it('credit need not be used up [W-328]', () => {
    const credit = new Credit();
    credit.grant(100);
    expect(credit.deliver()).toBe(true);
    expect(credit.limit).toBe(100);
  });

  it('credit limits unsettled deliveries, by default to 256 [W-329, W-330, W-421]', () => {
    const credit = new Credit();
    credit.grant(1000);
    expect(deliverAll(credit, false)).toBe(256);
    expect(credit.available).toBe(false);
    expect(credit.settle()).toBe(true);
    expect(deliverAll(credit, false)).toBe(1);
    const small = new Credit();
    small.grant(2);
    expect(deliverAll(small, false)).toBe(2);
    expect([small.settle(), small.settle(), small.settle()]).toEqual([true, true, false]);
  });
});

describe('the subscriptions of a connection', () => {
  it('repeated SUBSCRIBE has no effect [W-279]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    expect(table.subscribe('/md', 'a.*')).toBe('added');
    table.grant('/md', 'a.*', 5);
    expect(table.subscribe('/md', 'a.*')).toBe('unchanged');
    expect(table.size).toBe(1);
    expect(table.match('/md', 'a.b')).toMatchObject([{ credit: { limit: 5 } }]);
  });

  it('UNSUBSCRIBE for an unknown subscription has no effect [W-280]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    table.subscribe('/md', 'a');
    for (const [path, filter] of [
      ['/md', 'b'],
      ['/other', 'a'],
      ['', ''],
    ] as const) {
      expect(table.unsubscribe(path, filter)).toBe(false);
    }
    expect(table.size).toBe(1);
    expect(table.unsubscribe('/md', 'a')).toBe(true);
    expect(table.unsubscribe('/md', 'a')).toBe(false);
    expect([table.size, table.match('/md', 'a')]).toEqual([0, []]);
  });

  it('subscription is stored even if nothing is registered at the path [W-281, W-282]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    expect(table.subscribe('/later', '#')).toBe('added');
    expect(table.match('/later', 'x').map(({ filter }) => filter.text)).toEqual(['#']);
  });

  it('connection can have 256 subscriptions on all paths, and then returns LIMIT_EXCEEDED [W-283, W-284, W-405]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    for (let i = 0; i < 256; i++) expect(table.subscribe(`/p${i % 3}`, `f${i}`)).toBe('added');
    expect(table.subscribe('/new', 'x')).toBe('limit-exceeded');
    expect(table.subscribe('/p0', 'f0')).toBe('unchanged');
    table.unsubscribe('/p0', 'f0');
    expect(table.subscribe('/new', 'x')).toBe('added');
    expect(new SubscriptionTable(1).subscribe('/a', '')).toBe('added');
  });

  it('paths are compared as a whole [W-390]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    table.subscribe('/md', '');
    for (const path of ['/md/', '/MD', '/md/x', '/', '/m', '/md?x', '/x/../md', '*', '#']) {
      expect(table.match(path, 'a')).toEqual([]);
    }
  });

  it('credit is granted per path and filter [W-319]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    for (const [path, filter] of [
      ['/q', ''],
      ['/q', 'a'],
      ['/r', 'a'],
    ] as const) {
      table.subscribe(path, filter);
    }
    expect(table.grant('/q', 'a', 5)).toBe(true);
    expect(table.match('/q', 'a').map(({ filter, credit }) => [filter.text, credit.limit])).toEqual(
      expect.arrayContaining([
        ['', 0],
        ['a', 5],
      ]),
    );
    expect(table.match('/r', 'a').map(({ credit }) => credit.limit)).toEqual([0]);
  });

  it('CREDIT for a path without a queue has no effect [W-138]', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    table.subscribe('/md', 'px.eur');
    expect(table.grant('/jobs', 'px.eur', 5)).toBe(false);
    expect([
      table.size,
      table.match('/jobs', 'px.eur'),
      table.match('/md', 'px.eur')[0]!.credit.limit,
    ]).toEqual([1, [], 0]);
  });

  it('CREDIT that arrives before its SUBSCRIBE is kept, within the same limit (NOTE-17)', () => {
    const table = new SubscriptionTable(2);
    expect(table.grant('/q', 'a', 5)).toBe(false);
    expect(table.grant('/q', 'a', 3)).toBe(false);
    table.subscribe('/q', 'a');
    expect(table.match('/q', 'a')[0]!.credit.limit).toBe(5);
    for (const filter of ['x', 'y', 'z']) table.grant('/q', filter, 9);
    table.subscribe('/q', 'x');
    expect(table.match('/q', 'x')[0]!.credit.limit).toBe(0);
    table.unsubscribe('/q', 'a');
    table.subscribe('/q', 'y');
    expect(table.match('/q', 'y')[0]!.credit.limit).toBe(9);
    table.unsubscribe('/q', 'y');
    table.subscribe('/q', 'z');
    expect(table.match('/q', 'z')[0]!.credit.limit).toBe(9);
    table.unsubscribe('/q', 'z');
    table.subscribe('/q', 'z');
    expect(table.match('/q', 'z')[0]!.credit.limit).toBe(0);
  });

  it('all matching subscriptions are found, so that each subscriber gets one copy [W-384]', () => {
    const tables = ['a.*', '#', 'b'].map((filter) => {
      const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
      table.subscribe('/md', filter);
      return table;
    });
    expect(tables.map((table) => table.match('/md', 'a.x').length > 0)).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('invalid filter is rejected', () => {
    const table = new SubscriptionTable(DEFAULT_LIMITS.maxSubscriptions);
    expect(() => table.subscribe('/md', 'a*')).toThrow('W-275');
    expect(table.size).toBe(0);
  });
});
