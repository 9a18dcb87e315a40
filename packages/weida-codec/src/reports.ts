// A sender can request a progress report for a message. The receiver then opens a CURSOR stream and
// writes records such as "the first 4096 bytes are stored". Each stage is called a "level".
import { invalidField, WeidaDecodeError } from './errors.js';
import { isUint, type Uint } from './integers.js';
import { encodeVarint, MAX_VARINT, VarintReader } from './varint.js';

/**
 * The levels that weida defines (weida §6.2). `transportReceipt` only means that the bytes arrived.
 * Applications can define their own levels, starting at 16.
 */
export const LEVEL: {
  readonly none: 0;
  readonly transportReceipt: 1;
  readonly accepted: 2;
  readonly stored: 3;
  readonly replicated: 4;
  readonly processed: 5;
} = Object.freeze({
  none: 0,
  transportReceipt: 1,
  accepted: 2,
  stored: 3,
  replicated: 4,
  processed: 5,
});

/** One of {@link LEVEL}. */
export type CompletionLevel = (typeof LEVEL)[keyof typeof LEVEL];

/** Whether a receiver reports its progress, or only the end. */
export const REPORT_MODE = { progress: 0, final: 1 } as const;

/** The lowest level whose meaning an application can define. */
const APPLICATION_LEVEL_FLOOR = 16;

/**
 * Returns whether a report can be requested for this level: 0 to 5, or from 16. Levels from 6 to 15
 * are reserved.
 */
export function isLevel(level: Uint): boolean {
  return level <= LEVEL.processed || level >= APPLICATION_LEVEL_FLOOR;
}

/**
 * A record of a CURSOR stream: a level, and how much of the payload has reached it (weida §6.7).
 */
export interface CursorRecord {
  /** 0 to 5, or 16 and above. */
  readonly level: Uint;
  /** Number of payload bytes, counted from its start. */
  readonly offset: Uint;
}

/**
 * Encodes a record as two QUIC varints.
 *
 * @throws {@link WeidaEncodeError} `invalid-field` if the level is reserved (6 to 15) or a value
 * exceeds 2^62−1
 */
export function encodeRecord({ level, offset }: CursorRecord): Uint8Array<ArrayBuffer> {
  if (!isUint(level) || level > MAX_VARINT || !isLevel(level)) {
    throw invalidField('level', 'W-343', 'the level must be from 0 to 5, or from 16 to 2^62-1');
  }
  if (!isUint(offset) || offset > MAX_VARINT) {
    throw invalidField('offset', 'W-333', 'the offset must be an integer up to 2^62-1');
  }
  return Uint8Array.of(...encodeVarint(level), ...encodeVarint(offset));
}

/** Reads records byte by byte. Each is two varints: the level, then the offset. */
export class RecordReader {
  readonly #varint = new VarintReader();
  /** Position of the current record in the stream. */
  #start = 0;
  /** The level of a record whose offset is still missing. */
  #level: Uint | undefined;

  /** Whether a record has started but is not complete. */
  get partial(): boolean {
    return this.#level !== undefined || this.#varint.partial;
  }

  /** Reads the byte at position `at`. If it completes a record, returns that and its start. */
  push(byte: number, at: number): { record: CursorRecord; at: number } | undefined {
    if (!this.partial) this.#start = at;
    const value = this.#varint.push(byte);
    if (value === undefined) return undefined;
    const level = this.#level;
    if (level !== undefined) {
      this.#level = undefined;
      return { record: { level, offset: value }, at: this.#start };
    }
    if (!isLevel(value)) {
      throw new WeidaDecodeError('undefined-value', {
        offset: this.#start,
        clause: 'W-343',
        detail: `undefined record level ${value}`,
      });
    }
    this.#level = value;
    return undefined;
  }
}
