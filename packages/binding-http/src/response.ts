import type { IncomingMessage } from 'node:http';
import { setImmediate } from 'node:timers/promises';

import type { RouteError } from '@aepkit/binding';
import { after, backgroundTimers, systemTimers, within } from '@aepkit/utils';

import { hasBody, type RequestView } from './request.js';

/** Limits on draining the body of a rejected request. */
const LINGER_BYTES = 64 * 1024 ** 2;
const LINGER_MS = 3_000;
/** How long the server then has to finish the response and close the connection by itself. */
const CLOSE_GRACE_MS = 500;

/** Acknowledges that all the Events of a request are stored (AEP-0003 §3.2). */
export function receipt(accepted: number, cors?: Record<string, string>): Response {
  return new Response(`{"accepted":${accepted}}`, {
    status: 202,
    headers: { 'content-type': 'application/json', ...cors },
  });
}

/**
 * Builds an error response. If the request body is still arriving, the response goes out
 * immediately, but the connection lingers until the body is drained. Closing with unread data would
 * reset the connection, and the client's OS would discard the response.
 */
export async function errorResponse(
  request: RequestView,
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
  const needsRetryAfter = status === 503 && !new Headers(error.headers).has('retry-after');
  const headers = {
    'content-type': 'application/json',
    ...error.headers,
    ...(needsRetryAfter ? { 'retry-after': '1' } : {}),
    ...cors,
  };

  const upload = await unfinishedUpload(request);
  if (upload === undefined) return new Response(text, { status, headers });

  const bytes = Buffer.from(text);
  const body = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(bytes);
      await within(systemTimers, LINGER_MS, discardBody(upload));
      // Fastify strips `Connection: close` from a `Response`, and would keep reading forever.
      after(backgroundTimers, CLOSE_GRACE_MS, () => {
        if (needsDraining(upload)) upload.destroy();
      });
      controller.close();
    },
  });
  return new Response(body, {
    status,
    headers: { ...headers, 'content-length': String(bytes.length), connection: 'close' },
  });
}

/** Returns the Node request, if its body is still arriving and would have to be cut off. */
async function unfinishedUpload(request: RequestView): Promise<IncomingMessage | undefined> {
  const { incoming } = request;
  if (!hasBody(request) || incoming?.complete !== false) return undefined;
  // A body that arrived with the headers completes a tick later, and the connection can stay open.
  await setImmediate();
  return needsDraining(incoming) ? incoming : undefined;
}

/** HTTP/2 can end a request without closing the connection. */
function needsDraining({ complete, destroyed, httpVersionMajor }: IncomingMessage): boolean {
  return !complete && !destroyed && httpVersionMajor < 2;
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
