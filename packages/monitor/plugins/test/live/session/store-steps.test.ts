import '@aepkit/testkit/home-guard';

import { adapter as codex } from '@aepkit/adapters/codex';
import { AdapterError, type HookAdapter, type TranscriptStep } from '@aepkit/adapters/kit';
import { own } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import type { SavedSession } from '../../../src/live/session/saved-sessions.js';
import {
  storeMissedCalls,
  storeUnreported,
  type TranscriptDeps,
} from '../../../src/live/session/store-steps.js';

it.each([
  ['ours', true],
  ['unknown', true],
  ['theirs', false],
])('a prompt in the transcript of the session %s is added to ours: %s', async (id, isAdded) => {
  const adapter = { runStartedAt: () => undefined, place: () => [] } as unknown as HookAdapter;
  const readStep = vi.fn();
  const deps = {
    readStep,
    flushSpools: () => Promise.resolve(),
    hookIngest: { add: (_: unknown, create: (given: HookAdapter) => unknown) => create(adapter) },
    history: { sessions: ({ session = '' }) => (session === 'unknown' ? [] : [{ session }]) },
  } as unknown as TranscriptDeps;
  const step: TranscriptStep = {
    id: 'prompt',
    time: 1,
    payload: { session_id: id, hook_event_name: 'UnannouncedPrompt' },
    events: [{ type: 'run.started' }],
  };

  await storeMissedCalls(deps, { agent: 'claude-code', session: 'ours' } as SavedSession, [step]);
  expect(readStep).toHaveBeenCalledTimes(isAdded ? 1 : 0);
});

const SAVED = { agent: 'a1', session: 's', run: 'r' } as SavedSession;

/** Fakes in which each step is read as its own `events`, and the history has `stored`. */
function createFakes(stored: readonly object[] = []) {
  const adapter = {
    learn: vi.fn(),
    append: vi.fn(),
    runStartedAt: () => 10,
    place: vi.fn(({ events = [] }: TranscriptStep) => events.map((event) => ({ event }))),
  };
  const deps = {
    createAdapter: () => adapter,
    readStep: vi.fn((step: TranscriptStep) => step),
    flushSpools: vi.fn(),
    hookIngest: { add: (_: unknown, create: (given: object) => unknown) => create(adapter) },
    history: {
      sessions: vi.fn(() => [{ agent: 'a1', firstTime: 0 }]),
      has: () => false,
      events: () => stored.map((event) => ({ event: { id: 'hooked', run: 'r', ...event } })),
    },
  };
  return { ...deps, adapter, deps: deps as unknown as TranscriptDeps };
}

function toStep(name: string, members: object = {}): TranscriptStep {
  const event = { id: 'e', session: 's', run: 'r', type: `x.a1.${name}`, ...members };
  return { id: 'step', time: 20, payload: {}, events: [event] } as never;
}

const TEXT = { data: { text: 'Hi' } };
const ANSWER = { data: { is_answer: true } };
const SUMMARY = { data: { summary: 'Done' } };

it.for([
  ['usage', true, toStep('run.usage'), [SUMMARY]],
  ["another session's usage", false, toStep('run.usage', { session: 'other' }), []],
  ['a new prompt', true, toStep('message.submitted', TEXT), []],
  ['a prompt that a hook reported', false, toStep('message.submitted', TEXT), [TEXT]],
  ['a new final message', true, toStep('run.answer', ANSWER), [{}]],
  ['a final message that a hook reported', false, toStep('run.answer', ANSWER), [SUMMARY]],
] as const)('%s in a transcript is stored: %s', async ([, isStored, step, stored]) => {
  const { deps, adapter } = createFakes(stored);
  await storeUnreported(deps, SAVED, [step]);
  expect(adapter.append).toHaveBeenCalledTimes(isStored ? 1 : 0);
});

it.for([
  [new AdapterError('invalid-payload', '$', 'is invalid'), 'fulfilled'],
  [new Error('the thread died'), 'rejected'],
] as const)('storing a step that fails with %s is %s', async ([error, status]) => {
  const { deps, readStep } = createFakes();
  readStep.mockRejectedValue(error);
  const results = await Promise.allSettled([storeUnreported(deps, SAVED, [toStep('run.usage')])]);
  expect(results).toMatchObject([{ status }]);
});

it.for([
  ['r', 20, 1],
  ['r', 5, 0],
  ['older', 20, 0],
] as const)(
  'a missed call from the run %s at time %d is stored %d times',
  async ([run, time, count]) => {
    const { deps, adapter } = createFakes();
    await storeMissedCalls(deps, SAVED, [{ ...toStep('tool.status'), time, payload: { run } }]);
    expect(adapter.place).toHaveBeenCalledTimes(count);
  },
);

it('lines that hooks already cover touch neither the history nor the spools', async () => {
  const { deps, history, flushSpools } = createFakes();
  await storeUnreported(deps, SAVED, [toStep('other')]);
  await storeMissedCalls(deps, SAVED, []);
  expect(history.sessions).not.toHaveBeenCalled();
  expect(flushSpools).not.toHaveBeenCalled();
});

it.for([
  ['status', { tool: { name: 'Bash', call_id: 'call_0' }, status: 'error' }],
  ['exited', { task: 'call_0', exit_code: 1 }],
] as const)(
  'tool.%s from the transcript goes to the call that had its id',
  async ([name, data]) => {
    const live = codex.create({ host: 'box' });
    const common = { session_id: 's', turn_id: 'r' };
    const idOf = (event: { data?: object | undefined }) =>
      own(own(event.data, 'tool'), 'call_id') ?? own(event.data, 'task');
    const ids = [10, 20].map((time) => {
      const call = { ...common, tool_use_id: 'call_0', tool_name: 'Bash', tool_input: { time } };
      const events = ['PreToolUse', 'PostToolUse'].flatMap((name) =>
        live.handle({ ...call, hook_event_name: name }, { time }),
      );
      return idOf(events.find(({ event }) => event.type === 'tool.requested')!.event);
    });
    const append = vi.spyOn(live, 'append');
    const deps = {
      ...createFakes().deps,
      createAdapter: () => codex.create({ host: 'box', namedRuns: true }),
      readStep: ({ payload, time, events }, adapter, options) =>
        Promise.resolve(adapter.read(payload, { ...options, time, events })),
      hookIngest: { add: async (_name, create) => await create(live) },
    } satisfies TranscriptDeps;
    vi.mocked(deps.history.sessions).mockResolvedValue([{ agent: 'codex', firstTime: 0 }] as never);
    const steps = [11, 21].map((time) => ({
      id: 'status r call_0',
      time,
      payload: { ...common, hook_event_name: 'Status' },
      events: [{ type: `x.codex.tool.${name}` as const, data }],
    }));

    await storeUnreported(deps, { ...SAVED, agent: 'codex' }, steps);
    expect(ids[0]).not.toEqual(ids[1]);
    expect(append.mock.calls[0]?.[1].map(idOf)).toEqual(ids);
  },
);
