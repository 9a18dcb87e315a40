import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { describe, expect, it } from 'vitest';

import { hooksOf, testAdapter, types } from './support.js';

const UNFINISHED = 'x.testy.tool.unfinished';

describe('a tool call without an end', () => {
  it.each([
    [
      'the next run starts',
      'Prompt',
      ['attention.resolved', UNFINISHED, 'run.cancelled', 'run.started'],
    ],
    ['its run is cancelled', 'Stopped', ['attention.resolved', UNFINISHED, 'run.cancelled']],
    [
      'the session ends',
      'End',
      ['attention.resolved', UNFINISHED, 'run.cancelled', 'session.ended'],
    ],
  ])('a tool call without an end is marked as unfinished when %s [T-020]', (_, hook, expected) => {
    const call = hooksOf();
    call('Prompt', { turn: 'r1' });
    const [tool] = call('Tool', { tool: 'T', id: 'c1' });
    call('Ask', { tool: 'T', id: 'c1' });
    const events = call(hook);
    expect(types(events)).toEqual(expected);
    expect(events[1]).toMatchObject({
      cause: tool?.id,
      run: 'r1',
      subject: 'T',
      capture: 'metadata',
      data: { tool: { name: 'T', call_id: 'c1' }, inferred: true },
    });
  });

  it('the end of a group of calls marks the open ones once, and a late end still closes them', () => {
    const call = hooksOf();
    const [tool] = call('Tool', { tool: 'T', id: 'c1' });
    call('Tool', { tool: 'T', id: 'c2' });
    call('ToolDone', { tool: 'T', id: 'c2' });
    expect(call('Round', { ids: ['c1', 'c2'] }).map(({ type, data }) => [type, data])).toEqual([
      [UNFINISHED, { tool: { name: 'T', call_id: 'c1' }, inferred: true }],
    ]);
    expect(call('Round', { ids: ['c1', 'c2'] })).toEqual([]);
    expect(call('ToolDone', { tool: 'T', id: 'c1' })).toMatchObject([
      { type: 'tool.completed', cause: tool?.id },
    ]);
    expect(types(call('End'))).toEqual(['session.ended']);
  });

  it('a tool call stays open when its run finishes, because a subagent may still run it', () => {
    const call = hooksOf();
    call('Prompt');
    call('Tool', { tool: 'T', id: 'c1' });
    expect(types(call('Done'))).toEqual(['run.finished']);
    expect(types(call('ToolDone', { tool: 'T', id: 'c1' }))).toEqual(['tool.completed']);
  });

  it('the oldest tool call is marked and forgotten if a thousand others are open', () => {
    const call = hooksOf();
    for (let n = 0; n < 1000; n += 1) call('Tool', { tool: 'T', id: `c${n}` });
    expect(types(call('Tool', { tool: 'T', id: 'c1000' }))).toEqual(['tool.requested', UNFINISHED]);
    expect(call('ToolDone', { tool: 'T', id: 'c0' })[0]?.cause).toBeUndefined();
    expect(call('End')).toHaveLength(1001);
  });
});

describe('a hook call that is reported twice', () => {
  it('a hook call that is reported twice makes its Events once, by the ids of the agent', () => {
    const call = hooksOf();
    const twice = (hook: string, members: Record<string, unknown>): string[][] => [
      types(call(hook, members)),
      types(call(hook, members)),
    ];
    const tool = { tool: 'T', id: 'c1', input: 1 };
    expect(twice('Prompt', { turn: 'r1' })).toEqual([['run.started'], []]);
    expect(twice('Tool', tool)).toEqual([['tool.requested'], []]);
    expect(twice('Ask', { ...tool, id: undefined })).toEqual([['attention.requested'], []]);
    expect(twice('ToolDone', tool)).toEqual([
      ['attention.answered', 'attention.resolved', 'tool.completed'],
      [],
    ]);
    expect(twice('Form', { form: 'f', schema: { properties: { a: {} } } })).toEqual([
      ['attention.requested'],
      [],
    ]);
    for (const hook of ['Subagent', 'SubagentDone', 'Subagent']) {
      expect(twice(hook, { subagent: 'h' })).toHaveLength(2);
    }
    expect(twice('Done', {})).toEqual([['run.finished'], []]);
    expect(twice('End', {})).toEqual([['attention.resolved', 'session.ended'], []]);
  });

  it('a start that is reported twice is one Event, also with a prompt in between', () => {
    let time = 0;
    const call = hooksOf(testAdapter({ now: () => time }));
    expect(types(call('Start'))).toEqual(['session.started']);
    expect(call('Start')).toEqual([]);
    call('Prompt');
    time += 1000;
    expect(call('Start')).toEqual([]);
  });

  it('a session starts again after an end, after a run, some time later, or with other data', () => {
    let time = 0;
    const call = hooksOf(testAdapter({ now: () => time }));
    const startTwice = (model = 'a'): string[] =>
      types([...call('Start', { model }), ...call('Start', { model })]);
    for (const hooks of [[], ['End'], ['End'], ['Prompt', 'Done']]) {
      for (const hook of hooks) call(hook);
      expect(startTwice()).toEqual(['session.started']);
    }
    time += 6000;
    expect(startTwice()).toEqual(['session.started']);
    expect(startTwice('b')).toEqual(['session.started']);
  });

  it('two questions about one call, and calls that look the same, are not mistaken for duplicates', () => {
    const call = hooksOf(testAdapter({ ceiling: 'full' }));
    call('Tool', { tool: 'T', id: 'c1', input: 1 });
    call('Tool', { tool: 'T', id: 'c2', input: 1 });
    for (const prompt of ['run it?', 'run it?', 'with network?']) {
      expect(call('Ask', { tool: 'T', input: 1, prompt })).toHaveLength(1);
    }
    expect(call('Ask', { tool: 'T', input: 1, prompt: 'run it?' })).toEqual([]);
  });
});

describe('a session', () => {
  it('a session ends once, and each later end has a type of its own [T-021, T-235]', () => {
    const call = hooksOf();
    call('Prompt');
    expect(types(call('Failed', { error: 'limit' }))).toEqual(['run.failed']);
    for (const hook of ['Failed', 'Done', 'Stopped']) expect(call(hook)).toEqual([]);
    expect(types(call('End'))).toEqual(['session.ended']);
    expect(call('End')).toEqual([]);
    for (const hook of ['Start', 'Prompt']) {
      call(hook);
      expect(types(call('End')).at(-1)).toBe('x.testy.session.ended');
      expect(call('End')).toEqual([]);
    }
  });

  it('a run continues when a subagent stops', () => {
    const call = hooksOf();
    call('Prompt', { turn: 'r1' });
    for (const hook of ['Prompt', 'Done', 'Failed', 'Stopped', 'End']) {
      expect(call(hook, { helping: 'h1', turn: 'other' })).toEqual([]);
    }
    expect(call('Tool', { tool: 'T', helping: 'h1' })).toMatchObject([
      { type: 'tool.requested', run: 'r1', data: { subagent: 'h1' } },
    ]);
    expect(call('Done')).toMatchObject([{ type: 'run.finished', run: 'r1' }]);
  });
});

describe('a request', () => {
  it('a request about a tool call is answered by its end, or closed if the call is denied', () => {
    const call = hooksOf();
    const [tool] = call('Tool', { tool: 'T', input: 1 });
    const [asked] = call('Ask', { tool: 'T', input: 1 });
    expect(asked?.cause).toBe(tool?.id);
    expect(
      call('ToolDone', { tool: 'T', input: 1 }).map(({ type, subject, data }) => [
        type,
        subject,
        data,
      ]),
    ).toMatchObject([
      ['attention.answered', asked?.id, { answer: { option: 'allow' }, via: 'oob' }],
      ['attention.resolved', asked?.id, { resolution: 'answered' }],
      ['tool.completed', 'T', {}],
    ]);
    call('Tool', { tool: 'T', input: 2 });
    call('Ask', { tool: 'T', input: 2 });
    expect(
      call('ToolDenied', { tool: 'T', input: 2, rule: 'r' }).map(({ type, data }) => [type, data]),
    ).toMatchObject([
      ['attention.resolved', { resolution: 'auto' }],
      ['tool.denied', { by: 'policy', rule: 'r' }],
    ]);
  });

  it('the end of a call answers an earlier request if it can mean no other', () => {
    const call = hooksOf();
    call('Ask', { tool: 'T', input: 1 });
    call('Tool', { tool: 'T', id: 'c1', input: 1 });
    expect(types(call('ToolDone', { tool: 'T', id: 'c1' }))).toEqual([
      'attention.answered',
      'attention.resolved',
      'tool.completed',
    ]);
    call('Ask', { tool: 'T', input: 1 });
    call('Ask', { tool: 'T', input: 2 });
    call('Tool', { tool: 'T', id: 'c2', input: 2 });
    expect(types(call('ToolDone', { tool: 'T', id: 'c2' }))).toEqual(['tool.completed']);
  });

  it('a better request replaces that of a notification, and keeps another from being made', () => {
    const call = hooksOf();
    call('Tool', { tool: 'T' });
    expect(types(call('Hint'))).toEqual(['attention.requested']);
    expect(call('Hint')).toEqual([]);
    expect(types(call('Ask', { tool: 'T' }))).toEqual([
      'attention.resolved',
      'attention.requested',
    ]);
    expect(call('Hint')).toEqual([]);
  });

  it('the next prompt answers a request for input', () => {
    const call = hooksOf();
    expect(call('Idle')[0]).toMatchObject({
      subject: 'idle',
      severity: 'notice',
      data: { prompt: 'testy requests input: idle', respond_via: ['oob'] },
    });
    expect(types(call('Prompt'))).toEqual([
      'attention.answered',
      'attention.resolved',
      'run.started',
    ]);
  });

  it.each([
    ['metadata', { size: 3, color: 'green' }, 'metadata'],
    ['redacted', { size: 3, color: 'green', note: '***' }, 'redacted'],
    ['full', { size: 3, color: 'green', note: 'my words' }, 'full'],
  ] as const)(
    'the answer to a form shows at %s choices, numbers and the text that the level allows [T-107]',
    (ceiling, shown, capture) => {
      const schema = {
        required: ['size'],
        properties: {
          size: { type: 'integer' },
          color: { enum: ['red', 'green'] },
          note: { type: 'string' },
          odd: { enum: ['a', 'a'] },
        },
      };
      const values = { size: 3, color: 'green', note: 'my words', odd: 'a', other: 1 };
      const call = hooksOf(testAdapter({ ceiling }));
      expect(call('Form', { form: 'f', schema })).toHaveLength(1);
      const [given] = call('Filled', { form: 'f', ok: true, values });
      expect([given?.capture, given?.data]).toEqual([
        capture,
        { answer: { values: shown }, via: 'oob' },
      ]);
      call('Form', { form: 'f', schema });
      expect(call('Filled', { form: 'f', values }).map(({ data }) => data)).toEqual([
        { resolution: 'dismissed' },
      ]);
      expect(call('Filled', { form: 'f', ok: true, values })).toEqual([]);
    },
  );
});

it('adapter makes a valid stream of any hooks in any order', () => {
  const hooks = [
    'Start',
    'Prompt',
    'Tool',
    'Ask',
    'Hint',
    'Idle',
    'ToolDone',
    'ToolFailed',
    'ToolDenied',
    'Round',
    'Done',
    'Failed',
    'Stopped',
    'End',
    'Agent',
    'Two',
    'Nothing',
    'Unlisted',
  ];
  let seed = 7;
  const random = (n: number): number => (seed = (seed * 48_271) % 2_147_483_647) % n;
  for (let round = 0; round < 40; round += 1) {
    const call = hooksOf(
      testAdapter({ ceiling: (['metadata', 'redacted', 'full'] as const)[round % 3]! }),
    );
    const validator = new StreamValidator();
    for (let step = 0; step < 40; step += 1) {
      const hook = hooks[random(hooks.length)] ?? 'Start';
      for (const event of call(hook, {
        tool: `T${random(2)}`,
        id: random(2) === 0 ? undefined : `c${random(3)}`,
        ids: ['c0', 'c1'],
        input: random(2),
      })) {
        expect([
          hook,
          validatePayload(event),
          validator.push(event).filter(({ severity }) => severity === 'error'),
        ]).toEqual([hook, [], []]);
      }
    }
    call('End').map((event) => validator.push(event));
    expect(validator.end().filter(({ severity }) => severity === 'error')).toEqual([]);
  }
});
