import { stringifyExactJson } from '@aepkit/utils';
import type { Context } from 'hono';
import { stream } from 'hono/streaming';

/** A Server-Sent Events message. Comments serve as heartbeats. */
export type StreamMessage<T> =
  { readonly id: number; readonly data: T } | { readonly comment: string };

/**
 * Produces one client's messages until the signal aborts on disconnect. If the iterable ends or
 * throws, the response ends and an `EventSource` reconnects.
 */
export type EventStream<T> = (signal: AbortSignal) => AsyncIterable<StreamMessage<T>>;

const HEADERS = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  'x-accel-buffering': 'no',
};

/** Streams Server-Sent Events, using `view` to filter each message for the client. */
export function eventStreamResponse<T>(
  c: Context,
  messages: EventStream<T>,
  view: (data: T) => unknown,
): Response {
  for (const [name, value] of Object.entries(HEADERS)) c.header(name, value);

  return stream(c, async (output) => {
    const disconnect = new AbortController();
    output.onAbort(() => disconnect.abort());
    try {
      // Awaiting `write` applies backpressure when the client is slow.
      for await (const message of messages(disconnect.signal)) {
        await output.write(formatMessage(message, view));
      }
    } catch {
      // The status has already been sent, so ending the response is the only way to signal failure.
    }
  });
}

function formatMessage<T>(message: StreamMessage<T>, view: (data: T) => unknown): string {
  if ('comment' in message) return `: ${message.comment}\n\n`;
  return `id: ${message.id}\ndata: ${stringifyExactJson(view(message.data))}\n\n`;
}
