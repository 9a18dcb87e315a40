// Reads the payload of a hook call, which is untrusted JSON.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { isCount, isObject, own } from '@aepkit/utils';

import { AdapterError, type AdapterErrorCode } from './errors.js';
import { firstString } from './read-json.js';

/** Maximum depth of a value that is taken from a payload. */
export const MAX_PAYLOAD_DEPTH = 256;

// A token is a short name here, not a credential. Metadata may contain only such words (AEP-0003
// §9.2).
const TOKEN = /^[A-Za-z0-9][A-Za-z0-9._:/@[\]-]{0,127}$/;

// The name of a run is also safe in a path (AEP-0003 §9.6).
const RUN_ID = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

/** Finds tokens that look like secrets. It is created on first use. */
let secrets: Redactor | undefined;

/**
 * Returns whether a value is a short name that the capture level `metadata` may show, such as that
 * of a model. False if it looks like a secret.
 */
export function isToken(value: unknown): value is string {
  if (typeof value !== 'string' || !TOKEN.test(value)) return false;
  secrets ??= createRedactor({ pii: false });
  return secrets.text(value) === value;
}

/** Returns whether a value can be the name of a run. */
export function isRunId(value: unknown): value is string {
  return typeof value === 'string' && TOKEN.test(value) && RUN_ID.test(value);
}

/**
 * Reads the members of an untrusted object. Inherited members do not count, and lone surrogates are
 * replaced.
 *
 * `identifier`, `token`, `count` and `flag` return what `metadata` may show. `text`, `value` and
 * `object` return content.
 */
export interface MemberReader {
  /** Returns an identifier that must exist. Throws {@link AdapterError}. */
  required(name: string): string;
  /**
   * Returns an identifier, or undefined if it is absent, `null` or empty. Throws
   * {@link AdapterError} if it is too long or another kind of value.
   */
  identifier(name: string): string | undefined;
  /** Returns a short name that {@link isToken} accepts, or undefined. */
  token(name: string): string | undefined;
  /** Returns an integer of at least 0, or undefined. */
  count(name: string): number | undefined;
  flag(name: string): boolean;
  /** Returns a string that is not empty, or undefined. */
  text(name: string): string | undefined;
  /**
   * Returns any JSON value, `null` if it is absent. Throws {@link AdapterError} if it is nested too
   * deeply or is not JSON.
   */
  value(name: string): JsonValue;
  /** Returns a value that is an object, or undefined. */
  object(name: string): JsonObject | undefined;
}

/** One hook call, as a `HookMapping` of an adapter gets it. */
export interface HookCall extends MemberReader {
  readonly hook: string;
  readonly session: string;
}

/** Names of session and hook in the payloads of an agent. */
export interface PayloadNames {
  /** Returns the session of a payload. Default: `session_id`. */
  readonly session?: (payload: Readonly<Record<string, unknown>>) => unknown;
  /** Returns the name of the hook. Default: `hook_event_name`. */
  readonly hook?: (payload: Readonly<Record<string, unknown>>) => unknown;
}

/** Reads a payload. Throws {@link AdapterError} `invalid-payload`. */
export function parseHookCall(payload: unknown, { session, hook }: PayloadNames = {}): HookCall {
  const members = createMemberReader(payload, '$', 'invalid-payload');
  // The copy has no inherited members, so `session` and `hook` can read it directly.
  const plain = { ...(payload as object) };
  const names = {
    session_id: session ? session(plain) : own(plain, 'session_id'),
    hook_event_name: hook ? hook(plain) : own(plain, 'hook_event_name'),
  };
  const named = createMemberReader(names, '$', 'invalid-payload');
  return {
    session: named.required('session_id'),
    hook: named.required('hook_event_name'),
    ...members,
  };
}

/**
 * Returns a reader of an object at a path. Throws {@link AdapterError} with the code unless the
 * value is an object.
 */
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
    required: (name) => identifier(name) ?? reject(name, 'must be a string that is not empty'),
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

/**
 * Returns a value in the form that a mapping may use, such as JSON that was in a string of the
 * payload. Throws {@link AdapterError} `invalid-payload` if it is nested too deeply.
 */
export function toJsonValue(value: unknown): JsonValue {
  return createMemberReader({ value }, '$', 'invalid-payload').value('value');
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
      // fromEntries defines members; assigning would let the name `__proto__` set the prototype.
      return Object.fromEntries(
        Object.entries(value).map(([name, item]) => [
          name.toWellFormed(),
          toJson(item, depth + 1, reject),
        ]),
      );
    default:
      return reject('has something that is not JSON');
  }
}
