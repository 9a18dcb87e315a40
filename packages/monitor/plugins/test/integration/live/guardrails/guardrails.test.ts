import { OWNER } from '@aepkit/access';
import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import type { History } from '@aepkit/history';
import { HISTORY } from '@aepkit/history/storage';
import { definePlugin, type Notices } from '@aepkit/plugin';
import { buildWire, tick, watchLogger } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { PRICES } from '../../../../src/core/index.js';
import { BlindSpots } from '../../../../src/live/guardrails/blind-spots.js';
import { guardrailsPlugin } from '../../../../src/live/guardrails/index.js';
import { SESSIONS } from '../../../../src/live/session/sessions.js';
import { PAUSES, type Pauses } from '../../../../src/live/steering/index.js';
import { fakeLiveSessions, fakeSessions } from '../../../live/fakes.js';

const DAY_MS = 86_400_000;
const FAILURES = { 'guardrail-failures': 2 };
const TURN_COST = { 'guardrail-turn-usd': 5 };
const DAY_COST = { 'guardrail-day-usd': 20 };

interface Row {
  readonly sessionId: number;
  readonly turn: number;
}
type Call = Row & { readonly number: number; readonly outcome: string };
type Usage = Row & { readonly time: number; readonly sender: string };
interface Turn {
  number: number;
  run: string | null;
  outcome: string;
  startedAt: number;
}

/** The plugin, on a history that only has turns, calls and costs. */
async function start(settings: Record<string, number>) {
  const clock = fakeClock();
  vi.setSystemTime(new Date(2026, 0, 1, 12));
  const sessions: { sessionId: number; agent: string; session: string; turns: Turn[] }[] = [];
  const senders = new Map<number, string>();
  const calls: Call[] = [];
  const usages: Usage[] = [];
  const callsOf = ({ sessionId, turn }: Row) =>
    calls.filter((call) => call.sessionId === sessionId && call.turn === turn);
  const summarize = ({ turns, ...names }: (typeof sessions)[number]) => {
    const recentTurns = turns.map((turn) => {
      const own = callsOf({ ...names, turn: turn.number });
      return {
        ...turn,
        calls: own.length,
        failedCalls: own.filter(({ outcome }) => outcome === 'failed').length,
      };
    });
    return { ...names, sender: senders.get(names.sessionId), activity: { recentTurns } };
  };
  const history = {
    sessions: vi.fn(fakeSessions(() => sessions.map(summarize) as never)),
    rows: (_table: string, query: Row & { order?: string; limit: number }) => {
      const rows = query.order === 'descending' ? callsOf(query).toReversed() : callsOf(query);
      return Promise.resolve(rows.slice(0, query.limit));
    },
    usage: (query: { sessionId?: number; senders?: string[]; since: number; until: number }) =>
      usages.filter(
        ({ sessionId, sender, time }) =>
          sessionId === (query.sessionId ?? sessionId) &&
          (query.senders?.includes(sender) ?? true) &&
          time >= query.since &&
          time < query.until,
      ),
  };

  const live = fakeLiveSessions();
  const pauses = { canAsk: vi.fn(() => true), ask: vi.fn<Pauses['ask']>(), describe: vi.fn() };
  const { logger, messages } = watchLogger();
  const added = vi.fn<Notices['add']>().mockResolvedValue();
  const endpoint = await startPlugins(
    [
      definePlugin({
        name: 'spy',
        setup: ({ notices }) => void vi.spyOn(notices, 'add').mockImplementation(added),
      }),
      fakeService(HISTORY, history as unknown as History),
      fakeService(SESSIONS, live),
      fakeService(PAUSES, pauses),
      // A token of output costs one dollar, unless its model is unknown.
      fakeService(PRICES, () =>
        Promise.resolve(({ model, outputTokens }) =>
          model === 'unknown'
            ? undefined
            : { usd: outputTokens, ...(model === 'new' && { pricedLike: 'old' }) },
        ),
      ),
      guardrailsPlugin,
    ],
    { settings, logger },
  );
  onTestFinished(() => endpoint.close());

  function open({ agent = 'claude-code', session = `s${sessions.length}`, sender = OWNER } = {}) {
    const name = { agent, session };
    const turns: Turn[] = [];
    const sessionId = sessions.push({ ...name, sessionId: sessions.length + 1, turns });
    const row = () => ({ sessionId, turn: turns.length });
    senders.set(sessionId, sender);
    live.set(name);

    const self = {
      name,
      turns,
      startTurn() {
        for (const turn of turns) turn.outcome = 'finished';
        const number = turns.length + 1;
        turns.push({ number, run: `run-${number}`, outcome: 'working', startedAt: Date.now() });
      },
      call(text: string | null, outcome = 'failed', members: object = {}) {
        const number = calls.length + 1;
        const input = { tool: 'Bash', callId: `call-${number}`, inputDigest: null, text };
        calls.push({ ...row(), ...input, number, outcome, ...members });
      },
      fail(times: number) {
        for (let count = 0; count < times; count += 1) self.call('npm test');
      },
      spend(cost: number | null, members: object = {}) {
        const price = { cost, currency: 'USD', inputTokens: 0, outputTokens: 0 };
        usages.push({ ...row(), ...price, sender, time: Date.now(), ...members });
      },
      /** Sends an Event of the session. Returns the request that it has caused, if any. */
      async check(type = 'tool.completed') {
        pauses.ask.mockClear();
        live.get(name)?.onEvents([buildWire({ ...name, type, run: 'run-1', data: {} })]);
        await tick();
        const request = pauses.ask.mock.lastCall?.[2];
        return request && { ...request, reason: request.data.brake };
      },
    };
    self.startTurn();
    return self;
  }
  const noticed = () => added.mock.calls.map(([{ text }]) => text);
  return { clock, endpoint, history, live, pauses, messages, noticed, open, session: open() };
}

describe('failures', () => {
  it('the same call that fails as often as the limit asks, without any text', async () => {
    const { session, pauses } = await start(FAILURES);
    session.startTurn();
    session.fail(1);
    expect(await session.check()).toBeUndefined();
    session.call('ls', 'completed');
    session.call('make');
    session.fail(1);
    await session.check();
    expect(pauses.ask).toHaveBeenCalledExactlyOnceWith(session.name, 'run-2', {
      subject: 'brake',
      prompt: 'The same Bash call failed 2 times.',
      onNote: expect.any(Function),
      data: { brake: { rule: 'failures', tool: 'Bash', times: 2, next: 4 } },
      waitMs: 600_000,
      onContinue: expect.any(Function),
    });
  });

  it('exactly as many failures as the limit are enough', async () => {
    const { session } = await start(FAILURES);
    session.fail(2);
    expect(await session.check()).toBeDefined();
  });

  it('"Continue" allows as many failures again, in that turn only', async () => {
    const { session, open } = await start(FAILURES);
    const other = open();
    other.fail(2);
    session.fail(2);
    expect(await session.check()).toBeDefined();
    (await session.check())?.onContinue();
    session.fail(1);
    expect(await session.check()).toBeUndefined();
    expect(await other.check()).toBeDefined();
    session.fail(1);
    expect((await session.check())?.reason).toMatchObject({ times: 4, next: 6 });
  });

  it.for<[string, [text: string | null, outcome?: string, members?: object][]]>([
    ['different commands', [['make'], ['npm test']]],
    ['different tools', [['a'], ['a', 'failed', { tool: 'Read' }]]],
    ['different inputs with one text', [['a'], ['a', 'failed', { inputDigest: 'b' }]]],
    ['calls whose input is unknown', [[null], [null]]],
    ['failures with a success between them', [['a'], ['a', 'completed'], ['a']]],
    ['denied calls', [['a'], ['a', 'denied'], ['b']]],
  ])('%s are not a loop', async ([, calls]) => {
    const { session } = await start(FAILURES);
    for (const call of calls) session.call(...call);
    expect(await session.check()).toBeUndefined();
  });

  it('a denied call does not end a loop, and the latest calls count in a long turn', async () => {
    const { session } = await start(FAILURES);
    for (let count = 0; count < 600; count += 1) session.call('ls', 'completed');
    for (const outcome of ['completed', 'failed', 'denied', 'failed']) session.call('a', outcome);
    expect(await session.check()).toBeDefined();
  });

  it('the same command counts as one call, whatever its description', async () => {
    const { session, live } = await start(FAILURES);
    live.set(session.name, { findCommandDigest: (id) => (id === '' ? undefined : 'same') });
    for (const inputDigest of ['first', 'second']) session.call(null, 'failed', { inputDigest });
    expect(await session.check()).toBeDefined();
  });

  it('failures of an earlier turn do not count', async () => {
    const { session } = await start(FAILURES);
    session.fail(2);
    session.startTurn();
    session.call('make');
    session.fail(1);
    expect(await session.check()).toBeUndefined();
  });
});

describe('the cost of a turn', () => {
  it('a turn asks at its limit, and after "Continue" at the next multiple', async () => {
    const { session } = await start(TURN_COST);
    session.spend(4.5);
    expect(await session.check()).toBeUndefined();
    session.spend(0.5);
    expect((await session.check())?.reason).toEqual({ rule: 'turn-cost', usd: 5, next: 10 });
    session.spend(7.256);
    const request = await session.check();
    expect(request?.reason).toEqual({ rule: 'turn-cost', usd: 12.26, next: 15 });
    request?.onContinue();
    session.spend(2);
    expect(await session.check()).toBeUndefined();
    session.spend(1);
    expect((await session.check())?.reason).toMatchObject({ next: 20 });
  });

  it('each turn of each session has its own cost and its own allowance', async () => {
    const { session, open } = await start(TURN_COST);
    const other = open();
    session.spend(50);
    (await session.check())?.onContinue();
    session.startTurn();
    for (const each of [session, other]) {
      expect(await each.check()).toBeUndefined();
      each.spend(5);
      expect(await each.check()).toBeDefined();
    }
  });

  it('tokens count at their price, also from a clock that is a little ahead', async () => {
    const { session } = await start(TURN_COST);
    session.spend(null, { outputTokens: 100, model: 'unknown' });
    session.spend(null, { outputTokens: 6, time: Date.now() + 30_000 });
    expect((await session.check())?.reason).toMatchObject({ usd: 6 });
  });
});

describe.each([
  ['turn', TURN_COST],
  ['day', DAY_COST],
])('what the limit for a %s can count', (_name, settings) => {
  it('counts a new model like its relative, and marks the guess', async () => {
    const { session, noticed } = await start(settings);
    session.spend(null, { outputTokens: 25, model: 'new' });
    const request = await session.check();
    expect(request?.reason).toMatchObject({ usd: 25, guessedUsd: 25 });
    expect(request?.prompt).toContain('~$25.00');
    expect(noticed()).toEqual([]);
  });

  it('tells the owner about a model without a price', async () => {
    const { session, noticed } = await start(settings);
    session.spend(null, { outputTokens: 100, model: 'unknown' });
    await session.check();
    expect(noticed()).toEqual([expect.stringContaining('the model unknown, which has no price')]);
  });

  it('tells the owner about a long turn without tokens, but not about a short one', async () => {
    const { session, noticed } = await start(settings);
    session.fail(9);
    await session.check();
    expect(noticed()).toEqual([]);
    session.fail(1);
    await session.check();
    expect(noticed()).toEqual([expect.stringContaining('has reported no tokens')]);
  });

  it('tells the owner about a capture level without numbers', async () => {
    const { session, live, noticed } = await start(settings);
    live.set(session.name, { allowsNumbers: false });
    session.spend(100);
    expect(await session.check()).toBeUndefined();
    expect(noticed()).toEqual([expect.stringContaining('capture level "none"')]);
  });
});

describe('the cost of a day', () => {
  it("the day counts all of the owner's agents since midnight", async () => {
    const { session, open } = await start(DAY_COST);
    const midnight = new Date(2026, 0, 1).getTime();
    open({ sender: 'laptop' }).spend(100);
    session.spend(100, { time: midnight - 1 });
    session.spend(null, { outputTokens: 100, model: 'unknown' });
    open({ agent: 'codex' }).spend(19, { time: midnight });
    expect(await session.check()).toBeUndefined();
    session.spend(1);
    expect((await session.check())?.reason).toEqual({ rule: 'day-cost', usd: 20, next: 40 });
  });

  it('"Continue" counts for every agent, and a late one does not lower the allowance', async () => {
    const { session, open } = await start(DAY_COST);
    const other = open();
    session.spend(20);
    const early = await session.check();
    other.spend(20);
    (await other.check())?.onContinue();
    early?.onContinue();
    expect(await session.check()).toBeUndefined();
  });

  it('the allowance ends at midnight, even if the answer comes after it', async () => {
    const { session, clock } = await start(DAY_COST);
    session.spend(100);
    const request = await session.check();
    request?.onContinue();
    await clock.advance(DAY_MS);
    expect(await session.check()).toBeUndefined();
    request?.onContinue();
    session.spend(20);
    expect(await session.check()).toBeDefined();
  });
});

describe('the settings', () => {
  it.for([
    [FAILURES, 'failures'],
    [TURN_COST, 'turn-cost'],
    [DAY_COST, 'day-cost'],
  ] as const)('%j turns on only its own rule', async ([settings, rule]) => {
    const { session } = await start(settings);
    if (rule !== 'failures') session.fail(2);
    if (rule === 'failures') session.spend(100);
    expect(await session.check()).toBeUndefined();
    session.fail(2);
    session.spend(100);
    expect((await session.check())?.reason).toMatchObject({ rule });
  });

  it('with all rules set, each one asks in turn', async () => {
    const { session } = await start({ ...FAILURES, ...TURN_COST, ...DAY_COST });
    session.fail(2);
    session.spend(100);
    for (const rule of ['failures', 'turn-cost', 'day-cost']) {
      const request = await session.check();
      expect(request?.reason).toMatchObject({ rule });
      request?.onContinue();
    }
    expect(await session.check()).toBeUndefined();
  });

  it('a changed setting applies at once, and without any the plugin reads nothing', async () => {
    const { session, endpoint, history } = await start({});
    session.spend(6);
    await session.check();
    expect(history.sessions).not.toHaveBeenCalled();

    await endpoint.configure(TURN_COST);
    expect(await session.check()).toBeDefined();
    await endpoint.configure({ 'guardrail-turn-usd': 7 });
    expect(await session.check()).toBeUndefined();
    await endpoint.configure({ 'guardrail-turn-usd': 0 });
    history.sessions.mockClear();
    await session.check();
    expect(history.sessions).not.toHaveBeenCalled();
  });
});

describe('when a session is checked', () => {
  it.for([
    ['run.started', true],
    ['progress.status', true],
    ['tool.failed', true],
    ['x.codex.tool.status', true],
    ['x.codex.run.usage', true],
    ['tool.requested', false],
  ] as const)('%s leads to a check: %s', async ([type, isChecked]) => {
    const { session } = await start(TURN_COST);
    session.spend(5);
    expect((await session.check(type)) !== undefined).toBe(isChecked);
  });

  type Change = (stage: Awaited<ReturnType<typeof start>>) => unknown;

  it.for<[string, Change]>([
    ['has ended', ({ live, session }) => live.end(session.name)],
    ['cannot wait', ({ pauses }) => pauses.canAsk.mockReturnValue(false)],
    [
      'is between turns',
      ({ session }) => Object.assign(session.turns[0]!, { outcome: 'finished' }),
    ],
    ['has a turn without an id', ({ session }) => Object.assign(session.turns[0]!, { run: null })],
  ])('a session that %s is not asked', async ([, change]) => {
    const stage = await start(TURN_COST);
    stage.session.spend(5);
    change(stage);
    expect(await stage.session.check()).toBeUndefined();
    expect(stage.messages).toEqual([]);
  });

  it.for([{ sender: 'laptop' }, { agent: 'codex' }])(
    'a session with the same id and %j cannot pause that of the owner',
    async (other) => {
      const { open } = await start(TURN_COST);
      open({ session: 'same', ...other }).spend(5);
      expect(await open({ session: 'same' }).check()).toBeUndefined();
    },
  );

  it('a check that fails is logged, and the next one works', async () => {
    const { session, history, messages } = await start(TURN_COST);
    session.spend(5);
    history.sessions.mockRejectedValueOnce(new Error('busy'));
    expect(await session.check()).toBeUndefined();
    expect(messages).toMatchObject([['cannot check the guardrails', {}]]);
    expect(await session.check()).toBeDefined();
  });
});

it.for([
  ['the same model', 'aaaaaaa', 1],
  ['many models', 'abcdefg', 5],
] as const)("missing prices for %s don't keep bringing the notice back", ([, models, count]) => {
  const add = vi.fn();
  const blindSpots = new BlindSpots({ add } as never);
  for (const model of models) blindSpots.addModel(model);
  expect(add).toHaveBeenCalledTimes(count);
});
