import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { DedupWindow } from '../src/index.js';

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
    expect(() => new DedupWindow(1, { maxEntries: 0 })).toThrow(RangeError);
    expect(new DedupWindow(0).admit('a')).toBe(true);
  });
});
