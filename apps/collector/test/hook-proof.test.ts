import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

import { readOwnerToken } from '@aepkit/access/owner-token';
import { createHookProof, hookKeyFile, PROOF_HEADER } from '@aepkit/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { startCollector } from '../src/index.js';

const nonce = '01K00000000000000000000001';
const secret = 'a-token-of-the-owner';

describe('a collector', () => {
  it('collector proves its identity on the route of hooks without a token, but not to web pages', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({
      port: 0,
      data: dir.path,
      spool: dir.file('spool'),
      token: secret,
    });
    const prove = (
      challenge: string,
      headers: Readonly<Record<string, string>> = {},
    ): Promise<Response> =>
      fetch(`${collector.url}/hooks/claude-code`, {
        headers: { [PROOF_HEADER]: challenge, ...headers },
      });
    const key = await readOwnerToken(hookKeyFile(new URL(collector.url)));
    const proofs = [secret, key?.token ?? ''].map((each) =>
      createHookProof({ secret: each, host: new URL(collector.url).host, nonce }),
    );
    for (const { challenge, response } of proofs) {
      const { status, headers } = await prove(challenge);
      expect([status, headers.get(PROOF_HEADER)]).toEqual([204, response]);
    }
    expect((await prove('x')).status).toBe(403);
    expect(
      (await prove(proofs[0]?.challenge ?? '', { origin: 'https://elsewhere.example' })).status,
    ).toBe(403);
    await collector.close();
  });

  it('a hook call at the port comes from the owner only if its connection has proved the hook key', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({ port: 0, data: dir.path, spool: 'off' });
    const url = new URL(`${collector.url}/hooks/claude-code`);
    const key = await readOwnerToken(hookKeyFile(url));
    // Hook commands of earlier versions read only keys of this form.
    expect(key?.token).toMatch(/^[\w-]{43}$/);

    for (const [session, known] of Object.entries({ proved: key?.token ?? '', guessed: secret })) {
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      const send = async (method: string, headers: object, body?: string): Promise<void> => {
        const sent = request(url, { agent, method, headers: { ...headers } }).end(body);
        const [response] = (await once(sent, 'response')) as [IncomingMessage];
        await text(response);
      };
      const { challenge } = createHookProof({ secret: known, host: url.host, nonce });
      const call = JSON.stringify({ session_id: session, hook_event_name: 'SessionStart' });
      await send('GET', { [PROOF_HEADER]: challenge });
      await send('POST', { 'content-type': 'application/json' }, call);
      agent.destroy();
    }

    expect(await (await fetch(`${collector.url}/api/sessions`)).json()).toMatchObject({
      sessions: [
        { session: 'guessed', sender: 'anonymous' },
        { session: 'proved', sender: 'owner' },
      ],
    });
    await collector.close();
  });
});
