import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/envelope/internal';

import type { Change, SessionActivity } from './activity.js';

/** Rows hold the beginning of a long text. The Event has all of it. */
const MAX_TEXT_LENGTH = 1000;

/** The Event that is being added, and the activity it is added to. */
export interface Step {
  readonly activity: SessionActivity;
  readonly event: AepEvent;
  readonly data: JsonObject;
  readonly time: number;
  readonly changed: (change: Change) => void;
}

/** Returns the member at a path. Any emitter may send any form. */
export function memberAt(data: JsonValue | undefined, ...path: readonly string[]): JsonValue | undefined {
  return path.reduce(own, data);
}

/** Returns the string at a path, or null. An empty string says nothing. */
export function stringAt(data: JsonValue | undefined, ...path: readonly string[]): string | null {
  const value = memberAt(data, ...path);
  if (typeof value !== 'string' || value === '') return null;
  // A cut must not leave half a character.
  return value.length > MAX_TEXT_LENGTH ? value.slice(0, MAX_TEXT_LENGTH).replace(/[\uD800-\uDBFF]$/, '') : value;
}

/** Returns the number at a path if it is 0 or more, or null. */
export function numberAt(data: JsonValue | undefined, ...path: readonly string[]): number | null {
  const value = memberAt(data, ...path);
  return typeof value === 'number' && value >= 0 && Number.isFinite(value) ? value : null;
}
