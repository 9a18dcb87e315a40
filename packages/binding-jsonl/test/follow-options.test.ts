import { describe, expect, it } from 'vitest';

import { followJsonl, type FollowOptions } from '../src/follow.js';
import { resolveFollowOptions } from '../src/follow-options.js';

const position = { file: '1:2', offset: 3, line: 2, check: '00' };

describe('resolveFollowOptions', () => {
  it('resolveFollowOptions accepts Infinity and a position', () => {
    const off = {
      pollMs: Infinity,
      lateMs: Infinity,
      maxLateFiles: Infinity,
      maxLineBytes: Infinity,
    };
    expect(() => followJsonl('p', off)).not.toThrow();
    for (const from of [position, { ...position, late: [] }, { ...position, late: [position] }]) {
      expect(resolveFollowOptions({ from }).from).toEqual(from);
    }
  });

  it.each<[FollowOptions]>([
    [{ pollMs: 0 }],
    [{ pollMs: 2_147_483_648 }],
    [{ lateMs: -1 }],
    [{ maxLateFiles: 0.5 }],
    [{ maxLineBytes: 0 }],
  ])('resolveFollowOptions rejects %j', (options) => {
    expect(() => followJsonl('p', options)).toThrow(RangeError);
  });

  it.each<[unknown]>([
    ['middle'],
    [7],
    [{ ...position, file: 1 }],
    [{ ...position, offset: -1 }],
    [{ ...position, offset: 1.5 }],
    [{ ...position, offset: '3' }],
    [{ ...position, line: 0 }],
    [{ ...position, check: undefined }],
    [{ ...position, late: 'x' }],
    [{ ...position, late: [null] }],
    [{ ...position, late: [{ ...position, late: [position] }] }],
  ])('resolveFollowOptions rejects %j as a position', (from) => {
    expect(() => followJsonl('p', { from: from as never })).toThrow(
      expect.objectContaining({ name: 'JsonlFollowError', code: 'invalid-position' }),
    );
  });

  it('followJsonl rejects an invalid path', () => {
    expect(() => followJsonl('')).toThrow(TypeError);
    expect(() => followJsonl('a\0')).toThrow(TypeError);
  });
});
