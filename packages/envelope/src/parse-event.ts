import { formatPath } from '@aepkit/utils';

import { checkEnvelope } from './check-envelope.js';
import { EnvelopeError, issueAt } from './errors.js';
import type { AepEvent, WireEvent } from './event.js';
import { isCommand } from './event-type.js';
import { decodeInput } from './input.js';
import { walkDepth } from './json-issue.js';
import {
  parseNatively,
  type ParseOptions,
  rejectHiddenProblems,
  resolveParseLimits,
} from './parse-json.js';
import { isCompact } from './proof.js';
import { unsafeIntegers } from './unsafe-integers.js';

/**
 * Parses an Event from a string or UTF-8 bytes (AEP-0001 §5), and keeps its original text.
 *
 * Rejects duplicate members, byte-order marks, invalid UTF-8, lone surrogates in attributes, and
 * input that exceeds the limits. In `data`, an escaped lone surrogate is kept as it is, because
 * senders leave them behind when they shorten text. Integers in extension attributes are exact,
 * becoming `bigint`s beyond ±(2^53−1). Numbers inside `data` may be rounded in `event`, but never
 * in `json`.
 *
 * It's strict because duplicate members let two parsers read different Events from one text, which
 * is dangerous if one of them decides who may see it. Invalid text in an attribute would break
 * whatever routes or indexes the Event.
 *
 * @throws {@link EnvelopeError} if the input isn't a valid Event
 * @throws TypeError if it's neither text nor bytes
 * @throws RangeError if a limit is invalid
 *
 * @example
 * ```ts
 * const { event, json } = parseEvent(body);
 * console.log(event.type, event.session);
 * socket.write(`${json}\n`);
 * ```
 */
export function parseEvent(
  input: string | Uint8Array | ArrayBuffer,
  options?: ParseOptions,
): WireEvent {
  const limits = resolveParseLimits(options);
  const text = decodeInput(input, limits.maxBytes);
  const value = parseNatively(text, limits.maxDepth);
  const { issue, length } = checkEnvelope(value, walkDepth(limits.maxDepth));
  // Fast path: if the text is as short as this Event can be written, it has no room for a duplicate
  // member or anything else that `JSON.parse` hides (see proof.ts).
  if (issue === undefined && isCompact(text, length)) {
    return { event: value as AepEvent, json: text };
  }

  // Report duplicate members first: they make the text ambiguous, and any other issue would only
  // apply to one reading of it.
  rejectHiddenProblems(text, value, { maxDepth: limits.maxDepth, payload: 'data' });
  if (issue !== undefined) throw new EnvelopeError(issue);
  const event = value as AepEvent;
  // An Event with a rounded integer can't be measured, so most Events skip this search.
  if (length === undefined && hasRoundedInteger(event)) restoreIntegers(event, text);
  const json = oneLine(text);
  // A command must reach its target exactly as it was sent (AEP-0004 §4.4).
  if (json !== text && isCommand(event.type)) return { event, json, received: text };
  return { event, json };
}

/** Whether a top-level integer was rounded. Only extension attributes can be that large. */
function hasRoundedInteger(event: AepEvent): boolean {
  return Object.values(event).some(
    (value) => typeof value === 'number' && !Number.isSafeInteger(value),
  );
}

/**
 * Replaces rounded extension attributes by exact integers. Throws for a fraction that only looks
 * like an integer after rounding.
 */
function restoreIntegers(event: AepEvent, text: string): void {
  for (const { path, integer } of unsafeIntegers(text, 'data')) {
    const [name] = path;
    if (path.length !== 1 || typeof name !== 'string') continue;
    if (integer === undefined) {
      throw new EnvelopeError(
        issueAt(formatPath(path), {
          code: 'invalid-extension',
          section: 'AEP-0001 §5.4',
          detail: 'the number must be an integer',
        }),
      );
    }
    Object.defineProperty(event, name, { value: integer });
  }
}

/** The lookbehind allows one attempt per run of blanks, which keeps the time linear. */
const WHITESPACE_WITH_LINE_BREAK = /(?<![ \t])[ \t]*[\r\n][ \t\r\n]*/g;

/**
 * Trims valid JSON and removes any whitespace that includes a line break. JSON strings can't
 * contain raw line breaks, so this only affects whitespace between tokens.
 */
export function oneLine(text: string): string {
  const trimmed = text.trim();
  const hasLineBreak = trimmed.includes('\n') || trimmed.includes('\r');
  return hasLineBreak ? trimmed.replaceAll(WHITESPACE_WITH_LINE_BREAK, '') : trimmed;
}

/**
 * Parses a stored Event that `parseEvent` has already accepted, so never pass it untrusted text. It
 * skips validation, because the rules may have become stricter since. Large integers in extension
 * attributes are still exact.
 *
 * @throws SyntaxError if the text isn't JSON
 */
export function parseStored(json: string): AepEvent {
  const event = JSON.parse(json) as AepEvent;
  if (hasRoundedInteger(event)) restoreIntegers(event, json);
  return event;
}
