import { own } from '@aepkit/utils';

import { expectEqual, expectMembers, expectVersions, type Message } from './expect.js';
import type { Check, Probe } from './probe.js';

export const SOCKET_CHECKS: readonly Check[] = [
  {
    name: 'hello',
    rule: 'a connection starts with one version',
    section: 'AEP-0003 §4',
    run: checkHello,
  },
  {
    name: 'frames',
    rule: 'unknown frames are ignored, binary ones rejected',
    section: 'AEP-0003 §2, §3.5',
    run: checkFrames,
  },
  {
    name: 'subscriptions',
    rule: 'subscriptions start and end separately',
    section: 'AEP-0003 §6.5',
    run: checkSubscriptions,
  },
];

/** Runs last, because an endpoint that fails it may have crashed. */
export const SURVIVAL_CHECK: Check = {
  name: 'survival',
  rule: 'invalid frames harm no other connection',
  section: 'AEP-0003 §2',
  run: checkSurvival,
};

async function checkHello(probe: Probe): Promise<void> {
  const socket = await probe.socket();
  // Only emitters need an identity.
  await socket.ask({
    type: 'hello',
    versions: ['99.0', '0.1'],
    role: 'consumer',
    capabilities: { unknown: true },
  });
  const hello = socket.received[0]?.message;
  expectMembers('first frame of the endpoint', hello, { type: 'hello', versions: ['0.1'] });
  expectEqual(
    'replay.buffer in hello, compared with discovery',
    own(own(hello?.capabilities, 'replay'), 'buffer'),
    probe.advertised('capabilities', 'replay', 'buffer'),
  );

  for (const first of [{ type: 'ping', t: 1 }, probe.event()]) {
    await expectRejected(probe, first, 'hello-required');
  }
  const future = { type: 'hello', versions: ['99.0'], role: 'consumer' };
  const error = await expectRejected(probe, future, 'version-unsupported');
  expectVersions('versions in version-unsupported', error?.versions);
}

async function expectRejected(
  probe: Probe,
  first: Message,
  code: string,
): Promise<Message | undefined> {
  const socket = await probe.socket();
  const error = await socket.ask(first);
  expectMembers(`answer to ${String(first.type)} as the first frame`, error, {
    type: 'error',
    code,
  });
  await socket.ended(`the connection to close after ${code}`);
  return error;
}

async function checkFrames(probe: Probe): Promise<void> {
  const socket = await probe.hello('consumer');
  socket.send({ type: 'unknown' });
  const pong = await socket.ask({ type: 'ping', t: 7 });
  expectMembers('answer to an unknown frame and a ping', pong, { type: 'pong', t: 7 });

  // The endpoint may reject it with an error frame or by closing the connection.
  const consumer = await probe.socketSubscription();
  const emitter = await probe.hello('emitter');
  emitter.send(Buffer.from(JSON.stringify(probe.event())));
  const isOpen = await emitter.roundTrip();
  await probe.expectEvents('Events from a binary message', [consumer], []);
  if (isOpen) {
    await emitter.find('the rejection of a binary message', ({ type }) => type === 'error');
  }
}

async function checkSurvival(probe: Probe): Promise<void> {
  const bystander = await probe.hello('consumer');
  const texts = ['null', '{"type":7}', '{', '{"type":"subscribe","id":"a","from":[null]}'];
  for (const text of texts) {
    // The specification leaves open what happens to this connection.
    const offender = await probe.hello('consumer');
    offender.send(text);
    await offender.roundTrip();
    if (!(await bystander.roundTrip())) throw new Error(`${text} ended another connection`);
  }
}

async function checkSubscriptions(probe: Probe): Promise<void> {
  const { otherSession } = probe;
  const socket = await probe.socketSubscription();
  const bystander = await probe.socketSubscription({ filter: { session: otherSession } });

  const bad = { type: 'subscribe', id: 'bad', filter: { session: otherSession, data: 1 } };
  expectMembers('answer to an invalid filter', await socket.ask(bad), { type: 'error', id: 'bad' });
  await expectOnlyFirst('after a rejected subscription');

  const second = { type: 'subscribe', id: 'second', filter: { session: otherSession } };
  expectMembers('answer to a second subscribe', await socket.ask(second), {
    type: 'subscribed',
    id: 'second',
  });
  await probe.drain([socket], [probe.event(), probe.event({ session: otherSession })]);

  expectMembers('answer to unsubscribe', await socket.ask({ type: 'unsubscribe', id: 'second' }), {
    type: 'unsubscribed',
    id: 'second',
  });
  await expectOnlyFirst('after unsubscribe');

  // Ids belong to their connection, and the bystander's subscription is also called `first`.
  await socket.ask({ type: 'unsubscribe', id: 'first' });
  await probe.drain([bystander], [probe.event({ session: otherSession })]);

  async function expectOnlyFirst(when: string): Promise<void> {
    const event = probe.event({ session: otherSession });
    await probe.drain([bystander], [event]);
    await probe.drain([socket]);
    expectEqual(`Events of the other session ${when}`, socket.count(event), 0);
  }
}
