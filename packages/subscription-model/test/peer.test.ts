import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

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
    else {
      consumer.receive(
        JSON.stringify(
          createMessage(
            producer,
            { aep_version: '0.1' },
            {
              type: `session.${step}`,
              payload: { session_id: consumer.sessionId! },
            },
          ),
        ),
      );
    }
  }
  expect(consumer.state).toBe(state);
});

describe('timers', () => {
  it('schedule waits longer than one timer can count, and can be cancelled on the way', async () => {
    const clock = fakeClock();
    // Like the real ones, fake timers run immediately if their delay is too long.
    const start = Date.now();
    const ran: number[] = [];
    const [, cancel] = [5e9, 5e9, Infinity].map((ms) =>
      schedule(ms, () => ran.push(Date.now() - start)),
    );
    await clock.advance(4.9e9);
    cancel!();
    await clock.advance(1e9);
    expect([ran, clock.pending()]).toEqual([[5e9], 0]);
  });

  it('timers do not keep the process alive', () => {
    const before = process.getActiveResourcesInfo();
    const cancel = schedule(1_000, () => undefined);
    expect(process.getActiveResourcesInfo()).toEqual(before);
    cancel();
  });
});
