import { elementsOf, own } from '@aepkit/utils';

import { Skipped } from './errors.js';
import { expectEqual, expectMembers, expectVersions, type Message } from './expect.js';
import { AGENT, type Check, type Probe, type Socket } from './probe.js';

const CONTROL = { accepts: ['control.cancel'] };

/** Checks of the WebSocket. */
export const SOCKET_CHECKS: readonly Check[] = [
  {
    name: 'hello',
    rule: 'a connection starts with one version',
    section: 'AEP-0003 §4',
    run: checkHello,
  },
  {
    name: 'subscriptions',
    rule: 'subscriptions start and end separately',
    section: 'AEP-0003 §6.5',
    run: checkSubscriptions,
  },
  {
    name: 'roster',
    rule: 'the roster lists connected emitters',
    section: 'AEP-0003 §4.1',
    run: checkRoster,
  },
  {
    name: 'control',
    rule: 'a command reaches its emitter, with a token only',
    section: 'AEP-0004 §4',
    run: checkControl,
  },
];

async function checkHello(probe: Probe): Promise<void> {
  const socket = await probe.socket();
  const hello = await socket.ask({
    type: 'hello',
    versions: ['99.0', '0.1'],
    role: 'consumer',
    capabilities: { unknown: true },
  });
  expectMembers('answer to hello', hello, { type: 'hello', versions: ['0.1'] });
  expectEqual(
    'replay in hello, compared with discovery',
    own(hello?.capabilities, 'replay'),
    probe.stated('capabilities', 'replay'),
  );

  socket.send({ type: 'unknown' });
  expectMembers('answer to an unknown frame and a ping', await socket.ask({ type: 'ping', t: 7 }), {
    type: 'pong',
    t: 7,
  });

  await expectRejected(probe, { type: 'ping', t: 1 }, 'hello-required');
  const error = await expectRejected(
    probe,
    { type: 'hello', versions: ['99.0'], role: 'consumer' },
    'version-unsupported',
  );
  expectVersions('versions in version-unsupported', error?.versions);
}

async function expectRejected(
  probe: Probe,
  first: Message,
  code: string,
): Promise<Message | undefined> {
  const socket = await probe.socket();
  const error = await socket.ask(first);
  expectMembers(`answer to the first frame ${JSON.stringify(first)}`, error, {
    type: 'error',
    code,
  });
  expectEqual(
    `message after ${code}`,
    await socket.next(`the connection to close after ${code}`),
    undefined,
  );
  return error;
}

async function checkSubscriptions(probe: Probe): Promise<void> {
  const socket = await probe.subscribe();
  const session = `${probe.session}-other`;
  const countDelivered = async (): Promise<number | undefined> => {
    await probe.emit(probe.event({ session }));
    const [events] = await probe.collect(socket);
    return events?.length;
  };

  expectMembers(
    'answer to an invalid filter',
    await socket.ask({ type: 'subscribe', id: 'bad', filter: { data: 1 } }),
    { type: 'error', id: 'bad', code: 'invalid-filter' },
  );

  expectMembers(
    'answer to a second subscribe',
    await socket.ask({ type: 'subscribe', id: 'second', filter: { session } }),
    { type: 'subscribed', id: 'second' },
  );
  expectEqual('Events of the second subscription', await countDelivered(), 1);

  expectMembers('answer to unsubscribe', await socket.ask({ type: 'unsubscribe', id: 'second' }), {
    type: 'unsubscribed',
    id: 'second',
  });
  expectEqual('Events after unsubscribe', await countDelivered(), 0);
}

/** Connects a consumer, and an emitter that has claimed the session. */
async function claimSession(
  probe: Probe,
): Promise<{ readonly emitter: Socket; readonly consumer: Socket }> {
  const consumer = await probe.subscribe();
  const emitter = await probe.hello('emitter', { control: CONTROL });
  const event = probe.event({ type: 'session.started' });
  emitter.send(event);
  expectMembers('Event of an emitter', await consumer.next('the Event of an emitter'), {
    id: event.id,
  });
  return { emitter, consumer };
}

async function checkRoster(probe: Probe): Promise<void> {
  // `need` skips the check if the discovery document of the endpoint does not offer this.
  probe.need('capabilities', 'roster');
  const { emitter, consumer } = await claimSession(probe);
  const request = { type: 'roster', id: 'list' };
  const roster = await consumer.ask(request);
  expectMembers('answer to roster', roster, request);

  const entries = elementsOf(roster?.entries).filter(
    (entry) => own(entry, 'session') === probe.session,
  );
  expectEqual('entries for the session', entries.length, 1);
  expectMembers('entry of the session', entries[0], {
    agent: AGENT,
    control: CONTROL,
    emits: undefined,
  });

  expectMembers('answer to roster from an emitter', await emitter.ask(request), {
    type: 'error',
    id: 'list',
    code: 'unauthorized',
  });
}

async function checkControl(probe: Probe): Promise<void> {
  const { emitter, consumer } = await claimSession(probe);
  const sender = await probe.hello('consumer');
  const createCommand = (session: string): Message =>
    probe.event({
      type: 'control.cancel',
      source: 'aep://conformance/sender',
      session,
      seq: undefined,
      data: {},
    });
  const command = createCommand(probe.session);

  if (probe.target.token === undefined) {
    expectMembers('answer to a command without a token', await sender.ask(command), {
      type: 'error',
      cause: command.id,
    });
    throw new Skipped('a command without a token is rejected. To check the rest, set AEP_TOKEN');
  }

  probe.need('capabilities', 'control');
  const lost = createCommand(`${probe.session}-other`);
  expectMembers('answer to a command for an unknown session', await sender.ask(lost), {
    type: 'error',
    cause: lost.id,
    code: 'no-route',
  });

  sender.send(command);
  // Through JSON, the command loses its `seq: undefined`, as it does on the wire.
  expectEqual(
    'command at the emitter',
    await emitter.next('the command at the emitter'),
    JSON.parse(JSON.stringify(command)),
  );

  emitter.send(probe.event({ type: 'control.accepted', cause: command.id }));
  let ack = await consumer.next('control.accepted');
  // Consumers may see the command, too.
  if (ack?.id === command.id) ack = await consumer.next('control.accepted');
  expectMembers('answer of the emitter', ack, { type: 'control.accepted', cause: command.id });
}
