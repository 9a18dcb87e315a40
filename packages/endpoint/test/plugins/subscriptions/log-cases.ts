// Subscriptions behave the same on every log. `history` and `log-nats` run these cases too.
import { cp, rm } from 'node:fs/promises';

import { parseEvent } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { serve, take } from './support.js';

export interface Storage {
  open(): Promise<EventLog>;
  /** Copies the closed log, and returns a function that restores the copy. */
  backUp?(): Promise<() => Promise<unknown>>;
}

type Create = () => Storage | Promise<Storage>;

export async function inFolder(open: (path: string) => Promise<EventLog>): Promise<Storage> {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  return {
    open: () => open(dir.file('log')),
    async backUp() {
      await cp(dir.file('log'), dir.file('copy'), { recursive: true });
      return async () => {
        await rm(dir.file('log'), { recursive: true });
        await cp(dir.file('copy'), dir.file('log'), { recursive: true });
      };
    },
  };
}

export async function start(storage: Storage) {
  const log = await storage.open();
  const endpoint = await serve(log);
  const add = (sessions: string[], sender?: string) =>
    endpoint.emit(
      sessions.map((session) => buildWire({ session }).event),
      sender,
    );
  return { ...endpoint, log, add };
}

export function testEveryLog(create: Create): void {
  it('a token for a prefix gets only its sessions, and the log is told to skip the rest', async () => {
    const { add, authorize, log, replay, subscribe } = await start(await create());
    const only = { sessionPrefixes: ['cust-7'] };
    const headers = await authorize({ name: 'seven', scopes: ['observe'], only });
    const subscription = subscribe({}, headers);
    await subscription.opened;
    await add(['cust-70/a', 'cust-7/a', 'cust-8', 'cust-7']);
    const live = await take(subscription, 2);
    expect(live.map(({ session_id: session }) => session)).toEqual(['cust-7/a', 'cust-7']);

    const spy = vi.spyOn(log, 'replay');
    expect(await replay('earliest', {}, headers)).toEqual(['cust-7/a', 'cust-7']);
    expect(spy.mock.lastCall?.[2]).toMatchObject(only);
    const filter = { types: '*', session_id: 'cust-8' };
    expect(await replay('earliest', { filter }, headers)).toEqual(['rejected']);
  });

  it('every Event of a commit has a cursor that resumes right after it [S-089, S-094, S-095]', async () => {
    const { log, subscribe, replay } = await start(await create());
    const subscription = subscribe();
    await subscription.opened;
    const [a, b, c] = ['a', 'b', 'c'].map((session) => buildWire({ session }));
    const sessionless = buildWire({ type: 'agent.registered', session: undefined, seq: undefined });
    await log.append([a!, a!, sessionless, b!, c!]);

    const live = await take(subscription, 4);
    expect(live.splice(1, 1)[0]?.delivery).toEqual({
      mode: 'best_effort',
      sequence: expect.any(Number),
    });
    const stored = await Array.fromAsync(subscribe({ from: 'all', live: false }));
    for (const messages of [live, stored]) {
      const rests = await Promise.all(messages.map(({ delivery }) => replay(delivery?.cursor)));
      expect(rests).toEqual([['b', 'c'], ['c'], []]);
    }
  });

  it('a replay continues with live Events, without a gap or a duplicate [S-097, S-140]', async () => {
    const { log, subscribe } = await start(await create());
    const events = buildSession(700);
    await log.append(events.slice(0, 500));
    const taken = take(subscribe({ from: 'all' }), events.length);
    for (let at = 500; at < events.length; at += 5) await log.append(events.slice(at, at + 5));
    const messages = await taken;
    expect(messages).toMatchObject(events.map(({ event }) => ({ aep_event: { id: event.id } })));
    const sequences = messages.map(({ delivery }) => delivery!.sequence!);
    expect(sequences).toEqual([...new Set(sequences)].sort((a, b) => a - b));
    expect(sequences.at(-1)).toBe(log.offset());
  });

  it('a malformed, forged or foreign cursor is reported as a gap [S-098]', async () => {
    const [own, other] = [await start(await create()), await start(await create())];
    const empty = await own.head();
    await Promise.all([own.add(['a']), other.add(['a'])]);
    for (const cursor of ['__proto__', '1@\0', empty.replace('0', '1'), await other.head()]) {
      expect(await own.replay(cursor), cursor).toEqual(['gap', 'a']);
    }
  });

  it("after an upstream's loss, a cursor gets a gap and only what it has missed", async () => {
    const { log, add, head, replay } = await start(await create());
    await add(['before']);
    const cursor = await head();
    await add(['a']);
    await log.missed();
    await add(['b']);
    expect(await replay(cursor)).toEqual(['gap', 'a', 'b']);
  });

  it("a live consumer hears of an upstream's loss, and misses nothing else", async () => {
    const { host, add, subscribe } = await start(await create());
    const seen: unknown[] = [];
    for await (const item of subscribe().items()) {
      if (item.type === 'gap') seen.push('gap');
      if (item.type === 'message') seen.push(item.message.session_id);
      if (item.type === 'open' && seen.length === 0) await add(['before']);
      if (item.type !== 'message') continue;
      if (seen.length > 1) break;
      await host.hub.missed({ name: 'link', scopes: new Set(), authenticated: true });
      await add(['after']);
    }
    expect(seen).toEqual(['before', 'gap', 'after']);
  });

  it('a filter on all seven fields matches live and stored Events, even without their data', async () => {
    const { emit, subscribe } = await start(await create());
    const members = { run: 'r1', target: 'agent:a', topic: 'orders', conversationid: 'c1' };
    const build = (changes = {}) => ({ ...buildWire().event, ...members, ...changes });
    const others = Object.keys(members).map((name) => build({ [name]: 'other' }));
    const event = build();
    const fields = { target: 'agent:a', topic: 'orders', conversation_id: 'c1', task_id: 'r1' };
    const filter = { ...fields, types: 'tool.*', source: event.source, session_id: 's1' };
    const live = subscribe({ filter, capture: 'none' });
    await live.opened;
    await emit([...others, buildWire().event, event]);

    const expected = [{ ...fields, aep_event: { id: event.id, capture: 'none' } }];
    expect(await take(live, 1)).toMatchObject(expected);
    const stored = subscribe({ filter, capture: 'none', from: 'all', live: false });
    expect(await Array.fromAsync(stored)).toMatchObject(expected);
  });

  it('numbers above 2^53 arrive unchanged', async () => {
    const { log, subscribe } = await start(await create());
    const data = '{"n":12345678901234567890}';
    await log.append([parseEvent(buildWire({ data: { n: 1 } }).json.replace('{"n":1}', data))]);
    const [, item] = await take(subscribe({ from: 'all' }).items(), 2);
    expect(item).toMatchObject({ text: expect.stringContaining(`"payload":${data}`) });
  });
}

export function testDurableLog(create: Create): void {
  it('a cursor survives a restart, but not a restore that undoes its Events [S-081]', async () => {
    const storage = await create();
    const first = await start(storage);
    await first.add(['kept']);
    const early = await first.head();
    await first.close();
    const restore = await storage.backUp!();

    const second = await start(storage);
    await second.add(['undone']);
    expect(await second.replay(early, { delivery: 'replayable' })).toEqual(['undone']);
    const late = await second.head();
    await second.close();
    await restore();

    const third = await start(storage);
    await third.add(['a', 'b']);
    expect(await third.replay(late)).toEqual(['gap', 'a', 'b']);
  });
}

export function testDatabase(create: Create): void {
  it("a token for its own sessions gets no others, even with another reader's cursor", async () => {
    const { add, authorize, head, replay, subscribe } = await start(await create());
    const cursor = await head();
    const headers = await authorize({ name: 'ann', scopes: ['observe'], ownSessions: true });
    const subscription = subscribe({}, headers);
    await subscription.opened;
    await add(['of-bob'], 'bob');
    await add(['of-ann'], 'ann');
    expect(await take(subscription, 1)).toMatchObject([{ session_id: 'of-ann' }]);
    expect(await replay(cursor, {}, headers)).toEqual(['of-ann']);
    expect(await replay('earliest', {}, headers)).toEqual(['of-ann']);
  });
}

export function testSharedLog(create: Create): void {
  it("a replica delivers another one's Events, and accepts its cursors", async () => {
    const storage = await create();
    const [one, two] = [await start(storage), await start(storage)];
    const subscription = two.subscribe();
    await subscription.opened;
    await one.add(['a']);
    const cursor = await one.head();
    await one.add(['b', 'c']);
    expect(await two.replay(cursor)).toEqual(['b', 'c']);
    const [, second] = await take(subscription, 2);
    expect(await one.replay(second?.delivery?.cursor)).toEqual(['c']);
  });
}
