import { EnvelopeError, type EventItem, parseEvent } from '@aepkit/envelope';
import { decodeUtf8, DEFAULT_MAX_BYTES, parseJson, toEventItem } from '@aepkit/envelope/internal';
import { defined, isNonEmptyString, isObject, tryParseJson } from '@aepkit/utils';

import type { Frame } from './frame.js';
import { invalid, type InvalidMessage, type InvalidMessageCode } from './invalid-message.js';
import { FRAME_READERS, isFrameType, type Members, ownMembers } from './read-frame.js';

/**
 * A decoded message. `unknown` is a frame type that AEP 0.1 does not define; ignore it (AEP-0003
 * §2).
 */
export type DecodedMessage =
  | EventItem
  | { readonly type: 'frame'; readonly frame: Frame }
  | { readonly type: 'unknown' }
  | InvalidMessage;

interface DecodeLimits {
  /**
   * Maximum Event size in bytes.
   * @defaultValue 1 MiB
   */
  readonly maxEventBytes?: number;
  /**
   * Maximum length of a frame in UTF-16 code units. The default fits ten thousand positions.
   * @defaultValue 1_048_576
   */
  readonly maxFrameLength?: number;
}

type Problem = Pick<InvalidMessage, 'detail' | 'issue'>;
type CodesByFrame = Readonly<Partial<Record<Frame['type'], InvalidMessageCode>>>;

/** Frames that aren't answered with `invalid-request` if they're unreadable (AEP-0003 §6.5). */
const MALFORMED_CODES: CodesByFrame = { hello: 'invalid-hello', subscribe: 'invalid-filter' };
const TOO_LONG_CODES: CodesByFrame = { ...MALFORMED_CODES, subscribe: 'limit-exceeded' };

const MAX_FRAME_LENGTH = 1024 * 1024;
/** A pong copies `t`, and can be longer than its ping: 1e20 is written back as 21 digits. */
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
  let text: string;
  try {
    text = typeof message === 'string' ? message : decodeUtf8(message);
  } catch (error) {
    return { type: 'invalid', code: 'invalid-message', ...toProblem(error) };
  }
  if (text.length <= maxFrameLength) return decodeText(text, maxEventBytes);

  // Only an Event may be this long.
  const result = readEvent(text, maxEventBytes);
  if (result.type === 'event') return result;
  const rejected = classifyInvalid(text, result, TOO_LONG_CODES);
  const isFrame = rejected.type === 'invalid' && rejected.frame !== undefined;
  return isFrame ? { ...rejected, ...tooLong(maxFrameLength) } : rejected;
}

function decodeText(text: string, maxEventBytes: number): DecodedMessage {
  // Most messages are Events, so try that first. No text is valid as both.
  const asEvent = text.includes('"aep"') ? readEvent(text, maxEventBytes) : undefined;
  if (asEvent?.type === 'event') return asEvent;

  let value: unknown;
  try {
    value = parseJson(text, { bigints: true, maxBytes: Infinity, payload: 'data' });
  } catch (error) {
    return classifyInvalid(text, toProblem(error), MALFORMED_CODES);
  }
  if (!isObject(value)) return invalid('invalid-message', '$: expected an object');

  const members = ownMembers(value);
  const { type, id } = members;
  if (typeof type !== 'string') return invalid('invalid-message', '$.type: expected a string');
  if (isEventType(type)) {
    const result = asEvent ?? readEvent(text, maxEventBytes);
    return result.type === 'event' ? result : defined({ ...result, cause: echoableId(id) });
  }
  return isFrameType(type) ? readFrame(type, members, text.length) : { type: 'unknown' };
}

function readEvent(text: string, maxBytes: number): EventItem | InvalidMessage {
  try {
    return toEventItem(parseEvent(text, { maxBytes }));
  } catch (error) {
    return { type: 'invalid', code: 'invalid-event', ...toProblem(error) };
  }
}

function readFrame(type: Frame['type'], members: Members, length: number): DecodedMessage {
  const isLongPing = type === 'ping' && length > MAX_PING_LENGTH;
  const frame = isLongPing
    ? invalid('invalid-request', tooLong(MAX_PING_LENGTH).detail)
    : FRAME_READERS[type](members);
  return frame.type === 'invalid' ? { ...frame, frame: type } : { type: 'frame', frame };
}

/**
 * Handles text that is too long or not strict JSON. Parses it again leniently, because the response
 * depends on the intended type.
 */
function classifyInvalid(text: string, problem: Problem, codes: CodesByFrame): DecodedMessage {
  const { type, id } = ownMembers(tryParseJson(text, { maxDepth: Infinity }));
  const message = { ...problem, type: 'invalid' } as const;
  if (typeof type !== 'string') return { ...message, code: 'invalid-message' };
  if (isEventType(type)) {
    return defined({ ...message, code: 'invalid-event', cause: echoableId(id) });
  }
  if (!isFrameType(type)) return { type: 'unknown' };
  const code = codes[type] ?? 'invalid-request';
  return defined({ ...message, code, frame: type, id: echoableId(id) });
}

function tooLong(maxLength: number): Problem {
  return {
    detail: `$: more than ${maxLength} characters`,
    issue: { code: 'too-large', path: '$' },
  };
}

function isEventType(type: string): boolean {
  return type.includes('.');
}

/** Returns an `id` if it can be copied into an error frame. */
function echoableId(id: unknown): string | undefined {
  const isEchoable = isNonEmptyString(id) && id.length <= MAX_ECHOED_ID_LENGTH && id.isWellFormed();
  return isEchoable ? id : undefined;
}

/** Describes a parser's error. Any other error is a bug, and is rethrown. */
function toProblem(error: unknown): Problem {
  if (!(error instanceof EnvelopeError)) throw error;
  return { detail: error.message, issue: { code: error.code, path: error.path } };
}
