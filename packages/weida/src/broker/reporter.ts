import { type CursorRecord, type DataFrame, encodeRecord, type Uint } from '@aepkit/weida-codec';

import { encodeHead } from '../payload.js';
import { type Session, type Transfer } from '../session.js';
import { type Stream } from '../transport/stream.js';

/** Writes the report that the sender of a transfer has requested (weida §6.7). All records share one CURSOR stream. */
export class Reporter {
  readonly #session: Session;
  readonly #header: DataFrame;
  /** The largest unsent offset of each level. */
  readonly #unsent = new Map<Uint, Uint>();
  #stream: Stream | undefined;
  /** Resolves after the writes so far, to false if one has failed. */
  #writes: Promise<boolean>;
  #isEnded = false;

  constructor({ session, header }: Transfer) {
    this.#session = session;
    this.#header = header;
    this.#writes = Promise.resolve(header.reportId !== undefined);
  }

  /** Adds a record, if its level was requested. */
  record({ level, offset }: CursorRecord): void {
    if (this.#isEnded || this.#header.report?.includes(level) !== true) return;
    if (this.#unsent.size === 0 && this.#header.reportMode !== 1) this.#enqueue(false);
    if (offset >= (this.#unsent.get(level) ?? 0)) this.#unsent.set(level, offset);
  }

  /** Ends the report. Resolves to true if the other side has taken it. */
  end(): Promise<boolean> {
    if (!this.#isEnded) this.#enqueue(true);
    this.#isEnded = true;
    return this.#writes;
  }

  #enqueue(isLast: boolean): void {
    this.#writes = this.#writes.then((isHealthy) => isHealthy && this.#write(isLast));
  }

  async #write(isLast: boolean): Promise<boolean> {
    // The last write follows and takes these records along.
    if (this.#isEnded && !isLast) return true;
    try {
      const head = this.#stream === undefined ? [encodeHead({ kind: 'CURSOR', reportId: this.#header.reportId ?? 0 }, this.#session.agreed)] : [];
      this.#stream ??= await this.#session.link.open('uni');
      const parts = [...head, ...Array.from(this.#unsent, ([level, offset]) => encodeRecord({ level, offset }))];
      this.#unsent.clear();
      await (isLast ? this.#session.finish(this.#stream, parts) : this.#stream.write(parts, false));
      return true;
    } catch {
      this.#stream?.cancel();
      return false;
    }
  }
}
