import { MAX_PAGE_ROWS, WHOLE_TEXT_CHARS } from '../page-size.js';
import type { ConversationItem, SessionDocument } from '../routes/conversation.js';
import type { CallDetails } from '../routes/rows.js';
import type { Client } from './client.js';

/**
 * Yields every item of a conversation, or of one `turn`, with its full text.
 *
 * @throws {@link ApiError} if a request fails.
 */
export async function* readConversation(
  client: Pick<Client, 'call'>,
  { sessionId, turn }: { readonly sessionId: number; readonly turn?: number | undefined },
): AsyncGenerator<ConversationItem> {
  const query = { sessionId, count: MAX_PAGE_ROWS, chars: WHOLE_TEXT_CHARS };
  let start: { from: number } | { turn: number } = turn === undefined ? { from: 0 } : { turn };
  for (;;) {
    const page = await client.call('GET /api/sessions/{sessionId}/conversation', {
      ...query,
      ...start,
    });
    for (const item of page.items) {
      if (turn !== undefined && item.turn !== turn) return;
      yield item;
    }

    const next: number = page.from + page.items.length;
    if (page.items.length === 0 || next >= page.total) return;
    start = { from: next };
  }
}

/** Returns the calls of an export's part in order, with its subagent's messages between them. */
export function listSteps({
  calls,
  messages,
}: SessionDocument['parts'][number]): (CallDetails | string)[] {
  const texts = Map.groupBy(messages, ({ before }) => before);
  const textsBefore = (call: number | null) =>
    texts.get(call)?.flatMap(({ text }) => text ?? []) ?? [];
  return [
    ...calls.flatMap((each) => [...textsBefore(each.call.number), each]),
    ...textsBefore(null),
  ];
}
