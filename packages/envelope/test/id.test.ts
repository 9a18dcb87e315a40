import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { createId } from '../src/index.js';
import { createIdFactory } from '../src/internal.js';

const ULID = /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/;

describe('createId', () => {
  it('createId returns ULIDs that sort by time [E-011]', () => {
    const early = createIdFactory()(1_000_000_000_000);
    const late = createIdFactory()(1_000_000_000_001);
    for (const id of [early, late, createId()]) expect(id).toMatch(ULID);
    expect(early < late).toBe(true);
    expect(early.slice(0, 10)).toBe('00X3AAA400');
  });

  it('createId returns ascending ids', () => {
    const ids = Array.from({ length: 5000 }, () => createId());
    expect([...ids].sort()).toEqual(ids);
    expect(new Set(ids).size).toBe(ids.length);
    const future = createId(Date.now() + 60_000);
    expect(createId() > future).toBe(true);
  });
});

describe('createIdFactory', () => {
  it('without crypto, creating an id names the import that React Native needs', () => {
    vi.stubGlobal('crypto', undefined);
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(createIdFactory()).toThrow("import 'react-native-get-random-values'");
  });

  it('createIdFactory works with a clock that is at 0', () => {
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(0);
    expect(createIdFactory()()).toMatch(ULID);
  });

  it('factories return different ids for the same time', () => {
    expect(new Set(Array.from({ length: 1000 }, () => createIdFactory()(5.9))).size).toBe(1000);
  });

  it('createIdFactory returns ascending ids after the clock was set back', () => {
    const id = createIdFactory();
    const first = id(1000);
    const second = id(10);
    const third = id(5);
    expect(first < second && second < third).toBe(true);
    expect(second.slice(0, 10)).toBe(first.slice(0, 10));
  });

  it('createIdFactory rejects a time that does not fit into a ULID', () => {
    for (const time of [-1, NaN, Infinity, 2 ** 48]) {
      expect(() => createIdFactory()(time)).toThrow(RangeError);
    }
    expect(createIdFactory()(2 ** 48 - 1)).toMatch(/^7ZZZZZZZZZ/);
  });

  it('factories do not affect each other', () => {
    createIdFactory()(1000);
    expect(createIdFactory()(32)).toMatch(/^0000000010/);
  });
});
