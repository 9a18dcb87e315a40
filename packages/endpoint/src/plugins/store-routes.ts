// What the routes that work on the log itself have in common.
import { HubError } from '@aepkit/hub';
import type { Logger } from '@aepkit/plugin';
import { isObject, ownString, tryParseJson } from '@aepkit/utils';
import { responseText, RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import { httpError } from '../http-statuses.js';

const MAX_BODY_BYTES = 65_536;

/** @throws RouteError if the body isn't a small JSON object */
export async function readObject(c: Context): Promise<Readonly<Record<string, unknown>>> {
  const text = await responseText(new Response(c.req.raw.body), MAX_BODY_BYTES).catch(() => '');
  if (text === undefined) throw httpError('too-large', `the body is over ${MAX_BODY_BYTES} bytes`);
  const body = tryParseJson(text);
  if (!isObject(body)) throw httpError('invalid-request', 'the body must be a JSON object');
  return body;
}

/** Turns a failure of the log into a 503. Its message can name files and hosts, so it's logged. */
export async function withLog<T>(logger: Logger, goal: string, task: () => Promise<T>): Promise<T> {
  try {
    return await task();
  } catch (error) {
    if (error instanceof RouteError || error instanceof HubError) throw error;
    logger.error({ err: error }, `cannot ${goal}`);
    const advice = ownString(error, 'advice') ?? "see the server's log";
    throw httpError('unavailable', `cannot ${goal}: ${advice}. Try again`, { 'retry-after': '1' });
  }
}
