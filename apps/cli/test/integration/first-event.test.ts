// Starts the monitor as `npm start` does, and then follows only what the terminal prints.
import { spawnSync } from 'node:child_process';
import { mkdir, symlink } from 'node:fs/promises';
import { delimiter, dirname } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { isAllowlisted } from '../../src/agent-guard/allowlist.js';
import { aepIn, bin } from '../support.js';

const START = 'aep monitor --open --port 0';
const AGENT = { CODEX_THREAD_ID: 't' };

needs('sh');

async function start(command: string, variables: Record<string, string> = {}) {
  const home = await tempDir();
  onTestFinished(() => home.remove());
  await mkdir(home.file('bin'));
  await symlink(bin, home.file('bin/aep'));
  const PATH = [home.file('bin'), dirname(process.execPath), process.env.PATH].join(delimiter);
  const env = cleanEnv(home.path, { PATH, SSH_CONNECTION: undefined, ...variables });
  const shell = (line: string) => launch('sh', { args: ['-c', line], env });

  const server = shell(`exec ${command} 2>&1`);
  onTestFinished(async () => void (await server.stop()));
  const [greeting] = await server.output(/^[^]*to stop it.*\r?\n/i);
  const [, send = '', read = ''] = /read it back:\s+(.+)\s+(.+)/.exec(greeting) ?? [];
  const run = async (line: string) => (await shell(line).exit).stdout;
  const stop = /kill \d+/.exec(greeting)?.[0] ?? 'false';
  return { aep: aepIn(home.path), server, greeting, send, read, stop, run };
}

it('the example is short, reads back without a notice, and can be sent again', async () => {
  const { greeting, send, read, run, aep } = await start(START, {
    SSH_CONNECTION: '192.0.2.1 50000 192.0.2.7 22',
    http_proxy: 'http://127.0.0.1:1',
  });
  expect(greeting).toMatch(/ssh -L (\d+):127.0.0.1:\1 \S*192.0.2.7/);
  expect(greeting).not.toContain('#code=');
  expect((await fetch(/Demo +(\S+)/.exec(greeting)?.[1] ?? '')).status).toBe(200);

  expect(Math.max(send.length, read.length)).toBeLessThan(60);
  expect([await run(`${send} 2>&1`), await run(`${send} 2>&1`)]).toEqual(
    Array(2).fill('1 accepted\n'),
  );
  expect(await run(`${read} 2>&1`)).toMatch(/^(?:\S+ hello progress.status\n){2}$/);
  expect((await aep.call(['status'])).stdout).toMatch(/^Other programs\n.* aep-cli sent progress/);
  const [, advice = ''] = /run: (.+)/.exec((await aep.call(['show', 'hello'])).stdout) ?? [];
  expect(await run(advice)).toContain('hello progress.status');
});

it('the example also works if reading needs a token, and the data folder is another', async () => {
  const { send, read, run } = await start(`${START} --local-read off --data "$HOME/my data"`);
  await run(send);
  expect(await run(read)).toContain('hello progress.status');
});

it('an agent sees its Event arrive, meets no dead end, and can stop what it started', async () => {
  const { aep, server, greeting, stop, run } = await start(START, AGENT);
  const call = async (line: string) => {
    const { code, stdout, stderr } = await aep.call(line.split(' '), { env: AGENT });
    expect(code, line + stdout + stderr).toBe(0);
    return stdout + stderr;
  };
  let printed = greeting;
  for (const line of ['sessions', 'status', 'search x', 'insights', 'doctor', 'help key']) {
    printed += await call(line);
  }
  const recommended = printed.match(/(?<=(?<!your user to run): aep )[a-z -]+/g) ?? [];
  expect(recommended.filter((words) => !isAllowlisted(words))).toEqual([]);
  expect(printed).toContain('ask your user to run: aep history import');

  await call('emit --type progress.status --session s --data {"message":"Hi"}');
  // A count that followed the filter would reveal what's in the hidden sessions.
  expect(await call('sessions --branch other')).toContain('1 session hidden');
  const list = await call('sessions');
  expect(list).not.toContain('No sessions yet');
  const events = await call(/you sent, run: aep (.+)/.exec(list)?.[1] ?? 'none');
  expect(events).toMatch(/ s progress.status\n[^]*Text .* is hidden/);

  await run(stop);
  expect((await server.exit).code).toBe(0);
});

it.each(['aep relay --port 0', 'aep demo'])('an agent is told how to stop %s', async (command) => {
  const { server, stop, run } = await start(command, AGENT);
  await run(stop);
  expect((await server.exit).code).toBe(0);
});

it('a terminal gets a pairing link, and a log in plain text', async () => {
  const hasScript = process.platform === 'linux' && spawnSync('script', ['-V']).status === 0;
  skipUnless(hasScript, 'needs script. On Debian: apt-get install bsdutils');
  const { server, greeting, aep } = await start(`script -qefc '${START}' /dev/null`);
  const [, url] = /Page +(\S+)\?\S+#code=/.exec(greeting) ?? [];
  await fetch(`${url}events`, { method: 'POST' });
  const [line] = await server.output(/.*was rejected/);
  expect(line).toMatch(/^[\d:]{8} warning: /);
  await aep.call(['monitor', 'stop']);
});

it.each([
  ['monitor', true],
  ['agents list codex', true],
  ['tail --session s --no-follow', true],
  ['monitor autostart on', false],
  ['status --seen', false],
])('aep %s can be recommended to an agent: %s', (words, expected) => {
  expect(isAllowlisted(words)).toBe(expected);
});
