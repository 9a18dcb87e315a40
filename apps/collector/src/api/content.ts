import type { Principal } from '@aepkit/access';
import { RouteError } from '@aepkit/endpoint';
import type { WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';

/** Members of rows and sessions that can hold what people and agents wrote. */
const TEXTS = new Set(['prompt', 'answer', 'error', 'text', 'folder', 'branch', 'label']);

/** Returns whether a caller may read content. Other users of this machine can reach the collector as well, and get names, times and numbers only. */
export function mayReadTexts({ ceiling = 'full' }: Principal): boolean {
  return ceiling === 'full';
}

/** Throws RouteError `key-needed` unless a caller may read content. Even the number of hits for a word or a folder would reveal it. */
export function checkKey(reader: Principal): void {
  if (!mayReadTexts(reader)) throw new RouteError(403, 'key-needed', 'words and folders need a key. Send a token, or open the page with: aep console');
}

/** Returns an Event as a caller may see it. */
export function eventFor({ ceiling = 'full' }: Principal, event: WireEvent): WireEvent {
  return gate(event, ceiling);
}

/** Returns a value as a caller may see it. */
export function visibleTo<T>(reader: Principal, value: T): T {
  if (mayReadTexts(reader)) return value;
  return JSON.parse(JSON.stringify(value, (name, member: unknown) => (TEXTS.has(name) && typeof member === 'string' ? null : member))) as T;
}
