import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import { readOwnerToken } from '@aepkit/access/internal/owner-token';
import { createHookProof, hookKeyFile, isSameProof } from '@aepkit/agents/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { createHookProofs } from '../../../src/live/hooks/hook-proofs.js';

const nonce = '01K00000000000000000000001';
const host = 'events.example:81';
const secret = 'a-token-of-the-owner';
const mine = createHookProof({ secret, host, nonce });

const proofs = createHookProofs(
  () => ['another-token-0123', secret],
  () => ['http://events.example:81'],
);

it('monitor proves that it knows a token to a hook command that knows it', () => {
  expect(proofs.respond(mine.challenge, host)).toBe(mine.response);
});

it.each([
  [
    'knows another token',
    createHookProof({ secret: 'a-third-token-0123', host, nonce }).challenge,
    host,
  ],
  ['proves another nonce', mine.challenge.replace(nonce, '01K00000000000000000000002'), host],
  ['repeats the proof of a monitor', `${nonce} ${mine.response}`, host],
  ['sends a nonce alone', `${nonce} `, host],
  ['sends nothing', '', host],
  ['means another host', mine.challenge, 'localhost:81'],
  [
    'means a port that is not its own',
    createHookProof({ secret, host: 'localhost:82', nonce }).challenge,
    'localhost:82',
  ],
  ['names no host', mine.challenge, ''],
])('monitor proves nothing to a caller that %s', (_, challenge, from) => {
  expect(proofs.respond(challenge, from)).toBeUndefined();
});

it('a running monitor has a file with its key and address that only the owner can read', async () => {
  needs('file modes');
  await using dir = await tempDir();
  vi.stubEnv('XDG_DATA_HOME', dir.path).stubEnv('HOME', dir.path);
  try {
    const own = createHookProofs(
      () => [],
      () => [],
    );
    await own.writeHookKey('http://0.0.0.0:8787');
    const file = hookKeyFile(new URL('http://localhost:8787'));
    const { token = '', url } = (await readOwnerToken(file)) ?? {};
    const { challenge, response } = createHookProof({
      secret: token,
      host: 'localhost:8787',
      nonce,
    });
    expect([url, own.respond(challenge, 'localhost:8787')]).toEqual([
      'http://127.0.0.1:8787',
      response,
    ]);
    expect([(await stat(file)).mode & 0o777, (await stat(dirname(file))).mode & 0o777]).toEqual([
      0o600, 0o700,
    ]);
    await own.removeHookKey();
    expect(await readOwnerToken(file)).toBeUndefined();
  } finally {
    vi.unstubAllEnvs();
  }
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
