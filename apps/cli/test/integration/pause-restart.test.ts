// A real hook command waits at a pause point while its monitor is replaced.
import { createId } from '@aepkit/envelope';
import { createClient } from '@aepkit/model/api/client';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { asOwner } from '../monitor/support.js';
import { aepIn, DATA, startMonitor } from '../support.js';

const POLL = { timeout: 60_000 };
const ENV = { AEP_HOOK_TIMEOUT_MS: '60000', CLAUDE_CODE_ENTRYPOINT: 'cli' };

async function startTurn(...flags: string[]) {
  needs('signals');
  const home = await tempDir();
  const aep = aepIn(home.path);
  let monitor = await startMonitor(aep, flags);
  onTestFinished(async () => {
    await monitor.process.stop('SIGKILL');
    await home.remove();
  });
  const hook = (name: string, members: object = {}) => {
    const input = JSON.stringify({ session_id: 's1', hook_event_name: name, ...members });
    return aep.run(['hook', 'claude-code'], { input, env: ENV });
  };
  async function connect() {
    const { authorization } = await asOwner({ data: home.file(DATA) });
    return createClient({ url: monitor.url, token: authorization.replace('Bearer ', '') });
  }
  /** Returns a line for each reported phase. */
  async function listReports() {
    const { stdout } = await aep.call(['tail', '--no-follow', '--type', 'progress.status']);
    return stdout.trim().split('\n');
  }
  await hook('SessionStart');
  await hook('UserPromptSubmit', { prompt: 'Go' });
  return {
    aep,
    hook,
    connect,
    /** Waits until this many phases were reported. */
    reported: (count: number) => expect.poll(listReports, POLL).toHaveLength(count),
    async restart(signal: NodeJS.Signals) {
      await monitor.process.stop(signal);
      monitor = await startMonitor(aep, flags);
    },
  };
}

const bash = () => ({
  tool_name: 'Bash',
  tool_use_id: createId(),
  tool_input: { command: 'make' },
});

it.each(['metadata', 'none'])(
  'a paused call at the level %s outlasts a stop and a crash, and can then be stopped',
  async (level) => {
    const { aep, hook, reported, restart } = await startTurn('--capture', level);
    expect(await aep.call(['pause', 's1'])).toMatchObject({ code: 0 });
    const held = hook('PreToolUse', bash());
    await reported(2);
    await restart('SIGTERM');
    await reported(3);
    await restart('SIGKILL');
    await reported(4);
    expect(await aep.call(['stop', 's1'])).toMatchObject({ code: 0 });
    expect(JSON.parse((await held).stdout)).toMatchObject({ continue: false });
  },
  180_000,
);

it('aep resume releases a held call at the level none, and then offers to reopen', async () => {
  const { aep, hook, reported } = await startTurn('--capture', 'none');
  await aep.call(['pause', 's1']);
  const held = hook('PreToolUse', bash());
  await reported(2);
  expect((await aep.call(['resume', 's1'])).stdout).toBe('Sent.\n');
  expect((await held).stdout).toBe('');
  await reported(3);
  expect((await aep.call(['resume', 's1'])).stdout).toContain('claude --resume s1');
}, 180_000);

it("a guardrail's request outlasts a crash, and isn't asked again after Continue", async () => {
  const { hook, connect, reported, restart } = await startTurn('--guardrail-failures', '2');
  for (const call of [bash(), bash()]) {
    await hook('PreToolUse', call);
    await hook('PostToolUseFailure', call);
  }
  await expect
    .poll(async () => (await (await connect()).call('GET /api/sessions')).sessions[0]?.phase, POLL)
    .toBeDefined();
  const held = hook('PreToolUse', bash());
  await reported(2);
  const [request] = (await (await connect()).call('GET /api/requests')).requests;
  await restart('SIGKILL');
  await reported(3);

  const { sessionId, event } = request!;
  const decision = { sessionId, event, body: { decision: { option: 'go-on' } } };
  await (
    await connect()
  ).call('POST /api/sessions/{sessionId}/requests/{event}/decision', decision);
  expect((await held).stdout).toBe('');
  expect((await hook('PreToolUse', bash())).stdout).toBe('');
  await reported(4);
}, 180_000);
