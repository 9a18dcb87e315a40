// Reads all that an exported file shows.
import { shortenPaths } from '@aepkit/activity';
import type { Call, ChangedFiles, ConversationItem, Session, Todo } from '@aepkit/api';
import { type Client, MAX_PAGE_ROWS, readChanges, readConversation } from '@aepkit/api/client';

/** A session, or one turn of it. */
export interface Selection {
  readonly sessionId: number;
  readonly turn?: number | undefined;
}

/** The content of an exported file. */
export interface Content {
  readonly session: Session;
  /** Name of the agent for people. */
  readonly agent: string;
  readonly items: readonly ConversationItem[];
  /** The latest to-do list. Empty for a single turn. */
  readonly todos: readonly Todo[];
  readonly calls: readonly Call[];
  readonly changes: ChangedFiles;
}

type Reader = Pick<Client, 'call'>;

/** Returns the content of a file. Rejects with ApiError. */
export async function loadContent(client: Reader, selection: Selection): Promise<Content> {
  const { sessionId } = selection;
  const { session } = await client.call('GET /api/sessions/{sessionId}', { sessionId });
  const { agents } = await client.call('GET /api/agents');
  const changes = await readChanges(client, selection);
  const calls = await loadCalls(client, selection);
  const { todos } = await client.call('GET /api/sessions/{sessionId}/conversation', {
    sessionId,
    count: 1,
  });

  const items: ConversationItem[] = [];
  for await (const item of readConversation(client, selection)) items.push(item);
  return {
    session,
    agent: agents.find(({ agent }) => agent === session.agent)?.title ?? session.agent,
    items,
    todos: selection.turn === undefined ? todos : [],
    calls: calls.map((call) => ({
      ...call,
      text: call.text && shortenPaths(call.text, session.folder),
    })),
    changes,
  };
}

async function loadCalls(client: Reader, selection: Selection): Promise<Call[]> {
  const calls: Call[] = [];
  for (;;) {
    const input = { ...selection, after: calls.at(-1)?.number, limit: MAX_PAGE_ROWS };
    const { rows } = await client.call('GET /api/sessions/{sessionId}/calls', input);
    calls.push(...rows);
    if (rows.length < MAX_PAGE_ROWS) return calls;
  }
}
