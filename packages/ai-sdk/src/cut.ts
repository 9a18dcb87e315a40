// Cuts off a model's response when its turn is stopped. The SDK lets us wrap a request, but not add
// to its `abortSignal`, so we stop listening instead.
import { abortable, delay, own, systemTimers } from '@aepkit/utils';

import { onAbort } from './on-abort.js';

/**
 * Waits for a response, and ties its stream, if it has one, to the signal.
 *
 * @param onError called with each error that the provider puts into the stream, or ends it with
 */
export async function cutOnAbort<Response>(
  request: Promise<Response>,
  signal: AbortSignal,
  onError: (error: unknown) => void,
): Promise<Response> {
  // A response that arrives after the abort still has a stream to cancel.
  const tied = request.then((response) => {
    const streamed = response as { stream?: ReadableStream };
    if (streamed.stream !== undefined) {
      streamed.stream = cutStream(streamed.stream, signal, onError);
    }
    return response;
  });
  const response = await abortable(tied, signal);
  signal.throwIfAborted();
  return response as Response;
}

function cutStream(
  source: ReadableStream,
  signal: AbortSignal,
  onError: (error: unknown) => void,
): ReadableStream {
  const reader = source.getReader();
  // This closes the provider's connection, and ends a pending read.
  const cancel = (reason: unknown): void => void reader.cancel(reason).catch(() => undefined);
  const stopListening = onAbort(signal, cancel);
  void reader.closed.then(stopListening, stopListening);

  async function pull(controller: ReadableStreamDefaultController): Promise<void> {
    const part = await reader.read().catch((error: unknown) => {
      onError(error);
      throw error;
    });
    if (own(part.value, 'type') === 'error') onError(own(part.value, 'error'));
    if (signal.aborted) {
      // If the SDK has the same signal, let it cancel this stream and report an abort instead.
      await delay(systemTimers, 0);
      // Erroring the stream would be an unhandled rejection in the SDK's response helpers.
      controller.enqueue({ type: 'error', error: signal.reason as unknown });
    }
    if (signal.aborted || part.done) controller.close();
    else controller.enqueue(part.value);
  }
  return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
}
