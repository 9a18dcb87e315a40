// One journey for each live feature. The cases are in the tests of `@aepkit/monitor-plugins/live`.
import { execFileSync } from 'node:child_process';

import { LISTEN_TYPE, TICKET_HEADER, TICKET_TYPE } from '@aepkit/agents/hook-client/protocol';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { writeHookFolder } from '@aepkit/agents/hooks';
import { createId } from '@aepkit/envelope';
import { createClient } from '@aepkit/model/api/client';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterAll, expect, it } from 'vitest';

import { receiver } from '../../monitor/notify-support.js';
import { asOwner } from '../../monitor/support.js';

const dir = await tempDir();
const webhook = await receiver();
const monitor = await startMonitor({
  port: 0,
  'local-read': 'metadata',
  data: dir.path,
  'guardrail-failures': 2,
  'guardrail-turn-usd': 5,
  'notify-webhook': webhook.url,
  'notify-webhook-secret': 's'.repeat(16),
  'notify-on': ['limit'],
});
const owner = await asOwner(monitor);
const api = createClient({ url: monitor.url, token: owner.authorization.replace('Bearer ', '') });
afterAll(async () => {
  await monitor.close();
  webhook.close();
  await dir.remove();
});

const bash = (command: string) => ({
  tool_name: 'Bash',
  tool_use_id: createId(),
  tool_input: { command, description: createId() },
});

/** Starts a session with an open turn. */
async function startTurn(agent = 'claude-code') {
  const session = createId();
  const post = (type: string, body: string, headers: object = {}) =>
    fetchAsHook(`${monitor.url}/hooks/${agent}`, {
      method: 'POST',
      body,
      headers: { ...owner, ...headers, 'content-type': type },
    });
  const hook = (name: string, members: object = {}) => {
    const call = { session_id: session, hook_event_name: name, turn_id: 't1', ...members };
    return post('application/json', JSON.stringify(call));
  };
  await hook('SessionStart');
  await hook('UserPromptSubmit', { prompt: 'Go' });
  const read = async () => (await api.call('GET /api/sessions', { prefix: session })).sessions[0]!;
  const { sessionId } = await read();

  const wait = async (ticket: string): Promise<unknown> =>
    (await post(TICKET_TYPE, ticket, { 'aep-hold': '1800000' })).json();
  return {
    session,
    sessionId,
    post,
    hook,
    read,
    wait,
    phase: async () => (await read()).phase?.name,
    send: (command: 'stop' | 'pause' | 'resume') =>
      api.call('POST /api/sessions/{sessionId}/commands', {
        sessionId,
        body: { command, turn: 1 },
      }),
    /** Starts a call, and returns the verdict of its pause point. */
    async pass() {
      const { headers } = await hook('PreToolUse', bash('make'));
      return await wait(headers.get(TICKET_HEADER) ?? '');
    },
    /** Waits for the request of a guardrail, and answers it. Returns its payload. */
    async answer(option: string) {
      const find = async () =>
        (await api.call('GET /api/requests')).requests.find((each) => each.sessionId === sessionId);
      await expect.poll(find).toBeDefined();
      const { event, payload } = (await find())!;
      await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
        sessionId,
        event,
        body: { decision: { option } },
      });
      return payload;
    },
  };
}

it('a person pauses, resumes and then stops an agent', async () => {
  const turn = await startTurn();
  await turn.send('pause');
  await expect.poll(turn.phase).toBe('pausing');
  const waiting = turn.pass();
  await expect.poll(turn.phase).toBe('paused');
  await turn.send('resume');
  expect(await waiting).toEqual({ verdict: 'go' });

  await turn.send('stop');
  await expect.poll(turn.phase).toBe('cancelling');
  expect(await turn.pass()).toMatchObject({ output: { continue: false } });
  await expect.poll(turn.read).toMatchObject({ state: 'your-turn' });
});

it('a guardrail asks about a call that keeps failing, and "Stop" ends the turn', async () => {
  const turn = await startTurn();
  for (const call of [bash('npm test'), bash('npm test')]) {
    await turn.hook('PreToolUse', call);
    await turn.hook('PostToolUseFailure', call);
  }
  await expect.poll(turn.phase).toBe('pausing');
  const waiting = turn.pass();
  expect(await turn.answer('stop')).toMatchObject({
    prompt: 'The same Bash call failed 2 times.',
  });
  expect(await waiting).toMatchObject({ output: { continue: false } });
});

it("a guardrail asks about the cost of a turn through the agent's plugin", async () => {
  const turn = await startTurn('opencode');
  const poll = turn.post(LISTEN_TYPE, turn.session);
  await expect
    .poll(() => api.call('GET /api/sessions/{sessionId}/commands', { sessionId: turn.sessionId }))
    .toEqual({ stop: 'now', pause: true });
  // A million tokens of output cost $15.
  await turn.hook('Usage', { model: 'claude-sonnet-4-5', input: 0, output: 400_000 });
  const { message } = (await (await poll).json()) as { message: { ticket: string } };
  const waiting = turn.wait(message.ticket);
  expect((await turn.answer('go-on'))?.brake).toEqual({ rule: 'turn-cost', usd: 6, next: 10 });
  expect(await waiting).toEqual({ verdict: 'go' });
});

it('a session has a resume command', async () => {
  const { session, sessionId } = await startTurn('codex');
  expect(await api.call('GET /api/sessions/{sessionId}/terminal', { sessionId })).toEqual({
    terminal: null,
    resumeCommand: `codex resume ${session}`,
  });
});

it('the status line reports a limit, which sends a notification', async () => {
  needs('sh');
  const { session } = await startTurn();
  await writeHookFolder(dir.file('hook'), import.meta.filename);
  const limit = { used_percentage: 81, resets_at: Math.floor(Date.now() / 1000) + 9000 };
  const input = JSON.stringify({ session_id: session, rate_limits: { five_hour: limit } });
  // The monitor runs in this process, so it hangs meanwhile. The user's line mustn't wait.
  const script = [dir.file('hook/status-line'), 'claude-code', 'echo mine'];
  expect(execFileSync('sh', script, { input, encoding: 'utf8' })).toBe('mine\n');
  expect((await webhook.next()).json).toMatchObject({ reason: 'limit', agent: 'claude-code' });
  expect((await api.call('GET /api/limits')).agents).toMatchObject([
    { limits: [{ usedPercent: 81 }] },
  ]);
});
