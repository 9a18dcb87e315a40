import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';

import { createKeyPair, signCard } from '@aepkit/identity';
import { buildWire, tempDir } from '@aepkit/testkit';
import { afterAll, afterEach, expect, it, vi } from 'vitest';

import { httpPlugin } from '../../../src/index.js';
import { identityPlugin } from '../../../src/plugins/identity/index.js';
import { startPlugins } from '../../../src/testing.js';

const start = (settings: Record<string, unknown>) =>
  startPlugins([httpPlugin, identityPlugin], {
    settings: { 'local-read': 'metadata', ...settings },
  });

const dir = await tempDir();
const [acme, forger] = await Promise.all([createKeyPair('acme'), createKeyPair('acme')]);
await writeFile(dir.file('keys'), JSON.stringify(acme.publicKey));
const endpoint = await start({
  'identity-keys': dir.file('keys'),
  'identity-required': ['bot', 'other-bot'],
});
afterEach(() => vi.useRealTimers());
afterAll(async () => {
  await endpoint.close();
  await dir[Symbol.asyncDispose]();
});

const sign = (validUntil = '2999-01-01T00:00:00Z', { privateKey } = acme) =>
  signCard({ agent: 'bot', valid_until: validUntil }, privateKey);
let sessions = 0;

/** Connects an emitter. `send` returns `stored`, or the detail of the error. */
async function connectAs(agent: string, card: unknown) {
  const socket = new WebSocket(`${endpoint.url.replace('http', 'ws')}/socket`);
  const frames: { type: string; detail?: string }[] = [];
  socket.addEventListener('message', ({ data }) =>
    frames.push(JSON.parse(data as string) as never),
  );
  await once(socket, 'open');
  // Its first Event follows without a wait, so it arrives while the document is being verified.
  const identity = { agent, instance: 'one', card };
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'emitter', identity }));
  return {
    frames,
    async send(eventAgent = agent) {
      const from = frames.length;
      const find = (type: string) => frames.slice(from).find((frame) => frame.type === type);
      sessions += 1;
      socket.send(
        buildWire({ id: `e${sessions}`, agent: eventAgent, session: `s${sessions}` }).json,
      );
      socket.send(JSON.stringify({ type: 'ping', t: 1 }));
      while (find('pong') === undefined) await once(socket, 'message');
      return find('error')?.detail ?? 'stored';
    },
    [Symbol.dispose]: () => socket.close(),
  };
}

async function listIdentities(): Promise<unknown> {
  return ((await (await fetch(`${endpoint.url}/identities`)).json()) as { identities: unknown })
    .identities;
}

it('a valid document lets a peer speak for its agent, and only until it expires [B-178]', async () => {
  {
    using peer = await connectAs('bot', await sign());
    expect(await peer.send()).toBe('stored');
    expect(await peer.send('other-bot')).toContain('card-mismatch');
    expect(await listIdentities()).toMatchObject([
      { agent: 'bot', instance: 'one', result: 'verified', claims: { operator: 'acme' } },
    ]);

    vi.setSystemTime('2999-01-02');
    expect(await peer.send()).toContain('card-expired');
    vi.useRealTimers();
  }
  await expect.poll(listIdentities).toEqual([]);
});

it.each([
  ['is forged', () => sign(undefined, forger), 'bad-signature'],
  ['has expired', () => sign('2020-01-01T00:00:00Z'), 'card-expired'],
  ['is nonsense', () => ({ signatures: 7 }), 'invalid-card'],
  ['is missing', () => null, 'identity.card'],
])(
  'a hello is admitted if its document %s, but cannot use a reserved name [B-177]',
  async (_, createCard, reason) => {
    using reserved = await connectAs('bot', await createCard());
    expect(await reserved.send()).toContain(reason);
    expect(await reserved.send('free')).toContain(reason);
    expect(reserved.frames[0]?.type).toBe('hello');

    using free = await connectAs('free', await createCard());
    expect(await free.send()).toBe('stored');
  },
);

it('a POST cannot use a reserved name', async () => {
  const response = await endpoint.call('POST /events', {
    as: 'anonymous',
    headers: { 'aep-version': '0.1' },
    body: buildWire({ agent: 'bot', session: 'posted' }).json,
  });
  expect(response.status).toBe(403);
});

it('an endpoint does not start with a private key, or with reserved names and no keys', async () => {
  await writeFile(dir.file('private'), JSON.stringify(acme.privateKey));
  await expect(start({ 'identity-keys': dir.file('private') })).rejects.toThrow(/public key/);
  await expect(start({ 'identity-required': ['bot'] })).rejects.toThrow(/identity-keys/);
});
