import { createId } from '@aepkit/envelope';
import { delay, elementsOf, own, systemTimers } from '@aepkit/utils';

import { skipIfRefused, Warning } from './errors.js';
import { expectEqual, expectMembers, type Message } from './expect.js';
import type { Check, Probe } from './probe.js';
import type { Socket } from './reader.js';
import { AGENT } from './target.js';

const CONTROL = { accepts: ['control.cancel'], ack_window_ms: 5000, aepkitextra: true };
const POLL_INTERVAL_MS = 50;

/** Covers session claims and command routing. */
export const CONTROL_CHECKS: readonly Check[] = [
  {
    name: 'roster',
    rule: 'the roster lists connected emitters',
    section: 'AEP-0003 §4.1',
    run: checkRoster,
  },
  {
    name: 'control-auth',
    rule: 'commands need a WebSocket with a token',
    section: 'AEP-0004 §4.1',
    run: checkCommandAccess,
  },
  {
    name: 'control',
    rule: 'a command reaches its emitter, and no other',
    section: 'AEP-0004 §4',
    run: checkRouting,
  },
  {
    name: 'accepts',
    rule: 'a command outside accepts is refused',
    section: 'AEP-0004 §4.2',
    run: checkAccepts,
  },
];

/** Connects an emitter, and waits until it has claimed a session. */
async function claimSession(probe: Probe, session = probe.session): Promise<Socket> {
  const watcher = await probe.socketSubscription({ filter: { session } });
  const emitter = await probe.hello('emitter', { control: CONTROL });
  const source = `aep://conformance/${createId()}`;
  const event = probe.event({ type: 'session.started', session, source });
  emitter.send(event);
  await watcher.receive(event);
  return emitter;
}

function createCommand(probe: Probe, members: Message = {}): Message {
  const { seq: _seq, ...command } = probe.event({
    type: 'control.cancel',
    source: 'aep://conformance/sender',
    seq: undefined,
    data: { scope: 'session' },
    ...members,
  });
  return command;
}

function requireRouting(probe: Probe): void {
  probe.requireAdvertised('capabilities', 'control');
  probe.requireToken();
}

function requireControl(answer: Message | undefined): void {
  skipIfRefused(answer?.code === 'unauthorized', 'send commands, which needs the scope control');
}

/** Sends a command, and waits for its refusal. Returns undefined if an emitter gets it first. */
function sendCommand(
  command: Message,
  sender: Socket,
  ...emitters: readonly Socket[]
): Promise<Message | undefined> {
  const deliveries = emitters.map((emitter) => emitter.receive(command).then(() => undefined));
  return Promise.race([sender.ask(command), ...deliveries]);
}

function expectErrorFrame(target: string, answer: unknown, { id }: Message, code: string): void {
  expectMembers(`answer to a command for ${target}`, answer, { type: 'error', cause: id, code });
}

/** Throws if a command has reached one of these emitters. */
async function expectUndelivered(
  subject: string,
  command: Message,
  ...emitters: readonly Socket[]
): Promise<void> {
  for (const emitter of emitters) {
    await emitter.roundTrip();
    expectEqual(`deliveries of ${subject}`, emitter.count(command), 0);
  }
}

async function checkRoster(probe: Probe): Promise<void> {
  probe.requireAdvertised('capabilities', 'roster');
  const consumer = await probe.hello('consumer');
  const request = { type: 'roster', id: 'list' };
  const fetchEntries = async (): Promise<unknown[]> => {
    const roster = await consumer.ask(request);
    skipIfRefused(roster?.code === 'unauthorized', 'read the roster');
    expectMembers('answer to roster', roster, request);
    return elementsOf(roster?.entries).filter((entry) => own(entry, 'session') === probe.session);
  };

  await probe.drain([await probe.socketSubscription()]);
  expectEqual('entries for a session that was only posted', await fetchEntries(), []);

  const emitter = await claimSession(probe);
  const [entry] = await fetchEntries();
  expectMembers('entry of the session', entry, {
    agent: AGENT,
    control: CONTROL,
    emits: undefined,
  });
  const refusal = { type: 'error', id: 'list', code: 'unauthorized' };
  expectMembers('answer to roster from an emitter', await emitter.ask(request), refusal);
  expectEqual('the emitter is still connected after that', await emitter.roundTrip(), true);

  const rival = await claimSession(probe);
  expectEqual('entries for a session with two emitters', (await fetchEntries()).length, 2);
  rival.close();
  const deadline = performance.now() + probe.target.timeoutMs;
  while ((await fetchEntries()).length > 1 && performance.now() < deadline) {
    await delay(systemTimers, POLL_INTERVAL_MS);
  }
  expectEqual('entries after one of them has disconnected', (await fetchEntries()).length, 1);
}

async function checkCommandAccess(probe: Probe): Promise<void> {
  const emitter = await claimSession(probe);
  const posted = createCommand(probe);
  await probe.post([posted]);
  await probe.drain([await probe.socketSubscription()]);
  await expectUndelivered('a command that was posted', posted, emitter);

  const stranger = await probe.hello('consumer', {}, {}).catch(() => undefined);
  if (stranger === undefined) return;
  const command = createCommand(probe);
  stranger.send(command);
  const isOpen = await stranger.roundTrip();
  await expectUndelivered('a command without a token', command, emitter);
  // An endpoint that routes no commands at all doesn't have to answer them.
  if (!isOpen || probe.advertised('capabilities', 'control') === undefined) return;
  await stranger.find('the refusal of a command', ({ cause }) => cause === command.id);
}

async function checkRouting(probe: Probe): Promise<void> {
  requireRouting(probe);
  const consumer = await probe.socketSubscription();
  const sender = await probe.hello('consumer');

  await probe.drain([consumer]);
  const unroutable = createCommand(probe);
  const refusal = await sender.ask(unroutable);
  requireControl(refusal);
  expectErrorFrame('a session without an emitter', refusal, unroutable, 'no-route');

  const emitter = await claimSession(probe);
  const bystander = await claimSession(probe, probe.otherSession);
  const command = createCommand(probe);
  sender.send(command);
  expectMembers('command at the emitter', (await emitter.receive(command)).message, command);
  await expectUndelivered('a command to the emitter of another session', command, bystander);

  const ack = probe.event({ type: 'control.accepted', cause: command.id });
  emitter.send(ack);
  await consumer.receive(ack);

  // A retry is how a sender recovers a lost ack (AEP-0004 §3).
  const start = emitter.received.length;
  sender.send(command);
  const retry = await emitter.find('a retried command', ({ id }) => id === command.id, start);
  expectMembers('retried command at the emitter', retry?.message, { id: command.id });

  const rival = await claimSession(probe);
  const contested = createCommand(probe);
  const answer = await sendCommand(contested, sender, emitter, rival);
  await expectUndelivered('a command for a session with two emitters', contested, emitter, rival);
  expectErrorFrame('a session with two emitters', answer, contested, 'ambiguous');
}

async function checkAccepts(probe: Probe): Promise<void> {
  requireRouting(probe);
  const emitter = await claimSession(probe);
  const sender = await probe.hello('consumer');
  const command = createCommand(probe, { type: 'control.pause', data: {} });
  const answer = await sendCommand(command, sender, emitter);
  await emitter.roundTrip();

  if (emitter.count(command) === 0) {
    requireControl(answer);
    expectErrorFrame('an emitter that does not accept it', answer, command, 'unsupported');
    return;
  }
  await sender.roundTrip();
  const isRefused = sender.received.some(({ message }) => message.cause === command.id);
  if (isRefused) throw new Error('a command outside accepts was refused, and delivered anyway');
  // The relay may leave the nack to the target (AEP-0004 §4.2).
  throw new Warning('a command outside accepts is delivered, so every emitter has to refuse it');
}
