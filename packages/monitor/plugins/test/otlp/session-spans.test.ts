import { buildEvent, type EventOverrides } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { SessionSpans } from '../../src/otlp/genai.js';
import type { Span } from '../../src/otlp/index.js';
import { TRACE_ID } from './support.js';

/**
 * Returns the spans of Events in the run `r1`. Each has the id `e<index>`, a second after the last.
 */
function toSpans(...events: [type: string, data?: object, more?: EventOverrides][]): Span[] {
  const state = new SessionSpans('aep://test/agent/a1/session/s1', 's1');
  return events.flatMap(([type, data = {}, more], seq) => {
    const time = new Date((seq + 1) * 1000).toISOString();
    return state.add(buildEvent({ id: `e${seq}`, type, data, seq, time, run: 'r1', ...more }));
  });
}

/** Returns each span as its name and that of its parent. */
const toTree = (spans: readonly Span[]) =>
  spans.map(({ name, parentSpanId }) => [
    name,
    spans.find(({ spanId }) => spanId === parentSpanId)?.name,
  ]);

const tool = (id: string) => ({ name: 'Bash', call_id: id });
const TOKENS = { input: 100, output: 7, cache_read: 60, cache_write: 30 };

it('[G-019] a turn is one trace with its calls, subagents, waits and tokens', () => {
  const spans = toSpans(
    ['run.started', { prompt: 'Pack' }],
    ['tool.requested', { tool: tool('c1'), args_redacted: { command: 'ls' } }],
    ['attention.requested', { kind: 'permission' }, { cause: 'e1' }],
    ['attention.answered', { answer: { option: 'allow' } }, { subject: 'e2' }],
    ['tool.completed', { tool: tool('c1'), result_redacted: 'box' }],
    ['delegation.subagent.started', { agent_type: 'Explore' }, { subject: 'h1' }],
    ['tool.requested', { tool: tool('c2'), subagent: 'h1' }],
    ['tool.failed', { tool: tool('c2'), error: { type: 'timeout', message: 'too slow' } }],
    ['delegation.subagent.stopped', {}, { subject: 'h1' }],
    ['run.finished', { summary: 'Packed' }],
    [
      'x.a1.run.usage',
      {
        models: [
          { model: 'claude-x', ...TOKENS },
          { model: 'own', input: 1 },
        ],
      },
    ],
  );
  const root = 'invoke_agent a1';
  expect(toTree(spans)).toEqual([
    ['wait permission', root],
    ['execute_tool Bash', root],
    ['execute_tool Bash', 'invoke_agent Explore'],
    ['invoke_agent Explore', root],
    [root, undefined],
    ['chat claude-x', root],
    ['chat own', root],
  ]);
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(1);
  expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);

  const [wait, call, failed, , turn, chat] = spans;
  expect(wait).toMatchObject({
    startMs: 3000,
    endMs: 4000,
    attributes: { 'aep.outcome': 'answered' },
  });
  expect(call).toMatchObject({ startMs: 4000, endMs: 5000, error: undefined });
  expect(call?.attributes).toMatchObject({
    'gen_ai.tool.call.arguments': '{"command":"ls"}',
    'gen_ai.tool.call.result': 'box',
  });
  expect(failed).toMatchObject({ error: 'too slow', attributes: { 'error.type': 'timeout' } });
  expect(turn?.attributes['gen_ai.input.messages']).toContain('"Pack"');
  expect(turn?.attributes['gen_ai.output.messages']).toContain('"Packed"');
  expect(chat?.attributes).toEqual({
    'gen_ai.operation.name': 'chat',
    'gen_ai.provider.name': 'anthropic',
    'gen_ai.request.model': 'claude-x',
    'gen_ai.usage.input_tokens': 100,
    'gen_ai.usage.output_tokens': 7,
    'gen_ai.usage.cache_read.input_tokens': 60,
    'gen_ai.usage.cache_write.input_tokens': 30,
    'gen_ai.conversation.id': 's1',
    'session.id': 's1',
  });
});

it('an interrupted turn ends its calls and subagents once, and is not an error', () => {
  const spans = toSpans(
    ['run.started'],
    ['delegation.subagent.started', {}, { subject: 'h1' }],
    ['tool.requested', { tool: tool('c1') }],
    ['run.cancelled'],
    ['tool.completed', { tool: tool('c1') }],
    ['delegation.subagent.stopped', {}, { subject: 'h1' }],
  );
  expect(spans.map(({ attributes, error }) => [attributes['aep.outcome'], error])).toEqual([
    ['unfinished', undefined],
    ['cancelled', undefined],
    ['unfinished', undefined],
  ]);
});

it('a failure that is reported after the end becomes a child span', () => {
  const spans = toSpans(
    ['run.started'],
    ['tool.completed', { tool: tool('c1'), status: 'unknown' }],
    ['run.finished'],
    ['x.a1.tool.status', { tool: tool('c1'), status: 'error' }],
    ['x.a1.run.error', { error: { message: 'overloaded' } }],
  );
  expect(toTree(spans).slice(2)).toEqual([
    ['failure', 'execute_tool Bash'],
    ['failure', 'invoke_agent a1'],
  ]);
  expect(spans.map(({ error }) => error)).toEqual([undefined, undefined, '', 'overloaded']);
});

it('tokens that come many turns later still join the trace of their turn', () => {
  const later = ['r2', 'r3', 'r4', 'r5', 'r6'].map((run): [string, object, EventOverrides] => [
    'run.finished',
    {},
    { run },
  ]);
  const spans = toSpans(['run.finished'], ...later, ['x.a1.run.usage', { models: [TOKENS] }]);
  expect(spans.at(-1)).toMatchObject({
    traceId: spans[0]?.traceId,
    parentSpanId: spans[0]?.spanId,
  });
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(6);
});

it('a call outside of turns is a trace of its own, and its traceparent is a link', () => {
  const link = { traceId: TRACE_ID, spanId: 'b7ad6b7169203331' };
  const more = { run: undefined, traceparent: `00-${link.traceId}-${link.spanId}-01` };
  const [span] = toSpans(['tool.completed', { tool: tool('c1') }, more]);
  expect(span?.parentSpanId).toBeUndefined();
  expect(span?.links).toEqual([link]);
});

it('a long text is cut at 16 KB', () => {
  const [span] = toSpans(['tool.completed', { tool: tool('c1'), result: 'x'.repeat(20_000) }]);
  expect(span?.attributes['gen_ai.tool.call.result']).toHaveLength(16_384);
});
