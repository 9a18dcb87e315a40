import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { eventItem, exhaustedItems } from '../../src/resume/items.js';

const wire = buildWire({ seq: 4 });
const position = { session: 's1', epoch: 0, seq: 4 };

describe('eventItem', () => {
  it('eventItem tells how an Event arrived', () => {
    expect(eventItem(wire, 'new')).toStrictEqual({
      type: 'event',
      ...wire,
      replaces: false,
      position,
    });
    expect(eventItem(wire, 'replaces')).toStrictEqual({
      type: 'event',
      ...wire,
      replaces: true,
      position,
    });
    expect(eventItem(wire, 'redelivered')).toStrictEqual({
      type: 'event',
      ...wire,
      replaces: false,
      redelivered: true,
      position,
    });
  });

  it('eventItem has no position for an Event without one', () => {
    const command = buildWire({ type: 'control.cancel', seq: undefined });
    expect(eventItem(command, 'new')).toStrictEqual({
      type: 'event',
      ...command,
      replaces: false,
    });
    expect(eventItem(command, 'redelivered')).toStrictEqual({
      type: 'event',
      ...command,
      replaces: false,
      redelivered: true,
    });
  });
});

describe('exhaustedItems', () => {
  it('exhaustedItems returns the marker, and a gap after the requested position', () => {
    const exhausted = { type: 'exhausted', ...position };
    const gap = { type: 'gap', reason: 'exhausted', session: 's1', earliest: { epoch: 0, seq: 4 } };
    expect(exhaustedItems(position, [{ session: 's2', epoch: 3, seq: 3 }])).toStrictEqual([
      exhausted,
      gap,
    ]);
    expect(exhaustedItems(position, [{ session: 's1', epoch: 0, seq: 1 }])).toStrictEqual([
      exhausted,
      { ...gap, after: { epoch: 0, seq: 1 } },
    ]);
  });
});
