import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import {
  addEvent,
  buildActivity,
  type Call,
  type Change,
  emptyActivity,
  readPermission,
  type Request,
  type SessionActivity,
  toOverview,
  type Turn,
  type Usage,
} from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

interface Rows {
  readonly activity: SessionActivity;
  readonly turns: readonly Turn[];
  readonly calls: readonly Call[];
  readonly requests: readonly Request[];
  readonly usages: readonly Usage[];
}

function read(events: readonly AepEvent[]): Rows {
  const rows = new Map<string, Change>();
  const activity = buildActivity(SOURCE, 's', events, (change) =>
    rows.set(`${change.kind} ${change.row.number}`, structuredClone(change)),
  );
  const of = <Row>(kind: Change['kind']): Row[] =>
    [...rows.values()].filter((change) => change.kind === kind).map(({ row }) => row as Row);
  return {
    activity,
    turns: of('turn'),
    calls: of('call'),
    requests: of('request'),
    usages: of('usage'),
  };
}

const tool = (name: string, more = {}): { data: { tool: { name: string } } } => ({
  data: { tool: { name }, ...more },
});

describe('turns', () => {
  it('have the prompt, the answer and the calls between them', () => {
    const event = writer();
    const { turns, activity } = read([
      event('session.started', { data: { cwd: '/home/kim/shop', 'gen_ai.request.model': 'm-1' } }),
      event('run.started', { run: 'r', data: { prompt: 'Add a test' } }),
      event('tool.requested', { run: 'r', ...tool('Bash') }),
      event('tool.completed', { run: 'r', cause: 'e2', ...tool('Bash', { duration_ms: 700 }) }),
      event('run.finished', { run: 'r', data: { summary: 'Added' } }),
    ]);
    expect(turns).toMatchObject([
      {
        number: 1,
        run: 'r',
        prompt: 'Add a test',
        answer: 'Added',
        outcome: 'finished',
        startedAt: START + 1000,
        endedAt: START + 4000,
        calls: 1,
        toolMs: 700,
      },
    ]);
    expect(activity).toMatchObject({
      folder: '/home/kim/shop',
      model: 'm-1',
      turns: 1,
      calls: 1,
      failedCalls: 0,
    });
  });

  it('stay open while an import adds earlier ones', () => {
    const event = writer();
    const at = (minute: number): { at: number } => ({ at: minute * 60 });
    const { activity } = read([
      event('run.started', { run: 'now', ...at(50) }),
      event('tool.requested', { run: 'now', ...at(51), ...tool('Bash') }),
      ...[1, 2, 3, 4, 5, 6].flatMap((minute) => [
        event('run.started', { run: `past-${minute}`, ...at(minute) }),
        event('tool.requested', { run: `past-${minute}`, ...at(minute), ...tool('Read') }),
        event('run.finished', { run: `past-${minute}`, ...at(minute) }),
      ]),
    ]);
    expect(activity).toMatchObject({
      turns: 7,
      calls: 7,
      openCalls: [
        { tool: 'Bash', outcome: 'running' },
        { tool: 'Read', outcome: 'unfinished' },
      ],
    });
    expect(activity.recentTurns.at(-1)).toMatchObject({ run: 'now', outcome: 'working', calls: 1 });
  });

  it('end without a report when the next one starts', () => {
    const event = writer();
    const { turns, calls } = read([
      event('run.started', { run: 'r1' }),
      event('tool.requested', { run: 'r1', ...tool('Bash') }),
      event('run.started', { run: 'r2' }),
    ]);
    expect(turns.map(({ outcome }) => outcome)).toEqual(['unfinished', 'working']);
    expect(calls.map(({ outcome }) => outcome)).toEqual(['unfinished']);
  });

  it('continue when a call follows an end that was only assumed', () => {
    const event = writer();
    const { turns } = read([
      event('run.started', { run: 'r1' }),
      event('run.started', { run: 'r2' }),
      event('tool.requested', { run: 'r1', ...tool('Bash') }),
    ]);
    expect(turns.map(({ outcome }) => outcome)).toEqual(['working', 'working']);
  });

  it('exist even if their start is missing', () => {
    const event = writer();
    const { turns } = read([
      event('run.failed', { run: 'r', at: 60, data: { reason: 'usage_limit', duration_ms: 5000 } }),
    ]);
    expect(turns).toMatchObject([
      {
        outcome: 'limited',
        error: 'usage_limit',
        startedAt: START + 55_000,
        endedAt: START + 60_000,
      },
    ]);
  });

  it('have the first of two ends', () => {
    const event = writer();
    const { turns } = read([
      event('run.started', { run: 'r' }),
      event('run.failed', { run: 'r', data: { reason: 'x' } }),
      event('run.finished', { run: 'r' }),
    ]);
    expect(turns).toMatchObject([{ outcome: 'failed', endEvent: 'e1' }]);
  });
});

describe('calls', () => {
  it('are paired by cause, else by call id', () => {
    const event = writer();
    const call = (call_id: string, more = {}): { data: JsonObject } => ({
      data: { tool: { name: 'Bash', call_id }, ...more },
    });
    const { calls } = read([
      event('tool.requested', call('a', { args: { command: 'make' } })),
      event('tool.requested', call('b', { args_redacted: { file_path: '/x' } })),
      event('tool.failed', call('a', { error: { type: 'exit', message: 'exit code 2' } })),
      event('tool.completed', { cause: 'e1' }),
    ]);
    expect(calls).toMatchObject([
      { number: 1, text: 'make', outcome: 'failed', error: 'exit code 2', ms: 2000 },
      { number: 2, text: '/x', outcome: 'completed', ms: 2000 },
    ]);
  });

  it.each([
    [{ pattern: 'TODO', path: '/shop' }, 'TODO'],
    [{ dir_path: '/shop' }, '/shop'],
    [{ absolute_path: '/shop/a.ts' }, '/shop/a.ts'],
  ])('a call with the input %j has the text %s', (args, text) => {
    expect(read([writer()('tool.requested', tool('Search', { args }))]).calls).toMatchObject([
      { text },
    ]);
  });

  it('count as failed if their status is an error', () => {
    const event = writer();
    const { activity, calls } = read([
      event('tool.requested', tool('Bash')),
      event('tool.completed', { cause: 'e0', ...tool('Bash', { status: 'error' }) }),
    ]);
    expect(calls[0]?.outcome).toBe('failed');
    expect(activity.failedCalls).toBe(1);
  });

  it('are counted even if only their end is known', () => {
    const event = writer();
    const { calls } = read([
      event('tool.completed', { at: 10, ...tool('Read', { duration_ms: 4000 }) }),
    ]);
    expect(calls).toMatchObject([
      {
        tool: 'Read',
        startedAt: START + 6000,
        endedAt: START + 10_000,
        ms: 4000,
        outcome: 'completed',
        startEvent: null,
      },
    ]);
  });

  it('get their end even after the turn has ended', () => {
    const event = writer();
    const { calls } = read([
      event('run.started', { run: 'r' }),
      event('tool.requested', { run: 'r', ...tool('Bash') }),
      event('run.finished', { run: 'r' }),
      event('tool.completed', { run: 'r', cause: 'e1', ...tool('Bash') }),
    ]);
    expect(calls).toMatchObject([{ outcome: 'completed', endedAt: START + 3000 }]);
  });

  it('have no half characters where a long text is cut', () => {
    const event = writer();
    const { calls } = read([
      event('tool.requested', tool('Bash', { args: { command: `${'a'.repeat(999)}😀` } })),
    ]);
    expect(calls[0]?.text).toBe('a'.repeat(999));
  });
});

describe('requests', () => {
  const ask = {
    subject: 'Bash',
    data: { kind: 'permission', prompt: 'rm -r build?', respond_via: ['control'] },
  };

  it('say who answered, what, and how long the agent waited', () => {
    const event = writer();
    const { activity, requests } = read([
      event('attention.requested', ask),
      event('attention.answered', {
        at: 90,
        subject: 'e0',
        data: { answer: { option: 'allow' }, by: 'kim', via: 'control' },
      }),
      event('attention.resolved', { at: 90, subject: 'e0', data: { resolution: 'answered' } }),
    ]);
    expect(requests).toMatchObject([
      {
        kind: 'permission',
        tool: 'Bash',
        text: 'rm -r build?',
        respondVia: 'control',
        outcome: 'answered',
        answer: 'allow',
        answeredBy: 'kim',
        settledAt: START + 90_000,
      },
    ]);
    expect(activity.waitedMs).toBe(90_000);
  });

  it.each([
    ['e0', 'e1'],
    ['e1', 'e0'],
  ])('a session counts overlapping waits once, if %s ends before %s', (first, second) => {
    const event = writer();
    const { activity } = read([
      event('attention.requested', ask),
      event('attention.requested', { ...ask, at: 10 }),
      event('attention.answered', { at: 60, subject: first }),
      event('attention.answered', { at: 90, subject: second }),
    ]);
    expect(activity.waitedMs).toBe(90_000);
  });

  it.each([
    ['attention.timeout', {}, 'expired'],
    ['attention.resolved', { resolution: 'auto' }, 'auto'],
    ['attention.resolved', { resolution: 'dismissed' }, 'dismissed'],
    ['session.ended', {}, 'dismissed'],
  ])('are settled by %s %j', (type, data, outcome) => {
    const event = writer();
    expect(
      read([event('attention.requested', ask), event(type, { subject: 'e0', data })]).requests,
    ).toMatchObject([{ outcome }]);
  });

  it('stay open after their turn, until the agent closes them', () => {
    const event = writer();
    const events = [
      event('run.started', { run: 'r' }),
      event('attention.requested', { run: 'r', ...ask }),
      event('run.finished', { run: 'r' }),
    ];
    expect(read(events).requests).toMatchObject([{ outcome: 'open' }]);
  });
});

it('a call fails after its end if only a transcript knows it', () => {
  const event = writer();
  const tool = { name: 'Bash', call_id: 'c' };
  const activity = emptyActivity(SOURCE, 's');
  const add = (type: string, data?: object): readonly unknown[] =>
    addEvent(activity, event(type, { run: 'r', data: { tool, ...data } }));
  add('run.started');
  add('tool.completed', { status: 'unknown' });
  expect(activity).toMatchObject({ calls: 1, failedCalls: 0 });
  add('run.finished');
  expect(add('x.codex.tool.status', { status: 'error' })).toMatchObject([
    { kind: 'correction', row: { number: 1, outcome: 'failed', errorLine: null } },
    { kind: 'turn', row: { failedCalls: 1 } },
  ]);
  expect(add('x.codex.tool.status', { status: 'error' })).toEqual([]);
  expect(activity).toMatchObject({ calls: 1, failedCalls: 1 });
});

describe('usage', () => {
  it('totals that repeat the usage of each response are not counted again', () => {
    const event = writer();
    const data = { 'gen_ai.usage.input_tokens': 5, 'aepkit.itemized': true };
    const { activity } = read([
      event('run.started', { run: 'r' }),
      event('x.aepkit.run.usage', { run: 'r', data: { models: [{ input: 5 }] } }),
      event('run.finished', { run: 'r', data }),
    ]);
    expect(activity.inputTokens).toBe(5);
  });

  it.each([
    ['reports none', {}, 7, null],
    ['reports its own', { 'gen_ai.usage.input_tokens': 10 }, 10, null],
    ['reports only a cost', { cost: { currency: 'USD', total: 1 } }, 7, 1],
  ])("the tokens of a run's calls count once if it %s", (_, data, tokens, cost) => {
    const event = writer();
    const rows = new Map<number, { inputTokens: number; cost: number | null }>();
    const call = (count: number) =>
      event('tool.completed', { run: 'r', data: { 'gen_ai.usage.input_tokens': count } });
    const start = event('run.started', { run: 'r' });
    const events = [start, call(3), call(4), event('run.finished', { run: 'r', data })];
    const activity = buildActivity(SOURCE, 's', events, ({ kind, row }) => {
      if (kind === 'usage') rows.set(row.number, row);
    });
    expect([...rows.values()]).toMatchObject([{ inputTokens: tokens, cost }]);
    expect([activity.inputTokens, activity.recentTurns[0]?.inputTokens]).toEqual([tokens, tokens]);
  });

  it.each([
    'x.aepkit.run.usage tool.completed run.finished',
    'tool.completed x.aepkit.run.usage tool.completed run.finished',
    'run.started tool.completed run.failed',
    'run.started tool.completed run.cancelled session.ended',
    'run.started tool.completed session.ended',
  ])('tokens count once in %s', (types) => {
    const event = writer();
    const events = types.split(' ').map((type) => {
      const data = /usage|tool/.test(type) ? { 'gen_ai.usage.input_tokens': 10 } : {};
      return event(type, type === 'session.ended' ? {} : { run: 'r', data });
    });
    expect(read(events).activity.inputTokens).toBe(10);
  });

  it.each([{}, { 'gen_ai.usage.input_tokens': 10 }])(
    'tokens count once in 25 concurrent runs that end with %j',
    (data) => {
      const event = writer();
      const runs = Array.from({ length: 25 }, (_, index) => `r${index}`);
      const calls = runs.flatMap((run) => [
        event('run.started', { run }),
        event('tool.completed', { run, data: { 'gen_ai.usage.input_tokens': 10 } }),
      ]);
      const ends = runs.map((run) => event('run.finished', { run, data }));
      expect(read([...calls, ...ends]).activity.inputTokens).toBe(250);
    },
  );

  it("a call's tokens don't count once its run has reported some", () => {
    const event = writer();
    const { activity } = read([
      event('run.started', { run: 'r' }),
      event('x.aepkit.run.usage', { run: 'r', data: { models: [{ input: 5 }] } }),
      event('tool.completed', { run: 'r', data: { 'gen_ai.usage.input_tokens': 3 } }),
    ]);
    expect(activity.inputTokens).toBe(5);
  });

  it('is what the end of a turn and later reports state together', () => {
    const event = writer();
    const models = [
      {
        model: 'big',
        requests: 2,
        input: 1000,
        output: 20,
        cache_read: 900,
        cache_write: 50,
        cache_write_1h: 40,
      },
      { model: 'small', requests: 1, input: 10, output: 1 },
    ];
    const { activity, turns, usages } = read([
      event('run.started', { run: 'r' }),
      event('run.finished', {
        run: 'r',
        data: { 'gen_ai.usage.input_tokens': 5, 'gen_ai.usage.output_tokens': 3 },
      }),
      event('x.claude-code.run.usage', {
        run: 'r',
        cause: 'e1',
        data: { models, cost: { currency: 'USD', total: 0.25 } },
      }),
    ]);
    expect(usages).toMatchObject([
      { turn: 1, model: null, inputTokens: 5, outputTokens: 3, cost: null },
      {
        turn: 1,
        model: 'big',
        requests: 2,
        inputTokens: 1000,
        cacheReadTokens: 900,
        cacheWrite1hTokens: 40,
        cost: 0.25,
        currency: 'USD',
      },
      { turn: 1, model: 'small', inputTokens: 10, cost: 0, currency: 'USD' },
    ]);
    const total = {
      inputTokens: 1015,
      outputTokens: 24,
      cacheReadTokens: 900,
      cacheWriteTokens: 50,
    };
    expect(turns[0]).toMatchObject(total);
    expect(activity).toMatchObject(total);
  });
});

it('rejects an Event that comes before one that was added', () => {
  const event = writer();
  const events = [event('run.started'), event('run.finished')];
  const activity = emptyActivity(SOURCE, 's');
  addEvent(activity, events[1]!);
  expect(() => addEvent(activity, events[0]!)).toThrow(RangeError);
  expect(() => addEvent(activity, events[1]!)).toThrow(RangeError);
});

it.each([
  [
    'Permission requested: Bash — Clear old output\nrm -r build &&\nmake',
    'rm -r build &&\nmake',
    'Clear old output',
  ],
  ['Permission requested: Bash\nls — (quietly)', 'ls — (quietly)', null],
  ['Permission requested: Bash — ls (Look)', 'ls (Look)', null],
  ['Permission requested: Bash', 'Bash', null],
  ['Which region?\nAll of them?', 'Which region?\nAll of them?', null],
])(
  'readPermission separates what the agent wants to do from the reason: %j',
  (prompt, what, why) => {
    expect(readPermission(prompt)).toEqual({ what, why });
  },
);

const COLOUR = { id: '1', label: 'Which colour?' };

it.each([
  ['asks 1 question', 'Ask', [COLOUR], 'Which colour?'],
  ['asks 2 questions', 'Ask', [COLOUR, { id: '2', label: 'Size?' }], 'Which colour? (and 1 more)'],
  ['asks a question', 'Ask', [{ id: '1', label: '1' }], null],
  ['requests permission: Bash', 'Bash', [], null],
  ['requests input (2 fields)', undefined, [], 'The agent requests input (2 fields)'],
  ['requests permission: rm -r build', 'Bash', [], 'bot requests permission: rm -r build'],
  ['asks which shop to close', 'Ask', [COLOUR], 'bot asks which shop to close'],
])('a request with the prompt "bot %s" gets wording for people', (words, subject, fields, text) => {
  const request = writer()('attention.requested', { data: { prompt: `bot ${words}`, fields } });
  const event = { ...request, agent: 'bot', ...(subject === undefined ? {} : { subject }) };
  expect(read([event]).requests).toMatchObject([{ text }]);
});

it('calls have the exit code that the agents report', () => {
  const event = writer();
  const { calls } = read([
    event('tool.failed', tool('Bash', { error: { message: 'Exit code 2\noops' } })),
    event(
      'tool.completed',
      tool('Bash', { status: 'error', result: { llmContent: 'Output: oops\nExit Code: 1\n' } }),
    ),
  ]);
  expect(calls.map(({ exitCode }) => exitCode)).toEqual([2, 1]);
});

it('a call of Gemini CLI has the exit code at the end of a long output', () => {
  const llmContent = `Output: make\nexit code 7\n${'oops\n'.repeat(500)}Exit Code: 2\nProcess Group PGID: 7`;
  const { calls } = read([
    writer()('tool.completed', tool('Bash', { status: 'error', result: { llmContent } })),
  ]);
  expect(calls).toMatchObject([{ exitCode: 2 }]);
});

it('the overview has the branch, and how long the running call took last time', () => {
  const event = writer();
  const { activity } = read([
    event('tool.requested', tool('Bash', { args_digest: 'same' })),
    event('tool.completed', { cause: 'e0', ...tool('Bash', { duration_ms: 700 }) }),
    event('x.a.session.branch', { data: { branch: 'prices' } }),
    event('tool.requested', tool('Bash', { args_digest: 'same' })),
  ]);
  expect(toOverview(activity, START)).toMatchObject({ branch: 'prices', doing: { usualMs: 700 } });
});
