import { replies } from '@aepkit/adapters/claude-code';
import { expect, it } from 'vitest';

import { describeObstacle } from '../../../src/live/replies/obstacles.js';

it('an unreachable session says what would make its kind of agent take replies', () => {
  expect(describeObstacle('no-way', { title: 'A', replies }).message).toContain(
    'start A with aep new, or in tmux',
  );
  expect(describeObstacle('no-way', { title: 'B', replies: { plugin: true } }).message).toContain(
    'restart B',
  );
});
