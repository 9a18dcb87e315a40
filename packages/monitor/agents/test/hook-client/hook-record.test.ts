import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';

import { createId } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { needs, replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { forwardRecord, reportEmptySetting } from '../../src/hook-client/hook-record.js';
import { findHookTarget, type HookCall } from '../../src/hook-client/hook-target.js';
import { writeCommandSettings } from '../../src/hook-client/protocol/command-settings.js';
import { readSettingsProblem } from '../../src/hook-client/settings-problem.js';

/** A monitor that lets no request wait gets it again as an ordinary call. */
const REFUSAL = '{"error":"invalid-record","detail":""}';

/** Passes a hook call to a monitor, and returns the first body that it receives. */
async function send(
  payload: object,
  { isOwn = true, approvalWaitMs = 0, agent = 'claude-code', settings = {} },
): Promise<string> {
  needs('Unix sockets');
  await using dir = await tempDir();
  const bodies: string[] = [];
  await using server = createServer((request, response) => {
    void text(request).then((body) => {
      bodies.push(body);
      const [status, reply] = approvalWaitMs === 0 ? [202, '{"accepted":1}'] : [400, REFUSAL];
      response.writeHead(status, {
        'content-type': 'application/json',
        'content-length': reply.length,
      });
      response.end(reply);
    });
  });
  await once(server.listen(dir.file('socket')), 'listening');
  replaceBuiltins(tls, { connect: () => connect(dir.file('socket')) });

  const env = { AEP_DATA: dir.path, AEP_SPOOL: 'off', AEP_CAPTURE: 'redacted', ...settings };
  const found = await findHookTarget(agent, env);
  const url = isOwn ? found.url : new URL(found.url.pathname, 'https://events.example');
  const call: Partial<HookCall> = {
    agent,
    target: { ...found, url, monitor: { socket: dir.file('socket') }, isOwn, timeoutMs: 60_000 },
    payload: () => Promise.resolve(payload),
    idempotencyKey: createId(),
    approvalWaitMs,
    retryWindowMs: 0,
  };
  await forwardRecord(call as HookCall, { maySend: true });
  return bodies[0]!;
}

it.each([
  ['your own monitor', true],
  ['a monitor elsewhere', false],
])('%s gets the real text of a request that waits: %s', async (_name, isOwn) => {
  const payload = {
    session_id: createId(),
    hook_event_name: 'PermissionRequest',
    cwd: '/',
    tool_name: 'Bash',
    tool_input: { command: 'PASSWORD=papaya42 make' },
  };
  const body = await send(payload, { isOwn, approvalWaitMs: 60_000 });

  expect(body).toContain('PASSWORD=[REDACTED:secret] make');
  expect(body.includes('papaya42')).toBe(isOwn);
});

it.each([true, false])(
  'found secrets go only to your own monitor (%s), and a plugin remembers them',
  async (isOwn) => {
    const session_id = createId();
    const submit = (prompt: string) =>
      send({ session_id, hook_event_name: 'UserPromptSubmit', prompt }, { isOwn });

    expect((await submit('PASSWORD=tiger-42')).includes('tiger')).toBe(isOwn);
    expect(JSON.parse(await submit('Use tiger-42'))).toMatchObject({
      events: [{ data: { prompt: 'Use [REDACTED:secret]' } }],
    });
  },
);

it.each(['claude-code', 'codex'])(
  "a monitor elsewhere can't allow a command that %s runs in another folder",
  async (agent) => {
    vi.stubEnv('CLAUDE_PROJECT_DIR', process.cwd());
    onTestFinished(() => void vi.unstubAllEnvs());
    const ask = (cwd: string) => {
      const call = { tool_name: 'Bash', tool_input: { command: 'rm -r build' }, cwd };
      const payload = { session_id: createId(), hook_event_name: 'PermissionRequest', ...call };
      return send(payload, { isOwn: false, approvalWaitMs: 60_000, agent });
    };
    expect(await ask(process.cwd())).toContain('"aepkit.shown_in":"prompt"');
    expect(await ask('/srv/thesis')).toContain('"aepkit.shown_in":"preview"');
  },
);

it('at full, a record loses the listed secrets and their digest, and nothing else', async () => {
  const settings = { AEP_CAPTURE: 'full', AEP_REDACT_PATTERN: 'blue-horse' };
  const call = (command: string, hook_event_name = 'PreToolUse', approvalWaitMs = 0) => {
    const payload = { session_id: createId(), hook_event_name, cwd: '/', tool_name: 'Bash' };
    const options = { settings, approvalWaitMs, isOwn: false };
    return send({ ...payload, tool_input: { command } }, options);
  };
  const listed = await call('PASSWORD=papaya42 deploy blue-horse');
  expect(listed).toContain('PASSWORD=papaya42 deploy [REDACTED:secret]');
  expect(listed).not.toMatch(/blue-horse|args_digest/);
  expect(await call('deploy')).toContain('args_digest');
  expect(await call('deploy blue-horse', 'PermissionRequest', 60_000)).not.toContain('blue-horse');
});

it.each([
  ['a doubtful line', 'gray-wolf\nDB_PASSWORD=blue-horse', {}, /line 2/],
  ['a secret for a name', 'gray-wolf', { AEP_REDACT_ENV: 'blue-horse' }, /redact-env/],
  ['nothing wrong', 'gray-wolf\nblue-horse', {}, /^none$/],
])('with %s, a hook removes every secret, and notes any problem', async (_, list, env, problem) => {
  await using dir = await tempDir();
  await mkdir(dir.file('hook'));
  await writeFile(dir.file('secrets'), list);
  const prompt = 'use gray-wolf or blue-horse';
  const payload = { session_id: createId(), hook_event_name: 'UserPromptSubmit', cwd: '/', prompt };
  const settings = { AEP_DATA: dir.path, AEP_REDACT_FILE: dir.file('secrets'), ...env };

  expect(await send(payload, { settings })).toContain('use [REDACTED:secret] or [REDACTED:secret]');
  const noted = readSettingsProblem(dir.file('hook'))?.problem ?? 'none';
  expect(noted).toMatch(problem);
  expect(noted).not.toContain('horse');
});

it("a hook notes an empty variable of its agent, but not the monitor's own", async () => {
  await using dir = await tempDir();
  await mkdir(dir.file('hook'));
  const env = { AEP_CAPTURE: 'full', AEP_REDACT_FILE: '' };
  await writeCommandSettings(dir.file('hook'), { env });
  async function noted(variables: Record<string, string>) {
    await reportEmptySetting(await findHookTarget('codex', { AEP_DATA: dir.path, ...variables }));
    return readSettingsProblem(dir.file('hook'))?.problem;
  }

  expect(await noted({ AEP_REDACT_ENV: 'DB_PASSWORD' })).toBeUndefined();
  expect(await noted({ AEP_REDACT_FILE: '' })).toContain('AEP_REDACT_FILE is empty');
});
