import { expect, it } from 'vitest';

import { buildActivity, toOverview } from '../src/index.js';
import { SOURCE, START, writer } from './events.js';

it.each([
  [9, 'Other.'],
  [2, 'Done.'],
])('the latest answer of a turn counts, if another one is from second %i', (at, answer) => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r' }),
    event('run.finished', { run: 'r', at: 5, data: { summary: 'Done.' } }),
    event('x.a.run.answer', { run: 'r', at, data: { summary: 'Other.' } }),
  ]);
  expect(activity.recentTurns).toMatchObject([{ outcome: 'finished', answer }]);
});

it('a session shows its latest name beside its folder', () => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('session.started', { data: { cwd: '/home/dev/shop' } }),
    event('x.a.session.named', { data: { name: 'Cart' } }),
    event('x.a.session.named', { data: { name: 'Billing' } }),
  ]);
  expect(toOverview(activity, START).name).toBe('shop · Billing');
});
