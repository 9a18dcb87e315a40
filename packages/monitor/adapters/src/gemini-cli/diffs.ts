import { own, ownString } from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

/**
 * Returns the diff of a recorded call under the name that it has in a hook's result. Qwen Code
 * records it the same way. What other tools display only repeats their output.
 */
export function readDisplay(call: unknown): JsonObject {
  const returnDisplay = own(call, 'resultDisplay') ?? null;
  return ownString(returnDisplay, 'fileDiff') === undefined ? {} : { returnDisplay };
}
