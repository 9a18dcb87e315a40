import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import { after, LineBuffer, systemTimers } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import { type IncomingRequest, WeidaError } from '@aepkit/weida';

export const BODY_LIMITS = {
  /**
   * Maximum size of a request in bytes.
   *
   * @defaultValue 16 MiB
   */
  maxBodyBytes: 16_777_216,
  /**
   * Total size of requests being read, in bytes, shared fairly among callers.
   *
   * @defaultValue 256 MiB
   */
  maxPendingBytes: 268_435_456,
  /**
   * Timeout for receiving a request's payload, in milliseconds.
   *
   * @defaultValue 60_000
   */
  bodyTimeoutMs: 60_000,
};

/**
 * Reads a request's payload and passes it to `use`, charging the caller's budget until that
 * settles. Rejects with a `RouteError` if it can't be read.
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
    // Grow a single buffer, because a list of tiny chunks would use far more memory than we charge.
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

/** Adds an overall deadline, since weida's idle timeout would let a slow trickle run forever. */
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
