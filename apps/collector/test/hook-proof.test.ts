import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import { readOwnerToken } from '@aepkit/access/owner-token';
import {
  createHookProof,
  hookKeyFile,
  isSameProof,
  PROOF_HEADER,
} from '@aepkit/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { createHookKeys } from '../../../packages/plugins/hooks/src/route.js';
import { startCollector } from '../src/index.js';

const [nonce, host, secret] = [
  '01K00000000000000000000001',
  'events.example:81',
  'a-token-of-the-owner',
];
const mine = createHookProof({ secret, host, nonce });

describe('a collector', () => {
  const keys = createHookKeys(() => ['another-token-0123', secret], ['http://events.example:81']);

  it('collector proves that it knows a token to a hook command that knows it', () => {
    expect(keys.answer(mine.challenge, host)).toBe(mine.response);
  });

  it.each([
    [
      'knows another token',
      createHookProof({ secret: 'a-third-token-0123', host, nonce }).challenge,
      host,
    ],
    ['proves another nonce', mine.challenge.replace(nonce, '01K00000000000000000000002'), host],
    ['repeats the proof of a collector', `${nonce} ${mine.response}`, host],
    ['sends a nonce alone', `${nonce} `, host],
    ['sends nothing', '', host],
    ['means another host', mine.challenge, 'localhost:81'],
    [
      'means a port that is not its own',
      createHookProof({ secret, host: 'localhost:82', nonce }).challenge,
      'localhost:82',
    ],
    ['names no host', mine.challenge, ''],
  ])('collector proves nothing to a caller that %s', (_, ask, from) => {
    expect(keys.answer(ask, from)).toBeUndefined();
  });

  it('a running collector has a file with its key and address that only the owner can read', async () => {
    await using dir = await tempDir();
    vi.stubEnv('XDG_DATA_HOME', dir.path).stubEnv('HOME', dir.path);
    try {
      const own = createHookKeys(() => [], []);
      await own.write('http://0.0.0.0:8787');
      const file = hookKeyFile(new URL('http://localhost:8787'));
      const { token = '', url } = (await readOwnerToken(file)) ?? {};
      const { challenge: ask, response: answer } = createHookProof({
        secret: token,
        host: 'localhost:8787',
        nonce,
      });
      expect([url, own.answer(ask, 'localhost:8787')]).toEqual(['http://127.0.0.1:8787', answer]);
      expect([(await stat(file)).mode & 0o777, (await stat(dirname(file))).mode & 0o777]).toEqual([
        0o600, 0o700,
      ]);
      await own.remove();
      expect(await readOwnerToken(file)).toBeUndefined();
    } finally {
      vi.unstubAllEnvs();
    }
  });

  it('collector proves its identity on the route of hooks without a token, but not to web pages', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({
      port: 0,
      data: dir.path,
      spool: dir.file('spool'),
      token: secret,
    });
    const request = (
      ask: string,
      headers: Readonly<Record<string, string>> = {},
    ): Promise<Response> =>
      fetch(`${collector.url}/hooks/claude-code`, { headers: { [PROOF_HEADER]: ask, ...headers } });
    const key = await readOwnerToken(hookKeyFile(new URL(collector.url)));
    const proofs = [secret, key?.token ?? ''].map((each) =>
      createHookProof({ secret: each, host: new URL(collector.url).host, nonce }),
    );
    for (const { challenge: ask, response: answer } of proofs) {
      const { status, headers } = await request(ask);
      expect([status, headers.get(PROOF_HEADER)]).toEqual([204, answer]);
    }
    expect((await request('x')).status).toBe(403);
    expect(
      (await request(proofs[0]?.challenge ?? '', { origin: 'https://elsewhere.example' })).status,
    ).toBe(403);
    await collector.close();
  });
});

it('two proofs are the same only if all characters are', () => {
  expect(
    [
      ['ab', 'ab'],
      ['ab', 'ac'],
      ['ab', 'a'],
      ['', 'a'],
      ['', ''],
    ].map(([a = '', b = '']) => isSameProof(a, b)),
  ).toEqual([true, false, false, false, true]);
});
