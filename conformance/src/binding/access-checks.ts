// Checks that a binding passes the real caller to the backend, which enforces permissions.
import { MAX_SOURCES } from '@aepkit/hub/internal';

import { expectEqual, expectMembers } from '../endpoint/expect.js';
import type { BindingCheck } from './trial.js';

/** Far more than the caller `throttled` may send. */
const BURSTS = 5;
const BURST_EVENTS = 30;
/** A send that takes this long counts as throttled. */
const THROTTLED_MS = 500;

export const ACCESS_CHECKS: readonly BindingCheck[] = [
  {
    name: 'authentication',
    rule: 'A caller with a wrong token, or with none, can neither send nor subscribe',
    section: 'AEP-0003 §8.1',
    async run(trial) {
      for (const name of ['stranger', 'nobody'] as const) {
        await trial.expectRejected(
          `an Event from ${name}`,
          trial.connect(name).send(trial.event()),
        );
        await trial.expectNoSubscription(`a subscription by ${name}`, trial.connect(name));
      }
      await trial.expectStored([]);
    },
  },
  {
    name: 'scopes',
    rule: 'Sending needs the emit scope, and subscribing needs observe',
    section: 'AEP-0003 §8.1',
    async run(trial) {
      const reader = trial.connect('reader');
      const writer = trial.connect('writer');
      const inbox = await trial.subscribe(reader);
      await trial.expectRejected('an Event from a reader', reader.send(trial.event()));
      const event = trial.event();
      await writer.send(event);
      await inbox.expect([event]);
      await trial.expectNoSubscription('a subscription by a writer', writer);
    },
  },
  {
    name: 'commands',
    rule: 'A command from a caller without the control scope is rejected',
    section: 'AEP-0004 §4.1',
    async run(trial) {
      const members = { type: 'control.cancel', seq: undefined, data: { scope: 'session' } };
      await trial.expectRejected('a command', trial.connect().send(trial.event(members)));
    },
  },
  {
    name: 'restrictions',
    rule: 'A token for one agent can neither send nor read the Events of others',
    section: 'aepkit',
    async run(trial) {
      const client = trial.connect('restricted');
      await trial.expectRejected('an Event of another agent', client.send(trial.event()));
      const inbox = await trial.subscribe(client);
      const hidden = trial.event();
      const allowed = trial.event({ agent: 'another-agent' });
      await trial.post([hidden, allowed]);
      await inbox.expect([allowed]);
    },
  },
  {
    name: 'senders',
    rule: 'Only the first sender of a session can add to it',
    section: 'aepkit',
    async run(trial) {
      const first = trial.event();
      const forged = trial.event();
      const second = trial.event();
      await trial.connect().send(first);
      await trial.expectRejected('an Event from a rival', trial.connect('rival').send(forged));
      // The session belongs to the token, not to a connection.
      await trial.connect().send(second);
      await trial.expectStored([first, second]);
    },
  },
  {
    name: 'sources',
    rule: 'An Event that gives a session too many sources is rejected, and the rest are kept',
    section: 'aepkit',
    async run(trial) {
      const client = trial.connect();
      const from = (number: number) => trial.event({ source: `aep://conformance/${number}` });
      const kept = Array.from({ length: MAX_SOURCES }, (_, number) => from(number));
      await client.send(kept);
      await trial.expectRejected('an Event from one more source', client.send(from(MAX_SOURCES)));
      const next = from(0);
      await client.send(next);
      await trial.expectStored([...kept, next]);
    },
  },
  {
    name: 'withheld',
    rule: 'A subscriber without a token is told that its Events lack their text',
    section: 'aepkit',
    async run(trial) {
      const inboxes = {
        guest: await trial.subscribe(trial.connect('guest')),
        member: await trial.subscribe(trial.connect('member')),
      };
      await trial.post([trial.event()]);
      for (const [name, inbox] of Object.entries(inboxes)) {
        await inbox.next();
        const isTold = inbox.others.some(({ type }) => type === 'withheld');
        expectEqual(`whether the ${name} got the notice withheld`, isTold, name === 'guest');
      }
    },
  },
  {
    name: 'rate-limit',
    rule: 'A token cannot send faster than its rate',
    section: 'aepkit',
    async run(trial) {
      const client = trial.connect('throttled');
      await client.send(trial.event());
      try {
        for (let burst = 0; burst < BURSTS; burst += 1) {
          // A well-behaved client backs off and retries, so the call needs a timeout.
          await client.send(trial.events(BURST_EVENTS), {
            signal: AbortSignal.timeout(THROTTLED_MS),
          });
        }
      } catch {
        return;
      }
      throw new Error(`a throttled token sent ${BURSTS * BURST_EVENTS} Events in a row`);
    },
  },
  {
    name: 'revocation',
    rule: 'A revoked token loses its subscription, and cannot send on its open connection',
    section: 'aepkit',
    async run(trial) {
      const client = trial.connect('revoked');
      const inbox = await trial.subscribe(client);
      const before = trial.event();
      await client.send(before);
      await inbox.expect([before]);

      trial.testbed.revoke('revoked');
      await trial.expectRejected('an Event from a revoked token', client.send(trial.event()));
      expectEqual('the Event after the revocation', await inbox.next(), undefined);
      expectMembers('the last item', inbox.others.at(-1), { type: 'rejected' });
      await trial.expectStored([before]);
    },
  },
];
