import { expect, it } from 'vitest';

import { findConflict } from '../src/history/sessions/conflicts.js';

function buildWriter(sessionId: number, continues?: string) {
  const openFiles = { machine: 'here', times: new Map([['/shop/a.ts', sessionId]]) };
  return { sessionId, session: `s${sessionId}`, continues, title: '', lastAt: 0, openFiles };
}

it('the two sides of a handoff have no conflict, whichever wrote last', () => {
  expect(findConflict(2, [buildWriter(1), buildWriter(2, 's1')])).toBeUndefined();
  expect(findConflict(2, [buildWriter(1, 's2'), buildWriter(2)])).toBeUndefined();
  expect(findConflict(2, [buildWriter(1), buildWriter(2, 's3')])).toMatchObject({ sessionId: 1 });
});
