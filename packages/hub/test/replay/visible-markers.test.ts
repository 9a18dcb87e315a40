import { expect, it } from 'vitest';

import { VisibleMarkers } from '../../src/replay/visible-markers.js';
import { EVERYTHING } from '../support.js';

it("a marker that's still held back makes a possible gap at the end certain", () => {
  const markers = new VisibleMarkers({ ...EVERYTHING, only: { agent: ['a'] } });
  expect(markers.filter({ type: 'exhausted', session: 's', epoch: 0, seq: 5 })).toBeUndefined();
  const end = { type: 'session-end', session: 's', gap: true } as const;
  expect(markers.filter({ ...end, after: { epoch: 0, seq: 8 } })).toEqual(end);
});
