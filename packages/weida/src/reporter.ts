import { after, coalesced, systemTimers } from '@aepkit/utils';
import { type CursorRecord, encodeRecord, type Uint } from '@aepkit/weida-codec';

import { WeidaError } from './errors.js';
import { encodeHead } from './payload.js';
import type { Transfer } from './session.js';
import type { Stream } from './transport/stream.js';
import { Cancellation } from './waiting.js';

/** The `reportMode` of a sender that wants all records at the end. */
const FINAL_ONLY = 1;

/**
 * Writes the progress report requested by a message's sender, on a single CURSOR stream (weida
 * §6.7). Each record says how many payload bytes have reached a level, such as Accepted or
 * Processed.
 */
export class Reporter {
  readonly #transfer: Transfer;
  /** The largest unsent offset of each level. */
  readonly #unsent = new Map<Uint, Uint>();
  /** Calls made during a write are batched into the next one. */
  readonly #flush = coalesced(() => this.#write());
  readonly #opening = new Cancellation();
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

  /** Ends the report, and resolves to whether the peer received it. */
  end(): Promise<boolean> {
    this.#ending ??= this.#finish();
    return this.#ending;
  }

  #finish(): Promise<boolean> {
    // A peer can request a report and never allow a stream for it.
    const { idleTimeoutMs } = this.#transfer.session.link.settings;
    const giveUp = (): void => this.#opening.cancel(new WeidaError('timeout'));
    return this.#flush().finally(after(systemTimers, idleTimeoutMs, giveUp));
  }

  async #open(): Promise<Stream> {
    const stream = await this.#transfer.session.link.open(this.#opening);
    // If the peer gives up, free the stream now, because there may never be another record.
    void stream.failed().then(() => stream.cancel());
    return stream;
  }

  /** Resolves to false if no report was requested, or if this or an earlier write has failed. */
  async #write(): Promise<boolean> {
    const { session, header } = this.#transfer;
    const { reportId } = header;
    if (reportId === undefined || this.#hasFailed) return false;
    const isLast = this.#ending !== undefined;
    try {
      const head =
        this.#stream === undefined
          ? [encodeHead({ kind: 'CURSOR', reportId }, session.agreed)]
          : [];
      this.#stream ??= await this.#open();
      const parts = [
        ...head,
        ...Array.from(this.#unsent, ([level, offset]) => encodeRecord({ level, offset })),
      ];
      this.#unsent.clear();
      if (isLast) await session.finish(this.#stream, parts);
      else await this.#stream.write(parts, 'more');
      return true;
    } catch {
      // Whatever the cause, the report is lost, and `end` tells the caller so.
      this.#hasFailed = true;
      this.#stream?.cancel();
      return false;
    }
  }
}
