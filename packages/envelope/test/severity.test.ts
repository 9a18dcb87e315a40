import { describe, expect, it } from 'vitest';

import { parseEvent, SEVERITIES, type Severity, severityOf } from '../src/index.js';
import { DEFAULT_SEVERITY, severityRank } from '../src/internal.js';
import { full, minimal } from './support.js';

describe('severity', () => {
  it('severityRank uses the order debug < info < notice < warning < error < critical [E-091]', () => {
    const order: readonly Severity[] = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];
    expect(SEVERITIES).toEqual(order);
    for (const [i, a] of order.entries()) {
      expect(severityRank(a)).toBe(i);
    }
    expect(severityRank('loud' as Severity)).toBe(-1);
  });

  it('severityOf returns info if it is missing, and changes nothing [E-032]', () => {
    const wire = parseEvent(JSON.stringify(minimal.session));
    expect(severityOf(wire.event)).toBe('info');
    expect(wire.event).not.toHaveProperty('severity');
    expect(wire.json).not.toContain('severity');
    expect(severityOf(full)).toBe('notice');
    expect(DEFAULT_SEVERITY).toBe('info');
  });

  it('SEVERITIES cannot be changed', () => {
    expect(Object.isFrozen(SEVERITIES)).toBe(true);
  });
});
