import type { JsonObject } from '@aepkit/envelope';

import type { Span } from '../../src/otlp/index.js';

export const TRACE_ID = '0af7651916cd43dd8448eb211c80319c';

/** Returns the span id for a small number. */
export const idOf = (number: number): string => number.toString(16).padStart(16, '0');

/** Returns a span that starts at the second with its number. `parent` 0 makes it a root. */
export function buildSpan(
  number: number,
  parent: number,
  attributes: JsonObject = {},
  more: Partial<Span> = {},
): Span {
  return {
    traceId: TRACE_ID,
    spanId: idOf(number),
    parentSpanId: parent === 0 ? undefined : idOf(parent),
    name: 'work',
    startMs: number * 1000,
    endMs: number * 1000 + 500,
    attributes,
    resource: { 'service.name': 'bot' },
    scope: 'test',
    ...more,
  };
}

export const AGENT = { 'gen_ai.operation.name': 'invoke_agent' };
export const TOOL = { 'gen_ai.operation.name': 'execute_tool', 'gen_ai.tool.name': 'shell' };
export const MODEL = { 'gen_ai.operation.name': 'chat', 'gen_ai.usage.input_tokens': 10 };
