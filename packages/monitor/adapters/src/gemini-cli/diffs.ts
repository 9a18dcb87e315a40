import type { JsonObject } from '@aepkit/envelope';

import { own, ownString } from '../kit/index.js';

/**
 * Returns a recorded call's diff under the field name that hooks use. Also works for Qwen Code.
 * Other tools' display text is dropped, since it only repeats their output.
 */
export function readDisplay(call: unknown): JsonObject {
  const returnDisplay = own(call, 'resultDisplay') ?? null;
  return ownString(returnDisplay, 'fileDiff') === undefined ? {} : { returnDisplay };
}
