// The three tools. Each gets the sessions that it may return, and makes only GET requests.
import type { Hit, Session } from '@aepkit/api';
import { type Client, listSessions, matchSessions } from '@aepkit/api/client';
import * as z from 'zod';

import type { Selection } from './project.js';
import { formatTime, nameSession, viewItem } from './results.js';

/** What a tool works with. */
export interface ToolContext {
  readonly client: Pick<Client, 'call'>;
  readonly selection: Selection;
}

/** A call reads at most this many pages, if their rows are not for the agent. */
const MAX_PAGES = 10;
/** Characters of JSON in a window of a conversation. Agents cut or reject long results. */
const MAX_WINDOW_CHARS = 30_000;
/** Our own calls contain the words that were searched, and copies of what was found. */
const OWN_TOOL = /aepkit.+(?:search_history|list_sessions|read_session)$/;

const count = (max: number, byDefault: number) => z.int().min(1).max(max).default(byDefault);

/** Input of {@link searchHistory}. */
export const SEARCH_INPUT = z.strictObject({
  query: z
    .string()
    .min(1)
    .max(500)
    .optional()
    .describe('Words that must all occur. Put double quotes around a phrase'),
  changed: z
    .string()
    .min(1)
    .max(1000)
    .optional()
    .describe('Path of a file, or its end: finds the calls that changed it'),
  place: z
    .enum(['prompt', 'answer', 'command', 'output', 'error'])
    .optional()
    .describe('Only words in this part'),
  limit: count(50, 10),
  before: z.int().min(0).optional().describe('`next` of the previous result'),
});

/** Finds words or changed files, the latest first. */
export async function searchHistory(
  { client, selection }: ToolContext,
  { query, changed, place, limit, before }: z.output<typeof SEARCH_INPUT>,
): Promise<object> {
  if ((query ?? changed) === undefined) throw new Error('give query, changed, or both');
  const conditions = { text: query, changed, place, folder: selection.folders };
  const results: object[] = [];
  let next = before;
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const rest = { before: next, limit: limit - results.length };
    const page = await client.call('GET /api/find', { ...conditions, ...rest });
    for (const hit of page.hits) {
      const session = page.sessions.find(({ sessionId }) => sessionId === hit.sessionId);
      if (session === undefined || !selection.includes(session)) continue;
      if (!OWN_TOOL.test(hit.call?.tool ?? '')) results.push(viewHit(hit, session));
    }
    next = page.next;
    if (next === undefined || results.length >= limit) break;
  }
  return { results, next };
}

function viewHit({ time, event, turn, call, place, text }: Hit, session: Session): object {
  const found = { place, tool: call?.tool, text: text ?? call?.text };
  return {
    ...nameSession(session),
    time: formatTime(time),
    turn: turn?.number,
    at: event,
    ...found,
  };
}

/** Input of {@link listRecentSessions}. */
export const LIST_INPUT = z.strictObject({
  limit: count(50, 10),
  before: z.string().max(60).optional().describe('`next` of the previous result'),
});

/** Lists sessions, the latest first. */
export async function listRecentSessions(
  { client, selection }: ToolContext,
  { limit, before }: z.output<typeof LIST_INPUT>,
): Promise<object> {
  const sessions: object[] = [];
  let next = before;
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const query = { folder: selection.folders, before: next, limit: limit - sessions.length };
    const page = await client.call('GET /api/sessions', query);
    sessions.push(...page.sessions.filter(selection.includes).map(viewSession));
    next = page.next;
    if (next === undefined || sessions.length >= limit) break;
  }
  return { sessions, next };
}

function viewSession(session: Session): object {
  const { state, startedAt, lastAt, turns, turn } = session;
  const times = { started: formatTime(startedAt), lastActive: formatTime(lastAt) };
  return { ...nameSession(session), state, ...times, turns, lastPrompt: turn?.prompt };
}

/** Input of {@link readSession}. */
export const READ_INPUT = z.strictObject({
  session: z.string().min(4).max(200).describe('Id of the session, or its first characters'),
  at: z.string().max(200).optional().describe('`at` of a search result: read around it'),
  from: z
    .int()
    .min(0)
    .optional()
    .describe('Index of the first item. 0 is the start. Default: the last items'),
  count: count(100, 30).describe('Number of items'),
  chars: z.int().min(100).max(20_000).default(2000).describe('Maximum length of each text'),
});

/** Returns a window of the conversation of a session. */
export async function readSession(
  { client, selection }: ToolContext,
  { session: prefix, at, ...window }: z.output<typeof READ_INPUT>,
): Promise<object> {
  const { sessions } = await listSessions(client, { prefix, folder: selection.folders, limit: 50 });
  // A session of another project gets the same error as one that does not exist.
  const [session] = matchSessions(sessions.filter(selection.includes), prefix);
  if (session === undefined) throw new Error(`found no such session in ${selection.description}`);

  const target =
    window.from === undefined && at !== undefined
      ? { at, lead: Math.min(3, window.count - 1) }
      : {};
  const {
    total,
    from,
    items: all,
  } = await client.call('GET /api/sessions/{sessionId}/conversation', {
    sessionId: session.sessionId,
    ...window,
    ...target,
  });
  const items = takeWithin(all.map(viewItem), MAX_WINDOW_CHARS);
  const end = from + items.length;
  return { ...nameSession(session), total, from, items, nextFrom: end < total ? end : undefined };
}

/** Returns the first items that fit, and at least one. */
function takeWithin(items: readonly object[], maxChars: number): readonly object[] {
  let chars = 0;
  for (const [index, item] of items.entries()) {
    chars += JSON.stringify(item).length;
    if (chars > maxChars) return items.slice(0, Math.max(1, index));
  }
  return items;
}
