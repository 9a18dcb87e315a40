import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { createEmitter, type EmitterOptions } from '@aepkit/emitter';
import { createRouter, memoryLog } from '@aepkit/hub';
import { buildWire, loneSharing } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer, type ServerOptions } from '../src/index.js';

const token = 'a-token-of-the-tests';

async function start(options: ServerOptions) {
  const aep = createServer(options);
  onTestFinished(aep.close);
  const client = connect(await aep.listen(0), { token });
  onTestFinished(() => client.close());
  const { transport } = aep;

  async function startAgent(more: Partial<EmitterOptions> = {}) {
    const accepts = ['control.attention.respond'];
    const emitter = createEmitter({ agent: 'a', transport, accepts, ...more });
    onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
    return { emitter, session: await emitter.session({ prefix: 'kim' }) };
  }

  async function findRequest(session: string) {
    const filter = { session, type: 'attention.requested' };
    for await (const request of client.subscribe({ from: 'all', filter })) return request;
    throw new Error('the subscription has ended');
  }

  async function answer(session: string, option: string) {
    const dispatcher = createDispatcher({ source: 'aep://test/agent/page', agent: 'page' });
    onTestFinished(() => dispatcher.close());
    return client.command(dispatcher.respond(await findRequest(session), { option }).wire);
  }
  return { aep, client, startAgent, findRequest, answer };
}

it.each<[string, ServerOptions]>([
  ['a token', { token }],
  [
    'a login',
    { login: () => ({ name: 'kim', scopes: ['observe', 'control'], sessions: ['kim'] }) },
  ],
])('emitters share aep.transport beside %s, and each gets its own answer', async (_, options) => {
  const { client, startAgent, answer } = await start(options);
  const [first, second] = [await startAgent(), await startAgent()];
  const answers = [first.session.ask('May I?'), second.session.ask('May I?')];

  await answer(first.session.name, 'allow');
  expect(await answers[0]).toMatchObject({ option: 'allow' });
  await first.emitter.close();
  expect(await client.roster()).toMatchObject([{ session: second.session.name, agent: 'a' }]);
  await answer(second.session.name, 'deny');
  expect(await answers[1]).toMatchObject({ option: 'deny' });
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
