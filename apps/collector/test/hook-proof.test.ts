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
    const request = (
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
      const { status, headers } = await request(challenge);
      expect([status, headers.get(PROOF_HEADER)]).toEqual([204, response]);
    }
    expect((await request('x')).status).toBe(403);
    expect(
      (await request(proofs[0]?.challenge ?? '', { origin: 'https://elsewhere.example' })).status,
    ).toBe(403);
    await collector.close();
  });
});
