// Hooks are fast, but agents call none for Esc, "No" or a crash. The reconciler looks at each live
// session twice a second, and stores what differs from its Events. It keeps no list of changes, so
// a restart loses nothing. The rules are in `reconcile.ts` of `@aepkit/adapter-kit`.
import { hostname } from 'node:os';
import { basename } from 'node:path';

import { plainType } from '@aepkit/activity';
import type {
  HookAdapter,
  HookRecord,
  Observation,
  PlaceOptions,
  Signal,
} from '@aepkit/adapter-kit';
import type { Agent } from '@aepkit/agents';
import { createObserver } from '@aepkit/agents/observe';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { HookState } from '@aepkit/api';
import { expandPath, isInFolder } from '@aepkit/config/folders';
import type { WireEvent } from '@aepkit/envelope';
import type { Log, State, StateStore } from '@aepkit/plugin';
import { backgroundTimers, coalesced, delay, ownString, within } from '@aepkit/utils';

import { FROM_HOOKS } from '../ingest/hook-principal.js';
import type { ReadCall } from '../ingest/read-payload.js';
import type { SessionName } from '../shared/session-name.js';
import type { LiveSession } from './live-session.js';
import { SAVED_SESSIONS, type SavedSession, type SavedSessions } from './saved-sessions.js';
import type { Sessions } from './sessions.js';
import {
  storeBranch,
  storeMissedCalls,
  storeResume,
  storeUnreported,
  type TranscriptDeps,
} from './store-steps.js';
import { type AgentSources, isStart, Tracker } from './tracker.js';

/** Poll interval for each session, in milliseconds. */
const POLL_INTERVAL_MS = 500;
const MAX_PATH_LENGTH = 4096;
/** A hook call that is younger than this, in milliseconds, is about the present. */
const FRESH_CALL_MS = 2000;
/** How long a hook call may wait for the transcript. The launcher gives up after a second. */
const CATCH_UP_MS = 500;

/** Dependencies of a {@link Reconciler}. */
export interface ReconcilerDeps extends TranscriptDeps {
  readonly sessions: Sessions;
  /** Returns Events that correct the open requests, after a poll that found nothing else. */
  readonly checkRequests: (
    adapter: HookAdapter,
    observation: Observation & { readonly session: string },
  ) => Promise<readonly WireEvent[]>;
  readonly agents: readonly Agent[];
  /** The adapters that take hook calls, by name of the agent. */
  readonly adapters: ReadonlyMap<string, HookAdapter>;
  readonly state: StateStore;
  readonly log: Log;
}

/** Makes the stored state of live sessions follow their agents. It does nothing before `load`. */
export class Reconciler {
  readonly #deps: ReconcilerDeps;
  readonly #sources = new Map<string, AgentSources>();
  /** By agent: the signals that have worked in the session with its latest turn. */
  readonly #signals = new Map<string, ReadonlySet<Signal>>();
  readonly #closing = new AbortController();
  readonly #save = coalesced(() => this.#writeSessions());
  #state: State<SavedSessions> | undefined;
  /** The sessions in the file, as JSON. */
  #savedText = '[]';

  constructor(deps: ReconcilerDeps) {
    this.#deps = deps;
  }

  /** Opens the sessions that the previous collector saved. Call it before the first hook call. */
  async load(): Promise<void> {
    for (const agent of this.#deps.agents) {
      const name = agent.adapter.agent;
      const format = await TRANSCRIPT_FORMATS.get(name)?.();
      const followed = format?.lacksIds === true ? undefined : format;
      const findAdapter = (): HookAdapter | undefined => this.#deps.adapters.get(name);
      this.#sources.set(name, { observer: createObserver(agent), format: followed, findAdapter });
    }
    this.#state = await this.#deps.state.open(SAVED_SESSIONS);
    this.#state.onForget((name) => {
      this.#deps.sessions.forget(name);
      this.#savedText = '';
    });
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
    let flushed: Promise<void> | undefined;
    const polls = this.#deps.sessions.all().flatMap((session) => {
      const { tracker } = session;
      if (tracker === undefined || tracker.polling !== undefined) return [];
      // Hook calls that wait on disk are older than what is seen now.
      flushed ??= this.#deps.flushSpools();
      return [this.#startPoll(session, tracker, flushed)];
    });
    if (polls.length === 0) return;
    await Promise.all(polls);
    if (!this.#closing.signal.aborted) await this.#save();
  }

  /** Resolves when a session has had a poll that began after this call. Never rejects. */
  async catchUp(session: LiveSession): Promise<void> {
    const { tracker } = session;
    if (tracker === undefined) return;
    await tracker.polling;
    await (tracker.polling ?? this.#startPoll(session, tracker, Promise.resolve()));
  }

  /**
   * Catches up before a turn ends with a tool call still open. If no hook has reported its failure
   * or denial, the transcript has that by now, and it no longer counts once the turn is over.
   */
  async beforeCall(record: HookRecord): Promise<void> {
    const session = this.#deps.sessions.get(record);
    if (session === undefined || !endsRun(record) || !isFresh(record)) return;
    if (this.#deps.adapters.get(record.agent)?.hasOpenCall(record.session) !== true) return;
    await within(backgroundTimers, CATCH_UP_MS, this.catchUp(session));
  }

  /** Follows the session of a hook call that was stored. */
  hookCalled(record: HookRecord): void {
    const { agent, session, ceiling, ceilings, events } = record;
    const { tracker: known, plugin } = this.#deps.sessions.open(record, { isOwn: true });
    const tracker =
      known ??
      this.#follow({ agent, session, levels: { ceiling, ceilings }, isAgentProcess: false });
    if (tracker === undefined) return;

    tracker.hookCalled(record);
    if (tracker.hasEnded) plugin.release();
    if (events.some(({ type }) => type === 'run.started')) {
      this.#signals.set(agent, tracker.signals);
    }
    const start = events.find(({ type }) => type === 'session.started');
    // A short session can end, and its worktree be deleted, before the first poll.
    if (start !== undefined) void this.#deps.sessions.reportCheckout({ agent, session });
    // A call that has waited on disk, or that Node has sent, has no folder but this one.
    const cwd = ownString(start?.data, 'cwd') ?? '';
    const folder = isInFolder(cwd, '~') ? expandPath(cwd) : cwd;
    if (folder !== '') this.setPaths(record, { folder });
    if (ownString(start?.data, 'trigger') === 'clear') this.#replaceCleared(tracker);
  }

  /** Follows an ended session that is open again in a process, which hasn't reported that. */
  async reopen({ agent, session }: SessionName, process: string): Promise<void> {
    if (this.#deps.sessions.find({ agent, session }) !== undefined) return;
    // Only a hook call says what may be stored.
    const levels = { ceiling: 'none', ceilings: {} } as const;
    const saved = { agent, session, levels, process, isAgentProcess: true, isReopened: true };
    if (this.#follow(saved) !== undefined) await storeResume(this.#deps, saved);
  }

  /** Notes the paths of a hook call that was stored. */
  setPaths(record: HookRecord, paths: Pick<ReadCall, 'transcript' | 'folder'>): void {
    const saved = this.#deps.sessions.get(record)?.tracker?.saved;
    if (saved === undefined) return;
    // A call of the agent can move it, as into a worktree. A subagent has paths of its own.
    const isOwn = isStart(record) || (endsOwnCall(record) && namesSession(paths, record));
    for (const name of ['transcript', 'folder'] as const) {
      const path = paths[name];
      if (isPath(path) && (isOwn || saved[name] === undefined)) saved[name] = path;
    }
    if (saved.startFolder === undefined || opensSession(record)) saved.startFolder = saved.folder;
  }

  /** Returns whether a hook call should say which process has made it. That has a cost. */
  needsProcess(record: HookRecord): boolean {
    return (
      isStart(record) || this.#deps.sessions.get(record)?.tracker?.saved.isAgentProcess !== true
    );
  }

  /** Returns what the sources of a session add to a hook call that is about to be stored. */
  consultSources(record: HookRecord): PlaceOptions {
    const tracker = this.#deps.sessions.get(record)?.tracker;
    if (tracker === undefined || tracker.hasEnded) return {};
    const has = (wanted: string): boolean => record.events.some(({ type }) => type === wanted);
    // The commands of now say nothing about a call that has waited in a spool.
    const wantsCommands = has('run.cancelled') && isFresh(record);
    let observation: Observation | undefined;
    const observe = (): Observation => {
      observation ??= tracker.observe(wantsCommands);
      return observation;
    };
    const isNewProcess = record.process !== undefined && record.process !== tracker.process;
    return {
      isRestarted: has('session.started') && isNewProcess && observe().state === 'gone',
      isObserved: endsRun(record) && observe().state !== 'unknown',
      readsQueue: has('run.started') && tracker.readsQueue(observe),
      commands: wantsCommands ? observe().commands : undefined,
    };
  }

  /** Returns which signals of an agent have worked in its latest session. */
  describeSignals(name: string): HookState['signals'] {
    const agent = this.#deps.agents.find(({ adapter }) => adapter.agent === name);
    const declared = agent?.coverage.signals ?? {};
    // Commands are looked at only during a request, and need no more than the process.
    const others = (['status', 'transcript'] as const).filter((signal) => signal in declared);
    const signals: readonly Signal[] = ['process', ...others];
    const working = this.#signals.get(name);
    return signals.map((signal) => ({ signal, works: working?.has(signal) ?? null }));
  }

  /** Settles when nothing is read or stored any more. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#trackers().flatMap(({ polling }) => polling ?? []));
    await this.#save();
  }

  #trackers(): readonly Tracker[] {
    return this.#deps.sessions.all().flatMap(({ tracker }) => tracker ?? []);
  }

  #follow(saved: SavedSession, readUntil = 0): Tracker | undefined {
    const sources = this.#sources.get(saved.agent);
    if (sources === undefined) return undefined;
    const session = this.#deps.sessions.open(saved, { isOwn: true });
    session.tracker = new Tracker(saved, sources, readUntil);
    return session.tracker;
  }

  /**
   * An agent can start a session in place of another one without ending that. If its process has
   * several, as a shared server does, nothing says which one it was.
   */
  #replaceCleared(successor: Tracker): void {
    const { process } = successor.saved;
    if (process === undefined) return;
    const [only, ...more] = this.#trackers().filter(
      (tracker) => tracker !== successor && !tracker.hasEnded && tracker.saved.process === process,
    );
    if (only !== undefined && more.length === 0 && !this.#isWorking(only)) only.replace();
  }

  #isWorking({ saved: { agent, session } }: Tracker): boolean {
    return this.#deps.adapters.get(agent)?.runStartedAt(session) !== undefined;
  }

  #startPoll(session: LiveSession, tracker: Tracker, ready: Promise<void>): Promise<void> {
    tracker.polling = ready
      .then(() => this.#poll(session, tracker))
      .finally(() => {
        tracker.polling = undefined;
      });
    return tracker.polling;
  }

  async #poll(session: LiveSession, tracker: Tracker): Promise<void> {
    if (this.#closing.signal.aborted) return;
    // The transcript comes first: it may say how the turn of an agent that is gone has ended.
    const errors: unknown[] = [];
    await this.#readTranscript(tracker).catch((error: unknown) => errors.push(error));
    this.#reportGauges(tracker);
    await this.#readCheckout(tracker).catch((error: unknown) => errors.push(error));
    await session
      .store((adapter) => this.#reconcile(tracker, adapter), FROM_HOOKS)
      .then((stored) => {
        if (stored.some(({ event }) => plainType(event.type) === 'session.ended')) tracker.end();
      })
      .catch((error: unknown) => errors.push(error));

    const [err] = errors;
    if (errors.length > 0 && !tracker.isFailing) {
      this.#deps.log.warn({ err, agent: tracker.saved.agent }, 'cannot follow a session');
    }
    tracker.isFailing = errors.length > 0;
    if (tracker.isOver && session.tracker === tracker) session.tracker = undefined;
  }

  async #readTranscript(tracker: Tracker): Promise<void> {
    const { saved, transcript } = tracker;
    if (transcript === undefined || saved.isReopened === true) return;
    if ((await tracker.resumeIfRewound()) && (await this.#isStored(tracker))) {
      await storeResume(this.#deps, saved);
    }
    const isWorking = this.#isWorking(tracker);
    if (isWorking || tracker.expectsLines) await transcript.open(saved.session, saved.transcript);

    const showsDialog = (): boolean => tracker.observe().state === 'waiting';
    for await (const { steps, missedCalls } of transcript.readOn(isWorking, showsDialog)) {
      await storeMissedCalls(this.#deps, saved, missedCalls);
      await storeUnreported(this.#deps, saved, steps);
      if (this.#closing.signal.aborted) return;
    }
    if (transcript.isUnderstood) tracker.signals.add('transcript');
    else tracker.signals.delete('transcript');
  }

  #reportGauges({ saved, transcript, allowsNumbers }: Tracker): void {
    const gauges = transcript?.takeGauges();
    if (gauges !== undefined && allowsNumbers) this.#deps.sessions.reportGauges(saved, gauges);
  }

  async #readCheckout({ saved, checkout, hasEnded }: Tracker): Promise<void> {
    if (hasEnded) return;
    const { hasMoved, branch } = await checkout.findChange(saved.folder);
    if (hasMoved === true) await this.#deps.sessions.reportCheckout(saved);
    if (branch !== undefined) await storeBranch(this.#deps, saved, branch);
  }

  /**
   * Runs between the hook calls of the session, so that none comes between the poll and its Events.
   */
  async #reconcile(tracker: Tracker, adapter: HookAdapter): Promise<readonly WireEvent[]> {
    if (tracker.hasEnded) return [];
    const { session, levels } = tracker.saved;
    const { name, ...observation } = tracker.observe(adapter.requests(session).length > 0);
    const newName = name === tracker.name ? undefined : name;
    const isGone = observation.state === 'gone';

    // These two Events would bring back a session that a person has deleted.
    if ((isGone || newName !== undefined) && !(await this.#isStored(tracker))) {
      tracker.end();
      return [];
    }
    tracker.name = name;
    const events = adapter.reconcile(session, { ...observation, name: newName }, levels);
    if (isGone && events.length === 0) tracker.end();
    if (events.length > 0) return events;
    return this.#deps.checkRequests(adapter, { ...observation, session });
  }

  async #isStored({ saved: { agent, session } }: Tracker): Promise<boolean> {
    const summaries = await this.#deps.history.sessions({ session });
    return summaries.some((summary) => summary.agent === agent);
  }

  /** Saves the sessions if they have changed, and at the end for the time. Never rejects. */
  async #writeSessions(): Promise<void> {
    const sessions = this.#trackers()
      .filter((tracker) => !tracker.hasEnded && tracker.hasSource)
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

function isFresh({ time }: HookRecord): boolean {
  return Date.now() - time < FRESH_CALL_MS;
}

function endsRun({ events }: HookRecord): boolean {
  return events.some(({ type }) => ['run.finished', 'run.failed', 'run.cancelled'].includes(type));
}

function isPath(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_PATH_LENGTH;
}

/** A compaction is reported as a start, too, from wherever the agent has gone by then. */
function opensSession({ events }: HookRecord): boolean {
  return events.some(({ type, data }) => type === 'session.started' && data?.trigger !== 'compact');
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
