import { type WireEvent, wireEvent } from '@aepkit/envelope';
import { expect, it, vi } from 'vitest';

import type { History } from '../../src/index.js';
import { at, command, query, sender, testStore } from '../support.js';

const [ALICE, BOB] = [sender('alice'), sender('bob')];
const TAKEN = { code: 'session-taken', status: 409 };

it('a history stores the sender beside each Event, and leaves its bytes as they are', async () => {
  await using store = await testStore();
  const [first, cancel] = [at(0), command()];
  const idle = at(0, { type: 'agent.idle', session: undefined, seq: undefined });
  await Promise.all([
    store.history.append([first], ALICE),
    store.history.append([cancel, idle], BOB),
  ]);

  const history = await store.reopen();
  expect(await query(history)).toMatchObject([
    { json: first.json, sender: 'alice' },
    { json: cancel.json, sender: 'bob' },
    { json: idle.json, sender: 'bob' },
  ]);
  expect(await history.sessions()).toMatchObject([{ session: 's1', sender: 'alice' }]);
});

it("a history measures a sender's share in bytes, not in characters", async () => {
  await using store = await testStore();
  const event = at(0, { subject: '日本語' });
  await store.history.append([event], ALICE);

  expect(await store.history.senders()).toMatchObject([{ bytes: Buffer.byteLength(event.json) }]);
});

const first = at(0);
it.each([
  ['the next Event', at(1)],
  ['an Event with another source', at(0, { source: 'aep://elsewhere/agent' })],
  ['a duplicate', first],
  ['a command that is not exempt', command()],
])('a history rejects %s from a second sender, with its whole batch', async (_name, event) => {
  await using store = await testStore();
  await store.history.append([first], ALICE);
  const history = await store.reopen();
  const onCommit = vi.fn();
  history.onCommit(onCommit);

  const batch = [at(0, { session: 'own' }), event];
  const appended = history.append(batch, sender('bob', { isExempt: () => false }));
  await expect(appended).rejects.toMatchObject({ ...TAKEN, index: 1, sessions: ['s1'] });
  expect(onCommit).not.toHaveBeenCalled();
  expect(await query(history)).toHaveLength(1);
});

it('a commit gives a session to its first sender, and fails only the batch of the second', async () => {
  await using store = await testStore();
  const { history } = store;
  const append = (session: string, by = ALICE) => history.append([at(0, { session })], by);
  for (const session of ['new', 'new']) {
    const results = await Promise.allSettled([
      append('before'),
      append(session),
      append(session, BOB),
      append('after', BOB),
    ]);
    expect(results.map(({ status }) => status === 'fulfilled')).toEqual([true, true, false, true]);
  }
});

it('a command for a session that has not begun does not take that session', async () => {
  await using store = await testStore();
  await store.history.append([command()], sender('bob', { isExempt: () => false }));
  const history = await store.reopen();
  await history.append([at(0)], ALICE);
  expect(await history.senders()).toMatchObject([{ sender: 'alice', sessions: 1 }]);
  expect(await history.findSessions?.(['bob'])).toEqual([]);
});

it('move gives sessions to another sender, reports them, and lets its uplink start again', async () => {
  await using store = await testStore();
  const { history } = store;
  await history.append([at(0), at(0, { session: 's2' }), at(0, { session: 's3' })], ALICE);
  await history.setCheckpoint('received from ID bob', 5);
  await history.setCheckpoint('received from ID bobby', 6);
  await history.caughtUp();
  const revision = history.revision();

  expect(await history.move({ from: 'alice', to: 'bob', sessions: ['s1', 'other'] })).toBe(1);
  expect((await history.changes(revision)).sessions).toMatchObject([{ sender: 'bob' }]);
  await expect(history.append([at(1)], ALICE)).rejects.toMatchObject(TAKEN);
  await history.append([at(1)], BOB);
  expect(await query(history, { session: 's1' })).toMatchObject([
    { sender: 'alice' },
    { sender: 'bob' },
  ]);
  expect(await history.checkpoint('received from ID bob')).toBeUndefined();
  expect(await history.checkpoint('received from ID bobby')).toBe(6);

  expect(await history.move({ from: 'alice', to: 'bob' })).toBe(2);
  expect(await history.senders()).toMatchObject([{ sender: 'bob', sessions: 3 }]);
});

it('each query with senders leaves out the sessions of other senders', async () => {
  await using store = await testStore();
  const { history } = store;
  for (const by of [ALICE, BOB]) {
    const session = by.name;
    const events = [
      at(0, { session, type: 'run.started', data: { prompt: 'shared words' } }),
      at(1, {
        session,
        type: 'tool.requested',
        subject: by.name,
        data: { tool: { name: by.name } },
      }),
      at(2, { session, type: 'attention.requested', data: { kind: 'input' } }),
    ];
    await history.append(events, by);
  }
  await history.caughtUp();

  const senders = ['bob', 'carol'];
  const period = { senders, since: 0, until: Number.MAX_SAFE_INTEGER };
  const ofBob = [{ sessionId: 2 }];
  expect(await history.sessions({ senders })).toMatchObject(ofBob);
  expect(await history.rows('turns', { senders })).toMatchObject(ofBob);
  expect(await history.rows('calls', { senders, sessionId: 1 })).toEqual([]);
  expect((await history.search({ senders, text: 'shared' })).hits).toMatchObject(ofBob);
  expect(await Array.fromAsync(history.usage(period))).toMatchObject(ofBob);
  expect(await Array.fromAsync(history.notableCalls(period))).toMatchObject([{ tool: 'bob' }]);
  expect(await query(history, { senders })).toHaveLength(3);
  expect(await query(history, { senders, session: 'alice' })).toEqual([]);
  expect(await history.findSessions?.(senders)).toEqual(['bob']);
});

const respond = (subject: string, option: string): WireEvent =>
  command('s1', {
    id: 'click',
    type: 'control.attention.respond',
    subject,
    data: { answer: { option } },
  });

async function findApprover(
  history: History,
  clicks: Record<string, WireEvent>,
  via: string,
): Promise<unknown> {
  const laptop = sender('laptop');
  await history.append(
    [at(0, { id: 'q', type: 'attention.requested', data: { kind: 'permission' } })],
    laptop,
  );
  for (const [name, { event }] of Object.entries(clicks)) {
    await history.append([wireEvent({ ...event, source: `aep://${name}` })], { ...BOB, name });
  }
  const data = { answer: { option: 'allow' }, by: 'alice', via };
  await history.append(
    [at(1, { type: 'attention.answered', subject: 'q', cause: 'click', data })],
    laptop,
  );
  await history.caughtUp();
  const [request] = await history.rows('requests');
  return request?.approver;
}

const ALLOW = respond('q', 'allow');

it.each([
  ['the sender of the command, whatever name the Event gives', { bob: ALLOW }, 'control', 'bob'],
  ['the sender that reports it, if it was given at the agent', {}, 'oob', 'laptop'],
  ['unknown if the command is missing', {}, 'control', null],
  ['unknown if the command gave another answer', { bob: respond('q', 'deny') }, 'control', null],
  [
    'unknown if the command was for another request',
    { bob: respond('x', 'allow') },
    'control',
    null,
  ],
  ["unknown if two senders' commands have its id", { bob: ALLOW, eve: ALLOW }, 'control', null],
])('the approver of an answer is %s', async (_name, clicks, via, approver) => {
  await using store = await testStore();
  expect(await findApprover(store.history, clicks, via)).toBe(approver);
});
