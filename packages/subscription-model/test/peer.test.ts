import { manualClock } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { SubscriptionConsumer } from '../src/index.js';
import { createMessage, resolvePeerOptions, schedule } from '../src/peer.js';

it.each([
  ['ready', 'ready'],
  ['ready opened', 'ready'],
  ['ready closed', 'closed'],
  ['ready error', 'error'],
  ['ready disconnected', 'closed'],
  ['disconnected ready', 'closed'],
  ['closed opened ready error', 'closed'],
  ['error opened ready closed disconnected', 'error'],
])('opened session that gets "%s" has the state %s [S-119]', (steps, state) => {
  const consumer = new SubscriptionConsumer({ source: 'a', send() {}, onItem() {} });
  const producer = resolvePeerOptions({ source: 'b' });
  consumer.open();
  for (const step of steps.split(' ')) {
    if (step === 'disconnected') consumer.disconnected();
    else consumer.receive(JSON.stringify(createMessage(producer, { type: `session.${step}`, payload: { session_id: consumer.sessionId! } })));
  }
  expect(consumer.state).toBe(state);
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
