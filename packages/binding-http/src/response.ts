import type { IncomingMessage } from 'node:http';
import { setImmediate } from 'node:timers/promises';

import type { RouteError } from '@aepkit/binding';
import { systemTimers, within } from '@aepkit/utils';

import type { RequestView } from './request.js';

/** Credentials aren't allowed, since pages send their token in a header rather than a cookie. */
export function corsHeaders(origin: string | undefined): Record<string, string> | undefined {
  if (origin === undefined) return undefined;
  return {
    'access-control-allow-origin': origin,
    'access-control-expose-headers': 'retry-after',
    vary: 'origin',
  };
}

export function preflightHeaders(origin: string): Record<string, string> {
  return {
    ...corsHeaders(origin),
    'access-control-allow-methods': 'GET, HEAD, POST',
    'access-control-allow-headers': 'authorization, content-type, content-encoding, aep-version',
    'access-control-max-age': '600',
  };
}

export function receipt(accepted: number, cors?: Record<string, string>): Response {
  return new Response(`{"accepted":${accepted}}`, {
    status: 202,
    headers: { 'content-type': 'application/json', ...cors },
  });
}

/** Limits on draining the body of a rejected request. */
const LINGER_BYTES = 64 * 1024 ** 2;
const LINGER_MS = 3_000;

/**
 * Builds an error response. If the request body is still arriving, the response goes out
 * immediately, but the connection lingers until the body is drained. Closing with unread data would
 * reset the connection, and the client's OS would discard the response.
 */
export async function errorResponse(
  { incoming, header }: RequestView,
  error: RouteError,
  cors?: Record<string, string>,
): Promise<Response> {
  const { status } = error;
  const { index, line, path, code, versions } = error.members;
  const text = JSON.stringify({
    error: error.code,
    detail: error.message,
    index,
    line,
    path,
    code,
    versions,
  });
  const headers = {
    'content-type': 'application/json',
    ...error.headers,
    ...(status === 503 ? { 'retry-after': '1' } : {}),
    ...cors,
  };

  const hasBody =
    header('transfer-encoding') !== undefined || Number(header('content-length') ?? 0) > 0;
  // A body that arrived with the headers completes a tick later, and the connection can stay open.
  if (hasBody && incoming?.complete === false) await setImmediate();
  // HTTP/2 can end a request without closing the connection.
  const mustLinger =
    hasBody && incoming?.complete === false && !incoming.destroyed && incoming.httpVersionMajor < 2;
  if (!mustLinger) return new Response(text, { status, headers });

  const bytes = Buffer.from(text);
  const body = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(bytes);
      await within(systemTimers, LINGER_MS, discardBody(incoming));
      controller.close();
    },
  });
  return new Response(body, {
    status,
    headers: { ...headers, 'content-length': String(bytes.length), connection: 'close' },
  });
}

function discardBody(incoming: IncomingMessage): Promise<unknown> {
  return new Promise((resolve) => {
    let size = 0;
    incoming.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > LINGER_BYTES) resolve(undefined);
    });
    incoming.on('end', resolve).on('close', resolve).on('error', resolve).resume();
  });
}
