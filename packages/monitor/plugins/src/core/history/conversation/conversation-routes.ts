import { type ConversationItem, ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { RouteError } from '@aepkit/utils/http';

import type { CatalogReader } from '../sessions/catalog.js';
import { findEvent, unknownCall, unknownEvent } from '../views.js';
import { createChangesReader, editRoutes } from './edit-routes.js';
import { changesTodos, type Entry, listCalls } from './entries.js';
import { readItems, viewSessionCall, viewTodos } from './items.js';
import { createSessionOpener, type OpenSession } from './sessions.js';
import { readTodos } from './todo-lists.js';

/** A window is cut short once its text reaches this size. */
const MAX_WINDOW_CHARS = 8_000_000;

export function conversationRoutes(api: AddRoute, history: CatalogReader): void {
  const openSession = createSessionOpener(history);
  editRoutes(api, openSession, createChangesReader(history));

  api(ROUTES['GET /api/sessions/{sessionId}/conversation'], async (input, caller) => {
    const { sessionId, at, count } = input;
    const session = await openSession(sessionId, caller);
    const { entries, textState } = session;
    const located = at === undefined ? undefined : await locateEvent(history, session, at);
    const target = findEntryIndex(session, located ?? input);
    const start =
      target === undefined ? (input.from ?? entries.length - count) : target - input.lead;
    const from = Math.max(0, start);

    const items: ConversationItem[] = [];
    let chars = 0;
    for await (const item of readItems(session, entries.slice(from, from + count), input.chars)) {
      items.push(item);
      chars += 'text' in item ? (item.text?.length ?? 0) : 0;
      if (chars >= MAX_WINDOW_CHARS) break;
    }
    const todos = viewTodos(await readTodos(session));
    const numbers = located?.call === undefined ? [] : [located.call];
    const [row] = (await session.readRows('calls', numbers)).values();
    const targetCall = row && viewSessionCall(session, row);
    return { total: entries.length, from, target, targetCall, items, todos, textState };
  });

  api(ROUTES['GET /api/sessions/{sessionId}/conversation/{item}/calls'], async (input, caller) => {
    const { sessionId, item, from, count } = input;
    const session = await openSession(sessionId, caller);
    const entry = session.entries.find(({ id }) => id === item);
    if (entry === undefined) throw unknownItem();

    const entryCalls = listCalls(entry);
    const numbers = entryCalls.slice(from, from + count).map(({ number }) => number);
    const rows = await session.readRows('calls', numbers);
    const calls = numbers.flatMap((number) => rows.get(number) ?? []);
    return { total: entryCalls.length, calls: calls.map((call) => viewSessionCall(session, call)) };
  });
}

/** Where a window of a conversation begins. */
interface Target {
  readonly item?: string | undefined;
  readonly turn?: number | undefined;
  readonly call?: number | undefined;
  /** Id of an Event. */
  readonly event?: string | undefined;
  readonly time?: number | undefined;
}

async function locateEvent(
  history: CatalogReader,
  { rows: { sessionId, requests } }: OpenSession,
  event: string,
): Promise<Target> {
  const stored = await findEvent(history, sessionId, event);
  if (stored === undefined) throw unknownEvent();

  // Don't search by time: a call's start moves past any wait for permission.
  const [call] = await history.rows('calls', { sessionId, event, columns: ['number'], limit: 1 });
  const number = call?.number ?? requests.find((request) => request.event === event)?.call;
  return { event, time: Date.parse(stored.event.time), call: number ?? undefined };
}

/**
 * Returns the target's index, or undefined if no target was given. Throws a 404 if it's missing.
 */
function findEntryIndex(
  session: OpenSession,
  { item, turn, call, event, time }: Target,
): number | undefined {
  const { entries, rows } = session;
  const requireIndex = (matches: (entry: Entry) => boolean, error: () => RouteError): number => {
    const index = entries.findIndex(matches);
    if (index < 0) throw error();
    return index;
  };
  if (item !== undefined) return requireIndex(({ id }) => id === item, unknownItem);
  if (turn !== undefined) return requireIndex((entry) => entry.turn === turn, unknownTurn);
  if (call !== undefined) {
    const row = rows.calls.get(call);
    // To-do list updates have no entry of their own.
    if (row !== undefined && changesTodos(row)) {
      return findEntryIndex(session, { time: row.startedAt });
    }
    return requireIndex((entry) => hasCall(entry, call), unknownCall);
  }
  if (time === undefined) return undefined;

  const exact = entries.findIndex((entry) => event !== undefined && textEventId(entry) === event);
  if (exact >= 0) return exact;
  const last = entries.findLastIndex((entry) => entry.time <= time);
  return Math.max(0, last);
}

function hasCall(entry: Entry, call: number): boolean {
  if (!('calls' in entry)) return false;
  return entry.calls[0].number === call || listCalls(entry).some(({ number }) => number === call);
}

function textEventId(entry: Entry): string | null | undefined {
  if ('calls' in entry) return entry.work?.report?.event;
  if (entry.kind === 'commit') return undefined;
  return 'event' in entry.row ? entry.row.event : entry.row.startEvent;
}

function unknownItem(): RouteError {
  const detail = 'the conversation has no such item. Load it again: items change while agents work';
  return new RouteError(404, 'unknown-item', detail);
}

export function unknownTurn(): RouteError {
  return new RouteError(404, 'unknown-turn', 'the session has no such turn');
}
