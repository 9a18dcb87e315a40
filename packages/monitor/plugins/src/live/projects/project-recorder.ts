// Looks up each local session's project on disk and stores it as an Event, so that it outlives the
// folder and reaches central monitors. It follows the history's change feed, which covers hooks,
// spools, imports and existing sessions alike.
import { isAbsolute } from 'node:path';

import { OWNER } from '@aepkit/access';
import { deriveIdempotencyKey, type HookAdapter, projectEvent } from '@aepkit/adapters/kit';
import { expandPath, isInFolder, isSamePath, toStoredPath } from '@aepkit/agents/folders';
import { findProject, type FoundProject } from '@aepkit/agents/installation/repository';
import { type AepEvent, type Capture, sourceUri } from '@aepkit/envelope';
import type { History, SessionSummary } from '@aepkit/history';
import { type Checkout, guessProject, type SessionActivity } from '@aepkit/model/activity';
import type { Logger } from '@aepkit/plugin';
import { ceilingOf, resolveCeilings } from '@aepkit/taxonomy/internal';
import { backgroundTimers, BoundedMap, coalesced, delay, ownString, within } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import type { HookIngest } from '../ingest/ingest.js';
import type { CheckoutReport } from '../session/sessions.js';
import type { SessionName } from '../shared/session-name.js';
import { KnownProjects, type LostFolder } from './known-projects.js';

const POLL_INTERVAL_MS = 1000;
/** For an older session, the disk is only a hint, because its folder may have been reused. */
const RECORD_WITHIN_MS = 300_000;
/** A network drive can hang. */
const DISK_TIMEOUT_MS = 10_000;
const MAX_SESSIONS = 100_000;

export interface ProjectRecorderDeps {
  readonly history: Pick<History, 'changes' | 'events' | 'revision' | 'sessions'>;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  /** The host in the `source` of this machine's sessions. */
  readonly host: string;
  /** Creates an adapter with this capture level, regardless of the current settings. */
  readonly createAdapter: (agent: string, ceiling: Capture) => HookAdapter | undefined;
  readonly logger: Logger;
}

interface LocalSession extends SessionSummary {
  readonly activity: SessionActivity;
  /** The capture level of its hook calls, if it's running. */
  readonly level?: Capture;
}

type ProjectData = Checkout & { readonly recorded?: true };

/** A session whose folder is gone, and the repository that now encloses that path. */
interface LostSession extends LostFolder {
  readonly name: SessionName;
  readonly enclosing: Checkout | undefined;
  /** `KnownProjects.size` at the last attempt. */
  triedWith?: number;
}

export class ProjectRecorder {
  /** Resolves once every session stored so far has its project. Never rejects. */
  readonly catchUp: () => Promise<void> = coalesced(() => this.#run(() => this.#readChanges()));
  readonly #deps: ProjectRecorderDeps;
  readonly #closing = new AbortController();
  readonly #knownProjects = new KnownProjects();
  /** By session id: the folder and remote that were last looked up on disk. */
  readonly #examined = new BoundedMap<string>(MAX_SESSIONS);
  readonly #lostSessions = new Map<number, LostSession>();
  #revision = 0;

  constructor(deps: ProjectRecorderDeps) {
    this.#deps = deps;
  }

  /** Follows the history until `close`. Never rejects. */
  async watch(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await this.catchUp();
      await delay(backgroundTimers, POLL_INTERVAL_MS, signal);
    }
  }

  /**
   * Records a running session's project and current worktree, ahead of any backlog. Never rejects.
   */
  recordLive(live: CheckoutReport): Promise<void> {
    return this.#run(async () => {
      const stored = await this.#findSession(live);
      if (stored === undefined) return;
      const { activity } = stored;
      const level = ceilingOf(resolveCeilings(live.levels ?? {}), 'session.started');
      const current = level === 'redacted' || level === 'full' ? live.folder : undefined;
      // Hooks that are connected in mid-session never report a start.
      const first = findFirstFolder(activity) ?? current;
      if (first !== undefined && !activity.isProjectRecorded && isNew(activity)) {
        await this.#examine({ ...stored, level }, first, findProject);
      }
      if (current === undefined) return;

      const session = await this.#findSession(live);
      if (session?.activity.isProjectRecorded !== true) return;
      const { project, worktree } = await findProject(current);
      await this.#store({ ...session, level }, { project, worktree, recorded: true });
    });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.catchUp();
  }

  async #run(task: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing;
    if (signal.aborted) return;
    await task().catch((err: unknown) => {
      if (!signal.aborted) this.#deps.logger.warn({ err }, 'cannot store the project of a session');
    });
  }

  async #readChanges(): Promise<void> {
    const { history } = this.#deps;
    const { signal } = this.#closing;
    // Most sessions share their folder with others.
    const cache = new Map<string, Promise<FoundProject | undefined>>();
    const lookUp = (folder: string): Promise<FoundProject | undefined> => {
      const result = cache.get(folder) ?? this.#withTimeout(findProject(folder));
      cache.set(folder, result);
      return result;
    };

    const slices = new Slices();
    const end = history.revision();
    while (this.#revision < end && !signal.aborted) {
      const { sessions, deleted, revision } = await history.changes(this.#revision);
      for (const sessionId of deleted) this.#lostSessions.delete(sessionId);
      for (const session of sessions.filter((summary) => this.#isLocal(summary))) {
        await slices.next();
        await this.#run(() => this.#readChange(session, lookUp));
      }
      if (revision === this.#revision) break;
      this.#revision = revision;
    }
    await this.#inferLost();
  }

  async #readChange(session: LocalSession, lookUp: FindProject): Promise<void> {
    const { activity } = session;
    const { project, worktree, remote } = activity;
    const folder = findFirstFolder(activity);
    if (folder === undefined || project === null || worktree === null) return;
    // Once a worktree's repository is known, ignore whatever is later created at the same path.
    const guesses = [worktree, guessProject(worktree).project, nameAfterRemote(worktree, remote)];
    const isSettled = !guesses.includes(project);
    if (isLocalPath(project)) {
      this.#knownProjects.add({ project, worktree: isSettled ? worktree : project });
    }
    const fingerprint = `${folder} ${remote}`;
    const key = String(session.sessionId);
    if (activity.isProjectRecorded || isSettled || this.#examined.get(key) === fingerprint) return;
    this.#examined.set(key, fingerprint);
    await this.#examine(session, folder, lookUp);
  }

  async #examine(session: LocalSession, folder: string, lookUp: FindProject): Promise<void> {
    const { activity, sessionId } = session;
    const checkout = await lookUp(folder);
    if (checkout === undefined) return;
    const { project, worktree } = checkout;
    if (checkout.exists) {
      const isRecorded = checkout.gitDir !== undefined && isNew(activity);
      await this.#store(session, { project, worktree, ...(isRecorded ? { recorded: true } : {}) });
    } else if (this.#lostSessions.size < MAX_SESSIONS) {
      const name = { agent: session.agent, session: session.session };
      const enclosing = await findEnclosingCheckout({ folder, remote: activity.remote }, lookUp);
      this.#lostSessions.set(sessionId, { name, folder, remote: activity.remote, enclosing });
    }
  }

  /** Retries as projects appear, since an import may reach a repository after its worktrees. */
  async #inferLost(): Promise<void> {
    const slices = new Slices();
    for (const [sessionId, lost] of this.#lostSessions) {
      if (this.#closing.signal.aborted) return;
      if (lost.triedWith === this.#knownProjects.size) continue;
      await slices.next();
      const inferred = await this.#withTimeout(this.#knownProjects.infer(lost));
      const projectData = inferred ?? (lost.triedWith === undefined ? lost.enclosing : undefined);
      lost.triedWith = this.#knownProjects.size;
      if (inferred !== undefined) this.#lostSessions.delete(sessionId);
      const session = projectData && (await this.#findSession(lost.name));
      if (projectData && session) await this.#store(session, projectData);
    }
  }

  async #store(session: LocalSession, projectData: ProjectData): Promise<void> {
    const { hookIngest, createAdapter } = this.#deps;
    const project = toStoredPath(projectData.project);
    const worktree = toStoredPath(projectData.worktree);
    const data = { ...projectData, project, worktree };
    if (!isChange(session.activity, data)) return;

    const payload = { session_id: session.session, hook_event_name: 'Project' };
    const options = {
      events: [projectEvent(session.agent, data)],
      // Backdated, so that it doesn't count as activity.
      time: session.activity.lastAt,
      idempotencyKey: deriveIdempotencyKey(`project ${session.source} ${session.offset}`),
    };
    const level = await this.#findLevel(session);
    const event = level && createAdapter(session.agent, level)?.handle(payload, options)[0]?.event;
    // Redaction may have changed the paths, or a concurrent call may have stored them first.
    const isStillNew = async (): Promise<boolean> => {
      const latest = await this.#findSession(session);
      return latest !== undefined && isChange(latest.activity, readProjectData(event));
    };
    if (event === undefined || !(await isStillNew())) return;
    await hookIngest.add(session, async (adapter) =>
      (await isStillNew()) ? adapter.append(session.session, [event]) : [],
    );
  }

  /**
   * Returns the capture level that the session's folder was stored at. The project needs the same
   * level, or an uplink would forward a path that it otherwise withholds.
   */
  async #findLevel({ source, session, level }: LocalSession): Promise<Capture | undefined> {
    const starts = this.#deps.history.events({ source, session, types: ['session.started'] });
    for await (const { event } of starts) {
      if (event.data?.cwd !== undefined) return event.capture;
    }
    return level;
  }

  async #findSession({ agent, session }: SessionName): Promise<LocalSession | undefined> {
    const summaries = await this.#deps.history.sessions({ session });
    return summaries.filter((each) => this.#isLocal(each)).find((each) => each.agent === agent);
  }

  /** Paths from other machines or senders must never be looked up on this disk. */
  #isLocal(summary: SessionSummary): summary is LocalSession {
    const { sender, source, agent, session, activity } = summary;
    if (sender !== OWNER || activity === undefined) return false;
    return source === sourceUri({ host: this.#deps.host, agent, session });
  }

  #withTimeout<T>(read: Promise<T>): Promise<T | undefined> {
    return within(backgroundTimers, DISK_TIMEOUT_MS, read, this.#closing.signal);
  }
}

type FindProject = (folder: string) => Promise<FoundProject | undefined>;

function isNew({ startedAt }: SessionActivity): boolean {
  return Date.now() - startedAt < RECORD_WITHIN_MS;
}

function isLocalPath(path: string): boolean {
  return isAbsolute(path) || isInFolder(path, '~');
}

/** An agent that poses as its hook can move any session, but can't change where it began. */
function findFirstFolder({ earlierFolders, folder }: SessionActivity): string | undefined {
  const first = earlierFolders?.[0] ?? folder;
  return first !== null && isLocalPath(first) ? expandPath(first) : undefined;
}

/** Returns the repository above a missing folder, or else guesses one from its path or remote. */
async function findEnclosingCheckout(
  { folder, remote }: LostFolder,
  lookUp: FindProject,
): Promise<Checkout | undefined> {
  const guess = guessProject(folder);
  const checkout = await lookUp(guess.project);
  const isWorktree = guess.worktree !== guess.project;
  if (checkout?.gitDir !== undefined) {
    return { project: checkout.project, worktree: isWorktree ? guess.worktree : checkout.worktree };
  }
  if (isWorktree || remote === null) return undefined;
  // A folder that exists may be another repository of the same name.
  const project = nameAfterRemote(guess.worktree, remote);
  return (await lookUp(project))?.exists === false ? { ...guess, project } : undefined;
}

/** With the remote `acme/shop`, both `~/code/fix` and `~/code/shop/src` give `~/code/shop`. */
function nameAfterRemote(folder: string, remote: string | null): string {
  const name = /\/(\w[\w.-]*)$/.exec(remote ?? '')?.[1];
  if (name === undefined) return folder;
  const parts = folder.split(/([\\/])/);
  return [...parts.slice(0, parts.lastIndexOf(name)), name].join('');
}

/** Returns whether storing a finding would change the session's project or worktree. */
function isChange(
  activity: SessionActivity,
  { project, worktree, recorded }: ProjectData,
): boolean {
  const isSame = (stored: string | null, path: string): boolean =>
    stored !== null && isSamePath(expandPath(stored), expandPath(path));
  const hasProject = isSame(activity.project, project);
  const hasWorktree = isSame(activity.worktree, worktree);
  if (activity.isProjectRecorded) return recorded === true && hasProject && !hasWorktree;
  return recorded === true || !hasProject || !hasWorktree;
}

function readProjectData(event: AepEvent | undefined): ProjectData {
  const project = ownString(event?.data, 'project') ?? '';
  const worktree = ownString(event?.data, 'worktree') ?? '';
  return { project, worktree, ...(event?.data?.recorded === true ? { recorded: true } : {}) };
}
