// Reads a call's full input and result from its Events.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, ownString } from '@aepkit/utils';

import { memberAt } from './activity.js';

/** Returns the input from the data of `tool.requested`, if it was stored. */
export function findInput(data: JsonValue | undefined): JsonValue | undefined {
  return memberAt(data, 'args') ?? memberAt(data, 'args_redacted');
}

/** Returns the result from the data of `tool.completed`, if it was stored. */
export function findResult(data: JsonValue | undefined): JsonValue | undefined {
  return memberAt(data, 'result') ?? memberAt(data, 'result_redacted');
}

/** Returns the first of these fields that is a string, even an empty one, untruncated. */
export function findString(value: unknown, ...names: readonly string[]): string | undefined {
  return names.map((name) => ownString(value, name)).find((text) => text !== undefined);
}

/** Returns the text that a result gives the model, joining its parts if it has several. */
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
