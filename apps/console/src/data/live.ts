// The sessions and requests of Now, as signals. stream.ts keeps them up to date.
import { isPlainSession } from '@aepkit/activity';
import type {
  Changes,
  KnownAgent,
  SessionRequest as ApiRequest,
  Session,
  SessionList,
} from '@aepkit/api';
import type { ApiError, Input } from '@aepkit/api/client';
import { computed, effect, signal, untracked } from '@preact/signals';

import { MINUTE_MS, visible } from '../ui/format.js';
import { noticeSenders } from './senders.js';
import { api, asErrorResponse, getSource, isPaired } from './source.js';

/** Whether the page is up to date. */
export interface Connection {
  readonly live: boolean;
  /** Start of this state, in milliseconds since 1970. */
  readonly since: number;
  /** Whether an attempt to connect has failed. False while the first one is in flight. */
  readonly hasFailed?: boolean;
}

/** A request of an agent, with the session that asks. */
export type SessionRequest = ApiRequest & { readonly agent: string; readonly name: string };

/** Current sessions, and those that have just changed. A change makes a new object. */
export const sessions = signal<ReadonlyMap<number, Session>>(new Map());
/** Requests that wait for an answer, oldest first. */
export const openRequests = signal<readonly SessionRequest[]>([]);
/** Requests whose agent has yet to confirm the answer. */
export const sent = signal<readonly SessionRequest[]>([]);
/** Requests that were settled, latest first. */
export const settled = signal<readonly SessionRequest[]>([]);
/** State of the stream of changes. */
export const connection = signal<Connection>({ live: false, since: Date.now() });
/** Agents that aepkit knows, by their ids. */
export const agents = signal<ReadonlyMap<string, KnownAgent>>(new Map());
/** Hook calls that were lost lately. `time` is that of the last loss. */
export const lostCalls = signal<{ count: number; time: number } | undefined>(undefined);
/** Whether the sessions were loaded once. */
export const hasLoaded = signal(false);
/** The collector's time, in milliseconds since 1970. It stands still while the page is offline. */
export const now = signal(Date.now());
/**
 * {@link now} in whole minutes. Parts that show no seconds read this, so that an idle page draws
 * little.
 */
export const minute = computed(() => now.value - (now.value % MINUTE_MS));
/** Number of sessions that were deleted while the page was open. */
export const deletions = signal(0);
/**
 * Error response to the last request for sessions, for example while the collector upgrades its
 * history.
 */
export const listError = signal<ApiError | undefined>(undefined);
/** The collector shows nothing to a browser without a key. */
export const needsPairing = computed(() => {
  const status = listError.value?.status;
  return status === 401 || (status === 403 && !isPaired());
});
/** The collector serves another version of this page. */
export const isOutdated = signal(false);

/** Calls a function whenever a session changes, and at least once a minute. */
export function onChange(listener: () => Promise<void>): void {
  const revision = computed(() => hasLoaded.value && [sessions.value, minute.value]);
  effect(() => {
    if (revision.value !== false) untracked(() => void listener());
  });
}

/** Returns why nothing can be sent to an agent from here. Undefined if it can. */
export function findOfflineReason(): string | undefined {
  return connection.value.live ? undefined : 'You’re offline. Reconnect to do this.';
}

/** Returns whether a session comes from a program that isn't one of the known coding agents. */
export function isOtherProgram({ agent }: Session): boolean {
  return hasLoaded.value && !agents.value.has(agent);
}

/** Returns whether a session is just a program's Events, with no prompts to wait for. */
export function isPlain(session: Session): boolean {
  return hasLoaded.value && isPlainSession(session, agents.value);
}

/** Returns the name of an agent for people. */
export function agentName(agent: string): string {
  return agents.value.get(agent)?.title ?? visible(agent);
}

/** Returns a prompt that begins with the id of its agent with the name: `Claude Code asks …`. */
export function withAgentName(prompt: string, agent: string): string {
  if (!prompt.startsWith(`${agent} `)) return prompt;
  return agentName(agent) + prompt.slice(agent.length);
}

/**
 * Sessions also change without an Event: they become quiet. So the page loads them this often, and
 * right after the machine slept.
 */
const REFRESH_MS = 60_000;
const PAGE_SESSIONS = 200;
const REQUESTS_PER_PAGE = 200;
/** The page loads at most this many pages of sessions and of open requests, the latest first. */
const MAX_PAGES = 25;

/** Number of the latest change that the page has applied. */
export let appliedRevision = 0;
/** Time of the collector minus the time of this machine. */
let clockOffsetMs = 0;
let loadedAt = 0;
/** The updates that arrived during each load in flight. They can be newer than its response. */
const updatesDuringLoads = new Set<Changes[]>();

/** Advances {@link now}, and loads everything again if that is due. Call it each second. */
export function tick(): void {
  if (document.hidden || !connection.value.live) return;
  now.value = Date.now() + clockOffsetMs;
  if (Date.now() - loadedAt > REFRESH_MS) loadAll().catch(() => undefined);
}

/** Loads agents, sessions and requests. Rejects with ApiError. */
export async function loadAll(): Promise<void> {
  loadedAt = Date.now();
  const updates: Changes[] = [];
  updatesDuringLoads.add(updates);
  const loading = Promise.all([api.call('GET /api/agents'), fetchSessionsAndRequests()]);
  const [known, list] = await loading.finally(() => updatesDuringLoads.delete(updates));

  agents.value = new Map(known.agents.map((each) => [each.agent, each]));
  lostCalls.value = known.lost;
  listError.value = undefined;
  setSessions(list, []);
  hasLoaded.value = true;

  for (const update of updates) {
    if (update.revision > list.revision) await applyUpdate(update);
  }
  checkVersion().catch(() => undefined);
}

/**
 * Returns the sessions, and loads the requests. The order matters: the stream reports what changes
 * after the revision of the sessions, so older requests could lack one that it never reports.
 */
async function fetchSessionsAndRequests(): Promise<SessionList> {
  const list = await fetchSessions(MAX_PAGES);
  await loadRequests();
  return list;
}

/** Returns several pages of sessions as one list. */
async function fetchSessions(pages: number, before?: string): Promise<SessionList> {
  const loading = api.call('GET /api/sessions', { current: true, limit: PAGE_SESSIONS, before });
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

/** Applies an update, and loads the requests if it can concern them. Never rejects. */
export async function applyUpdate(update: Changes): Promise<void> {
  for (const updates of updatesDuringLoads) updates.push(update);
  // A session asks now, or it did before this update.
  const concernsRequests = update.sessions.some(
    ({ sessionId, openRequests }) =>
      openRequests > 0 || sessions.value.get(sessionId)?.openRequests,
  );
  setSessions(update, [...sessions.value.values()], new Set(update.deleted));
  deletions.value += update.deleted.length;
  // Nobody may miss a request. If the requests cannot be loaded, the next tick loads everything.
  if (concernsRequests || update.deleted.length > 0) {
    await loadRequests().catch(() => {
      loadedAt = 0;
    });
  }
}

function setSessions(
  list: Changes | SessionList,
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

/** Loads of requests are numbered, because an older response can arrive after a newer one. */
const requestLoads = { started: 0, shown: 0 };

async function loadRequests(): Promise<void> {
  requestLoads.started += 1;
  const number = requestLoads.started;
  const [waiting, unconfirmed, past] = await Promise.all([
    fetchRequests({ limit: REQUESTS_PER_PAGE }, MAX_PAGES),
    fetchRequests({ state: 'sent' }),
    fetchRequests({ state: 'settled', limit: 20 }),
  ]);
  if (number < requestLoads.shown) return;

  requestLoads.shown = number;
  noticeSenders(past.map(({ approver }) => approver));
  settled.value = past;
  sent.value = unconfirmed;
  openRequests.value = waiting.reverse();
}

async function fetchRequests(
  input: Input<'GET /api/requests'>,
  pages = 1,
): Promise<SessionRequest[]> {
  const { requests, next } = await api.call('GET /api/requests', input);
  const isLast = pages === 1 || next === undefined;
  const older = isLast ? [] : await fetchRequests({ ...input, before: next }, pages - 1);
  // While the history derives a session again, its requests have neither agent nor name.
  const page = requests.map((each) => ({
    ...each,
    agent: each.agent ?? '',
    name: each.name ?? '',
  }));
  return [...page, ...older];
}

async function checkVersion(): Promise<void> {
  isOutdated.value = await getSource().isOutdated();
}
