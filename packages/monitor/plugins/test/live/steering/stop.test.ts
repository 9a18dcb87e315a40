import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import { buildWire, tick } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { Channels } from '../../../src/live/steering/channels.js';
import { startStage } from './stage.js';

const GO = { verdict: 'go' };
const END_TURN = { verdict: 'stop', output: { continue: false } };

it('a session accepts the commands that its agent supports', async () => {
  const { accepts } = await startStage();
  const pausing = ['control.pause', 'control.resume', 'control.attention.respond'];
  expect(accepts('claude-code')).toEqual(['control.cancel', ...pausing]);
  expect(accepts('qwen-code')).toEqual(pausing);
  expect(accepts('kimi-code')).toEqual(['control.cancel']);
  expect(accepts('unknown')).toEqual([]);
});

it('a stop ends the turn at any of its pause points, and leaves other sessions alone', async () => {
  const { session, open, world } = await startStage();
  const other = open();
  expect([session.isArmed(), world.isArmed]).toEqual([false, false]);
  expect(await session.stop({ id: 'stop-1' })).toBe('accepted');

  expect(session.events().slice(-2)).toMatchObject([
    { type: 'control.accepted', cause: 'stop-1' },
    { type: 'progress.status', cause: 'stop-1', data: { phase: 'cancelling' } },
  ]);
  expect(world.isArmed).toBe(true);
  for (const at of ['PreToolUse', 'PostToolBatch']) {
    expect(session.isArmed(at)).toBe(true);
    expect((await session.arrive({ at })).response).toMatchObject(END_TURN);
  }
  for (const at of ['Stop', 'toString', '']) {
    expect(session.isArmed(at)).toBe(false);
    expect((await session.arrive({ at })).response).toEqual(GO);
  }
  expect(other.isArmed()).toBe(false);
  expect((await other.arrive()).response).toEqual(GO);
});

it.for([
  [{ run: 'earlier', data: { scope: 'run' } }, 'invalid'],
  [{ run: undefined, data: { scope: 'run' } }, 'invalid'],
  [{ data: { scope: 'tool' } }, 'invalid'],
  [{ data: undefined }, 'invalid'],
  [{ run: undefined, data: { scope: 'session' } }, 'accepted'],
] as const)('a stop with %j is %s', async ([members, outcome]) => {
  const { session } = await startStage();
  expect(await session.stop(members)).toBe(outcome);
  expect(session.isArmed()).toBe(outcome === 'accepted');
});

it.for(['stop', 'pause', 'resume'] as const)(
  'a late %s is refused between turns, and never reaches the next turn',
  async (command) => {
    const { session } = await startStage();
    const { run } = session;
    await session.endTurn();
    expect(await session[command]()).toBe('refused');
    session.startTurn();
    expect(await session[command]({ run })).toBe('invalid');
    expect([session.isArmed(), session.phases()]).toEqual([false, []]);
  },
);

it('a stop takes effect only once its ack is stored', async () => {
  const { session } = await startStage();
  await session.decide('control.cancel', { data: { scope: 'run' } }).verdict;
  expect(session.isArmed()).toBe(false);
});

it('a session that nothing can stop or pause rejects both', async () => {
  const { session, plugins, world } = await startStage('opencode');
  plugins.listening.clear();
  expect([await session.stop(), await session.pause()]).toEqual(['unsupported', 'unsupported']);
  expect([world.isArmed, plugins.sent]).toEqual([false, []]);
});

it.for(['resume', 'pause'] as const)('a %s does not undo a stop', async (command) => {
  const { session } = await startStage();
  await session.stop({ id: 'stop-1' });
  await session[command]();
  expect(session.events().findLast(({ type }) => type === 'progress.status')).toMatchObject({
    cause: 'stop-1',
    data: { phase: 'cancelling' },
  });
  expect((await session.arrive()).response).toMatchObject(END_TURN);
});

it('a stop ends with its own turn, and not with a late end of an earlier one', async () => {
  const { session, world } = await startStage();
  await session.stop();
  await session.endTurn('run.finished', 'earlier');
  expect(session.isArmed()).toBe(true);

  await session.endTurn();
  session.startTurn();
  expect([session.isArmed(), world.isArmed]).toEqual([false, false]);
  expect(session.phases()).toEqual(['cancelling']);
});

it('a command for a new turn replaces the state of one whose end was missed', async () => {
  const { session, world } = await startStage();
  await session.pause();
  const old = await session.arrive();
  session.hook('Stop');
  session.startTurn();
  await session.stop();
  expect(old.response).toEqual(GO);
  expect([session.isArmed(), world.isArmed]).toEqual([true, true]);
  expect(session.phases()).toEqual(['pausing', 'paused', 'cancelling']);
});

it('a stop is repeated while the turn goes on, and starts over only after that', async () => {
  const { session, plugins, clock } = await startStage('opencode');
  const sent = () => plugins.sent.map(({ type }) => type);
  await session.stop();
  expect(sent()).toEqual(['gate', 'stop']);
  await clock.advance(CONFIRM_WITHIN_MS);
  await session.stop();
  expect(sent()).toEqual(['gate', 'stop', 'stop']);
  await clock.advance(CONFIRM_WITHIN_MS);
  await session.stop();
  expect(sent().slice(3)).toEqual(['gate', 'stop']);
});

it('each mechanism gets its turn, even after a failure, until the agent has stopped', async () => {
  const { session, clock } = await startStage();
  const attempts = [
    vi.fn(() => Promise.reject(new Error('gone'))),
    vi.fn(() => session.endTurn()),
    vi.fn(() => Promise.resolve()),
  ];
  using _ = vi.spyOn(Channels.prototype, 'findStop').mockResolvedValue({ when: 'now', attempts });
  await session.stop();
  await clock.advance(2000);
  await attempts[1]?.mock.results[0]?.value;
  await clock.advance(60_000);
  expect(attempts.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 0]);
});

/** Stops a turn that then ends, while a subagent keeps the agent busy. */
async function stopBesideSubagent() {
  const stage = await startStage();
  const { session, live } = stage;
  const agent = { state: 'busy' as 'busy' | 'idle', since: 0 };
  const owner = live.set(session.name, { observe: () => agent });
  await session.stop();
  await session.endTurn();
  const startTurn = async (trigger: string) => {
    session.startTurn();
    const started = { ...session.name, type: 'run.started', run: session.run, data: { trigger } };
    owner.onEvents([buildWire(started)]);
    await tick();
  };
  return { ...stage, agent, startTurn };
}

it('a stop outlasts its turn until the agent is idle', async () => {
  const { session, agent, clock } = await stopBesideSubagent();
  await clock.advance(60_000);
  expect((await session.arrive()).response).toMatchObject(END_TURN);
  agent.state = 'idle';
  await clock.advance(1000);
  expect(session.isArmed()).toBe(false);
});

it('a stop outlasts its turn for ten minutes at most', async () => {
  const { session, clock } = await stopBesideSubagent();
  await clock.advance(601_000);
  expect(session.isArmed()).toBe(false);
});

it.for([
  ['agent', true],
  ['user', false],
] as const)('a stop carries over to a turn that the %s starts: %s', async ([trigger, isArmed]) => {
  const { session, startTurn } = await stopBesideSubagent();
  await startTurn(trigger);
  expect(session.isArmed()).toBe(isArmed);
  expect(session.phases()).toEqual(isArmed ? ['cancelling', 'cancelling'] : ['cancelling']);
});

it('an interrupt is dropped if the turn ends while it is on its way', async () => {
  const { session, plugins } = await startStage('opencode');
  const arming = Promise.withResolvers<boolean>();
  vi.spyOn(plugins, 'send').mockReturnValueOnce(arming.promise);
  await session.stop();
  await session.endTurn();
  arming.resolve(true);
  await tick();
  expect(plugins.sent).toEqual([]);
});

it('a paused call is denied even if the interrupt fails', async () => {
  const { session, plugins, messages } = await startStage('opencode');
  await session.pause();
  const call = await session.arrive();
  vi.spyOn(plugins, 'send').mockResolvedValueOnce(true).mockRejectedValueOnce(new Error('gone'));
  await session.stop();
  expect(call.response).toMatchObject({ verdict: 'stop' });
  expect(messages).toMatchObject([['cannot interrupt an agent', {}]]);
});

it('a paused call is denied if its turn finishes before the interrupt is through', async () => {
  const { session, plugins } = await startStage('opencode');
  await session.pause();
  const call = await session.arrive();
  vi.spyOn(plugins, 'send').mockReturnValueOnce(new Promise(() => undefined));
  await session.stop();
  await session.endTurn();
  expect(call.response).toMatchObject({ verdict: 'stop' });
});

it('an agent gets no interrupt if the output of a paused hook ends its turn', async () => {
  const { session } = await startStage();
  const interrupt = vi.fn(() => Promise.resolve());
  using _ = vi
    .spyOn(Channels.prototype, 'findStop')
    .mockResolvedValue({ when: 'now', attempts: [interrupt] });
  await session.pause();
  const call = await session.arrive();
  await session.stop();
  expect(call.response).toMatchObject(END_TURN);
  expect(interrupt).not.toHaveBeenCalled();
});

it('a turn that a hook has ended counts as cancelled if nothing else reports it', async () => {
  const { session, clock } = await startStage();
  await clock.advance(1000);
  await session.stop({ id: 'stop-1' });
  await session.arrive();
  await clock.advance(1499);
  expect(session.types()).not.toContain('run.cancelled');
  await clock.advance(1);
  expect(session.events().at(-1)).toMatchObject({ type: 'run.cancelled', cause: 'stop-1' });
});

type Change = (stage: Awaited<ReturnType<typeof startStage>>) => unknown;

it.for<[string, Change]>([
  [
    'the agent reports its own state',
    ({ live, session }) => live.set(session.name, { observe: () => ({ state: 'busy', since: 0 }) }),
  ],
  ['the session has ended', ({ live, session }) => live.end(session.name)],
  ['the monitor has stopped', ({ live }) => live.close()],
  [
    'the next turn has begun',
    async ({ session }) => {
      await session.endTurn();
      session.startTurn();
    },
  ],
])('the end of a stopped turn is not assumed if %s', async ([, change]) => {
  const stage = await startStage();
  await stage.session.stop();
  await stage.session.arrive();
  using reconcile = vi.spyOn(stage.session.adapter, 'reconcile');
  await change(stage);
  await stage.clock.advance(60_000);
  expect(reconcile).not.toHaveBeenCalled();
});

it('a stop works even if its phase cannot be stored', async () => {
  const { session, world, messages } = await startStage();
  world.isDiskFull = true;
  await session.stop();
  expect((await session.arrive()).response).toMatchObject(END_TURN);
  expect(messages).toMatchObject([['cannot store the phase of a turn', {}]]);
});

it('a denial that is stored after a stop does not lift the stop', async () => {
  const { session } = await startStage();
  await session.ask();
  await session.arrive();
  const members = { subject: session.request()?.id, data: { answer: { option: 'deny' } } };
  const denial = await session.decide('control.attention.respond', members).verdict;
  await session.stop();
  denial.onStored?.();
  expect(session.isArmed()).toBe(true);
});
