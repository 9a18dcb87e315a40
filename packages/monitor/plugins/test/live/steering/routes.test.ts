// The routes with which the page sends commands, here to a program with an emitter.
import { OWNER } from '@aepkit/access';
import type { Caller } from '@aepkit/endpoint/testing';
import { type AepEvent, wireEvent } from '@aepkit/envelope';
import { callbackSink, type PeerConnection } from '@aepkit/hub';
import { buildEvent, buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { HOOKS } from '../../../src/live/ingest/hook-principal.js';
import { startStage } from './stage.js';

const PATH = '/api/sessions/1/commands';
const ALL = ['control.cancel', 'control.pause', 'control.resume'];
const TURNS = [
  { number: 1, run: 'run-1', outcome: 'finished' },
  { number: 2, run: null, outcome: 'working' },
  { number: 3, run: 'run-3', outcome: 'working' },
] as const;

/** Starts a session that a target has claimed. With `isLocal`, that is the monitor itself. */
async function start({ accepts = ALL, isLocal = false, sender = OWNER, ack = 'accepted' } = {}) {
  const stage = await startStage();
  const { endpoint, session, world } = stage;
  const { hub } = endpoint.host;
  world.summaries = [{ sessionId: 1, ...session.name, sender, activity: { recentTurns: TURNS } }];

  const commands: AepEvent[] = [];
  const principal = HOOKS;
  const claim = async (name: typeof session.name, types: string[]) => {
    const peer: PeerConnection = {
      id: name.session,
      principal,
      role: 'emitter',
      agent: name.agent,
      instance: isLocal ? endpoint.id : 'elsewhere',
      capabilities: { control: { accepts: types } },
      send({ event }) {
        commands.push(event);
        if (ack === 'none') return true;
        const data = ack === 'accepted' ? {} : { reason: 'refused' };
        const reply = buildEvent({ ...name, type: `control.${ack}`, cause: event.id, data });
        setImmediate(() => void hub.ingest([wireEvent(reply)], from));
        return true;
      },
    };
    const from = { principal, via: 'connection', connection: peer } as const;
    hub.connect({ sink: callbackSink(() => undefined), principal, peer });
    await hub.ingest([buildWire(name)], from);
  };
  await claim({ agent: 'a1', session: '0-other' }, ALL);
  if (accepts.length > 0) await claim(session.name, accepts);

  return {
    ...stage,
    commands,
    read: async (as?: Caller) => (await endpoint.call(`GET ${PATH}`, { as })).body,
    send: (command: string, turn = 3, as?: Caller) =>
      endpoint.call(`POST ${PATH}`, { as, body: { command, turn } }),
  };
}

it('each button sends its own command, for the turn that the page shows', async () => {
  const { send, commands, session } = await start();
  for (const command of ['stop', 'pause', 'resume']) expect((await send(command)).status).toBe(200);
  const target = { session: session.name.session, run: 'run-3' };
  expect(commands).toMatchObject(ALL.map((type) => ({ ...target, type })));
  expect(commands.map(({ data }) => data)).toEqual([{ scope: 'run' }, {}, {}]);
});

it.for([1, 2, 4])('a command for turn %d, which is not open, is not sent', async (turn) => {
  const { send, commands } = await start();
  expect(await send('stop', turn)).toMatchObject({ status: 409, body: { error: 'settled' } });
  expect(commands).toEqual([]);
});

it.for([
  [{ ack: 'rejected' }, 'the agent rejected this: '],
  [{ accepts: [] }, 'not sent: no agent is connected'],
  [{ accepts: ['control.pause'] }, "not sent: the agent doesn't accept control.cancel"],
] satisfies [object, string][])('with %j, a command fails', async ([options, reason]) => {
  const { send } = await start(options);
  expect(await send('stop')).toMatchObject({
    status: 409,
    body: { error: 'not-accepted', detail: expect.stringContaining(reason) },
  });
});

it.for([
  [{}, 'now', true],
  [{ accepts: ['control.cancel'] }, 'now', false],
  [{ accepts: ['control.pause'] }, null, true],
  [{ accepts: [] }, null, false],
  [{ isLocal: true }, 'after-call', true],
  [{ isLocal: true, sender: 'laptop' }, null, false],
] satisfies [object, ...unknown[]][])(
  'with %j, a session offers stop: %s, and pause: %s',
  async ([options, stop, pause]) => {
    expect(await (await start(options)).read()).toEqual({ stop, pause });
  },
);

it('a session of hooks that has ended offers nothing', async () => {
  const { read, live, session } = await start({ isLocal: true });
  live.end(session.name);
  expect(await read()).toEqual({ stop: null, pause: false });
});

it('a reader is offered nothing, and makes the monitor search no terminal', async () => {
  const { read, findTerminal } = await start({ isLocal: true });
  expect(await read({ scopes: ['observe'] })).toEqual({ stop: null, pause: false });
  expect(findTerminal).not.toHaveBeenCalled();
});

it("another sender's session is as unknown as one that does not exist", async () => {
  const { read, send, commands, world } = await start();
  const as: Caller = { scopes: ['observe', 'control'], ownSessions: true };
  const unknown = { error: 'unknown-session' };
  expect([await read(as), (await send('stop', 3, as)).body]).toMatchObject([unknown, unknown]);
  world.summaries = [];
  expect([await read(), commands]).toMatchObject([unknown, []]);
});

it('a command without an ack is reported as unanswered, not as rejected', async () => {
  const { send, commands, clock } = await start({ ack: 'none' });
  const response = send('stop');
  await vi.waitUntil(() => commands.length > 0, 30_000);
  await clock.advance(120_000);
  expect((await response).body).toHaveProperty(
    'detail',
    expect.stringContaining("hasn't responded"),
  );
});
