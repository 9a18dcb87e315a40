import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import { after, LineBuffer, systemTimers } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import { type IncomingRequest, WeidaError } from '@aepkit/weida';

/** Default limits of the payloads of requests. */
export const BODY_LIMITS = {
  /** Maximum size of a request in bytes. Default: 16 MiB. */
  maxBodyBytes: 16_777_216,
  /**
   * Maximum size of all requests that are being read, in bytes. One caller gets only a share of
   * it. Default: 256 MiB.
   */
  maxPendingBytes: 268_435_456,
  /** Time for the payload of a request, in milliseconds. Default: 60 s. */
  bodyTimeoutMs: 60_000,
};

/**
 * Reads the payload of a request, and calls `use` with it. It counts towards the limit of the
 * caller until that settles. Rejects with RouteError.
 */
export type ReadBody = <T>(
  request: IncomingRequest,
  options: { readonly caller: Principal; readonly maxBytes: number },
  use: (body: Buffer) => T | Promise<T>,
) => Promise<T>;

/** Creates a {@link ReadBody} whose calls share one byte budget. */
export function createBodyReader(limits: typeof BODY_LIMITS): ReadBody {
  const budget = new FairBudget(limits.maxPendingBytes, { minShare: limits.maxBodyBytes });
  return async (request, { caller, maxBytes }, use) => {
    if ((request.header.contentLen ?? 0) > maxBytes) throw tooLarge(maxBytes);
    // One growing buffer, because a list of tiny chunks would take far more memory than is counted.
    const body = new LineBuffer(maxBytes);
    try {
      await readChunks(request, limits.bodyTimeoutMs, (chunk) => {
        if (body.size + chunk.length > maxBytes) throw tooLarge(maxBytes);
        if (!budget.take(caller, chunk.length)) throw overloaded();
        body.append(chunk);
      });
    } catch (error) {
      budget.release(caller, body.size);
      throw error;
    }

    const { bytes, size } = body.finish(new Uint8Array(0));
    try {
      return await use(Buffer.from(bytes.buffer, bytes.byteOffset, size));
    } finally {
      budget.release(caller, size);
    }
  };
}

/** weida limits only the silence between chunks, so a trickle would last for ever. */
async function readChunks(
  request: IncomingRequest,
  timeoutMs: number,
  onChunk: (chunk: Uint8Array) => void,
): Promise<void> {
  const deadline = new AbortController();
  const cancelTimer = after(systemTimers, timeoutMs, () => {
    deadline.abort();
    request.discard();
  });
  try {
    for await (const chunk of request) onChunk(chunk);
  } catch (error) {
    if (!(error instanceof WeidaError)) throw error;
    throw deadline.signal.aborted ? tooSlow(timeoutMs) : incomplete();
  } finally {
    cancelTimer();
  }
}

function tooLarge(maxBytes: number): RouteError {
  const detail = `the request is larger than ${maxBytes} bytes. Send it in parts`;
  return new RouteError(413, 'too-large', detail, {}, { code: 'body-too-large' });
}

function overloaded(): RouteError {
  const detail = 'too many requests are being read. Try again later';
  return new RouteError(503, 'overloaded', detail, {}, { code: 'bodies-pending' });
}

function tooSlow(timeoutMs: number): RouteError {
  const detail = `the request took longer than ${timeoutMs} ms. Send it in parts`;
  return new RouteError(408, 'timeout', detail, {}, { code: 'body-timeout' });
}

function incomplete(): RouteError {
  const detail = 'the request is incomplete. Send it again';
  return new RouteError(400, 'invalid-event', detail, {}, { code: 'body-aborted' });
}
