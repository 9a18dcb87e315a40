// Loads the data for an HTML export.
import type { ChangedFiles, ConversationItem, Session } from '@aepkit/model/api';
import { type Client, readChanges, readConversation } from '@aepkit/model/api/client';

export interface Selection {
  readonly sessionId: number;
  readonly turn?: number | undefined;
}

export interface Content {
  readonly session: Session;
  /** The agent's display name. */
  readonly agent: string;
  readonly items: readonly ConversationItem[];
  readonly changes: ChangedFiles;
}

type Reader = Pick<Client, 'call'>;

export async function loadContent(client: Reader, selection: Selection): Promise<Content> {
  const { sessionId } = selection;
  const { session } = await client.call('GET /api/sessions/{sessionId}', { sessionId });
  const { agents } = await client.call('GET /api/agents');
  const items: ConversationItem[] = [];
  for await (const item of readConversation(client, selection)) items.push(item);
  return {
    session,
    agent: agents.find(({ agent }) => agent === session.agent)?.title ?? session.agent,
    items,
    changes: await readChanges(client, selection),
  };
}
