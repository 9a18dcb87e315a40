import { RouteError } from '@aepkit/endpoint';
import { ignoreErrors, isObject } from '@aepkit/envelope/internal';
import type { Context } from 'hono';

const MAX_BODY_BYTES = 65_536;

/** Returns the body of a request, which must be a JSON object. Throws RouteError `invalid-body`. */
export async function jsonBody(c: Context, maxBytes: number = MAX_BODY_BYTES): Promise<Readonly<Record<string, unknown>>> {
  const text = Number(c.req.header('content-length') ?? Infinity) > maxBytes ? '' : await c.req.text();
  const value = ignoreErrors((): unknown => JSON.parse(text));
  if (isObject(value)) return value;
  throw new RouteError(400, 'invalid-body', `the body must be a JSON object, with a content-length of at most ${maxBytes}`);
}
