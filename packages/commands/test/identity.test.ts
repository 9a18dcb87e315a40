import { stat, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs, watchFlushes } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { aepIn } from './support.js';

it('aep identity creates a private key, signs a document and verifies it', async () => {
  needs('file modes');
  await using home = await tempDir();
  const run = (...args: string[]) => aepIn(home.path).run(['identity', ...args]);
  const [key, keys, card] = [home.file('acme.key'), home.file('keys'), home.file('card')];

  await writeFile(keys, (await run('keygen', key, '--operator', 'acme')).stdout);
  expect((await stat(key)).mode & 0o077).toBe(0);
  expect((await run('keygen', key, '--operator', 'acme')).code).toBe(1);

  const accepts = ['--accepts', 'control.cancel', '--accepts', 'control.pause'];
  const signed = await run('sign', '--agent', 'bot', ...accepts, key);
  await writeFile(card, signed.stdout);
  expect(JSON.parse((await run('verify', card, '--keys', keys)).stdout)).toMatchObject({
    agent: 'bot',
    operator: 'acme',
    accepts: ['control.cancel', 'control.pause'],
  });

  await writeFile(card, signed.stdout.replace(/[^.]*$/, 'AAAA'));
  const forged = await run('verify', card, '--keys', keys);
  expect([forged.code, forged.stderr]).toEqual([1, expect.stringContaining('(bad-signature)')]);
});

it('a private key survives a power failure once its public key has been printed', async () => {
  await using home = await tempDir();
  const survivors = await watchFlushes(home.path);
  await aepIn(home.path).run(['identity', 'keygen', home.file('key'), '--operator', 'acme']);
  expect(survivors().key).toContain('acme');
});
