import { isInstance } from '@aepkit/utils';
import { ERROR_CODE } from '@aepkit/weida-codec';

import { NO_REPLY } from './dispatch.js';
import { toError, toWeidaError, type WeidaError, type WeidaErrorCode } from './errors.js';
import { Message } from './message.js';
import {
  closeOnFailure,
  encodeHead,
  type Metadata,
  type Payload,
  toOutgoing,
  writeTransfer,
} from './payload.js';
import type { ReportOptions } from './reports.js';
import { respond, type Transfer } from './session.js';
import { reportError } from './warnings.js';

/** Fits an ERROR frame's 1024 bytes, at up to 3 UTF-8 bytes per UTF-16 code unit. */
const MAX_REASON_LENGTH = 300;
/** Errors caused by the requester, whose message is safe to send back. */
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
  /**
   * Replaces `idleTimeoutMs` for the reply, which then waits for a requester that has stopped
   * reading until this aborts. Set it before the handler returns.
   */
  replyTimeout: AbortSignal | undefined;
  #signal: AbortSignal | undefined;

  /** Aborted when the requester gives up or dies. */
  get signal(): AbortSignal {
    // Created lazily, since most handlers don't use it.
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
  const request = new IncomingRequest(transfer);
  try {
    const payload = await handler(request);
    // As JSON, a refusal would look like a successful reply.
    if (isInstance(payload, Error)) throw payload;
    if (payload === undefined) {
      respond(transfer, NO_REPLY);
      return;
    }
    await closeOnFailure(payload, writeReply(transfer, request, payload));
    // Discard any part of the request that the handler has not read.
    transfer.stream.stop();
  } catch (cause) {
    const error = toWeidaError(cause);
    const isHandlersFault = !request.isCutShort && !hasRequesterLeft(transfer, error);
    respondWithError(transfer, error, { isHandlersFault });
  } finally {
    if (transfer.header.report !== undefined) void request.endReport();
  }
}

async function writeReply(
  { session, stream }: Transfer,
  request: IncomingRequest,
  payload: Payload,
): Promise<void> {
  // A reply has no path, because it uses the stream of its request.
  const { header, body } = toOutgoing(undefined, payload, request.replyHeader);
  const { replyReport } = request;
  const reportFields = replyReport && session.reports.requestWithTimeout(replyReport, stream);
  const head = encodeHead(reportFields ? { ...header, ...reportFields } : header, session.agreed);
  const { replyTimeout } = request;
  if (replyTimeout === undefined) {
    await writeTransfer(stream, head, body);
    return;
  }

  replyTimeout.throwIfAborted();
  const { idleTimeoutMs } = stream;
  const giveUp = (): void => stream.abort('timeout');
  stream.idleTimeoutMs = Infinity;
  replyTimeout.addEventListener('abort', giveUp);
  try {
    await writeTransfer(stream, head, body);
  } finally {
    replyTimeout.removeEventListener('abort', giveUp);
    stream.idleTimeoutMs = idleTimeoutMs;
  }
}

/** The stream also fails if the source of a streamed reply does, but then with our own error. */
function hasRequesterLeft({ stream }: Transfer, error: WeidaError): boolean {
  if (stream.failure !== error) return stream.failure !== undefined;
  return error.wireCode !== undefined || !['internal', 'invalid-argument'].includes(error.code);
}

/** Responds with an ERROR frame, which only includes the error's message for a rejection. */
export function respondWithError(
  transfer: Transfer,
  cause: unknown,
  { isHandlersFault = false }: { readonly isHandlersFault?: boolean } = {},
): void {
  const error = toWeidaError(cause);
  if (REJECTIONS.includes(error.code)) {
    respond(transfer, {
      kind: 'ERROR',
      code: ERROR_CODE.rejected,
      message: error.message.slice(0, MAX_REASON_LENGTH).toWellFormed(),
    });
  } else {
    respond(transfer, { kind: 'ERROR', code: ERROR_CODE.internal });
    const { session, header } = transfer;
    // A message may quote the request, so only the kind of error tells causes apart.
    const kind = isInstance(error.cause, Error) ? error.cause.name : error.code;
    const problem = `the handler of ${header.endpoint ?? ''} failed (${kind})`;
    if (isHandlersFault) reportError(session.link.settings, problem, error);
    else session.warn(error);
  }
}
