import { readFileSync } from 'node:fs';

import type { JsonObject } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { readSpan, readTrace, TraceBuffer } from '../../src/otlp/genai.js';
import { decodeTraces, type Span } from '../../src/otlp/index.js';
import { AGENT, buildSpan, idOf, MODEL, TOOL, TRACE_ID } from './support.js';

const SESSION = { ...AGENT, 'gen_ai.conversation.id': 'c1' };
const toPayloads = (spans: Span[], isComplete = true) =>
  readTrace(spans.map(readSpan), { isComplete }).map(({ steps }) =>
    steps.map(({ payload }) => payload),
  );
const toHooks = (spans: Span[], isComplete = true) =>
  toPayloads(spans, isComplete).map((turn) =>
    turn.map((each) => each.hook_event_name as string).join(' '),
  );

describe('readTrace', () => {
  it('finds parallel turns below an HTTP span, and ends a session that is only a trace', () => {
    const spans = [
      buildSpan(1, 0),
      buildSpan(3, 1, AGENT),
      buildSpan(2, 1, AGENT, { endMs: 9000 }),
    ];
    expect(toHooks(spans)).toEqual([
      'SessionStart UserPromptSubmit Stop',
      'SessionStart UserPromptSubmit Stop SessionEnd',
    ]);
  });

  const CHAT = { 'gen_ai.operation.name': 'chat' };
  const tokens = (count: number | string) => ({ 'gen_ai.usage.input_tokens': count });

  // Each span is below the one before it.
  it.each<[string, JsonObject[]]>([
    [
      'the agent span repeats them',
      [{ ...AGENT, ...tokens(300) }, {}, { ...CHAT, ...tokens(300) }],
    ],
    [
      'two libraries report one request',
      [AGENT, { ...CHAT, ...tokens(300) }, { ...CHAT, ...tokens(300) }],
    ],
    ['only the inner model span has them', [AGENT, CHAT, { ...CHAT, ...tokens(300) }]],
    [
      'only the outer model span has them',
      [AGENT, { ...CHAT, ...tokens(300) }, { ...CHAT, ...tokens(0) }],
    ],
    ['only the agent span has them', [{ ...AGENT, ...tokens(300) }, CHAT]],
    ['only a subagent has them', [AGENT, TOOL, { ...AGENT, ...tokens(300) }]],
    ['an unknown span has them, as text', [AGENT, tokens('300')]],
  ])('counts tokens once, for the model named above, if %s', (_what, [root, ...others]) => {
    const chain = [{ ...root, 'gen_ai.request.model': 'gpt-4o' }, ...others];
    const steps = toPayloads(chain.map((each, index) => buildSpan(index + 1, index, each))).flat();
    const usages = steps.filter(({ input }) => input !== undefined);
    expect(usages).toMatchObject([{ hook_event_name: 'Usage', input: 300, model: 'gpt-4o' }]);
  });

  it('makes no turn of unknown spans, even if they have tokens', () => {
    expect(toHooks([buildSpan(1, 0, tokens(300))])).toEqual([]);
  });

  it.each([
    ['openllmetry/01-traces.pb', 'protobuf', 'minus two in Oslo'],
    ['strands/01-traces.json', 'json', [{ text: 'minus two in Oslo' }]],
    ['strands-latest/01-traces.json', 'json', [{ text: 'minus two in Oslo' }]],
  ] as const)(
    'knows every span of %s, and finds the arguments and result of its call',
    (name, encoding, result) => {
      const body = readFileSync(new URL(`./recordings/${name}`, import.meta.url));
      const { spans } = decodeTraces(body, encoding);
      expect(spans.filter((span) => readSpan(span).role === undefined)).toEqual([]);
      expect(toPayloads([...spans]).flat()).toContainEqual(
        expect.objectContaining({
          tool_name: 'weather',
          tool_input: { city: 'Oslo' },
          tool_response: result,
        }),
      );
    },
  );

  it('makes one turn of the spans whose agent span never comes, but only when it stops waiting', () => {
    const spans = [buildSpan(2, 1, MODEL), buildSpan(3, 1, TOOL)];
    expect(toHooks(spans, false)).toEqual([]);
    expect(toHooks(spans)).toEqual([
      'SessionStart UserPromptSubmit Usage PreToolUse PostToolUse Stop SessionEnd',
    ]);
  });

  it('ignores a cycle of parents, and reads a chain of any depth', () => {
    expect(
      toHooks([buildSpan(1, 2, AGENT), buildSpan(2, 1, TOOL), buildSpan(3, 3, MODEL)]),
    ).toEqual([]);
    const chain = Array.from({ length: 20_000 }, (_, index) => buildSpan(index + 1, index));
    expect(toHooks([...chain, buildSpan(30_000, 20_000, SESSION)])).toHaveLength(1);
  });

  it.each([
    ['user_reject', 'PermissionRequest PermissionReply'],
    ['config', 'PermissionDenied'],
  ])('reports a call that %s has denied', (source, hooks) => {
    const name = 'claude_code.tool.blocked_on_user';
    const denial = buildSpan(3, 2, { decision: 'reject', source }, { name });
    expect(toHooks([buildSpan(1, 0, SESSION), buildSpan(2, 1, TOOL), denial])).toEqual([
      `SessionStart UserPromptSubmit PreToolUse ${hooks} Stop`,
    ]);
  });

  it('the steps of a denied call stay in proportion to its deeply nested input', () => {
    const input = `{"a":${'['.repeat(90)}${'0,'.repeat(10_000)}0${']'.repeat(90)}}`;
    const name = 'claude_code.tool.blocked_on_user';
    const spans = [
      buildSpan(1, 0, SESSION),
      buildSpan(2, 1, { ...TOOL, 'gen_ai.tool.call.arguments': input }),
      buildSpan(3, 2, { decision: 'reject', source: 'user_reject' }, { name }),
    ];
    const { length } = JSON.stringify(readTrace(spans.map(readSpan)));
    expect(length).toBeGreaterThan(input.length);
    expect(length).toBeLessThan(5 * input.length);
  });

  it('reads the ai.* names of the AI SDK', () => {
    const prompt = JSON.stringify({
      messages: [{ role: 'user', content: [{ type: 'text', text: 'Hi' }] }],
    });
    const [turn] = toPayloads([
      buildSpan(
        1,
        0,
        { 'ai.operationId': 'ai.streamText', 'ai.prompt': prompt },
        { error: 'broke' },
      ),
      buildSpan(2, 1, {
        'ai.operationId': 'ai.streamText.doStream',
        'gen_ai.usage.input_tokens': 5,
        'ai.usage.inputTokenDetails.cacheReadTokens': 100,
      }),
      buildSpan(3, 1, {
        'ai.operationId': 'ai.toolCall',
        'ai.toolCall.name': 'find',
        'ai.toolCall.args': '{"q":1}',
      }),
    ]);
    expect(turn?.slice(1, 6)).toMatchObject([
      { prompt: 'Hi', session_id: TRACE_ID, turn_id: idOf(1) },
      { input: 105, cacheRead: 100 },
      { tool_name: 'find', tool_input: { q: 1 } },
      { hook_event_name: 'PostToolUse' },
      { hook_event_name: 'StopFailure', error_details: 'broke' },
    ]);
  });
});

it.each<[string, JsonObject, Record<string, JsonObject>]>([
  [
    'the numbered attributes of older OpenLLMetry',
    {
      'llm.request.type': 'chat',
      'gen_ai.prompt.0.role': 'system',
      'gen_ai.prompt.0.content': 'Be brief.',
      'gen_ai.prompt.1.role': 'user',
      'gen_ai.prompt.1.content': '[{"type":"text","text":"Cold?"}]',
      'gen_ai.completion.0.content': 'Yes.',
    },
    {},
  ],
  [
    'the argument and result of a function',
    {
      'traceloop.span.kind': 'workflow',
      'traceloop.entity.input': '{"args":[],"kwargs":{"question":"Cold?"}}',
      'traceloop.entity.output': '"Yes."',
    },
    {},
  ],
  [
    'message events',
    MODEL,
    {
      'gen_ai.user.message': { content: 'Cold?' },
      'gen_ai.choice': { message: '{"role":"assistant","content":"Yes."}' },
    },
  ],
  [
    'content events',
    MODEL,
    {
      'gen_ai.content.prompt': { 'gen_ai.prompt': '[{"role":"user","content":"Cold?"}]' },
      'gen_ai.content.completion': {
        'gen_ai.completion': '[{"role":"assistant","content":"Yes."}]',
      },
    },
  ],
])('readSpan finds the prompt and the answer in %s', (_where, attributes, named) => {
  const events = Object.entries(named).map(([name, members]) => ({ name, attributes: members }));
  expect(readSpan(buildSpan(1, 0, attributes, { events }))).toMatchObject({
    input: 'Cold?',
    output: 'Yes.',
  });
});

it('readSpan does not take messages that were cut off for the prompt', () => {
  const cut = { ...MODEL, 'gen_ai.input.messages': '[{"role":"system","content":"Our secr' };
  expect(readSpan(buildSpan(1, 0, cut)).input).toBeUndefined();
});

it('readSpan sees that a call of Strands has failed, also without an error status', () => {
  expect(readSpan(buildSpan(1, 0, { ...TOOL, 'gen_ai.tool.status': 'error' })).error).toBe('');
});

it.each([
  ['Shop Bot (EU)', 'shop-bot-eu'],
  ['unknown_service:/home/kim/bin/node', 'unknown_service'],
  ['_日本', 'unknown_service'],
  ['x'.repeat(100), 'x'.repeat(64)],
])('the service %s is the agent %s', (service, agent) => {
  expect(readSpan(buildSpan(1, 0, {}, { resource: { 'service.name': service } })).agent).toBe(
    agent,
  );
});

describe('TraceBuffer', () => {
  const createBuffer = () => new TraceBuffer<string>((caller) => caller);
  const ofTrace = (trace: number, count: number) =>
    Array.from({ length: count }, (_, index) =>
      readSpan(buildSpan(index + 2, 1, {}, { traceId: idOf(trace).repeat(2) })),
    );

  it.each([
    ['its root', buildSpan(1, 0), 1000, false],
    ['a span with a remote parent', buildSpan(2, 1, {}, { hasRemoteParent: true }), 1000, false],
    ['an agent span', buildSpan(2, 1, AGENT), 30_000, false],
    ['a step of a chain', buildSpan(2, 1, { 'openinference.span.kind': 'CHAIN' }), 600_000, true],
  ])('waits for the right time after %s', (_name, span, ms, isComplete) => {
    const buffer = createBuffer();
    buffer.add([readSpan(span)], 'ann', 0);
    expect(buffer.takeDue(ms - 1)).toEqual([]);
    expect(buffer.takeDue(ms)).toMatchObject([{ caller: 'ann', isComplete }]);
    expect(buffer.takeDue(ms)).toEqual([]);
  });

  it('a late span makes the whole trace due again, and a repeated one does not', () => {
    const buffer = createBuffer();
    const root = readSpan(buildSpan(1, 0, AGENT));
    buffer.add([root], 'ann', 0);
    buffer.takeDue(1000);
    buffer.add([root], 'ann', 2000);
    expect(buffer.takeDue(3000)).toEqual([]);
    buffer.add([readSpan(buildSpan(2, 1, TOOL))], 'ann', 3000);
    expect(buffer.takeDue(4000)[0]?.spans).toHaveLength(2);
  });

  it('keeps the same trace of two senders apart', () => {
    const buffer = createBuffer();
    for (const caller of ['ann', 'bob']) buffer.add(ofTrace(1, 1), caller, 0);
    expect(buffer.takeDue(Infinity).map(({ caller }) => caller)).toEqual(['ann', 'bob']);
    expect(buffer.size).toBe(0);
  });

  it('at its limits, the sender with the most gives up its oldest trace', () => {
    const buffer = createBuffer();
    buffer.add(ofTrace(1, 10), 'ann', 0);
    buffer.add(ofTrace(2, 6000), 'bob', 1);
    const [evicted, ...others] = buffer.add(ofTrace(3, 5000), 'bob', 2);
    expect([evicted?.caller, evicted?.spans.length, others, buffer.size]).toEqual([
      'bob',
      6000,
      [],
      5010,
    ]);

    const huge = buildSpan(2, 1, { ...TOOL, 'output.value': 'x'.repeat(2 ** 25) });
    expect(buffer.add([readSpan(huge)], 'eve', 3).map(({ caller }) => caller)).toEqual(['eve']);
  });
});
