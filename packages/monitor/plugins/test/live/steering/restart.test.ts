// What the next monitor makes of a turn that was being steered.
import { END_TURN } from '@aepkit/adapters/kit';
import { expect, it } from 'vitest';

import { startStage, STOP_MARGIN_MS } from './stage.js';

const GO = { verdict: 'go' };

it.each([
  ['stop', 'resume', GO],
  ['crash', 'resume', GO],
  ['stop', 'stop', { output: END_TURN }],
  ['crash', 'stop', { output: END_TURN }],
] as const)('a paused call stays held after a %s, until a %s', async (how, command, response) => {
  const { session, restart, clock } = await startStage();
  await session.pause();
  await session.arrive();
  await restart(how);
  const call = await session.arrive();
  await clock.advance(60_000);
  expect([call.response, session.phases()]).toEqual([undefined, ['pausing', 'paused', 'paused']]);
  await session[command]();
  expect(call.response).toMatchObject(response);
});

it.each([
  ['with', (): void => undefined],
  ['without', (event: object): void => void Reflect.set(event, 'data', undefined)],
])('a pause that is stored %s data holds the next call, unless it has ended', async (_, lower) => {
  const { session, open, restart, world } = await startStage();
  const [resumed, nextTurn, foreign, untouched] = [open(), open(), open(), open()];
  const all = [session, resumed, nextTurn, foreign, untouched];
  for (const each of [session, resumed, nextTurn, foreign]) await each.pause();
  await resumed.resume();
  await nextTurn.endTurn();
  nextTurn.startTurn();
  world.senders.set(foreign.name.session, 'laptop');
  for (const each of all) each.events().forEach(lower);
  await restart('crash');
  expect(all.map((each) => each.isArmed())).toEqual([true, false, false, false, false]);
});

it('a pause whose hook was killed stays over after a restart, even without data', async () => {
  const { session, restart } = await startStage();
  await session.pause();
  await (await session.arrive()).abort();
  for (const event of session.events()) Reflect.set(event, 'data', undefined);
  await restart('crash');
  expect(session.isArmed()).toBe(false);
});

it('a stop stays in effect after a restart', async () => {
  const { session, restart } = await startStage();
  await session.stop();
  await restart('stop');
  expect((await session.arrive()).response).toMatchObject({ output: END_TURN });
});

it('a call whose wait ran out during a restart is refused', async () => {
  const { session, restart } = await startStage();
  await session.pause();
  await session.arrive();
  await restart('crash');
  expect((await session.arrive({ waitMs: STOP_MARGIN_MS })).response).toMatchObject({
    verdict: 'stop',
  });
});

async function restartWhileAsking() {
  const stage = await startStage();
  await stage.session.ask();
  await stage.session.arrive();
  const request = stage.session.request();
  await stage.clock.advance(500_000);
  await stage.restart('crash');
  return { ...stage, request };
}

it.each([
  ['Go on?', 1],
  ['Something else?', 0],
])(
  'a request stays open after a restart, and whoever asks %j hears %d answers',
  async (prompt, times) => {
    const { session, request } = await restartWhileAsking();
    const call = await session.arrive();
    const onContinue = await session.ask({ prompt });
    expect([call.response, session.request()]).toEqual([undefined, request]);
    expect(await session.answer({ option: 'go-on' })).toBe('accepted');
    expect(call.response).toEqual(GO);
    expect(onContinue).toHaveBeenCalledTimes(times);
  },
);

it('a request expires at its original time after a restart', async () => {
  const { session, clock } = await restartWhileAsking();
  const call = await session.arrive();
  await clock.advance(99_000);
  expect(call.response).toBeUndefined();
  await clock.advance(1000);
  expect(call.response).toMatchObject({ verdict: 'stop' });
});

it("a request whose call doesn't reconnect is closed, and the next call asks again", async () => {
  const { session, request, clock } = await restartWhileAsking();
  await clock.advance(5000);
  expect(session.events().slice(-2)).toMatchObject([
    { type: 'attention.resolved', subject: request?.id },
    { data: { phase: 'pausing' } },
  ]);
  expect((await session.arrive()).response).toBeUndefined();
  expect(session.request()?.id).not.toBe(request?.id);
});

it('a pause that had yet to ask its question is left to its plugin after a restart', async () => {
  const { session, restart } = await startStage();
  await session.ask();
  await restart('crash');
  expect([session.phases(), session.canAsk()]).toEqual([['pausing', 'working'], true]);
});
