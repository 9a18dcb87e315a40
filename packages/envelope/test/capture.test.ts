import { describe, expect, it } from 'vitest';

import { type Capture, captureOf, CAPTURES, parseEvent } from '../src/index.js';
import { captureRank, DEFAULT_CAPTURE } from '../src/internal.js';
import { full, minimal } from './support.js';

describe('capture', () => {
  it('captureRank uses the order none < metadata < redacted < full', () => {
    const order: readonly Capture[] = ['none', 'metadata', 'redacted', 'full'];
    expect(CAPTURES).toEqual(order);
    for (const [i, a] of order.entries()) {
      expect(captureRank(a)).toBe(i);
    }
    expect(captureRank('all' as Capture)).toBe(-1);
  });

  it('captureOf returns metadata if the level is missing, and changes nothing [E-032]', () => {
    const wire = parseEvent(JSON.stringify(minimal.session));
    expect(captureOf(wire.event)).toBe('metadata');
    expect(wire.event).not.toHaveProperty('capture');
    expect(wire.json).not.toContain('capture');
    expect(captureOf(full)).toBe('full');
    expect(DEFAULT_CAPTURE).toBe('metadata');
  });
});
