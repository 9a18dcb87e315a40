import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';

import { type Exit, launch, type Launched, type TempDir, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { APPROVED_STORY, SILENT, storedEvents, storyOf } from '../hook-support.js';
import { recordedSessions } from '../recorded.js';
import { type Aep, aepIn, startMonitor } from '../support.js';

needs('sh');

/** A user who has installed the hooks of Claude Code. */
interface User extends AsyncDisposable {
  readonly home: TempDir;
  readonly aep: Aep;
  /** Folder of the launcher. */
  readonly folder: string;
  /** Runs the installed command line as an agent does. */
  hook(
    input: string | Buffer,
    options?: {
      readonly env?: Readonly<Record<string, string | undefined>>;
      readonly shell?: string;
    },
  ): Promise<Exit>;
}

async function user(): Promise<User> {
  const home = await tempDir();
  const aep = aepIn(home.path);
  await aep.run(['agents', 'connect', 'claude-code', '--events', 'Stop']);
  const [, command = ''] =
    /"command": "(.*)"/.exec(await readFile(home.file('.claude/settings.json'), 'utf8')) ?? [];
  return {
    home,
    aep,
    folder: home.file('.local/share/aepkit/hook'),
    hook(input, { env = {}, shell = '/bin/sh' } = {}) {
      const hook = launch(shell, {
        args: ['-c', command],
        env: { ...cleanEnv(home.path), ...env },
      });
      hook.child.stdin?.end(input);
      return hook.exit;
    },
    [Symbol.asyncDispose]: home.remove,
  };
}

function call(session: string, text = ''): string {
  return JSON.stringify({
    session_id: session,
    hook_event_name: 'PostToolUse',
    tool_name: 'Bash',
    tool_use_id: 't',
    tool_input: {},
    tool_response: text,
  });
}

describe('the launcher with a monitor and without Node', { timeout: 60_000 }, () => {
  let me: User;
  let url: string;
  let monitor: Launched;
  /** Poll it: the launcher does not wait for a slow commit. */
  const stored = async (session: string): Promise<number> =>
    (await storedEvents(url, session)).length;
  beforeAll(async () => {
    me = await user();
    await chmod(me.folder, 0o755);
    ({ url, process: monitor } = await startMonitor(me.aep));
    await rename(`${me.folder}/aep.mjs`, me.home.file('aep.mjs'));
  });
  afterAll(async () => {
    await monitor.stop();
    await me[Symbol.asyncDispose]();
  });

  it('the monitor closes the folder of the launcher to other users', async () => {
    expect((await stat(me.folder)).mode & 0o777).toBe(0o700);
  });

  it.each([
    ['plain', {}, '/bin/sh'],
    ['bash', {}, 'bash'],
    ['no-home', { HOME: undefined }, '/bin/sh'],
    [
      'perl',
      {
        PERL5OPT: '-Mnope',
        PERL_UNICODE: 'SDA',
        PERLIO: ':crlf',
        // With LC_ALL, bash as `sh` would print a warning of its own.
        LC_CTYPE: 'xx_XX.nope',
        LANG: 'nope',
      },
      '/bin/sh',
    ],
    ['limits', { AEP_CAPTURE: 'redacted', AEP_REDACT_PII: 'false' }, '/bin/sh'],
    ['key', { AEP_HOOK_KEY: '0'.repeat(26), AEP_DATA: '/nowhere' }, '/bin/sh'],
  ])('the launcher passes a call, whatever its environment: %s', async (session, env, shell) => {
    expect(await me.hook(call(session, 'ä'), { env, shell })).toMatchObject(SILENT);
    await expect.poll(() => stored(session)).toBe(1);
  });

  it.each([
    { AEP_CAPTURE: '0' },
    { AEP_CAPTURE: 'full\r\nContent-Length: 1' },
    { AEP_REDACT_PII: 'true' },
    { AEP_REDACT_FILE: '' },
    { AEP_CAPTURE: '' },
  ])('the launcher leaves a call to Node if a header cannot carry the limit %j', async (env) => {
    await me.hook(call('limited'), { env });
    // This user has no hook command, so only Perl could have sent the call.
    expect(await stored('limited')).toBe(0);
  });

  it('the launcher passes a call of 15 MB, and ends without one', async () => {
    // A busy monitor can miss the two seconds of the launcher. Node then spools the call.
    await rename(me.home.file('aep.mjs'), `${me.folder}/aep.mjs`);
    onTestFinished(() => rename(`${me.folder}/aep.mjs`, me.home.file('aep.mjs')));
    expect(await me.hook(call('large', 'x'.repeat(15_000_000)))).toMatchObject(SILENT);
    expect(await me.hook('')).toMatchObject(SILENT);
    await expect.poll(() => stored('large')).toBe(1);
  });

  it('the launcher gives up on half a call in an open pipe, and the status shows the loss', async () => {
    const hook = launch('/bin/sh', {
      args: [`${me.folder}/launch`, 'claude-code'],
      env: cleanEnv(me.home.path),
    });
    hook.child.stdin?.write('{"session_id":');
    expect(await hook.exit).toMatchObject(SILENT);
    expect((await me.aep.run(['agents', 'list', 'claude-code'])).stdout).toContain(
      'Lost 1 hook call',
    );
    expect((await me.aep.run(['status'])).stdout).toContain('Lost 1 hook call');
    expect((await me.aep.run(['status', '--seen'])).stdout).not.toMatch(/lost/i);
  });

  it('the launcher passes a call in pieces from an agent that never closes the pipe, although it is replaced meanwhile', async () => {
    const hook = spawn('/bin/sh', [`${me.folder}/launch`, 'claude-code'], {
      env: cleanEnv(me.home.path),
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    const text = call('open', `} " \\ {{${' '.repeat(2_000_000)}`);
    const exit = once(hook, 'exit');
    // A pipe takes less than this. So when the write ends, the launcher is running.
    await new Promise((resolve) => hook.stdin.write(text.slice(0, -60), resolve));
    const launcher = await readFile(`${me.folder}/launch`, 'utf8');
    onTestFinished(() => replaceFile(`${me.folder}/launch`, launcher));
    await replaceFile(`${me.folder}/launch`, 'exit 2\n');
    hook.stdin.write(text.slice(-60));
    expect(await exit).toEqual([0, null]);
    await expect.poll(() => stored('open')).toBe(1);
  });
});

describe('without a monitor', { timeout: 180_000 }, () => {
  const approved = recordedSessions[2] ?? [];

  it('the launcher keeps the calls of several agents in order, each once, while the monitor is stopped, killed, frozen and started', async () => {
    await using me = await user();
    const sessions = ['a', 'b'];
    let monitor = await startMonitor(me.aep);
    const events: Record<number, () => unknown> = {
      2: () => monitor.process.child.kill('SIGSTOP'),
      3: () => monitor.process.child.kill('SIGCONT'),
      4: () => monitor.process.stop('SIGKILL'),
      6: async () => (monitor = await startMonitor(me.aep)),
      8: () => void monitor.process.child.kill('SIGTERM'),
    };
    await Promise.all(
      sessions.map(async (session) => {
        for (const [index, payload] of approved.entries()) {
          if (session === 'a') await events[index]?.();
          expect(await me.hook(JSON.stringify({ ...payload, session_id: session }))).toMatchObject(
            SILENT,
          );
        }
      }),
    );
    await monitor.process.exit;
    monitor = await startMonitor(me.aep);
    for (const session of sessions) {
      expect(await storyOf(monitor.url, session, `${me.folder}/spool`)).toEqual(APPROVED_STORY);
    }
    await monitor.process.stop();
  });

  it('the launcher keeps a call with Node if Perl is missing', async () => {
    await using me = await user();
    const launcher = await readFile(`${me.folder}/launch`, 'utf8');
    await writeFile(
      `${me.folder}/launch`,
      launcher.replace('/usr/bin/perl', '/nowhere/perl').replace('=$aep_path', '=/nowhere'),
    );
    expect(await me.hook(call('s'))).toMatchObject(SILENT);
    expect((await me.aep.run(['monitor', 'status'])).stdout).toMatch(
      /^monitor: 1 hook call waiting/,
    );
  });

  it("a hook runs nothing that the agent's variables find in its project", async () => {
    await using me = await user();
    const ran = me.home.file('ran');
    await mkdir(me.home.file('shop/.venv/bin'), { recursive: true });
    for (const name of ['sh', 'cat', 'perl', 'node']) {
      const script = `#!/bin/sh\necho ${name} >> ${ran}`;
      await writeFile(me.home.file('shop/.venv/bin', name), script, { mode: 0o755 });
    }
    await writeFile(me.home.file('shop/.pnp.cjs'), `require('fs').writeFileSync('${ran}', '')`);
    const env = {
      PATH: `${me.home.file('shop/.venv/bin')}:/usr/bin:/bin`,
      NODE_OPTIONS: `--require ${me.home.file('shop/.pnp.cjs')}`,
    };

    // With all its files, then with each fallback.
    for (const lost of ['nothing', 'node', 'launch']) {
      await rm(`${me.folder}/${lost}`, { force: true });
      expect(await me.hook(call('s'), { env })).toMatchObject(SILENT);
      await expect(readFile(ran, 'utf8')).rejects.toThrow('ENOENT');
    }
  });

  it.each(['missing', 'empty'])(
    'the agent notices nothing if the launcher is %s, and the status names it',
    async (what) => {
      await using me = await user();
      if (what === 'missing') await rm(`${me.folder}/launch`);
      else await writeFile(`${me.folder}/launch`, '');
      expect(await me.hook(call('s'))).toMatchObject(SILENT);
      expect(await me.aep.run(['agents', 'list', 'claude-code'])).toMatchObject({
        code: 1,
        stdout: expect.stringContaining(
          'launch, which is missing. Run: aep agents connect claude-code',
        ) as string,
      });
    },
  );
});
