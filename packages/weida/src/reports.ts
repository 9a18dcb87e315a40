// The sender of a message can ask for a report on its progress (weida §6.7). The receiver writes it
// on a stream of its own, which starts with a CURSOR frame.
//
// On a Unix socket, a server may open a stream only for a DATA frame (weida §2.1). So our client
// subscribes to `REPORT_TOPIC`, and our server then sends it each report as the payload of a
// message with that topic. Other implementations see an ordinary subscription, and get no such
// message.
import { after, backgroundTimers } from '@aepkit/utils';
import {
  APPLICATION_CODE,
  Cursor,
  type CursorRecord,
  type DataFrame,
  type Frame,
  type FrameEvent,
  type FrameReader,
  type Uint,
} from '@aepkit/weida-codec';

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

/** The fields of a DATA header that ask for a report. Its encoder checks them. */
export interface ReportFields {
  readonly reportId: number;
  readonly report: readonly Uint[];
}

/** Calls from the reports to their session. */
interface ReportHost {
  readonly link: Link;
  send(frame: { kind: 'SUBSCRIBE'; endpoint: string; filter: string }): Promise<void>;
  handleReadError(cause: unknown): WeidaError;
}

/** The reports of one connection. */
export class Reports {
  readonly #host: ReportHost;
  /** The open reports that this side has requested, by id. */
  readonly #open = new Map<Uint, { readonly options: ReportOptions; readonly cursor: Cursor }>();
  #lastId = 0;
  /** On a client: its subscription to wrapped reports. */
  #subscribing: Promise<void> | undefined;
  /** On a server: whether the client has subscribed to wrapped reports. */
  #isSubscribed = false;

  constructor(host: ReportHost) {
    this.#host = host;
  }

  /** Whether this side can send reports. */
  get canSend(): boolean {
    return !this.#host.link.wrapsReports || this.#isSubscribed;
  }

  /** On a client: prepares for reports of the server. Await it before the first `request`. */
  async expect(path: string): Promise<void> {
    if (this.#host.link.expectStreams === undefined) return;
    this.#subscribing ??= this.#subscribe(path);
    await this.#subscribing;
  }

  /** Registers a report, and returns the fields that ask for it. */
  request(options: ReportOptions): ReportFields {
    const report = [...new Set(options.levels)].sort((a, b) => (a < b ? -1 : 1));
    this.#lastId++;
    this.#open.set(this.#lastId, { options, cursor: new Cursor(report) });
    return { reportId: this.#lastId, report };
  }

  /**
   * Like `request`, for a request or a reply. The other side need not report at all, so the report
   * ends with `timeout` if it is still open `idleTimeoutMs` after the stream has closed.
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
    const giveUp = (): void => this.end(fields.reportId, new WeidaError('timeout'));
    stream.onClose(() => {
      const { idleTimeoutMs } = this.#host.link.settings;
      if (!isEnded) cancelTimer = after(backgroundTimers, idleTimeoutMs, giveUp);
    });
    return fields;
  }

  /** Ends a requested report, unless it has already ended. */
  end(reportId: Uint, error?: WeidaError): void {
    const report = this.#open.get(reportId);
    this.#open.delete(reportId);
    report?.options.onEnd?.(error);
  }

  endAll(error: WeidaError): void {
    for (const reportId of this.#open.keys()) this.end(reportId, error);
  }

  /** Returns the bytes that come before the CURSOR frame of our report on a message. */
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
    const isOurs =
      this.#host.link.wrapsReports && frame.kind === 'SUBSCRIBE' && frame.filter === REPORT_TOPIC;
    this.#isSubscribed ||= isOurs;
    return isOurs;
  }

  /** Passes on the records of a report. Declines a report that this side has not requested. */
  async read(
    stream: Stream,
    reportId: Uint,
    { reader, events }: { reader: FrameReader; events: readonly FrameEvent[] },
  ): Promise<void> {
    const cursor = this.#open.get(reportId)?.cursor;
    if (cursor === undefined) {
      stream.stop(APPLICATION_CODE.canceled);
      return;
    }
    try {
      for (;;) {
        for (const event of events) {
          // `cursor.record` returns false unless the level has progressed.
          if (event.type === 'record' && cursor.record(event.record)) {
            this.#open.get(reportId)?.options.onRecord(event.record);
          }
        }
        // No timeout here: the other side may need any time to process the message.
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
