import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

it('aep access pair lets a browser in, and aep access list browsers lists it and takes its rights away', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await using monitor = await startMonitor(aep);
  const { url } = monitor;
  const run = (...args: readonly string[]) => aep.run([...args, '--url', url]);
  const code = /#code=([\w-]+)$/m.exec((await run('access', 'pair')).stdout)?.[1];
  const { publicKey } = await crypto.subtle.generateKey(
    { name: 'ECDSA', namedCurve: 'P-256' },
    false,
    ['sign', 'verify'],
  );
  const body = JSON.stringify({
    code,
    name: 'Firefox \u001b[31mon Linux',
    publicKey: Buffer.from(await crypto.subtle.exportKey('spki', publicKey)).toString('base64'),
  });
  const { id } = (await (
    await fetch(`${url}/api/browser-keys`, {
      method: 'POST',
      headers: { origin: url, 'content-type': 'application/json' },
      body,
    })
  ).json()) as { id: string };
  expect((await run('access', 'list', 'browsers')).stdout).toMatch(
    new RegExp(`^${id}  Firefox \\\\x1b`),
  );
  expect(await run('access', 'revoke', 'browser')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--all') as string,
  });
  expect((await run('access', 'revoke', 'browser', '--all')).stderr).toBe(`removed ${id}\n`);
  expect(await run('access', 'list', 'browsers')).toMatchObject({
    code: 0,
    stdout: '',
    stderr: expect.stringContaining('aep open') as string,
  });
  await using stranger = await tempDir();
  const phone = await aepIn(stranger.path).run(['access', 'pair', '--phone', '--url', url]);
  expect(phone).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('--phone needs a token') as string,
  });
});
