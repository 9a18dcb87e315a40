import { manualClock } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { isFinal, nextSessionState, resolvePeerOptions, schedule, type SessionState, type SessionTrigger } from '../src/peer.js';

const ALLOWED: readonly (readonly [SessionState, SessionTrigger, SessionState])[] = [
  ['created', 'opened', 'opened'],
  ['created', 'disconnected', 'closed'],
  ['created', 'error', 'error'],
  ['opened', 'ready', 'ready'],
  ['opened', 'closed', 'closed'],
  ['opened', 'disconnected', 'closed'],
  ['opened', 'error', 'error'],
  ['ready', 'closed', 'closed'],
  ['ready', 'disconnected', 'closed'],
  ['ready', 'error', 'error'],
];

describe('the state of a session', () => {
  it('session state changes only as specified [S-119]', () => {
    for (const state of ['created', 'opened', 'ready', 'closed', 'error'] as const) {
      for (const trigger of ['opened', 'ready', 'closed', 'disconnected', 'error'] as const) {
        const row = ALLOWED.find(([from, by]) => from === state && by === trigger);
        expect(nextSessionState(state, trigger)).toBe(row?.[2]);
      }
    }
    expect((['created', 'opened', 'ready', 'closed', 'error'] as const).filter(isFinal)).toEqual(['closed', 'error']);
  });
});

describe('timers', () => {
  it('schedule waits longer than one timer can count, and can be cancelled on the way', async () => {
    const clock = manualClock(0);
    const setTimeout = vi.spyOn(clock, 'setTimeout');
    const ran: number[] = [];
    const [, cancel] = [5e9, 5e9, Infinity].map((ms) => schedule(clock, ms, () => ran.push(clock.now())));
    await clock.advance(4.9e9);
    cancel!();
    await clock.advance(1e9);
    expect([ran, clock.pending()]).toEqual([[5e9], 0]);
    // The runtime would run a longer timer immediately.
    expect(Math.max(...setTimeout.mock.calls.map(([, ms]) => ms))).toBe(2_147_483_647);
  });

  it('the default timers do not keep the process alive', () => {
    const timer = resolvePeerOptions({ source: 'a' }).timers.setTimeout(() => undefined, 1) as NodeJS.Timeout;
    expect(timer.hasRef()).toBe(false);
  });
});
