import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { createRouter } from '../../src/index.js';
import {
  MAX_BYTES,
  MAX_CLAIMS,
  MAX_HANDED,
  MAX_LENGTH,
  MAX_SHARED,
  SHARED_MS,
} from '../../src/router.js';
import { commandOf, hand, peer, principal } from './support.js';

const desk = () => peer({ role: 'consumer' });

describe('hostile names', () => {
  const names = [
    '__proto__',
    'constructor',
    'toString',
    'a:b',
    '3:abc',
    '\u0000',
    '../../etc',
    ' ',
    'é\u0301',
    'x'.repeat(5_000),
  ];

  it.each(names)('router treats %j as an ordinary session name', (session) => {
    const router = createRouter();
    const target = peer();
    router.hello(target);
    expect(hand(router, commandOf({ session }), desk())).toMatchObject({ code: 'no-route' });
    router.seen(target, buildWire({ session }));
    const command = commandOf({ session });
    expect(hand(router, command, desk())).toMatchObject({ type: 'handed' });
    for (const other of names) {
      if (other !== session) {
        expect(hand(router, commandOf({ session: other }), desk())).toMatchObject({
          code: 'no-route',
        });
      }
    }
    router.seen(target, buildWire({ type: 'session.ended', session, data: undefined }));
    expect(router.roster()).toEqual([]);
    expect(hand(router, command, desk())).toMatchObject({ type: 'handed' });
  });
});

describe('memory', () => {
  it('router forgets the oldest claims and commands of a connection beyond its limits', () => {
    const router = createRouter();
    const target = peer();
    router.hello(target);
    for (let i = 0; i < MAX_CLAIMS + 3; i++) {
      router.seen(target, buildWire({ session: `s${String(i)}` }));
      router.seen(
        target,
        buildWire({ type: 'session.ended', session: `e${String(i)}`, data: undefined }),
      );
    }
    const last = `s${String(MAX_CLAIMS + 2)}`;
    expect([
      router.roster().length,
      router.roster()[0]?.session,
      router.roster().at(-1)?.session,
    ]).toEqual([MAX_CLAIMS, 's3', last]);
    expect(hand(router, commandOf({ session: 's0' }), desk())).toMatchObject({ code: 'no-route' });
    const commands = Array.from({ length: MAX_HANDED + 1 }, () => commandOf({ session: last }));
    const sender = desk();
    for (const each of commands) hand(router, each, sender);
    router.seen(target, buildWire({ type: 'session.ended', session: last, data: undefined }));
    expect(
      [commands[0], commands[1], commands.at(-1)].map(
        (each) => each && hand(router, each, sender).type,
      ),
    ).toEqual(['refused', 'handed', 'handed']);
  });

  it('router limits the length of claimed names, and claims a forgotten session again when it continues', () => {
    const router = createRouter();
    const target = peer();
    router.hello(target);
    router.seen(target, buildWire({ session: 'old' }));
    const long = ['x', 'y', 'z'].map((letter) => letter.repeat(MAX_LENGTH / 2 - 1));
    for (const session of long) router.seen(target, buildWire({ session }));
    expect(router.roster().map(({ session }) => session)).toEqual(long.slice(1));
    router.seen(target, buildWire({ session: 'old' }));
    expect(router.roster().map(({ session }) => session)).toEqual([long[2], 'old']);
  });
});

describe('large inputs', () => {
  /** Returns the total size of the maps and sets that `run` iterates over. */
  function countVisited(run: () => void): number {
    type Method = (this: { size: number }, ...args: unknown[]) => unknown;
    let visited = 0;
    const restorers: (() => unknown)[] = [];
    for (const { prototype } of [Map, Set]) {
      for (const name of ['keys', 'values', 'entries', 'forEach', Symbol.iterator]) {
        const original = Reflect.get(prototype, name) as Method;
        const counted: Method = function (...args) {
          visited += this.size;
          return original.apply(this, args);
        };
        Reflect.set(prototype, name, counted);
        restorers.push(() => Reflect.set(prototype, name, original));
      }
    }
    try {
      run();
    } finally {
      for (const restore of restorers) restore();
    }
    return visited;
  }

  function visitedPerSession(count: number): number {
    const router = createRouter();
    const from = desk();
    const sessions = Array.from({ length: count }, (_, i) => ({ session: `s${String(i)}` }));
    const events = sessions.map((each) => buildWire(each));
    const commands = sessions.map((each) => commandOf(each));
    let handed: unknown[] = [];
    const visited = countVisited(() => {
      for (const event of events) {
        const target = peer();
        router.hello(target);
        router.seen(target, event);
      }
      handed = commands.filter((command) => hand(router, command, from).type === 'handed');
    });
    expect(handed).toHaveLength(count);
    return visited / count;
  }

  it('router finds the owner of a session without searching all connections', () => {
    expect(visitedPerSession(1000)).toBeLessThanOrEqual(visitedPerSession(10));
  });
});

describe('text for people', () => {
  it('error messages contain neither ids nor content', () => {
    const router = createRouter();
    const target = peer({ capabilities: {} });
    router.hello(target);
    router.seen(target, buildWire({ session: 'hunter2' }));
    const command = commandOf({
      id: 'hunter2',
      session: 'hunter2',
      type: 'control.cancel',
      data: { scope: 'session', reason: 'hunter2' },
      capture: 'full',
    });
    expect(JSON.stringify(hand(router, command, desk()))).not.toContain('hunter2');
  });
});

it("one sender's connections can't take all of the router's memory, and give it back", () => {
  const router = createRouter();
  const name = 'x'.repeat(MAX_LENGTH / 2);
  const claim = (sender: string, number: number) => {
    const agent = peer({ principal: principal(sender) });
    const session = `${number}${name}`;
    router.hello(agent);
    router.seen(agent, { event: { ...buildWire().event, session }, json: '' });
    return agent;
  };
  const claimsOf = (sender: string) => router.roster([sender]).length;

  const fitting = Math.floor(MAX_BYTES / (2 * name.length));
  const flood = Array.from({ length: fitting + 1 }, (_, number) => claim('kim', number));
  const kept = claimsOf('kim');
  expect(kept).toBeGreaterThan(fitting / 2);
  expect(kept).toBeLessThanOrEqual(0.75 * fitting);
  claim('ada', -1);
  expect(claimsOf('ada')).toBe(1);
  for (const agent of flood) router.closed(agent);
  claim('kim', 0);
  expect(claimsOf('kim')).toBe(1);
});

describe('the commands that other processes learn of', () => {
  /** Delivers commands and ends their session. `retry` sends one again at a mirror. */
  function deliver(count: number, session = 's1') {
    const [home, target, sender] = [createRouter(), peer(), desk()];
    home.hello(target);
    home.seen(target, buildWire({ session }));
    const commands = Array.from({ length: count }, () => commandOf({ session }));
    for (const command of commands) hand(home, command, sender);
    home.seen(target, buildWire({ type: 'session.ended', session, data: undefined }));
    function retry(index: number) {
      const mirror = createRouter();
      mirror.mirror(target, home.claimsOf(target));
      return [home, mirror].map((router) => router.route(commands[index]!, sender).type);
    }
    return { retry, claims: () => home.claimsOf(target) };
  }

  it('a mirror routes a retry of the latest commands, and refuses older ones', () => {
    const { retry } = deliver(MAX_SHARED + 1);
    expect(retry(0)).toEqual(['target', 'refused']);
    expect(retry(1)).toEqual(['target', 'target']);
  });

  it('a command is only shared for five minutes', () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { retry } = deliver(1);
    vi.advanceTimersByTime(SHARED_MS - 1);
    expect(retry(0)).toEqual(['target', 'target']);
    vi.advanceTimersByTime(1);
    expect(retry(0)).toEqual(['target', 'refused']);
  });

  it('long names do not make the shared commands large', () => {
    const { claims } = deliver(MAX_SHARED, 's'.repeat(5000));
    expect(JSON.stringify(claims()).length).toBeLessThan(3000);
  });
});
