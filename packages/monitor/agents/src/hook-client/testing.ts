import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

import { readOwnerToken } from '@aepkit/access/internal/owner-token';

import { createHookProof, createProofNonce, hookKeyFile, PROOF_HEADER } from './protocol/proof.js';

export interface HookRequestInit {
  /** @defaultValue 'POST' */
  readonly method?: string | undefined;
  /** `content-type` defaults to `application/json`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The monitor's home folder, if it differs from this process's. */
  readonly home?: string | undefined;
}

/**
 * Like `fetch` for `/hooks/{agent}` on the user's monitor, but proves the hook key first. The
 * call then counts as coming from the user's own agent, which no token can achieve.
 */
export async function fetchAsHook(url: string, init: HookRequestInit): Promise<Response> {
  const address = new URL(url);
  const { home } = init;
  const user = home === undefined ? undefined : { platform: process.platform, home, env: {} };
  const hookKey = await readOwnerToken(hookKeyFile(address, user));
  if (hookKey === undefined) throw new Error(`no monitor of this user runs at ${address.host}`);
  const proof = { secret: hookKey.token, host: address.host, nonce: createProofNonce() };

  // The proof is only valid for its connection.
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const send = async ({ method = 'POST', headers, body, signal }: HookRequestInit) => {
    const outgoing = request(address, { agent, method, headers, signal }).end(body);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    const options = {
      status: response.statusCode ?? 500,
      headers: response.headers as Record<string, string>,
    };
    return new Response((await text(response)) || null, options);
  };
  try {
    await send({ method: 'GET', headers: { [PROOF_HEADER]: createHookProof(proof).challenge } });
    return await send({
      ...init,
      headers: { 'content-type': 'application/json', ...init.headers },
    });
  } finally {
    agent.destroy();
  }
}
