// A sender can request a progress report for a message, which the receiver writes on a separate
// CURSOR stream (weida §6.7).
//
// On a Unix socket, a server can only open streams for DATA frames (weida §2.1). To work around
// that, our client subscribes to `REPORT_TOPIC`, and our server wraps each report in a message with
// that topic. Other implementations just see an ordinary subscription, and never receive such
// messages.
import { after, backgroundTimers } from '@aepkit/utils';
import {
  APPLICATION_CODE,
  type CursorRecord,
  type DataFrame,
  type Frame,
  type FrameEvent,
  type FrameReader,
  type Uint,
} from '@aepkit/weida-codec';

import { Cursor } from './cursor.js';
import { WeidaError } from './errors.js';
import { encodeHead } from './payload.js';
import type { Link } from './transport/link.js';
import type { Stream } from './transport/stream.js';

const REPORT_TOPIC = 'aepkit.report';

/** Asks the receiver of a message to report its progress (weida §6.7). */
export interface ReportOptions {
  /** Up to 16 levels: 2 is accepted, 5 is processed, and those from 16 are yours to define. */
  readonly levels: readonly Uint[];
  /** Called when more bytes of the payload have reached a level. It must not throw. */
  readonly onRecord: (record: CursorRecord) => void;
  /** Called when no more records will come, with an error if the report was cut short. */
  readonly onEnd?: ((error?: WeidaError) => void) | undefined;
}

/** The DATA header fields that request a report. The encoder validates them. */
export interface ReportFields {
  readonly reportId: number;
  readonly report: readonly Uint[];
}

/** What {@link Reports} needs from its session. */
interface ReportHost {
  readonly link: Link;
  send(frame: { kind: 'SUBSCRIBE'; endpoint: string; filter: string }): Promise<void>;
  handleReadError(cause: unknown): WeidaError;
}

/** Tracks the progress reports on one connection. */
export class Reports {
  readonly #host: ReportHost;
  /** The open reports that this side has requested, by id. */
  readonly #openReports = new Map<
    Uint,
    { readonly options: ReportOptions; readonly cursor: Cursor }
  >();
  #lastId = 0;
  /** On a client: its subscription to wrapped reports. */
  #subscribing: Promise<void> | undefined;
  /** On a server: whether the client has subscribed to wrapped reports. */
  #isSubscribed = false;

  constructor(host: ReportHost) {
    this.#host = host;
  }

  get canSend(): boolean {
    return !this.#host.link.wrapsReports || this.#isSubscribed;
  }

  /** Prepares a client to receive the server's reports. Await it before the first `request`. */
  async expect(path: string): Promise<void> {
    if (this.#host.link.expectStreams === undefined) return;
    this.#subscribing ??= this.#subscribe(path);
    await this.#subscribing;
  }

  /** Registers a report, and returns the fields that ask for it. */
  request(options: ReportOptions): ReportFields {
    const report = [...new Set(options.levels)].sort((a, b) => (a < b ? -1 : 1));
    this.#lastId++;
    this.#openReports.set(this.#lastId, { options, cursor: new Cursor(report) });
    return { reportId: this.#lastId, report };
  }

  /**
   * Like `request`, but for a request or reply. The peer isn't obliged to report, so the report
   * times out `idleTimeoutMs` after the stream closes.
   */
  requestForExchange(options: ReportOptions, stream: Stream): ReportFields {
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
    const onTimeout = (): void => this.end(fields.reportId, new WeidaError('timeout'));
    stream.onClose(() => {
      const { idleTimeoutMs } = this.#host.link.settings;
      if (!isEnded) cancelTimer = after(backgroundTimers, idleTimeoutMs, onTimeout);
    });
    return fields;
  }

  /** Ends a requested report, unless it has already ended. */
  end(reportId: Uint, error?: WeidaError): void {
    const report = this.#openReports.get(reportId);
    this.#openReports.delete(reportId);
    report?.options.onEnd?.(error);
  }

  endAll(error: WeidaError): void {
    for (const reportId of this.#openReports.keys()) this.end(reportId, error);
  }

  /** Returns the DATA head that wraps a report, if this link needs one. */
  encodeWrapper({ endpoint }: DataFrame): Uint8Array[] {
    if (!this.#host.link.wrapsReports) return [];
    return [encodeHead({ kind: 'DATA', endpoint, topic: REPORT_TOPIC })];
  }

  /** Returns whether the payload after this frame is a report. */
  isWrapper(frame: Frame): boolean {
    return this.#subscribing !== undefined && frame.kind === 'DATA' && frame.topic === REPORT_TOPIC;
  }

  /** Handles a frame if it subscribes to wrapped reports. Returns whether it did. */
  takeSubscription(frame: Frame): boolean {
    const isReportSubscription =
      this.#host.link.wrapsReports && frame.kind === 'SUBSCRIBE' && frame.filter === REPORT_TOPIC;
    this.#isSubscribed ||= isReportSubscription;
    return isReportSubscription;
  }

  /**
   * Forwards a report's records to its listener, or stops the stream if the report wasn't
   * requested.
   */
  async read(
    stream: Stream,
    reportId: Uint,
    { reader, events }: { reader: FrameReader; events: readonly FrameEvent[] },
  ): Promise<void> {
    const cursor = this.#openReports.get(reportId)?.cursor;
    if (cursor === undefined) {
      stream.stop(APPLICATION_CODE.canceled);
      return;
    }
    try {
      for (;;) {
        for (const event of events) {
          if (event.type === 'record' && cursor.advance(event.record)) {
            this.#openReports.get(reportId)?.options.onRecord(event.record);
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

  async #subscribe(path: string): Promise<void> {
    await this.#host.link.expectStreams?.();
    await this.#host.send({ kind: 'SUBSCRIBE', endpoint: path, filter: REPORT_TOPIC });
  }
}
