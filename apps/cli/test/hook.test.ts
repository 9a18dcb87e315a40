import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { aepIn, cleanEnv, fakeCollector, freePort, lines, startCollector } from './support.js';

const payload = JSON.stringify({ session_id: 's', hook_event_name: 'UserPromptSubmit', prompt: 'the content of a prompt', prompt_id: 'p' });

describe('aep hook', () => {
  it('sends a call to the collector, which stores no content', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const collector = await startCollector(aep, ['--data', home.file('data')]);
    const { code, stdout, stderr } = await aep.run(['hook', 'claude-code'], { input: payload, env: { AEP_URL: collector.url } });
    expect([code, stdout, stderr]).toEqual([0, '', '']);
    const tail = await aep.run(['tail', '--json', '--no-follow', '--url', collector.url]);
    expect(lines(tail.stdout)).toHaveLength(1);
    expect(tail.stdout).toContain('"run.started"');
    expect(tail.stdout).not.toContain('content of a prompt');
    await collector.process.stop();
  });

  it.each([
    ['nobody listens', { AEP_URL: 'http://127.0.0.1:9' }, payload],
    ['the address is none', { AEP_URL: 'no url' }, payload],
    ['the token cannot be sent', { AEP_TOKEN: 'a\nb' }, payload],
    ['there is no payload', {}, ''],
    ['the payload is not JSON', {}, '\u0000\u0001'],
  ])('ends with exit code 0 and no output if %s', async (_, env, input) => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], { input, env: { AEP_URL: 'http://127.0.0.1:9', ...env } });
    expect([code, stdout, stderr]).toEqual([0, '', '']);
  });

  it('ends even if the disk hangs', { timeout: 60_000 }, async () => {
    await using home = await tempDir();
    const hang = "import fs from 'node:fs'; import { syncBuiltinESMExports } from 'node:module'; fs.promises.readdir = () => new Promise(() => setInterval(() => undefined, 1000)); syncBuiltinESMExports();";
    const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hang)}`, AEP_URL: 'http://127.0.0.1:9' };
    const { code, signal, stdout } = await aepIn(home.path).run(['hook', 'claude-code'], { input: payload, env });
    expect([code, signal, stdout]).toEqual([null, 'SIGKILL', '']);
  });

  it.each([
    [['claude'], 'one of claude-code, codex, gemini-cli'],
    [['claude-code', 'extra'], '--hold SECONDS'],
    [['claude-code', '--hold', '99999'], '--hold SECONDS'],
  ])('ends without an error for unknown arguments, because an agent would treat it as an answer: %j', async (args, reason) => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const env = { AEP_URL: 'http://127.0.0.1:9' };
    // Larger than the buffer of a pipe.
    const input = payload.padEnd(200_000);
    expect(await aep.run(['hook', ...args], { input, env })).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect(await aep.run(['hook', ...args], { input, env: { ...env, AEP_HOOK_DEBUG: '1' } })).toMatchObject({ code: 0, stdout: '', stderr: expect.stringContaining(reason) as string });
    // A call of a known agent is still stored.
    expect((await aep.run(['spool', 'status', '--json'], { env })).stdout.includes('"lines":2')).toBe(args[0] === 'claude-code');
  });

  it('runs on Node 20, which the other commands reject', async () => {
    await using home = await tempDir();
    const older = `
      Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.0.0' } });
      delete Map.groupBy, delete Object.groupBy, delete Promise.withResolvers, delete Array.fromAsync, delete JSON.rawJSON, delete RegExp.escape;
      for (const name of ['union', 'difference', 'intersection']) delete Set.prototype[name];
      for (const name of Object.getOwnPropertyNames(Iterator.prototype)) delete Iterator.prototype[name];`;
    const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(older)}`, AEP_URL: 'http://127.0.0.1:9', AEP_HOOK_DEBUG: '1' };
    const aep = aepIn(home.path);
    expect((await aep.run(['hook', 'claude-code'], { input: payload, env: { ...env, AEP_CAPTURE: 'redacted' } })).stderr).toContain('the call waits in');
    expect(await aep.run(['sessions'], { env })).toMatchObject({ code: 2, stderr: expect.stringContaining('needs Node.js 22.16') as string });
  });

  it('reports an error response of the collector with AEP_HOOK_DEBUG=1', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const collector = await startCollector(aep, ['--data', home.file('data')]);
    const { code, stderr } = await aep.run(['hook', 'claude-code'], { input: '{}', env: { AEP_URL: collector.url, AEP_HOOK_DEBUG: '1', AEP_HOOK_TIMEOUT_MS: '20000' } });
    expect([code, stderr]).toEqual([0, expect.stringContaining('400: {"error":"invalid-payload"')]);
    await collector.process.stop();
  });

  it('reports with AEP_HOOK_DEBUG=1 that no collector runs', async () => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], { input: payload, env: { AEP_URL: 'http://127.0.0.1:9', AEP_HOOK_DEBUG: '1' } });
    expect([code, stdout, stderr]).toEqual([0, '', expect.stringContaining('your collector does not run at 127.0.0.1:9')]);
    expect(stderr).toMatch(/^aep hook: the call waits in \/.*\. To see all that wait, run: aep spool$/m);
  });

  it('stops waiting for a collector that never answers', async () => {
    await using home = await tempDir();
    await using silent = await fakeCollector(home.path, () => undefined);
    const { code, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], { input: payload, env: { AEP_URL: silent.url, AEP_HOOK_DEBUG: '1', AEP_HOOK_TIMEOUT_MS: '500' } });
    expect([code, stderr]).toEqual([0, expect.stringContaining('within 500 ms')]);
  });
});

/** Runs a hook like an agent that never closes the pipe. Returns the exit code, and the error of the pipe if it broke. */
async function runOpen(home: string, pieces: readonly string[], env: Readonly<Record<string, string>>): Promise<readonly [number, string | undefined]> {
  const hook = spawn(process.execPath, [fileURLToPath(new URL('../bin/aep.js', import.meta.url)), 'hook', 'claude-code'], { env: cleanEnv(home, env), stdio: ['pipe', 'ignore', 'ignore'] });
  let broken: string | undefined;
  hook.stdin.on('error', ({ message }) => (broken = message));
  for (const piece of pieces) await new Promise((resolve) => hook.stdin.write(piece, resolve));
  const [code] = (await once(hook, 'exit')) as [number];
  return [code, broken];
}

describe('the input of a hook command', { timeout: 60_000 }, () => {
  const result = (text: string, tool_use_id = 'toolu_1'): string => JSON.stringify({ session_id: 's', hook_event_name: 'PostToolUse', tool_name: 'Bash', tool_input: {}, tool_response: text, tool_use_id });

  it.each([
    ['whole', [payload]],
    ['whole, in pieces', [payload.slice(0, 20), payload.slice(20)]],
  ])('counts as complete when it is %s, although the agent never closes the pipe', async (_, pieces) => {
    await using home = await tempDir();
    const env = { AEP_URL: 'http://127.0.0.1:9' };
    expect(await runOpen(home.path, pieces, env)).toEqual([0, undefined]);
    expect((await aepIn(home.path).run(['spool', '--json'], { env })).stdout).toContain('"lines":1');
  });

  it('may never come', async () => {
    await using home = await tempDir();
    expect(await runOpen(home.path, [], {})).toEqual([0, undefined]);
  });

  it.each([
    ['the address is none', 'no url', 1_048_576],
    ['there is too much of it', 'http://127.0.0.1:9', 80_000_000],
  ])('is read to the end when %s, so that the agent does not see a broken pipe', async (_, url, size) => {
    await using home = await tempDir();
    expect(await runOpen(home.path, [result('x'.repeat(size))], { AEP_URL: url })).toEqual([0, undefined]);
  });

  it.each([
    ['bytes that are not UTF-8', (id: string) => Buffer.from(result('\xb3\xc9', id), 'latin1')],
    ['UTF-16', (id: string) => Buffer.from(result('x', id), 'utf16le')],
    ['a raw line break in a string', (id: string) => Buffer.from(result('x', id).replace('"x"', '"x\ny"'))],
  ])('may have %s, with a collector and without', async (_, damaged) => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const port = await freePort();
    const env = { AEP_URL: `http://127.0.0.1:${port}`, AEP_HOOK_TIMEOUT_MS: '20000' };
    await aep.run(['hook', 'claude-code'], { input: damaged('waited'), env });
    const collector = await startCollector(aep, ['--data', home.file('data'), '--port', String(port)]);
    await aep.run(['hook', 'claude-code'], { input: damaged('direct'), env });
    const tail = await aep.run(['tail', '--json', '--no-follow', '--url', collector.url]);
    expect(lines(tail.stdout)).toEqual([expect.stringContaining('"waited"'), expect.stringContaining('"direct"')]);
    await collector.process.stop();
  });

  it('can be invalid: the collector then logs that a call is lost, without its content', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const port = await freePort();
    const env = { AEP_URL: `http://127.0.0.1:${port}`, AEP_HOOK_TIMEOUT_MS: '20000' };
    await aep.run(['hook', 'claude-code'], { input: 'secret', env });
    const collector = await startCollector(aep, ['--data', home.file('data'), '--port', String(port), '--log-level', 'warn']);
    await collector.process.output(/a hook call is lost/);
    await aep.run(['hook', 'claude-code'], { input: '{"secret":1}', env });
    const { stderr } = await collector.process.stop();
    expect(lines(stderr).filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as unknown)).toEqual([
      expect.objectContaining({ agent: 'claude-code', reason: '$: must be JSON' }),
      expect.objectContaining({ agent: 'claude-code', reason: expect.stringContaining('$.session_id') as string }),
    ]);
  });

  it('can have integers that JavaScript rounds: they keep all digits, so that their digests differ', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const collector = await startCollector(aep, ['--data', home.file('data')]);
    for (const [id, capture] of [['1497549923779084388', ''], ['1497549923779084390', ''], ['1497549923779084388', 'metadata']] as const) {
      const input = `{"session_id":"s","hook_event_name":"PreToolUse","tool_name":"react","tool_use_id":"${id}${capture}","tool_input":{"id":${id},"n":1e400}}`;
      await aep.run(['hook', 'claude-code'], { input, env: { AEP_URL: collector.url, AEP_HOOK_TIMEOUT_MS: '20000', AEP_CAPTURE: capture } });
    }
    const tail = await aep.run(['tail', '--json', '--no-follow', '--url', collector.url]);
    const digests = lines(tail.stdout).map((line) => (JSON.parse(line) as { data: { args_digest: string } }).data.args_digest);
    expect([digests.length, digests[0] === digests[2], digests[0] === digests[1]]).toEqual([3, true, false]);
    await collector.process.stop();
  });

  it('can be larger than the limit of the collector: name, ids and digest still arrive', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const collector = await startCollector(aep, ['--data', home.file('data')]);
    await aep.run(['hook', 'claude-code'], { input: result('x'.repeat(17_825_792)), env: { AEP_URL: collector.url, AEP_HOOK_TIMEOUT_MS: '20000' } });
    const tail = await aep.run(['tail', '--json', '--no-follow', '--url', collector.url]);
    expect(lines(tail.stdout).map((line) => JSON.parse(line) as unknown)).toEqual([expect.objectContaining({ type: 'tool.completed', data: { tool: { name: 'Bash', call_id: 'toolu_1' }, result_digest: expect.any(String) as string } })]);
    await collector.process.stop();
  });
});
