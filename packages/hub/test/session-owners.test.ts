import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { createHub, type Ingress, memoryLog } from '../src/index.js';
import { SessionOwners } from '../src/session-owners.js';
import { principal } from './support.js';

const from = (name: string): Ingress => ({
  principal: { ...principal('emit'), name },
  via: 'post',
});
const event = (session: string, more = {}) => buildWire({ id: session, session, ...more });
const TAKEN = { code: 'session-taken' };

it.each(['s1', 'long'.repeat(40)])(
  'a session belongs to its first sender, even after its Events were evicted',
  async (session) => {
    const hub = createHub({ events: memoryLog(new ReplayBuffer({ maxSessions: 1 })) });
    await hub.ingest([event(session)], from('ada'));
    await hub.ingest([event('other')], from('kim'));
    await expect(hub.ingest([event('new'), event(session)], from('kim'))).rejects.toMatchObject({
      ...TAKEN,
      index: 1,
    });
    await hub.ingest([event('new'), event(session, { type: 'session.ended' })], from('ada'));
    await expect(hub.ingest([event(session)], from('kim'))).rejects.toMatchObject(TAKEN);
  },
);

it('a session that a log in memory still has keeps its owner, however many have ended since', async () => {
  const log = memoryLog();
  const owners = new SessionOwners(log, 1, 1);
  const sender = (name: string) => ({ name, mayAdopt: false, isExempt: () => false });
  for (const session of ['first', 'second', 'third']) {
    const batch = [event(session, { type: 'session.ended' })];
    owners.admit(batch, sender('ada'));
    await log.append(batch, sender('ada'));
  }
  expect(() => owners.admit([event('first')], sender('kim'))).toThrow(
    expect.objectContaining(TAKEN),
  );
  expect(() => owners.admit([event('first')], sender('ada'))).not.toThrow();
  expect(() => owners.admit([event('new')], sender('kim'))).not.toThrow();
});

it('two senders in the same tick are not both first', async () => {
  const hub = createHub();
  const sending = ['ada', 'kim'].map((name) => hub.ingest([event('s1')], from(name)));
  expect(await Promise.allSettled(sending)).toMatchObject([
    { status: 'fulfilled' },
    { reason: TAKEN },
  ]);
});

it('a third party can report that it routed a request, which gives it no session', async () => {
  const hub = createHub();
  const routed = event('s1', { type: 'attention.routed', seq: undefined });
  await hub.ingest([routed], from('pager'));
  await hub.ingest([event('s1')], from('ada'));
  await expect(hub.ingest([routed], from('pager'))).resolves.toBeDefined();
});

it.each([
  ["another sender's open sessions", 'kim', 'progress.status', false],
  ["its sender's ended sessions", 'ada', 'session.ended', false],
  ["its sender's open sessions, if its agent is connected", 'ada', 'progress.status', true],
])('an open session keeps its owner in a flood of %s', (_, flooder, type, isClaimed) => {
  const findClaimant = (session: string) => (isClaimed && session === 'live' ? 'ada' : undefined);
  const owners = new SessionOwners(memoryLog(), 4, 4);
  const sender = (name: string) => ({ name, mayAdopt: false, isExempt: () => false });
  owners.admit([event('live')], sender('ada'));
  for (let index = 0; index < 20; index += 1) {
    owners.admit([event(`f${index}`), event(`f${index}`, { type })], sender(flooder));
  }
  expect(['live', 'f0', 'f19'].map((session) => owners.find(session, { findClaimant }))).toEqual([
    'ada',
    undefined,
    flooder,
  ]);
});
