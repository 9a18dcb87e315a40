// Follows each changed file from its edit to its commit.
import type { GitAction } from './git-commands.js';
import { resolvePath } from './paths.js';

/**
 * When a call has ended. Some transcripts give many calls the same time, so their numbers decide.
 * The order of Events won't do: an import adds a subagent's calls after all others.
 */
export interface Moment {
  readonly time: number;
  readonly call: number;
  readonly turn: number | null;
}

/** A file that a turn has changed, as of its last edit in that turn. */
export interface ChangedFile extends Moment {
  readonly path: string;
  /** `staged?` and `committed?` may be so. `dropped`: the changes are gone, but not by a commit. */
  state: 'changed' | 'staged?' | 'staged' | 'committed?' | 'committed' | 'dropped';
  /** The turn in which it has reached one of the last three states. */
  settledIn?: number | null;
  /** `untracked`: the agent has created it, and Git doesn't know it yet. */
  kind: 'untracked' | 'tracked' | 'deleted';
}

/** What a command has done to Git's index, and when. */
export type GitStep = GitAction & Moment;

export function compareMoments(a: Moment, b: Moment): number {
  return a.time - b.time || a.call - b.call;
}

/** Whether a file surely has changes that the agent hasn't committed. */
export function isPending({ state }: ChangedFile): boolean {
  return state === 'changed' || state === 'staged?' || state === 'staged';
}

/** Whether a path is a folder, or inside it. */
export function isWithin(path: string, folder: string): boolean {
  const parent = folder.replace(/[\\/]$/, '');
  return path.startsWith(parent) && /^[\\/]?$/.test(path.charAt(parent.length));
}

/**
 * Applies a step to the files that were changed before it.
 *
 * @param root the top of the session's repository, as far as it's known
 */
export function applyGitStep(
  all: readonly ChangedFile[],
  step: GitStep,
  root: string | null,
): void {
  const earlier = all.filter((file) => compareMoments(file, step) <= 0);
  const files = findCovered(earlier, step, root);
  if (step.kind === 'commit') {
    commit(files, step);
    return;
  }
  for (const file of files) {
    const state = findNextState(file, step);
    if (state !== file.state) Object.assign(file, { state, settledIn: step.turn });
  }
}

function findNextState(file: ChangedFile, { kind, isCertain }: GitStep): ChangedFile['state'] {
  if (kind === 'rewind') return file.state === 'committed' ? 'committed?' : file.state;
  if (!isPending(file)) return file.state;
  if (kind === 'stage') return isCertain || file.state === 'staged' ? 'staged' : 'staged?';
  if (kind === 'unstage') return isCertain || file.state === 'changed' ? 'changed' : 'staged?';
  // With a clean tree, someone has committed the changes, or has thrown them away.
  if (kind === 'status') return 'committed?';
  if ((kind === 'remove') !== (file.kind === 'untracked')) return file.state;
  return isCertain ? 'dropped' : 'committed?';
}

function commit(covered: readonly ChangedFile[], step: GitStep): void {
  const files = covered.filter(({ state }) => state !== 'committed' && state !== 'dropped');
  const isSure = (file: ChangedFile): boolean =>
    file.state === 'staged' || (step.covers !== 'staged' && file.kind !== 'untracked');
  // Git leaves out a file that it ignores. It counts one that has moved only once.
  const paths = new Set(
    files.filter((file) => isSure(file) && file.kind !== 'deleted').map(({ path }) => path),
  );
  const isCertain = step.isCertain && paths.size <= (step.files ?? Infinity);
  for (const file of files) {
    if (!isSure(file) && file.state === 'changed') continue;
    file.state = isCertain && isSure(file) ? 'committed' : 'committed?';
    file.settledIn = step.turn;
  }
}

function findCovered(
  files: readonly ChangedFile[],
  { covers, folder }: GitStep,
  root: string | null,
): readonly ChangedFile[] {
  if (typeof covers !== 'string') return covers.flatMap((path) => findNamed(files, path, folder));

  const top = root !== null && folder !== null && isWithin(folder, root) ? root : folder;
  const inRepository = files.filter(({ path }) => top === null || isWithin(path, top));
  if (covers !== 'tracked') return inRepository;
  return inRepository.filter(({ kind, state }) => kind !== 'untracked' || state !== 'changed');
}

function findNamed(
  files: readonly ChangedFile[],
  name: string,
  folder: string | null,
): readonly ChangedFile[] {
  const [start = '', end] = resolvePath(name, folder).split('*');
  const found = files.filter(({ path }) =>
    end === undefined ? isWithin(path, start) : path.startsWith(start) && path.endsWith(end),
  );
  if (found.length > 0) return found;
  // Some agents keep their shell, so an earlier call may have changed its folder.
  const endings = files.filter(({ path }) => path.endsWith(`/${name.replace(/^\.\//, '')}`));
  return new Set(endings.map(({ path }) => path)).size === 1 ? endings : [];
}
