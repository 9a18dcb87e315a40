import { parseEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import type { PolicyRequest, RejectedCommand, RouterOptions } from '../../src/index.js';
import { commandOf, CORE, EVERYBODY, NOBODY, peer, principal, type TestPeer } from './support.js';
import { startRouter } from './topology.js';

const sender = peer({ role: 'consumer' });

type Router = Awaited<ReturnType<typeof startRouter>>;

async function routerWith(options: RouterOptions = {}, ...peers: TestPeer[]): Promise<Router> {
  const router = await startRouter(options);
  for (const each of [sender, ...peers]) router.hello(each);
  return router;
}

function claim(router: Router, connection: TestPeer, session = 's1'): void {
  router.seen(connection, buildWire({ session }));
}

const end = (session = 's1') => buildWire({ type: 'session.ended', session, data: undefined });

describe('a claim', () => {
  it('router claims a session for an emitter or duplex connection with its first numbered Event', async () => {
    const [a, b, consumer] = [peer(), peer({ role: 'both' }), peer({ role: 'consumer' })];
    const router = await routerWith({}, a, b, consumer);
    router.seen(a, buildWire({ type: 'tool.completed', session: 'one' }));
    router.seen(b, buildWire({ session: 'two' }));
    router.seen(consumer, buildWire({ session: 'three' }));
    expect((await router.roster()).map(({ session }) => session).sort()).toEqual(['one', 'two']);
  });

  it('router claims no session for Events without a position, or agent-scoped ones', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    router.seen(
      a,
      buildWire({ type: 'attention.routed', subject: 'r', seq: undefined, data: undefined }),
    );
    router.seen(
      a,
      buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
    );
    expect(await router.roster()).toEqual([]);
  });

  it('router has one claim per connection and session, whatever the number of Events and sources', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    for (let seq = 0; seq < 3; seq++) {
      router.seen(a, buildWire({ seq, source: `aep://h/agent/a${String(seq)}` }));
    }
    expect(await router.roster()).toHaveLength(1);
  });

  it('router releases a session when it ends, and late Events do not claim it again', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    claim(router, a, 's2');
    router.seen(a, end());
    claim(router, a);
    expect((await router.roster()).map(({ session }) => session)).toEqual(['s2']);
    expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'no-route' });
  });

  it('router claims a session again when it starts again after its end, as a resumed agent does', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    const say = (type: string, seq: number, epoch = 0): void => {
      router.seen(a, buildWire({ type, session: 's1', seq, epoch, data: undefined }));
    };
    const claimed = async () => (await router.roster()).length === 1;
    say('session.started', 0);
    say('session.ended', 5);
    for (const [type, seq] of [
      ['session.started', 0],
      ['control.rejected', 6],
      ['session.started', 5],
    ] as const) {
      say(type, seq);
    }
    expect(await claimed()).toBe(false);
    say('session.started', 7);
    expect(await claimed()).toBe(true);
    say('tool.requested', 8);
    expect(await router.route(commandOf(), sender)).toEqual({ type: 'handed', connection: a.id });
    say('session.ended', 5);
    expect(await claimed()).toBe(true);
    say('session.ended', 9);
    expect(await claimed()).toBe(false);
    say('session.started', 0, 1);
    expect(await claimed()).toBe(true);
  });

  it('router keeps the claim of a connection if the session ends on another one', async () => {
    const [a, b] = [peer(), peer()];
    const router = await routerWith({}, a, b);
    claim(router, a);
    router.seen(b, end());
    expect(await router.route(commandOf(), sender)).toEqual({ type: 'handed', connection: a.id });
  });

  it('router releases all sessions of a connection that closes', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    router.closed(a);
    claim(router, a);
    router.closed(a);
    expect(await router.roster()).toEqual([]);
    expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'no-route' });
  });

  it('router claims sessions again after a reconnect, also one that had ended before', async () => {
    const [a, again] = [peer(), peer()];
    const router = await routerWith({}, a);
    router.seen(a, end());
    router.closed(a);
    router.hello(again);
    claim(router, again);
    expect(await router.route(commandOf(), sender)).toEqual({
      type: 'handed',
      connection: again.id,
    });
  });
});

describe('a command', () => {
  it('router sends a command only to the connection that claims its session, byte for byte [C-043, C-045]', async () => {
    const [a, b] = [peer(), peer()];
    const router = await routerWith({}, a, b);
    claim(router, a);
    claim(router, b, 's2');
    const text =
      `{ "aep":"0.1",\n "id":"c-1", "type":"control.cancel", "time":"2026-01-01T00:00:00Z", ` +
      `"source":"aep://d/agent/d", "agent":"d",\r\n "session":"s1", "data":{"scope":"session","n":10000000000000000001} }`;
    const command = parseEvent(text);
    expect(await router.route(command, sender)).toEqual({ type: 'handed', connection: a.id });
    expect(a.got).toEqual([command]);
    expect(a.got[0]?.received).toBe(text);
    expect([b.got, sender.got]).toEqual([[], []]);
  });

  it.each([
    ['without authentication, on this machine', NOBODY],
    [
      'without authentication, but with all scopes',
      principal('x', ['emit', 'observe', 'control'], false),
    ],
    ['without the scope control', principal('x', ['emit', 'observe'])],
  ])('router does not send a command of a sender %s [C-026, C-036]', async (_, who) => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    expect(await router.route(commandOf(), peer({ principal: who }))).toMatchObject({
      type: 'refused',
      code: 'unauthorized',
    });
    expect(a.got).toEqual([]);
  });

  it('router does not send a command to a target without authentication [C-028]', async () => {
    const a = peer({ principal: NOBODY });
    const router = await routerWith({}, a);
    claim(router, a);
    expect(await router.route(commandOf(), sender)).toMatchObject({
      code: 'unauthorized',
      detail: expect.stringMatching(/^the agent .* token/) as string,
    });
    expect(a.got).toEqual([]);
  });

  it('router answers no-route for a session without a connection [C-037]', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a, 'another');
    expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'no-route' });
    expect(a.got).toEqual([]);
  });

  it.each([
    ['strangers', {}, {}],
    ['namesakes', { agent: 'a1', instance: 'i' }, { agent: 'a1', instance: 'i' }],
  ])(
    'router sends a command to neither of the %s that claim its session, and a retry to the last one left [C-046, C-040]',
    async (_, one, two) => {
      const [a, b] = [peer(one), peer(two)];
      const router = await routerWith({}, a, b);
      claim(router, a);
      claim(router, b);
      const command = commandOf();
      expect(await router.route(command, sender)).toMatchObject({ code: 'ambiguous' });
      expect([a.got, b.got]).toEqual([[], []]);
      router.closed(a);
      expect(await router.route(command, sender)).toEqual({ type: 'handed', connection: b.id });
      expect(b.got).toEqual([command]);
    },
  );

  it.each([
    ['other types', { control: { accepts: ['control.cancel'] } }],
    ['a pattern that would match', { control: { accepts: ['control.*', 'control'] } }],
    ['an empty list', { control: { accepts: [] } }],
    ['a string instead of a list', { control: { accepts: 'control.pause' } }],
    ['no list', { control: {} }],
    ['no control', {}],
    ['no capabilities', undefined],
    ['a string as capabilities', 'control.pause'],
    ['an inherited list', Object.create({ control: { accepts: CORE } })],
  ])(
    'router answers unsupported for a target that declares %s [C-031, C-032]',
    async (_, capabilities) => {
      const a = peer({ capabilities });
      const router = await routerWith({}, a);
      claim(router, a);
      expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'unsupported' });
      expect(a.got).toEqual([]);
    },
  );

  it('router checks commands of vendors in the same way [C-056]', async () => {
    const a = peer({ capabilities: { control: { accepts: ['x.acme.control.rewind'] } } });
    const router = await routerWith({}, a);
    claim(router, a);
    expect(await router.route(commandOf({ type: 'x.acme.control.rewind' }), sender)).toMatchObject({
      type: 'handed',
    });
    expect(await router.route(commandOf({ type: 'x.acme.control.forward' }), sender)).toMatchObject(
      { code: 'unsupported' },
    );
  });

  it('router reads the hello of the claiming connection, not that of others [C-032]', async () => {
    const [a, other] = [
      peer({ capabilities: { control: { accepts: ['control.cancel'] } } }),
      peer(),
    ];
    const router = await routerWith({}, a, other);
    claim(router, a);
    claim(router, other, 's2');
    expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'unsupported' });
  });

  it('router sends no Event that is not a command, or that names no session', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    for (const wire of [buildWire(), buildWire({ type: 'control.accepted', data: undefined })]) {
      expect(await router.route(wire, sender)).toMatchObject({ code: 'no-route' });
    }
    const bare = { event: { ...commandOf().event }, json: '{}' };
    Reflect.deleteProperty(bare.event, 'session');
    expect(await router.route(bare, sender)).toMatchObject({ code: 'no-route' });
    expect(a.got).toEqual([]);
  });

  it('router answers no-route if the connection of the target accepts no more, and does not remember the command', async () => {
    const a = peer();
    const onRejected = vi.fn();
    const router = await routerWith({ onRejected }, a);
    claim(router, a);
    a.behave = 'full';
    const command = commandOf();
    expect(await router.route(command, sender)).toMatchObject({ code: 'no-route' });
    expect(onRejected).toHaveBeenCalledOnce();
    router.seen(a, end());
    a.behave = 'take';
    expect(await router.route(command, sender)).toMatchObject({ code: 'no-route' });
  });

  it('router treats a command as sent if that is unknown, because a rejected one must not be executed', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    a.behave = 'throw';
    expect(await router.route(commandOf(), sender)).toEqual({ type: 'handed', connection: a.id });
  });
});

describe('a retry', () => {
  it('router sends a retry again [C-048]', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    const command = commandOf();
    for (let i = 0; i < 3; i++) {
      expect(await router.route(command, sender)).toMatchObject({ type: 'handed' });
    }
    expect(a.got).toEqual([command, command, command]);
  });

  it('router sends a retry after the end of the session to the same connection [C-065]', async () => {
    const [a, b] = [peer(), peer()];
    const router = await routerWith({}, a, b);
    claim(router, a);
    claim(router, b, 's2');
    const command = commandOf();
    await router.route(command, sender);
    router.seen(a, end());
    expect(await router.route(command, sender)).toEqual({ type: 'handed', connection: a.id });
    expect(a.got).toEqual([command, command]);
    expect(await router.route(commandOf({ id: 'fresh' }), sender)).toMatchObject({
      code: 'no-route',
    });
    expect(
      await router.route(
        commandOf({ id: command.event.id, source: 'aep://other/agent/o' }),
        sender,
      ),
    ).toMatchObject({ code: 'no-route' });
    // No connection owns that session, so the one with the first copy is not checked for it.
    expect(
      await router.route(commandOf({ id: command.event.id, session: 'nobodys' }), sender),
    ).toMatchObject({ code: 'no-route' });
  });

  it('router sends a retry after the end of the session to a new owner, and to none if there are two', async () => {
    const [a, b, c] = [peer(), peer(), peer()];
    const router = await routerWith({}, a, b, c);
    claim(router, a);
    const command = commandOf();
    await router.route(command, sender);
    router.seen(a, end());
    claim(router, b);
    expect(await router.route(command, sender)).toEqual({ type: 'handed', connection: b.id });
    claim(router, c);
    expect(await router.route(command, sender)).toMatchObject({ code: 'ambiguous' });
    router.seen(b, end());
    router.seen(c, end());
    expect(await router.route(command, sender)).toEqual({ type: 'handed', connection: a.id });
  });

  it('router answers no-route to a retry if the connection with the first copy has closed', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    const command = commandOf();
    await router.route(command, sender);
    router.seen(a, end());
    router.closed(a);
    expect(await router.route(command, sender)).toMatchObject({ code: 'no-route' });
  });

  it('router authorises a retry like a first copy', async () => {
    const a = peer();
    let answer: 'allow' | 'deny' = 'allow';
    const router = await routerWith({ allow: () => answer }, a);
    claim(router, a);
    const command = commandOf();
    await router.route(command, sender);
    router.seen(a, end());
    answer = 'deny';
    expect(await router.route(command, sender)).toMatchObject({ code: 'unauthorized' });
    expect(await router.route(command, peer({ principal: NOBODY }))).toMatchObject({
      code: 'unauthorized',
    });
    expect(a.got).toHaveLength(1);
  });
});

describe('a policy', () => {
  it('router asks the policy before it reveals whether there is a target [C-041, C-036]', async () => {
    const seen: PolicyRequest[] = [];
    const [a, b] = [peer(), peer()];
    const router = await routerWith(
      {
        allow: (request) => {
          seen.push(request);
          return request.command.event.type === 'control.pause' ? 'allow' : 'deny';
        },
      },
      a,
      b,
    );
    claim(router, a);
    claim(router, b, 's2');
    claim(router, a, 's2');
    for (const session of ['s1', 's2', 'nobody']) {
      expect(
        await router.route(commandOf({ session, type: 'control.resume' }), sender),
      ).toMatchObject({ code: 'unauthorized' });
    }
    expect([a.got, b.got]).toEqual([[], []]);
    const command = commandOf({ run: 'r1' });
    expect(await router.route(command, sender)).toMatchObject({ type: 'handed' });
    expect(seen.at(-1)).toEqual({
      principal: EVERYBODY,
      command,
      target: {
        session: 's1',
        run: 'r1',
        claimants: [{ ...a, send: expect.any(Function) as unknown }],
      },
    });
    // Between replicas, that of the target asks the policy again.
    expect(seen.slice(0, 4).map(({ target }) => target.claimants.length)).toEqual([1, 2, 0, 1]);
  });

  it.each([
    [
      'throws',
      () => {
        throw new Error('down');
      },
    ],
    ['returns another value', () => 'yes' as 'allow'],
    ['says nothing', () => undefined as unknown as 'allow'],
    ['promises', () => Promise.resolve('allow') as unknown as 'allow'],
  ])('router rejects a command if the policy %s', async (_, allow) => {
    const a = peer();
    const router = await routerWith({ allow }, a);
    claim(router, a);
    expect(await router.route(commandOf(), sender)).toMatchObject({ code: 'unauthorized' });
    expect(a.got).toEqual([]);
  });
});

describe('a probe', () => {
  it('router probes older connections when another one claims their session, and all of them for a command', async () => {
    const probed: string[] = [];
    const [a, b] = [peer(), peer()];
    const router = await routerWith({ probe: ({ id }) => probed.push(id) }, a, b);
    claim(router, a);
    claim(router, a);
    await router.settle();
    expect(probed).toEqual([]);
    claim(router, b);
    claim(router, b);
    await router.settle();
    expect(probed).toEqual([a.id]);
    await router.route(commandOf(), sender);
    expect(probed.sort()).toEqual([a.id, a.id, b.id].sort());
  });

  it('a probe may close the connection within the call', async () => {
    const [a, b] = [peer(), peer()];
    const router: Router = await routerWith(
      { probe: (connection) => connection.id === a.id && router.closed(connection) },
      a,
      b,
    );
    claim(router, a);
    await router.settle();
    claim(router, b);
    expect(await router.route(commandOf(), sender)).toEqual({ type: 'handed', connection: b.id });
  });
});

describe('refusals', () => {
  it('router reports rejected commands with their sender [C-063]', async () => {
    const told: RejectedCommand[] = [];
    const a = peer();
    const router = await routerWith({ onRejected: (refusal) => told.push(refusal) }, a);
    const command = commandOf();
    const answer = await router.route(command, sender);
    claim(router, a);
    await router.route(command, sender);
    expect(told).toEqual([{ ...answer, command, from: sender }]);
  });
});

describe('the roster', () => {
  it('roster has one entry per claim, with the declared capabilities of the connection', async () => {
    const control = {
      accepts: ['control.cancel', 7, 'x.y'],
      ack_window_ms: 5,
      extra: { deep: [1] },
    };
    const full = peer({
      agent: 'a',
      instance: 'i',
      capabilities: { control, emits: ['tool'], capture: ['full'] },
    });
    const bare: TestPeer = peer({ capabilities: undefined });
    Reflect.deleteProperty(bare, 'agent');
    const router = await routerWith({}, full, bare);
    claim(router, full, 'x');
    claim(router, bare, 'x');
    claim(router, full, '__proto__');
    const roster = (await router.roster()).toSorted(
      (a, b) => Object.keys(b).length - Object.keys(a).length,
    );
    expect(roster).toEqual([
      { session: 'x', agent: 'a', instance: 'i', control, emits: ['tool'] },
      { session: '__proto__', agent: 'a', instance: 'i', control, emits: ['tool'] },
      { session: 'x' },
    ]);
    expect(Object.keys(roster[2] ?? {})).toEqual(['session']);
  });

  it('roster does not change after it was returned', async () => {
    const a = peer();
    const router = await routerWith({}, a);
    claim(router, a);
    const before = await router.roster();
    router.closed(a);
    expect(before).toHaveLength(1);
    expect(await router.roster()).toEqual([]);
  });
});
