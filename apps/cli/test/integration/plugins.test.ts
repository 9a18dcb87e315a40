import { copyFile, readFile, rename, writeFile } from 'node:fs/promises';

import { launch, type Launched, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

needs('signals');

vi.setConfig({ testTimeout: 90_000, hookTimeout: 90_000 });
const PATIENT = { timeout: 60_000 };

const home = await tempDir();
const aep = aepIn(home.path);
let monitor: Awaited<ReturnType<typeof startMonitor>>;

function run(program: string, env: Record<string, string> = {}): Launched {
  return launch(process.execPath, {
    args: ['--input-type=module', '-e', program],
    cwd: import.meta.dirname,
    env: cleanEnv(home.path, env),
  });
}

/**
 * Runs a program that has loaded the installed plugin as OpenCode does, and has started a turn. It
 * prints answers and then ends.
 */
function agent(session: string, program: string, env?: Record<string, string>): Launched {
  return run(
    `
    import plugin from ${JSON.stringify(home.file('plugin.mjs'))};
    const post = (request) => process.stdout.write(JSON.stringify(request), () => process.exit());
    const hooks = await plugin.server({ directory: '/shop', client: { _client: { post } } });
    const sessionID = '${session}';
    const event = (type, data) => hooks.event({ event: { type, properties: { sessionID, ...data } } });
    await hooks['chat.message']({}, { message: { id: 'm', sessionID }, parts: [{ text: 'one\\u2028line' }] });
    ${program}`,
    env,
  );
}

async function eventsOf(
  session: string,
): Promise<{ readonly id: string; readonly type: string }[]> {
  const text = await (await fetch(`${monitor.url}/api/export`)).text();
  return text
    .split('\n')
    .filter((line) => line.includes(`"session":"${session}"`))
    .map((line) => JSON.parse(line) as never);
}

const typesOf = async (session: string): Promise<string[]> =>
  (await eventsOf(session)).map(({ type }) => type);
const WHOLE = ['session.started', 'run.started', 'run.cancelled', 'session.ended'];
const SILENT = { code: 0, stdout: '', stderr: '' };

beforeAll(async () => {
  await aep.run(['agents', 'connect', 'opencode']);
  await copyFile(home.file('.config/opencode/plugin/aepkit.js'), home.file('plugin.mjs'));
  monitor = await startMonitor(aep);
});

afterAll(async () => {
  await monitor.process.stop();
  await home.remove();
});

it('an agent with a plugin exits while the monitor is frozen, and its calls arrive later, in order and once', async () => {
  monitor.process.child.kill('SIGSTOP');
  // An agent that waited for the monitor would outlast this test.
  const exit = await agent('frozen', 'await hooks.dispose();', { AEP_HOOK_TIMEOUT_MS: '60000' })
    .exit;
  monitor.process.child.kill('SIGCONT');
  expect(exit).toMatchObject(SILENT);
  await expect.poll(() => typesOf('frozen'), PATIENT).toEqual(WHOLE);
});

it('a plugin gets the answer to a permission prompt, and its other calls pass meanwhile', async () => {
  const program = `
    await hooks['tool.execute.before']({ sessionID, callID: 'c', tool: 'bash' }, { args: { command: 'ls' } });
    await event('permission.asked', { id: 'p', permission: 'bash', metadata: { command: 'ls' }, tool: { callID: 'c' } });
    await event('session.compacted');
    process.stdin.resume();`;
  const asking = agent('asking', program, { AEP_HOOK_TIMEOUT_MS: '60000' });
  await expect
    .poll(() => typesOf('asking'), PATIENT)
    .toEqual([
      'session.started',
      'run.started',
      'tool.requested',
      'attention.requested',
      'session.compacted',
    ]);
  const request = (await eventsOf('asking'))[3]?.id ?? '';
  expect(
    await aep.run(['inbox', 'answer', request, '--option', 'allow'], {
      env: { AEP_URL: monitor.url },
    }),
  ).toMatchObject({ code: 0 });
  expect(JSON.parse((await asking.exit).stdout)).toEqual({
    url: '/permission/p/reply',
    body: { reply: 'once' },
  });
});

it('an agent notices neither a broken hook command, nor a missing Node, nor a call that is not JSON', async () => {
  const hookFolder = home.file('.local/share/aepkit/hook');
  const script = await readFile(`${hookFolder}/aep.mjs`);
  onTestFinished(() => writeFile(`${hookFolder}/aep.mjs`, script));
  const program = `await hooks['tool.execute.before']({ sessionID, callID: 'c', tool: 't' }, { args: 1n }); await hooks.event(); await hooks.dispose();`;
  await writeFile(`${hookFolder}/aep.mjs`, 'broken(');
  expect(await agent('broken', program).exit).toMatchObject(SILENT);
  await rename(`${hookFolder}/node`, home.file('node.away'));
  onTestFinished(() => rename(home.file('node.away'), `${hookFolder}/node`));
  expect(await agent('broken', program, { PATH: home.path }).exit).toMatchObject(SILENT);
});
