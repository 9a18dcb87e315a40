import type { EventOverrides } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { accept, reject, startWorld } from '../../control/scripted-agent.js';

const { aep, connectAgent } = await startWorld();

const WAIT = ['--wait', '60', '--json'];
const phase = (name: string, cause?: string): EventOverrides => ({
  type: 'progress.status',
  cause,
  data: { phase: name },
});

const UUID_END = '-7b4d-4e8a-9c55-0d1e2f3a4b5c';

/** Returns the Event for which `--wait --json` has waited. */
const awaited = ({ stdout }: { stdout: string }): unknown =>
  JSON.parse(stdout.trim().split('\n')[1] ?? 'null');

describe.each([
  ['stop', 'control.cancel'],
  ['pause', 'control.pause'],
  ['resume', 'control.resume'],
])('aep %s', (name, type) => {
  it(`aep ${name} sends one ${type} to the session that a short id names, and to no other`, async () => {
    const agent = await connectAgent(undefined, { session: `${name}-3f2a9c1e${UUID_END}` });
    const other = await connectAgent(undefined, { session: `${name}-3f2b9c1e${UUID_END}` });
    const { code, stdout } = await aep.run([name, `${name}-3f2a`]);
    expect(agent.commands).toMatchObject([{ type, session: agent.session }]);
    expect([code, stdout, other.commands]).toEqual([0, 'Sent.\n', []]);
  });

  it(`aep ${name} doesn't guess between two sessions with the same short id`, async () => {
    const one = await connectAgent(undefined, { session: `twin-${name}-3f2a0001${UUID_END}` });
    const two = await connectAgent(undefined, { session: `twin-${name}-3f2a0002${UUID_END}` });
    const { code } = await aep.run([name, `twin-${name}-3f2a`]);
    expect([code, one.commands, two.commands]).toEqual([2, [], []]);
  });

  it(`aep ${name} exits with 3 if the agent rejects it, without a retry or a wait`, async () => {
    const agent = await connectAgent((command) => [reject(command, 'busy')]);
    expect(await aep.run([name, agent.session, '--wait', '60'])).toEqual({
      code: 3,
      stdout: '',
      stderr: expect.stringContaining("it's busy"),
    });
    expect(agent.commands).toHaveLength(1);
  });
});

it('a whole name never steers a longer session', async () => {
  const agent = await connectAgent(undefined, { session: 'chat-10' });
  expect([(await aep.run(['pause', 'chat-1'])).code, agent.commands]).toEqual([3, []]);
});

it('aep stop without a session stops nothing, and points to aep monitor stop', async () => {
  const agent = await connectAgent();
  expect(await aep.run(['stop'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('aep monitor stop'),
  });
  expect(agent.commands).toEqual([]);
});

it('aep stop cancels the session, or with --run only that turn, and passes the reason on', async () => {
  const agent = await connectAgent();
  await aep.run(['stop', agent.session]);
  await aep.run(['stop', agent.session, '--run', 'r1', '--reason', 'Enough']);
  expect(agent.commands.map(({ run, data }) => ({ run, data }))).toEqual([
    { run: undefined, data: { scope: 'session' } },
    { run: 'r1', data: { scope: 'run', reason: 'Enough' } },
  ]);
});

it.each([
  ['the end of the session', 'bot', [], 'session.ended'],
  ['the end of the turn, with --run', 'bot', ['--run', 'r1'], 'run.cancelled'],
  ['the end of the turn of a coding agent', 'codex', [], 'run.cancelled'],
])('aep stop --wait waits for %s', async (_what, name, flags, type) => {
  const agent = await connectAgent(
    (command) => [
      accept(command),
      { type: 'run.cancelled', run: 'r0', subject: 'unrelated' },
      phase('cancelling', command.id),
      { type: 'run.cancelled', run: 'r1', subject: 'ours', cause: command.id },
      { type: 'session.ended', subject: 'ours' },
    ],
    { agent: name },
  );
  expect(awaited(await aep.run(['stop', agent.session, ...flags, ...WAIT]))).toMatchObject({
    type,
    subject: 'ours',
  });
});

it('aep pause --wait waits until its own command has paused the agent', async () => {
  const agent = await connectAgent((command) => [
    accept(command),
    phase('pausing', command.id),
    phase('unrelated'),
    phase('paused', command.id),
  ]);
  expect(awaited(await aep.run(['pause', agent.session, ...WAIT]))).toMatchObject({
    data: { phase: 'paused' },
  });
});

it('aep resume --wait ignores Events that its command has not caused', async () => {
  const agent = await connectAgent((command) => [
    accept(command),
    phase('unrelated'),
    phase('working', command.id),
  ]);
  expect(awaited(await aep.run(['resume', agent.session, ...WAIT]))).toMatchObject({
    data: { phase: 'working' },
  });
});

it('--wait exits with 4 if the agent accepts a command and nothing follows', async () => {
  const agent = await connectAgent();
  const { code, stderr } = await aep.run(['pause', agent.session, '--wait', '1']);
  expect([code, stderr]).toEqual([
    4,
    `aep: not confirmed within 1s. To keep waiting, add --id ${agent.commands[0]?.id}\n`,
  ]);
});

describe('aep resume with a coding agent', () => {
  const connectCodex = () => connectAgent(undefined, { agent: 'codex' });

  it('aep resume prints how to reopen a session that is not paused, and sends nothing', async () => {
    const agent = await connectCodex();
    const { code, stdout } = await aep.run(['resume', agent.session]);
    expect([code, stdout, agent.commands]).toEqual([
      0,
      expect.stringContaining(`codex resume ${agent.session}`),
      [],
    ]);
  });

  it.each(['pausing', 'paused'])(
    'aep resume unpauses a session that is %s, but not with --print',
    async (name) => {
      const agent = await connectCodex();
      await agent.emit({ ...phase(name), run: 'r1' });
      expect((await aep.run(['resume', agent.session, '--print'])).stdout).toContain(
        'codex resume',
      );
      expect(agent.commands).toEqual([]);
      await aep.run(['resume', agent.session]);
      expect(agent.commands).toMatchObject([{ type: 'control.resume' }]);
    },
  );

  it('aep resume does not undo a stop', async () => {
    const agent = await connectCodex();
    await agent.emit({ ...phase('cancelling'), run: 'r1' });
    await aep.run(['resume', agent.session]);
    expect(agent.commands).toEqual([]);
  });

  it('aep resume --json always unpauses, so a script never ends up in tmux', async () => {
    const agent = await connectCodex();
    await aep.run(['resume', agent.session, '--json']);
    expect(agent.commands).toMatchObject([{ type: 'control.resume' }]);
  });
});
