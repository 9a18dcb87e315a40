import { startRelay } from '@aepkit/relay';
import { reservePort, tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { brokenServer } from '../../../conformance/test/broken-server.js';
import { aepIn } from './support.js';

const token = 'conformance-token-0123456789';
const relay = await startRelay({ port: 0, buffer: 20, token, 'shutdown-ms': 0 });
afterAll(() => relay.close());

async function check(...args: string[]) {
  await using home = await tempDir();
  return await aepIn(home.path).run(['conformance', ...args]);
}

it('aep conformance prints what it expected, and exits with 1', async () => {
  using server = await brokenServer(relay.url, { request: ({ query }) => query.delete('capture') });
  const { code, stdout, stderr } = await check(server.url, '--token', token);
  expect([code, stderr]).toEqual([1, expect.stringContaining('can see --token')]);
  expect(stdout).toMatch(
    /FAIL {2}ceilings.*\n.*expected "metadata", got "full"[^]*14 passed, 1 failed, 1 skipped/,
  );
});

it('aep conformance says what to do about a missing token or server', async () => {
  expect(await check(relay.url)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Set AEP_TOKEN'),
  });
  expect(await check(`http://127.0.0.1:${await reservePort()}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Is the endpoint running?'),
  });
});
