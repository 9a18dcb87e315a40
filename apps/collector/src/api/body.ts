import { RouteError } from '@aepkit/endpoint';
import type { Context } from 'hono';

const MAX_BODY_BYTES = 65_536;

/** Returns the body of a request, which must be a JSON object. Throws RouteError `invalid-body`. */
export async function jsonBody(c: Context, maxBytes: number = MAX_BODY_BYTES): Promise<Readonly<Record<string, unknown>>> {
  const text = Number(c.req.header('content-length') ?? Infinity) > maxBytes ? '' : await c.req.text();
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  } catch {
    // Same error as for any other form.
  }
  throw new RouteError(400, 'invalid-body', `the body must be a JSON object, with a content-length of at most ${maxBytes}`);
}
