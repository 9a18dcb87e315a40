import { describe, expect, it } from 'vitest';

import { DEFAULT_ACK_WINDOW_MS, parseAccepts, parseAckWindow } from '../src/hello.js';

describe('parseAccepts', () => {
  it('parseAccepts returns the declared types, or undefined', () => {
    expect(parseAccepts({ control: { accepts: ['control.pause', 3, 'x'] } })).toEqual(
      new Set(['control.pause', 'x']),
    );
    for (const none of [
      undefined,
      null,
      7,
      'x',
      [],
      {},
      { control: null },
      { control: { accepts: {} } },
      Object.create({ control: { accepts: [] } }),
    ]) {
      expect(parseAccepts(none)).toBeUndefined();
    }
  });
});

describe('parseAckWindow', () => {
  it('parseAckWindow returns the declared window, or the default for invalid values', () => {
    expect(parseAckWindow({ ack_window_ms: 250 })).toBe(250);
    // A sender would reject both.
    expect([
      parseAckWindow({ ack_window_ms: 250.5 }),
      parseAckWindow({ ack_window_ms: 1e12 }),
    ]).toEqual([251, 2_147_483_647]);
    for (const bad of [
      undefined,
      {},
      { ack_window_ms: '5' },
      { ack_window_ms: 0 },
      { ack_window_ms: -1 },
      { ack_window_ms: Infinity },
      { ack_window_ms: NaN },
    ]) {
      expect(parseAckWindow(bad)).toBe(DEFAULT_ACK_WINDOW_MS);
    }
  });
});
