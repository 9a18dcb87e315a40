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

/** A peer's version field, ready to spread into a message (C8). */
export type Version = Pick<Message, 'aep_version' | 'spec_version'>;

/** Assumed until a peer states its version. */
export const DEFAULT_VERSION: Version = { aep_version: MESSAGE_VERSION };

/** Returns the values that we accept for the version field that the peer uses. */
export function supportedVersions({ spec_version }: Version): readonly string[] {
  return spec_version === undefined ? [MESSAGE_VERSION] : [MESSAGE_VERSION, SPEC_VERSION];
}

/**
 * Returns the version to use when responding to a possibly invalid message, or `undefined` if it
 * has no version field.
 */
export function versionOf(message: object): Version | undefined {
  if (own(message, 'aep_version') !== undefined) return DEFAULT_VERSION;
  const specVersion = own(message, 'spec_version');
  if (specVersion === undefined) return undefined;
  return { spec_version: specVersion === MESSAGE_VERSION ? specVersion : SPEC_VERSION };
}

/** The feature we advertise to promise that every replay ends with `event.replayed` (C4). */
export const REPLAY_REPORT = 'replay_report';
/** The feature by which an aepkit endpoint says that it removes text, for lack of a token. */
export const TEXT_WITHHELD = 'text_withheld';

/** A message's delivery metadata (C1). Other fields, such as `retry`, are preserved. */
export interface Delivery {
  /** Delivery mode of this event (§4). */
  readonly mode?: DeliveryMode;
  /** Position in the producer's stream, from 0. A gap means filtered or lost events. */
  readonly sequence?: number;
  /** Opaque position after this event (§5). */
  readonly cursor?: string;
  readonly [other: string]: JsonValue | undefined;
}

/** A subscription model message (C1), which is distinct from an `@aepkit/envelope` Event. */
export interface Message {
  /** Either this or `spec_version` is required. This takes precedence if both are set. */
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

export const DEFAULT_MAX_MESSAGE_BYTES = 1_048_576;

/** Leaves room for the `delivery` that a producer adds to an event of maximum size. */
export const DEFAULT_MAX_DELIVERY_BYTES: number = DEFAULT_MAX_MESSAGE_BYTES + 65_536;

/** Maximum nesting of arrays and objects in a filter or message. */
export const MAX_DEPTH = 64;

/** At least two segments (C1). The expression is unambiguous, so it takes linear time. */
export function isMessageType(type: string): boolean {
  return /^[a-z][a-z0-9]*(?:\.[a-z][a-z0-9_]*)+$/.test(type);
}

/**
 * Returns whether a type belongs to the protocol itself (`session.*`, `subscription.*`,
 * `capabilities.*`, `event.*`). Such messages are never routed to subscriptions, because
 * subscriptions would then produce events for themselves (S-O29).
 */
export function isControlType(type: string): boolean {
  return /^(?:session|subscription|capabilities|event)(?:\.|$)/.test(type);
}

interface ParseMessageOptions {
  /**
   * Maximum size in bytes. `Infinity` turns the limit off.
   *
   * @defaultValue 1 MiB
   */
  readonly maxMessageBytes?: number;
}

const REQUIRED_FIELDS = 'aep_version, id, type, source, created_at and payload';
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
 * Parses a message (C1), keeping unknown fields. Rejects duplicate keys, lone surrogates outside
 * `payload`, invalid UTF-8 and nesting beyond 64 levels.
 *
 * @throws {@link MessageError} if the message is invalid
 * @throws RangeError if the limit is invalid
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
    return checkMessage(parseJson(input, { maxBytes, maxDepth: MAX_DEPTH, payload: 'payload' }));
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

/** @throws {@link MessageError} if the parsed value isn't a valid message */
export function checkMessage(value: unknown): Message {
  if (!isObject(value)) throw new MessageError('not-an-object', '$', 'a message must be an object');
  const reject = (code: MessageError['code'], name: string, detail: string): never => {
    throw new MessageError(code, `$.${name}`, detail, salvageParts(value));
  };
  const rejectMissing = (name: string): never =>
    reject('missing-field', name, `${name} is missing. Every message needs ${REQUIRED_FIELDS}`);
  const requireString = (name: string): string => {
    const field = own(value, name);
    if (field === undefined) rejectMissing(name);
    if (typeof field !== 'string' || field === '') {
      reject('invalid-field', name, `${name} must be a non-empty string`);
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

  // Check the version first, because other versions may have different fields.
  const version = versionOf(value) ?? DEFAULT_VERSION;
  const versionField = version.spec_version === undefined ? 'aep_version' : 'spec_version';
  const supported = supportedVersions(version);
  if (!supported.includes(requireString(versionField))) {
    reject(
      'unsupported-version',
      versionField,
      `${versionField} must be ${supported.join(' or ')}`,
    );
  }
  requireString('id');
  if (!isMessageType(requireString('type'))) {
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
  if (own(value, 'payload') === undefined) rejectMissing('payload');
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
  checkOptional(
    'delivery.sequence',
    own(delivery, 'sequence'),
    isSequenceNumber,
    'an integer, 0 or more',
  );
  checkOptional('delivery.cursor', own(delivery, 'cursor'), isString, 'a string');
  return value as Message;
}

const isString = (value: unknown): value is string => typeof value === 'string';
const isExpiry = (value: unknown): boolean =>
  value === null || (isString(value) && isRfc3339(value));
// `sequence` is unbounded, so this accepts integers above 2^53.
const isSequenceNumber = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0;

/** Salvages the fields needed to respond to a possibly invalid message. */
function salvageParts(value: JsonObject): MessageParts {
  const names = ['id', 'type', 'session_id', 'correlation_id'].filter(
    (name) => (ownString(value, name) ?? '') !== '',
  );
  return { ...versionOf(value), ...Object.fromEntries(names.map((name) => [name, value[name]])) };
}
