// Hooks are fast, but agents call none for Esc, "No" or a crash. The reconciler looks at each live
// session twice a second, and stores what differs from its Events. It keeps no list of changes, so
// a restart loses nothing. The rules are in `reconcile.ts` of `@aepkit/adapter-kit`.
import { hostname } from 'node:os';
import { basename } from 'node:path';

import {
  findRequestEnd,
  type HookAdapter,
  type HookRecord,
  type PlaceOptions,
  promptEvent,
  type Signal,
} from '@aepkit/adapter-kit';
import type { Agent } from '@aepkit/agents';
import { createObserver } from '@aepkit/agents/observe';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { HookState } from '@aepkit/api';
import { type AepEvent, timeMs, type WireEvent } from '@aepkit/envelope';
import type { Log, State, StateStore } from '@aepkit/plugin';
import { backgroundTimers, BoundedMap, coalesced, delay, ownString } from '@aepkit/utils';

import { reopenIfAnswerIsLost } from '../approvals/held-requests.js';
import type { ReadCall } from '../hooks/read-payload.js';
import { FROM_TRANSCRIPTS } from '../transcripts/import-file.js';
import { type AgentSources, isStart, LiveSession } from './live-session.js';
import { SAVED_SESSIONS, type SavedSession, type SavedSessions } from './saved-sessions.js';
import type { GaugeListener, LiveSessionInfo, LiveSessions } from './services.js';
import { type SessionName, toSessionKey } from './session-name.js';
import {
  storeBranch,
  storeMissedCalls,
  storeResume,
  storeUnreported,
  type TranscriptDeps,
} from './store-steps.js';

/** Poll interval for each session, in milliseconds. */
const POLL_INTERVAL_MS = 500;
/** Maximum number of sessions that are followed. The one with the oldest hook call gives way. */
const MAX_SESSIONS = 256;
const MAX_PATH_LENGTH = 4096;
/** A hook call that is younger than this, in milliseconds, is about the present. */
const FRESH_CALL_MS = 2000;

/** Dependencies of a {@link Reconciler}. */
export interface ReconcilerDeps extends TranscriptDeps {
  readonly agents: readonly Agent[];
  /** The adapters that take hook calls, by name of the agent. */
  readonly adapters: ReadonlyMap<string, HookAdapter>;
  readonly state: StateStore;
  readonly log: Log;
}

/** Makes the stored state of live sessions follow their agents. It does nothing before `load`. */
export class Reconciler implements LiveSessions {
  readonly #deps: ReconcilerDeps;
  readonly #sources = new Map<string, AgentSources>();
  readonly #sessions = new BoundedMap<LiveSession>(MAX_SESSIONS);
  /** By agent: the session with the latest turn. */
  readonly #latest = new Map<string, LiveSession>();
  readonly #polls = new Map<LiveSession, Promise<void>>();
  readonly #gaugeListeners: GaugeListener[] = [];
  readonly #closing = new AbortController();
  readonly #save = coalesced(() => this.#writeSessions());
  #state: State<SavedSessions> | undefined;
  /** The sessions in the file, as JSON. */
  #savedText = '[]';

  constructor(deps: ReconcilerDeps) {
    this.#deps = deps;
  }

  /** Takes over the sessions of the previous collector. Call it before the first hook call. */
  async load(): Promise<void> {
    for (const agent of this.#deps.agents) {
      const name = agent.adapter.agent;
      const format = await TRANSCRIPT_FORMATS.get(name)?.();
      const followed = format?.lacksIds === true ? undefined : format;
      this.#sources.set(name, { observer: createObserver(agent), format: followed });
    }
    this.#state = await this.#deps.state.open(SAVED_SESSIONS);
    this.#state.onForget((name) => this.#forget(name));
    const { host, savedAt, sessions } = this.#state.value ?? { sessions: [] };
    if (host !== hostname()) return;
    this.#savedText = JSON.stringify(sessions);
    for (const saved of sessions) this.#follow(saved, savedAt);
  }

  /** Polls the sessions until `close`. Never rejects. */
  async watch(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      // A long transcript must not delay the other sessions, so nothing waits for a round.
      void this.pollAll();
      await delay(backgroundTimers, POLL_INTERVAL_MS, signal);
    }
  }

  /** Polls each session once, unless a poll of it is still in flight. Never rejects. */
  async pollAll(): Promise<void> {
    const sessions = [...this.#sessions.values()].filter((live) => !this.#polls.has(live));
    if (sessions.length === 0) return;
    // Hook calls that wait on disk are older than what is seen now.
    const flushed = this.#deps.flushSpools();
    const polls = sessions.map((live) => {
      const poll = flushed.then(() => this.#poll(live)).finally(() => this.#polls.delete(live));
      this.#polls.set(live, poll);
      return poll;
    });
    await Promise.all(polls);
    if (!this.#closing.signal.aborted) await this.#save();
  }

  /** Notes the commands of a hook call that is about to be stored, for readers of its Events. */
  noteCommands(record: HookRecord): void {
    const digests = this.#sessions.get(toSessionKey(record))?.commandDigests;
    for (const { tool: { call, command } = {} } of record.events) {
      if (call !== undefined && command !== undefined) digests?.set(call, command);
    }
  }

  /** Follows the session of a hook call that was stored. */
  hookCalled(record: HookRecord): void {
    const { agent, session, ceiling, ceilings, events } = record;
    const live =
      this.#sessions.touch(toSessionKey(record)) ??
      this.#follow({ agent, session, levels: { ceiling, ceilings }, isAgentProcess: false });
    if (live === undefined) return;

    live.hookCalled(record);
    if (events.some(({ type }) => type === 'run.started')) this.#latest.set(agent, live);
    const start = events.find(({ type }) => type === 'session.started');
    if (ownString(start?.data, 'trigger') === 'clear') this.#replaceCleared(live);
  }

  /** Notes the paths of a hook call that was stored. */
  setPaths(record: HookRecord, paths: Pick<ReadCall, 'transcript' | 'folder'>): void {
    const saved = this.#sessions.get(toSessionKey(record))?.saved;
    if (saved === undefined) return;
    // A call of the agent can move it, as into a worktree. A subagent has paths of its own.
    const isOwn = isStart(record) || (endsOwnCall(record) && namesSession(paths, record));
    for (const name of ['transcript', 'folder'] as const) {
      const path = paths[name];
      if (isPath(path) && (isOwn || saved[name] === undefined)) saved[name] = path;
    }
  }

  /** Returns whether a hook call should say which process has made it. That has a cost. */
  needsProcess(record: HookRecord): boolean {
    return (
      isStart(record) || this.#sessions.get(toSessionKey(record))?.saved.isAgentProcess !== true
    );
  }

  /** Returns what the sources of a session add to a hook call that is about to be stored. */
  consultSources(record: HookRecord): PlaceOptions {
    const live = this.#sessions.get(toSessionKey(record));
    if (live === undefined || live.hasEnded) return {};
    const has = (wanted: string): boolean => record.events.some(({ type }) => type === wanted);
    const endsRun = ['run.finished', 'run.failed', 'run.cancelled'].some(has);
    // The commands of now say nothing about a call that has waited in a spool.
    const isFresh = Date.now() - record.time < FRESH_CALL_MS;
    const isNewProcess = record.process !== undefined && record.process !== live.saved.process;
    return {
      isRestarted: has('session.started') && isNewProcess && live.observe().state === 'gone',
      isObserved: endsRun && live.observe().state !== 'unknown',
      readsQueue: has('run.started') && live.readsQueue(),
      commands: has('run.cancelled') && isFresh ? live.observe(true).commands : undefined,
    };
  }

  /** Looks at the agent now. Returns false only if it certainly takes no answer to a request. */
  mayStillWait({ agent, session = '', time, data }: AepEvent): boolean {
    const live = this.#sessions.get(toSessionKey({ agent, session }));
    if (live === undefined) return true;
    const isHeldBack = data === undefined || data.expires_at !== undefined;
    return findRequestEnd(live.observe(), { askedAt: timeMs(time), isHeldBack }) === undefined;
  }

  /** Looks at the agent now. Returns true only if its terminal certainly shows a dialog. */
  showsDialog({ agent, session = '' }: AepEvent): boolean {
    return this.#sessions.get(toSessionKey({ agent, session }))?.observe().state === 'waiting';
  }

  /** Looks at the agent now. Returns true if it has gone, or no longer has its usual status. */
  mayBeExiting({ agent, session = '' }: AepEvent): boolean {
    const live = this.#sessions.get(toSessionKey({ agent, session }));
    if (live === undefined) return false;
    const { state } = live.observe();
    return state === 'gone' || (state === 'unknown' && live.signals.has('status'));
  }

  find(name: SessionName): LiveSessionInfo | undefined {
    const live = this.#sessions.get(toSessionKey(name));
    if (live === undefined || live.hasEnded) return undefined;
    const { process, levels } = live.saved;
    const lowerPrompt = (prompt: string): string | undefined => {
      const payload = { session_id: name.session, hook_event_name: 'Prompt' };
      const events = [promptEvent(prompt)];
      const record = this.#deps.adapters.get(name.agent)?.read(payload, { ...levels, events });
      return ownString(record?.events[0]?.data, 'prompt');
    };
    const allowsNumbers = levels.ceiling !== 'none';
    return {
      process,
      allowsNumbers,
      lowerPrompt,
      observe: () => live.observe(),
      findCommandDigest: (callId) => live.commandDigests.get(callId),
    };
  }

  list(): readonly SessionName[] {
    return [...this.#sessions.values()]
      .filter(({ hasEnded }) => !hasEnded)
      .map(({ saved: { agent, session } }) => ({ agent, session }));
  }

  onGauges(listener: GaugeListener): void {
    this.#gaugeListeners.push(listener);
  }

  /** Returns which signals of an agent have worked in its latest session. */
  describeSignals(name: string): HookState['signals'] {
    const agent = this.#deps.agents.find(({ adapter }) => adapter.agent === name);
    const declared = agent?.coverage.signals ?? {};
    // Commands are looked at only during a request, and need no more than the process.
    const others = (['status', 'transcript'] as const).filter((signal) => signal in declared);
    const signals: readonly Signal[] = ['process', ...others];
    const working = this.#latest.get(name)?.signals;
    return signals.map((signal) => ({ signal, works: working?.has(signal) ?? null }));
  }

  /** Settles when nothing is read or stored any more. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#polls.values());
    await this.#save();
  }

  #follow(saved: SavedSession, readUntil = 0): LiveSession | undefined {
    const sources = this.#sources.get(saved.agent);
    if (sources === undefined) return undefined;
    const live = new LiveSession(saved, sources, readUntil);
    this.#sessions.set(toSessionKey(saved), live);
    return live;
  }

  /** Stops following a deleted session until its next hook call. */
  #forget(name: SessionName): void {
    this.#sessions.get(toSessionKey(name))?.end();
    this.#sessions.delete(toSessionKey(name));
    this.#savedText = '';
  }

  /**
   * An agent can start a session in place of another one without ending that. If its process has
   * several, as a shared server does, nothing says which one it was.
   */
  #replaceCleared(successor: LiveSession): void {
    const { process } = successor.saved;
    if (process === undefined) return;
    const [only, ...more] = [...this.#sessions.values()].filter(
      (live) => live !== successor && !live.hasEnded && live.saved.process === process,
    );
    if (only !== undefined && more.length === 0 && !this.#isWorking(only)) only.replace();
  }

  #isWorking({ saved: { agent, session } }: LiveSession): boolean {
    return this.#deps.adapters.get(agent)?.runStartedAt(session) !== undefined;
  }

  async #poll(live: LiveSession): Promise<void> {
    if (this.#closing.signal.aborted) return;
    // The transcript comes first: it may say how the turn of an agent that is gone has ended.
    const errors: unknown[] = [];
    await this.#readTranscript(live).catch((error: unknown) => errors.push(error));
    this.#reportGauges(live);
    await this.#readBranch(live).catch((error: unknown) => errors.push(error));
    await this.#deps.hookIngest
      .add(live.saved, (adapter) => this.#reconcile(live, adapter), FROM_TRANSCRIPTS)
      .then((stored) => {
        if (stored.some(({ event }) => event.type.endsWith('session.ended'))) live.end();
      })
      .catch((error: unknown) => errors.push(error));

    const [err] = errors;
    if (errors.length > 0 && !live.isFailing) {
      this.#deps.log.warn({ err, agent: live.saved.agent }, 'cannot follow a session');
    }
    live.isFailing = errors.length > 0;
    if (live.isOver) this.#sessions.delete(toSessionKey(live.saved));
  }

  async #readTranscript(live: LiveSession): Promise<void> {
    const { saved, transcript } = live;
    if (transcript === undefined) return;
    if ((await live.resumeIfRewound()) && (await this.#isStored(live))) {
      await storeResume(this.#deps, saved);
    }
    const isWorking = this.#isWorking(live);
    if (isWorking || live.expectsLines) await transcript.open(saved.session, saved.transcript);

    const showsDialog = (): boolean => live.observe().state === 'waiting';
    for await (const { steps, missedCalls } of transcript.readOn(isWorking, showsDialog)) {
      await storeMissedCalls(this.#deps, saved, missedCalls);
      await storeUnreported(this.#deps, saved, steps);
      if (this.#closing.signal.aborted) return;
    }
    if (transcript.isUnderstood) live.signals.add('transcript');
    else live.signals.delete('transcript');
  }

  #reportGauges({ saved, transcript }: LiveSession): void {
    const gauges = transcript?.takeGauges();
    if (gauges === undefined || saved.levels.ceiling === 'none') return;
    for (const listener of this.#gaugeListeners) listener(saved, gauges);
  }

  async #readBranch({ saved, branch, hasEnded }: LiveSession): Promise<void> {
    const changed = hasEnded ? undefined : await branch.findChange(saved.folder);
    if (changed !== undefined) await storeBranch(this.#deps, saved, changed);
  }

  /**
   * Runs between the hook calls of the session, so that none comes between the poll and its Events.
   */
  async #reconcile(live: LiveSession, adapter: HookAdapter): Promise<readonly WireEvent[]> {
    if (live.hasEnded) return [];
    const { session, levels } = live.saved;
    const { name, ...observation } = live.observe(adapter.requests(session).length > 0);
    const newName = name === live.name ? undefined : name;
    const isGone = observation.state === 'gone';

    // These two Events would bring back a session that a person has deleted.
    if ((isGone || newName !== undefined) && !(await this.#isStored(live))) {
      live.end();
      return [];
    }
    live.name = name;
    const events = adapter.reconcile(session, { ...observation, name: newName }, levels);
    if (isGone && events.length === 0) live.end();
    if (events.length > 0) return events;
    return reopenIfAnswerIsLost(this.#deps.history, adapter, { ...observation, session });
  }

  async #isStored({ saved: { agent, session } }: LiveSession): Promise<boolean> {
    const summaries = await this.#deps.history.sessions({ session });
    return summaries.some((summary) => summary.agent === agent);
  }

  /** Saves the sessions if they have changed, and at the end for the time. Never rejects. */
  async #writeSessions(): Promise<void> {
    const sessions = [...this.#sessions.values()]
      .filter((live) => !live.hasEnded && live.hasSource)
      .map(({ saved }) => saved);
    const text = JSON.stringify(sessions);
    const isLast = this.#closing.signal.aborted && sessions.length > 0;
    if (text === this.#savedText && !isLast) return;
    this.#savedText = text;
    const saved = { host: hostname(), savedAt: Date.now(), sessions };
    await this.#state?.save(saved).catch((error: unknown) => {
      this.#deps.log.warn(
        { err: error },
        'cannot save the live sessions: after a restart, they are followed from their next hook call',
      );
    });
  }
}

function isPath(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_PATH_LENGTH;
}

/** Without data, nothing says whether a subagent has made the call. */
function endsOwnCall({ events }: HookRecord): boolean {
  return events.some(
    ({ type, data }) => type === 'tool.completed' && data !== undefined && !('subagent' in data),
  );
}

function namesSession({ transcript }: Pick<ReadCall, 'transcript'>, { session }: HookRecord) {
  return isPath(transcript) && basename(transcript).includes(session);
}
