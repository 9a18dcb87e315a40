import { reservePort, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { TOKEN, toyEndpoint } from '../../../conformance/test/toy/endpoint.js';
import { aepIn } from './support.js';

async function check(...args: string[]) {
  await using home = await tempDir();
  return await aepIn(home.path).run(['conformance', ...args]);
}

it('aep conformance prints what it expected, and exits with 1', async () => {
  using server = await toyEndpoint('ignores the ceiling', 'has no well-known document');
  const only = ['discovery', 'versions', 'ceilings', 'exhaustion'].map((name) => `--only=${name}`);
  const { code, stdout, stderr } = await check(server.url, '--token', TOKEN, ...only);
  expect([code, stderr]).toEqual([1, expect.stringContaining('can see --token')]);
  expect(stdout).toMatch(
    /FAIL {2}ceilings.*\n.*expected "none", got "full"[^]*1 passed, 1 warning, 1 failed, 1 skipped/,
  );
});

it('aep conformance says what to do about a missing token or server', async () => {
  using server = await toyEndpoint();
  expect(await check(server.url, '--only', 'helo')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Choose from: discovery'),
  });
  expect(await check(server.url)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Set AEP_TOKEN'),
  });
  expect(await check(`http://127.0.0.1:${await reservePort()}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Is the endpoint running?'),
  });
});

it('aep conformance rejects a --timeout above its maximum', async () => {
  expect(await check('http://127.0.0.1:1', '--timeout', '3601')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('from 1 to 3600'),
  });
});
