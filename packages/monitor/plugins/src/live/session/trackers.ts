import { hostname } from 'node:os';
import { basename } from 'node:path';

import type {
  HookAdapter,
  HookRecord,
  Observation,
  PlaceOptions,
  Signal,
} from '@aepkit/adapters/kit';
import type { Agent } from '@aepkit/agents';
import { expandPath, isInFolder } from '@aepkit/agents/folders';
import { createObserver } from '@aepkit/agents/observe';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { HookState } from '@aepkit/model/api';
import type { Logger, State, StateStore } from '@aepkit/plugin';
import { coalesced, ownString } from '@aepkit/utils';

import type { ReadCall } from '../ingest/read-payload.js';
import type { SessionName } from '../shared/session-name.js';
import { SAVED_SESSIONS, type SavedSession, type SavedSessions } from './saved-sessions.js';
import type { Sessions } from './sessions.js';
import { storeResume, type TranscriptDeps } from './store-steps.js';
import { type AgentSources, endsRun, hasEvent, isStart, Tracker } from './tracker.js';

const MAX_PATH_LENGTH = 4096;
/** An older hook call no longer reflects the agent's current state. */
const FRESH_CALL_MS = 2000;

export interface TrackersDeps extends TranscriptDeps {
  readonly sessions: Sessions;
  readonly agents: readonly Agent[];
  /** The adapters that handle hook calls, by agent name. */
  readonly adapters: ReadonlyMap<string, HookAdapter>;
  readonly state: StateStore;
  readonly logger: Logger;
}

/** Gives each live session a tracker, updates it from hook calls, and saves it for a restart. */
export class Trackers {
  /** Saves the sessions if they've changed. Never rejects. */
  readonly save = coalesced(() => this.#writeSessions());
  readonly #deps: TrackersDeps;
  readonly #sources: ReadonlyMap<string, AgentSources>;
  /** By agent: the signals that worked in the session that most recently started a turn. */
  readonly #signals = new Map<string, ReadonlySet<Signal>>();
  readonly #state: State<SavedSessions>;
  /** The sessions as they were last saved, in JSON. */
  #savedText = '[]';
  #isClosed = false;

  /** Starts with the sessions that the previous monitor saved. */
  static async open(deps: TrackersDeps): Promise<Trackers> {
    const sources = new Map<string, AgentSources>();
    for (const agent of deps.agents) {
      const name = agent.adapter.agent;
      const format = await TRANSCRIPT_FORMATS.get(name)?.();
      const findAdapter = (): HookAdapter | undefined => deps.adapters.get(name);
      sources.set(name, { observer: createObserver(agent), format, findAdapter });
    }
    return new Trackers(deps, sources, await deps.state.open(SAVED_SESSIONS));
  }

  private constructor(
    deps: TrackersDeps,
    sources: ReadonlyMap<string, AgentSources>,
    state: State<SavedSessions>,
  ) {
    this.#deps = deps;
    this.#sources = sources;
    this.#state = state;
    state.onForget((name) => {
      deps.sessions.forget(name);
      this.#savedText = '';
    });
    const { host, savedAt, sessions } = state.value ?? { sessions: [] };
    if (host !== hostname()) return;
    this.#savedText = JSON.stringify(sessions);
    for (const saved of sessions) this.#follow(saved, savedAt);
  }

  all(): readonly Tracker[] {
    return this.#deps.sessions.all().flatMap(({ tracker }) => tracker ?? []);
  }

  isWorking({ saved: { agent, session } }: Tracker): boolean {
    return this.#deps.adapters.get(agent)?.runStartedAt(session) !== undefined;
  }

  /** Starts or updates a session's tracker once a hook call has been stored. */
  hookCalled(record: HookRecord): void {
    const { agent, session, ceiling, ceilings, events } = record;
    const { tracker: existingTracker, plugin } = this.#deps.sessions.open(record, { isOwn: true });
    const tracker =
      existingTracker ??
      this.#follow({ agent, session, levels: { ceiling, ceilings }, isAgentProcess: false });
    if (tracker === undefined) return;

    const adapter = this.#deps.adapters.get(agent);
    tracker.hookCalled(record, { isLive: adapter?.isLive(session) === true });
    tracker.addCommandDigests(adapter?.commandDigests(record));
    if (tracker.hasEnded) plugin.release();
    if (hasEvent(record, 'run.started')) this.#signals.set(agent, tracker.signals);
    const start = events.find(({ type }) => type === 'session.started');
    // A short session can end, and its worktree be deleted, before the first poll.
    if (start !== undefined) void this.#deps.sessions.reportCheckout({ agent, session });
    // This is the only folder in a call that was spooled, or sent by the Node hook command.
    const cwd = ownString(start?.data, 'cwd') ?? '';
    const folder = isInFolder(cwd, '~') ? expandPath(cwd) : cwd;
    if (folder !== '') this.setPaths(record, { folder });
    if (ownString(start?.data, 'trigger') === 'clear') this.#replaceCleared(tracker);
  }

  /** Tracks an ended session that a process has reopened without reporting it. */
  async reopen({ agent, session }: SessionName, process: string): Promise<void> {
    if (this.#deps.sessions.find({ agent, session }) !== undefined) return;
    // Store no content until a hook call tells us the capture level.
    const levels = { ceiling: 'none', ceilings: {} } as const;
    const saved = { agent, session, levels, process, isAgentProcess: true, isReopened: true };
    if (this.#follow(saved) !== undefined) await storeResume(this.#deps, saved);
  }

  setPaths(record: HookRecord, paths: Pick<ReadCall, 'transcript' | 'folder'>): void {
    const saved = this.#deps.sessions.get(record)?.tracker?.saved;
    if (saved === undefined) return;
    // The agent's own calls can move the session, such as into a worktree. A subagent's can't.
    const isOwn = isStart(record) || (endsOwnCall(record) && namesSession(paths, record));
    for (const name of ['transcript', 'folder'] as const) {
      const path = paths[name];
      if (isPath(path) && (isOwn || saved[name] === undefined)) saved[name] = path;
    }
    if (saved.startFolder === undefined || opensSession(record)) saved.startFolder = saved.folder;
  }

  /** Returns whether it's worth the cost of looking up the process behind a hook call. */
  needsProcess(record: HookRecord): boolean {
    const { isAgentProcess, otherProcesses = [] } =
      this.#deps.sessions.get(record)?.tracker?.saved ?? {};
    return isStartOrEnd(record) || isAgentProcess !== true || otherProcesses.length > 0;
  }

  /** Returns what the session's other signals add to a hook call that's about to be stored. */
  consultSources(record: HookRecord): PlaceOptions {
    const tracker = this.#deps.sessions.get(record)?.tracker;
    if (tracker === undefined || tracker.hasEnded) return {};
    // The commands that are running now say nothing about a spooled call.
    const wantsCommands = hasEvent(record, 'run.cancelled') && isFresh(record);
    let observation: Observation | undefined;
    const observe = (): Observation => {
      observation ??= tracker.observe({ isAsking: wantsCommands });
      return observation;
    };
    const isNewProcess = record.process !== undefined && record.process !== tracker.process;
    // A quick answer can arrive before any poll has read the transcript, and another hook may still
    // continue the turn. If there turns out to be no transcript, a poll confirms the end anyway.
    const awaitsPoll = hasEvent(record, 'run.finished') && this.#isObservedByTranscript(record);
    return {
      ...(isStartOrEnd(record) && tracker.findOthers(record)),
      isRestarted:
        hasEvent(record, 'session.started') && isNewProcess && observe().state === 'gone',
      isObserved: awaitsPoll || (endsRun(record) && observe().state !== 'unknown'),
      readsQueue: hasEvent(record, 'run.started') && tracker.readsQueue(observe),
      commands: wantsCommands ? observe().commands : undefined,
    };
  }

  /** Returns which of an agent's signals worked in its latest session. */
  describeSignals(name: string): HookState['signals'] {
    const agent = this.#deps.agents.find(({ adapter }) => adapter.agent === name);
    const declared = agent?.coverage.signals ?? {};
    // `commands` is left out: it's only used during a request, and works whenever `process` does.
    const others = (['status', 'transcript'] as const).filter((signal) => signal in declared);
    const signals: readonly Signal[] = ['process', ...others];
    const workingSignals = this.#signals.get(name);
    return signals.map((signal) => ({ signal, works: workingSignals?.has(signal) ?? null }));
  }

  /** Saves the sessions even if they haven't changed, to update `savedAt`. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.save();
  }

  /** Returns whether an agent's state comes from its transcript, for lack of a status file. */
  #isObservedByTranscript({ agent: name }: SessionName): boolean {
    const agent = this.#deps.agents.find(({ adapter }) => adapter.agent === name);
    return agent?.observe !== undefined && agent.coverage.signals?.status === undefined;
  }

  #follow(saved: SavedSession, readUntil = 0): Tracker | undefined {
    const sources = this.#sources.get(saved.agent);
    if (sources === undefined) return undefined;
    const session = this.#deps.sessions.open(saved, { isOwn: true });
    session.tracker = new Tracker(saved, sources, readUntil);
    return session.tracker;
  }

  /**
   * An agent can replace a session without ending it. If the process runs several sessions, as a
   * shared server does, there's no telling which one was replaced.
   */
  #replaceCleared(successor: Tracker): void {
    const { process } = successor.saved;
    if (process === undefined) return;
    const [only, ...more] = this.all().filter(
      (tracker) => tracker !== successor && !tracker.hasEnded && tracker.saved.process === process,
    );
    if (only !== undefined && more.length === 0 && !this.isWorking(only)) only.replace();
  }

  async #writeSessions(): Promise<void> {
    const sessions = this.all()
      .filter((tracker) => !tracker.hasEnded && tracker.hasSource)
      .map(({ saved }) => saved);
    const text = JSON.stringify(sessions);
    const isLast = this.#isClosed && sessions.length > 0;
    if (text === this.#savedText && !isLast) return;
    this.#savedText = text;
    const saved = { host: hostname(), savedAt: Date.now(), sessions };
    await this.#state.save(saved).catch((err: unknown) => {
      this.#deps.logger.warn({ err }, 'cannot save the live sessions for the next start');
    });
  }
}

export function isFresh({ time }: HookRecord): boolean {
  return Date.now() - time < FRESH_CALL_MS;
}

function isStartOrEnd(record: HookRecord): boolean {
  return isStart(record) || hasEvent(record, 'session.ended');
}

function isPath(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_PATH_LENGTH;
}

/** A compaction or a prompt can count as a start, from wherever the agent has gone by then. */
function opensSession({ events }: HookRecord): boolean {
  return events.some(
    ({ type, data, isImplied }) =>
      type === 'session.started' && data?.trigger !== 'compact' && isImplied !== true,
  );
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
