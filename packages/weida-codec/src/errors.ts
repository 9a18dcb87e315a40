/**
 * Why a peer's data or a topic filter is invalid. For a peer's data, close the connection with
 * `PROTOCOL_VIOLATION` (weida §3.2), except after `truncated-header`, which only affects its stream
 * (NOTE-14).
 *
 * - `bad-magic`: the first byte is not `0x57`.
 * - `unknown-kind`: the frame kind is above 6.
 * - `header-too-long`: the header exceeds `maxHeaderBytes`. No memory was allocated for it.
 * - `truncated-preamble`: the stream ended before the length of the header.
 * - `truncated-header`: the stream ended inside its header, or a reply is empty.
 * - `truncated-record`: the stream ended inside a record of a progress report.
 * - `malformed`: the header is not valid CBOR.
 * - `not-a-map`: the header is not a CBOR map.
 * - `indefinite-length`, `tag`, `half-float`, `simple-value`: the header contains CBOR that is not
 *   allowed, at any level.
 * - `invalid-utf8`: a string is not valid UTF-8 (NOTE-1).
 * - `too-deep`: a skipped value has more than eight nested containers.
 * - `key-type`: a key of the header or of a guarantee set is not an unsigned integer.
 * - `duplicate-key`, `key-order`: a key is equal to, or smaller than, the previous one.
 * - `trailing-bytes`: there are bytes after the map.
 * - `missing-key`: a required key is missing.
 * - `wrong-type`: the value of a known key has the wrong CBOR type.
 * - `too-long`: a string exceeds its maximum length.
 * - `too-many-items`: a list has more than 64 items, or a report more than 16.
 * - `producer-length`: `producer` does not have 32 bytes.
 * - `undefined-value`: the value of `achieved`, `report`, `report_mode`, a level or a guarantee is
 *   not defined.
 * - `report-pairing`, `report-empty`, `report-order`: `report` without `report_id` or vice versa,
 *   empty, or not ascending.
 * - `guarantee-combination`: two guarantees exclude each other, or one requires another that is
 *   missing.
 * - `requires-more-than-offered`: a HELLO requires more than it offers (NOTE-11).
 * - `filter-wildcard`, `filter-rest`: `*` or `#` is not a whole segment, or `#` is not the last
 *   one.
 * - `frame-not-allowed`: a frame of this kind must not start this stream.
 * - `missing-endpoint`: a DATA that starts a transfer has no endpoint.
 * - `local-preamble`: a local connection starts with an unknown byte.
 * - `pipe-chunk`: a chunk of a socket or named pipe has an unknown kind.
 */
export type WeidaDecodeErrorCode =
  | 'bad-magic'
  | 'unknown-kind'
  | 'header-too-long'
  | 'truncated-preamble'
  | 'truncated-header'
  | 'truncated-record'
  | 'malformed'
  | 'not-a-map'
  | 'indefinite-length'
  | 'tag'
  | 'half-float'
  | 'simple-value'
  | 'invalid-utf8'
  | 'too-deep'
  | 'key-type'
  | 'duplicate-key'
  | 'key-order'
  | 'trailing-bytes'
  | 'missing-key'
  | 'wrong-type'
  | 'too-long'
  | 'too-many-items'
  | 'producer-length'
  | 'undefined-value'
  | 'report-pairing'
  | 'report-empty'
  | 'report-order'
  | 'guarantee-combination'
  | 'requires-more-than-offered'
  | 'filter-wildcard'
  | 'filter-rest'
  | 'frame-not-allowed'
  | 'missing-endpoint'
  | 'local-preamble'
  | 'pipe-chunk';

/** A rule of the protocol, and how it was broken. */
export interface Violation {
  readonly clause: string;
  readonly detail: string;
}

/** Thrown for invalid data from a peer, and for invalid topic filters. */
export class WeidaDecodeError extends Error {
  override readonly name = 'WeidaDecodeError';
  readonly code: WeidaDecodeErrorCode;
  /** Position of the problem in bytes, from the start of the stream or filter. */
  readonly offset: number;
  /**
   * The violated rule: a clause in `spec/clauses/weida.tsv`, such as `W-161`, or an implementation
   * note in `spec/weida-wire-v0.md`, such as `NOTE-1`.
   */
  readonly clause: string;
  /** The explanation, without the position and rule that `message` adds. */
  readonly detail: string;
  /** Whether to close the connection with `PROTOCOL_VIOLATION`, or only the stream. */
  readonly scope: 'connection' | 'stream';

  constructor(
    code: WeidaDecodeErrorCode,
    { offset, clause, detail }: Violation & { offset: number },
  ) {
    super(`byte ${offset}: ${detail} [${clause}]`);
    this.code = code;
    this.offset = offset;
    this.clause = clause;
    this.detail = detail;
    this.scope = code === 'truncated-header' ? 'stream' : 'connection';
  }
}

/**
 * Why a value cannot be encoded.
 *
 * - `invalid-field`: a field is missing, or has an invalid type or value.
 * - `too-long`: a string or list is too long, or the header exceeds the peer's limit.
 * - `forbidden-combination`: fields contradict each other, the stream or the negotiated guarantees.
 */
export type WeidaEncodeErrorCode = 'invalid-field' | 'too-long' | 'forbidden-combination';

/** Thrown if the caller passes a value that must not be sent. */
export class WeidaEncodeError extends Error {
  override readonly name = 'WeidaEncodeError';
  readonly code: WeidaEncodeErrorCode;
  /** The invalid member, for example `endpoint`, `report[1]` or `guaranteesOffered.replicas`. */
  readonly field: string;
  /** The violated rule, as in {@link WeidaDecodeError.clause}. */
  readonly clause: string;

  constructor(
    code: WeidaEncodeErrorCode,
    { field, clause, detail }: Violation & { field: string },
  ) {
    super(`${field}: ${detail} [${clause}]`);
    this.code = code;
    this.field = field;
    this.clause = clause;
  }
}

export function invalidField(field: string, clause: string, detail: string): WeidaEncodeError {
  return new WeidaEncodeError('invalid-field', { field, clause, detail });
}

export function forbiddenCombination(
  field: string,
  clause: string,
  detail: string,
): WeidaEncodeError {
  return new WeidaEncodeError('forbidden-combination', { field, clause, detail });
}
