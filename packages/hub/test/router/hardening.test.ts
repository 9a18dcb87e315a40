import type { WireEvent } from '@aepkit/envelope';
import { buildWire, withoutHanging } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { createRouter } from '../../src/index.js';
import { MAX_BYTES, MAX_CLAIMS, MAX_HANDED, MAX_LENGTH } from '../../src/router.js';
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
  it('router finds the owner of a session without searching all connections', () => {
    const router = createRouter();
    const sessions = Array.from({ length: 150_000 }, (_, i) => `s${String(i)}`);
    const [event, command, from] = [buildWire(), commandOf(), desk()];
    const within = (wire: WireEvent, session: string): WireEvent => ({
      ...wire,
      event: { ...wire.event, id: session, session },
    });
    const handed = withoutHanging(() => {
      for (const session of sessions) {
        const target = peer();
        router.hello(target);
        router.seen(target, within(event, session));
      }
      return sessions.filter(
        (session) => hand(router, within(command, session), from).type === 'handed',
      );
    });
    expect(handed.length).toBe(sessions.length);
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
