// A pause that asks whether to continue.
import { denyCall } from '@aepkit/adapters/kit';
import { buildActivity } from '@aepkit/model/activity';
import { expect, it } from 'vitest';

import { startStage, STOP_MARGIN_MS } from './stage.js';

const GO = { verdict: 'go' };
const END_TURN = { verdict: 'stop', output: { continue: false } };
const WAIT_MS = 600_000;

/** Starts a session that waits at its request. */
async function startAsking(agent?: string) {
  const stage = await startStage(agent);
  const onContinue = await stage.session.ask();
  const call = await stage.session.arrive();
  const afterRequest = () =>
    stage.session
      .events()
      .filter(({ type }) => type.startsWith('attention.'))
      .slice(1);
  return { ...stage, onContinue, call, afterRequest };
}

it('the request is asked once, and only when the agent waits', async () => {
  const { session } = await startStage();
  await session.ask();
  expect([session.phases(), session.request()]).toEqual([['pausing'], undefined]);

  await session.arrive();
  await session.pause();
  expect(session.events().filter(({ type }) => type.startsWith('attention.'))).toMatchObject([
    {
      type: 'attention.requested',
      subject: 'brake',
      data: {
        n: 1,
        prompt: 'Go on?',
        options: [
          { id: 'go-on', label: 'Continue' },
          { id: 'deny', label: 'Deny' },
          { id: 'stop', label: 'Stop' },
        ],
        expires_at: new Date(Date.now() + WAIT_MS).toISOString(),
        respond_via: ['control'],
      },
    },
  ]);
});

it('"Continue" lets the call pass, and a second answer is not taken', async () => {
  const { session, call, onContinue, afterRequest } = await startAsking();
  expect(await session.answer({ option: 'go-on' })).toBe('accepted');
  expect(call.response).toEqual(GO);
  expect(onContinue).toHaveBeenCalledOnce();
  expect(afterRequest()).toMatchObject([
    { type: 'attention.answered', data: { answer: { option: 'go-on' }, by: 'desk' } },
    { type: 'attention.resolved', data: { resolution: 'answered' } },
  ]);
  expect(await session.answer({ option: 'stop' })).toBe('invalid');
  expect(session.isArmed()).toBe(false);
});

it('"Stop" ends the turn, and a "Continue" that crosses it is rejected', async () => {
  const { session, call, onContinue, afterRequest } = await startAsking();
  await session.answer({ option: 'stop' });
  expect(await session.answer({ option: 'go-on' })).toBe('invalid');
  await session.stop();
  expect(call.response).toMatchObject(END_TURN);
  expect(onContinue).not.toHaveBeenCalled();
  expect(session.isArmed()).toBe(true);
  expect(afterRequest()).toMatchObject([{ data: { answer: { option: 'stop' } } }, {}]);
});

it.for(['claude-code', 'codex', 'qwen-code', 'opencode'])(
  '"Deny" passes its note on, and lets the turn of %s go on',
  async (agent) => {
    const { session, call, onContinue, plugins, afterRequest } = await startAsking(agent);
    await session.answer({ option: 'deny', text: 'Use a worktree' });
    const reason = 'Denied from aepkit. Go on? The user says: Use a worktree';
    const output = agent === 'opencode' ? undefined : denyCall(reason);
    expect(call.response).toEqual({ verdict: 'stop', reason, output });
    expect(session.phases().at(-1)).toBe('working');
    expect(afterRequest()).toMatchObject([{ data: { answer: { option: 'deny' } } }, {}]);
    expect(onContinue).not.toHaveBeenCalled();
    expect(plugins.sent).not.toContainEqual(expect.objectContaining({ type: 'stop' }));
  },
);

it('an agent that cannot be stopped offers to deny the call instead', async () => {
  const { session } = await startAsking('qwen-code');
  expect(session.request()?.data).toMatchObject({
    options: [{ id: 'go-on' }, { id: 'deny' }],
  });
});

it.for([
  ['go-on', 'running'],
  ['deny', 'denied'],
  ['stop', 'denied'],
  ['timeout', 'denied'],
])(
  'the command that a guardrail holds is on hold, and after %s it is %s',
  async ([option, after]) => {
    const { session, clock } = await startStage();
    const start = (command: string) =>
      session.hook('PreToolUse', {
        tool_name: 'Bash',
        tool_use_id: command,
        tool_input: { command },
      });
    const outcomes = () =>
      buildActivity(
        session.events()[0]!.source,
        session.name.session,
        session.events(),
      ).openCalls.map((call) => call.outcome);
    start('make');
    await session.ask();
    start('git');
    await session.arrive();
    start('ls');
    expect(outcomes()).toEqual(['running', 'held', 'held']);
    await (option === 'timeout' ? clock.advance(WAIT_MS) : session.answer({ option }));
    expect(outcomes()).toEqual(['running', after, after]);
  },
);

it('an answer to another request is left to the approvals', async () => {
  const { session, open, call } = await startAsking();
  expect(await session.answer({ option: 'go-on' }, 'a-permission-prompt')).toBe('invalid');

  const other = open();
  await other.pause();
  await other.arrive();
  expect(await other.answer({ option: 'go-on' }, session.request()?.id)).toBe('invalid');
  expect(await other.answer({ option: 'go-on' })).toBe('invalid');
  expect([call.response, other.isArmed()]).toEqual([undefined, true]);
});

it.for([{ option: 'allow' }, { text: 'carry on' }, {}])(
  'the answer %j is rejected',
  async (answer) => {
    const { session, call } = await startAsking();
    expect(await session.answer(answer)).toBe('invalid');
    expect(call.response).toBeUndefined();
  },
);

it('a request without an answer times out, and stops the turn', async () => {
  const { clock, call, onContinue, afterRequest } = await startAsking();
  await clock.advance(WAIT_MS - 1);
  expect(call.response).toBeUndefined();
  await clock.advance(1);
  expect(call.response).toMatchObject(END_TURN);
  expect(afterRequest()).toMatchObject([{ type: 'attention.timeout' }]);
  expect(onContinue).not.toHaveBeenCalled();
});

it('a request times out before its hook does', async () => {
  const { session, clock } = await startStage();
  await session.ask();
  const call = await session.arrive({ waitMs: STOP_MARGIN_MS + 1000 });
  await clock.advance(1000);
  expect(call.response).toMatchObject(END_TURN);
});

it('an answer is rejected if the request times out while it is checked', async () => {
  const { session, clock, onContinue, delayTerminalSearch } = await startAsking();
  const endSearch = delayTerminalSearch();
  const outcome = session.answer({ option: 'go-on' });
  await clock.advance(WAIT_MS);
  await endSearch();
  expect(await outcome).toBe('invalid');
  expect(onContinue).not.toHaveBeenCalled();
});

it('a request is withdrawn if the agent stops waiting', async () => {
  const { call, onContinue, afterRequest } = await startAsking();
  await call.abort();
  expect(afterRequest()).toMatchObject([{ data: { resolution: 'auto' } }]);
  expect(onContinue).not.toHaveBeenCalled();
});

it.for(['resume', 'next turn'])('a request that a %s overtakes is never asked', async (change) => {
  const { session, delayTerminalSearch } = await startStage();
  await session.ask();
  const endSearch = delayTerminalSearch();
  await session.arrive();
  if (change === 'resume') await session.resume();
  else {
    session.hook('Stop');
    session.startTurn();
  }
  await endSearch();
  expect(session.request()).toBeUndefined();
});

it('a session that is already steered, or cannot wait, is not asked', async () => {
  const { session, open, live } = await startStage();
  const [stopped, ended, cannotWait] = [open(), open(), open('kimi-code')];
  await stopped.stop();
  live.end(ended.name);
  const all = [session, stopped, ended, cannotWait];
  expect(all.map((each) => each.canAsk())).toEqual([true, false, false, false]);
  for (const each of all) await each.ask();
  expect(all.map((each) => each.phases())).toEqual([['pausing'], ['cancelling'], [], []]);
});
