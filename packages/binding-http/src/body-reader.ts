import type { Limits } from '@aepkit/binding';
import { toLimits } from '@aepkit/binding/internal';
import type { Optional } from '@aepkit/utils';

import { bodyOwner, createBudget } from './body-budget.js';
import { readBody } from './read-body.js';
import { type RequestContext, requestView } from './request.js';

/** Options of {@link bodyReader}. Set a limit to `Infinity` to disable it. */
export type BodyReaderOptions = Optional<
  Pick<Limits, 'maxBodyBytes' | 'maxPendingBytes' | 'bodyTimeoutMs'>
>;

/** Reads request bodies under shared limits. */
export interface BodyReader {
  /**
   * Reads and decompresses the body of a Hono context, then passes it to `use`. The bytes count
   * against the sender's share of `maxPendingBytes` until `use` settles.
   *
   * @param sender whom to charge. `owner` is reserved for whoever runs the endpoint, and has a
   * budget of its own, so put a prefix on names that users choose
   * @throws RouteError if the body is rejected. Respond with its status, headers and message
   */
  take<T>(
    c: RequestContext,
    sender: string,
    use: (bytes: Uint8Array) => T | Promise<T>,
  ): Promise<T>;
}

/**
 * Creates a body reader for your own routes. It enforces size and time limits, decompresses `gzip`,
 * `deflate` and `br`, and rejects incomplete bodies.
 *
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * const bodies = bodyReader({ maxBodyBytes: 65_536 });
 * app.post('/notes', login, async (c) => {
 *   return c.json(await bodies.take(c, `user:${c.get('user')}`, saveNote));
 * });
 * ```
 */
export function bodyReader(options: BodyReaderOptions = {}): BodyReader {
  const limits = toLimits(options);
  const { maxBodyBytes: maxBytes, bodyTimeoutMs: timeoutMs } = limits;
  const budget = createBudget(limits);
  return {
    take: (c, sender, use) =>
      readBody(requestView(c), { owner: bodyOwner(budget, sender), maxBytes, timeoutMs, use }),
  };
}
