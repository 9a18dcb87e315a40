import { anything, CALL, list, number, object, oneOf, optional, orNull, string } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { AepEvent } from '@aepkit/envelope';
import type { HistoryReader } from '@aepkit/history';

import type { AddRoute } from './api.js';
import { inPath, sessionKey, whole, withDefault } from './parameters.js';
import { eventFor, eventOfSession, visibleTo } from './views.js';

const DETAILS = {
  summary: 'one call with its whole input and error, and a page of its output. While there is an `output.next`, continue with it as `from`',
  scope: 'observe',
  parameters: {
    key: sessionKey,
    call: inPath(whole('`number` of the call')),
    from: withDefault(whole('place in the output, in UTF-16 code units'), 0),
    count: withDefault(whole('most code units of the output', 2, 1_048_576), 65_536),
  },
  answer: object({
    call: CALL,
    capture: string,
    input: anything,
    error: anything,
    output: orNull(object({ format: oneOf('text', 'json'), text: string, total: number, next: optional(number) })),
    missing: list(oneOf('input', 'output')),
  }),
} as const;

/** Adds the route for the details of a call. */
export function callRoute(api: AddRoute, history: HistoryReader): void {
  api('GET /api/sessions/{key}/calls/{call}', DETAILS, async ({ key, call: wanted, from, count }, reader) => {
    const [call] = await history.rows('calls', { session: key, after: wanted - 1, limit: 1 });
    if (call?.number !== wanted) throw new RouteError(404, 'unknown-call', 'the session has no such call');
    const read = async (id: string | null): Promise<AepEvent | undefined> => {
      const stored = id === null ? undefined : await eventOfSession(history, key, id);
      return stored && eventFor(reader, stored).event;
    };
    const [start, end] = await Promise.all([read(call.startEvent), read(call.endEvent)]);
    const input = start?.data?.args ?? start?.data?.args_redacted ?? null;
    const result = end?.data?.result ?? end?.data?.result_redacted;
    const missing: ('input' | 'output')[] = [];
    if (input === null) missing.push('input');
    if (result === undefined && end?.type === 'tool.completed') missing.push('output');
    const output = result === undefined ? null : pageOf(result, from, count);
    return { call: visibleTo(reader, call), capture: (end ?? start)?.capture ?? 'metadata', input, error: end?.data?.error ?? null, output, missing };
  });
}

function pageOf(result: unknown, from: number, count: number) {
  const isText = typeof result === 'string';
  const all = isText ? result : JSON.stringify(result);
  // A cut must not leave half a character.
  const end = from + count - ((all.codePointAt(from + count - 1) ?? 0) > 0xffff ? 1 : 0);
  return { format: isText ? 'text' : 'json', text: all.slice(from, end), total: all.length, next: end < all.length ? end : undefined } as const;
}
