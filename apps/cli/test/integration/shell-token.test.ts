// What `aep` does with the `AEP_TOKEN` of its shell, beside the user's own collector.
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { aepIn } from '../support.js';

const SERVERS = { AEP_TOKEN: 'the-token-of-the-server' };
const CUSTOMERS = { AEP_TOKEN: 'a-hand-made-token-of-a-customer' };
const NAMESAKE = { AEP_TOKEN: 'a-hand-made-token-named-default' };
const hashOf = ({ AEP_TOKEN }: typeof SERVERS) => `sha256:${hash('sha256', AEP_TOKEN)}`;

const home = await tempDir();
const elsewhere = await tempDir();
const aep = aepIn(home.path);
const lines = [
  `dashboard observe ${hashOf(CUSTOMERS)} prefix=cust-8`,
  `default observe,control ${hashOf(NAMESAKE)}`,
];
await writeFile(home.file('tokens'), `${lines.join('\n')}\n`, { mode: 0o600 });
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

it("a lesser token that's named default can't delete the owner's names", async () => {
  await run('tail --name billing --no-follow', SERVERS);
  expect((await run('consumers delete billing', NAMESAKE)).stderr).toContain('another token');
});

it("a token from the settings file, which a reload can revoke, isn't the owner's", async () => {
  await using other = await tempDir();
  await writeFile(other.file('aep.toml'), `token = "${hashOf(SERVERS)}"`);
  const user = aepIn(other.path);
  const server = user.start(['collector', '--port', '0', '--config', other.file('aep.toml')]);
  try {
    await server.output(/ready at/);
    const { stderr } = await user.call(['erase', 'cust-7', '--yes'], { env: SERVERS });
    expect(stderr).toContain('only the owner');
  } finally {
    await server.stop();
  }
});
