// A sender can request a progress report for a message, which the receiver writes on a separate
// CURSOR stream (weida §6.7).
import { after, backgroundTimers, checkDuration } from '@aepkit/utils';
import {
  type CursorRecord,
  type FrameEvent,
  type FrameReader,
  type Uint,
} from '@aepkit/weida-codec';

import { Cursor } from './cursor.js';
import { WeidaError } from './errors.js';
import type { Link } from './transport/link.js';
import type { Stream } from './transport/stream.js';
import { Condition } from './waiting.js';

/**
 * Asks the receiver of a message to report its progress (weida §6.7). It doesn't have to, and the
 * message succeeds either way (weida §6.2).
 *
 * If the call fails, its report ends with the same error. Closing the client ends it too, so wait
 * for `onEnd` or use `drain`. A queue reports level 2 itself, and forwards its consumer's records.
 */
export interface ReportOptions {
  /** Up to 16 levels: 2 is accepted, 5 is processed, and those from 16 are yours to define. */
  readonly levels: readonly Uint[];
  /** Called when more bytes of the payload have reached a level. It must not throw. */
  readonly onRecord: (record: CursorRecord) => void;
  /** Called when no more records will come, with an error if the report was cut short. */
  readonly onEnd?: ((error?: WeidaError) => void) | undefined;
  /**
   * How long the report may take after the push or reply has arrived, in milliseconds. It then ends
   * with `timeout`.
   *
   * @defaultValue `idleTimeoutMs`
   */
  readonly timeoutMs?: number | undefined;
}

/** The DATA header fields that request a report. The encoder validates them. */
export interface ReportFields {
  readonly reportId: number;
  readonly report: readonly Uint[];
}

/** What {@link Reports} needs from its session. */
interface ReportHost {
  readonly link: Link;
  handleReadError(cause: unknown): WeidaError;
}

interface OpenReport {
  readonly options: ReportOptions;
  readonly cursor: Cursor;
  stream?: Stream;
}

/** Tracks the progress reports on one connection. */
export class Reports {
  readonly #host: ReportHost;
  /**
   * The open reports that this side has requested, by id. One that has ended is taken out of its
   * box, or the `Map` would keep its message alive, for the reason given at `LinkedList`.
   */
  readonly #openReports = new Map<Uint, { report: OpenReport | undefined }>();
  readonly #changed = new Condition();
  #lastId = 0;

  constructor(host: ReportHost) {
    this.#host = host;
  }

  /** Whether a report that this side has requested is still open. */
  get isWaiting(): boolean {
    return this.#openReports.size > 0;
  }

  /** Resolves to true once no requested report is open, or to false on timeout. */
  untilEnded(timeoutMs: number): Promise<boolean> {
    return this.#changed.until(() => !this.isWaiting, timeoutMs);
  }

  /** Registers a report, and returns the fields that ask for it. */
  request(options: ReportOptions): ReportFields {
    const report = [...new Set(options.levels)].sort((a, b) => (a < b ? -1 : 1));
    this.#lastId++;
    this.#openReports.set(this.#lastId, { report: { options, cursor: new Cursor(report) } });
    return { reportId: this.#lastId, report };
  }

  /** Like `request`, but the report times out `timeoutMs` after the message's stream closes. */
  requestWithTimeout(options: ReportOptions, stream: Stream): ReportFields {
    const { idleTimeoutMs } = this.#host.link.settings;
    const timeoutMs = checkDuration('report.timeoutMs', options.timeoutMs ?? idleTimeoutMs);
    let isEnded = false;
    let cancelTimer: (() => void) | undefined;
    const fields = this.request({
      ...options,
      onEnd(error) {
        isEnded = true;
        cancelTimer?.();
        options.onEnd?.(error);
      },
    });
    const onTimeout = (): void => {
      const message = `the report did not end within ${timeoutMs} ms. Check that the receiver sends one, or raise its timeoutMs`;
      this.end(fields.reportId, new WeidaError('timeout', message));
    };
    stream.onClose(() => {
      if (!isEnded) cancelTimer = after(backgroundTimers, timeoutMs, onTimeout);
    });
    return fields;
  }

  /** Ends a requested report, unless it has already ended. An error also frees its stream. */
  end(reportId: Uint, error?: WeidaError): void {
    const box = this.#openReports.get(reportId);
    const report = box?.report;
    if (box !== undefined) box.report = undefined;
    this.#openReports.delete(reportId);
    if (error !== undefined) report?.stream?.cancel(error);
    report?.options.onEnd?.(error);
    this.#changed.notify();
  }

  endAll(error: WeidaError): void {
    for (const reportId of this.#openReports.keys()) this.end(reportId, error);
  }

  /**
   * Forwards a report's records to its listener, or cancels the stream if the report isn't open.
   */
  async read(
    stream: Stream,
    reportId: Uint,
    { reader, events }: { reader: FrameReader; events: readonly FrameEvent[] },
  ): Promise<void> {
    const report = this.#openReports.get(reportId)?.report;
    if (report === undefined) {
      // A socket can't carry a stop, so only closing it frees its slot.
      stream.cancel();
      return;
    }
    report.stream = stream;
    try {
      for (;;) {
        for (const event of events) {
          if (event.type === 'record' && report.cursor.advance(event.record)) {
            this.#openReports.get(reportId)?.report?.options.onRecord(event.record);
          }
        }
        // No timeout, because processing the message can take arbitrarily long.
        const chunk = await stream.read(Infinity);
        if (chunk === undefined) break;
        events = reader.push(chunk);
      }
      reader.end();
      this.end(reportId);
    } catch (error) {
      this.end(reportId, this.#host.handleReadError(error));
    }
  }
}
