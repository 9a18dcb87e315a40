// Reads the whole input and result of a call from the data of its Events.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, ownString } from '@aepkit/utils';

import { memberAt } from './activity.js';

/** Returns the input in the data of `tool.requested`. Undefined if it was not stored. */
export function findInput(data: JsonValue | undefined): JsonValue | undefined {
  return memberAt(data, 'args') ?? memberAt(data, 'args_redacted');
}

/** Returns the result in the data of `tool.completed`. Undefined if it was not stored. */
export function findResult(data: JsonValue | undefined): JsonValue | undefined {
  return memberAt(data, 'result') ?? memberAt(data, 'result_redacted');
}

/** Returns the first of these members that is a string, even an empty one. It is not cut. */
export function findString(value: unknown, ...names: readonly string[]): string | undefined {
  return names.map((name) => ownString(value, name)).find((text) => text !== undefined);
}

/** Returns what a result says to the model: a string, or the parts of one. */
export function findResultText(result: JsonValue | undefined): string {
  const content =
    memberAt(result, 'stdout') ??
    memberAt(result, 'llmContent') ??
    memberAt(result, 'content') ??
    memberAt(result, 'text') ??
    result;
  if (typeof content === 'string') return content;
  return elementsOf(content)
    .flatMap((part) => ownString(part, 'text') ?? [])
    .join('\n');
}
