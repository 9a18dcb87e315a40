import type { DataFrame } from '@aepkit/weida-codec';

import type { CallTimer } from './call-timer.js';
import type { OpenedStream } from './dialer.js';
import { asIndeterminate, noop, toError, toWeidaError, WeidaError } from './errors.js';
import { Message } from './message.js';
import { encodeHead, isStreamed, type OutgoingMessage, writeTransfer } from './payload.js';
import type { ReportOptions } from './reports.js';
import type { Session } from './session.js';
import type { Stream } from './transport/stream.js';

/** A request or push with an open stream. */
export class Call {
  readonly session: Session;
  readonly stream: Stream;
  readonly #header: DataFrame;
  readonly #body: OutgoingMessage['body'];
  readonly #timer: CallTimer | undefined;

  /** @param defaultTimer doesn't apply while a streamed payload is uploading */
  constructor(
    { session, stream }: OpenedStream,
    { header, body }: OutgoingMessage,
    report: ReportOptions | undefined,
    defaultTimer: CallTimer | undefined,
  ) {
    this.session = session;
    this.stream = stream;
    this.#header = report
      ? { ...header, ...session.reports.requestWithTimeout(report, stream) }
      : header;
    this.#body = body;
    this.#timer = defaultTimer;
  }

  /** Sends a request, and waits for its reply to start. */
  async request(): Promise<Message> {
    const { session, stream } = this;
    // If the upload fails, reading the reply reports the reason.
    this.#upload(encodeHead(this.#header, session.agreed)).catch(noop);
    await stream.untilReadable();
    if (stream.hasResponse) return new Message(await session.readReply(stream));
    const message = `the connection ended without a reply. Check that the server is still running and that ${this.#header.endpoint ?? ''} accepts requests`;
    // The server may or may not have processed the request.
    throw asIndeterminate(toError(stream.failure ?? new WeidaError('connection-lost', message)));
  }

  /** Sends a push, and waits until the server's transport has it. */
  push(): Promise<void> {
    return this.#upload(this.session.encodeNumbered(this.#header));
  }

  /** Ends the call's report, if it has one, and returns the error that ended it. */
  fail(cause: unknown): WeidaError {
    const error = toWeidaError(cause);
    const { reportId } = this.#header;
    if (reportId !== undefined) this.session.reports.end(reportId, error);
    return error;
  }

  #upload(head: Uint8Array): Promise<void> {
    const timer = isStreamed(this.#body) ? this.#timer : undefined;
    timer?.suspend();
    const writing = writeTransfer(this.stream, head, this.#body);
    return timer === undefined ? writing : writing.finally(() => timer.restartIfSuspended());
  }
}
