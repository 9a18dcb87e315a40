// Signals for the current sessions and requests, which stream.ts keeps up to date.
import { isPlainSession } from '@aepkit/model/activity';
import type {
  Changes,
  KnownAgent,
  Session,
  SessionList,
  SessionRequest as ApiRequest,
} from '@aepkit/model/api';
import type { ApiError, Input } from '@aepkit/model/api/client';
import { computed, effect, signal, untracked } from '@preact/signals';

import { MINUTE_MS, visible } from '../lib/format.js';
import { registerSenders } from './senders.js';
import { api, asErrorResponse, getSource, isPaired } from './source.js';

/** The state of the change stream. */
export interface Connection {
  readonly live: boolean;
  /** When this state was entered, in epoch milliseconds. */
  readonly since: number;
  /** Distinguishes a failed connection from a first attempt that's still in flight. */
  readonly hasFailed?: boolean;
}

/** An agent's request, along with its session's agent and name. */
export type SessionRequest = ApiRequest & { readonly agent: string; readonly name: string };

/** Current and recently changed sessions by id. Every change replaces the session object. */
export const sessions = signal<ReadonlyMap<number, Session>>(new Map());
/** Requests that are waiting for a decision, oldest first. */
export const openRequests = signal<readonly SessionRequest[]>([]);
/** Requests whose decision the agent hasn't confirmed yet. */
export const sentRequests = signal<readonly SessionRequest[]>([]);
/** Recently settled requests, newest first. */
export const settledRequests = signal<readonly SessionRequest[]>([]);
export const connection = signal<Connection>({ live: false, since: Date.now() });
/** The supported agents, by id. */
export const agents = signal<ReadonlyMap<string, KnownAgent>>(new Map());
/** How many hook calls were lost recently, and when that last happened. */
export const lostCalls = signal<{ count: number; time: number } | undefined>(undefined);
/** Whether the initial load has finished. */
export const hasLoaded = signal(false);
/** The monitor's clock, in epoch milliseconds. It stops while the page is offline. */
export const now = signal(Date.now());
/**
 * {@link now}, rounded down to the minute. Prefer it wherever seconds aren't shown, so that an idle
 * page rarely re-renders.
 */
export const minute = computed(() => now.value - (now.value % MINUTE_MS));
/** Counts the sessions deleted since the page was opened. */
export const deletions = signal(0);
/** The error response from the last attempt to list sessions, such as during a history upgrade. */
export const listError = signal<ApiError | undefined>(undefined);
/** Whether the monitor has refused this browser. Only a successful load resets it. */
export const needsPairing = signal(false);
/** Whether the monitor now serves a different version of the page. */
export const isOutdated = signal(false);

/** Calls the listener whenever a session changes, and at least once a minute. */
export function onChange(listener: () => Promise<void>): void {
  const revision = computed(() => hasLoaded.value && [sessions.value, minute.value]);
  effect(() => {
    if (revision.value !== false) untracked(() => void listener());
  });
}

/** Returns the `disabledReason` for actions that need a connection, or undefined while online. */
export function offlineReason(): string | undefined {
  return connection.value.live ? undefined : 'You’re offline. Reconnect to do this.';
}

/** Whether a session comes from a program other than a supported coding agent. */
export function isOtherProgram({ agent }: Session): boolean {
  return hasLoaded.value && !agents.value.has(agent);
}

/** Whether a session is just a program's Events, with no prompts to wait for. */
export function isPlain(session: Session): boolean {
  return hasLoaded.value && isPlainSession(session, agents.value);
}

/** Whether a session's agent is working, or waiting for a decision to continue. */
export function isMidTurn({ state }: Session): boolean {
  return state === 'working' || state === 'asks-you';
}

export function agentName(agent: string): string {
  return agents.value.get(agent)?.title ?? visible(agent);
}

/** Replaces a leading agent id with its display name, as in `Claude Code asks …`. */
export function withAgentName(prompt: string, agent: string): string {
  if (!prompt.startsWith(`${agent} `)) return prompt;
  return agentName(agent) + prompt.slice(agent.length);
}

/**
 * A session can go quiet without emitting an Event, so everything is reloaded at this interval, and
 * right after the machine wakes up.
 */
const REFRESH_MS = 60_000;
/** Agents also disconnect and reconnect without an Event, so their open requests are polled. */
const REQUEST_POLL_MS = 3000;
const SESSIONS_PER_PAGE = 200;
const REQUESTS_PER_PAGE = 200;
const MAX_SETTLED = 20;
/** The page limit for both sessions and open requests, which are loaded newest first. */
const MAX_PAGES = 25;
const ADDRESS_ERRORS = ['proxied-without-token', 'origin-not-allowed'];

/** The revision of the last applied change, which is where the stream resumes. */
export let appliedRevision = 0;
/** How far the monitor's clock is ahead of the browser's. */
let clockOffsetMs = 0;
let loadedAt = 0;
let polledAt = 0;
/** Buffers the updates that arrive during each load, since they may be newer than its response. */
const updatesDuringLoads = new Set<Changes[]>();

/** Advances {@link now}, and reloads everything when a refresh is due. Called once a second. */
export function tick(): void {
  if (document.hidden || !connection.value.live) return;
  now.value = Date.now() + clockOffsetMs;
  if (Date.now() - loadedAt > REFRESH_MS) loadAll().catch(() => undefined);
  else if (Date.now() - polledAt >= REQUEST_POLL_MS) pollRequests().catch(() => undefined);
}

/** Reloads the requests if one of the latest has lost or regained its agent. */
async function pollRequests(): Promise<void> {
  polledAt = Date.now();
  if (!openRequests.value.some(({ respondVia }) => respondVia === 'control')) return;
  const latest = await fetchRequests({});
  const reasons = new Map(openRequests.value.map((each) => [each.event, each.disabledReason]));
  if (latest.some((each) => each.disabledReason !== reasons.get(each.event))) await loadRequests();
}

/** Loads the agents, sessions and requests. */
export async function loadAll(): Promise<void> {
  loadedAt = Date.now();
  polledAt = loadedAt;
  const updates: Changes[] = [];
  updatesDuringLoads.add(updates);
  const loading = Promise.all([api.call('GET /api/agents'), fetchSessionsAndRequests()]);
  const [agentList, list] = await loading.finally(() => updatesDuringLoads.delete(updates));

  agents.value = new Map(agentList.agents.map((each) => [each.agent, each]));
  lostCalls.value = agentList.lost;
  listError.value = undefined;
  needsPairing.value = false;
  setSessions(list, []);
  hasLoaded.value = true;

  for (const update of updates) {
    if (update.revision > list.revision) await applyUpdate(update);
  }
  checkVersion().catch(() => undefined);
}

/**
 * Sessions have to load before requests. The stream resumes from the session list's revision, so in
 * the opposite order, a request made between the two loads would be missed.
 */
async function fetchSessionsAndRequests(): Promise<SessionList> {
  const list = await fetchSessions(MAX_PAGES);
  await loadRequests();
  return list;
}

async function fetchSessions(pages: number, before?: string): Promise<SessionList> {
  const loading = api.call('GET /api/sessions', {
    current: true,
    limit: SESSIONS_PER_PAGE,
    before,
  });
  const page = await loading.catch((error: unknown) => {
    listError.value = asErrorResponse(error);
    if (isRefusal(listError.value)) signOut();
    throw error;
  });
  if (pages === 1 || page.next === undefined) return page;
  const older = await fetchSessions(pages - 1, page.next);
  // Keep the first page's revision, so the stream replays any changes made while paging.
  return { ...page, sessions: [...page.sessions, ...older.sessions], next: older.next };
}

/** Once its address is removed, a phone is refused as a stranger (403) or as misdirected (421). */
function isRefusal(error: ApiError | undefined): boolean {
  if (error?.status === 403) return !isPaired() || ADDRESS_ERRORS.includes(error.code);
  return error?.status === 401 || error?.status === 421;
}

function signOut(): void {
  needsPairing.value = true;
  sessions.value = new Map();
  openRequests.value = [];
}

/** Applies an update, and reloads the requests if they may be affected. Never rejects. */
export async function applyUpdate(update: Changes): Promise<void> {
  for (const updates of updatesDuringLoads) updates.push(update);
  // Check for open requests both before and after the update.
  const affectsRequests = update.sessions.some(
    ({ sessionId, openRequests }) =>
      openRequests > 0 || sessions.value.get(sessionId)?.openRequests,
  );
  setSessions(update, [...sessions.value.values()], new Set(update.deleted));
  deletions.value += update.deleted.length;
  // A request must never be missed, so a failure forces a full reload on the next tick.
  if (affectsRequests || update.deleted.length > 0) {
    await loadRequests().catch(() => {
      loadedAt = 0;
    });
  }
}

function setSessions(
  list: Changes | SessionList,
  existing: readonly Session[],
  deleted = new Set<number>(),
): void {
  clockOffsetMs = list.now - Date.now();
  now.value = list.now;
  appliedRevision = list.revision;
  const all = [...existing, ...list.sessions].filter(({ sessionId }) => !deleted.has(sessionId));
  registerSenders(list.sessions.map(({ sender }) => sender));
  sessions.value = new Map(all.map((session) => [session.sessionId, session]));
}

/** Loads are numbered because their responses can arrive out of order. */
const requestLoads = { started: 0, applied: 0 };

async function loadRequests(): Promise<void> {
  requestLoads.started += 1;
  const loadId = requestLoads.started;
  const [open, unconfirmed, recentlySettled] = await Promise.all([
    fetchRequests({ limit: REQUESTS_PER_PAGE }, MAX_PAGES),
    fetchRequests({ state: 'sent' }),
    fetchRequests({ state: 'settled', limit: MAX_SETTLED }),
  ]);
  if (loadId < requestLoads.applied) return;

  requestLoads.applied = loadId;
  registerSenders(recentlySettled.map(({ approver }) => approver));
  settledRequests.value = recentlySettled;
  sentRequests.value = unconfirmed;
  openRequests.value = open.reverse();
}

async function fetchRequests(
  input: Input<'GET /api/requests'>,
  pages = 1,
): Promise<SessionRequest[]> {
  const { requests, next } = await api.call('GET /api/requests', input);
  const isLast = pages === 1 || next === undefined;
  const older = isLast ? [] : await fetchRequests({ ...input, before: next }, pages - 1);
  // The agent and name are missing while the history is rebuilding the session.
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
