import { describe, expect, it } from 'vitest';

import { Cursor } from '../src/cursor.js';

describe('a cursor', () => {
  it('cursor keeps the largest offset of each level [W-336, W-337, W-338]', () => {
    const cursor = new Cursor([2, 17]);
    expect(cursor.advance({ level: 2, offset: 64 })).toBe(true);
    expect([64, 10, 0].map((offset) => cursor.advance({ level: 2, offset }))).toEqual([
      false,
      false,
      false,
    ]);
    expect(cursor.advance({ level: 2, offset: 2n ** 61n })).toBe(true);
    expect(cursor.advance({ level: 17, offset: 0 })).toBe(true);
    expect(cursor.advance({ level: 2, offset: 65 })).toBe(false);
  });

  it('cursor ignores levels that were not requested [W-339]', () => {
    const cursor = new Cursor([2]);
    expect(cursor.advance({ level: 3, offset: 5 })).toBe(false);
  });

  it('cursor accepts that a level is never reached [W-240]', () => {
    const cursor = new Cursor([2, 4]);
    expect(cursor.advance({ level: 4, offset: 10 })).toBe(true);
  });

  it('cursor accepts levels of any width', () => {
    const cursor = new Cursor([16n, 2n ** 60n]);
    expect(cursor.advance({ level: 16, offset: 3n })).toBe(true);
    expect(cursor.advance({ level: 2n ** 60n, offset: 1 })).toBe(true);
  });
});
