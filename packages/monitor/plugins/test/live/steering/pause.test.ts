import { expect, it } from 'vitest';

import { HALF_HOUR_MS, startStage, STOP_MARGIN_MS } from './stage.js';

const GO = { verdict: 'go' };
const END_TURN = { verdict: 'stop', output: { continue: false } };

it('a pause holds every call of a turn until one resume', async () => {
  const { session, world } = await startStage();
  expect(await session.pause({ id: 'pause-1' })).toBe('accepted');
  expect([session.isArmed(), session.isArmed('PostToolBatch')]).toEqual([true, false]);
  expect((await session.arrive({ at: 'PostToolBatch' })).response).toEqual(GO);

  const calls = [await session.arrive(), await session.arrive()];
  expect(calls.map(({ response }) => response)).toEqual([undefined, undefined]);
  expect(await session.resume({ id: 'resume-1', run: undefined })).toBe('accepted');
  expect(calls.map(({ response }) => response)).toEqual([GO, GO]);
  expect([session.isArmed(), world.isArmed]).toEqual([false, false]);
  expect(session.events().filter(({ type }) => type === 'progress.status')).toMatchObject([
    { cause: 'pause-1', data: { phase: 'pausing' } },
    { cause: 'pause-1', data: { phase: 'paused' } },
    { cause: 'resume-1', data: { phase: 'working' } },
  ]);
  expect(session.request()).toBeUndefined();
});

it('resuming one session leaves another one paused', async () => {
  const { session, open, world } = await startStage();
  const others = [open(), open('qwen-code', session.name.session)];
  for (const each of [session, ...others]) await each.pause();
  await session.resume();
  expect([...others.map((each) => each.isArmed()), world.isArmed]).toEqual([true, true, true]);
});

it('a plugin gets the ticket with which it waits, and a hook gets no message', async () => {
  const { session, open, plugins } = await startStage('opencode');
  const withHooks = open();
  plugins.listening.add(withHooks.name.session);
  await withHooks.pause();
  await session.pause();
  expect(plugins.sent).toMatchObject([
    { type: 'gate', ticket: `opencode//${session.name.session}` },
  ]);
  expect((await session.arrive()).response).toBeUndefined();
});

it('a pause stops the turn before its first hook times out, whatever follows', async () => {
  const { session, clock } = await startStage();
  await session.pause();
  const first = await session.arrive();
  await clock.advance(HALF_HOUR_MS - STOP_MARGIN_MS - 1);
  await session.pause();
  expect(session.phases().at(-1)).toBe('paused');
  const second = await session.arrive();
  expect(first.response).toBeUndefined();
  await clock.advance(1);
  expect([first.response, second.response]).toMatchObject([END_TURN, END_TURN]);
  expect(session.phases().at(-1)).toBe('cancelling');
});

it('a pause that runs out denies the call of an agent that cannot be stopped', async () => {
  const { session, clock } = await startStage('qwen-code');
  await session.pause();
  const call = await session.arrive();
  await clock.advance(HALF_HOUR_MS);
  expect(call.response).toMatchObject({
    verdict: 'stop',
    output: { hookSpecificOutput: { permissionDecision: 'deny' } },
  });
  expect(session.phases().at(-1)).toBe('working');
  expect(session.types()).not.toContain('run.cancelled');
});

it.for(['resume', 'stop'] as const)('a %s cancels the timeout of a pause', async (command) => {
  const { session, clock, findTerminal } = await startStage();
  await session.pause();
  await session.arrive();
  await session[command]();
  findTerminal.mockClear();
  await clock.advance(HALF_HOUR_MS);
  expect(findTerminal).not.toHaveBeenCalled();
});

it('a resume wins if it arrives while the pause is running out', async () => {
  const { session, clock, delayTerminalSearch } = await startStage();
  await session.pause();
  const call = await session.arrive();
  const endSearch = delayTerminalSearch();
  await clock.advance(HALF_HOUR_MS);
  await session.resume();
  await endSearch();
  expect([call.response, session.isArmed()]).toEqual([GO, false]);
});

it('a pause ends when the agent has ended its last waiting hook', async () => {
  const { session } = await startStage();
  await session.pause();
  const [first, second] = [await session.arrive(), await session.arrive()];
  await first.abort();
  expect([first.response, session.isArmed()]).toEqual([GO, true]);
  await second.abort();
  expect([session.isArmed(), session.phases().at(-1)]).toEqual([false, 'working']);
});

it('a stop stays in force if the agent ends its waiting hook', async () => {
  const { session, plugins } = await startStage('opencode');
  await session.pause();
  const call = await session.arrive();
  plugins.send = () => new Promise(() => undefined);
  await session.stop();
  await call.abort();
  expect(session.isArmed()).toBe(true);
});

it.for([
  ['run.finished', 'go'],
  ['run.failed', 'go'],
  ['run.cancelled', 'stop'],
] as const)('after %s, a paused call gets the verdict %s', async ([type, verdict]) => {
  const { session } = await startStage();
  await session.pause();
  const call = await session.arrive();
  await session.endTurn(type);
  expect([call.response?.verdict, session.isArmed()]).toEqual([verdict, false]);
});

it('an unattended agent continues, and can be paused again only in a new process', async () => {
  const { session, open, live } = await startStage();
  live.set(session.name, { process: 'script' });
  await session.pause();
  expect((await session.arrive({ waitMs: 0 })).response).toEqual(GO);
  expect([session.isArmed(), await session.pause()]).toEqual([false, 'unsupported']);
  expect(await open().pause()).toBe('accepted');

  live.set(session.name, { process: 'terminal' });
  expect(await session.pause()).toBe('accepted');
  expect((await session.arrive({ waitMs: STOP_MARGIN_MS + 1 })).response).toBeUndefined();
});

it('a paused agent cannot free itself with a call that refuses to wait', async () => {
  const { session } = await startStage();
  await session.pause();
  const held = await session.arrive();
  expect((await session.arrive({ waitMs: 0 })).response).toMatchObject({ verdict: 'stop' });
  expect([held.response, session.isArmed()]).toEqual([undefined, true]);
});

it('at most 64 calls of a turn wait, and further ones are denied', async () => {
  const { session } = await startStage();
  await session.pause();
  const calls = await Promise.all(Array.from({ length: 65 }, () => session.arrive()));
  expect(calls.map(({ response }) => response?.verdict)).toEqual([...Array(64), 'stop']);
});

it('at most 256 turns are paused, and the oldest one continues', async () => {
  const { session, open } = await startStage();
  await session.pause();
  const call = await session.arrive();
  await Promise.all(Array.from({ length: 255 }, () => open().pause()));
  expect(call.response).toBeUndefined();
  await open().pause();
  expect(call.response).toEqual(GO);
});

it('a monitor that stops ends its waits, leaves the pause stored, and pauses no more', async () => {
  const { session, live, world } = await startStage();
  await session.pause();
  const call = await session.arrive();
  await live.close();
  expect([call.response, session.phases().at(-1)]).toEqual([GO, 'paused']);
  await session.pause();
  expect([session.isArmed(), world.isArmed]).toEqual([false, false]);
});

it("the agent's terminal is told why it waits, but only while it does", async () => {
  const { session, plugins } = await startStage('opencode');
  await session.ask({ prompt: 'It costs $5.' });
  expect(session.describe()).toBeUndefined();
  await session.arrive();
  const text = 'Paused by aepkit: It costs $5. Run: aep inbox';
  expect([session.describe(), plugins.sent.at(-1)]).toMatchObject([text, { type: 'notice', text }]);
  await session.resume();
  expect(session.describe()).toBeUndefined();
});
