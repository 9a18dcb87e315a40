import type { AepEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { buildActivity, computeStatus, toOverview } from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

const HOUR = 3600;

function state(events: readonly AepEvent[], seconds: number, seen = 0): string {
  return computeStatus(
    buildActivity(SOURCE, 's', events),
    START + seconds * 1000,
    START + seen * 1000,
  ).state;
}

describe('a session', () => {
  it('is your turn before the first prompt and after the last answer', () => {
    const event = writer();
    const events = [event('session.started')];
    expect(state(events, 1)).toBe('your-turn');
    events.push(event('run.started', { run: 'r' }));
    expect(state(events, 2)).toBe('working');
    events.push(event('run.finished', { run: 'r' }));
    expect(state(events, 3)).toBe('your-turn');
    expect(state(events, 2 * HOUR)).toBe('your-turn');
    expect(state(events, 2 * HOUR, HOUR)).toBe('quiet');
  });

  it('asks you until the request is settled or has expired', () => {
    const event = writer();
    const events = [
      event('run.started', { run: 'r' }),
      event('attention.requested', {
        run: 'r',
        data: { kind: 'permission', expires_at: '2026-01-01T00:10:00Z' },
      }),
    ];
    expect(state(events, 10)).toBe('asks-you');
    expect(state(events, 601)).toBe('working');
    events.push(event('attention.resolved', { subject: 'e1' }));
    expect(state(events, 10)).toBe('working');
  });

  it('is your turn when Claude Code reports that it waits for a prompt, even if the end of the turn is missing', () => {
    const event = writer();
    const events = [
      event('run.started', { run: 'r' }),
      event('attention.requested', { subject: 'idle_prompt', data: { kind: 'input' } }),
    ];
    expect(state(events, 10)).toBe('your-turn');
  });

  it('has failed only if its latest turn has, not if a call has', () => {
    const event = writer();
    const events = [
      event('run.started', { run: 'r' }),
      event('tool.failed', { run: 'r', data: { tool: { name: 'Bash' }, error: {} } }),
      event('run.finished', { run: 'r' }),
    ];
    expect(state(events, 10)).toBe('your-turn');
    events.push(
      event('run.started', { run: 'r2' }),
      event('run.failed', { run: 'r2', data: { reason: 'x' } }),
    );
    expect(state(events, 10)).toBe('failed');
    events.push(event('run.started', { run: 'r3' }));
    expect(state(events, 10)).toBe('working');
  });

  it('is quiet after 30 minutes without a sign, and says that it only assumes so', () => {
    const event = writer();
    const activity = buildActivity(SOURCE, 's', [event('run.started', { run: 'r' })]);
    expect(computeStatus(activity, START + 1_799_000)).toEqual({
      state: 'working',
      since: START,
      inferred: false,
    });
    expect(computeStatus(activity, START + 1_800_000)).toEqual({
      state: 'quiet',
      since: START,
      inferred: true,
    });
  });

  it('lives again when it is resumed after its end', () => {
    const event = writer();
    const events = [event('session.started'), event('session.ended')];
    expect(state(events, 10)).toBe('ended');
    events.push(event('session.started', { data: { trigger: 'resume' } }));
    expect(state(events, 10)).toBe('your-turn');
    events.push(event('run.started', { run: 'r' }));
    expect(state(events, 10)).toBe('working');
    // A session has one `session.ended`, so adapters report later ends with a type of their own.
    events.push(event('x.claude-code.session.ended', { data: { reason: 'normal' } }));
    expect(state(events, 10)).toBe('ended');
  });
});

it('overview shows the request that waits, not an older one that has expired', () => {
  const event = writer();
  const events = [
    event('attention.requested', { data: { prompt: 'ls', expires_at: '2026-01-01T00:10:00Z' } }),
    event('attention.requested', { data: { prompt: 'rm x' } }),
  ];
  const asked = (seconds: number) =>
    toOverview(buildActivity(SOURCE, 's', events), START + seconds * 1000).asks?.text;
  expect([asked(10), asked(601)]).toEqual(['ls', 'rm x']);
});
