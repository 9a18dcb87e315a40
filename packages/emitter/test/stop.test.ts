import { tick } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { describe, expect, it, vi } from 'vitest';

import type { Run } from '../src/index.js';
import { agent, target } from './command-target.js';
import { denialOf, faults } from './support.js';

const errorOf = (result: Promise<unknown>) => result.catch((error: unknown) => error);
const stopOf = ({ id }: Run) => ({ run: id, data: { scope: 'run' } });

type Turn = Awaited<ReturnType<typeof agent>> & { run: Run; controller: AbortController };
const cancelled = (by: string) => ({ type: 'run.cancelled', data: { by } });

describe.each<[string, (turn: Turn) => unknown, object]>([
  ['a stop', ({ send, run }) => send('cancel', stopOf(run)), cancelled('control')],
  [
    'a stop of the session',
    ({ send }) => send('cancel', { data: { scope: 'session' } }),
    cancelled('control'),
  ],
  ["the program's abort", ({ controller }) => controller.abort('bye'), cancelled('user')],
  [
    "the program's timeout",
    ({ controller }) => controller.abort(new DOMException('too slow', 'TimeoutError')),
    { type: 'run.failed', data: { error: { type: 'TimeoutError' } } },
  ],
  ['a failure', ({ run }) => run.fail(new Error('no')), { type: 'run.failed' }],
  ['an early finish', ({ run }) => run.finish(), { type: 'run.finished' }],
  ['the end of the session', ({ session }) => session.end(), cancelled('shutdown')],
  ['releasing the session', ({ session }) => session.release(), cancelled('shutdown')],
  ['closing the emitter', ({ emitter }) => emitter.close(), cancelled('shutdown')],
])('%s', (_, end, expected) => {
  async function start() {
    const program = await agent();
    const controller = new AbortController();
    return { ...program, controller, run: program.session.startRun({ signal: controller.signal }) };
  }

  it('closes the request, and gives the call and the turn one end each', async () => {
    const turn = await start();
    const execute = vi.fn();
    const waiting = errorOf(turn.run.tool('refund', {}, execute, { ask: true }));
    await tick();
    await end(turn);
    expect(turn.session.openRequests).toEqual([]);
    expect(await waiting).toBeDefined();
    expect(await errorOf(turn.run.tool('refund', {}, execute))).toBeDefined();
    turn.run.finish('Done');

    const events = (await turn.sent()).filter(({ type }) => /^(run|tool|attention|x)\./.test(type));
    expect(events.slice(3)).toMatchObject([
      { type: 'attention.resolved' },
      { type: 'tool.denied' },
      expected,
    ]);
    expect([execute.mock.calls, turn.issues, faults(await turn.sent())]).toEqual([[], [], []]);
  });

  it('reaches the questions and turns deep inside a tool, also in another emitter', async () => {
    const turn = await start();
    const other = await agent();
    const execute = vi.fn();
    const deep = () =>
      Promise.all([
        denialOf(turn.session.ask('Sure?')),
        denialOf(other.session.ask('Really?')),
        errorOf(other.session.run('Help', (run) => run.tool('A', {}, execute, { ask: true }))),
      ]);
    const result = turn.run.subagent('billing', 'Check', (subagent) =>
      subagent.tool('B', {}, deep),
    );
    await tick();
    expect(other.session.openRequests).toHaveLength(2);
    await end(turn);

    const dismissed = { outcome: 'dismissed' };
    expect(await result).toEqual([dismissed, dismissed, turn.run.signal.reason]);
    expect([execute.mock.calls, other.session.openRequests]).toEqual([[], []]);
  });

  it('wakes a call that a pause is holding, without running it', async () => {
    const turn = await start();
    const execute = vi.fn();
    await turn.send('pause');
    const held = errorOf(turn.run.tool('refund', {}, execute));
    await end(turn);
    expect([await held, execute.mock.calls]).toEqual([expect.anything(), []]);
  });
});

it('an Allow counts for nothing if a stop arrives right behind it', async () => {
  const { session, command, deliver } = await agent();
  const run = session.startRun();
  const asking = errorOf(run.startTool('refund', {}).ask());
  const answer = { subject: session.openRequests[0], data: { answer: { option: 'allow' } } };
  await deliver(
    command({ type: 'control.attention.respond', id: 'allow', ...answer }),
    command({ type: 'control.cancel', id: 'stop', ...stopOf(run) }),
  );
  expect(await asking).toMatchObject({ name: 'AbortError' });
});

it('a stop touches neither a turn beside it, nor one that starts while it winds down', async () => {
  const { session, send, answer, sent } = await agent();
  const [first, beside] = [session.startRun(), session.startRun()];
  const asking = beside.tool('refund', {}, () => 'refunded', { ask: true });
  await send('cancel', stopOf(first));
  const next = session.startRun();
  await answer({ option: 'allow' });

  expect(await asking).toBe('refunded');
  const signals = [first, beside, next, session].map(({ signal }) => signal.aborted);
  expect(signals).toEqual([true, false, false, false]);
  expect(await sent('progress.')).toMatchObject([{ run: first.id, data: { phase: 'cancelling' } }]);
});

it('a stop of a run that is emitted by hand touches no other turn', async () => {
  const { session, send, answer } = await agent();
  session.emit('run.started', { run: 'r1' });
  await send('cancel', { run: 'r1', data: { scope: 'run' } });
  const asking = session.run('Go', (run) => run.tool('A', {}, () => 1, { ask: true }));
  await answer({ option: 'allow' });
  expect(await asking).toBe(1);
  expect(await denialOf(session.ask({ prompt: 'Sure?', run: 'r1' }))).toEqual({
    outcome: 'dismissed',
  });
});

it('ending a run by hand withdraws its questions, now and later', async () => {
  const { session } = await agent();
  session.emit('run.started', { run: 'r1' });
  const before = denialOf(session.ask({ prompt: 'Sure?', run: 'r1' }));
  session.emit('run.finished', { run: 'r1' });
  const after = denialOf(session.ask({ prompt: 'And now?', run: 'r1' }));
  expect([await before, await after]).toEqual([{ outcome: 'dismissed' }, { outcome: 'dismissed' }]);
});

it('a pause goes on holding a turn when another is stopped', async () => {
  const { session, send } = await agent();
  const [first, second] = [session.startRun(), session.startRun()];
  const execute = vi.fn();
  await send('pause');
  const held = second.tool('A', {}, execute);
  await send('cancel', stopOf(first));
  expect(execute).not.toHaveBeenCalled();
  await send('resume');
  await held;
});

it("a turn that's aborted from the start never calls its function", async () => {
  const { session, sent } = await agent();
  const work = vi.fn();
  expect(await errorOf(session.run({ signal: AbortSignal.abort('bye') }, work))).toBe('bye');
  expect([work.mock.calls, (await sent()).at(-1)]).toMatchObject([[], cancelled('user')]);
  expect(() => session.startRun({ signal: {} as never })).toThrow('must be an AbortSignal');
});

it('a finished turn leaves its signal alone, and has no hold on code that outlives it', async () => {
  const { session, answer } = await agent();
  const later = withResolvers<undefined>();
  let decision: Promise<unknown> | undefined;
  const signal = await session.run('Go', (run) => {
    decision = later.promise.then(() => session.ask('Sure?'));
    return run.signal;
  });
  later.resolve(undefined);
  await answer({ option: 'allow' });
  expect([signal.aborted, await decision]).toMatchObject([false, { option: 'allow' }]);
});

it('a turn that a command starts is no part of the turn that opened the connection', async () => {
  let started: Run | undefined;
  const { session, deliver, command } = await target(() => ({
    type: 'accepted',
    execute: (commanded) => void (started = commanded.startRun()),
  }));
  const run = session.startRun();
  await run.enter(() => deliver(command()));
  run.cancel();
  expect(started?.signal.aborted).toBe(false);
});

it('an abort listener can end the session while the emitter closes', async () => {
  const { emitter, session, events } = await agent();
  const run = session.startRun();
  run.signal.addEventListener('abort', () => session.end());
  await emitter.close();
  expect(events().map(({ type }) => type)).toEqual([
    'run.started',
    'run.cancelled',
    'session.ended',
  ]);
});

it('the developer is warned when nobody can be asked, since a framework tells only its model', async () => {
  const { session, issues } = await agent({ accepts: [] });
  await errorOf(session.startRun().tool('refund', {}, () => 1, { ask: true }));
  expect(String(issues[0]?.error)).toMatch(/a call was denied.*Give it accepts/);
});

it('sessions with the same prefix are different sessions', async () => {
  const { emitter } = await agent();
  const first = await emitter.session({ prefix: 'chat-1' });
  first.end();
  const second = await emitter.session({ prefix: 'chat-1/' });
  expect([second.ended, second.name]).toEqual([false, expect.stringMatching(/^chat-1\/\w{26}$/)]);
  for (const prefix of ['', 'x'.repeat(500), 7.5]) {
    await expect(emitter.session({ prefix })).rejects.toMatchObject({ code: 'invalid-identifier' });
  }
});
