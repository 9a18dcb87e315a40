import type { JsonObject } from '@aepkit/envelope';
import { CodedError, defined, isObject } from '@aepkit/utils';

/**
 * Why a filter is invalid. On the wire, all of them are `subscription_rejected` with this code in
 * `details.reason` (§2, §3.3).
 *
 * - `invalid-json`: the text is not valid JSON, or has duplicate members or a lone surrogate.
 * - `not-an-object`: the filter is not a plain JSON object.
 * - `no-criterion`: `types`, `source`, `target` and `topic` are all missing.
 * - `invalid-value`: a field is neither a string nor an array of strings, or an option is not a
 *   string.
 * - `empty-list`: a field is an empty array.
 * - `invalid-pattern`: a type pattern is empty, has an empty segment, or combines `*` with other
 *   characters in a segment.
 * - `unknown-mode`: `delivery_mode` is not a delivery mode.
 * - `too-deep`: arrays and objects are nested more than 64 levels deep.
 * - `too-large`: the filter exceeds `maxFilterBytes`.
 * - `too-many-values`: the filter has more than `maxValues` values.
 * - `too-many-segments`: a pattern has more than `maxSegments` segments.
 */
export type FilterErrorCode =
  | 'invalid-json'
  | 'not-an-object'
  | 'no-criterion'
  | 'invalid-value'
  | 'empty-list'
  | 'invalid-pattern'
  | 'unknown-mode'
  | 'too-deep'
  | 'too-large'
  | 'too-many-values'
  | 'too-many-segments';

/** Thrown for an invalid filter, before a subscription is created (§6). */
export class FilterError extends CodedError<FilterErrorCode> {
  override readonly name = 'FilterError';
  /** JSON path of the invalid value, for example `$.types[1]`. `$` is the filter itself. */
  readonly path: string;
  /** Explanation for the peer, without the path. Contains field names, but never values. */
  readonly detail: string;

  constructor(code: FilterErrorCode, path: string, detail: string, options?: ErrorOptions) {
    super(code, `${path}: ${detail}`, options);
    this.path = path;
    this.detail = detail;
  }
}

/**
 * Why a string or value is not a valid message (C1).
 *
 * - `too-large`: the message exceeds `maxMessageBytes`.
 * - `invalid-json`: the text is not valid JSON or UTF-8, is nested too deeply, or has duplicate
 *   members or a lone surrogate.
 * - `not-an-object`: the JSON value is not an object.
 * - `unsupported-version`: `aep_version` or `spec_version` is another version.
 * - `missing-field`: a required field is missing.
 * - `invalid-field`: the value of a field is not allowed.
 * - `invalid-type`: `type` does not consist of at least two lower-case segments with dots between
 *   them.
 */
export type MessageErrorCode = keyof typeof MESSAGE_WIRE_CODES;

/** The fields salvaged from an invalid message, so that a rejection can refer to it. */
export type MessageParts = Readonly<
  Partial<
    Record<'aep_version' | 'spec_version' | 'id' | 'type' | 'session_id' | 'correlation_id', string>
  >
>;

/** Thrown for an invalid message. */
export class MessageError extends CodedError<MessageErrorCode> {
  override readonly name = 'MessageError';
  /** JSON path of the problem. `$` is the whole message. */
  readonly path: string;
  /** Code for the `event.rejected` that answers the message (C3). */
  readonly wireCode: WireErrorCode;
  readonly parts: MessageParts;

  constructor(
    code: MessageErrorCode,
    path: string,
    detail: string,
    parts: MessageParts = {},
    options?: ErrorOptions,
  ) {
    super(code, `${path}: ${detail}`, options);
    this.path = path;
    this.wireCode = MESSAGE_WIRE_CODES[code];
    this.parts = parts;
  }
}

const MESSAGE_WIRE_CODES = {
  'too-large': 'protocol_error',
  'invalid-json': 'protocol_error',
  'not-an-object': 'invalid_envelope',
  'unsupported-version': 'unsupported_version',
  'missing-field': 'invalid_envelope',
  'invalid-field': 'invalid_envelope',
  'invalid-type': 'invalid_event_type',
} as const;

/**
 * Why a stream cannot return or accept events.
 *
 * - `evicted`: the stream has dropped the next event.
 * - `not-appendable`: the stream reads from an event log. Append to that log instead.
 * - `reserved-type`: control events (`session`, `subscription`, `capabilities`, `event`) cannot be
 *   published.
 */
export type StreamErrorCode = 'evicted' | 'not-appendable' | 'reserved-type';

/** Thrown by streams and by `publish`. */
export class StreamError extends CodedError<StreamErrorCode> {
  override readonly name = 'StreamError';
}

/**
 * Why a call on a consumer failed.
 *
 * - `already-open`: the session is still open.
 * - `unknown-subscription`: the subscription has ended or belongs to another consumer.
 */
export type ConsumerErrorCode = 'already-open' | 'unknown-subscription';

/**
 * Thrown if a call isn't allowed in the consumer's current state. Errors from the producer go to
 * its `onItem` option instead.
 */
export class ConsumerError extends CodedError<ConsumerErrorCode> {
  override readonly name = 'ConsumerError';
}

/** Whether each wire error code is retryable (C3). */
const RETRYABLE = {
  protocol_error: false,
  invalid_envelope: false,
  invalid_event_type: false,
  unsupported_version: false,
  internal_error: true,
  session_error: false,
  session_timeout: true,
  session_closed: false,
  unauthorized: false,
  subscription_error: false,
  subscription_rejected: false,
  task_error: false,
  task_cancelled: false,
  task_timeout: true,
  tool_error: false,
  tool_timeout: true,
} as const;

/** The case-sensitive error codes used on the wire (C3). */
export type WireErrorCode = keyof typeof RETRYABLE;

export const WIRE_ERROR_CODES: readonly WireErrorCode[] = Object.freeze(
  Object.keys(RETRYABLE) as WireErrorCode[],
);

/** A message's `payload.error` (C3). */
export interface WireError {
  readonly code: WireErrorCode;
  readonly message: string;
  /** Whether a later attempt may succeed. */
  readonly retryable: boolean;
  readonly details?: JsonObject;
}

/** Creates an error for the wire. Its code determines whether it is retryable (C3). */
export function wireError(code: WireErrorCode, message: string, details?: JsonObject): WireError {
  return defined({ code, message, retryable: RETRYABLE[code], details });
}

/**
 * Parses a peer's error (C3), treating malformed ones and unknown codes as `protocol_error`. For
 * known codes, the peer's `retryable` overrides the default.
 */
export function readWireError(value: unknown): WireError {
  if (!isObject(value)) return wireError('protocol_error', 'no error object');
  const { code, message, retryable, details } = value;
  const resolvedCode = WIRE_ERROR_CODES.find((each) => each === code) ?? 'protocol_error';
  const error = wireError(
    resolvedCode,
    typeof message === 'string' ? message : '',
    isObject(details) ? details : undefined,
  );
  return resolvedCode === code && typeof retryable === 'boolean' ? { ...error, retryable } : error;
}

/** Returns whether an error means that events are gone, not that reading failed. */
export function isEvicted(error: unknown): boolean {
  return error instanceof StreamError && error.code === 'evicted';
}
