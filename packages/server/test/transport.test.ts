import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { createEmitter, type EmitterOptions, type Transport } from '@aepkit/emitter';
import { createRouter, memoryLog } from '@aepkit/hub';
import { buildWire, loneSharing } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer, type Login, type ServerOptions } from '../src/index.js';

const token = 'a-token-of-the-tests';
const login: Login = () => ({ name: 'kim', scopes: ['observe', 'control'], sessions: ['kim'] });

async function start(options: ServerOptions) {
  const aep = createServer(options);
  onTestFinished(aep.close);
  const client = connect(await aep.listen(0), { token });
  onTestFinished(() => client.close());
  const { transport } = aep;

  async function startAgent(more: Partial<EmitterOptions> = {}) {
    const emitter = createEmitter({ agent: 'a', transport, ...more });
    onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
    return { emitter, session: await emitter.session({ prefix: 'kim' }) };
  }

  async function find(session: string, type: string) {
    const filter = { session, type };
    for await (const event of client.subscribe({ from: 'all', filter })) return event;
    throw new Error('the subscription has ended');
  }
  const findRequest = (session: string) => find(session, 'attention.requested');

  async function answer(session: string, option: string) {
    const dispatcher = createDispatcher({ source: 'aep://test/agent/page', agent: 'page' });
    onTestFinished(() => dispatcher.close());
    return client.command(dispatcher.respond(await findRequest(session), { option }).wire);
  }
  return { aep, client, startAgent, find, findRequest, answer };
}

it.each<[string, ServerOptions]>([
  ['a token', { token }],
  ['a login', { login }],
])('emitters share aep.transport beside %s, and each gets its own answer', async (_, options) => {
  const { client, startAgent, answer } = await start(options);
  const [first, second] = [await startAgent(), await startAgent()];
  const answers = [
    first.session.ask('May I?'),
    second.session.ask('May I?').catch((error: unknown) => error),
  ];

  await answer(first.session.name, 'allow');
  expect(await answers[0]).toMatchObject({ option: 'allow' });
  await first.emitter.close();
  expect(await client.roster()).toMatchObject([{ session: second.session.name, agent: 'a' }]);
  await answer(second.session.name, 'deny');
  expect(await answers[1]).toMatchObject({ code: 'denied' });
});

it('an emitter on aep.transport can be stopped, unless it accepts nothing', async () => {
  const { client, startAgent, find } = await start({ login });
  async function stop(options: Partial<EmitterOptions>) {
    const { session } = await startAgent(options);
    const run = session.startRun();
    await client.cancel(await find(session.name, 'run.started'));
    return run.signal.aborted;
  }
  expect(await stop({})).toBe(true);
  await expect(stop({ accepts: [] })).rejects.toThrow('accept');
});

const wrap = (inner: Transport): Transport => ({
  attach: (peer) => inner.attach?.(peer),
  send: (batch, options) => inner.send(batch, options),
});

it.each<[string, ServerOptions, (fork: Transport) => Partial<EmitterOptions>, string]>([
  ['shown with a token', { token }, () => ({}), 'no orders_v2'],
  ['hidden with a login', { login }, () => ({}), 'An error occurred.'],
  [
    'hidden behind a wrapper',
    { login },
    (fork) => ({ transport: wrap(fork) }),
    'An error occurred.',
  ],
  ['up to describeError', { login }, () => ({ describeError: String }), 'Error: no orders_v2'],
])("an error's message is %s", async (_, options, toOptions, message) => {
  const { aep, startAgent, find } = await start(options);
  const more = toOptions(aep.transport.fork());
  const { session } = await startAgent({ ceiling: 'full', onIssue: vi.fn(), ...more });
  const fail = () => Promise.reject(new Error('no orders_v2'));
  await expect(session.run('Hi', (run) => run.tool('find', {}, fail))).rejects.toThrow('orders_v2');
  for (const type of ['tool.failed', 'run.failed']) {
    expect((await find(session.name, type)).data?.error).toMatchObject({ message });
  }
});

it('an agent that waits for an answer stays reachable after a database failover', async () => {
  const onReset = vi.fn((_listener: () => void) => () => undefined);
  const shared = { ...loneSharing(), createRouter, onReset };
  const { aep, startAgent, answer } = await start({ token, events: { ...memoryLog(), shared } });
  const { emitter, session } = await startAgent();
  const asking = session.ask('May I?');
  await emitter.flush();

  for (const [reset] of onReset.mock.calls) reset();
  expect(aep.hub.stats().closed.unavailable).toBeGreaterThan(0);
  await answer(session.name, 'allow');
  expect(await asking).toMatchObject({ option: 'allow' });
});

it('a session is claimed with a fresh Event, also if a second failover interrupts that', async () => {
  const onReset = vi.fn((_listener: () => void) => () => undefined);
  const failOver = () => onReset.mock.calls.forEach(([reset]) => reset());
  const log = memoryLog();
  const append = vi.fn(log.append);
  const shared = { ...loneSharing(), createRouter, onReset };
  const { startAgent } = await start({ token, events: { ...log, append, shared } });
  const { emitter, session } = await startAgent();
  session.emit('progress.status');
  await emitter.flush();

  append.mockImplementationOnce((...args) => {
    failOver();
    return log.append(...args);
  });
  failOver();
  await expect
    .poll(() => append.mock.calls.flatMap(([events]) => events.map(({ event }) => event.seq)))
    .toEqual([0, 1, 2]);
});

it("an Event that's too large, or for another sender's session, is dropped alone", async () => {
  const { aep, client, startAgent } = await start({ token, maxEventBytes: 1000 });
  await client.send([buildWire({ session: 'taken' })]);
  const onLoss = vi.fn();
  const { emitter, session } = await startAgent({ onLoss, epochs: 'clock', ceiling: 'full' });
  (await emitter.session('taken')).emit('session.started', { data: {} });
  session.emit('x.acme.progress.noted', { data: { text: 'word '.repeat(400) } });
  session.emit('x.acme.progress.noted', { data: { text: 'word' } });
  await emitter.flush();
  expect(onLoss).toHaveBeenCalled();
  expect([emitter.stats().lost.rejected, aep.hub.stats().admitted]).toEqual([2, 2]);
});

it('aep.transport stores nothing once the server has closed', async () => {
  const aep = createServer();
  const transport = aep.transport.fork();
  transport.attach({ agent: 'a1' });
  await transport.send([buildWire()]);
  await aep.close();
  await expect(transport.send([buildWire()])).rejects.toMatchObject({ code: 'closing' });
});

it('the server lets go of an emitter that has finished, and only closes the others', async () => {
  const aep = createServer({ token });
  const attach = () => {
    const transport = aep.transport.fork();
    const close = vi.fn(() => transport.close());
    transport.attach({ agent: 'a', close });
    return { transport, close };
  };
  const [finished, running] = [attach(), attach()];
  await finished.transport.close();

  await aep.close();
  expect(finished.close).not.toHaveBeenCalled();
  expect(running.close).toHaveBeenCalledOnce();
});

it("aep.transport stores another process's spooled Events without claiming them", async () => {
  const { aep, client, startAgent, find } = await start({ token });
  const own = aep.transport.fork();
  await startAgent({ transport: { attach: own.attach.bind(own), send: own.send.bind(own) } });
  await own.send([buildWire({ session: 'dead', type: 'session.started' })], { avoidClaims: true });
  await find('dead', 'session.started');
  expect(await client.roster()).toEqual([]);
});
