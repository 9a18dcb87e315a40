import { formatPath } from '@aepkit/utils';

import { checkEnvelope } from './check-envelope.js';
import { EnvelopeError, type EnvelopeIssue, issueAt } from './errors.js';
import { type AepEvent, isCommand, type WireEvent } from './event.js';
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
 * Parses one Event from a string or from bytes of UTF-8 (AEP-0001 §5), and keeps its text.
 *
 * Rejects duplicate members, byte-order marks, invalid UTF-8, lone surrogates, and texts above the
 * limits. Integers in extension attributes are exact: beyond ±(2^53−1) they are `bigint`s. Numbers
 * inside `data` may be rounded in `event`, but not in `json`.
 *
 * `event` is a plain object. Changing it doesn't change `json`, so call {@link wireEvent}
 * afterward.
 *
 * Throws {@link EnvelopeError} with any code except `not-json` and `reserved-name`, and RangeError
 * for an invalid limit.
 *
 * @example
 * const { event, json } = parseEvent(body);
 * console.log(event.type, event.session);
 * socket.write(`${json}\n`);
 */
export function parseEvent(input: string | Uint8Array, options?: ParseOptions): WireEvent {
  const limits = resolveParseLimits(options);
  const text = decodeInput(input, limits.maxBytes);
  const value = parseNatively(text, limits.maxDepth);
  const lengthOrIssue = checkEnvelope(value, walkDepth(limits.maxDepth));
  // For a valid Event, `checkEnvelope` returns the length of its shortest JSON text. Usually the
  // text has that length. Then it has no duplicate member, nor anything else that `JSON.parse`
  // hides (see proof.ts).
  if (typeof lengthOrIssue === 'number' && isCompact(text, lengthOrIssue)) {
    return { event: value as unknown as AepEvent, json: text };
  }

  // Report a duplicate member before any other issue: with it, the text has two meanings, and the
  // issue concerns only one.
  rejectHiddenProblems(text, value, limits.maxDepth);
  if (typeof lengthOrIssue !== 'number') throw new EnvelopeError(lengthOrIssue);
  const event = value as unknown as AepEvent;
  // With an integer that `JSON.parse` has rounded, `checkEnvelope` always returns NaN. So most
  // Events skip the search for one.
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
  for (const { path, integer } of unsafeIntegers(text)) {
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
 * Validates and serialises an Event that was built in code (AEP-0001 §10).
 *
 * The result contains the Event as a receiver reads it, so later changes to the argument have no
 * effect. Members that are `undefined` are left out. No defaults are filled in.
 *
 * Throws {@link EnvelopeError} with the codes of `validateEvent`, `not-json` for values without a
 * JSON form, or `too-large`. Throws RangeError for an invalid limit.
 *
 * @example
 * const id = createId();
 * const time = new Date().toISOString();
 * const { json } = wireEvent({ aep: '0.1', id, type: 'agent.started', time, source, agent });
 */
export function wireEvent(event: AepEvent, options?: ParseOptions): WireEvent {
  const { maxDepth } = resolveParseLimits(options);
  const issue = envelopeIssue(event) ?? dataIssue(event, maxDepth);
  if (issue !== undefined) throw new EnvelopeError(issue);
  return parseEvent(serialise(event), options);
}

/**
 * Like {@link wireEvent} with the default limits, but twice as fast because it doesn't copy. Don't
 * modify the Event or its data afterwards.
 */
export function wireOwnEvent(event: AepEvent): WireEvent {
  const { maxDepth, maxBytes } = resolveParseLimits(undefined);
  // `wireEvent` names the issue, or writes what plain JSON cannot express, such as a `bigint`.
  const isPlain = (envelopeIssue(event) ?? jsonIssue(event, maxDepth, 'built')) === undefined;
  return isPlain ? { event, json: decodeInput(JSON.stringify(event), maxBytes) } : wireEvent(event);
}

/** In a valid envelope, only `data` can contain values that JSON.stringify changes or rejects. */
function dataIssue({ data }: AepEvent, maxDepth: number): EnvelopeIssue | undefined {
  return data === undefined ? undefined : jsonIssue(data, maxDepth - 1, 'built', ['data']);
}

/** Like `JSON.stringify`, but writes a `bigint` attribute with its exact digits. */
function serialise(event: AepEvent): string {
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
 * const issue = validateEvent(value);
 * if (issue !== undefined) report(issue.code, issue.path);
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
  // The length is not needed. Depth 0 skips measuring `data`.
  const lengthOrIssue = checkEnvelope(value, 0);
  return typeof lengthOrIssue === 'number' ? undefined : lengthOrIssue;
}

/**
 * Removes white space around a JSON text, and white space that contains a line break. Everything
 * else stays as it is. `JSON.parse` must accept the text. Then strings contain no raw line breaks,
 * so only white space between tokens is removed.
 */
export function oneLine(text: string): string {
  const trimmed = text.trim();
  // The lookbehind allows one attempt per run of blanks, which keeps the time linear.
  return trimmed.includes('\n') || trimmed.includes('\r')
    ? trimmed.replaceAll(/(?<![ \t])[ \t]*[\r\n][ \t\r\n]*/g, '')
    : trimmed;
}

/**
 * Parses the text of an Event that `parseEvent` accepted before it was stored. Does not check it
 * again, because the rules may have become stricter. Large integers in extension attributes are
 * exact, as with `parseEvent`.
 *
 * Never pass untrusted text. Throws SyntaxError if the text is not JSON.
 */
export function parseStored(json: string): AepEvent {
  const event = JSON.parse(json) as AepEvent;
  if (hasRoundedInteger(event)) restoreIntegers(event, json);
  return event;
}
