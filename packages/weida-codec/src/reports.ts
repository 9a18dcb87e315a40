import { isLevel } from './codes.js';
import { invalidField } from './errors.js';
import { encodeVarint, isUint, MAX_VARINT, plainUint, type Uint } from './integers.js';

/** A record of a CURSOR stream: a level, and how much of the payload has reached it (weida §6.7). */
export interface CursorRecord {
  /** 0 to 5, or 16 and above. */
  readonly level: Uint;
  /** Number of payload bytes, counted from its start. */
  readonly offset: Uint;
}

/**
 * Encodes a record as two QUIC varints, at most 16 bytes.
 *
 * @throws {@link WeidaEncodeError} `invalid-field` for a level from 6 to 15 and for values above 2^62−1
 */
export function encodeRecord(record: CursorRecord): Uint8Array {
  const { level, offset } = record;
  if (!isUint(level) || level > MAX_VARINT || !isLevel(level)) throw invalidField('level', 'W-343', 'a record cannot have this level');
  if (!isUint(offset) || offset > MAX_VARINT) throw invalidField('offset', 'W-333', 'the offset must be an integer up to 2^62-1');
  return Uint8Array.of(...encodeVarint(level), ...encodeVarint(offset));
}

/**
 * The progress of a payload as reported by its receiver (weida §6.7): the largest offset of each requested level. Repeated or smaller
 * offsets and other levels are ignored. A level may never be reported.
 */
export class Cursor {
  readonly #offsets = new Map<Uint, Uint | undefined>();

  /** @param ordered the `report` of the DATA header */
  constructor(ordered: readonly Uint[]) {
    for (const level of ordered) this.#offsets.set(plainUint(level), undefined);
  }

  /** Handles a record. Returns whether its level has progressed. */
  record(record: CursorRecord): boolean {
    const level = plainUint(record.level);
    if (!this.#offsets.has(level)) return false;
    const offset = this.#offsets.get(level);
    if (offset !== undefined && record.offset <= offset) return false;
    this.#offsets.set(level, plainUint(record.offset));
    return true;
  }

  /** Returns the number of bytes that have reached a level, or `undefined` if nothing was reported. */
  at(level: Uint): Uint | undefined {
    return this.#offsets.get(plainUint(level));
  }
}
