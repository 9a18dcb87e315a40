// The parts of a session that someone needs in order to take over its work.
import type { Principal } from '@aepkit/access';
import type { HistoryReader } from '@aepkit/history';
import type { SessionActivity, Todo } from '@aepkit/model/activity';
import type { ChangedFiles, ConversationItem } from '@aepkit/model/api';

import { requireContentAccess } from '../views.js';
import { createChangesReader } from './edit-routes.js';
import type { Entry } from './entries.js';
import { readItems } from './items.js';
import { createSessionOpener, type OpenSession } from './sessions.js';
import { readTodos } from './todo-lists.js';

/** Entries to read at each end of a conversation. */
const MAX_ENTRIES = 50;
const MAX_TURNS = 3;
/**
 * Characters to keep at each end of a message. Generous, so that redaction sees the whole of a
 * secret that reaches into the part that's used.
 */
const MAX_END_CHARS = 20_000;
const MAX_FILES = 1000;

/** A user prompt or an agent message. */
interface RecapMessage {
  readonly kind: 'prompt' | 'text';
  readonly text: string;
}

/** A session in brief. Its texts are as stored, so they may contain secrets. */
export interface Recap {
  readonly activity: SessionActivity;
  /** The first prompt that names a task. */
  readonly request: string | undefined;
  /** The prompts of the last turns after `request`, each with the agent's last message. */
  readonly messages: readonly RecapMessage[];
  readonly todos: readonly Todo[];
  readonly changes: Pick<ChangedFiles, 'files' | 'total' | 'mayMissShellEdits'>;
}

type MessageItem = Pick<ConversationItem, 'id' | 'time' | 'turn'> & RecapMessage;

/** @throws {@link RouteError} `key-needed` without content access, or `unknown-session`. */
export async function readRecap(
  history: HistoryReader,
  sessionId: number,
  caller: Principal,
): Promise<Recap> {
  requireContentAccess(caller);
  const session = await createSessionOpener(history)(sessionId, caller);
  const { activity } = session.rows;
  const rewoundTurns = session.entries.flatMap(({ kind, turn }) =>
    kind === 'taken-back' ? turn : [],
  );
  const entries = session.entries
    .filter(({ turn }) => !rewoundTurns.includes(turn))
    .filter(
      (entry) =>
        entry.kind === 'start' ||
        (entry.kind === 'message' && ['prompt', 'text'].includes(entry.row.kind)),
    );

  const firstMessages = await readMessages(session, entries.slice(0, MAX_ENTRIES));
  const prompts = firstMessages.filter(({ kind }) => kind === 'prompt');
  const request = prompts.find(({ time }) => time === activity.firstPrompt?.time) ?? prompts[0];

  const laterEntries = entries.slice(entries.findIndex(({ id }) => id === request?.id) + 1);
  const turns = [...new Set(laterEntries.map(({ turn }) => turn))].slice(-MAX_TURNS);
  const recentEntries = laterEntries.filter(
    (entry, index) =>
      turns.includes(entry.turn) && !(isText(entry) && isText(laterEntries[index + 1])),
  );
  return {
    activity,
    request: request?.text,
    messages: await readMessages(session, recentEntries.slice(-MAX_ENTRIES)),
    todos: await readTodos(session),
    changes: await createChangesReader(history)(session, { lines: 0, from: 0, count: MAX_FILES }),
  };
}

function isText(entry: Entry | undefined): boolean {
  return entry?.kind === 'message' && entry.row.kind === 'text' && entry.row.subagent === null;
}

/** Skips notices, which take the place of a prompt in turns that the agent started itself. */
async function readMessages(
  session: OpenSession,
  entries: readonly Entry[],
): Promise<MessageItem[]> {
  const items = await Array.fromAsync(readItems(session, entries, Infinity));
  return items.flatMap((item) =>
    (item.kind === 'prompt' || item.kind === 'text') && item.text !== null
      ? { ...item, text: keepEnds(item.text) }
      : [],
  );
}

function keepEnds(text: string): string {
  if (text.length <= 2 * MAX_END_CHARS) return text;
  return `${text.slice(0, MAX_END_CHARS)}\n${text.slice(-MAX_END_CHARS)}`;
}
