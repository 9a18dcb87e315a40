// What `aep` does with the `AEP_TOKEN` of its shell, beside the user's own collector.
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { aepIn } from '../support.js';

const SERVERS = { AEP_TOKEN: 'the-token-of-the-server' };
const CUSTOMERS = { AEP_TOKEN: 'a-hand-made-token-of-a-customer' };

const home = await tempDir();
const elsewhere = await tempDir();
const aep = aepIn(home.path);
const line = `dashboard observe sha256:${hash('sha256', CUSTOMERS.AEP_TOKEN)} prefix=cust-8\n`;
await writeFile(home.file('tokens'), line, { mode: 0o600 });
const flags = ['--port', '0', '--token-file', home.file('tokens')];
const collector = aep.start(['collector', ...flags], SERVERS);
const [url] = await collector.output(/http:\/\/127\.0\.0\.1:\d+/);
afterAll(async () => {
  await collector.stop();
  await Promise.all([home.remove(), elsewhere.remove()]);
});

const run = (command: string, env: Record<string, string>) => aep.call(command.split(' '), { env });
const emit = (session: string) =>
  run(`emit --type progress.status --session ${session} --data {"phase":"a"}`, SERVERS);

it('a hand-made token has only its own rights', async () => {
  await emit('cust-7/a');
  await emit('cust-8/a');
  const { stdout } = await run('tail --no-follow', CUSTOMERS);
  expect(stdout.trim().split('\n')).toEqual([expect.stringContaining('cust-8/a')]);
  expect(await run('erase cust-7 --yes', CUSTOMERS)).toMatchObject({ code: 1 });
});

it('an unknown token is refused', async () => {
  expect(await run('tail --no-follow', { AEP_TOKEN: 'a-token-that-was-revoked' })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('unset it'),
  });
});

it("the server's own token leaves the owner's rights", async () => {
  await emit('cust-9/a');
  expect(await run('erase cust-9 --yes', SERVERS)).toMatchObject({ code: 0 });
});

it.each([
  ['here', aep, aepIn(elsewhere.path)],
  ['elsewhere', aepIn(elsewhere.path), aep],
])(
  "a name that starts %s with the server's token continues on the other side",
  async (name, ...users) => {
    for (const [index, user] of users.entries()) {
      await emit(`${name}/${index}`);
      const args = ['tail', '--url', url, '--name', name, '--session', `${name}/`, '--no-follow'];
      const { stdout } = await user.call(args, { env: SERVERS });
      expect(stdout.trim().split('\n')).toEqual([expect.stringContaining(`${name}/${index}`)]);
    }
  },
);
