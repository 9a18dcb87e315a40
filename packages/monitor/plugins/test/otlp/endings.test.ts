import type { JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { readSpan, readTrace } from '../../src/otlp/genai.js';
import type { Span } from '../../src/otlp/index.js';
import { AGENT, buildSpan, TOOL } from './support.js';

const CHAT = { 'gen_ai.operation.name': 'chat' };
const STEP = { 'gen_ai.operation.name': 'agent_step' };
const ROOT = buildSpan(1, 0, AGENT);
const kind = (name: string) => ({ 'openinference.span.kind': name });
const finish = (reason: string) => ({ 'gen_ai.response.finish_reasons': [reason] });
const event = (name: string, attributes: JsonObject) => ({ events: [{ name, attributes }] });
const thrown = (type: string) => event('exception', { 'exception.type': type });

const ok = (id: number, parent: number, attributes: JsonObject = CHAT) =>
  buildSpan(id, parent, attributes);
const fail = (id: number, parent: number, attributes: JsonObject = CHAT) =>
  buildSpan(id, parent, attributes, { error: 'broke' });
const cancel = (id: number, parent: number, attributes: JsonObject = CHAT) =>
  buildSpan(id, parent, { ...attributes, ...finish('cancelled') });

const toPayloads = (spans: Span[]) =>
  readTrace(spans.map(readSpan)).flatMap(({ steps }) => steps.map(({ payload }) => payload));
/** The very last step ends the session. */
const findEnd = (spans: Span[]) => toPayloads(spans).at(-2);

const TROUBLES = [
  [fail, { hook_event_name: 'StopFailure', error_details: 'broke' }],
  [cancel, { hook_event_name: 'Interrupt' }],
] as const;
type Case = [what: string, build: (bad: typeof fail) => Span[]];

it.each<Case>([
  ['in the GenAI conventions', (bad) => [ROOT, bad(2, 1)]],
  ['in OpenInference', (bad) => [ok(1, 0, kind('CHAIN')), bad(2, 1, kind('LLM'))]],
  ['without an agent span', (bad) => [bad(1, 0)]],
  ['inside a step and an unknown span', (bad) => [ROOT, ok(2, 1, STEP), ok(3, 2, {}), bad(4, 3)]],
  ['after a call', (bad) => [ROOT, ok(2, 1), ok(3, 1, TOOL), ok(4, 3), bad(5, 1)]],
  [
    'after an untraced call',
    (bad) => [ROOT, ok(2, 1, { ...CHAT, ...finish('tool_calls') }), bad(3, 1)],
  ],
  ['after half an answer', (bad) => [ROOT, bad(2, 1, { ...CHAT, 'ai.response.text': 'It' })]],
  ['after a failed attempt', (bad) => [ROOT, fail(2, 1), bad(3, 1)]],
  [
    "after another agent's answer",
    (bad) => [ROOT, ok(2, 1, AGENT), ok(3, 2), ok(4, 1, AGENT), bad(5, 4)],
  ],
])('a turn fails or stops with its last request %s', (_what, build) => {
  for (const [bad, end] of TROUBLES) {
    expect(findEnd(build(bad))).toMatchObject(end);
    expect(findEnd(build(bad).reverse())).toMatchObject(end);
  }
});

it.each<Case>([
  ['a retry succeeds', (bad) => [ROOT, bad(2, 1), ok(3, 1)]],
  ['a fallback step follows', (bad) => [ROOT, bad(2, 1), ok(3, 1, STEP)]],
  [
    'its step says that it succeeded',
    (bad) => [ROOT, ok(2, 1, { ...STEP, 'gen_ai.task.status': 'success' }), bad(3, 2)],
  ],
  ['a call follows', (bad) => [ROOT, bad(2, 1), ok(3, 1, TOOL)]],
  ['the request around it succeeds', (bad) => [ROOT, ok(2, 1), bad(3, 2)]],
  ['it follows the answer', (bad) => [ROOT, ok(2, 1, STEP), ok(3, 2), bad(4, 1)]],
  ["it's a subagent's", (bad) => [ROOT, ok(2, 1, TOOL), bad(3, 2, AGENT), bad(4, 3)]],
  ["it's a guardrail's", (bad) => [ROOT, ok(2, 1, kind('GUARDRAIL')), bad(3, 2)]],
  ['the agent has an answer', (bad) => [ok(1, 0, { ...AGENT, final_result: 'Sorry.' }), bad(2, 1)]],
  [
    'the agent hides its answer',
    (bad) => [ok(1, 0, { ...AGENT, 'output.value': '__REDACTED__' }), bad(2, 1)],
  ],
  [
    'the agent says that it finished',
    (bad) => [ok(1, 0, { ...AGENT, ...finish('stop') }), bad(2, 1)],
  ],
])("a failed or cancelled request doesn't count if %s", (_what, build) => {
  for (const [bad] of TROUBLES) expect(findEnd(build(bad))?.hook_event_name).toBe('Stop');
});

it("a turn stops with its last call, but doesn't fail with it", () => {
  expect(findEnd([ROOT, ok(2, 1), cancel(3, 1, TOOL)])?.hook_event_name).toBe('Interrupt');
  expect(findEnd([ROOT, ok(2, 1), fail(3, 1, TOOL)])?.hook_event_name).toBe('Stop');
});

it('a turn keeps its answer when a side request fails', () => {
  const spans = [ROOT, ok(2, 1, { ...CHAT, 'ai.response.text': 'Yes.' }), fail(3, 1)];
  expect(findEnd(spans)?.last_assistant_message).toBe('Yes.');
});

it('a cancelled agent stops its workflow, unless it lost a race', () => {
  const [first, second] = [ok(2, 1, AGENT), cancel(3, 1, AGENT)];
  expect(findEnd([ROOT, first, second])?.hook_event_name).toBe('Interrupt');
  expect(findEnd([ROOT, first, { ...second, startMs: first.startMs }])?.hook_event_name).toBe(
    'Stop',
  );
});

it('a timeout fails the turn, although it cancels the request', () => {
  const agent = fail(1, 0, { ...AGENT, ...finish('cancelled'), 'error.type': 'TimeoutError' });
  expect(findEnd([agent, cancel(2, 1)])?.hook_event_name).toBe('StopFailure');
});

it.each<[string, JsonObject, Partial<Span>]>([
  ['Interrupt', { 'error.type': 'CancelledError' }, { error: '' }],
  ['Interrupt', { 'strands.cancellation.type': 'CancelledError' }, {}],
  ['Interrupt', { 'gen_ai.response.finish_reasons': '["cancelled"]' }, {}],
  ['Interrupt', { 'llm.finish_reason': 'CANCELED' }, {}],
  [
    'Interrupt',
    { 'gen_ai.output.messages': [{ role: 'assistant', finish_reason: 'cancelled' }] },
    {},
  ],
  [
    'Interrupt',
    {},
    event('gen_ai.choice', { message: 'Cancelled by user', finish_reason: 'cancelled' }),
  ],
  ['Interrupt', {}, { error: '', ...thrown('asyncio.exceptions.CancelledError') }],
  ['Interrupt', {}, { error: 'AbortError: This operation was aborted' }],
  ['StopFailure', { 'ai.response.finishReason': 'error' }, {}],
  ['StopFailure', { 'ai.response.finishReason': 'interrupted' }, {}],
  ['StopFailure', finish('content_filter'), {}],
  ['StopFailure', finish('MALFORMED_FUNCTION_CALL'), {}],
  ['Stop', finish('max_tokens'), {}],
  ['Stop', finish('endTurn'), {}],
  ['Stop', finish('None'), {}],
  ['Stop', finish('CompletionsFinishReason.STOPPED'), {}],
  ['Stop', finish('FinishReason.STOP'), {}],
  ['StopFailure', { 'error.type': 'OrderCancelledError' }, { error: 'cancelled' }],
  ['StopFailure', { 'error.type': 'TimeoutError' }, { error: '', ...thrown('CancelledError') }],
  ['Stop', {}, thrown('CancelledError')],
  ['Stop', { 'error.type': 7, 'gen_ai.response.finish_reasons': [{}] }, {}],
])('a turn ends with %s if its span has %j and %j', (hook, attributes, more) => {
  expect(findEnd([buildSpan(1, 0, { ...AGENT, ...attributes }, more)])?.hook_event_name).toBe(hook);
});

const TOTAL = { ...AGENT, 'gen_ai.usage.input_tokens': 84 };

it.each<[number[], string, Span[]]>([
  [[], 'its only request was cancelled', [ok(1, 0, TOTAL), ok(2, 1, STEP), cancel(3, 2)]],
  [[], 'it was cancelled before any request', [cancel(1, 0, TOTAL)]],
  [
    [5],
    'its cancelled request has tokens',
    [cancel(1, 0, TOTAL), cancel(2, 1, { ...CHAT, 'gen_ai.usage.input_tokens': 5 })],
  ],
  [[84], 'a retry completed without a count', [ok(1, 0, TOTAL), cancel(2, 1), ok(3, 1)]],
])('an agent with a total counts the tokens %j if %s', (expected, _what, spans) => {
  expect(toPayloads(spans).flatMap(({ input }) => input ?? [])).toEqual(expected);
});
