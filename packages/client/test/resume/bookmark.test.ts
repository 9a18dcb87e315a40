import { dedupeKey, type WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  advance,
  type Bookmark,
  formatBookmark,
  parseBookmark,
} from '../../src/resume/bookmark.js';
import { Memory } from '../../src/resume/memory.js';

const at = (seq: number, source = 'aep://a') => buildWire({ id: `e${seq}`, seq, source });
const command = buildWire({ type: 'control.cancel', seq: undefined, epoch: undefined });

/** Replays from a cursor, after a restart at position 2. */
function replay(last: WireEvent, events: readonly WireEvent[]) {
  const memory = new Memory();
  const saved = ['aep://a', 'aep://b'].map((source) => ({
    source,
    session: 's1',
    epoch: 0,
    seq: 2,
  }));
  memory.restore(saved, { lastKey: dedupeKey(last.event) });
  memory.resumedAtCursor();
  const verdicts = events.map((wire) => memory.judge(wire).verdict);
  return { verdicts, isComplete: memory.reachedCursor({ isInReplay: false }) };
}

it.each([
  ['is a command', command],
  ['shares its id with another source', at(2, 'aep://b')],
])('repeats end at a last Event that %s', (_, last) => {
  expect(replay(last, [at(2), last, at(1)])).toEqual({
    verdicts: ['duplicate', 'duplicate', 'new'],
    isComplete: true,
  });
});

it('a replay without the last Event is in doubt only if something was dropped', () => {
  expect(replay(at(2), [at(1)]).isComplete).toBe(false);
  expect(replay(at(2), [at(3)]).isComplete).toBe(true);
});

it.each([
  [false, { after: { seq: 2 }, earliest: { seq: 7 } }],
  [true, undefined],
])('after a gap, skipped positions show what is missing (filter: %s)', (isFiltered, expected) => {
  const memory = new Memory();
  memory.restore([{ source: 'aep://a', session: 's1', epoch: 0, seq: 2 }]);
  memory.connected('positions', []);
  memory.resumedAtCursor();
  memory.lostEvents({ isFiltered });
  expect({ missing: memory.judge(at(7)).missing }).toMatchObject({ missing: expected });
});

it.each([
  [3, ['duplicate', 'new', 'new'], true],
  [100, ['duplicate', 'duplicate', 'duplicate'], false],
])(
  'after %i Events and a restart, a replay without the last one is judged',
  (count, verdicts, isComplete) => {
    let bookmark: Bookmark = { cursor: 'c' };
    for (let seq = 1; seq <= count; seq += 1) {
      bookmark = advance(bookmark, dedupeKey(at(seq).event));
    }
    const memory = new Memory();
    const saved = [{ source: 'aep://a', session: 's1', epoch: 0, seq: count }];
    memory.restore(saved, parseBookmark(formatBookmark(bookmark)));
    memory.resumedAtCursor();
    expect([at(1), command, at(0)].map((wire) => memory.judge(wire).verdict)).toEqual(verdicts);
    expect(memory.reachedCursor({ isInReplay: false })).toBe(isComplete);
  },
);
