import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

import { readOwnerToken } from '@aepkit/access/internal/owner-token';
import { createHookProof, hookKeyFile, PROOF_HEADER } from '@aepkit/agents/hook-client/protocol';
import { HISTORY } from '@aepkit/history/storage';
import { expect, it } from 'vitest';

import { type Live, startLive } from '../../../live/support.js';

const nonce = '01K00000000000000000000001';
const TOKEN = 'a-token-of-the-laptop';

const readHookKey = async ({ url }: Live) =>
  (await readOwnerToken(hookKeyFile(new URL(url))))?.token ?? '';
const createProof = ({ url }: Live, secret: string) =>
  createHookProof({ secret, host: new URL(url).host, nonce });

/** Sends a challenge, and then a hook call on the same connection. Returns the call's sender. */
async function findSender(live: Live, session: string, secret: string, headers: object = {}) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const send = async (method: string, more: object, body?: string): Promise<void> => {
    const sent = request(`${live.url}/hooks/claude-code`, { agent, method, headers: { ...more } });
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
    await text(response);
  };
  const call = JSON.stringify({ session_id: session, hook_event_name: 'SessionStart' });
  await send('GET', { [PROOF_HEADER]: createProof(live, secret).challenge });
  await send('POST', { 'content-type': 'application/json', ...headers }, call);
  agent.destroy();
  return live.service(HISTORY)?.findSender?.(session);
}

it('the monitor proves its identity to a hook command without a token, but not to web pages', async () => {
  await using live = await startLive({ token: TOKEN });
  const prove = (challenge: string, headers = {}) =>
    live.call('GET /hooks/claude-code', {
      as: 'anonymous',
      headers: { [PROOF_HEADER]: challenge, ...headers },
    });
  for (const secret of [TOKEN, await readHookKey(live)]) {
    const { challenge, response } = createProof(live, secret);
    expect(await prove(challenge)).toMatchObject({
      status: 204,
      headers: { [PROOF_HEADER]: response },
    });
    expect((await prove(challenge, { origin: 'https://elsewhere.example' })).status).toBe(403);
  }
  expect((await prove('x')).status).toBe(403);
});

it('a call at the port comes from the owner only if its own connection has proved the hook key', async () => {
  await using live = await startLive();
  const hookKey = await readHookKey(live);
  expect(hookKey).toMatch(/^aepk_[\w-]{43}$/);
  expect(await findSender(live, 'proved', hookKey)).toBe('owner');
  expect(await findSender(live, 'guessed', TOKEN)).toBe('anonymous');

  const headers = await live.authorize({ name: 'laptop', scopes: ['emit'] });
  const token = headers.authorization?.replace('Bearer ', '') ?? '';
  expect(await findSender(live, 'with-token', token, headers)).toBe('laptop');

  await live.close();
  expect(await readHookKey(live)).toBe('');
});
