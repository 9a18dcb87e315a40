import type { RouteError } from '@aepkit/binding';

/** Besides the type, these keep caches and proxies such as nginx from holding Events back. */
export const STREAM_HEADERS: Readonly<Record<string, string>> = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-cache, no-transform',
  'X-Accel-Buffering': 'no',
  'X-Content-Type-Options': 'nosniff',
};

/** Refuses a request with a JSON body (AEP-0003 §6.5). */
export function errorResponse(error: RouteError, cors?: Record<string, string>): Response {
  const { status, code, message, headers, members } = error;
  // The members explain a more specific code, so leave them out if theirs just repeats `error`.
  const body = { error: code, detail: message, ...(members.code === code ? {} : members) };
  const allHeaders = new Headers({
    'Content-Type': 'application/json',
    'Cache-Control': 'no-store',
    ...(status === 503 ? { 'Retry-After': '1' } : {}),
    ...cors,
  });
  for (const [name, value] of Object.entries(headers)) allHeaders.set(name, value);
  return new Response(JSON.stringify(body), { status, headers: allHeaders });
}
