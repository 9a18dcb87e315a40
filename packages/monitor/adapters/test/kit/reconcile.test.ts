import type { AepEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import {
  type AdapterOptions,
  commonSpec,
  commonTool,
  compactionEvent,
  defineAdapter,
  type Observation,
  permissionAnswer,
  permissionRequest,
  type PlaceOptions,
  type ReadOptions,
  STEERING,
  stopEvent,
  unannouncedPromptEvent,
  UNKNOWN,
} from '../../src/kit/index.js';

const spec = commonSpec('demo');
const definition = defineAdapter({
  ...spec,
  hooks: {
    ...spec.hooks,
    Stop: (call) => ({ ...stopEvent(call), hasBackgroundWork: call.flag('background') }),
    PermissionRequest: (call) => permissionRequest(commonTool(call)),
    PreCompact: compactionEvent,
    Refused: (call) => permissionAnswer(commonTool(call), 'deny', { reason: call.text('reason') }),
  },
  unannouncedRuns: true,
  watchedTools: ['Bash'],
  requestHooks: { PermissionRequest: { terminal: 'afterwards', output: () => '' } },
});

const START = Date.parse('2026-01-01');
const CALL = { tool_name: 'Bash', tool_use_id: 'c1', tool_input: { command: 'make' } };

/** A session whose turn has started at second 10. Times are seconds after `START`. */
function startTurn(options: Partial<AdapterOptions> = {}) {
  let now = START;
  const create = () =>
    definition.create({ host: 'box', ceiling: 'redacted', now: () => now, ...options });
  let adapter = create();
  const stored: AepEvent[] = [];
  const store = (events: readonly { readonly event: AepEvent }[]): string[] => {
    stored.push(...events.map(({ event }) => event));
    return events.map(({ event }) => event.type.replace('x.demo.', ''));
  };

  const session = {
    stored,
    isObserved: true,
    isRestarted: false,
    commands: undefined as PlaceOptions['commands'],
    hook(second: number, name: string, members: object = {}, read: ReadOptions = {}) {
      now = START + second * 1000;
      const payload = { session_id: 's', hook_event_name: name, turn_id: 't1', ...members };
      const record = adapter.parse(JSON.parse(JSON.stringify(adapter.read(payload, read))));
      const { isObserved, isRestarted, commands } = session;
      return store(adapter.place(record, { isObserved, isRestarted, commands }));
    },
    look(second: number, state: Observation['state'], since: number, more: object = {}) {
      now = START + second * 1000;
      return store(adapter.reconcile('s', { state, since: START + since * 1000, ...more }));
    },
    steer(phase: string) {
      const draft = { type: 'progress.status', subject: STEERING, data: { phase } };
      store([adapter.createEvent('s', draft)]);
    },
    async restart() {
      adapter = create();
      const needed = stored.filter(({ type }) => adapter.stateTypes.includes(type));
      await adapter.restore('s', [...needed, ...stored.slice(-1)]);
    },
  };
  session.hook(10, 'UserPromptSubmit', { prompt: 'Build' });
  return session;
}

function startAsking(read: ReadOptions = {}) {
  const session = startTurn();
  session.hook(11, 'PreToolUse', CALL);
  session.hook(12, 'PermissionRequest', CALL, read);
  return session;
}

describe('an agent that is idle', () => {
  it('has left its request and its turn, once that has lasted a moment', () => {
    const session = startAsking();
    expect(session.look(13.1, 'idle', 13)).toEqual([]);
    expect(session.look(14, 'idle', 13)).toEqual([
      'attention.resolved',
      'tool.unfinished',
      'run.cancelled',
    ]);
    expect(session.look(15, 'idle', 13)).toEqual([]);
  });

  it('ends nothing if its status is older than the turn', () => {
    expect(startAsking().look(9999, 'idle', 9)).toEqual([]);
  });
});

describe('a request', () => {
  it('was answered in the terminal if the agent is busy again, also after a restart', async () => {
    const session = startAsking();
    await session.restart();
    expect(session.look(14, 'busy', 13)).toEqual(['attention.answered', 'attention.resolved']);
    expect(session.stored.at(-2)?.data).toEqual({ answer: {}, via: 'oob' });
  });

  it.each([
    ['waiting', 13],
    ['unknown', 13],
    ['busy', 11],
  ] as const)('stays open while the agent is %s since second %i', (state, since) => {
    expect(startAsking().look(9999, state, since)).toEqual([]);
  });

  it('was answered before its hook started if the agent is busy again since after the call', () => {
    const session = startAsking();
    expect(session.look(13, 'busy', 11.5)).toEqual([]);
    expect(session.look(14, 'busy', 11.5)).toEqual(['attention.answered', 'attention.resolved']);
  });

  it('stays open if the answer to another request explains why the agent is busy again', () => {
    const session = startTurn();
    const second = { ...CALL, tool_use_id: 'c2', tool_input: { command: 'make test' } };
    session.hook(11, 'PreToolUse', CALL);
    session.hook(11, 'PreToolUse', second);
    session.hook(12, 'PermissionRequest', CALL);
    const first = session.stored.at(-1);
    session.hook(14, 'PermissionRequest', second);
    expect(session.look(99, 'busy', 13)).toEqual(['attention.answered', 'attention.resolved']);
    expect(session.stored.at(-1)?.subject).toBe(first?.id);
  });

  it('stays open while its hook keeps it from the terminal', () => {
    const session = startAsking({ isWaiting: true, expiresAt: START + 60_000 });
    expect(session.look(20, 'busy', 13)).toEqual([]);
  });

  it.each([
    ['c1', 13, 2],
    ['c2', 13, 0],
    ['c1', 11, 0],
  ])('closes only if its own command starts later: %s at second %i', (value, second, count) => {
    const commands = [{ value, startedAt: START + second * 1000 }];
    expect(startAsking().look(14, 'busy', 10, { commands })).toHaveLength(count);
  });
});

describe('Stop', () => {
  const ANSWER = { last_assistant_message: 'Done.' };
  const LAST = { last_assistant_message: 'Tested.', stop_hook_active: true };

  it('finishes the turn when the agent is idle, with the time of the hook', async () => {
    const session = startTurn();
    expect(session.hook(11, 'Stop', ANSWER)).toEqual(['run.end_proposed']);
    await session.restart();
    expect(session.look(20, 'busy', 10)).toEqual([]);
    expect(session.look(21.3, 'idle', 21)).toEqual([]);
    expect(session.look(22, 'idle', 21)).toEqual(['run.finished']);
    expect(session.stored.at(-1)).toMatchObject({
      time: new Date(START + 11_000).toISOString(),
      capture: 'redacted',
      data: { summary: 'Done.' },
    });
  });

  it.each([
    ['is missing', 13, 'unknown', 11],
    ['stays idle from before', 13, 'idle', 9],
    ['stays busy from long before', 13, 'busy', 1],
    ['stays busy for very long', 999, 'busy', 10],
    ['shows a dialog of the person', 13, 'waiting', 12],
  ] as const)('is believed if the status %s', (_name, second, state, since) => {
    const session = startTurn();
    session.hook(11, 'Stop', ANSWER);
    expect(session.look(second, state, since)).toEqual(['run.finished']);
  });

  it.each([
    ['t1', []],
    ['t0', ['run.finished']],
  ])('waits for a source that has long been busy only if it names this run (%s)', (run, types) => {
    const session = startTurn();
    session.hook(11, 'Stop', ANSWER);
    expect(session.look(13, 'busy', 1, { run })).toEqual(types);
  });

  it.each([
    ['UserPromptSubmit', 'run.started'],
    ['SessionEnd', 'session.ended'],
  ])('is confirmed by %s', (hook, type) => {
    const session = startTurn();
    session.hook(11, 'Stop', ANSWER);
    expect(session.hook(12, hook, { turn_id: 't2' })).toEqual(['run.finished', type]);
  });

  it('loses no answer if another hook continues the turn', () => {
    const session = startTurn();
    session.hook(11, 'Stop', ANSWER);
    session.hook(15, 'Stop', LAST);
    session.look(16, 'idle', 15);
    const answers = session.stored.filter(({ type }) => /run\.(answer|finished)$/.test(type));
    expect(answers.map(({ data }) => data?.summary)).toEqual(['Done.', 'Tested.']);
  });

  it('does not finish a turn that continues with a call and is then interrupted', () => {
    const session = startTurn();
    session.hook(11, 'Stop', ANSWER);
    session.hook(12, 'PreToolUse', CALL);
    expect(session.look(14, 'idle', 13).at(-1)).toBe('run.cancelled');
  });

  it('adds the last answer once to a turn that nobody observes', () => {
    const session = startTurn();
    session.isObserved = false;
    expect(session.hook(11, 'Stop', ANSWER)).toEqual(['run.finished']);
    expect(session.hook(15, 'Stop', LAST)).toEqual(['run.answer']);
    expect(session.hook(15, 'Stop', LAST)).toEqual([]);
  });

  it('leaves the turn open for a subagent in the background, whose notice continues it', () => {
    const session = startTurn();
    session.isObserved = false;
    session.hook(11, 'Stop', { ...ANSWER, background: true });
    expect(session.look(9000, UNKNOWN.state, 0)).toEqual([]);
    expect(session.look(9001.2, 'idle', 9001)).toEqual([]);
    const notice = { turn_id: 't2', prompt: '<task-notification></task-notification>' };
    expect(session.hook(9002, 'UserPromptSubmit', notice)).toEqual(['run.answer', 'run.continued']);
    session.hook(9003, 'Stop', { turn_id: 't2' });
    expect(session.stored.at(-1)).toMatchObject({ type: 'run.finished', run: 't1' });
  });

  it.each(['none', 'metadata'] as const)('stores no answer at %s', (ceiling) => {
    const session = startTurn({ ceiling });
    session.hook(11, 'Stop', ANSWER);
    session.hook(12, 'Stop', LAST);
    expect(session.look(13, 'idle', 12, { name: 'Secret plan' })).toEqual(['run.finished']);
    expect(JSON.stringify(session.stored)).not.toMatch(/Done|Tested|Secret/);
  });
});

it('an agent that vanishes during a turn has crashed, at its last sign of life', () => {
  const session = startAsking();
  expect(session.look(9999, 'gone', 0)).toEqual([
    'attention.resolved',
    'tool.unfinished',
    'run.failed',
    'session.ended',
  ]);
  expect(session.stored.at(-2)).toMatchObject({ subject: 'crashed', data: { reason: 'crashed' } });
  expect(session.stored.at(-1)).toMatchObject({
    time: new Date(START + 12_000).toISOString(),
    data: { reason: 'killed' },
  });
  expect(session.look(9999, 'gone', 0)).toEqual([]);
});

it.each([
  ['after its last answer', {}, 'run.finished'],
  ['while a subagent works on', { background: true }, 'run.failed'],
])('an agent that vanishes %s ends its turn accordingly', (_, members, end) => {
  const session = startTurn();
  session.hook(11, 'Stop', members);
  expect(session.look(12, 'gone', 11).slice(-2)).toEqual([end, 'session.ended']);
});

it('an agent that reports its exit during a turn was stopped', () => {
  const session = startTurn();
  expect(session.hook(11, 'SessionEnd')).toEqual(['run.cancelled', 'session.ended']);
  expect(session.look(12, 'gone', 11)).toEqual([]);
});

it('a turn has crashed if a new process resumes its session', () => {
  const session = startTurn();
  expect(session.hook(20, 'SessionStart')).toEqual(['session.started']);
  session.isRestarted = true;
  expect(session.hook(99, 'SessionStart')).toEqual(['run.failed', 'session.started']);
  expect(session.stored.at(-2)?.time).toBe(new Date(START + 20_000).toISOString());
});

it('a name is stored when it changes, also after a restart', async () => {
  const session = startTurn();
  expect(session.look(11, 'busy', 10, { name: 'Billing' })).toEqual(['session.named']);
  await session.restart();
  expect(session.look(12, 'busy', 10, { name: 'Billing' })).toEqual([]);
  expect(session.look(13, 'busy', 10, { name: 'Cart' })).toEqual(['session.named']);
});

it('only a compaction that a person asks for is a turn', () => {
  const session = startTurn();
  expect(session.hook(11, 'PreCompact', { trigger: 'auto' })).toEqual([]);
  expect(session.hook(12, 'PostCompact', { trigger: 'auto' })).toEqual(['session.compacted']);
  session.hook(13, 'Interrupt');
  const manual = { trigger: 'manual', turn_id: 't2' };
  expect(session.hook(14, 'PreCompact', manual)).toEqual(['run.started']);
  expect(session.hook(15, 'PostCompact', manual)).toEqual(['session.compacted', 'run.finished']);
});

describe('a run without a hook call for its start', () => {
  const NEXT = { turn_id: 't2' };
  const FROM_TRANSCRIPT = { events: [unannouncedPromptEvent('! ls')] };

  it('starts with its first call, and gets its prompt later, once', async () => {
    const session = startTurn();
    session.hook(11, 'Stop');
    expect(session.hook(13, 'PreToolUse', { ...CALL, ...NEXT })).toEqual([
      'run.finished',
      'run.started',
      'tool.requested',
    ]);
    await session.restart();
    expect(session.hook(12, 'Line', NEXT, FROM_TRANSCRIPT)).toEqual(['run.prompt']);
    await session.restart();
    expect(session.hook(12, 'Line', NEXT, FROM_TRANSCRIPT)).toEqual([]);
    expect(session.look(15, 'idle', 14)).toEqual(['tool.unfinished', 'run.cancelled']);
  });

  it('is not started by a subagent, or by a line from the past', () => {
    const session = startTurn();
    const ofSubagent = { ...CALL, ...NEXT, agent_id: 'a' };
    expect(session.hook(11, 'PreToolUse', ofSubagent)).toEqual(['tool.requested']);
    expect(session.hook(9, 'Line', { turn_id: 't0' }, FROM_TRANSCRIPT)).toEqual([]);
  });
});

it('work outside of a run counts if it began after the last run, and has lasted', async () => {
  const session = startTurn();
  session.hook(11, 'Interrupt');
  expect(session.look(13, 'busy', 10)).toEqual([]);
  expect(session.look(14.1, 'busy', 14)).toEqual([]);
  expect(session.look(15, 'busy', 14)).toEqual(['session.busy']);
  await session.restart();
  expect(session.look(16, 'busy', 14)).toEqual([]);
  expect(session.hook(17, 'Interrupt', { turn_id: 'shell' })).toEqual([]);
  expect(session.look(18, 'idle', 17)).toEqual(['session.idle']);
});

it.each([
  ['does not run', [], { option: 'deny' }],
  ['runs', [{ value: 'c1', startedAt: START }], undefined],
  ['cannot be seen', undefined, undefined],
])(
  'a cancelled request is denied only if its command does not run: it %s',
  (_, commands, answer) => {
    const session = startAsking();
    session.commands = commands;
    session.hook(13, 'Interrupt');
    const answered = session.stored.find(({ type }) => type === 'attention.answered');
    expect(answered?.data?.answer).toEqual(answer);
  },
);

it.each([
  ['cancelling', ['Refused'], {}, false],
  ['cancelling', ['Interrupt'], {}, false],
  ['cancelling', ['Interrupt', 'Refused'], {}, false],
  ['cancelling', ['Refused'], { reason: 'Not today' }, true],
  ['pausing', ['Refused'], {}, true],
  ['pausing', ['Interrupt'], {}, true],
])('while a turn is %s, %j with %j is a denial: %s', async (phase, hooks, members, isDenial) => {
  const session = startAsking();
  session.commands = [];
  session.steer(phase);
  await session.restart();
  for (const hook of hooks) session.hook(13, hook, { ...CALL, ...members });
  expect(session.stored.map(({ type }) => type)).toContain('attention.resolved');
  const ends = session.stored.filter(({ type }) => /answered|tool\.status/.test(type));
  expect(ends.length > 0).toBe(isDenial);
});
