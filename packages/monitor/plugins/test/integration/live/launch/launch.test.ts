import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';

import { needs, replaceBuiltins } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { typePrompt } from '../../../../src/live/launch/first-prompt.js';
import { createMachine, createRepository, SLOW, write } from '../../../live/launch/machine.js';

const withoutPasteMarks = (input: string) => input.replaceAll(/\x1b\[20[01]~/g, '');

it(
  'neither a folder nor a prompt is interpreted on its way to the agent',
  SLOW,
  async ({ signal }) => {
    const machine = await createMachine();
    const folder = createRepository(join(machine.home, '#(touch pwned) $(touch pwned);'));
    const prompt = '--dangerously-skip-permissions;\nlogin #{pane_id} $(touch pwned) \\;';
    const { socket, startup } = await machine.start({ folder });
    expect(await typePrompt(socket, startup, { prompt, signal })).toBe(true);

    const agent = await machine.started();
    expect(agent).toMatchObject({ args: [], cwd: folder });
    await expect.poll(() => withoutPasteMarks(machine.input(agent)), SLOW).toBe(`${prompt} \r`);
    expect(existsSync(join(machine.home, 'pwned'))).toBe(false);
  },
);

it(
  'presses no key in a dialog, and types once a person has answered it',
  SLOW,
  async ({ signal }) => {
    const machine = await createMachine();
    write(join(machine.home, 'dialog'));
    const { socket, startup } = await machine.start();
    const agent = await machine.started();
    const impatient = { prompt: '1', signal: AbortSignal.timeout(3000) };
    expect([await typePrompt(socket, startup, impatient), machine.input(agent)]).toEqual([
      false,
      '',
    ]);

    const typing = typePrompt(socket, startup, { prompt: '1', signal });
    process.kill(agent.pid, 'SIGUSR2');
    expect(await typing).toBe(true);
    await expect.poll(() => withoutPasteMarks(machine.input(agent)), SLOW).toBe('1 \r');
  },
);

it("a reopened session is listed, even if its agent doesn't report it", SLOW, async () => {
  const machine = await createMachine();
  await machine.hook('old', 'SessionStart');
  await machine.hook('old', 'UserPromptSubmit', { prompt: 'Hi' });
  await machine.hook('old', 'SessionEnd');
  await machine.start({ session: 'old' });
  const { args, pid } = await machine.started();
  expect(args).toEqual(['--resume', 'old']);

  const sessionId = await machine.findId('old');
  const read = async () => (await machine.live.call(`GET /api/sessions/${sessionId}`)).body;
  await expect.poll(read, SLOW).toMatchObject({ session: { state: 'your-turn' } });
  process.kill(pid);
  await expect.poll(read, SLOW).toMatchObject({ session: { state: 'ended' } });
});

describe('interrupted sessions', SLOW, () => {
  async function startTwoSessions() {
    needs('sh');
    const machine = await createMachine();
    const agent = spawn('cat');
    onTestFinished(() => void agent.kill());
    for (const session of ['quit', 'open']) {
      await machine.hook(session, 'SessionStart', {}, agent.pid);
      await machine.hook(session, 'UserPromptSubmit', { prompt: 'Hi' }, agent.pid);
    }
    await machine.hook('quit', 'SessionEnd');
    const kill = () => Promise.all([once(agent, 'exit'), agent.kill()]);
    const list = async () => {
      const { body } = await machine.live.call<{ sessionIds: number[] }>('GET /api/interrupted');
      return body.sessionIds;
    };
    return { machine, kill, list };
  }

  it('offers a session whose agent died with the monitor, until it is dismissed', async () => {
    const { machine, kill, list } = await startTwoSessions();
    await machine.restart();
    expect(await list()).toEqual([]);
    await machine.restart(kill);
    const open = await machine.findId('open');
    await vi.waitFor(async () => expect(await list()).toEqual([open]), SLOW);
    await machine.restart();
    expect(await list()).toEqual([open]);
    await machine.live.call('DELETE /api/interrupted');
    expect(await list()).toEqual([]);
  });

  it('stops offering a session that was reopened, even once it has been quit again', async () => {
    const { machine, kill, list } = await startTwoSessions();
    await machine.restart(async () => {
      await kill();
      replaceBuiltins(os, { uptime: () => -1 });
    });
    await vi.waitFor(async () => expect(await list()).toHaveLength(2), SLOW);
    await machine.report(machine.shop, 'open');
    await expect.poll(list).toEqual([await machine.findId('quit')]);
  });

  it('also offers a session that reported its end during a shutdown', async () => {
    const { machine, kill, list } = await startTwoSessions();
    await machine.restart(async () => {
      await kill();
      replaceBuiltins(os, { uptime: () => -1 });
    });
    await vi.waitFor(async () => expect(await list()).toHaveLength(2), SLOW);
  });
});
