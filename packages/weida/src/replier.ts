import { ERROR_CODE, NO_REPLY } from '@aepkit/weida-codec';

import { toError, toWeidaError, type WeidaErrorCode } from './errors.js';
import { Message } from './message.js';
import { encodeHead, type Metadata, type Payload, toOutgoing, writeTransfer } from './payload.js';
import type { ReportOptions } from './reports.js';
import { respond, type Transfer } from './session.js';

/**
 * Maximum length of the reason for a rejection. Each UTF-16 unit takes up to 3 bytes in UTF-8, and
 * an ERROR frame allows 1024 bytes.
 */
const MAX_REASON_LENGTH = 300;
/** Errors that the requester has caused, so it learns the reason. */
const REJECTIONS: readonly WeidaErrorCode[] = ['rejected', 'too-large', 'invalid-payload'];

/** Returns the reply to a request. If it returns `undefined`, the requester gets `no-reply`. */
export type RequestHandler = (
  request: IncomingRequest,
) => Payload | undefined | Promise<Payload | undefined>;

/** A message that expects a reply. */
export class IncomingRequest extends Message {
  /** Header fields of the reply. Set them before the handler returns. */
  readonly replyHeader: Metadata = {};
  /** Asks the requester to report on the reply. Set it before the handler returns. */
  replyReport: ReportOptions | undefined;
  #signal: AbortSignal | undefined;

  /** Aborted when the requester gives up or dies. */
  get signal(): AbortSignal {
    // Created on first use, so that handlers without it do not pay for it.
    if (this.#signal !== undefined) return this.#signal;
    const { stream } = this.transfer;
    const controller = new AbortController();
    if (stream.failure === undefined) void stream.failed().then((error) => controller.abort(error));
    else controller.abort(toError(stream.failure));
    this.#signal = controller.signal;
    return this.#signal;
  }
}

/**
 * Runs a handler and sends exactly one reply or ERROR (weida §9.1). The stream counts against
 * `maxLocalStreams` until then.
 */
export async function handleRequest(transfer: Transfer, handler: RequestHandler): Promise<void> {
  const { session, stream } = transfer;
  const request = new IncomingRequest(transfer);
  try {
    const payload = await handler(request);
    if (payload === undefined) {
      respond(transfer, NO_REPLY);
      return;
    }
    // A reply has no path, because it uses the stream of its request.
    const { header, body } = toOutgoing(undefined, payload, request.replyHeader);
    const { replyReport } = request;
    const reportFields = replyReport && session.reports.requestForExchange(replyReport, stream);
    await writeTransfer(stream, encodeHead({ ...header, ...reportFields }, session.agreed), body);
    // Discard any part of the request that the handler has not read.
    stream.stop();
  } catch (cause) {
    respondWithError(transfer, cause);
  } finally {
    if (transfer.header.report !== undefined) void request.endReport();
  }
}

/**
 * Answers a request with the ERROR frame for a thrown value. The requester gets the message of a
 * rejection, but of no other error.
 */
export function respondWithError(transfer: Transfer, cause: unknown): void {
  const error = toWeidaError(cause);
  if (REJECTIONS.includes(error.code)) {
    respond(transfer, {
      kind: 'ERROR',
      code: ERROR_CODE.rejected,
      message: error.message.slice(0, MAX_REASON_LENGTH).toWellFormed(),
    });
  } else {
    respond(transfer, { kind: 'ERROR', code: ERROR_CODE.internal });
    transfer.session.warn(error);
  }
}
