// Sessions and questions as signals. stream.ts keeps them up to date.
import { isCurrent } from '@aepkit/activity';
import type {
  Changes,
  KnownAgent,
  Question as ApiQuestion,
  Session,
  SessionList,
} from '@aepkit/api';
import type { ApiError, Input } from '@aepkit/api/client';
import { computed, signal } from '@preact/signals';

import { api, asErrorResponse } from './api.js';
import { formatTime, MINUTE_MS, visible } from './format.js';
import { noticeSenders, team } from './senders.js';

/** Whether the page is up to date. */
export interface Connection {
  readonly live: boolean;
  /** Start of this state, in milliseconds since 1970. */
  readonly since: number;
  /**
   * When the page tries again, by the clock of this machine. It is not based on {@link now}, which
   * stands still in a hidden tab.
   */
  readonly retryAt?: number;
}

/** A question of an agent, with the session that asks. */
export type Question = ApiQuestion & { readonly agent: string; readonly name: string };

/** Sessions by session id. A session that changes becomes a new object. */
export const sessions = signal<ReadonlyMap<number, Session>>(new Map());
/** Questions that wait for an answer, oldest first. */
export const questions = signal<readonly Question[]>([]);
/** Questions whose agent has yet to confirm the answer. */
export const sent = signal<readonly Question[]>([]);
/** Questions that were settled, latest first. */
export const settled = signal<readonly Question[]>([]);
/** State of the stream of changes. */
export const connection = signal<Connection>({ live: false, since: Date.now() });
/** Agents that aepkit knows, by their ids. */
export const agents = signal<ReadonlyMap<string, KnownAgent>>(new Map());
/** Hook calls that were lost lately. `time` is that of the last loss. */
export const lostCalls = signal<{ count: number; time: number } | undefined>(undefined);
/** Whether the sessions were loaded once. */
export const hasLoaded = signal(false);
/** Time of the collector, in milliseconds since 1970. */
export const now = signal(Date.now());
/**
 * {@link now} in whole minutes. Parts that show no seconds read this, so that an idle page draws
 * little.
 */
export const minute = computed(() => now.value - (now.value % MINUTE_MS));
/** Number of sessions that were deleted while the page was open. */
export const deletions = signal(0);
/** The collector has sessions that are older than those in {@link sessions}. */
export const hasOlder = signal(false);
/**
 * Error response to the last request for sessions, for example while the collector upgrades its
 * history.
 */
export const listError = signal<ApiError | undefined>(undefined);
/** The collector shows nothing to a browser without a key. */
export const needsBrowserKey = computed(() => listError.value?.status === 401);
/** The collector serves another version of this page. */
export const isOutdated = signal(false);

/**
 * Sessions: pinned ones first, then by their start, latest first. So a session does not move when
 * its state changes.
 */
export const ordered = computed(() => {
  return [...sessions.value.values()].sort(
    (a, b) =>
      Number(b.pinned) - Number(a.pinned) || b.startedAt - a.startedAt || b.sessionId - a.sessionId,
  );
});

/**
 * Returns whether a session is in the main list of the view "Now". The others are under "Earlier".
 */
export function isRecent(session: Session): boolean {
  // With `now`, the lists would be sorted and drawn each second. `minute` is rounded up here, so
  // that no session stays longer than it should.
  return isCurrent(session, minute.value + MINUTE_MS);
}

const recentByName = computed(() =>
  Map.groupBy(ordered.value.filter(isRecent), ({ name }) => name),
);

/**
 * Returns whether several recent sessions have this name. That is usual for sessions in the same
 * folder.
 */
export function isNameShared(name: string): boolean {
  return (recentByName.value.get(name)?.length ?? 0) > 1;
}

/** Returns the name of an agent for people. */
export function agentName(agent: string): string {
  return agents.value.get(agent)?.title ?? visible(agent);
}

/** Returns a question that begins with the id of its agent with the name: `Claude Code asks …`. */
export function withAgentName(question: string, agent: string): string {
  if (!question.startsWith(`${agent} `)) return question;
  return agentName(agent) + question.slice(agent.length);
}

/** Returns where a session comes from: `Codex since 13:02, gpt-5, on main`. */
export function describeSession({ agent, startedAt, model, branch, sender }: Session): string {
  const parts = [
    `${agentName(agent)} since ${formatTime(startedAt, minute.value)}`,
    team.value?.describeSender(sender),
    model,
    branch && `on ${branch}`,
  ];
  return visible(parts.filter(Boolean).join(', '));
}

/**
 * Sessions also change without an Event: they become quiet. So the page loads them this often, and
 * right after the machine slept.
 */
const REFRESH_MS = 60_000;
const PAGE_SESSIONS = 200;
const PAGE_QUESTIONS = 200;
/** The page loads at most this many pages of open questions, the latest first. */
const MAX_QUESTION_PAGES = 25;

/** Number of the latest change that the page has applied. */
export let appliedRevision = 0;
/** Time of the collector minus the time of this machine. */
export let clockOffsetMs = 0;
let loadedAt = 0;
let wantedPages = 1;
/** The updates that arrived during each load in flight. They can be newer than its response. */
const updatesDuringLoads = new Set<Changes[]>();
/** ETag of the script that runs. */
let version: string | null | undefined;

/** Advances {@link now}, and loads everything again if that is due. Call it each second. */
export function tick(): void {
  if (document.hidden) return;
  now.value = Date.now() + clockOffsetMs;
  if (connection.value.live && Date.now() - loadedAt > REFRESH_MS) loadAll().catch(() => undefined);
}

/** Adds older sessions to {@link sessions}. */
export function loadOlder(): void {
  wantedPages += 1;
  loadAll().catch(() => undefined);
}

/** Loads agents, sessions and questions. Rejects with ApiError. */
export async function loadAll(): Promise<void> {
  loadedAt = Date.now();
  const updates: Changes[] = [];
  updatesDuringLoads.add(updates);
  const loading = Promise.all([api.call('GET /api/agents'), fetchSessionsAndQuestions()]);
  const [known, list] = await loading.finally(() => updatesDuringLoads.delete(updates));

  agents.value = new Map(known.agents.map((each) => [each.agent, each]));
  lostCalls.value = known.lost;
  listError.value = undefined;
  hasOlder.value = list.next !== undefined;
  setSessions(list, []);
  hasLoaded.value = true;

  for (const update of updates) {
    if (update.revision > list.revision) await applyUpdate(update);
  }
  checkVersion().catch(() => undefined);
}

/**
 * Returns the sessions, and loads the questions. The order matters: the stream reports what changes
 * after the revision of the sessions, so older questions could lack one that it never reports.
 */
async function fetchSessionsAndQuestions(): Promise<SessionList> {
  const list = await fetchSessions(wantedPages);
  await loadQuestions();
  return list;
}

/** Returns several pages of sessions as one list. */
async function fetchSessions(pages: number, before?: string): Promise<SessionList> {
  const loading = api.call('GET /api/sessions', { limit: PAGE_SESSIONS, before });
  const page = await loading.catch((error: unknown) => {
    listError.value = asErrorResponse(error);
    throw error;
  });
  if (pages === 1 || page.next === undefined) return page;
  const older = await fetchSessions(pages - 1, page.next);
  // The list has the revision of its first page, so that no change during the later requests is
  // missed.
  return { ...page, sessions: [...page.sessions, ...older.sessions], next: older.next };
}

/** Applies an update, and loads the questions if it can concern them. Never rejects. */
export async function applyUpdate(update: Changes): Promise<void> {
  for (const updates of updatesDuringLoads) updates.push(update);
  // A session asks now, or it did before this update.
  const concernsQuestions = update.sessions.some(
    ({ sessionId, openRequests }) =>
      openRequests > 0 || sessions.value.get(sessionId)?.openRequests,
  );
  setSessions(update, [...sessions.value.values()], new Set(update.deleted));
  deletions.value += update.deleted.length;
  // Nobody may miss a question. If the questions cannot be loaded, the next tick loads everything.
  if (concernsQuestions || update.deleted.length > 0) {
    await loadQuestions().catch(() => {
      loadedAt = 0;
    });
  }
}

function setSessions(
  list: Pick<SessionList, 'now' | 'revision' | 'sessions'>,
  known: readonly Session[],
  deleted = new Set<number>(),
): void {
  clockOffsetMs = list.now - Date.now();
  now.value = list.now;
  appliedRevision = list.revision;
  const all = [...known, ...list.sessions].filter(({ sessionId }) => !deleted.has(sessionId));
  noticeSenders(list.sessions.map(({ sender }) => sender));
  sessions.value = new Map(all.map((session) => [session.sessionId, session]));
}

/** Loads of questions are numbered, because an older response can arrive after a newer one. */
const questionLoads = { started: 0, shown: 0 };

async function loadQuestions(): Promise<void> {
  questionLoads.started += 1;
  const number = questionLoads.started;
  const [waiting, unconfirmed, past] = await Promise.all([
    fetchQuestions({ limit: PAGE_QUESTIONS }, MAX_QUESTION_PAGES),
    fetchQuestions({ state: 'sent' }),
    fetchQuestions({ state: 'settled', limit: 20 }),
  ]);
  if (number < questionLoads.shown) return;

  questionLoads.shown = number;
  noticeSenders(past.map(({ approver }) => approver));
  settled.value = past;
  sent.value = unconfirmed;
  questions.value = waiting.reverse();
}

async function fetchQuestions(input: Input<'GET /api/requests'>, pages = 1): Promise<Question[]> {
  const { requests, next } = await api.call('GET /api/requests', input);
  const isLast = pages === 1 || next === undefined;
  const older = isLast ? [] : await fetchQuestions({ ...input, before: next }, pages - 1);
  // While the history derives a session again, its questions have neither agent nor name.
  const page = requests.map((each) => ({
    ...each,
    agent: each.agent ?? '',
    name: each.name ?? '',
  }));
  return [...page, ...older];
}

async function checkVersion(): Promise<void> {
  const { headers } = await fetch('assets/main.mjs', { method: 'HEAD', cache: 'no-store' });
  version ??= headers.get('etag');
  isOutdated.value = headers.get('etag') !== version;
}
