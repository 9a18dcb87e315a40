import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { expect, it, onTestFinished, vi } from 'vitest';

import { noticesPlugin } from '../../../../src/core/index.js';
import {
  listPrivateTerminals,
  readPrivateTerminal,
} from '../../../../src/live/terminal/private-terminal.js';
import { createMachine, SLOW, write } from '../../../live/launch/machine.js';

/** Starts a session by hand. `shown` is the session that its process says it's running. */
async function startByHand(shown: string, script = 'exec cat') {
  const machine = await createMachine({}, [noticesPlugin]);
  const agent = spawn('sh', ['-c', script]);
  onTestFinished(() => void agent.kill('SIGKILL'));
  await new Promise((resolve) =>
    agent.stdin.write('ready', () => agent.stdout.once('data', resolve)),
  );
  const status = { sessionId: shown, status: 'idle', statusUpdatedAt: Date.now() };
  write(join(machine.home, `.claude/sessions/${agent.pid}.json`), JSON.stringify(status));
  await machine.hook('old', 'SessionStart', {}, agent.pid);
  await machine.hook('old', 'UserPromptSubmit', { prompt: 'Hi' }, agent.pid);
  const sessionId = await machine.findId('old');
  const read = async (path = '') =>
    (await machine.live.call(`GET /api/sessions/${sessionId}${path}`)).body;

  /** Returns a function with which the successor begins its turn. */
  async function handOff() {
    const { socket } = await machine.start({ continues: sessionId });
    const { pid } = await machine.started();
    await machine.hook('new', 'SessionStart', {}, pid);
    await vi.waitUntil(async () => (await readPrivateTerminal(socket))?.session, SLOW);
    return () => machine.hook('new', 'UserPromptSubmit', { prompt: 'Hi' }, pid);
  }
  return { machine, agent, read, handOff, route: `POST /api/sessions/${sessionId}/end` as const };
}

it('ends an agent that ignores SIGTERM', SLOW, async () => {
  const { machine, agent, read, route } = await startByHand('old', 'trap "" TERM; exec cat');
  expect(await read('/actions')).toMatchObject({ canEnd: true });
  expect((await machine.live.call(route)).status).toBe(200);
  expect(await read()).toMatchObject({ session: { state: 'ended' } });
  await expect.poll(() => agent.signalCode).toBe('SIGKILL');
  expect((await machine.live.call(route)).status).toBe(200);
});

it('never signals a process that only a hook call has named', SLOW, async () => {
  const { machine, agent, read, route } = await startByHand('another');
  expect(await read('/actions')).toMatchObject({ canEnd: false });
  expect((await machine.live.call(route)).body).toMatchObject({ error: 'cannot-end' });
  expect(agent.signalCode).toBeNull();
});

it("promises no end if the successor can't report that it has started", SLOW, async () => {
  const { read } = await startByHand('old');
  expect(await read('/actions?agent=claude-code')).toMatchObject({ canEnd: true });
  expect(await read('/actions?agent=codex')).toMatchObject({ canEnd: false });
});

it('a token cannot end a session', SLOW, async () => {
  const { machine, route } = await startByHand('old');
  const { body } = await machine.live.call(route, { as: { scopes: ['observe', 'control'] } });
  expect(body).toMatchObject({ error: 'not-owner' });
});

it('a handoff ends the old agent, but only once the new one works', SLOW, async () => {
  const { machine, agent, read, handOff } = await startByHand('old');
  const beginTurn = await handOff();
  await expect
    .poll(() => read(), SLOW)
    .toHaveProperty('session.continuedIn.sessionId', await machine.findId('new'));
  expect(agent.signalCode).toBeNull();
  await beginTurn();
  await expect.poll(() => agent.signalCode, SLOW).toBe('SIGTERM');
  expect(await listPrivateTerminals(machine.data)).toHaveLength(1);
});

it('a shutdown waits for a handoff that is ending the old agent', SLOW, async () => {
  const program = `process.stdin.pipe(process.stdout);
    process.on("SIGTERM", () => console.log(setTimeout(process.exit, 500)));`;
  const lingering = `exec '${process.execPath}' -e '${program}'`;
  const { machine, agent, handOff } = await startByHand('old', lingering);
  const beginTurn = await handOff();
  const signalled = once(agent.stdout, 'data');
  await beginTurn();
  await signalled;

  await machine.restart(() => expect(agent.exitCode).toBe(0));
});

it("a handoff warns if it can't end the old agent", SLOW, async () => {
  const { machine, handOff } = await startByHand('another');
  const beginTurn = await handOff();
  await beginTurn();
  await vi.waitFor(async () => {
    const { body } = await machine.live.call('GET /api/notices');
    expect(JSON.stringify(body)).toMatch(/couldn't end session 1.*overwrite/);
  }, SLOW);
});
