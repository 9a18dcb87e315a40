import { describe, expect, it } from 'vitest';

import { EVENT_OVERHEAD_BYTES } from '../src/memory.js';
import { StoredEvent } from '../src/stored-event.js';
import { wire } from './events.js';

const position = { epoch: 0, seq: 3 };
const owner = { session: 's', source: 'aep://h/s' };

describe('a stored Event', () => {
  it.each([
    'x',
    'id-1',
    '01J9ZK3V5M0000000000000000',
    'x'.repeat(64),
    'y'.repeat(65),
    'é…😀',
    'a"b',
  ])('StoredEvent returns its id %j, and counts memory for a copied one', (id) => {
    const came = wire({ id, seq: 3 });
    for (const copy of [true, false]) {
      expect(new StoredEvent(came, { owner, position, offset: 1, copy }).id).toBe(id);
    }
    const stored = new StoredEvent(came, { owner, position, offset: 1, copy: true });
    const isView = came.json.includes(id) && id.length <= 64 && !/[\u0100-\uffff]/.test(id);
    expect(stored.bytes).toBe(
      new StoredEvent(came, { owner, position, offset: 1, copy: false }).bytes +
        (isView ? 0 : 2 * id.length),
    );
    expect(stored.bytes).toBeGreaterThanOrEqual(came.json.length + EVENT_OVERHEAD_BYTES);
  });

  it('StoredEvent drops its text when it is evicted', () => {
    const stored = new StoredEvent(wire({ seq: 3 }), { owner, position, offset: 1, copy: true });
    expect([stored.isStored, stored.wire().event.seq]).toEqual([true, 3]);
    stored.release();
    expect(stored.isStored).toBe(false);
    expect(() => stored.wire().event).toThrow(SyntaxError);
  });
});
