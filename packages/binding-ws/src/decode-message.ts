import { CURSOR, type Identity, isCursor, REDELIVERIES } from '@aepkit/binding';
import { EnvelopeError, parseEvent, type WireEvent } from '@aepkit/envelope';
import { decodeUtf8, DEFAULT_MAX_BYTES, parseJson } from '@aepkit/envelope/helpers';
import { defined, isCount, isNonEmptyString, isObject, tryParseJson } from '@aepkit/utils';

import type { Frame } from './frame.js';

/**
 * Why a message is invalid. This is also the `code` of the `error` frame that answers it.
 *
 * - `invalid-message`: the text is not a JSON object with a string `type`.
 * - `invalid-event`: the `type` has a dot, but the message is not a valid Event.
 * - `invalid-hello`: a `hello` has an unknown role, a member of the wrong type, or no
 *   `identity.agent` although the peer emits.
 * - `version-unsupported`: `versions` of a `hello` is not a list of strings, or is empty.
 * - `invalid-filter`: a `subscribe` has no valid `id`. `invalid-request` must not answer a
 *   `subscribe` (AEP-0003 §6.5).
 * - `limit-exceeded`: a `subscribe` is too long.
 * - `invalid-request`: the members of another frame are invalid (AEP-0003 §2).
 */
export type InvalidMessageCode =
  | 'invalid-message'
  | 'invalid-event'
  | 'invalid-hello'
  | 'version-unsupported'
  | 'invalid-filter'
  | 'limit-exceeded'
  | 'invalid-request';

export interface InvalidMessage {
  readonly type: 'invalid';
  readonly code: InvalidMessageCode;
  /** Says where the problem is, without quoting any values from the message. */
  readonly detail: string;
  /** The message's `type`, if it's a known frame type. */
  readonly frame?: string;
  /** The frame's `id`, if it's valid. */
  readonly id?: string;
  /** The Event's `id`, if it has one. */
  readonly cause?: string;
  /** What the parser found, for the log. */
  readonly issue?: { readonly code: string; readonly path: string };
}

/**
 * A decoded message. `unknown` is a frame type that AEP 0.1 does not define; ignore it (AEP-0003
 * §2).
 */
export type DecodedMessage =
  | { readonly type: 'event'; readonly wire: WireEvent }
  | { readonly type: 'frame'; readonly frame: Frame }
  | { readonly type: 'unknown' }
  | InvalidMessage;

type DecodeLimits = Partial<Readonly<Record<'maxEventBytes' | 'maxFrameLength', number>>>;

/** Maximum length of a frame from a client, in UTF-16 units. Enough for ten thousand positions. */
const MAX_FRAME_LENGTH = 1024 * 1024;
/** Maximum length of a ping, which is copied into the pong. */
const MAX_PING_LENGTH = 64 * 1024;
/** Maximum length of an `id` that is copied into an error frame. */
const MAX_ECHOED_ID_LENGTH = 1024;

/**
 * Decodes a text message: an Event if its `type` has a dot, otherwise a frame (AEP-0003 §2). Never
 * throws for invalid messages.
 *
 * An Event keeps its original text. Frames are checked as strictly as Events: duplicate members,
 * lone surrogates and excessive nesting are invalid. Unknown members are ignored.
 * @example
 * ```ts
 * decodeMessage('{"type":"ping","t":1}')   // { type: 'frame', frame: { type: 'ping', t: 1 } }
 * ```
 */
export function decodeMessage(
  message: string | Uint8Array,
  { maxEventBytes = DEFAULT_MAX_BYTES, maxFrameLength = MAX_FRAME_LENGTH }: DecodeLimits = {},
): DecodedMessage {
  let text = '';
  try {
    text = typeof message === 'string' ? message : decodeUtf8(message);
    return decodeText(text, maxEventBytes, maxFrameLength);
  } catch (error) {
    return classifyInvalid(text, error, 'invalid-filter');
  }
}

/** @throws {@link EnvelopeError} if the text is not strict JSON */
function decodeText(text: string, maxEventBytes: number, maxFrameLength: number): DecodedMessage {
  // Most messages are Events, so try that first. No text is valid as both.
  const isLong = text.length > maxFrameLength;
  const eventResult = isLong || text.includes('"aep"') ? readEvent(text, maxEventBytes) : undefined;
  if (eventResult?.type === 'event') return eventResult;
  if (isLong) {
    const result = classifyInvalid(text, eventResult?.detail, 'limit-exceeded');
    return result.type === 'invalid' ? defined({ ...result, issue: eventResult?.issue }) : result;
  }

  const value = parseJson(text, { bigints: true, maxBytes: Infinity, payload: 'data' });
  const members = ownMembers(value);
  const { type } = members;
  if (typeof type !== 'string') {
    return invalid(
      'invalid-message',
      isObject(value) ? '$.type: expected a string' : '$: expected an object',
    );
  }
  if (type.includes('.')) {
    const result = eventResult ?? readEvent(text, maxEventBytes);
    return result.type === 'event' ? result : defined({ ...result, cause: echoableId(members.id) });
  }
  return isFrameType(type) ? readFrame(type, members, text.length) : { type: 'unknown' };
}

function readFrame(type: Frame['type'], members: Members, length: number): DecodedMessage {
  // Pings have a lower limit, because the pong copies `t`, and can be longer than the ping: 1e20 is
  // written back as 21 digits.
  const isLongPing = type === 'ping' && length > MAX_PING_LENGTH;
  const frame = isLongPing
    ? invalid('invalid-request', `$: more than ${MAX_PING_LENGTH} characters`)
    : FRAME_READERS[type](members);
  return frame.type === 'invalid' ? { ...frame, frame: type } : { type: 'frame', frame };
}

/**
 * Handles text that is too long or not strict JSON. Parses it again leniently, because the response
 * depends on the intended type. `subscribeCode` is the error code for a `subscribe`, which only
 * allows certain codes (AEP-0003 §6.5).
 */
function classifyInvalid(
  text: string,
  reason: unknown,
  subscribeCode: 'invalid-filter' | 'limit-exceeded',
): DecodedMessage {
  const { type, id } = ownMembers(tryParseJson(text, { maxDepth: Infinity }));
  if (typeof type !== 'string') return invalid('invalid-message', reason);
  if (type.includes('.')) {
    return defined({ ...invalid('invalid-event', reason), cause: echoableId(id) });
  }
  if (!isFrameType(type)) return { type: 'unknown' };
  const codes: Partial<Record<Frame['type'], InvalidMessageCode>> = {
    subscribe: subscribeCode,
    hello: 'invalid-hello',
  };
  return defined({
    ...invalid(codes[type] ?? 'invalid-request', reason),
    frame: type,
    id: echoableId(id),
  });
}

function isFrameType(type: string): type is Frame['type'] {
  return Object.hasOwn(FRAME_READERS, type);
}

/** Returns an `id` if it can be copied into an error frame. */
function echoableId(id: unknown): string | undefined {
  return isNonEmptyString(id) && id.length <= MAX_ECHOED_ID_LENGTH && id.isWellFormed()
    ? id
    : undefined;
}

function readEvent(
  text: string,
  maxBytes: number,
): { readonly type: 'event'; readonly wire: WireEvent } | InvalidMessage {
  try {
    // Passing options costs time, so omit the default limit.
    return {
      type: 'event',
      wire: maxBytes === DEFAULT_MAX_BYTES ? parseEvent(text) : parseEvent(text, { maxBytes }),
    };
  } catch (error) {
    return invalid('invalid-event', error);
  }
}

/** `reason` is a message or a parser error. Any other error is a bug, and is rethrown. */
function invalid(code: InvalidMessageCode, reason: unknown): InvalidMessage {
  if (typeof reason === 'string') return { type: 'invalid', code, detail: reason };
  if (!(reason instanceof EnvelopeError)) throw reason;
  const issue = { code: reason.code, path: reason.path };
  return { type: 'invalid', code, detail: reason.message, issue };
}

type Members = Readonly<Record<string, unknown>>;

const INVALID_ID = '$.id: expected a non-empty string';

/** Validates the members of each frame type (AEP-0003 §2). Unknown members are ignored. */
export const FRAME_READERS: Readonly<
  Record<Frame['type'], (members: Members) => Frame | InvalidMessage>
> = {
  hello: readHello,
  // `filter`, `from` and `capture` are passed on unchecked, even if they are null. Dropping an
  // invalid filter or capture level would deliver too much.
  subscribe: ({ id, filter, from, capture, [CURSOR]: cursor, [REDELIVERIES]: redeliveries }) =>
    isNonEmptyString(id)
      ? defined({
          type: 'subscribe',
          id,
          filter,
          from,
          capture,
          [CURSOR]: asString(cursor),
          [REDELIVERIES]: redeliveries === true || undefined,
        })
      : invalid('invalid-filter', INVALID_ID),
  subscribed: ({ id, withheld }) =>
    withheld === true && isNonEmptyString(id)
      ? { type: 'subscribed', id, withheld }
      : withId('subscribed', id),
  unsubscribe: ({ id }) => withId('unsubscribe', id),
  unsubscribed: ({ id }) => withId('unsubscribed', id),
  roster({ id, entries }) {
    if (entries === undefined || !isNonEmptyString(id)) return withId('roster', id);
    if (
      Array.isArray(entries) &&
      entries.every((entry) => typeof ownMembers(entry).session === 'string')
    ) {
      return { type: 'roster', id, entries };
    }
    return {
      ...invalid('invalid-request', '$.entries: expected a list of objects with a session'),
      id,
    };
  },
  error({ code, id, cause, versions, detail }) {
    if (typeof code !== 'string') return invalid('invalid-request', '$.code: expected a string');
    return defined({
      type: 'error',
      code,
      id: asString(id),
      cause: asString(cause),
      versions: isStringArray(versions) ? versions : undefined,
      detail: asString(detail),
    });
  },
  'aepkit-cursor': ({ sub, cursor }) =>
    typeof sub === 'string' && isCursor(cursor)
      ? { type: 'aepkit-cursor', sub, cursor }
      : invalid('invalid-request', '$: expected sub and cursor'),
  'replay-exhausted'({ sub, session, earliest }) {
    const { epoch, seq } = ownMembers(earliest);
    if (typeof sub === 'string' && isNonEmptyString(session) && isCount(epoch) && isCount(seq)) {
      return { type: 'replay-exhausted', sub, session, earliest: { epoch, seq } };
    }
    return invalid('invalid-request', '$: expected sub, session and earliest with epoch and seq');
  },
  // `closing` is only informational. Its positions are ignored, because a consumer must resume from
  // the ones it tracks itself (AEP-0003 §3.5).
  closing: ({ reason }) => ({ type: 'closing', reason: asString(reason) ?? '' }),
  ping: ({ t }) => defined({ type: 'ping', t }),
  pong: ({ t }) => defined({ type: 'pong', t }),
};

function readHello({
  versions,
  role,
  identity,
  capabilities = null,
}: Members): Frame | InvalidMessage {
  if (!isStringArray(versions) || versions.length === 0) {
    return invalid('version-unsupported', '$.versions: expected a non-empty list of strings');
  }
  if (role !== 'emitter' && role !== 'consumer' && role !== 'both') {
    return invalid('invalid-hello', '$.role: expected emitter, consumer or both');
  }
  const peer = readIdentity(identity);
  if (peer !== undefined && 'type' in peer) return peer;
  if (capabilities !== null && !isObject(capabilities)) {
    return invalid('invalid-hello', '$.capabilities: expected an object');
  }
  return defined({
    type: 'hello',
    versions,
    role,
    identity: peer,
    capabilities: capabilities ?? undefined,
  });
}

function readIdentity(identity: unknown): Identity | InvalidMessage | undefined {
  if (identity === undefined || identity === null) return undefined;
  if (!isObject(identity)) return invalid('invalid-hello', '$.identity: expected an object');

  const { agent, instance, card } = ownMembers(identity);
  if (agent !== undefined && !isNonEmptyString(agent)) {
    return invalid('invalid-hello', '$.identity.agent: expected a non-empty string');
  }
  if (instance !== undefined && !isNonEmptyString(instance)) {
    return invalid('invalid-hello', '$.identity.instance: expected a non-empty string');
  }
  return defined({ agent, instance, card });
}

function withId(
  type: 'subscribed' | 'unsubscribe' | 'unsubscribed' | 'roster',
  id: unknown,
): Frame | InvalidMessage {
  return isNonEmptyString(id) ? { type, id } : invalid('invalid-request', INVALID_ID);
}

/** Copies an object without its prototype, so that inherited members are never read. */
function ownMembers(value: unknown): Members {
  return Object.assign(Object.create(null) as Members, isObject(value) ? value : {});
}

const asString = (value: unknown): string | undefined =>
  typeof value === 'string' ? value : undefined;
const isStringArray = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');
