import { APPLICATION_CODE, isLevel } from './codes.js';
import { invalidField, WeidaEncodeError } from './errors.js';
import { ascending, isUint, MAX_VARINT, plainUint, type Uint, writeVarint } from './integers.js';
import { MAX_REPORT } from './limits.js';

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
  const bytes = new Uint8Array(16);
  return bytes.slice(0, writeVarint(offset, bytes, writeVarint(level, bytes, 0)));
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

/** A requested report: the members for the DATA header, and the cursor that collects its records. */
export interface ReportOrder {
  readonly reportId: number;
  readonly report: readonly Uint[];
  readonly cursor: Cursor;
}

/**
 * The reports that this side has requested on a connection. Ids start at 1 and are never reused. Unknown ids of the peer have no effect
 * (weida §6.2, §6.7).
 */
export class Reports {
  readonly #open = new Map<Uint, Cursor>();
  #last = 0;

  /** Number of open reports. */
  get size(): number {
    return this.#open.size;
  }

  /**
   * Requests a report for the given levels, in any order.
   *
   * @throws {@link WeidaEncodeError} if a DATA header cannot contain the request
   */
  order(levels: readonly Uint[]): ReportOrder {
    const report = [...new Set(levels.map(plainUint))].sort(ascending);
    if (report.length === 0) throw invalidField('report', 'OPEN-4', 'at least one level is required');
    if (report.length > MAX_REPORT) throw new WeidaEncodeError('too-long', 'report', 'W-236', `more than ${MAX_REPORT} levels`);
    for (const level of report) if (!isUint(level) || !isLevel(level)) throw invalidField('report', 'W-237', `${String(level)} is not a valid level`);
    const cursor = new Cursor(report);
    const reportId = ++this.#last;
    this.#open.set(reportId, cursor);
    return { reportId, report, cursor };
  }

  /** Returns the cursor of a CURSOR frame, or the code for stopping only that stream. */
  find(reportId: Uint): Cursor | typeof APPLICATION_CODE.canceled {
    return this.#open.get(plainUint(reportId)) ?? APPLICATION_CODE.canceled;
  }

  /** Removes a report that has ended or is no longer needed. */
  close(reportId: Uint): boolean {
    return this.#open.delete(plainUint(reportId));
  }
}
