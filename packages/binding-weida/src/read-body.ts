import { type Caller, RouteError } from '@aepkit/binding';
import { after, LineBuffer, systemTimers } from '@aepkit/utils';
import { type IncomingRequest, WeidaError } from '@aepkit/weida';

/**
 * Reads a request's payload and passes it to `use`, charging the caller's budget until that
 * settles. Rejects with a `RouteError` if it can't be read.
 */
export async function readBody<T>(
  request: IncomingRequest,
  caller: Caller,
  { maxBytes, timeoutMs }: { readonly maxBytes: number; readonly timeoutMs: number },
  use: (body: Uint8Array) => T | Promise<T>,
): Promise<T> {
  if ((request.header.contentLen ?? 0) > maxBytes) throw tooLarge(maxBytes);
  // Grow a single buffer, because a list of tiny chunks would use far more memory than we charge.
  const body = new LineBuffer(maxBytes);
  let reservedBytes = 0;
  try {
    await readChunks(request, timeoutMs, (chunk) => {
      if (reservedBytes + chunk.length > maxBytes) throw tooLarge(maxBytes);
      if (!caller.reserve(chunk.length)) throw overloaded();
      reservedBytes += chunk.length;
      body.append(chunk);
    });
    return await use(body.finish().bytes);
  } finally {
    caller.release(reservedBytes);
  }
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
  return new RouteError(413, 'too-large', detail, { members: { code: 'body-too-large' } });
}

function overloaded(): RouteError {
  const detail = 'too many requests are being read. Try again later';
  return new RouteError(503, 'overloaded', detail, { members: { code: 'bodies-pending' } });
}

function tooSlow(timeoutMs: number): RouteError {
  const detail = `the request took longer than ${timeoutMs} ms. Send it in parts`;
  return new RouteError(408, 'timeout', detail, { members: { code: 'body-timeout' } });
}

function incomplete(): RouteError {
  const detail = 'the request is incomplete. Send it again';
  return new RouteError(400, 'invalid-event', detail, { members: { code: 'body-aborted' } });
}
