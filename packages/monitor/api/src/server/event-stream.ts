import type { Context } from 'hono';
import { stream } from 'hono/streaming';

/** A message of Server-Sent Events. A comment only shows that the stream is alive. */
export type StreamMessage<T> =
  { readonly id: number; readonly data: T } | { readonly comment: string };

/**
 * Returns the messages for one client. The signal aborts when the client leaves. If the messages
 * end or fail, the response ends, and an `EventSource` reconnects.
 */
export type EventStream<T> = (signal: AbortSignal) => AsyncIterable<StreamMessage<T>>;

const HEADERS = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  'x-accel-buffering': 'no',
};

/** Returns a response with Server-Sent Events. `view` returns data as the client may see it. */
export function eventStreamResponse<T>(
  c: Context,
  messages: EventStream<T>,
  view: (data: T) => unknown,
): Response {
  for (const [name, value] of Object.entries(HEADERS)) c.header(name, value);

  return stream(c, async (output) => {
    const left = new AbortController();
    output.onAbort(() => left.abort());
    try {
      // If the client does not read, `write` waits, and no messages pile up.
      for await (const message of messages(left.signal)) {
        await output.write(formatMessage(message, view));
      }
    } catch {
      // The status is sent already, so only the end of the response can show the failure.
    }
  });
}

function formatMessage<T>(message: StreamMessage<T>, view: (data: T) => unknown): string {
  if ('comment' in message) return `: ${message.comment}\n\n`;
  return `id: ${message.id}\ndata: ${JSON.stringify(view(message.data))}\n\n`;
}
