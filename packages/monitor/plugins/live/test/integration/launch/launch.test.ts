import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';

import { auditPlugin } from '@aepkit/plugin-core';
import { needs, replaceBuiltins } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { loadStartableAgents, startAgent } from '../../../src/launch/start-agent.js';
import { createMachine, createRepository, SLOW, write } from '../../launch/machine.js';

const ASKING = ['--permission-mode', 'default'];
const withoutPasteMarks = (input: string) => input.replaceAll(/\x1b\[20[01]~/g, '');

it('starts one agent for a double click, and ends in its session', SLOW, async () => {
  const machine = await createMachine({}, [auditPlugin]);
  const folder = createRepository(join(machine.home, '#(touch pwned) $(touch pwned);'));
  const continues = await machine.report(folder);
  for (const name of ['AEP_TOKEN', 'OTEL_EXPORTER_OTLP_HEADERS', 'PGPASSWORD', 'CLAUDECODE']) {
    vi.stubEnv(name, 'hunter2');
  }
  vi.stubEnv('ANTHROPIC_API_KEY', 'for-the-agent');
  const prompt = '--dangerously-skip-permissions;\nlogin #{pane_id} $(touch pwned) \\;';
  const request = { id: 'first-click', prompt, continues };
  const responses = await Promise.all([machine.start(request), machine.start(request)]);
  expect(responses.map(({ status }) => status)).toEqual([200, 200]);

  const agent = await machine.started();
  expect(agent).toMatchObject({
    args: ASKING,
    cwd: folder,
    env: { ANTHROPIC_API_KEY: 'for-the-agent' },
  });
  expect(Object.values(agent.env)).not.toContain('hunter2');
  await machine.hook('new', 'SessionStart', { cwd: folder }, agent.pid);
  const { sessionId } = await machine.reaches('first-click', 'started');
  expect(sessionId).toBe(await machine.findId('new'));
  expect(withoutPasteMarks(machine.input(agent))).toBe(`${prompt} \r`);
  expect([machine.starts().length, existsSync(join(machine.home, 'pwned'))]).toEqual([1, false]);

  const read = async (path: string) => (await machine.live.call(`GET /api/${path}`)).body;
  expect(await read(`sessions/${sessionId}`)).toHaveProperty(
    'session.continues.sessionId',
    continues,
  );
  expect(await read('audit')).toHaveProperty(
    'entries.0.text',
    'Started claude-code in ~/#(touch pwned) $(touch pwned);',
  );
});

it('presses no key in a dialog, and types once a person has answered it', SLOW, async () => {
  const machine = await createMachine();
  write(join(machine.home, 'dialog'));
  await machine.report();
  const { id } = (await machine.start({ prompt: '1' })).body;
  const waiting = await machine.reaches(id, 'waiting');
  expect(waiting.attachCommand).toMatch(/^tmux -S .* attach/);
  const agent = await machine.started();
  expect(machine.input(agent)).toBe('');

  process.kill(agent.pid, 'SIGUSR2');
  await vi.waitFor(() => expect(withoutPasteMarks(machine.input(agent))).toBe('1 \r'), SLOW);
});

it('drops a waiting prompt and its agent if starting is turned off', SLOW, async () => {
  const machine = await createMachine();
  write(join(machine.home, 'dialog'));
  await machine.report();
  const { id } = (await machine.start()).body;
  const agent = await machine.started();
  await machine.live.configure({ 'start-sessions': false });
  process.kill(agent.pid, 'SIGUSR2');
  expect(await machine.reaches(id, 'failed')).toMatchObject({ attachCommand: null });
  expect(machine.input(agent)).toBe('');
});

it('reports an agent that exits', SLOW, async () => {
  const machine = await createMachine();
  write(join(machine.home, 'broken'));
  await machine.report();
  const { message } = await machine.reaches((await machine.start()).body.id, 'failed');
  expect(message).toMatch(/^Claude Code exited/);
});

it('concurrent starts cannot pass the limit', SLOW, async () => {
  const machine = await createMachine();
  write(join(machine.home, 'bin/claude'), '#!/bin/sh\nexec cat\n');
  await machine.report();
  // An earlier collector has started these.
  const [agent] = await loadStartableAgents();
  const earlier = { folder: machine.shop, env: process.env, isRemote: true };
  for (let count = 0; count < 9; count++) await startAgent(machine.data, agent!, earlier);
  const responses = await Promise.all([machine.start(), machine.start()]);
  expect(responses.map(({ status }) => status).toSorted()).toEqual([200, 409]);
  expect((await machine.options()).obstacle?.code).toBe('too-many');
});

it('resumes a session once, in the folder where it began', SLOW, async () => {
  const machine = await createMachine();
  const planted = join(machine.shop, 'planted');
  write(join(planted, '.claude/settings.json'));
  await machine.hook('old', 'SessionStart');
  await machine.hook('old', 'UserPromptSubmit', { cwd: planted, prompt: 'Hi' });
  const sessionId = await machine.findId('old');
  expect((await machine.resume(sessionId)).body).toMatchObject({ error: 'running' });
  await machine.hook('old', 'SessionEnd', { cwd: planted });

  const responses = await Promise.all([machine.resume(sessionId), machine.resume(sessionId)]);
  const { id } = responses.find(({ status }) => status === 200)!.body;
  expect(await machine.reaches(id, 'started')).toMatchObject({ sessionId });
  expect(machine.starts()).toMatchObject([
    { args: ['--resume', 'old', ...ASKING], cwd: machine.shop },
  ]);

  // The stand-in reports neither its start nor its end.
  const read = async () => (await machine.live.call(`GET /api/sessions/${sessionId}`)).body;
  await expect.poll(read, SLOW).toMatchObject({ session: { state: 'your-turn' } });
  process.kill((await machine.started()).pid);
  await expect.poll(read, SLOW).toMatchObject({ session: { state: 'ended' } });
});

it('sends no prompt to a session that was reopened at the machine', SLOW, async () => {
  const machine = await createMachine();
  const sessionId = await machine.report(machine.shop, 'old');
  const [agent] = await loadStartableAgents();
  const local = { folder: machine.shop, session: 'old', env: process.env, isRemote: false };
  await startAgent(machine.data, agent!, local);
  const { body } = await machine.resume(sessionId, { prompt: 'Hi' });
  expect(body).toMatchObject({ error: 'running' });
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
    const list = async () => (await machine.options()).interrupted.toSorted();
    return { machine, kill, list };
  }

  it('offers a session whose agent died with the collector, until it is dismissed', async () => {
    const { machine, kill, list } = await startTwoSessions();
    await machine.restart();
    expect(await list()).toEqual([]);
    await machine.restart(kill);
    const open = await machine.findId('open');
    await vi.waitFor(async () => expect(await list()).toEqual([open]), SLOW);
    await machine.restart();
    expect(await list()).toEqual([open]);
    await machine.live.call('DELETE /api/launch-options/interrupted');
    expect(await list()).toEqual([]);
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
