import { expect, it } from 'vitest';

import { buildActivity } from '../../src/activity/index.js';
import { SOURCE, writer } from './events.js';

it.each([
  [['0:0', '0:2', '0:1'], undefined],
  [['0:7', '0:8', '1:3'], undefined],
  [['0:0', '0:4', '1:0', '1:2'], 4],
])('of the positions %j, %s Events are missing', (positions, count) => {
  const write = writer();
  const events = positions.map((position) => {
    const [epoch = 0, seq = 0] = position.split(':').map(Number);
    return { ...write('progress.status', {}), epoch, seq };
  });
  expect(buildActivity(SOURCE, 's', events).missingEvents).toBe(count);
});

it('a claim takes up a position, and changes nothing else', () => {
  const first = { ...writer()('progress.status', {}), seq: 0 };
  const time = '2030-01-01T00:00:00Z';
  const claim = { ...first, id: 'claim', type: 'x.aepkit.session.claimed', seq: 1, time };
  expect(buildActivity(SOURCE, 's', [first, claim])).toEqual({
    ...buildActivity(SOURCE, 's', [first]),
    last: [first.epoch ?? 0, 1, 'claim'],
  });
});
