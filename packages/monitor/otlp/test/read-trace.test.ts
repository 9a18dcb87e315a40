import { describe, expect, it } from 'vitest';

import { readSpan, readTrace, TraceBuffer } from '../src/genai.js';
import type { Span } from '../src/index.js';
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

  it('counts tokens once: not on agent spans, and not on a model span inside another', () => {
    const agent = { ...MODEL, ...SESSION };
    const spans = [
      buildSpan(1, 0, agent),
      buildSpan(2, 1, MODEL),
      buildSpan(3, 2, MODEL),
      buildSpan(4, 1, agent),
    ];
    expect(toHooks(spans)).toEqual(['SessionStart UserPromptSubmit Usage Stop']);
  });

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
