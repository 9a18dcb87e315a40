// Cuts off a model's response when its turn is stopped. The SDK lets us wrap a request, but not add
// to its `abortSignal`, so we stop listening instead.
import { abortable, delay, systemTimers } from '@aepkit/utils';

/** Waits for a response, and ties its stream, if it has one, to the signal. */
export async function cutOnAbort<Response>(
  request: Promise<Response>,
  signal: AbortSignal,
): Promise<Response> {
  // A response that arrives after the abort still has a stream to cancel.
  const tied = request.then((response) => {
    const streamed = response as { stream?: ReadableStream };
    if (streamed.stream !== undefined) streamed.stream = cutStream(streamed.stream, signal);
    return response;
  });
  const response = await abortable(tied, signal);
  signal.throwIfAborted();
  return response as Response;
}

function cutStream(source: ReadableStream, signal: AbortSignal): ReadableStream {
  const reader = source.getReader();
  // This closes the provider's connection, and ends a pending read.
  const cancel = (reason: unknown): void => void reader.cancel(reason).catch(() => undefined);
  const onAbort = (): void => cancel(signal.reason);
  if (signal.aborted) onAbort();
  signal.addEventListener('abort', onAbort);

  async function* read(): AsyncGenerator {
    try {
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        if (!signal.aborted) yield part.value;
      }
    } finally {
      signal.removeEventListener('abort', onAbort);
    }
    if (!signal.aborted) return;
    // If the SDK has the same signal, it reports an abort, and cancels this stream in the meantime.
    await delay(systemTimers, 0);
    // Erroring the stream instead would be an unhandled rejection in the SDK's response helpers.
    yield { type: 'error', error: signal.reason as unknown };
  }

  const parts = read();
  return new ReadableStream(
    {
      async pull(controller) {
        const part = await parts.next();
        if (part.done === true) controller.close();
        else controller.enqueue(part.value);
      },
      cancel,
    },
    { highWaterMark: 0 },
  );
}
