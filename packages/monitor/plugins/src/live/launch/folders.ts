// Decides where `aep resume` may start an agent. It will obey the settings and hooks that it finds
// there, so the folder must be one that the owner has worked in, not one that an agent has
// prepared.
import { stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { dirname, isAbsolute, relative } from 'node:path';

import { OWNER } from '@aepkit/access/internal/principal';
import {
  expandPath,
  isInFolder,
  isSamePath,
  privateFolders,
  toStoredPath,
} from '@aepkit/agents/folders';
import { findProject, type FoundProject } from '@aepkit/agents/installation/repository';
import { sourceUri } from '@aepkit/envelope';
import type { SessionSummary } from '@aepkit/history';
import { backgroundTimers, within } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { localHost } from '../shared/summaries.js';

/** A network drive can hang. */
const DISK_TIMEOUT_MS = 3000;

interface ReportedFolders {
  readonly folder: string | null;
  readonly earlierFolders?: readonly (string | null)[] | undefined;
}

/** An agent can move its session anywhere, but can't change where it began. */
function firstFolder({ earlierFolders, folder }: ReportedFolders): string | null {
  return earlierFolders?.[0] ?? folder;
}

/** Returns the real path of the folder in which a session may be reopened. Never rejects. */
export async function findResumeFolder(
  data: string,
  session: ReportedFolders,
): Promise<string | undefined> {
  return (await checkFolder(data, firstFolder(session)))?.folder;
}

/** Returns the checkout in which another agent may take over a session. Never rejects. */
export async function findHandoffFolder(
  data: string,
  { sender, source, agent, session, activity }: SessionSummary,
): Promise<string | undefined> {
  // Emitters, tokens and traces have other senders, and a restored history can be from elsewhere.
  const isLocal = sender === OWNER && source === sourceUri({ host: localHost(), agent, session });
  if (!isLocal || activity === undefined) return undefined;
  const folders = [firstFolder(activity), activity.worktree];
  const checks = Promise.all(folders.map((folder) => checkFolder(data, folder)));
  const [first, latest] = (await within(backgroundTimers, DISK_TIMEOUT_MS, checks)) ?? [];
  return (latest?.project === first?.project ? latest : first)?.worktree;
}

/** Returns a reported folder with its checkout, if an agent may start there. Never rejects. */
async function checkFolder(
  data: string,
  rawPath: string | null,
): Promise<(FoundProject & { readonly folder: string }) | undefined> {
  if (rawPath === null || !(isAbsolute(rawPath) || isInFolder(rawPath, '~'))) return undefined;
  const path = expandPath(rawPath);
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isDirectory() !== true) return undefined;

  // Agents report real paths, so any symlink other than the home folder was planted afterwards.
  const folder = realPath(path);
  if (!isSamePath(folder, path) && !isSamePath(expandPath(toStoredPath(folder)), path)) {
    return undefined;
  }
  const checkout = await findProject(folder);
  if (isOffLimits(data, checkout.worktree) || holdsSettings(checkout)) return undefined;
  return (await isNested(checkout)) ? undefined : { ...checkout, folder };
}

/** A sandboxed agent can create a repository inside its own, or a worktree of another one. */
async function isNested({ project, worktree }: FoundProject): Promise<boolean> {
  if ((await findProject(dirname(project))).gitDir !== undefined) return true;
  const outer = await findProject(dirname(worktree));
  return outer.gitDir !== undefined && outer.project !== project;
}

/** Unless it's a repository, a folder like `~/.ssh` holds keys, settings or caches. */
function holdsSettings({ worktree, gitDir }: FoundProject): boolean {
  const home = realPath(homedir());
  const isHidden = isInFolder(worktree, home) && relative(home, worktree).startsWith('.');
  return isHidden && gitDir === undefined;
}

/** An agent gets write access to its folder, and any sandbox can write to temporary folders. */
function isOffLimits(data: string, folder: string): boolean {
  const home = realPath(homedir());
  if (isInFolder(home, folder)) return true;
  const overlaps = (other: string) => isInFolder(folder, other) || isInFolder(other, folder);
  if (privateFolders(data).map(realPath).some(overlaps)) return true;

  const tempFolders = [tmpdir(), '/tmp', '/var/tmp', '/dev/shm'].map(realPath);
  const isInHome = isInFolder(folder, home);
  return tempFolders.some(
    (each) => isInFolder(folder, each) && !(isInHome && isInFolder(home, each)),
  );
}
