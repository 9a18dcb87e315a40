import { expect, it } from 'vitest';

import { buildActivity, toOverview } from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

const TYPES: Readonly<Record<string, string>> = {
  start: 'run.started',
  finish: 'run.finished',
  cancel: 'run.cancelled',
};

it.each([
  ['a turn that finishes with a plan has one', 'start:a plan:a finish:a', true],
  ['a plan can arrive after the end of its turn', 'start:a finish:a plan:a', true],
  ['an ordinary message is no plan', 'start:a message:a finish:a', undefined],
  ['a stopped turn has no plan to approve', 'start:a plan:a cancel:a', undefined],
  ['the next turn leaves a plan behind', 'start:a plan:a finish:a start:b finish:b', undefined],
  ["an earlier turn's plan doesn't count", 'start:a finish:a start:b finish:b plan:a', undefined],
  ["an earlier turn's plan replaces nothing", 'start:a start:b plan:b finish:b plan:a', true],
])('%s', (_title, story, hasPlan) => {
  const event = writer();
  const events = story.split(' ').map((step) => {
    const [kind = '', run = ''] = step.split(':');
    return event(TYPES[kind] ?? 'x.a.message.replied', { run, data: { kind, text: 'Move it' } });
  });
  expect(toOverview(buildActivity(SOURCE, 's', events), START).hasPlan).toBe(hasPlan);
});
