// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import { EnvelopeError, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { isRfc3339, parseJson } from '@aepkit/envelope/internal';
import { checkLimit, isObject, own, ownString } from '@aepkit/utils';

import { MessageError, type MessageParts } from './errors.js';

/** Delivery modes (§4), from the weakest to the strongest. */
export type DeliveryMode = 'best_effort' | 'at_least_once' | 'replayable';

/** All delivery modes, weakest first. */
export const DELIVERY_MODES: readonly DeliveryMode[] = Object.freeze([
  'best_effort',
  'at_least_once',
  'replayable',
] as const);

/** Returns whether a value is a delivery mode. Case matters. */
export function isDeliveryMode(value: unknown): value is DeliveryMode {
  return (DELIVERY_MODES as readonly unknown[]).includes(value);
}

/** Returns the strongest supported mode that is not stronger than the requested one (§4). */
export function effectiveMode(
  requested: DeliveryMode,
  supported: readonly DeliveryMode[],
): DeliveryMode {
  const allowed = DELIVERY_MODES.slice(0, DELIVERY_MODES.indexOf(requested) + 1);
  return allowed.findLast((mode) => supported.includes(mode)) ?? 'best_effort';
}

/** Returns the strongest mode of several subscriptions. */
export function strongestMode(
  subscriptions: readonly { readonly mode: DeliveryMode }[],
): DeliveryMode {
  const isUsed = (mode: DeliveryMode): boolean => subscriptions.some((each) => each.mode === mode);
  return DELIVERY_MODES.findLast(isUsed) ?? 'best_effort';
}

/** Value of `aep_version` (C1). */
export const MESSAGE_VERSION = '0.1';
/** Latest value of `spec_version`, which replaced `aep_version` in Harmovela (C8). */
export const SPEC_VERSION = '0.2';

/** The member in which a peer states its version, ready to be spread into a message (C8). */
export type Version = Pick<Message, 'aep_version' | 'spec_version'>;

/** The version of peers that haven't stated one. */
export const DEFAULT_VERSION: Version = { aep_version: MESSAGE_VERSION };

/** Returns the versions that we accept in the same member as this one. */
export function supportedVersions({ spec_version }: Version): readonly string[] {
  return spec_version === undefined ? [MESSAGE_VERSION] : [MESSAGE_VERSION, SPEC_VERSION];
}

/** Returns the version in which to answer a message, even an invalid one, if it states any. */
export function versionOf(message: object): Version | undefined {
  if (own(message, 'aep_version') !== undefined) return DEFAULT_VERSION;
  const stated = own(message, 'spec_version');
  if (stated === undefined) return undefined;
  return { spec_version: stated === MESSAGE_VERSION ? stated : SPEC_VERSION };
}

/** Our name in `capabilities.features` for always ending a replay with `event.replayed` (C4). */
export const REPLAY_REPORT = 'replay_report';

/** `delivery` of a message (C1). Other members, such as `retry`, are kept. */
export interface Delivery {
  /** Delivery mode of this event (§4). */
  readonly mode?: DeliveryMode;
  /** Position in the producer's stream, from 0. A gap means filtered or lost events. */
  readonly sequence?: number;
  /** Opaque position after this event (§5). */
  readonly cursor?: string;
  readonly [other: string]: JsonValue | undefined;
}

/** A message of the draft (C1). Not an Event of `@aepkit/envelope`. */
export interface Message {
  /** A message has this member or `spec_version`. If it has both, this one wins. */
  readonly aep_version?: typeof MESSAGE_VERSION;
  readonly spec_version?: typeof MESSAGE_VERSION | typeof SPEC_VERSION;
  readonly id: string;
  readonly type: string;
  readonly source: string;
  /** Date and time in RFC 3339 format. */
  readonly created_at: string;
  readonly payload: JsonValue;
  readonly target?: string;
  readonly topic?: string;
  readonly session_id?: string;
  readonly conversation_id?: string;
  readonly task_id?: string;
  readonly correlation_id?: string;
  readonly causation_id?: string;
  readonly expires_at?: string | null;
  readonly delivery?: Delivery;
  readonly payload_schema?: string;
  /** Unknown fields are allowed (C1). */
  readonly [other: string]: JsonValue | JsonObject | Delivery | undefined;
}

/** The message fields that filters use (§2). */
export type Routable = Pick<
  Message,
  'type' | 'source' | 'target' | 'topic' | 'session_id' | 'conversation_id' | 'task_id'
>;

/** Default for the maximum size of a message in bytes. */
export const DEFAULT_MAX_MESSAGE_BYTES = 1_048_576;

/**
 * Default for the maximum size of a delivered event in bytes. A producer adds `delivery` to an
 * event that may already have the maximum size.
 */
export const DEFAULT_MAX_DELIVERY_BYTES: number = DEFAULT_MAX_MESSAGE_BYTES + 65_536;

/** Maximum nesting of arrays and objects in a filter or message. */
export const MAX_DEPTH = 64;

/**
 * Returns whether a type belongs to the protocol itself (`session.*`, `subscription.*`,
 * `capabilities.*`, `event.*`). Such messages are never routed to subscriptions, because
 * subscriptions would then produce events for themselves (S-O29).
 */
export function isControlType(type: string): boolean {
  return /^(?:session|subscription|capabilities|event)(?:\.|$)/.test(type);
}

/** Limits for parsing a message. */
export interface ParseMessageOptions {
  /** Maximum size in bytes. `Infinity` turns the limit off. Default: 1 MiB. */
  readonly maxMessageBytes?: number;
}

/** At least two segments (C1). The expression is unambiguous, so it takes linear time. */
const TYPE = /^[a-z][a-z0-9]*(?:\.[a-z][a-z0-9_]*)+$/;
const OPTIONAL_STRINGS = [
  'target',
  'topic',
  'session_id',
  'conversation_id',
  'task_id',
  'correlation_id',
  'causation_id',
  'payload_schema',
] as const;

/**
 * Parses a message (C1). Rejects duplicate members, half surrogate pairs, invalid UTF-8, and more
 * than 64 levels. Keeps unknown fields.
 *
 * @throws {@link MessageError}, with the readable parts of the message; RangeError for an invalid
 *   limit
 *
 * @example
 * const { type, payload } = parseMessage(line);
 */
export function parseMessage(
  input: string | Uint8Array,
  options: ParseMessageOptions = {},
): Message {
  const maxBytes = checkLimit(
    'maxMessageBytes',
    options.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES,
  );
  try {
    return checkMessage(parseJson(input, { maxBytes, maxDepth: MAX_DEPTH }));
  } catch (cause) {
    if (!(cause instanceof EnvelopeError)) throw cause;
    if (cause.code === 'too-large') {
      throw new MessageError('too-large', cause.path, `more than ${maxBytes} bytes`, {}, { cause });
    }
    throw new MessageError(
      'invalid-json',
      cause.path,
      `not valid JSON (${cause.code})`,
      {},
      { cause },
    );
  }
}

/** Validates a parsed message and returns it. Throws {@link MessageError}. */
export function checkMessage(value: unknown): Message {
  if (!isObject(value)) throw new MessageError('not-an-object', '$', 'a message must be an object');
  const reject = (code: MessageError['code'], name: string, detail: string): never => {
    throw new MessageError(code, `$.${name}`, detail, readableParts(value));
  };
  const requireString = (name: string): string => {
    const field = own(value, name);
    if (field === undefined) reject('missing-field', name, `${name} is missing`);
    if (typeof field !== 'string' || field === '') {
      reject('invalid-field', name, `${name} must be a string that is not empty`);
    }
    return field as string;
  };
  const checkOptional = (
    name: string,
    field: unknown,
    isValid: (field: unknown) => boolean,
    expected: string,
  ): void => {
    if (field !== undefined && !isValid(field)) {
      reject('invalid-field', name, `${name} must be ${expected}`);
    }
  };

  // Check the version first, because another one can have other fields.
  const version = versionOf(value) ?? DEFAULT_VERSION;
  const member = version.spec_version === undefined ? 'aep_version' : 'spec_version';
  const supported = supportedVersions(version);
  if (!supported.includes(requireString(member))) {
    reject('unsupported-version', member, `${member} must be ${supported.join(' or ')}`);
  }
  requireString('id');
  if (!TYPE.test(requireString('type'))) {
    reject(
      'invalid-type',
      'type',
      'type must have at least two lower-case segments with dots between them',
    );
  }
  requireString('source');
  if (!isRfc3339(requireString('created_at'))) {
    reject('invalid-field', 'created_at', 'created_at must be a date and time in RFC 3339 format');
  }
  if (own(value, 'payload') === undefined) reject('missing-field', 'payload', 'payload is missing');
  const delivery = own(value, 'delivery');
  for (const name of OPTIONAL_STRINGS) checkOptional(name, own(value, name), isString, 'a string');
  checkOptional(
    'expires_at',
    own(value, 'expires_at'),
    isExpiry,
    'null or a date and time in RFC 3339 format',
  );
  checkOptional('delivery', delivery, isObject, 'an object');
  checkOptional(
    'delivery.mode',
    own(delivery, 'mode'),
    isDeliveryMode,
    'best_effort, at_least_once or replayable',
  );
  checkOptional('delivery.sequence', own(delivery, 'sequence'), isCount, 'an integer, 0 or more');
  checkOptional('delivery.cursor', own(delivery, 'cursor'), isString, 'a string');
  return value as Message;
}

const isString = (value: unknown): value is string => typeof value === 'string';
const isExpiry = (value: unknown): boolean =>
  value === null || (isString(value) && isRfc3339(value));
// The draft sets no upper limit for `sequence`. So unlike `isCount` of utils, this accepts
// integers above 2^53.
const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0;

/** Returns the parts of a message that a response needs. The message may be invalid. */
function readableParts(value: JsonObject): MessageParts {
  const names = ['id', 'type', 'session_id', 'correlation_id'].filter(
    (name) => (ownString(value, name) ?? '') !== '',
  );
  return { ...versionOf(value), ...Object.fromEntries(names.map((name) => [name, value[name]])) };
}
