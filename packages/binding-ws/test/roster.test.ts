import { wireEvent } from '@aepkit/envelope';
import { type Commands, createRouter, type Hub } from '@aepkit/hub';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';

import { openSocket } from '../src/client/index.js';
import { rosterText } from '../src/list-frames.js';
import {
  BOTH,
  CONSUMER,
  EMITTER,
  endpoint,
  type Machine,
  newHub,
  opened,
  principal,
} from './server-support.js';

const routed = (): Hub => newHub({ hubOptions: { commands: createRouter() } });
const entries = async (peer: Machine, id = 'r'): Promise<unknown> => {
  await peer.say({ type: 'roster', id });
  const said = peer.heard();
  expect(said).toHaveLength(1);
  expect(said[0]).toMatchObject({ type: 'roster', id });
  return said[0]?.entries;
};
const event = (session: string, seq = 0) =>
  buildWire({ session, source: `aep://test/${session}`, agent: 'other', seq }).json;

describe('the roster', () => {
  it('roster request is answered with its id, and an empty list without claims [B-080, B-081]', async () => {
    const hub = routed();
    for (const hello of [CONSUMER, BOTH]) {
      const peer = await opened({ hub, hello });
      await peer.say({ type: 'roster', id: 'r-1' });
      expect(peer.heard()).toEqual([{ type: 'roster', id: 'r-1', entries: [] }]);
    }
  });

  it('roster contains every connection and session that are claimed, and no others [B-083, B-084, B-086, B-091]', async () => {
    const hub = routed();
    const [one, two, peer] = [
      await opened({ hub, hello: EMITTER }),
      await opened({ hub, hello: BOTH }),
      await opened({ hub, hello: CONSUMER }),
    ];
    await one.say(event('a'), event('a', 1), event('b'));
    await two.say(event('a', 2));
    await peer.emit(...buildSession(2, { session: 'posted' }));
    await peer.say(event('of-a-consumer'));
    const sessions = async () =>
      ((await entries(peer)) as { session: string }[]).map(({ session }) => session).toSorted();
    expect(await sessions()).toEqual(['a', 'a', 'b']);
    one.connection.closed();
    expect(await sessions()).toEqual(['a']);
    two.connection.end('idle-timeout');
    expect(await sessions()).toEqual([]);
  });

  it('roster contains the values of the hello exactly [B-087, B-088, B-089, B-090, B-095]', async () => {
    const hub = routed();
    const control =
      '{"accepts":["control.cancel"],"ack_window_ms":10000,"unknown":{"big":12345678901234567890,"none":null}}';
    const full = `{"type":"hello","versions":["0.1"],"role":"emitter","identity":{"agent":"declared","instance":"i9","card":null},"capabilities":{"control":${control},"emits":["run","x"],"capture":["none"],"secret":1}}`;
    const peer = await opened({ hub, hello: CONSUMER });
    const rich = await opened({ hub, hello: EMITTER });
    rich.connection.closed();
    const raw = await openedRaw(hub, full);
    await raw.say(event('s'));
    const bare = await opened({ hub, hello: { ...EMITTER, identity: { agent: 'bare' } } });
    await bare.say(event('t'));
    await peer.say({ type: 'subscribe', id: 'low', capture: 'none' }, { type: 'roster', id: 'r' });
    expect(peer.wire.texts.at(-1)).toBe(
      `{"type":"roster","id":"r","entries":[{"session":"s","agent":"declared","instance":"i9","control":${control},"emits":["run","x"]},{"session":"t","agent":"bare"}]}`,
    );
  });

  it('roster is rejected for emitters and without permission, and the connection stays open [B-081, B-082]', async () => {
    const hub = routed();
    for (const peer of [
      await opened({ hub, hello: EMITTER }),
      await opened({ hub, hello: CONSUMER, principal: principal('emit') }),
    ]) {
      await peer.say({ type: 'roster', id: 'r' }, { type: 'ping' });
      expect(peer.heard()).toEqual([
        { type: 'error', id: 'r', code: 'unauthorized', detail: expect.any(String) },
        { type: 'pong' },
      ]);
    }
  });

  it('roster is current for each request, and never sent without one [B-093, B-094]', async () => {
    const hub = routed();
    const [peer, emitter] = [
      await opened({ hub, hello: CONSUMER }),
      await opened({ hub, hello: EMITTER }),
    ];
    expect(await entries(peer, '1')).toEqual([]);
    await emitter.say(event('a'));
    emitter.connection.closed();
    const next = await opened({ hub, hello: EMITTER });
    await next.say(event('b'));
    expect(peer.heard()).toEqual([]);
    expect(await entries(peer, '2')).toMatchObject([{ session: 'b' }]);
    expect(await entries(peer, '3')).toMatchObject([{ session: 'b' }]);
  });

  it('roster requests do not affect commands [B-092]', async () => {
    const answers = async (ask: boolean): Promise<unknown> => {
      const hub = routed();
      const [peer, target] = [
        await opened({ hub, hello: CONSUMER }),
        await opened({
          hub,
          hello: { ...EMITTER, capabilities: { control: { accepts: ['control.cancel'] } } },
        }),
      ];
      await target.say(event('s1'));
      if (ask) await entries(peer);
      const command = (id: string, type: string, session: string) =>
        wireEvent({
          aep: '0.1',
          id,
          type,
          time: '2026-01-01T00:00:00Z',
          source: 'aep://test/ops',
          agent: 'ops',
          session,
        }).json;
      await peer.say(
        command('1', 'control.cancel', 's1'),
        command('2', 'control.pause', 's1'),
        command('3', 'control.cancel', 's2'),
      );
      return [peer.heard(), target.heard()];
    };
    expect(await answers(true)).toEqual(await answers(false));
  });

  it('roster request is ignored without the capability', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say({ type: 'roster', id: 'r' }, { type: 'roster' }, { type: 'ping' });
    expect(peer.heard().map(({ type }) => type)).toEqual(['error', 'pong']);
    expect(peer.hub.info().capabilities.roster).toBeUndefined();
    const emitter = await opened({ hello: EMITTER });
    await emitter.say({ type: 'roster', id: 'r' }, { type: 'ping' });
    expect(emitter.heard()).toEqual([{ type: 'pong' }]);
  });

  it('roster request needs an id', async () => {
    const peer = await opened({ hub: routed(), hello: CONSUMER });
    await peer.say({ type: 'roster' }, { type: 'roster', id: 1 }, { type: 'roster', id: '' });
    expect(peer.heard()).toEqual(
      Array.from({ length: 3 }, () => ({
        type: 'error',
        code: 'invalid-request',
        detail: expect.any(String),
      })),
    );
  });

  it('roster above maxRosterBytes is cut short, and says so', async () => {
    const commands: Commands = Object.assign(createRouter(), {
      roster: () =>
        Array.from({ length: 50 }, (_, i) => ({ session: `s${String(i)}`, agent: 'x'.repeat(40) })),
    });
    const hub = newHub({ hubOptions: { commands } });
    const peer = await opened({ hub, hello: CONSUMER, binding: { maxRosterBytes: 2_000 } });
    await peer.say({ type: 'roster', id: 'r' });
    const [roster] = peer.heard();
    expect(roster).toMatchObject({ type: 'roster', id: 'r', truncated: true });
    expect(JSON.stringify(roster).length).toBeLessThanOrEqual(2_000);
  });

  it("a sender with large declarations can't push another out of the roster", async () => {
    const hub = routed();
    const emits = Array.from({ length: 200 }, (_, i) => `x.acme.thing.n${i}`);
    for (const [name, sessions, hello] of [
      ['kim', 20, { ...EMITTER, capabilities: { emits } }],
      ['ada', 2, EMITTER],
    ] as const) {
      const agent = await opened({ hub, hello, principal: { ...principal('emit'), name } });
      for (let i = 0; i < sessions; i++) {
        await agent.say(buildWire({ session: `${name}${i}` }).event);
      }
    }
    const peer = await opened({ hub, hello: CONSUMER, binding: { maxRosterBytes: 10_000 } });
    expect(await entries(peer)).toMatchObject(
      ['ada0', 'ada1', 'kim0', 'kim1'].map((session) => ({ session })),
    );
  });

  it('client reads a roster that is longer than the frames which an endpoint accepts', async () => {
    const claims = Array.from({ length: 2_000 }, (_, i) => ({
      session: `s${String(i)}`,
      agent: 'x'.repeat(600),
    }));
    const open = await endpoint({
      hub: { commands: Object.assign(createRouter(), { roster: () => claims }) },
    });
    onTestFinished(() => open.close());
    await using peer = await openSocket(new WebSocket(open.url), { role: 'consumer' });
    peer.sendFrame({ type: 'roster', id: 'r' });
    const { value } = await peer[Symbol.asyncIterator]().next();
    expect(value).toHaveProperty('frame.entries.length', claims.length);
  });

  it('rosterText counts bytes', () => {
    const sessions = [{ session: 'é' }, { session: 'b' }, { session: 'c'.repeat(99) }];
    const text = rosterText('é', sessions, 150);
    const bytes = Buffer.byteLength(text);
    expect(rosterText('é', sessions, bytes)).toBe(text);
    expect(rosterText('é', sessions, bytes - 1)).not.toContain('"b"');
  });
});

async function openedRaw(hub: Hub, hello: string): Promise<Machine> {
  const { machine } = await import('./server-support.js');
  const made = await machine({ hub });
  await made.say(hello);
  return made;
}
