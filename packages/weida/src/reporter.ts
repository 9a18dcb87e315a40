import { coalesced } from '@aepkit/utils';
import { type CursorRecord, encodeRecord, type Uint } from '@aepkit/weida-codec';

import { encodeHead } from './payload.js';
import type { Transfer } from './session.js';
import type { Stream } from './transport/stream.js';

/** The `reportMode` of a sender that wants all records at the end. */
const FINAL_ONLY = 1;

/**
 * Writes the progress report that the sender of a message has requested (weida §6.7). Each record
 * says how many bytes of the payload (`offset`) have reached a level, such as accepted or
 * processed. All records share one stream, which starts with a CURSOR frame.
 */
export class Reporter {
  readonly #transfer: Transfer;
  /** The largest unsent offset of each level. */
  readonly #unsent = new Map<Uint, Uint>();
  /**
   * Writes the unsent records. If a write is running, all calls until its end share the next write.
   */
  readonly #flush = coalesced(() => this.#write());
  #stream: Stream | undefined;
  #ending: Promise<boolean> | undefined;
  #hasFailed = false;

  constructor(transfer: Transfer) {
    this.#transfer = transfer;
  }

  /** Adds a record, if its level was requested. */
  record({ level, offset }: CursorRecord): void {
    const { report = [], reportMode } = this.#transfer.header;
    if (this.#ending !== undefined || !report.includes(level)) return;
    if (offset >= (this.#unsent.get(level) ?? 0)) this.#unsent.set(level, offset);
    if (reportMode !== FINAL_ONLY) void this.#flush();
  }

  /** Ends the report. Resolves to true if the other side has taken it. */
  end(): Promise<boolean> {
    this.#ending ??= this.#flush();
    return this.#ending;
  }

  /** Resolves to false if no report was requested, or if this or an earlier write has failed. */
  async #write(): Promise<boolean> {
    const { session, header } = this.#transfer;
    const { reportId } = header;
    if (reportId === undefined || this.#hasFailed || !session.reports.canSend) return false;
    const isLast = this.#ending !== undefined;
    try {
      const head =
        this.#stream === undefined
          ? [
              ...session.reports.encodeWrapper(header),
              encodeHead({ kind: 'CURSOR', reportId }, session.agreed),
            ]
          : [];
      this.#stream ??= await session.link.open();
      const parts = [
        ...head,
        ...Array.from(this.#unsent, ([level, offset]) => encodeRecord({ level, offset })),
      ];
      this.#unsent.clear();
      if (isLast) await session.finish(this.#stream, parts);
      else await this.#stream.write(parts, 'more');
      return true;
    } catch {
      // Every cause has the same effect: the other side lacks the report. `end` tells the caller.
      this.#hasFailed = true;
      this.#stream?.cancel();
      return false;
    }
  }
}
