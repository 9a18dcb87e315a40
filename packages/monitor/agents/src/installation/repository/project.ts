import { lstatSync, statSync } from 'node:fs';
import { lstat, opendir, stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { isInFolder, isSamePath } from '../../folders/index.js';
import { listAncestors } from '../paths.js';
import { followLinks, readText, resolveTarget } from './files.js';

const MAX_WORKTREES = 1000;
const MAX_CONFIG_BYTES = 65_536;
const STICKY_BIT = 0o1000;

/** The project that contains a folder. Its paths are absolute, with symlinks resolved. */
export interface FoundProject {
  /** The root of the main checkout, or a bare repository. Outside Git, the folder itself. */
  readonly project: string;
  /** The root of the checkout that contains the folder. Outside Git, the folder itself. */
  readonly worktree: string;
  /** Where that checkout keeps its `HEAD`. Undefined outside of Git, or if `.git` is broken. */
  readonly gitDir: string | undefined;
  /** Whether the path exists. If not, the other fields are based on its ancestors. */
  readonly exists: boolean;
}

/**
 * Returns the project around an absolute path, which need not exist. Never rejects.
 *
 * A worktree belongs to a repository only if that repository lists it. Otherwise it's a project of
 * its own, like a submodule. A repository in the home folder itself, or in a folder such as `/tmp`,
 * doesn't count.
 */
export async function findProject(path: string): Promise<FoundProject> {
  const resolvedPath = await followLinks(path);
  const folder = resolvedPath ?? (await followExisting(path));
  const root = await findCheckoutRoot(folder);
  const worktree = root ?? folder;
  const gitDir = root === undefined ? undefined : await findGitDir(root);
  const main = gitDir === undefined ? undefined : await findMainCheckout(worktree, gitDir);
  return { project: main ?? worktree, worktree, gitDir, exists: resolvedPath !== undefined };
}

/**
 * Returns the worktrees that a project lists, including deleted ones that Git hasn't pruned. An
 * agent can add any path to that list, so confirm an entry with {@link findProject} before it
 * grants access. Never rejects.
 */
export async function listWorktrees(project: string): Promise<string[]> {
  const folder = join((await findGitDir(project)) ?? project, 'worktrees');
  const worktrees: (string | undefined)[] = [];
  try {
    for await (const { name } of await opendir(folder)) {
      worktrees.push(await readListedPath(join(folder, name)));
      if (worktrees.length >= MAX_WORKTREES) break;
    }
  } catch {
    // Most repositories have no such folder.
  }
  return worktrees.filter((path) => path !== undefined);
}

/** Returns the URLs of a project's remotes, which can contain passwords. Never rejects. */
export async function readRemotes(project: string): Promise<string[]> {
  return await readSetting((await findGitDir(project)) ?? project, 'remote', 'url');
}

/** Follows the links in the part of a path that exists. */
async function followExisting(path: string): Promise<string> {
  const resolvedPath = await followLinks(path);
  if (resolvedPath !== undefined || path === dirname(path)) return resolvedPath ?? path;
  return join(await followExisting(dirname(path)), basename(path));
}

/** Synchronously finds just the `worktree` of {@link findProject}. Never throws. */
export function findWorktreeSync(folder: string): string {
  const resolvedPath = realPath(folder);
  const hasMarker = (path: string) => ignoreErrors(() => lstatSync(join(path, '.git')));
  const root = listAncestors(resolvedPath).find(hasMarker);
  if (root === undefined) return resolvedPath;
  const mode = ignoreErrors(() => statSync(root).mode);
  return holdsProjects(root, mode) ? resolvedPath : root;
}

/** Returns the root of the checkout that contains a folder, given its real path. */
async function findCheckoutRoot(folder: string): Promise<string | undefined> {
  for (const path of listAncestors(folder)) {
    const marker = await lstat(join(path, '.git')).catch(() => undefined);
    if (marker !== undefined) return (await isShared(path)) ? undefined : path;
  }
  return undefined;
}

async function isShared(folder: string): Promise<boolean> {
  return holdsProjects(folder, (await stat(folder).catch(() => undefined))?.mode);
}

/** Returns whether a folder holds unrelated projects. Sandboxes let agents create `/tmp/.git`. */
function holdsProjects(folder: string, mode = 0): boolean {
  const isAbove = (inner: string): boolean => isInFolder(realPath(inner), folder);
  return (mode & STICKY_BIT) !== 0 || isAbove(homedir()) || isSamePath(realPath(tmpdir()), folder);
}

async function findGitDir(root: string): Promise<string | undefined> {
  const marker = join(root, '.git');
  const stats = await stat(marker).catch(() => undefined);
  if (stats?.isDirectory() === true) return await followLinks(marker);
  const target = /^gitdir: (.+)$/.exec(await readText(marker))?.[1];
  return await followLinks(resolveTarget(root, target));
}

/**
 * Returns a linked worktree's project. Each step must be confirmed by the folder it leads to, where
 * a sandboxed agent can't write. That rules out `commondir`, which can name any repository.
 */
async function findMainCheckout(worktree: string, gitDir: string): Promise<string | undefined> {
  if (basename(dirname(gitDir)) !== 'worktrees') return undefined;
  // Links aren't followed: an agent could put one where a deleted worktree used to be.
  if (!isSamePath((await readListedPath(gitDir)) ?? '', worktree)) return undefined;

  const repository = dirname(dirname(gitDir));
  // A submodule's repository lives outside its checkout, and points to it.
  const [configuredWorktree] = await readSetting(repository, 'core', 'worktree');
  const checkout = await followLinks(resolveTarget(repository, configuredWorktree ?? '..'));
  const isCheckout = checkout !== undefined && (await findGitDir(checkout)) === repository;
  // Don't mistake a checkout for a bare repository just because it has a `worktrees` folder.
  if (!isCheckout && (await findCheckoutRoot(repository)) === repository) return undefined;
  const project = isCheckout ? checkout : repository;
  return (await isShared(project)) ? undefined : project;
}

/** Returns the worktree that an entry of `.git/worktrees` stands for. */
async function readListedPath(entry: string): Promise<string | undefined> {
  const marker = resolveTarget(entry, await readText(join(entry, 'gitdir')));
  return marker === undefined ? undefined : dirname(marker);
}

/** Returns the values of a key in all sections of one kind. Included files aren't read. */
async function readSetting(gitDir: string, section: string, key: string): Promise<string[]> {
  const config = await readText(join(gitDir, 'config'), MAX_CONFIG_BYTES);
  const setting = new RegExp(`^[ \\t]*${key}[ \\t]*=[ \\t]*"?([^"\\r\\n]+)`, 'gim');
  return config
    .split(/^\[/m)
    .filter((text) => /^\w+/.exec(text)?.[0].toLowerCase() === section)
    .flatMap((text) => Array.from(text.matchAll(setting), ([, value = '']) => value.trim()));
}
