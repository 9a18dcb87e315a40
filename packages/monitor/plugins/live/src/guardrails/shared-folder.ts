// Holds a Git command that could discard or commit another live session's work.
//
// It applies the rules behind "Possible conflict" to hook calls, so it needs no stored text. Git's
// index, objects and ignore patterns are never read, since an agent could craft them to crash us.
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';

import {
  coversFile,
  type FileState,
  findCommandLine,
  findGitActions,
  findTitle,
  type GitAction,
  listOpenFiles,
  stateAfterEdit,
  stateAfterGit,
} from '@aepkit/activity';
import { expandPath } from '@aepkit/config/folders';
import type { JsonValue } from '@aepkit/envelope';
import type { SessionSummary } from '@aepkit/history';
import { findProject, followExisting } from '@aepkit/installation/repository';
import { backgroundTimers, BoundedMap, within } from '@aepkit/utils';

import type { FileWork } from '../ingest/file-work.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import { findOwnSummary } from '../shared/summaries.js';
import { type GuardrailsContext, toPauseRequest } from './guardrails.js';

const MAX_FILES = 1000;
const MAX_LISTED_FILES = 12;
/** A hung disk must not hang the agent. Hooks wait slightly longer than these timeouts. */
const CHECK_TIMEOUT_MS = 15_000;
const SETTLE_TIMEOUT_MS = 2000;
const THREATS = ['discard', 'stash', 'stage', 'commit'] as const;

/** A session's latest edit of a file. */
interface Edit {
  readonly path: string;
  state: FileState;
  /** The file's real path and enclosing worktree, resolved lazily. */
  location?: { readonly file: string; readonly worktree: string };
}

/** A changed file that a command covers. */
interface OpenFile {
  readonly name: string;
  readonly owner: SharedFolderGuard;
  readonly edit: Edit;
}

/** The files that a command puts at risk. */
interface Threat {
  readonly effect: (typeof THREATS)[number];
  readonly files: readonly OpenFile[];
}

/** Remembers the files that one session has changed, and checks its Git commands. */
export class SharedFolderGuard implements SessionPart {
  readonly #session: LiveSession;
  readonly #context: GuardrailsContext;
  readonly #listGuards: () => readonly SharedFolderGuard[];
  /** By absolute path. */
  readonly #edits = new BoundedMap<Edit>(MAX_FILES);
  /** Maps edits to the run that was allowed to stage them, so its commit doesn't ask again. */
  readonly #staged = new WeakMap<Edit, string>();

  constructor(
    session: LiveSession,
    context: GuardrailsContext,
    listGuards: () => readonly SharedFolderGuard[],
  ) {
    this.#session = session;
    this.#context = context;
    this.#listGuards = listGuards;
  }

  async onFileWork({ edits, command }: FileWork, folder: string | undefined): Promise<void> {
    if (folder === undefined || !isAbsolute(folder)) return;
    // Track edits even while the guardrail is off, so that enabling it protects work in progress.
    for (const edit of edits) {
      const path = resolve(folder, edit.path);
      const state = stateAfterEdit(edit.change, this.#edits.get(path)?.state);
      this.#edits.set(path, { path, state });
    }
    if (command === undefined || !this.#context.values['guardrail-shared-folder']) return;

    const { input, end } = command;
    const actions = findGitActions(input, folder, end);
    const work = end === undefined ? this.#check(actions, input) : this.#settle(actions);
    const done = work.catch((err: unknown) => {
      const { agent } = this.#session.name;
      this.#context.log.warn({ err, agent }, 'cannot check a shared folder');
    });
    await within(backgroundTimers, end === undefined ? CHECK_TIMEOUT_MS : SETTLE_TIMEOUT_MS, done);
  }

  /** A commit settles every session's files, no matter which session made it. */
  async #settle(actions: readonly GitAction[]): Promise<void> {
    for (const action of actions) {
      for (const { edit } of await this.#listFiles(action, [this, ...this.#otherGuards()])) {
        edit.state = stateAfterGit(action, edit.state);
      }
    }
  }

  #otherGuards(): SharedFolderGuard[] {
    return this.#listGuards().filter((other) => other !== this && other.#session.running);
  }

  async #check(actions: readonly GitAction[], input: JsonValue): Promise<void> {
    const { name, running } = this.#session;
    const deadline = Date.now() + CHECK_TIMEOUT_MS;
    // At capture level `none`, the request would have no payload and couldn't be answered.
    if (actions.length === 0 || running?.allowsNumbers !== true) return;
    const run = await this.#findOpenRun();
    if (run === undefined) return;

    const request = await this.#createRequest(await this.#findThreats(actions, run), input, run);
    // Past the deadline the command has already run, and the pause would hold an unrelated call.
    if (request && Date.now() < deadline) this.#context.pauses.ask(name, run, request);
  }

  /** The reason names the worst effect and its first victim. The preview lists all files. */
  async #createRequest(threats: readonly Threat[], input: JsonValue, run: string) {
    const { effect, files = [] } =
      threats.find((each) => each.effect === 'discard') ?? threats[0] ?? {};
    const owner = files[0]?.owner;
    const sessionId = owner && (await owner.#readSummary())?.sessionId;
    if (effect === undefined || sessionId === undefined) return undefined;

    const atRisk = threats.flatMap((threat) => threat.files);
    const count = listNames(files.filter((file) => file.owner === owner)).length;
    const reason = { rule: 'shared-folder', effect, files: count, sessionId } as const;
    const request = toPauseRequest(reason, () => {
      if (effect === 'stage') for (const { edit } of atRisk) this.#staged.set(edit, run);
    });
    const hasText = this.#session.running?.allowsPreviews === true;
    return hasText ? { ...request, preview: await this.#buildPreview(input, atRisk) } : request;
  }

  async #findThreats(actions: readonly GitAction[], run: string): Promise<Threat[]> {
    const threats: Threat[] = [];
    // After a handoff, the previous session's work belongs to this one.
    const continues = (await this.#readSummary())?.activity?.continues;
    const others = this.#otherGuards().filter((other) => other.#session.name.session !== continues);
    for (const action of actions) {
      const effect = THREATS.find((each) => each === action.effect);
      if (effect === undefined) continue;
      // A person may have staged anything, but asking before every plain commit would be useless.
      const takesAny = action.takes.some((change) => change !== 'staged');
      const files = (await this.#listFiles(action, others)).filter(
        ({ edit }) =>
          (takesAny || edit.state === 'staged') &&
          !(effect === 'commit' && this.#staged.get(edit) === run),
      );
      if (files.length > 0) threats.push({ effect, files });
    }
    return threats;
  }

  async #listFiles(action: GitAction, owners: readonly SharedFolderGuard[]): Promise<OpenFile[]> {
    const { worktree, gitDir, exists } = await findProject(expandPath(action.folder ?? ''));
    // The command line itself may be about to create that folder, as a clone or a worktree.
    if (gitDir === undefined || !exists) return [];
    const paths = await Promise.all(action.paths.map((path) => followExisting(expandPath(path))));

    const files: OpenFile[] = [];
    for (const owner of owners) {
      await owner.#addStoredEdits();
      for (const edit of [...owner.#edits.values()].filter(({ state }) => state !== 'settled')) {
        edit.location ??= await locate(edit.path);
        const { file, worktree: root } = edit.location;
        if (root !== worktree || !coversFile({ ...action, paths }, file)) continue;
        files.push({ name: relative(worktree, file).replaceAll(sep, '/'), owner, edit });
      }
    }
    return files;
  }

  /** Adds the edits from before this collector started, if the history stores paths. */
  async #addStoredEdits(): Promise<void> {
    const activity = (await this.#readSummary())?.activity;
    if (activity === undefined) return;
    for (const { path, state } of listOpenFiles(activity)) {
      const file = expandPath(path);
      if (!this.#edits.has(file)) this.#edits.set(file, { path: file, state });
    }
  }

  async #findOpenRun(): Promise<string | undefined> {
    const turns = (await this.#readSummary())?.activity?.recentTurns;
    return turns?.findLast(({ outcome }) => outcome === 'working')?.run ?? undefined;
  }

  #readSummary(): Promise<SessionSummary | undefined> {
    return findOwnSummary(this.#context.history, this.#session.name);
  }

  async #readTitle(): Promise<string> {
    const summary = await this.#readSummary();
    if (summary?.activity === undefined) return 'another session';
    return findTitle(summary.activity, summary.sessionId, summary.marks.name);
  }

  /** Builds the preview: the command, plus each session's files if its capture level allows. */
  async #buildPreview(input: JsonValue, atRisk: readonly OpenFile[]) {
    const lists = Array.from(
      Map.groupBy(atRisk, ({ owner }) => owner),
      async ([owner, files]) => ({
        type: 'argument' as const,
        name: await owner.#readTitle(),
        text: owner.#session.running?.allowsPreviews === true ? formatNames(listNames(files)) : '',
      }),
    );
    const command = { type: 'command', name: '', text: findCommandLine(input) ?? '' } as const;
    return { blocks: [command, ...(await Promise.all(lists))] };
  }
}

async function locate(path: string): Promise<NonNullable<Edit['location']>> {
  const file = await followExisting(path);
  return { file, worktree: (await findProject(dirname(file))).worktree };
}

function listNames(files: readonly OpenFile[]): string[] {
  return [...new Set(files.map(({ name }) => name))].sort();
}

function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_LISTED_FILES;
  const listed = names.slice(0, MAX_LISTED_FILES).join('\n');
  return more > 0 ? `${listed}\nand ${more} more` : listed;
}
