import { CodedError, isStatusError } from '@aepkit/utils';

/**
 * Code of an {@link EnvelopeError}.
 *
 * - `invalid-utf8`: the bytes are not UTF-8.
 * - `byte-order-mark`: the text starts with U+FEFF. If you read files, remove it and try again.
 * - `invalid-json`: the text is not one JSON value.
 * - `not-json`: a value has no JSON form, such as `NaN`, a function, a cycle, or a `Date` or other
 *   object with a `toJSON` method.
 * - `duplicate-member`: an object has the same member twice, with or without escapes in its name.
 * - `too-deep`: more levels of arrays and objects than `maxDepth`.
 * - `too-large`: more bytes than `maxBytes`, or more than 524,288 values.
 * - `lone-surrogate`: a name or a string outside `data` contains half of a surrogate pair, or the
 *   text has an unescaped one.
 * - `not-an-object`: the value is not a JSON object.
 * - `missing-attribute`: a required context attribute is missing. `session` and `seq` depend on the
 *   type.
 * - `forbidden-attribute`: the type does not allow the attribute, such as `seq` on a command or
 *   `session` on `agent.*` (AEP-0001 §5.2).
 * - `unsupported-version`: `aep` is another version.
 * - `invalid-type`: `type` follows neither grammar of AEP-0001 §6. Unregistered types are valid.
 * - `invalid-attribute`: a context attribute or `data` has an invalid value.
 * - `unsafe-integer`: `seq` or `epoch` is above 2^53−1, where rounding could give two Events the
 *   same position.
 * - `invalid-name`: the name of an extension attribute is not `[a-z0-9]{1,20}`.
 * - `reserved-name`: an extension attribute has the name of a core attribute. Only reported when
 *   emitting.
 * - `invalid-extension`: an extension attribute is not a string, an integer or a boolean.
 */
export type EnvelopeErrorCode = (typeof CODES)[number];

const CODES = [
  'invalid-utf8',
  'byte-order-mark',
  'invalid-json',
  'not-json',
  'duplicate-member',
  'too-deep',
  'too-large',
  'lone-surrogate',
  'not-an-object',
  'missing-attribute',
  'forbidden-attribute',
  'unsupported-version',
  'invalid-type',
  'invalid-attribute',
  'unsafe-integer',
  'invalid-name',
  'reserved-name',
  'invalid-extension',
] as const;

/** Every {@link EnvelopeErrorCode}. */
export const ENVELOPE_ERROR_CODES: readonly EnvelopeErrorCode[] = Object.freeze(CODES);

/** A reason why an Event is invalid. */
export interface EnvelopeIssue {
  readonly code: EnvelopeErrorCode;
  /**
   * Location of the problem: `$` for the whole Event, `$.data.a[0]`, `$["odd name"]`. Long paths
   * are truncated and end in `…`.
   */
  readonly path: string;
  /** The specification section that states the rule, such as `AEP-0001 §5`. */
  readonly section: string;
  /**
   * A human-readable explanation that starts with the path. It includes member names, but never
   * their values.
   */
  readonly message: string;
}

/**
 * Thrown if an Event or another value cannot be parsed, serialized or digested. `instanceof` also
 * recognizes errors from another copy of this package.
 */
export class EnvelopeError extends CodedError<EnvelopeErrorCode> {
  override readonly name = 'EnvelopeError';
  /** The HTTP status with which to reject the Event (AEP-0003 §3.2). */
  readonly status: 400 | 413;
  /** Where the problem is, such as `$.data.a[0]`. */
  readonly path: string;
  /** The specification section that states the rule. */
  readonly section: string;

  constructor(issue: EnvelopeIssue) {
    super(issue.code, issue.message);
    this.status = issue.code === 'too-large' ? 413 : 400;
    this.path = issue.path;
    this.section = issue.section;
  }

  static override [Symbol.hasInstance](value: unknown): value is EnvelopeError {
    return isStatusError(value, 'EnvelopeError');
  }
}

export interface Problem extends Pick<EnvelopeIssue, 'code' | 'section'> {
  /** The message, without its path and section. */
  readonly detail: string;
}

/** A problem that strings can have anywhere outside `data`. */
export const LONE_SURROGATE: Problem = {
  code: 'lone-surrogate',
  section: 'AEP-0001 §5',
  detail: 'the string contains a lone surrogate',
};

/**
 * Returns the message for a line that has failed to parse. The usual cause of a line that isn't an
 * object is indented JSON, or a client that has removed the line breaks.
 */
export function describeLineError({ code, message }: EnvelopeError): string {
  const isWrongShape = code === 'invalid-json' || code === 'not-an-object';
  return isWrongShape ? `${message}. Put one whole Event on each line` : message;
}

/** Throws for a problem with a JSON text (AEP-0001 §5). */
export function rejectText(code: EnvelopeErrorCode, detail: string, path = '$'): never {
  throw new EnvelopeError(issueAt(path, { code, section: 'AEP-0001 §5', detail }));
}

export function issueAt(path: string, { code, section, detail }: Problem): EnvelopeIssue {
  return { code, path, section, message: `${path}: ${detail} (${section})` };
}
