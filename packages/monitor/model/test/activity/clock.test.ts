import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import {
  addEvent,
  computeStatus,
  emptyActivity,
  type SessionActivity,
} from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

const HOUR = 3600;
const toTime = (seconds: number): number => START + seconds * 1000;

function receive(...arrivals: [event: AepEvent, arrived: number][]): SessionActivity {
  const activity = emptyActivity(SOURCE, 's');
  for (const [event, arrived] of arrivals) addEvent(activity, event, toTime(arrived));
  return activity;
}

it('a turn that claims to start next year works now, and becomes quiet like any other', () => {
  const activity = receive([writer()('run.started', { run: 'r', at: 8760 * HOUR }), 0]);
  expect(computeStatus(activity, toTime(10))).toMatchObject({ state: 'working', since: START });
  expect(computeStatus(activity, toTime(HOUR)).state).toBe('quiet');
  expect(activity.clockAheadMs).toBe(8760 * HOUR * 1000);
});

it('a time within a minute after the arrival counts as it is', () => {
  const activity = receive([writer()('run.started', { at: 30 }), 0]);
  expect(activity).toMatchObject({ lastAt: toTime(30), clockAheadMs: 0 });
});

it('a session continues after our own clock was ahead and has been corrected', () => {
  const event = writer();
  const activity = receive(
    [event('run.started', { run: 'a', at: 8 * HOUR }), 8 * HOUR],
    [event('session.ended', { at: 8 * HOUR }), 8 * HOUR],
    [event('run.started', { run: 'b', at: 100 }), 101],
    [event('run.finished', { run: 'b', at: 110 }), 111],
  );
  expect(computeStatus(activity, toTime(120))).toMatchObject({
    state: 'your-turn',
    since: toTime(110),
  });
});

it('an imported branch of the past does not replace the current one', () => {
  const event = writer();
  const branch = (name: string, at: number) =>
    event('x.a.session.branch', { at, data: { branch: name } });
  expect(receive([branch('fix', 50), 50], [branch('main', 10), 60]).branch).toBe('fix');
});
