// The MCP tools. They only make GET requests, and only return the selected sessions.
import { describeWork, findListState } from '@aepkit/model/activity';
import type { SearchResult, Session } from '@aepkit/model/api';
import {
  type Client,
  findSessions,
  formatChange,
  PLACES,
  SESSION_SORTS,
  SHELL_EDITS_NOTE,
} from '@aepkit/model/api/client';
import { cutText } from '@aepkit/utils';
import * as z from 'zod';

import { FILTER_INPUT, toFilter } from './filter.js';
import type { Selection } from './project.js';
import { formatTime, summarizeItem, toIdentity } from './results.js';

export interface ToolContext {
  readonly client: Pick<Client, 'call'>;
  readonly selection: Selection;
}

/** Bounds the paging when most rows turn out to be hidden from the agent. */
const MAX_PAGES = 10;
/** How much JSON to return at once, since agents truncate or reject long results. */
const MAX_WINDOW_CHARS = 30_000;
const MAX_PROMPT_CHARS = 200;
const ITEMS_BEFORE_HIT = 3;
const MAX_SUGGESTIONS = 10;
const REBUILD_NOTE = 'Older sessions are missing until an upgrade has finished, in about a minute';

const CURSOR = z.string().max(1000).optional().describe('`next` of the previous result');
const countSchema = (max: number, defaultValue: number) =>
  z.int().min(1).max(max).default(defaultValue);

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
    .describe('A file path or path suffix. Finds the calls that changed the file'),
  place: z.enum(PLACES).optional().describe('Only search this part of a conversation'),
  ...FILTER_INPUT,
  sort: z.enum(['best', 'latest']).default('best'),
  limit: countSchema(30, 10).describe('Number of sessions'),
  before: CURSOR,
});

/** Finds the sessions that contain some words or changed a file. */
export async function searchHistory(
  { client, selection }: ToolContext,
  { query, changed, place, sort, limit, before, ...filter }: z.output<typeof SEARCH_INPUT>,
): Promise<object> {
  if ((query ?? changed) === undefined) throw new Error('give query, changed, or both');
  const conditions = { ...toFilter(filter, selection), text: query, changed, sort };
  const { rows, next } = await collectPages({ limit, before }, async (range) => {
    const page = await client.call('GET /api/search', {
      ...conditions,
      place: place && [place],
      ...range,
    });
    return { ...page, rows: page.results.filter(({ session }) => selection.includes(session)) };
  });
  return { results: rows.map(summarizeResult), next };
}

/** Loads pages until there are `limit` rows, since filtering can leave a page short. */
async function collectPages<Row>(
  first: { readonly limit: number; readonly before: string | undefined },
  loadPage: (range: typeof first) => Promise<{ rows: Row[]; next?: string | undefined }>,
) {
  const rows: Row[] = [];
  let next = first.before;
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const page = await loadPage({ before: next, limit: first.limit - rows.length });
    rows.push(...page.rows);
    next = page.next;
    if (next === undefined || rows.length >= first.limit) break;
  }
  return { rows, next };
}

function summarizeResult({ session, hits, count: hitCount }: SearchResult): object {
  return {
    ...summarizeSession(session),
    hitCount,
    hits: hits.map(({ time, turn, event, place, tool, text }) => {
      return { time: formatTime(time), turn, at: event, place, tool, text };
    }),
  };
}

export const LIST_INPUT = z.strictObject({
  ...FILTER_INPUT,
  finding: z.string().max(20).optional().describe('`finding` of a failure in get_insights'),
  sort: z.enum(SESSION_SORTS).default('latest'),
  limit: countSchema(50, 10),
  before: CURSOR,
});

export async function listRecentSessions(
  { client, selection }: ToolContext,
  { finding, sort, limit, before, ...filter }: z.output<typeof LIST_INPUT>,
): Promise<object> {
  const conditions = { ...toFilter(filter, selection), finding, sort, pinnedFirst: false };
  let note: string | undefined;
  const { rows, next } = await collectPages({ limit, before }, async (range) => {
    const page = await client.call('GET /api/sessions', { ...conditions, ...range });
    if (page.rebuilding !== undefined) note = REBUILD_NOTE;
    return { ...page, rows: page.sessions.filter(selection.includes) };
  });
  return { sessions: rows.map(summarizeSession), next, note };
}

function summarizeSession(session: Session): object {
  const { startedAt, lastAt, turns, turn, cost } = session;
  const usd = cost?.usd ?? null;
  return {
    ...toIdentity(session),
    outcome: findListState(session),
    work: describeWork(session).join(', ') || undefined,
    costUsd: usd === null ? undefined : Number(usd.toFixed(2)),
    started: formatTime(startedAt),
    lastActive: formatTime(lastAt),
    turns,
    lastPrompt: turn?.prompt?.slice(0, MAX_PROMPT_CHARS),
  };
}

export const READ_INPUT = z.strictObject({
  session: z
    .string()
    .min(1)
    .max(200)
    .describe(
      'Number or id of the session, the first characters of its UUID, or words from its title',
    ),
  at: z.string().max(200).optional().describe('`at` of a search result: read around it'),
  from: z
    .int()
    .min(0)
    .optional()
    .describe('Index of the first item. 0 is the start. Default: the last items'),
  count: countSchema(100, 30).describe('Number of items'),
  chars: z.int().min(100).max(20_000).default(2000).describe('Maximum length of each text'),
});

/** Returns a window into a session's conversation. */
export async function readSession(
  context: ToolContext,
  { session: name, at, ...window }: z.output<typeof READ_INPUT>,
): Promise<object> {
  const session = await findSession(context, name);
  const target =
    window.from === undefined && at !== undefined
      ? { at, lead: Math.min(ITEMS_BEFORE_HIT, window.count - 1) }
      : {};
  const page = await context.client.call('GET /api/sessions/{sessionId}/conversation', {
    sessionId: session.sessionId,
    ...window,
    ...target,
  });
  const { total, from } = page;
  const items = takeWithin(page.items.map(summarizeItem), MAX_WINDOW_CHARS);
  const end = from + items.length;
  return { ...toIdentity(session), total, from, items, nextFrom: end < total ? end : undefined };
}

export const CHANGES_INPUT = z.strictObject({
  session: READ_INPUT.shape.session,
  turn: z.int().min(1).optional().describe('Only what this turn changed'),
  path: z.string().min(1).max(1000).optional().describe('Only this file'),
  from: z.int().min(0).default(0).describe('Index of the first file'),
  lines: countSchema(2000, 200).describe('Maximum number of diff lines for each file'),
});

/** Returns the net diffs of the files that a session changed. */
export async function readChanges(
  context: ToolContext,
  { session: name, ...query }: z.output<typeof CHANGES_INPUT>,
): Promise<object> {
  const session = await findSession(context, name);
  const { total, mayMissShellEdits, ...page } = await context.client.call(
    'GET /api/sessions/{sessionId}/files',
    { sessionId: session.sessionId, count: 100, ...query },
  );
  const views = page.files.map((file) => {
    const { name: path, change, linesAdded, linesRemoved } = file;
    const fullDiff = formatChange(file).join('\n');
    const diff = cutText(fullDiff, MAX_WINDOW_CHARS);
    const wholeLength = diff === fullDiff ? undefined : fullDiff.length;
    return { path, change, linesAdded, linesRemoved, diff, wholeLength };
  });
  const files = takeWithin(views, MAX_WINDOW_CHARS);
  const end = query.from + files.length;
  const note = mayMissShellEdits ? SHELL_EDITS_NOTE : undefined;
  return { ...toIdentity(session), note, total, files, nextFrom: end < total ? end : undefined };
}

async function findSession({ client, selection }: ToolContext, name: string): Promise<Session> {
  // Other projects' sessions must not even influence how a name is resolved.
  const list = async (route: 'GET /api/sessions', query: object) => {
    const page = await client.call(route, { ...query, ...toFilter({}, selection) });
    return { ...page, sessions: page.sessions.filter(selection.includes) };
  };
  const { sessions } = await findSessions({ call: list as Client['call'] }, name);
  const [latest] = sessions;
  // Another project's session gets the same error as one that doesn't exist.
  if (latest === undefined) {
    const { rebuilding } = await list('GET /api/sessions', { limit: 1 });
    const note = rebuilding === undefined ? '' : `. ${REBUILD_NOTE}`;
    throw new Error(`found no such session. Searched: ${selection.description}${note}`);
  }
  if (sessions.every(({ session }) => session === latest.session)) return latest;
  // Errors lack the warning about untrusted text, so they must not quote titles.
  const numbers = sessions.slice(0, MAX_SUGGESTIONS).map(({ sessionId }) => sessionId);
  throw new Error(`several sessions match. Use one of their numbers: ${numbers.join(', ')}`);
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
