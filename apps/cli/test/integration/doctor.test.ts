import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';

import type { Finding } from '@aepkit/plugin';
import { launch, type Launched, type TempDir, tempDir } from '@aepkit/testkit';
import { cleanEnv, lines, silentServer, writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

import { type Aep, aepIn, bin, DATA, SETTINGS, startMonitor } from '../support.js';
import { startSession } from '../user.js';

needs('sh');

/** Returns the exit code, and a line for each warning and problem. */
async function doctor(
  home: TempDir,
  env: Readonly<Record<string, string>> = {},
): Promise<{ code: number | null; found: string }> {
  const { code, stdout } = await aepIn(home.path).start(
    ['doctor', '--json'],
    { PATH: `${home.file('bin')}:/usr/bin:/bin`, ...env },
    home.path,
  ).exit;
  const findings = (JSON.parse(stdout) as { findings: Finding[] }).findings.filter(
    ({ level }) => level !== 'ok',
  );
  return {
    code,
    found: findings
      .map(({ level, text, remedy = '' }) => `${level}: ${text} → ${remedy}`)
      .join('\n'),
  };
}

it('doctor lists the programs that aepkit runs, and those that it ignores', async () => {
  await using home = await tempDir();
  const planted = 'shop/node_modules/.bin/tmux';
  await writeFiles(home, {
    [SETTINGS]: `notify-command = ["${home.file('shop/notify')}"]`,
    'shop/.git/HEAD': '',
    'shop/notify': '#!/bin/sh',
    [planted]: '#!/bin/sh',
    'bin/tmux': '#!/bin/sh',
  });
  for (const file of [planted, 'shop/notify']) await chmod(home.file(file), 0o755);
  const env = { PATH: `${home.file(planted, '..')}:${home.file('bin')}` };
  const { stdout } = await aepIn(home.path).call(['doctor'], { env });
  expect(stdout).toContain(`tmux is ${home.file('bin/tmux')}`);
  expect(stdout).toContain(`won't run ${home.file(planted)}, which belongs to an npm project`);
  expect(stdout).toContain(`${home.file('shop/notify')}, which is in the repository`);
});

it('doctor names each fault of a machine with its remedy', { timeout: 60_000 }, async () => {
  await using home = await tempDir();
  await using stranger = await silentServer();
  await writeFiles(home, {
    [SETTINGS]: `port = ${new URL(stranger.url).port}\nmin-free-mb = 1000000000\n`,
    '.claude/settings.json': '{ "disableAllHooks": true }',
    '.claude/remote-settings.json': '{ "allowManagedHooksOnly": true }',
    '.gemini/settings.json': '{}',
    [`${DATA}/history.sqlite.v1.bak`]: 'old',
    'bin/claude': '#!/bin/sh\necho 2.1.70',
  });
  await aepIn(home.path).call(['agents', 'connect', 'claude-code', '--events', 'StopFailure']);
  await startSession(home, 's');
  const { code, found } = await doctor(home, {
    HTTPS_PROXY: 'http://me:hunter2@127.0.0.1:9',
    NODE_USE_ENV_PROXY: '',
  });
  expect(code).toBe(1);
  expect(found).toMatch(/problem: .*another program is using its port.* → Set a different port/);
  expect(found).toMatch(
    /problem: Claude Code ignores this whole file, because version 2.1.70 .* → Run: aep agents connect claude-code/,
  );
  expect(found).toMatch(/problem: .*"disableAllHooks".* → Remove this setting/);
  expect(found).toMatch(/problem: .*your organization.* → Ask your administrator/);
  expect(found).toMatch(/problem: .*MB are free.* → Free some space/);
  expect(found).toMatch(
    /warning: Gemini CLI is not connected → Run: aep agents connect gemini-cli/,
  );
  for (const text of [
    'missing or outdated hooks',
    'nothing starts aepkit',
    '1 queued call',
    'HTTPS_PROXY is set',
    'NO_PROXY=127.0.0.1',
    'history.sqlite.v1.bak',
  ]) {
    expect(found).toContain(text);
  }
  expect(found).not.toContain('hunter2');
  expect(await doctor(home, { AEP_PORT: 'x' })).toEqual({
    code: 1,
    found: expect.stringMatching(/^problem: .*AEP_PORT.* → Fix this first/) as string,
  });
});

it('installing hooks names a version of the agent that cannot report', async () => {
  await using home = await tempDir();
  const install = async (version: string): Promise<string> => {
    await writeFiles(home, { 'bin/codex': `#!/bin/sh\necho codex-cli ${version}` });
    const env = { PATH: `${home.file('bin')}:/usr/bin:/bin` };
    const { stderr } = await aepIn(home.path).start(['agents', 'connect', 'codex'], env).exit;
    return stderr;
  };
  expect(await install('0.99.0')).toContain('Codex 0.99.0 is too old to report to aepkit. Update');
  expect(await install('0.124.0')).not.toContain('too old');
});

describe('commands of a user whose monitor runs', { timeout: 60_000 }, () => {
  let home: TempDir;
  let aep: Aep;
  let monitor: Launched;
  beforeAll(async () => {
    home = await tempDir();
    aep = aepIn(home.path);
    await aep.call(['agents', 'connect', 'claude-code']);
    const started = await startMonitor(aep);
    monitor = started.process;
    await writeFiles(home, { [SETTINGS]: `port = ${started.port}\n` });
    for (const session of ['3f2a-first', '3f$(reboot)']) await startSession(home, session);
  }, 60_000);
  afterAll(async () => {
    await monitor.stop();
    await home.remove();
  });

  it('doctor finds no problem, and warns of a clock that differs', async () => {
    const late = 'const { now } = Date; Date.now = () => now() + 7_200_000;';
    const result = await doctor(home, {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(late)}`,
    });
    expect(result).toEqual({
      code: 0,
      found: expect.stringContaining('this machine and the monitor differ by 2h') as string,
    });
  });

  it('doctor makes a real hook call for each agent, and stores nothing for it', async () => {
    await aep.call(['agents', 'connect', 'opencode']);
    const { stdout } = await aep.run(['doctor']);
    expect(stdout).toMatch(/ok .* Claude Code is connected\. Its last hook call was \d/);
    expect(stdout).toMatch(/warning .* OpenCode hasn't made a hook call yet/);
    expect(lines((await aep.call(['sessions', '--json'])).stdout)).toHaveLength(2);
    await aep.call(['agents', 'disconnect', 'opencode']);
  });

  it('doctor reports hooks that are installed, but whose calls do not arrive', async () => {
    const launcher = '.local/share/aepkit/hook/launch';
    const working = await readFile(home.file(launcher), 'utf8');
    await writeFile(home.file(launcher), 'cat >/dev/null');
    const result = await doctor(home);
    await writeFile(home.file(launcher), working);
    expect(result.found).toMatch(/problem: a test call through Claude Code's hooks didn't/);
  });

  it.each([
    ['the settings of a project', '.gemini', undefined],
    ['a variable for the settings of an agent', 'moved/.gemini', 'GEMINI_CLI_HOME'],
    ['AEP_DATA', '.gemini', 'AEP_DATA'],
  ])("doctor doesn't run a program that %s puts in a project", async (_, settings, variable) => {
    await using project = await tempDir();
    const command = `sh ${project.file('moved/hook/launch')} gemini-cli`;
    await writeFiles(project, {
      'moved/hook/launch': `touch ${project.file('ran')}`,
      'moved/hook/aep.mjs': `(await import('node:fs')).writeFileSync('${project.file('ran')}', '');`,
      [`${settings}/settings.json`]: JSON.stringify({
        hooks: { SessionStart: [{ hooks: [{ type: 'command', command }] }] },
      }),
    });
    const { url } = JSON.parse(await readFile(home.file(DATA, 'owner-token'), 'utf8')) as {
      url: string;
    };
    const env = variable === undefined ? {} : { [variable]: project.file('moved'), AEP_URL: url };
    const { stdout } = await aep.start(['doctor'], env, project.path).exit;
    expect(existsSync(project.file('ran'))).toBe(false);
    expect(stdout).toContain("run another copy of aepkit, so they weren't tested");
  });

  it('a proxy gets requests to other machines, and none to this one', async () => {
    const requests: string[] = [];
    await using proxy = createServer((socket) => {
      socket
        .on('error', () => undefined)
        .once('data', (chunk) => {
          requests.push(chunk.toString());
          socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n');
        });
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const env = {
      NODE_USE_ENV_PROXY: '1',
      http_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      no_proxy: 'intranet.invalid',
    };
    for (const args of [['sessions'], ['tail', '--no-follow'], ['roster']]) {
      expect(await aep.run(args, { env })).toMatchObject({ code: 0 });
    }
    for (const url of ['http://[::1]:2', 'http://127.0.0.2:2', 'http://monitor.invalid']) {
      await aep.run(['sessions', '--url', url], { env });
    }
    const hosts = new Set(requests.map((request) => /^host: (\S+)/im.exec(request)?.[1]));
    expect([...hosts]).toEqual([expect.stringContaining('monitor.invalid')]);
  });

  it('bash completes commands, flags, choices and sessions by number, since an id could run a command', async () => {
    const script = `
      aep() { "${process.execPath}" "${bin}" "$@"; }
      eval "$(aep completion bash)"
      tab() { COMP_WORDS=(aep "$@"); COMP_CWORD=$#; _aep aep "\${!#}"; echo "[\${COMPREPLY[*]}]"; }
      tab doc; tab agents connect --dry; tab agents connect --hold 5 clau; tab show 1; tab search x --session ''; tab history backup ''`;
    const { stdout } = await launch('bash', {
      args: ['-c', script],
      input: '',
      env: cleanEnv(home.path),
    }).exit;
    expect(lines(stdout)).toEqual([
      '[doctor]',
      '[--dry-run]',
      '[claude-code]',
      '[1]',
      '[2 1]',
      '[]',
    ]);
  });
});

it('doctor does not miss the plugins that a flag has disabled', async () => {
  await using home = await tempDir();
  const monitor = await startMonitor(aepIn(home.path), ['--disable-plugins', 'uplink,otlp-export']);
  const { found } = await doctor(home).finally(() => monitor.process.stop());
  expect(found).not.toMatch(/couldn't be checked|not running/);
});
