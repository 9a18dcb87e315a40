// Sessions and questions as signals that stay up to date. One tab reads the collector's stream of changes, and forwards it to the other tabs.
import { computed, signal } from '@preact/signals';

import { ApiError, get, type Question, type Session, type Sessions } from './api.js';
import { hasKey } from './browser-key.js';
import { visible } from './format.js';
import type { KnownAgent } from './schemas/index.js';
import { settings } from './settings.js';
import { changes } from './stream.js';

/** Whether the page is up to date. */
export interface Connection {
  readonly live: boolean;
  /** Start of this state, in milliseconds since 1970. */
  readonly since: number;
  /** When the page tries again, by the clock of this machine. */
  readonly retryAt?: number;
}

/** Sessions by key. */
export const sessions = signal<ReadonlyMap<number, Session>>(new Map());
/** Questions that wait for an answer, oldest first. */
export const questions = signal<readonly Question[]>([]);
/** Questions that were settled, latest first. */
export const settled = signal<readonly Question[]>([]);
/** State of the stream of changes. */
export const connection = signal<Connection>({ live: false, since: Date.now() });
/** Agents that aepkit knows, by their ids. */
export const agents = signal<ReadonlyMap<string, KnownAgent>>(new Map());
/** Whether the sessions were loaded once. */
export const loaded = signal(false);
/** Time of the collector, in milliseconds since 1970. */
export const now = signal(Date.now());
/** {@link now} in whole minutes. Parts that show no seconds read this, so that an idle page draws little. */
export const minute = computed(() => now.value - (now.value % 60_000));
/** Revision of the latest change of each session, by its key. A view reloads its session when this number changes. */
export const changed = signal<ReadonlyMap<number, number>>(new Map());
/** The collector has sessions that are older than those in {@link sessions}. */
export const hasOlder = signal(false);
/** Error response to the last request for sessions, for example while the collector upgrades its history. */
export const listError = signal<ApiError | undefined>(undefined);
/** The collector shows nothing to a browser without a key. */
export const needsKey = computed(() => listError.value?.status === 401);
/** The collector serves another version of this page. */
export const isOutdated = signal(false);

/** Sessions, pinned ones first, then the one that began last: a change of state never moves them. */
export const ordered = computed(() => [...sessions.value.values()].sort((a, b) => Number(b.pinned) - Number(a.pinned) || b.startedAt - a.startedAt || b.key - a.key));

/** Returns the name of an agent for people. */
export function agentName(agent: string): string {
  return agents.value.get(agent)?.title ?? visible(agent);
}

const MIN_RETRY_MS = 500;
const MAX_RETRY_MS = 10_000;
/** A hidden page closes the stream after this time, unless notifications are on. */
const HIDDEN_MS = 60_000;
/** Sessions also change without an Event: they become quiet. So the page loads them this often, and right after the machine slept. */
const REFRESH_MS = 60_000;
const PAGE_SESSIONS = 200;

/** Sent by the tab that reads the stream to the others. Browsers allow six connections to one address, and each tab needs some. */
type Message = { readonly update: Sessions } | { readonly connection: Connection } | { readonly reload: true };

/** Time of the collector minus the time of this machine. */
let clockOffsetMs = 0;
/** Number of the latest change that the page has applied. */
let revision = 0;
let loadedAt = 0;
let pages = 1;

function syncClock(time: number): void {
  clockOffsetMs = time - Date.now();
  now.value = time;
}

/** Keeps the signals of this module up to date while the page is open. */
export function follow(): void {
  setInterval(() => {
    if (document.hidden) return;
    now.value = Date.now() + clockOffsetMs;
    if (connection.value.live && Date.now() - loadedAt > REFRESH_MS) void load().catch(() => undefined);
  }, 1000);
  // Tabs with and without a key see different content.
  const name = `aepkit ${hasKey() ? 'key' : 'open'}`;
  const channel = new BroadcastChannel(name);
  let awake: AbortController | undefined;
  channel.onmessage = ({ data }: MessageEvent<Message>) => {
    if (awake === undefined) return;
    if ('update' in data) void applyUpdate(data.update);
    else if ('connection' in data) connection.value = data.connection;
    else void load().catch(() => undefined);
  };
  const wake = (): void => {
    if (awake !== undefined) return;
    const { signal: stop } = (awake = new AbortController());
    const first = load();
    first.then(() => (connection.value = { live: true, since: Date.now() }), () => undefined);
    const run = (): Promise<void> => readStream(stop, first, (message) => channel.postMessage(message));
    // Only pages that are local or encrypted have locks.
    if ('locks' in navigator) navigator.locks.request(name, { signal: stop }, run).catch(() => undefined);
    else void run();
  };
  let timer: ReturnType<typeof setTimeout> | undefined;
  const onVisibilityChange = (): void => {
    clearTimeout(timer);
    if (!document.hidden) wake();
    else if (!settings.value.notify) {
      timer = setTimeout(() => {
        awake?.abort();
        awake = undefined;
      }, HIDDEN_MS);
    }
  };
  document.addEventListener('visibilitychange', onVisibilityChange);
  wake();
  onVisibilityChange();
}

/** Reads the stream and passes it on, until `stop`. After a break it loads everything again, so the page shows the latest state. */
async function readStream(stop: AbortSignal, first: Promise<void>, send: (message: Message) => void): Promise<void> {
  const setConnection = (state: Connection): void => {
    connection.value = state;
    send({ connection: state });
  };
  const isStopped = (): boolean => stop.aborted;
  for (let failures = 0; !isStopped(); failures += 1) {
    try {
      await (failures === 0 ? first : load());
      if (failures > 0) send({ reload: true });
      for await (const update of changes(revision, stop)) {
        if (!connection.value.live || failures > 0) setConnection({ live: true, since: Date.now() });
        failures = 0;
        if (update === undefined) continue;
        send({ update });
        await applyUpdate(update);
      }
    } catch {
      // Whatever went wrong, the next attempt shows the latest state.
    }
    if (isStopped()) return;
    const pause = Math.min(MAX_RETRY_MS, MIN_RETRY_MS * 2 ** failures);
    setConnection({ live: false, since: connection.value.live ? Date.now() : connection.value.since, retryAt: Date.now() + pause });
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** Updates that arrived while a list was loading. The list can be older. */
const missed = new Set<Sessions[]>();

/** Adds older sessions to {@link sessions}. */
export function loadOlder(): void {
  pages += 1;
  load().catch(() => undefined);
}

async function loadSessions(): Promise<Sessions> {
  const path = `sessions?limit=${PAGE_SESSIONS}`;
  const first = await get<Sessions>(path).catch((error: unknown) => {
    listError.value = error instanceof ApiError ? error : undefined;
    throw error;
  });
  const all = [...first.sessions];
  let last = first;
  for (let page = 1; page < pages && last.next !== undefined; page += 1) {
    last = await get<Sessions>(`${path}&before=${encodeURIComponent(last.next)}`);
    all.push(...last.sessions);
  }
  listError.value = undefined;
  hasOlder.value = last.next !== undefined;
  return { ...first, sessions: all };
}

async function load(): Promise<void> {
  loadedAt = Date.now();
  const updates: Sessions[] = [];
  missed.add(updates);
  const [known, page] = await Promise.all([get<{ agents: KnownAgent[] }>('agents'), loadSessions(), loadQuestions()]).finally(() => missed.delete(updates));
  agents.value = new Map(known.agents.map((each) => [each.agent, each]));
  syncClock(page.now);
  sessions.value = new Map(page.sessions.map((session) => [session.key, session]));
  revision = page.revision;
  // Views that show one session load it again.
  changed.value = new Map(page.sessions.map(({ key }) => [key, page.revision]));
  loaded.value = true;
  for (const update of updates) if (update.revision > page.revision) await applyUpdate(update);
  void checkVersion().catch(() => undefined);
}

async function applyUpdate(update: Sessions): Promise<void> {
  for (const updates of missed) updates.push(update);
  syncClock(update.now);
  revision = update.revision;
  const deleted = new Set(update.deleted);
  const before = sessions.value;
  const asked = ({ key, openRequests }: Session): boolean => openRequests > 0 || (before.get(key)?.openRequests ?? 0) > 0;
  sessions.value = new Map([...sessions.value, ...update.sessions.map((session) => [session.key, session] as const)].filter(([key]) => !deleted.has(key)));
  changed.value = new Map([...changed.value, ...[...update.sessions.map(({ key }) => key), ...deleted].map((key) => [key, update.revision] as const)]);
  // Nobody may miss a question. If they cannot be loaded, the page loads everything within a second.
  if (deleted.size > 0 || update.sessions.some(asked)) await loadQuestions().catch(() => (loadedAt = 0));
}

let questionLoads = 0;
let shownLoad = 0;

async function loadQuestions(): Promise<void> {
  const load = ++questionLoads;
  const [waiting, past] = await Promise.all([get<{ requests: Question[] }>('requests'), get<{ requests: Question[] }>('requests?state=settled&limit=20')]);
  // An older answer can arrive after a newer one.
  if (load < shownLoad) return;
  shownLoad = load;
  settled.value = past.requests;
  questions.value = waiting.requests;
}

let version: string | null | undefined;

async function checkVersion(): Promise<void> {
  const { headers } = await fetch('/assets/main.mjs', { method: 'HEAD', cache: 'no-store' });
  version ??= headers.get('etag');
  isOutdated.value = headers.get('etag') !== version;
}
