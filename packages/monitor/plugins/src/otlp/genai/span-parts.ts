// Span names and attributes for each kind of activity row.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Call, Request, Turn, Usage } from '@aepkit/model/activity';
import { cutText, own } from '@aepkit/utils';

import { type Meaning, NAMES, PROVIDERS } from './names.js';

const MAX_TEXT_CHARS = 16_384;

/** A span without its ids. */
export interface SpanParts {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: JsonObject;
  readonly outcome?: string | undefined;
  readonly error?: string | null | undefined;
}

/** A row's full text, taken from its Events, since the row only keeps an excerpt. */
export interface Texts {
  readonly input: string | undefined;
  readonly output: string | undefined;
}

/** Returns the first of these payload fields that's present, as text. */
export function readText(data: JsonValue | undefined, ...names: string[]): string | undefined {
  const value = names
    .map((name) => own(data, name) ?? null)
    .find((candidate) => candidate !== null);
  if (value === undefined) return undefined;
  return cutText(typeof value === 'string' ? value : JSON.stringify(value), MAX_TEXT_CHARS);
}

export function turnSpan(turn: Turn, agent: string, { input, output }: Texts): SpanParts {
  return {
    name: `invoke_agent ${agent}`,
    startMs: turn.startedAt,
    endMs: turn.endedAt ?? turn.startedAt,
    attributes: toAttributes({
      operation: 'invoke_agent',
      agentName: agent,
      inputMessages: input && toMessages({ role: 'user' }, input),
      outputMessages: output && toMessages({ role: 'assistant', finish_reason: 'stop' }, output),
    }),
    outcome: turn.outcome,
    error: turn.error,
  };
}

/** A call with no reported end lasts until `nowMs`. */
export function callSpan(call: Call, nowMs: number, { input, output }: Texts): SpanParts {
  return {
    name: `execute_tool ${call.tool}`,
    startMs: call.startedAt,
    endMs: call.endedAt ?? nowMs,
    attributes: toAttributes({
      operation: 'execute_tool',
      toolName: call.tool,
      callId: call.callId,
      arguments: input,
      result: output,
    }),
    outcome: call.outcome,
    error: call.error,
  };
}

export function subagentSpan(
  type: string,
  rest: Pick<SpanParts, 'startMs' | 'endMs' | 'outcome'>,
): SpanParts {
  const attributes = toAttributes({ operation: 'invoke_agent', agentName: type });
  return { name: `invoke_agent ${type}`, attributes, ...rest };
}

/** The conventions have no operation for waiting on the user. */
export function waitSpan({ kind, askedAt, settledAt, outcome }: Request): SpanParts {
  const endMs = settledAt ?? askedAt;
  return { name: `wait ${kind}`, startMs: askedAt, endMs, attributes: {}, outcome };
}

/** The span has no duration, since agents don't report when a model request began. */
export function usageSpan(usage: Usage): SpanParts {
  const { model, time, inputTokens, outputTokens, cacheReadTokens, cacheWriteTokens } = usage;
  return {
    name: model === null ? 'chat' : `chat ${model}`,
    startMs: time,
    endMs: time,
    attributes: toAttributes({
      operation: 'chat',
      provider: PROVIDERS.find(({ models }) => models.test(model ?? ''))?.name,
      model,
      inputTokens,
      outputTokens,
      cacheReadTokens,
      cacheWriteTokens,
    }),
  };
}

/** Maps values to their standard attribute names, omitting missing ones. */
export function toAttributes(values: Partial<Record<Meaning, JsonValue | undefined>>): JsonObject {
  const attributes: Record<string, JsonValue> = {};
  for (const [meaning, value = null] of Object.entries(values)) {
    if (value !== null) attributes[NAMES[meaning as Meaning][0]] = value;
  }
  return attributes;
}

function toMessages(message: object, content: string): string {
  return JSON.stringify([{ ...message, parts: [{ type: 'text', content }] }]);
}
