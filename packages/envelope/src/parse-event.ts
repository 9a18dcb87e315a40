import { formatPath, isObject } from '@aepkit/utils';

import { checkEnvelope } from './check-envelope.js';
import { EnvelopeError, type EnvelopeIssue, issueAt } from './errors.js';
import { type AepEvent, isCommand, isWireEvent, type WireEvent } from './event.js';
import { unsafeIntegers } from './inspect-text.js';
import { jsonIssue, walkDepth } from './json-issue.js';
import {
  decodeInput,
  parseNatively,
  type ParseOptions,
  rejectHiddenProblems,
  resolveParseLimits,
} from './parse-json.js';
import { isCompact } from './proof.js';

/**
 * Parses an Event from a string or UTF-8 bytes (AEP-0001 §5), and keeps its original text.
 *
 * Rejects duplicate members, byte-order marks, invalid UTF-8, lone surrogates in attributes, and
 * input that exceeds the limits. In `data`, an escaped lone surrogate is kept as it is, because
 * senders leave them behind when they shorten text. Integers in extension attributes are exact,
 * becoming `bigint`s beyond ±(2^53−1). Numbers inside `data` may be rounded in `event`, but never
 * in `json`.
 *
 * `event` is a plain object. Changing it doesn't change `json`, so call {@link wireEvent}
 * afterward.
 *
 * @throws {@link EnvelopeError} if the input isn't a valid Event
 * @throws RangeError if a limit is invalid
 *
 * @example
 * ```ts
 * const { event, json } = parseEvent(body);
 * console.log(event.type, event.session);
 * socket.write(`${json}\n`);
 * ```
 */
export function parseEvent(input: string | Uint8Array, options?: ParseOptions): WireEvent {
  const limits = resolveParseLimits(options);
  const text = decodeInput(input, limits.maxBytes);
  const value = parseNatively(text, limits.maxDepth);
  const lengthOrIssue = checkEnvelope(value, walkDepth(limits.maxDepth));
  // Fast path: if the text is as short as this Event can be written, it has no room for a duplicate
  // member or anything else that `JSON.parse` hides (see proof.ts).
  if (typeof lengthOrIssue === 'number' && isCompact(text, lengthOrIssue)) {
    return { event: value as unknown as AepEvent, json: text };
  }

  // Report duplicate members first: they make the text ambiguous, and any other issue would only
  // apply to one reading of it.
  rejectHiddenProblems(text, value, limits.maxDepth, 'data');
  if (typeof lengthOrIssue !== 'number') throw new EnvelopeError(lengthOrIssue);
  const event = value as unknown as AepEvent;
  // The length is always NaN if `JSON.parse` rounded an integer, so most Events skip this search.
  if (Number.isNaN(lengthOrIssue) && hasRoundedInteger(event)) restoreIntegers(event, text);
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
        issueAt(
          'invalid-extension',
          formatPath(path),
          'AEP-0001 §5.4',
          'the number must be an integer',
        ),
      );
    }
    Object.defineProperty(event, name, { value: integer });
  }
}

/**
 * Validates and serializes an Event that was built in code (AEP-0001 §10).
 *
 * The result holds a copy of the Event as a receiver would see it, so later changes to the argument
 * have no effect. `undefined` members are omitted, and defaults aren't filled in.
 *
 * @throws {@link EnvelopeError} if the Event is invalid, too large, or contains a non-JSON value
 * @throws RangeError if a limit is invalid
 *
 * @example
 * ```ts
 * const id = createId();
 * const time = new Date().toISOString();
 * const { json } = wireEvent({ aep: '0.1', id, type: 'agent.started', time, source, agent });
 * ```
 */
export function wireEvent(event: AepEvent, options?: ParseOptions): WireEvent {
  const { maxDepth } = resolveParseLimits(options);
  const issue = envelopeIssue(event) ?? dataIssue(event, maxDepth);
  if (issue !== undefined) throw new EnvelopeError(issue);
  return parseEvent(serialize(event), options);
}

/**
 * Returns a `WireEvent` as it is, and validates an Event or its JSON.
 *
 * @throws {@link EnvelopeError} if it's invalid
 */
export function toWireEvent(
  event: string | AepEvent | WireEvent,
  options?: ParseOptions,
): WireEvent {
  if (typeof event === 'string') return parseEvent(event, options);
  return isWireEvent(event) ? event : wireEvent(event, options);
}

/**
 * Like {@link wireEvent} with the default limits, but twice as fast because it doesn't copy. Don't
 * modify the Event or its data afterwards.
 */
export function wireOwnEvent(event: AepEvent): WireEvent {
  const { maxDepth, maxBytes } = resolveParseLimits(undefined);
  // Fall back to `wireEvent` to report an issue or to serialize a `bigint`.
  const isPlain = (envelopeIssue(event) ?? jsonIssue(event, maxDepth, 'built')) === undefined;
  return isPlain ? { event, json: decodeInput(JSON.stringify(event), maxBytes) } : wireEvent(event);
}

/** In a valid envelope, only `data` can contain values that JSON.stringify changes or rejects. */
function dataIssue({ data }: AepEvent, maxDepth: number): EnvelopeIssue | undefined {
  return data === undefined ? undefined : jsonIssue(data, maxDepth - 1, 'built', ['data']);
}

/** Like `JSON.stringify`, but writes a `bigint` attribute with its exact digits. */
function serialize(event: AepEvent): string {
  const members: string[] = [];
  for (const [name, value] of Object.entries(event)) {
    if (value === undefined) continue;
    const json = typeof value === 'bigint' ? String(value) : JSON.stringify(value);
    members.push(`${JSON.stringify(name)}:${json}`);
  }
  return `{${members.join(',')}}`;
}

/**
 * Checks a parsed value against the envelope rules (AEP-0001 §5, §6). Returns the first problem, or
 * `undefined` for a valid Event.
 *
 * `parseEvent` gives the same result for the text of the value. Only own properties count, and a
 * core attribute that is `undefined` counts as missing. Does not check whether the type is
 * registered or what `data` contains.
 *
 * Codes: `not-an-object`, `missing-attribute`, `forbidden-attribute`, `unsupported-version`,
 * `invalid-type`, `invalid-attribute`, `unsafe-integer`, `invalid-name`, `invalid-extension`,
 * `too-deep` and `lone-surrogate`.
 *
 * @example
 * ```ts
 * const issue = validateEvent(value);
 * if (issue !== undefined) report(issue.code, issue.path);
 * ```
 */
export function validateEvent(
  value: unknown,
  options?: { readonly maxDepth?: number },
): EnvelopeIssue | undefined {
  const { maxDepth } = resolveParseLimits(options);
  return jsonIssue(value, maxDepth, 'parsed') ?? envelopeIssue(value);
}

/** Whether a value is a valid Event. `validateEvent` returns the reason if it is not. */
export function isEvent(value: unknown): value is AepEvent {
  return validateEvent(value) === undefined;
}

/** Checks the envelope rules alone, without reading `data`. */
function envelopeIssue(value: unknown): EnvelopeIssue | undefined {
  // The length isn't needed here, and a depth of 0 skips measuring `data`.
  const lengthOrIssue = checkEnvelope(value, 0);
  return surrogateIssue(value) ?? (typeof lengthOrIssue === 'number' ? undefined : lengthOrIssue);
}

function surrogateIssue(value: unknown): EnvelopeIssue | undefined {
  if (!isObject(value)) return undefined;
  const isBroken = (text: unknown): boolean => typeof text === 'string' && !text.isWellFormed();
  const name = Object.keys(value).find((each) => isBroken(each) || isBroken(value[each]));
  if (name === undefined) return undefined;
  const detail = 'the string contains a lone surrogate';
  return issueAt('lone-surrogate', formatPath([name]), 'AEP-0001 §5', detail);
}

/**
 * Trims valid JSON and removes any whitespace that includes a line break. JSON strings can't
 * contain raw line breaks, so this only affects whitespace between tokens.
 */
export function oneLine(text: string): string {
  const trimmed = text.trim();
  // The lookbehind allows one attempt per run of blanks, which keeps the time linear.
  return trimmed.includes('\n') || trimmed.includes('\r')
    ? trimmed.replaceAll(/(?<![ \t])[ \t]*[\r\n][ \t\r\n]*/g, '')
    : trimmed;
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
