// The log suite checks the rules of routing. These tests are about its transport.
import { type WireEvent } from '@aepkit/envelope';
import { callbackSink, createHub, type PeerConnection } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { needsNats } from '@aepkit/testkit/stores';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';

import { Connection } from '../../src/connection.js';
import type { NatsLog } from '../../src/index.js';
import { createStream, PATIENT, wire } from './support.js';

let nats: NatsCluster;
needsNats();
beforeAll(async () => {
  nats = await startNats({ config: 'max_payload: 16384' });
});
afterAll(() => nats.remove());

/** Puts a hub in front of the log, with one connection. */
function connect(log: NatsLog, name: string) {
  const router = log.shared.createRouter();
  const hub = createHub({ events: log, commands: router });
  const principal = { name, scopes: new Set(['emit', 'control'] as const), authenticated: true };
  const received: string[] = [];
  const peer: PeerConnection = {
    id: name,
    role: 'both',
    agent: name,
    principal,
    capabilities: { control: { accepts: ['control.cancel'] } },
    send: ({ json }) => received.push(json),
  };
  hub.connect({ sink: callbackSink(() => 0), principal, peer });
  return {
    received,
    agents: () => router.roster?.().map(({ agent }) => agent),
    send: (events: readonly WireEvent[]) =>
      hub.ingest(events, { principal, via: 'connection', connection: peer }),
  };
}

function cancel(session: string, reason = ''): WireEvent {
  return buildWire({ type: 'control.cancel', session, seq: undefined, data: { reason } });
}

it('carries claims and commands beyond max_payload, to a process that starts later', async () => {
  const stream = createStream(nats);
  const agent = connect(await stream.open(), 'ada');
  const sessions = Array.from({ length: 200 }, (_, index) => `${'é'.repeat(50)}-${index}`);
  await agent.send(sessions.map((session) => wire(session, 0)));

  const command = cancel(sessions.at(-1)!, 'é'.repeat(20_000));
  await connect(await stream.open(), 'kim').send([command]);
  expect(agent.received).toEqual([command.json]);
});

it("tells other processes of a connection's last 100 commands, and no more", async () => {
  const stream = createStream(nats);
  const agent = connect(await stream.open(), 'ada');
  const operator = connect(await stream.open(), 'kim');
  await agent.send([wire('s', 0)]);
  const commands = Array.from({ length: 101 }, () => cancel('s'));
  for (const command of commands) await operator.send([command]);
  await agent.send([wire('s', 1, { type: 'session.ended', data: undefined })]);

  await expect(operator.send([commands[0]!])).rejects.toMatchObject({
    refusal: { code: 'no-route' },
  });
  await operator.send([commands[1]!]);
  expect(agent.received).toEqual([...commands, commands[1]!].map(({ json }) => json));
});

it('forgets the agents of a process that has vanished', async () => {
  const stream = createStream(nats);
  const opens = vi.spyOn(Connection, 'open');
  onTestFinished(() => opens.mockRestore());
  const agent = connect(await stream.open(), 'ada');
  const operator = connect(await stream.open(), 'kim');
  await agent.send([wire('s', 0)]);
  await expect.poll(operator.agents, PATIENT).toContain('ada');

  await (opens.mock.settledResults[0]?.value as Connection).close();
  await expect(operator.send([cancel('s')])).rejects.toMatchObject({
    refusal: { code: 'no-route' },
  });
  await expect.poll(operator.agents, PATIENT).not.toContain('ada');
});
