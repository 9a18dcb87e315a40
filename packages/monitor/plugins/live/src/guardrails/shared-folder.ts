// Holds a Git command that would take another live session's uncommitted work.
//
// Hook calls tell who changed a file, and the repository tells whether it's still uncommitted. So
// a commit counts whoever made it, and nothing depends on stored text.
import { dirname, isAbsolute, resolve } from 'node:path';

import { OWNER } from '@aepkit/access';
import { findCommandLine, findGitRisks, type GitRisk, isUncommitted } from '@aepkit/activity';
import { expandPath } from '@aepkit/config/folders';
import type { JsonValue } from '@aepkit/envelope';
import type { SessionSummary } from '@aepkit/history';
import {
  type FileStatus,
  findProject,
  matchesPathspecs,
  readCommit,
  Worktree,
} from '@aepkit/installation/repository';
import { backgroundTimers, BoundedMap, within } from '@aepkit/utils';

import type { FileWork } from '../hooks/file-work.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import { type GuardrailsContext, toQuestion } from './guardrails.js';

const MAX_FILES = 1000;
const MAX_LISTED_FILES = 12;
const PARALLEL_READS = 16;
/** A disk that hangs must not hang the agent. Hooks wait a little longer than each of these. */
const CHECK_MS = 15_000;
const EDIT_MS = 2000;
/** A hook call and a file's modification time come from clocks that can differ this much. */
const CLOCK_SLACK_MS = 20;

/** A session's latest edit of a file. */
interface Edit {
  readonly path: string;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** The last commit at that time, if it was read. */
  base?: { readonly commit: string | undefined };
  /** Whether the file was without changes when another session began to edit it. */
  isSettled?: boolean;
}

/** An uncommitted file of another session. */
interface OpenFile extends Omit<FileStatus, 'changes'> {
  readonly owner: SharedFolderGuard;
  readonly edit: Edit;
  changes: FileStatus['changes'];
}

/** The files that a command would take. */
interface Threat {
  readonly effect: Exclude<GitRisk['effect'], 'unstage'>;
  readonly files: readonly OpenFile[];
}

/** Remembers the files that one session has changed, and checks its Git commands. */
export class SharedFolderGuard implements SessionPart {
  readonly #session: LiveSession;
  readonly #context: GuardrailsContext;
  readonly #listGuards: () => readonly SharedFolderGuard[];
  /** By absolute path. */
  readonly #edits = new BoundedMap<Edit>(MAX_FILES);
  /** Edits that a person has let a turn stage, so that its commit doesn't ask again. */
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

  async onFileWork(work: FileWork, folder: string | undefined): Promise<void> {
    if (folder === undefined || !isAbsolute(folder)) return;
    const done = this.#take(work, folder).catch((err: unknown) => {
      const { agent } = this.#session.name;
      this.#context.log.warn({ err, agent }, 'cannot check a shared folder');
    });
    await within(backgroundTimers, work.type === 'will-run-git' ? CHECK_MS : EDIT_MS, done);
  }

  async #take(work: FileWork, folder: string): Promise<void> {
    const isOn = this.#context.values['guardrail-shared-folder'];
    if (work.type === 'will-run-git') {
      if (isOn) await this.#check(work.input, folder);
      return;
    }
    for (const path of work.paths.map((each) => resolve(folder, each))) {
      // Edits are noted while it's off too, so that turning it on protects work in progress.
      if (work.type === 'edited') this.#edits.set(path, { path, time: Date.now() });
      if (isOn) await (work.type === 'edited' ? this.#noteBase(path) : this.#settleOthers(path));
    }
  }

  async #noteBase(path: string): Promise<void> {
    const edit = this.#edits.get(path);
    const { gitDir } = await findProject(dirname(path));
    if (edit && gitDir !== undefined) edit.base = { commit: await readCommit(gitDir) };
  }

  /** If a file has no changes now, whatever follows isn't the work of its earlier editors. */
  async #settleOthers(path: string): Promise<void> {
    const edits = this.#findOthers().flatMap((other) => other.#edits.get(path) ?? []);
    if (edits.every(({ isSettled }) => isSettled)) return;
    const { worktree, gitDir } = await findProject(dirname(path));
    if (gitDir === undefined) return;
    const status = await (await Worktree.open(worktree, gitDir)).readStatus(path);
    if (status?.changes.length === 0) for (const edit of edits) edit.isSettled = true;
  }

  #findOthers(): SharedFolderGuard[] {
    return this.#listGuards().filter((other) => other !== this && other.#session.running);
  }

  async #check(input: JsonValue, folder: string): Promise<void> {
    const { name, running } = this.#session;
    const deadline = Date.now() + CHECK_MS;
    const risks = findGitRisks(input, folder);
    // Without numbers, a question would have no payload, and nobody could answer it.
    if (risks.length === 0 || running?.allowsNumbers !== true) return;
    const run = await this.#findOpenRun();
    if (run === undefined) return;

    const question = await this.#createQuestion(await this.#findThreats(risks, run), input, run);
    // After the deadline the command has run, and the question would hold an innocent one.
    if (question && Date.now() < deadline) this.#context.pauses.ask(name, run, question);
  }

  /** The reason is about the worst effect and its first session. The preview has all files. */
  async #createQuestion(threats: readonly Threat[], input: JsonValue, run: string) {
    const { effect, files = [] } =
      threats.find((each) => each.effect === 'discard') ?? threats[0] ?? {};
    const owner = files[0]?.owner;
    const sessionId = owner && (await owner.#readSummary())?.sessionId;
    if (effect === undefined || sessionId === undefined) return undefined;

    const taken = threats.flatMap((threat) => threat.files);
    const count = listNames(files.filter((file) => file.owner === owner)).length;
    const question = toQuestion({ rule: 'shared-folder', effect, files: count, sessionId }, () => {
      if (effect === 'stage') for (const { edit } of taken) this.#staged.set(edit, run);
    });
    const hasText = this.#session.running?.allowsPreviews === true;
    return hasText ? { ...question, preview: await this.#describe(input, taken) } : question;
  }

  async #findThreats(risks: readonly GitRisk[], run: string): Promise<Threat[]> {
    const threats: Threat[] = [];
    const opened = new Map<string, { worktree: Worktree; files: OpenFile[] }>();
    for (const { effect, takes, pathspecs, unlessBranch, ...risk } of risks) {
      const folder = expandPath(risk.folder);
      const { worktree: top, gitDir, exists } = await findProject(folder);
      // The line itself may create that folder, as a clone or a worktree.
      if (gitDir === undefined || !exists) continue;
      if (unlessBranch !== undefined && (await readCommit(gitDir, unlessBranch))) continue;
      const { worktree, files: open } = opened.get(top) ?? (await this.#open(top, gitDir));
      opened.set(top, { worktree, files: open });

      const prefix = await worktree.toName(folder);
      const patterns = await Promise.all(pathspecs.map((each) => toPattern(each, worktree)));
      const files = open.filter(
        ({ name, changes, edit }) =>
          changes.some((change) => takes.includes(change)) &&
          matchesPathspecs(name, patterns, prefix) &&
          !(effect === 'commit' && this.#staged.get(edit) === run),
      );
      if (effect === 'unstage') for (const file of files) file.changes = ['unstaged'];
      else if (files.length > 0) threats.push({ effect, files });
    }
    return threats;
  }

  /** Returns a checkout, and the uncommitted files that other sessions have in it. */
  async #open(top: string, gitDir: string): Promise<{ worktree: Worktree; files: OpenFile[] }> {
    const worktree = await Worktree.open(top, gitDir);
    const files: OpenFile[] = [];
    for (const owner of this.#findOthers()) {
      await owner.#addStoredEdits();
      const left = [...owner.#edits.values()];
      while (left.length > 0) {
        const reads = left.splice(0, PARALLEL_READS).map(async (edit) => {
          const status = await findOpenStatus(worktree, edit);
          if (status !== undefined) files.push({ ...status, owner, edit });
        });
        await Promise.all(reads);
      }
    }
    return { worktree, files };
  }

  /** If the history has paths, it also knows the edits from before this collector started. */
  async #addStoredEdits(): Promise<void> {
    const activity = (await this.#readSummary())?.activity;
    if (activity === undefined) return;
    for (const { path, time } of activity.ledger.files) {
      const file = expandPath(path);
      if (!this.#edits.has(file) && isUncommitted(activity, path)) {
        this.#edits.set(file, { path: file, time });
      }
    }
  }

  async #findOpenRun(): Promise<string | undefined> {
    const turns = (await this.#readSummary())?.activity?.recentTurns;
    return turns?.findLast(({ outcome }) => outcome === 'working')?.run ?? undefined;
  }

  async #readSummary(): Promise<SessionSummary | undefined> {
    const { agent, session } = this.#session.name;
    const summaries = await this.#context.history.sessions({ session, senders: [OWNER] });
    return summaries.find((summary) => summary.agent === agent);
  }

  /** Returns the command, and the files of each session whose capture level allows that. */
  async #describe(input: JsonValue, taken: readonly OpenFile[]) {
    const lists = Array.from(
      Map.groupBy(taken, ({ owner }) => owner),
      async ([owner, files]) => ({
        type: 'argument' as const,
        name: `Session ${(await owner.#readSummary())?.sessionId}`,
        text: owner.#session.running?.allowsPreviews === true ? formatNames(listNames(files)) : '',
      }),
    );
    const command = { type: 'command', name: '', text: findCommandLine(input) ?? '' } as const;
    return { blocks: [command, ...(await Promise.all(lists))] };
  }
}

/** Returns the status of a file, unless an edit of it is no longer among its changes. */
async function findOpenStatus(
  worktree: Worktree,
  { path, time, base, isSettled }: Edit,
): Promise<FileStatus | undefined> {
  const status = isSettled === true ? undefined : await worktree.readStatus(path);
  if (status === undefined || status.changes.length === 0) return undefined;
  const isRewritten = (status.modifiedAt ?? Infinity) > time + CLOCK_SLACK_MS;
  const isCommitted =
    isRewritten && base && (await worktree.wasCommittedSince(base.commit, status.name));
  return isCommitted === true ? undefined : status;
}

/** Git also takes absolute paths, which may lead through links. */
async function toPattern(pathspec: string, worktree: Worktree): Promise<string> {
  const isWhole = isAbsolute(pathspec) || pathspec.startsWith('~/');
  return isWhole ? `:(top)${await worktree.toName(expandPath(pathspec))}` : pathspec;
}

function listNames(files: readonly OpenFile[]): string[] {
  return [...new Set(files.map(({ name }) => name))].sort();
}

function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_LISTED_FILES;
  return [...names.slice(0, MAX_LISTED_FILES), ...(more > 0 ? [`and ${more} more`] : [])].join(
    '\n',
  );
}
