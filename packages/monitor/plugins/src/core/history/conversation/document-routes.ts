// Exports: the whole conversation with every call in full, and without secrets.
import type { Principal } from '@aepkit/access';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import { openMemoryHistory } from '@aepkit/history/memory';
import { findMessageText } from '@aepkit/model/activity';
import { type CallDetails, ROUTES, type SessionDocument } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { Slices } from '@aepkit/utils/slices';

import { readCallDetails } from '../row-routes.js';
import type { CatalogReader } from '../sessions/catalog.js';
import { findSummary, requireContentAccess, unknownSession, viewSession } from '../views.js';
import { unknownTurn } from './conversation-routes.js';
import { createChangesReader } from './edit-routes.js';
import type { Entry } from './entries.js';
import { readItems, viewSessionCall, viewTodos } from './items.js';
import { toMarkdown } from './markdown.js';
import { copyWithoutSecrets, type Secrets } from './redacted-copy.js';
import { createSessionOpener, type OpenSession } from './sessions.js';
import { readTodos } from './todo-lists.js';

/** Longer documents are truncated with a note. */
const MAX_CHARS = 64_000_000;
/** Markdown truncates each diff, so that a lockfile doesn't bury the rest. */
const MARKDOWN = { outputChars: 0, diffLines: 400 };
const HTML = { outputChars: Infinity, diffLines: 100_000 };
const MAX_FILES = 1000;

export function documentRoutes(
  api: AddRoute,
  history: CatalogReader,
  findSecrets: (session: SessionSummary) => Secrets = () => ({}),
): void {
  async function readDocument(
    { sessionId, turn }: { readonly sessionId: number; readonly turn?: number | undefined },
    caller: Principal,
    { outputChars, diffLines }: typeof HTML,
  ): Promise<SessionDocument> {
    requireContentAccess(caller);
    const summary = await findSummary(history, sessionId);
    if (summary === undefined) throw unknownSession();

    const copy = openMemoryHistory('rows');
    try {
      const secrets = findSecrets(summary);
      const redactor = await copyWithoutSecrets({ from: history, to: copy }, summary, secrets);
      const [copied] = await copy.sessions({});
      const view = viewSession({ ...summary, activity: copied?.activity }, Date.now(), caller);
      if (copied === undefined || view === undefined) throw unknownSession();

      const session = await createSessionOpener(copy, { listsTodoCalls: true })(
        copied.sessionId,
        caller,
      );
      const entries = session.entries.filter((entry) => (turn ?? entry.turn) === entry.turn);
      if (turn !== undefined && entries.length === 0) throw unknownTurn();
      const listed = (await history.catalog.entries()).filter((e) => e.sessionId === sessionId);
      const cost = (await history.catalog.costs(listed)).get(sessionId);
      const files = { turn, from: 0, count: MAX_FILES, lines: diffLines };
      return {
        session: { ...view, name: redactor.text(view.name), cost },
        ...(await readParts(copy, session, entries, { caller, outputChars })),
        todos: turn === undefined ? viewTodos(await readTodos(session)) : [],
        changes: await createChangesReader(copy, MAX_CHARS)(session, files),
      };
    } finally {
      copy.close();
    }
  }

  api(ROUTES['GET /api/sessions/{sessionId}/document'], (input, caller) =>
    readDocument(input, caller, HTML),
  );
  api(ROUTES['GET /api/sessions/{sessionId}/markdown'], async (input, caller) => ({
    markdown: toMarkdown(await readDocument(input, caller, MARKDOWN)),
  }));
}

async function readParts(
  history: HistoryReader,
  session: OpenSession,
  entries: readonly Entry[],
  { caller, outputChars }: { readonly caller: Principal; readonly outputChars: number },
): Promise<Pick<SessionDocument, 'parts' | 'isCut'>> {
  const parts: SessionDocument['parts'][number][] = [];
  // A command that edits files is in two entries.
  const listed = new Set<number>();
  const slices = new Slices();
  let chars = 0;
  for await (const item of readItems(session, entries, Infinity)) {
    const entry = entries[parts.length];
    const numbers = listOwnCalls(entry).filter((number) => !listed.has(number));
    const rows = await session.readRows('calls', numbers);
    const calls: CallDetails[] = [];
    chars += JSON.stringify(item).length;
    for (const row of numbers.flatMap((number) => rows.get(number) ?? [])) {
      if (chars > MAX_CHARS) break;
      const details = await readCallDetails(history, row, caller, outputChars);
      calls.push({ ...details, call: viewSessionCall(session, row) });
      listed.add(row.number);
      chars += JSON.stringify(details).length;
      await slices.next();
    }
    const messages = await readSubagentMessages(session, entry);
    chars += JSON.stringify(messages).length;
    parts.push({ item, calls, messages });
    if (chars > MAX_CHARS) return { parts, isCut: true };
  }
  return { parts, isCut: false };
}

/** Returns what an entry's subagent said, each text with the call that followed it. */
async function readSubagentMessages(session: OpenSession, entry: Entry | undefined) {
  const { calls = [], messages = [] } = (entry && 'work' in entry ? entry.work : undefined) ?? {};
  const texts = [];
  for (const { event, time } of messages) {
    const text = findMessageText(await session.readData(event)) ?? null;
    texts.push({ text, before: calls.find(({ startedAt }) => startedAt >= time)?.number ?? null });
  }
  return texts;
}

/** Returns the numbers of an entry's calls and of its subagent's. A plan's item is its input. */
function listOwnCalls(entry: Entry | undefined): number[] {
  if (entry === undefined || !('calls' in entry) || entry.kind === 'plan') return [];
  return [...entry.calls, ...(entry.work?.calls ?? [])].map(({ number }) => number);
}
