import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';

import { readAudit } from '@aepkit/plugin-core/audit-log';
import { launch, tempDir } from '@aepkit/testkit';
import { cleanEnv, writeFiles } from '@aepkit/testkit/commands';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it } from 'vitest';

import { aepIn, bin, DATA, SETTINGS, startCollector } from './support.js';

needs('sh');

const AGENT = { CODEX_THREAD_ID: 't' };
const hasScript = process.platform === 'linux' && spawnSync('script', ['-V']).status === 0;

const home = await tempDir();
const aep = aepIn(home.path);
const data = home.file(DATA);
const collector = await startCollector(aep);
await writeFiles(home, {
  'plugin.mjs': `(await import('node:fs')).writeFileSync(${JSON.stringify(home.file('loaded'))}, '');`,
  'plugin.toml': 'plugins = ["./plugin.mjs"]',
});
afterAll(async () => {
  await collector.process.stop();
  await home.remove();
});

const run = (command: string, env = {}) =>
  aep.run(command.replaceAll('~', home.path).split(' '), { env });

/** Runs a line of a shell, in which `$AEP` is the command. */
const shell = (line: string, env = {}) =>
  launch('/bin/sh', {
    args: ['-c', line],
    input: '',
    env: cleanEnv(home.path, { AEP: `${process.execPath} ${bin}`, ...env }),
  }).exit;

it.each([
  'inbox allow 01JC8Z5W3V0000000000000000',
  'inbox -- allow 01JC8Z5W3V0000000000000000',
  'resume s',
  'inbox --interactive',
  'open',
  'access create-token mine --scope control',
  'history delete --yes --agent codex',
  'agents disconnect --all',
  'setup',
  'collector stop',
  'history export ~/anywhere',
  'tail --state ~/anywhere',
  'tail --key ~/peer.pem',
  'emit --type run.started --key ~/peer.pem',
  'weida key ~/anywhere',
  'weida serve weida://127.0.0.1:0 --clients anyone',
  'collector --plugins ~/plugin.mjs',
  'collector --disable-plugins notify,web-push',
  'collector --data ~/anywhere',
  'collector run --data ~/anywhere',
  'config check --config ~/plugin.toml',
])('an agent cannot run aep %s', async (command) => {
  const { code, stdout, stderr } = await run(command, AGENT);
  expect([code, stdout, stderr]).toEqual([3, '', expect.stringContaining('run-by-agent')]);
  expect([home.file('loaded'), home.file('anywhere')].filter(existsSync)).toEqual([]);
});

it('aep without a command shows an agent the help, and starts nothing', async () => {
  expect(await aep.run([], { env: AGENT })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Usage: aep') as string,
  });
});

it('aep collector renews the installed copy for a person, but not for an agent', async () => {
  const node = '.local/lib/aepkit/node';
  await writeFiles(home, { [node]: 'old' });
  await run('collector', AGENT);
  expect((await stat(home.file(node))).size).toBe(3);
  await run('collector');
  expect((await stat(home.file(node))).size).toBeGreaterThan(3);
});

it('an agent cannot load a plugin by a variable', async () => {
  const { code } = await run('doctor', { ...AGENT, AEP_CONFIG: home.file('plugin.toml') });
  expect([code, existsSync(home.file('loaded'))]).toEqual([3, false]);
});

it('an agent cannot disable a plugin by a variable', async () => {
  const { code } = await run('collector', { ...AGENT, AEP_DISABLE_PLUGINS: 'notify,web-push' });
  expect(code).toBe(3);
});

it('an agent can look things up, but has only the rights of the token in the file', async () => {
  expect(await run('inbox', AGENT)).toMatchObject({ code: 0 });
  expect(await run('emit --type run.started --session s', AGENT)).toMatchObject({ code: 0 });
  expect((await run('status --seen', AGENT)).stderr).toContain('proof-needed');
});

it('neither unsetting its variable, nor a terminal, nor the background hides an agent (needs script)', async () => {
  skipUnless(hasScript, 'needs script. On Debian: apt-get install bsdutils');
  const hidden = 'env -u CODEX_THREAD_ID';
  const { stdout } = await shell(
    `${hidden} script -qec "$AEP access pair; $AEP collector" /dev/null & wait`,
    AGENT,
  );
  expect(stdout).toMatch(/run-by-agent.*aepkit runs already/s);
  expect(stdout).not.toContain('#code=');
});

it('a person can use the terminal of an editor that sets CLAUDECODE (needs script)', async () => {
  skipUnless(hasScript, 'needs script. On Debian: apt-get install bsdutils');
  const env = { CLAUDECODE: '1' };
  expect((await shell('script -qec "$AEP access pair" /dev/null', env)).stdout).toContain('#code=');
  expect(await run('access pair', env)).toMatchObject({ code: 3 });
});

it('the audit log has changes by commands and by the API, and attempts of agents', async () => {
  const { stdout: token } = await run('access create-token phone --scope control');
  await run('access pair');
  await run('access revoke browser --all', AGENT);
  const owner = JSON.parse(await readFile(`${data}/owner-token`, 'utf8')) as { token: string };
  const headers = { authorization: `Bearer ${owner.token}` };
  await fetch(`${collector.url}/api/prune`, { method: 'POST', headers });

  await expect
    .poll(async () => (await readAudit(data)).slice(0, 4))
    .toMatchObject([
      { outcome: 'rejected', text: 'POST /api/prune' },
      { outcome: 'rejected', by: 'Codex', text: 'aep access revoke browser' },
      { outcome: 'done', text: expect.stringContaining('lets one browser in') as string },
      { outcome: 'done', text: 'Ran aep access create-token phone --scope control' },
    ]);
  expect(JSON.stringify(await readAudit(data))).not.toContain(token.trim());
});

it('aep setup hides the data folder, and aep doctor warns of rules that allow all of aep', async () => {
  await using other = await tempDir();
  const allow = [
    'Bash(aep *)',
    'Bash(npx --no aep access:*)',
    'Bash(aep status *)',
    'Bash(aepx)',
    'Bash(npx @aepkit/cli *)',
  ];
  await writeFiles(other, { '.claude/settings.json': JSON.stringify({ permissions: { allow } }) });
  const options = { input: 'y\ny\n', env: { PATH: '' } };
  await aepIn(other.path).run(['setup'], options);
  expect(JSON.parse(await readFile(other.file('.claude/settings.json'), 'utf8'))).toMatchObject({
    sandbox: {
      filesystem: { denyRead: [...new Set([other.file(DATA), other.file(SETTINGS, '..')])] },
    },
  });

  const { stdout } = await aepIn(other.path).run(['doctor'], options);
  expect(stdout.match(/(?<=may run ").*?(?=")/g)).toEqual([
    'aep *',
    'npx --no aep access:*',
    'npx @aepkit/cli *',
  ]);
});

it.each(['status', 'tail --no-follow', 'agents list', 'doctor'])(
  'aep %s does not tell an agent that no collector runs, since its sandbox may hide one',
  async (command) => {
    await using other = await tempDir();
    const env = { ...AGENT, AEP_PORT: '1', PATH: '' };
    const { stdout, stderr } = await aepIn(other.path).call(command.split(' '), { env });
    expect(stdout + stderr).toContain('sandbox may hide');
    expect(stdout + stderr).not.toMatch(
      /no collector runs|does not run|aep collector(?! autostart)/i,
    );
  },
);

it('an unknown flag of aep search comes with the way to search for it', async () => {
  expect((await run('search --error-on-warnings')).stderr).toContain(
    'aep search -- --error-on-warnings',
  );
});
