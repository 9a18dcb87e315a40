import { describe, expect, it } from 'vitest';

import { acceptsOf, ackWindowOf, DEFAULT_ACK_WINDOW_MS } from '../src/index.js';

describe('acceptsOf', () => {
  it('acceptsOf returns the declared types, or undefined', () => {
    expect(acceptsOf({ control: { accepts: ['control.pause', 3, 'x'] } })).toEqual(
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
      expect(acceptsOf(none)).toBeUndefined();
    }
  });
});

describe('ackWindowOf', () => {
  it('ackWindowOf returns the declared window, or the default for invalid values', () => {
    expect(ackWindowOf({ ack_window_ms: 250 })).toBe(250);
    // A sender would reject both.
    expect([ackWindowOf({ ack_window_ms: 250.5 }), ackWindowOf({ ack_window_ms: 1e12 })]).toEqual([
      251, 2_147_483_647,
    ]);
    for (const bad of [
      undefined,
      {},
      { ack_window_ms: '5' },
      { ack_window_ms: 0 },
      { ack_window_ms: -1 },
      { ack_window_ms: Infinity },
      { ack_window_ms: NaN },
    ]) {
      expect(ackWindowOf(bad)).toBe(DEFAULT_ACK_WINDOW_MS);
    }
  });
});
