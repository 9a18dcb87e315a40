import { expect, it } from 'vitest';

import { buildActivity } from '../../src/activity/index.js';
import { SOURCE, writer } from './events.js';

it.each([
  ['run.finished', 'Done'],
  ['run.cancelled', null],
])("after %s, a streamed turn's answer is %s", (end, answer) => {
  const event = writer();
  const { recentTurns, messages } = buildActivity(SOURCE, 's', [
    event('run.started'),
    ...['One moment', 'Done'].flatMap((text) => [
      event('x.aepkit.message.delta', { data: { text } }),
      event('x.aepkit.message.replied', { data: { text } }),
    ]),
    event(end),
  ]);
  expect([recentTurns[0]?.answer, messages]).toEqual([answer, 2]);
});
