// Reads the payload of a hook call, which is untrusted JSON.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { BoundedMap, isCount, isObject, own, setOwn } from '@aepkit/utils';

import { AdapterError, type AdapterErrorCode } from './errors.js';
import { firstString } from './read-json.js';

export const MAX_PAYLOAD_DEPTH = 256;

// Here a token is a short name, not a credential. Metadata can't hold other text (AEP-0003 §9.2).
const TOKEN = /^[A-Za-z0-9][A-Za-z0-9._:/@[\]-]{0,127}$/;

// Run ids must also be safe to use in paths (AEP-0003 §9.6).
const RUN_ID = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

/** Detects tokens that look like secrets. Created lazily. */
let secretDetector: Redactor | undefined;
/** Recent tokens that the detector has let through. The same few names come with every call. */
const safeTokens = new BoundedMap<true>(100);

/**
 * Returns whether a value is safe to store as metadata: a short name, such as a model's, that
 * doesn't look like a secret.
 */
export function isToken(value: unknown): value is string {
  if (typeof value !== 'string' || !TOKEN.test(value)) return false;
  if (safeTokens.has(value)) return true;
  secretDetector ??= createRedactor({ pii: false });
  const isSafe = secretDetector.text(value) === value;
  // A copy, because a substring would keep its whole text in memory.
  if (isSafe) safeTokens.set(structuredClone(value), true);
  return isSafe;
}

export function isRunId(value: unknown): value is string {
  return typeof value === 'string' && TOKEN.test(value) && RUN_ID.test(value);
}

/**
 * Reads an untrusted object's own properties, replacing lone surrogates.
 *
 * `identifier`, `token`, `count` and `flag` return values that are safe as metadata, while `text`,
 * `value` and `object` return content.
 */
export interface MemberReader {
  /**
   * Returns a required identifier.
   *
   * @throws {@link AdapterError} if it's missing or invalid
   */
  required(name: string): string;
  /**
   * Returns an identifier, or undefined if it's missing, `null` or empty.
   *
   * @throws {@link AdapterError} if it's too long, or isn't a string
   */
  identifier(name: string): string | undefined;
  /** Returns a short name that {@link isToken} accepts, or undefined. */
  token(name: string): string | undefined;
  /** Returns a non-negative integer, or undefined. */
  count(name: string): number | undefined;
  flag(name: string): boolean;
  /** Returns a non-empty string, or undefined. */
  text(name: string): string | undefined;
  /**
   * Returns any JSON value, or `null` if it's missing.
   *
   * @throws {@link AdapterError} if it's nested too deeply, or isn't JSON
   */
  value(name: string): JsonValue;
  /** Like `value`, but returns undefined for anything other than an object. */
  object(name: string): JsonObject | undefined;
}

/** A hook call, as passed to a `HookMapping`. */
export interface HookCall extends MemberReader {
  readonly hook: string;
  readonly session: string;
}

/** Where to find the session id and hook name in an agent's payloads. */
export interface PayloadNames {
  /** @defaultValue the payload's `session_id` */
  readonly session?: (payload: Readonly<Record<string, unknown>>) => unknown;
  /** @defaultValue the payload's `hook_event_name` */
  readonly hook?: (payload: Readonly<Record<string, unknown>>) => unknown;
}

/** @throws {@link AdapterError} `invalid-payload` if the session id or hook name is invalid */
export function parseHookCall(payload: unknown, { session, hook }: PayloadNames = {}): HookCall {
  const members = createMemberReader(payload, '$', 'invalid-payload');
  const readName = (name: string, find: PayloadNames['hook']): string => {
    if (find === undefined) return members.required(name);
    // The copy has no inherited members, so `find` can read it directly.
    const found = { [name]: find({ ...(payload as object) }) };
    return createMemberReader(found, '$', 'invalid-payload').required(name);
  };
  return Object.assign(members, {
    session: readName('session_id', session),
    hook: readName('hook_event_name', hook),
  });
}

/** @throws {@link AdapterError} with the given code and path if the value isn't an object */
export function createMemberReader(
  object: unknown,
  path: string,
  code: AdapterErrorCode,
): MemberReader {
  const reject = (name: string | undefined, message: string): never => {
    throw new AdapterError(code, name === undefined ? path : `${path}.${name}`, message);
  };
  if (!isObject(object)) return reject(undefined, 'must be an object');
  const identifier = (name: string): string | undefined => {
    const value = own(object, name);
    if (value === undefined || value === null || value === '') return undefined;
    if (typeof value !== 'string') return reject(name, 'must be a string');
    if (value.length > MAX_IDENTIFIER_LENGTH) {
      return reject(name, `must have at most ${MAX_IDENTIFIER_LENGTH} characters`);
    }
    return value.toWellFormed();
  };
  const value = (name: string): JsonValue =>
    toJson(own(object, name), 0, (message) => reject(name, message));
  const ifValid = <T>(name: string, isValid: (item: unknown) => item is T): T | undefined => {
    const item: unknown = own(object, name);
    return isValid(item) ? item : undefined;
  };
  return {
    required: (name) => identifier(name) ?? reject(name, 'must be a non-empty string'),
    identifier,
    token: (name) => ifValid(name, isToken),
    count: (name) => ifValid(name, isCount),
    flag: (name) => own(object, name) === true,
    text: (name) => firstString(object, name)?.toWellFormed(),
    value,
    object: (name) => {
      const item = value(name);
      return isObject(item) ? item : undefined;
    },
  };
}

/** Returns a copy without lone surrogates. A `bigint`, NaN and infinities become strings. */
function toJson(value: unknown, depth: number, reject: (message: string) => never): JsonValue {
  if (depth > MAX_PAYLOAD_DEPTH) return reject(`is nested deeper than ${MAX_PAYLOAD_DEPTH}`);
  switch (typeof value) {
    case 'undefined':
      return null;
    case 'string':
      return value.toWellFormed();
    case 'boolean':
      return value;
    case 'bigint':
      return String(value);
    case 'number':
      // Adding 0 turns -0 into 0.
      return Number.isFinite(value) ? value + 0 : String(value);
    case 'object':
      if (value === null) return null;
      if (Array.isArray(value)) {
        return value.map((item: unknown) => toJson(item, depth + 1, reject));
      }
      return toJsonObject(value, depth, reject);
    default:
      return reject('contains a value that is not JSON');
  }
}

function toJsonObject(
  object: object,
  depth: number,
  reject: (message: string) => never,
): JsonObject {
  const copy: Record<string, JsonValue> = {};
  for (const name of Object.keys(object)) {
    setOwn(copy, name.toWellFormed(), toJson(Reflect.get(object, name), depth + 1, reject));
  }
  return copy;
}
