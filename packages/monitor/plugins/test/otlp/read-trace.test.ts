import { readFileSync } from 'node:fs';

import { commonSpec, defineAdapter } from '@aepkit/adapters/kit';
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

  it.each([
    ['during the request', 1000, 1500, 'Done.'],
    ['in the same millisecond as the whole request', 2000, 2000, 'Done.'],
    ['as the request ends', 1000, 2000, undefined],
  ])('tells an answer from reasoning if a call starts %s', (_when, startMs, callMs, answer) => {
    const [turn] = toPayloads([
      buildSpan(1, 0, SESSION),
      buildSpan(2, 1, { ...MODEL, 'ai.response.text': 'Done.' }, { startMs, endMs: 2000 }),
      buildSpan(3, 1, TOOL, { startMs: callMs, endMs: callMs }),
    ]);
    expect(turn!.at(-1)!.last_assistant_message).toBe(answer);
  });

  it.each([
    [true, { type: 'tool.failed', data: { error: { message: 'Access denied' } } }],
    [false, { type: 'tool.completed' }],
  ])("reads an MCP result whose isError is %s, which its span's status omits", (isError, end) => {
    const result = JSON.stringify({ content: [{ type: 'text', text: 'Access denied' }], isError });
    const call = buildSpan(2, 1, { ...TOOL, 'gen_ai.tool.call.result': result });
    const adapter = defineAdapter(commonSpec('shop')).create({ host: 'laptop', ceiling: 'full' });
    const events = toPayloads([buildSpan(1, 0, SESSION), call])
      .flat()
      .flatMap((payload) => adapter.handle(payload).map(({ event }) => event));
    expect(events.findLast(({ type }) => type.startsWith('tool.'))).toMatchObject(end);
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
      expect(toHooks([...spans]).join()).not.toContain('StopFailure');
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

  const CHAIN = { 'openinference.span.kind': 'CHAIN' };
  const fail = (number: number, parent: number, attributes: JsonObject) =>
    buildSpan(number, parent, attributes, { error: 'broke' });

  it.each([
    [
      'StopFailure',
      'its last agent fails',
      [buildSpan(2, 1, CHAIN), fail(3, 2, AGENT), buildSpan(4, 1)],
    ],
    [
      'StopFailure',
      'its agent fails after a message',
      [fail(2, 1, AGENT), buildSpan(3, 2, { ...MODEL, 'ai.response.text': 'One moment.' })],
    ],
    [
      'StopFailure',
      "a guardrail fails its agent's step",
      [buildSpan(2, 1, AGENT), fail(3, 2, CHAIN)],
    ],
    ['Stop', 'a fallback follows a failed agent', [buildSpan(3, 1, CHAIN), fail(2, 1, AGENT)]],
    [
      'Stop',
      'an agent answers for one that failed',
      [buildSpan(2, 1, { ...AGENT, final_result: 'Sorry.' }), fail(3, 2, AGENT)],
    ],
    ['Stop', 'only a subagent fails', [buildSpan(2, 1, TOOL), fail(3, 2, AGENT)]],
    ['Stop', "only a graph's node fails", [fail(2, 1, CHAIN)]],
  ])('ends a workflow with %s if %s', (hook, _what, spans) => {
    const [turn] = toPayloads([buildSpan(1, 0, SESSION), ...spans]);
    expect(turn?.at(-1)?.hook_event_name).toBe(hook);
  });

  it.each([
    ['{"input_str":"7","inputs":null,"metadata":{}}', '7'],
    ['{"input_str":"7"}', { input_str: '7' }],
    ['{"inputs":{"a":1}}', { inputs: { a: 1 } }],
  ])('reads the arguments %s as %j', (input, expected) => {
    const [turn] = toPayloads([buildSpan(1, 0, { ...TOOL, 'input.value': input })]);
    expect(turn?.[2]?.tool_input).toEqual(expected);
  });

  const saying = (text: string) => ({ ...MODEL, 'gen_ai.prompt': text, 'ai.response.text': text });

  it("counts a guardrail's request, but leaves out its text", () => {
    const guardrail = buildSpan(2, 1, { 'openinference.span.kind': 'GUARDRAIL' });
    const spans = [buildSpan(1, 0, SESSION), guardrail, buildSpan(3, 2, saying('Is it safe?'))];
    expect(toHooks(spans)).toEqual(['SessionStart UserPromptSubmit Usage Stop']);
    expect(JSON.stringify(toPayloads(spans))).not.toContain('safe');
  });

  it.each([
    [['user', 'Hi'], 'Hi'],
    [{ role: 'user', content: 'Hi' }, 'Hi'],
    [{ type: 'human', data: { type: 'human', content: 'Hi' } }, 'Hi'],
    [{ lc: 1, kwargs: { type: 'human', content: 'Hi' } }, 'Hi'],
    [['system', 'Be brief'], 'Summarize'],
  ])('a graph whose input ends with %j has the prompt %j', (message, prompt) => {
    const input = JSON.stringify({ messages: [['user', 'Old'], message] });
    const [turn] = toPayloads([
      buildSpan(1, 0, AGENT),
      buildSpan(2, 1, { ...AGENT, 'input.value': input }),
      buildSpan(3, 2, saying('Summarize')),
    ]);
    expect(turn?.[1]?.prompt).toBe(prompt);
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

/** Flattens user messages, keyed by index. */
const flatten = (texts: Record<number, string | null>): JsonObject =>
  Object.fromEntries(
    Object.entries(texts).flatMap(([index, text]) => [
      [`llm.input_messages.${index}.message.role`, 'user'],
      [`llm.input_messages.${index}.message.content`, text],
    ]),
  );

it('readSpan orders flattened messages by index', () => {
  const attributes = { ...MODEL, ...flatten({ 10: 'New' }), ...flatten({ 9: 'Old' }) };
  expect(readSpan(buildSpan(1, 0, attributes)).input).toBe('New');
});

const OLD_THEN_IMAGE = [
  { role: 'user', content: 'Old' },
  { role: 'user', content: [{ type: 'image' }] },
];

it.each<[string, JsonObject, Partial<Span>]>([
  ['the last messages were dropped', flatten({ 1: 'Old' }), { hasDroppedAttributes: true }],
  ['a graph only lists its first message', { ...AGENT, ...flatten({ 0: 'Old' }) }, {}],
  ['the last flattened message has no text', flatten({ 0: 'Old', 2: null }), {}],
  ['the last message is an image', { 'gen_ai.input.messages': OLD_THEN_IMAGE }, {}],
  [
    'the last event is an image',
    {},
    { events: OLD_THEN_IMAGE.map((attributes) => ({ name: 'gen_ai.user.message', attributes })) },
  ],
])("readSpan doesn't take an earlier turn's prompt if %s", (_what, attributes, more) => {
  expect(readSpan(buildSpan(1, 0, { ...MODEL, ...attributes }, more)).input).toBeUndefined();
});

it("readSpan joins a message's parts", () => {
  const parts = ['One', '.'].map((content) => ({ type: 'text', content }));
  const attributes = {
    ...MODEL,
    'gen_ai.input.messages': [{ role: 'user', parts }],
    'gen_ai.output.messages': [{ role: 'assistant', parts }],
  };
  expect(readSpan(buildSpan(1, 0, attributes))).toMatchObject({ input: 'One\n.', output: 'One.' });
});

it.each<JsonObject>([
  {
    'gen_ai.output.messages': [
      { role: 'assistant', parts: [{ text: 'Wait' }, { type: 'tool_call' }] },
    ],
  },
  {
    'llm.output_messages.0.message.content': 'Wait',
    'llm.output_messages.0.message.tool_calls.0.tool_call.function.name': 'find',
  },
])("readSpan doesn't take the text before a call for the answer (%#)", (attributes) => {
  expect(readSpan(buildSpan(1, 0, { ...MODEL, ...attributes })).output).toBeUndefined();
});

it("readSpan doesn't join Gemini's thoughts to its answer", () => {
  const parts = ['Hmm.', 'Yes.'].map((content) => ({ type: 'text', content }));
  const attributes = {
    'gen_ai.operation.name': 'generate_content',
    'gen_ai.output.messages': [{ role: 'assistant', parts }],
  };
  expect(readSpan(buildSpan(1, 0, attributes)).output).toBe('Yes.');
});

it("readSpan doesn't take reasoning for the answer", () => {
  const part = 'llm.output_messages.0.message.contents.0.message_content';
  const attributes = { ...MODEL, [`${part}.type`]: 'reasoning', [`${part}.text`]: 'Hmm.' };
  expect(readSpan(buildSpan(1, 0, attributes)).output).toBeUndefined();
});

it("readSpan keeps a result that only resembles LangChain's wrapper", () => {
  const output = '{"type":"tool","data":{"content":"hammer","status":"error"}}';
  const span = readSpan(buildSpan(1, 0, { ...TOOL, 'output.value': output }));
  expect(span).toMatchObject({ output, error: undefined });
});

it("readSpan removes LangChain's stack trace from an error, but not a command's", () => {
  const stack = 'Traceback (most recent call last): …';
  const read = (error: string) => readSpan(buildSpan(1, 0, TOOL, { error })).error;
  expect(read(`KeyError('id')${stack}`)).toBe("KeyError('id')");
  expect(read(`Exit code 1\n${stack}`)).toContain(stack);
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
    [
      'an agent inside another span',
      buildSpan(2, 1, AGENT, { hasRemoteParent: false }),
      600_000,
      true,
    ],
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

  const buildNeighbors = (parent: number, attributes: JsonObject) => {
    const span = readSpan(buildSpan(2, parent, attributes));
    return Array.from({ length: 10_000 }, (_, index) => ({ ...span, traceId: `other ${index}` }));
  };
  const RUNNING = [buildSpan(4, 3, MODEL)];

  it.each<[string, string, Span[], number, JsonObject]>([
    ['a running turn', 'HTTP requests', RUNNING, 0, {}],
    ['a running turn', 'spans whose root is elsewhere', RUNNING, 1, {}],
    ['a running turn', 'finished turns', RUNNING, 0, AGENT],
    ['a running turn', 'finished turns whose root is elsewhere', RUNNING, 1, AGENT],
    ['a turn that outlives its HTTP request', 'others', [buildSpan(1, 0), ...RUNNING], 0, {}],
    ['a turn with an unknown step', 'HTTP requests', [...RUNNING, buildSpan(3, 2)], 0, {}],
    ['a turn between two agents', 'finished turns', [...RUNNING, buildSpan(3, 2, AGENT)], 0, AGENT],
  ])('keeps %s while %s fill the buffer', (_turn, _neighbors, spans, parent, attributes) => {
    const buffer = createBuffer();
    buffer.add(spans.map(readSpan), 'ann', 0);
    const evicted = buffer.add(buildNeighbors(parent, attributes), 'ann', 1);
    expect(evicted).toMatchObject(
      spans.map((_, index) => ({ spans: [{ traceId: `other ${index}` }], isAbandoned: false })),
    );
    expect(buffer.size).toBe(10_000);
  });

  it.each([
    ['is still running', RUNNING, true],
    ['has ended', [...RUNNING, buildSpan(3, 0, AGENT)], false],
    ['has ended below an open HTTP request', [...RUNNING, buildSpan(3, 1, AGENT)], false],
    ['arrived in reverse', [buildSpan(3, 0, AGENT), ...RUNNING], false],
  ])('says whether it has abandoned an evicted turn that %s', (_state, spans, isAbandoned) => {
    const buffer = createBuffer();
    buffer.add(spans.map(readSpan), 'ann', 0);
    expect(buffer.add(buildNeighbors(1, MODEL), 'ann', 1)).toMatchObject([
      { spans: spans.map(() => ({ traceId: TRACE_ID })), isAbandoned },
    ]);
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
