// A sender can request a progress report for a message. The receiver then opens a CURSOR stream and
// writes records such as "the first 4096 bytes are stored". Each stage is called a "level".
import { invalidField } from './errors.js';
import { encodeVarint, isUint, MAX_VARINT, normalizeUint, type Uint } from './integers.js';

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

/** The lowest level whose meaning an application can define. */
export const APPLICATION_LEVEL_FLOOR = 16;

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
export function encodeRecord({ level, offset }: CursorRecord): Uint8Array {
  if (!isUint(level) || level > MAX_VARINT || !isLevel(level)) {
    throw invalidField('level', 'W-343', 'the level must be from 0 to 5, or from 16 to 2^62-1');
  }
  if (!isUint(offset) || offset > MAX_VARINT) {
    throw invalidField('offset', 'W-333', 'the offset must be an integer up to 2^62-1');
  }
  return Uint8Array.of(...encodeVarint(level), ...encodeVarint(offset));
}

/**
 * The progress of a payload as reported by its receiver (weida §6.7): the largest offset of each
 * requested level. Repeated or smaller offsets and other levels are ignored. The receiver does not
 * have to report every requested level.
 */
export class Cursor {
  /** Has a key for each requested level. Its value is `undefined` until the first record. */
  readonly #offsets = new Map<Uint, Uint | undefined>();

  /** @param levels the requested levels, which are the `report` of the DATA header */
  constructor(levels: readonly Uint[]) {
    for (const level of levels) this.#offsets.set(normalizeUint(level), undefined);
  }

  /** Handles a record. Returns whether its level has progressed. */
  record(record: CursorRecord): boolean {
    const level = normalizeUint(record.level);
    if (!this.#offsets.has(level)) return false;
    const offset = this.#offsets.get(level);
    if (offset !== undefined && record.offset <= offset) return false;
    this.#offsets.set(level, normalizeUint(record.offset));
    return true;
  }

  /**
   * Returns the number of bytes that have reached a level, or `undefined` if nothing was reported.
   */
  at(level: Uint): Uint | undefined {
    return this.#offsets.get(normalizeUint(level));
  }
}
