// What an emitter promises when things go wrong, with every transport that reaches an endpoint.
import { connect } from '@aepkit/client';
import { createEmitter, type EmitterOptions, type Transport } from '@aepkit/emitter';
import { httpTransport, type HttpTransportOptions } from '@aepkit/emitter/http';
import { spoolTransport } from '@aepkit/emitter/spool';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { DEPLOYMENTS, FAST, RATE_LIMIT, startEndpoint, token } from './endpoint.js';
import { type Refusal, startProxy } from './proxy.js';

type Create = (options: HttpTransportOptions) => Transport | Promise<Transport>;

const socket: Create = (options) => webSocketTransport({ ...options, ...FAST });
const spooled =
  (create: Create): Create =>
  async (options) => {
    const dir = await tempDir();
    onTestFinished(dir.remove);
    const transport = await create(options);
    return spoolTransport({
      path: dir.file('spool'),
      transport,
      ...FAST,
      directTimeoutMs: 60_000,
      onError: vi.fn(),
    });
  };

const ASKERS: Record<string, Create> = {
  WebSocket: socket,
  'lazy WebSocket': (options) => webSocketTransport({ ...options, ...FAST, lazy: true }),
  'spooled WebSocket': spooled(socket),
};
const EMITTERS = { HTTP: httpTransport, 'spooled HTTP': spooled(httpTransport), ...ASKERS };

const endpoint = await startEndpoint();

async function start(create: Create, options: Partial<EmitterOptions> = {}, firstToken = token) {
  const proxy = await startProxy(endpoint.url);
  const address = { url: proxy.url, token: firstToken };
  const transport = await create({ url: () => Promise.resolve(address) });
  const emitter = createEmitter({ agent: 'job', transport, ...FAST, onIssue: vi.fn(), ...options });
  onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  const session = await emitter.session();
  return {
    proxy,
    address,
    emitter,
    session,
    emit: (message = '') => session.emit('progress.status', { data: { phase: 'build', message } }),
    stored: async () => (await endpoint.read(session.name)).map(({ seq }) => seq),
    findIssue: async () => (await emitter.flush({ timeoutMs: 50 })).issue?.code,
  };
}

describe.each(Object.entries(EMITTERS))('an emitter over %s', (_, create) => {
  it.each(Object.entries(DEPLOYMENTS))('loses nothing to %s', async (_, refusal) => {
    const { proxy, emit, stored } = await start(create);
    emit();
    await expect.poll(stored).toEqual([0]);
    proxy.refuse = () => (proxy.refusals < 8 ? refusal : undefined);
    proxy.cut();
    emit();
    await expect.poll(() => proxy.refusals).toBeGreaterThan(0);
    emit();
    await expect.poll(stored).toEqual([0, 1, 2]);
  });

  it("sends nothing during Retry-After, even when it's flushed or closed", async () => {
    const { proxy, emitter, emit, findIssue } = await start(create);
    proxy.refuse = () => RATE_LIMIT;
    emit();
    await expect.poll(findIssue).toBe('overloaded');
    const { refusals } = proxy;
    emit();
    await emitter.flush({ timeoutMs: 50 });
    const { left, spooled } = await emitter.close({ timeoutMs: 50 });
    expect(left + spooled).toBeGreaterThanOrEqual(2);
    expect(proxy.refusals).toBe(refusals);
  });

  it('names a wrong token, and delivers once it is corrected', async () => {
    const { address, emit, stored, findIssue } = await start(
      create,
      {},
      'not-the-token-of-this-endpoint',
    );
    emit();
    await expect.poll(findIssue).toBe('unauthorized');
    address.token = token;
    await expect.poll(stored).toEqual([0]);
  });

  it("loses only the Event that exceeds a proxy's size limit", async () => {
    const { proxy, emitter, emit, stored } = await start(create, { ceiling: 'full' });
    proxy.refuse = ({ headers }) => {
      if (headers.upgrade !== undefined) return { status: 400 };
      return Number(headers['content-length']) > 5000 ? { status: 413 } : undefined;
    };
    for (const words of [400, 400, 400, 2000, 400]) emit('word '.repeat(words));
    await expect.poll(stored).toEqual([0, 1, 2, 4]);
    expect(emitter.stats().lost.rejected).toBe(1);
  });
});

describe.each(Object.entries(ASKERS))('an emitter that asks over %s', (_, create) => {
  const accepts = ['control.attention.respond'];
  const refusingUpgrades =
    (refusal: Refusal) => (request: { headers: { upgrade?: string | undefined } }) =>
      request.headers.upgrade === undefined ? undefined : refusal;

  async function allow(session: string) {
    await using client = connect(endpoint.url, { token });
    const filter = { session, type: 'attention.requested' };
    for await (const question of client.subscribe({ filter, from: 'all' })) {
      await expect.poll(async () => JSON.stringify(await client.roster())).toContain(session);
      await client.respond(question, { option: 'allow' });
      break;
    }
  }

  it.each([426, 401, 403, 502])(
    'posts if upgrades get %i, and says why it cannot ask',
    async (status) => {
      const { proxy, session, stored } = await start(create, { accepts });
      proxy.refuse = refusingUpgrades({ status });
      await expect(session.ask('May I?')).rejects.toMatchObject({
        code: 'cannot-ask',
        message: expect.stringContaining('forwards upgrades'),
      });
      expect(session.openRequests).toEqual([]);
      await expect.poll(stored).toEqual([0, 1]);
    },
  );

  it('posts while an upgrade hangs, and gets answers once the socket opens', async () => {
    const { proxy, session, emit, stored } = await start(create, { accepts });
    proxy.refuse = refusingUpgrades('hang');
    emit();
    await expect.poll(stored).toEqual([0]);
    proxy.refuse = undefined;
    proxy.cut();
    const [decision] = await Promise.all([session.ask('May I?'), allow(session.name)]);
    expect(decision.option).toBe('allow');
  });

  it('gets a question with an email address allowed, with piiInQuestions', async () => {
    const question = 'Write to kim@example.com?';
    const { session } = await start(create, { accepts, ceiling: 'full', piiInQuestions: true });
    const [decision] = await Promise.all([session.ask(question), allow(session.name)]);
    expect(decision.option).toBe('allow');
  });
});
