import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

import { type Launched, reservePort, type TempDir, tempDir } from '@aepkit/testkit';
import { cleanEnv, lines } from '@aepkit/testkit/commands';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

import { SILENT, spoolFor, storedEvents, waitingIn } from '../hook-support.js';
import { aepIn, fakeMonitor, startMonitor } from '../support.js';

const payload = JSON.stringify({
  session_id: 's',
  hook_event_name: 'UserPromptSubmit',
  prompt: 'the content of a prompt',
  prompt_id: 'p',
});
const result = (text: string, tool_use_id = 'toolu_1', session_id = 's'): string =>
  JSON.stringify({
    session_id,
    hook_event_name: 'PostToolUse',
    tool_name: 'Bash',
    tool_input: {},
    tool_response: text,
    tool_use_id,
  });

describe('aep hook', () => {
  it.each([
    ['nobody listens', { AEP_URL: 'http://127.0.0.1:9' }, payload],
    ['the address is none', { AEP_URL: 'no url' }, payload],
    ['the token cannot be sent', { AEP_TOKEN: 'a\nb' }, payload],
    ['there is no payload', {}, ''],
    ['the payload is not JSON', {}, '\u0000\u0001'],
  ])('the hook command ends with exit code 0 and no output if %s', async (_, env, input) => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], {
      input,
      env: { AEP_URL: 'http://127.0.0.1:9', ...env },
    });
    expect([code, stdout, stderr]).toEqual([0, '', '']);
  });

  it('the hook command ends even if the disk hangs', { timeout: 60_000 }, async () => {
    await using home = await tempDir();
    const hang =
      "import fs from 'node:fs'; import { syncBuiltinESMExports } from 'node:module'; " +
      'fs.promises.readdir = () => new Promise(() => setInterval(() => undefined, 1000)); syncBuiltinESMExports();';
    const shorterWait =
      'const real = setTimeout; globalThis.setTimeout = (run, ms) => real(run, ms > 5000 && ms < 6000 ? 500 : ms);';
    const env = {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hang + shorterWait)}`,
      AEP_URL: 'http://127.0.0.1:9',
    };
    const { code, signal, stdout } = await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env,
    });
    expect([code, signal, stdout]).toEqual([null, 'SIGKILL', '']);
  });

  it.each([
    [['claude'], 'Supported agents: claude-code, codex, gemini-cli'],
    [['claude-code', 'extra'], '--hold SECONDS'],
    [['claude-code', '--hold', '99999'], '--hold SECONDS'],
  ])(
    'the hook command ends without an error for unknown arguments, because an agent would treat it as an answer: %j',
    async (args, reason) => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const env = { AEP_URL: 'http://127.0.0.1:9' };
      // Larger than the buffer of a pipe.
      const input = payload.padEnd(200_000);
      expect(await aep.run(['hook', ...args], { input, env })).toMatchObject({
        code: 0,
        stdout: '',
        stderr: '',
      });
      expect(
        await aep.run(['hook', ...args], { input, env: { ...env, AEP_HOOK_DEBUG: '1' } }),
      ).toMatchObject({ code: 0, stdout: '', stderr: expect.stringContaining(reason) as string });
      // A call of a known agent is still stored.
      expect(await waitingIn(spoolFor(home.path, env.AEP_URL))).toBe(
        args[0] === 'claude-code' ? 2 : 0,
      );
    },
  );

  it('the hook command runs on Node 20, which the other commands reject', async () => {
    await using home = await tempDir();
    const older = `
      Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.0.0' } });
      delete process.getBuiltinModule, delete Map.groupBy, delete Object.groupBy, delete Promise.withResolvers, delete Array.fromAsync, delete JSON.rawJSON, delete RegExp.escape;
      for (const name of ['union', 'difference', 'intersection']) delete Set.prototype[name];
      for (const name of Object.getOwnPropertyNames(Iterator.prototype)) delete Iterator.prototype[name];`;
    const env = {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(older)}`,
      AEP_URL: 'http://127.0.0.1:9',
      AEP_HOOK_DEBUG: '1',
    };
    const aep = aepIn(home.path);
    expect(
      (
        await aep.run(['hook', 'claude-code'], {
          input: payload,
          env: { ...env, AEP_CAPTURE: 'redacted' },
        })
      ).stderr,
    ).toContain('queued the call in');
    expect(await aep.run(['sessions'], { env })).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('needs Node.js 22.16') as string,
    });
  });

  it('the hook command reports with AEP_HOOK_DEBUG=1 that no monitor runs', async () => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: 'http://127.0.0.1:9', AEP_HOOK_DEBUG: '1' },
    });
    expect([code, stdout, stderr]).toEqual([
      0,
      '',
      expect.stringContaining('your monitor is not running at 127.0.0.1:9'),
    ]);
    expect(stderr).toMatch(
      /^aep hook: queued the call in \/.*\. To see the queue, run: aep monitor status$/m,
    );
  });

  it('the hook command stops waiting for a monitor that never answers', async () => {
    await using home = await tempDir();
    await using silent = await fakeMonitor(home.path, () => undefined);
    const { code, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: silent.url, AEP_HOOK_DEBUG: '1', AEP_HOOK_TIMEOUT_MS: '500' },
    });
    expect([code, stderr]).toEqual([0, expect.stringContaining('within 500 ms')]);
  });
});

/**
 * Runs a hook like an agent that never closes the pipe. Returns the exit code, and the error of the
 * pipe if it broke.
 */
async function runOpen(
  home: string,
  pieces: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<readonly [number, string | undefined]> {
  const hook = spawn(
    process.execPath,
    [fileURLToPath(new URL('../../bin/aep.js', import.meta.url)), 'hook', 'claude-code'],
    { env: cleanEnv(home, env), stdio: ['pipe', 'ignore', 'ignore'] },
  );
  let broken: string | undefined;
  hook.stdin.on('error', ({ message }) => (broken = message));
  for (const piece of pieces) await new Promise((resolve) => hook.stdin.write(piece, resolve));
  const [code] = (await once(hook, 'exit')) as [number];
  return [code, broken];
}

describe('the input of a hook command', { timeout: 60_000 }, () => {
  it.each([
    ['whole', [payload]],
    ['whole, in pieces', [payload.slice(0, 20), payload.slice(20)]],
  ])(
    'the input of a hook command counts as complete when it is %s, although the agent never closes the pipe',
    async (_, pieces) => {
      await using home = await tempDir();
      const env = { AEP_URL: 'http://127.0.0.1:9' };
      expect(await runOpen(home.path, pieces, env)).toEqual([0, undefined]);
      expect(await waitingIn(spoolFor(home.path, env.AEP_URL))).toBe(1);
    },
  );

  it('the hook command ends if its input never arrives', async () => {
    await using home = await tempDir();
    expect(await runOpen(home.path, [], {})).toEqual([0, undefined]);
  });

  it.each([
    ['the address is none', 'no url', 1_048_576],
    ['there is too much of it', 'http://127.0.0.1:9', 70_000_000],
  ])(
    'the input of a hook command is read to the end when %s, so that the agent does not see a broken pipe',
    async (_, url, size) => {
      await using home = await tempDir();
      expect(await runOpen(home.path, [result('x'.repeat(size))], { AEP_URL: url })).toEqual([
        0,
        undefined,
      ]);
    },
  );
});

describe('a hook command and a real monitor', () => {
  const DAMAGED: Readonly<Record<string, (call: string) => Buffer>> = {
    'bytes that are not UTF-8': (call) => Buffer.from(call.replace('"x"', '"\xb3\xc9"'), 'latin1'),
    'UTF-16': (call) => Buffer.from(call, 'utf16le'),
    'a raw line break in a string': (call) => Buffer.from(call.replace('"x"', '"x\ny"')),
  };
  let home: TempDir;
  let url: string;
  let monitor: Launched;
  const hook = (input: string | Buffer, env = {}) =>
    aepIn(home.path).run(['hook', 'claude-code'], {
      input,
      env: { AEP_URL: url, AEP_HOOK_TIMEOUT_MS: '20000', ...env },
    });

  beforeAll(async () => {
    home = await tempDir();
    url = `http://127.0.0.1:${await reservePort()}`;
    // These calls wait for the monitor.
    for (const [name, damage] of Object.entries(DAMAGED)) {
      await hook(damage(result('x', 'waited', name)));
    }
    await hook('secret');
    monitor = (
      await startMonitor(aepIn(home.path), [
        '--port',
        new URL(url).port,
        '--local-read',
        'full',
        '--log-level',
        'warn',
      ])
    ).process;
  });
  afterAll(async () => {
    await monitor.stop();
    await home.remove();
  });

  it('a call arrives, and by default the monitor stores no content', async () => {
    expect(await hook(payload)).toMatchObject(SILENT);
    const events = await storedEvents(url, 's');
    expect(events).toMatchObject([{ type: 'run.started' }]);
    expect(JSON.stringify(events)).not.toContain('content of a prompt');
  });

  it.each(Object.entries(DAMAGED))(
    'a call with %s arrives, directly and from the spool',
    async (name, damage) => {
      await hook(damage(result('x', 'direct', name)));
      expect(await storedEvents(url, name)).toMatchObject(
        ['waited', 'direct'].map((call_id) => ({ data: { tool: { call_id } } })),
      );
    },
  );

  it('the monitor logs an invalid call as lost without its content, and AEP_HOOK_DEBUG=1 shows its answer', async () => {
    const { code, stderr } = await hook('{"secret":1}', { AEP_HOOK_DEBUG: '1' });
    expect([code, stderr]).toEqual([0, expect.stringContaining('400: {"error":"invalid-payload"')]);
    await monitor.output(/session_id.*\n/);
    expect(monitor.stderr()).not.toContain('secret');
    expect(
      lines(monitor.stderr())
        .filter((line) => line.includes('unreadable hook call'))
        .map((line) => JSON.parse(line) as unknown),
    ).toMatchObject([
      { agent: 'claude-code', reason: '$: must be JSON' },
      { agent: 'claude-code', reason: expect.stringContaining('$.session_id') as string },
    ]);
  });

  it('integers that JavaScript rounds keep all digits, so that their digests differ', async () => {
    for (const [id, capture] of [
      ['1497549923779084388', ''],
      ['1497549923779084390', ''],
      ['1497549923779084388', 'metadata'],
    ] as const) {
      const input = `{"session_id":"big","hook_event_name":"PreToolUse","tool_name":"react","tool_use_id":"${id}${capture}","tool_input":{"id":${id},"n":1e400}}`;
      await hook(input, { AEP_CAPTURE: capture });
    }
    const digests = (await storedEvents(url, 'big')).map(({ data }) => data?.args_digest);
    expect([digests.length, digests[0] === digests[2], digests[0] === digests[1]]).toEqual([
      3,
      true,
      false,
    ]);
  });

  it('a call above the size limit of the monitor arrives with its name and ids', async () => {
    await hook(result('x'.repeat(17_000_000), 'toolu_1', 'large'));
    const data = {
      tool: { name: 'Bash', call_id: 'toolu_1' },
    };
    // The connection may break before the hook command has read the 413. Then the call arrives
    // through the spool.
    await expect
      .poll(() => storedEvents(url, 'large'))
      .toEqual([expect.objectContaining({ type: 'tool.completed', data })]);
  });
});
