// Smooths over the differences between browser WebSockets and the `ws` package.
import { systemTimers, within } from '@aepkit/utils';
import { parseRetryAfter, responseObject } from '@aepkit/utils/http';

import { closeWithCode } from '../close-codes.js';

const CONNECTING = 0;
/** `WebSocket.OPEN`, which Node 20 doesn't have. */
export const OPEN = 1;
/** How long the close handshake may take. */
export const CLOSE_TIMEOUT_MS = 2_000;

/** What's known about why a socket closed. */
export interface SocketEnd {
  readonly code?: number | undefined;
  readonly reason?: unknown;
  /** HTTP status of a rejected upgrade. */
  readonly status?: number | undefined;
  /** Its JSON object, which is untrusted. Empty if there's none, or it's larger than 64 KiB. */
  readonly body?: Readonly<Record<string, unknown>> | undefined;
  /** Its `Retry-After`, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
  /** The last error, if the platform reveals it. Its message can contain the URL with the token. */
  readonly error?: unknown;
}

/** The subset of WebSocket that the client needs, which browsers, Node and `ws` all provide. */
export interface WebSocketLike {
  binaryType: string;
  readonly readyState?: number;
  /** Number of unsent bytes, if known. */
  readonly bufferedAmount?: number;
  // `never` fits the different event types of all implementations.
  onopen: ((event: never) => void) | null;
  onmessage: ((event: never) => void) | null;
  onclose: ((event: never) => void) | null;
  onerror: ((event: never) => void) | null;
  send(text: string): void;
  close(code?: number, reason?: string): void;
  /** Listens for the HTTP response that rejects the upgrade, if supported. */
  on?(
    name: 'unexpected-response',
    listener: (
      request: unknown,
      response: AsyncIterable<Uint8Array> & {
        readonly statusCode?: number | undefined;
        readonly headers?: { readonly 'retry-after'?: string | undefined };
      },
    ) => void,
  ): unknown;
  /** Listens for the HTTP response that accepts the upgrade, if supported. Bun's has no socket. */
  once?(
    name: 'upgrade',
    listener: (response: { readonly socket: { unref(): unknown } | null }) => void,
  ): unknown;
  /** Destroys the connection, if supported. */
  terminate?(): void;
  /** Stops reading, if supported. This applies backpressure to the endpoint. */
  pause?(): void;
  resume?(): void;
}

/** The third argument to the `ws` constructor. Other implementations ignore it. */
export interface WebSocketSettings {
  readonly headers: Readonly<Record<string, string>>;
  readonly maxPayload: number;
  readonly perMessageDeflate: false;
}

/** The global `WebSocket`, or the one from `ws`. */
export type WebSocketConstructor = new (
  url: string,
  protocols: string[],
  settings: WebSocketSettings,
) => WebSocketLike;

/** Takes over `onerror` and `onclose`. When the socket ends, detaches it and calls back once. */
export function onSocketEnd(socket: WebSocketLike, callback: (end: SocketEnd) => void): void {
  let status: number | undefined;
  let body: SocketEnd['body'];
  let retryAfterMs: number | undefined;
  let error: unknown;
  const end = ({ code, reason }: SocketEnd = {}): void => {
    detach(socket);
    callback({ status, body, retryAfterMs, error, code, reason });
  };
  // Browsers do not reveal the status of a rejected upgrade.
  socket.on?.('unexpected-response', (_request, response) => {
    status = response.statusCode;
    retryAfterMs = parseRetryAfter(response.headers?.['retry-after'] ?? null);
    // Wherever `ws` runs, `Response` accepts a Node stream. The connect timeout bounds the wait.
    void responseObject(new Response(response as never)).then((object) => {
      body = object;
      // With this listener, `ws` no longer ends the handshake itself.
      socket.terminate?.();
    });
  });
  socket.onerror = (event?: { readonly error?: unknown }) => {
    error = event?.error;
    // If Node's built-in WebSocket (undici 6) fails to connect, it never fires `close`.
    if (socket.readyState === CONNECTING) end();
  };
  socket.onclose = end;
}

/** Detaches a socket and closes it, forcibly if that takes longer than `CLOSE_TIMEOUT_MS`. */
export async function closeSocket(socket: WebSocketLike, code: number): Promise<void> {
  detach(socket);
  const closed = new Promise<true>((resolve) => {
    socket.onclose = () => resolve(true);
  });
  // A paused socket would never read the close frame.
  socket.resume?.();
  closeWithCode(socket, code);
  const hasClosed = await within(systemTimers, CLOSE_TIMEOUT_MS, closed);
  if (!hasClosed) socket.terminate?.();
}

function detach(socket: WebSocketLike): void {
  socket.onopen = null;
  socket.onmessage = null;
  socket.onclose = null;
  // Keep an error handler, because `ws` throws errors without one.
  socket.onerror = () => undefined;
}
