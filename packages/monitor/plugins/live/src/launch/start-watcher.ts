// Detects when the user starts an agent at the machine, or chooses "Always allow".
import { lstat } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { RemoteStart } from '@aepkit/adapter-kit';
import { isPlainId } from '@aepkit/agents';
import { parseProcess, readArguments } from '@aepkit/agents/process';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import type { Log } from '@aepkit/plugin';
import { findRule } from '@aepkit/preview';
import { backgroundTimers, BoundedMap, ownString, within } from '@aepkit/utils';

import type { LiveSession, PartDefinition } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import { tryLoadAgent } from '../shared/agents.js';
import type { SessionName } from '../shared/session-name.js';
import { findForegroundDevice } from '../terminal/agent-terminal.js';
import { listPrivateTerminals } from '../terminal/private-terminal.js';
import { checkFolder } from './folders.js';
import type { LocalStarts } from './local-starts.js';
import { readProjectSettings, type Setting } from './project-settings.js';

const MAX_PROCESSES = 1000;
const MAX_REQUESTS = 20;
/** An Event older than this has been waiting in a spool. */
const FRESH_MS = 5000;
/** A network drive can hang. */
const DISK_TIMEOUT_MS = 20_000;

interface WatcherDeps {
  readonly data: string;
  readonly starts: LocalStarts;
  readonly log: Log;
}

/** A permission request, and the rule files as they were before it was answered. */
interface OpenRequest {
  readonly event: AepEvent;
  readonly before: Promise<readonly Setting[]>;
}

export class StartWatcher implements PartDefinition {
  readonly #deps: WatcherDeps;
  /** Processes that have had a session. */
  readonly #knownProcesses = new BoundedMap<true>(MAX_PROCESSES);

  constructor(deps: WatcherDeps) {
    this.#deps = deps;
  }

  create(session: LiveSession): SessionPart {
    /** By the id of the call's `tool.requested`. */
    const requests = new BoundedMap<OpenRequest>(MAX_REQUESTS);
    let startedIn: string | undefined;
    return {
      recover: () => {
        startedIn = session.tracker?.process;
        if (startedIn !== undefined) this.#knownProcesses.set(startedIn, true);
      },
      onEvent: (event) => {
        const { type, cause = '', data } = event;
        // No process is known for other senders, or for an agent inside another agent's sandbox.
        const process = session.tracker?.process;
        if (process === undefined || session.tracker?.isReopened === true) return;
        if (type === 'session.started' && process !== startedIn) {
          startedIn = process;
          const origin = {
            process,
            args: readArguments(process),
            isKnown: this.#knownProcesses.has(process),
          };
          this.#knownProcesses.set(process, true);
          this.#enqueue(() => this.#recordStart(session.name, event, origin));
        }
        if (type === 'attention.requested' && data?.kind === 'permission') {
          requests.set(cause, { event, before: this.#readRules(session) });
        }
        // A call that has run was allowed.
        const request = ['tool.completed', 'tool.failed'].includes(type) && requests.get(cause);
        if (request) this.#enqueue(() => this.#approveRules(session, request));
      },
    };
  }

  #enqueue(record: () => Promise<void>): void {
    const { starts, log } = this.#deps;
    starts
      .enqueue(() => within(backgroundTimers, DISK_TIMEOUT_MS, record()))
      .catch((err: unknown) => log.warn({ err }, "cannot record a project's agent settings"));
  }

  async #recordStart(
    name: SessionName,
    event: AepEvent,
    { process, args, isKnown }: { process: string; args: readonly string[]; isKnown: boolean },
  ): Promise<void> {
    const { data, starts } = this.#deps;
    const remote = await loadRemote(name);
    const location = remote && (await checkFolder(data, ownString(event.data, 'cwd') ?? null));
    if (remote === undefined || location === undefined || !isPlainId(name.session)) return;
    const { folder, worktree } = location;
    const settings = await readProjectSettings(remote, location);
    const isUntouched = await isUntouchedSince(timeMs(event.time), settings);
    if (await this.#mayBeRemote(name, folder)) return;

    const flag = remote.limitingFlags.exec(args.join(' '))?.[0];
    const { pid } = parseProcess(process);
    const hasTerminal = await findForegroundDevice(pid).then(Boolean, () => false);
    if (flag !== undefined) {
      // The flag may have bypassed the project's settings, so don't approve them. A script's flags
      // also say nothing about how the user runs the agent.
      return starts.recordStart({ ...name, flag }, hasTerminal ? worktree : undefined);
    }
    // `/clear` isn't a real start, but a background service rereads settings for each session.
    if (isUntouched && !(isKnown && hasTerminal)) {
      await starts.recordSettings(name.agent, folder, settings);
    }
    await starts.recordStart({ ...name, flag: '' }, worktree);
  }

  async #mayBeRemote({ agent, session }: SessionName, folder: string): Promise<boolean> {
    return (await listPrivateTerminals(this.#deps.data))
      .filter((each) => each.isRemote && each.agent === agent)
      .some((each) =>
        each.session === undefined ? each.folder === folder : each.session === session,
      );
  }

  /** Approves the rules that appeared after a decision, if its dialog could have offered them. */
  async #approveRules(session: LiveSession, { event, before }: OpenRequest): Promise<void> {
    const savedRules = (await loadRemote(session.name))?.savedRules;
    const subject = ownString(event.data, 'prompt')?.replace(/^.*\n?/, '') ?? '';
    const isOffered = (rule: string): boolean =>
      findRule(event.data)?.patterns.includes(rule) === true ||
      savedRules?.isOffered(rule, event.subject ?? '', subject) === true;

    for (const file of await this.#readRules(session)) {
      const previousRules = (await before).find(({ path }) => path === file.path)?.rules;
      const added = file.rules?.filter(
        (rule) => previousRules?.includes(rule) === false && isOffered(rule),
      );
      if (added?.length) await this.#deps.starts.approveRules(file, added);
    }
  }

  /** Never rejects. */
  async #readRules({ name, tracker }: LiveSession): Promise<Setting[]> {
    const savedRules = (await loadRemote(name))?.savedRules;
    const location =
      savedRules && (await checkFolder(this.#deps.data, tracker?.saved.startFolder ?? null));
    if (savedRules === undefined || location === undefined) return [];
    return await readProjectSettings({ projectSettings: [savedRules.file], savedRules }, location);
  }
}

async function loadRemote({ agent }: SessionName): Promise<RemoteStart | undefined> {
  return (await tryLoadAgent(agent))?.startup?.remote;
}

/** A ctime can't be backdated, but a file keeps its ctime when its folder is swapped in. */
async function isUntouchedSince(time: number, settings: readonly Setting[]): Promise<boolean> {
  const present = settings.filter(({ digest }) => digest !== '');
  const folders = Date.now() - time > FRESH_MS ? present.map(({ path }) => dirname(path)) : [];
  const stats = await Promise.all(folders.map((folder) => lstat(folder)));
  return (
    present.every(({ latest }) => latest.time <= time) &&
    stats.every(({ ctimeMs }) => ctimeMs <= time)
  );
}
