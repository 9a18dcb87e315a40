import type { JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { buildActivity, type Call } from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

/** Times are in seconds. The call is requested at 0. */
interface Story {
  readonly kind?: string;
  readonly asked?: number;
  readonly answered: number;
  readonly option?: string;
  readonly ended: number;
  readonly result?: JsonObject;
}

function play({ kind = 'permission', asked = 1, answered, option, ended, result }: Story) {
  const event = writer();
  const answer = { option: option ?? 'allow' };
  const events = [
    event('tool.requested', { at: 0, data: { tool: { name: 'Bash' } } }),
    event('attention.requested', { at: asked, cause: 'e0', data: { kind } }),
    event('attention.answered', { at: answered, subject: 'e1', data: { answer } }),
    event('tool.completed', { at: ended, cause: 'e0', data: { ...result } }),
  ];
  if (option === 'deny') events[3] = { ...events[3]!, type: 'tool.failed' };

  let call: Readonly<Call> | undefined;
  const { toolMs } = buildActivity(SOURCE, 's', events, ({ kind: changed, row }) => {
    if (changed === 'call') call = row;
  });
  return { ms: call?.ms, toolMs, start: (call!.startedAt - START) / 1000 };
}

it('the wait for a permission is not tool time', () => {
  expect(play({ answered: 240, ended: 243 })).toEqual({ ms: 3000, toolMs: 3000, start: 240 });
});

it('a stated duration counts if it leaves the wait out', () => {
  const result = { duration_ms: 3400 };
  expect(play({ answered: 240, ended: 243, result })).toMatchObject({ ms: 3400 });
});

it('a stated duration that includes the wait does not count', () => {
  const result = { duration_ms: 242_900 };
  expect(play({ answered: 240, ended: 243, result })).toMatchObject({ ms: 3000 });
});

it('a call keeps the work that it did before it opened a form', () => {
  expect(play({ kind: 'form', asked: 5, answered: 65, ended: 67 })).toMatchObject({ ms: 7000 });
});

it('a call has no measured duration if only its end shows that it was allowed', () => {
  expect(play({ answered: 240, ended: 240 })).toEqual({ ms: null, toolMs: 0, start: 240 });
  const result = { duration_ms: 45_000 };
  expect(play({ answered: 240, ended: 240, result })).toMatchObject({ ms: 45_000, start: 195 });
});

it('a denied call takes no time', () => {
  expect(play({ answered: 240, option: 'deny', ended: 241 })).toMatchObject({
    ms: null,
    toolMs: 0,
  });
});

it('a pause is not tool time, except for a call that runs on during it', () => {
  const event = writer();
  const phase = (at: number, name: string) =>
    event('progress.status', { at, run: 'r', data: { phase: name } });
  const events = [
    event('run.started', { at: 0, run: 'r' }),
    event('tool.requested', { at: 0, run: 'r' }),
    phase(1, 'pausing'),
    event('tool.requested', { at: 5, run: 'r' }),
    phase(5, 'paused'),
    phase(65, 'working'),
    event('tool.completed', { at: 67, cause: 'e3' }),
    event('tool.completed', { at: 70, cause: 'e1' }),
  ];
  expect(buildActivity(SOURCE, 's', events).toolMs).toBe(2000 + 70_000);
});
