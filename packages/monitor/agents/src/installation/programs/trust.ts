// Decides where programs may come from. aepkit runs outside agents' sandboxes, so it must never run
// a file that an agent could have written.
import { accessSync, constants, existsSync, readlinkSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, delimiter, dirname, isAbsolute, join, relative, resolve } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { isInFolder, isSamePath } from '../../folders/index.js';
import { listAncestors } from '../paths.js';

export type Environment = Readonly<Record<string, string | undefined>>;

// Where installers put programs. We go by location, because an agent can create or delete any file
// that would mark a folder as a project or as an installation.
const HOME_LOCATION =
  /^(?:\.[^/]+|bin|go\/bin|n|homebrew|scoop|Applications|Library|AppData|(?:ana|mini)conda\d?|miniforge\d?|mambaforge|micromamba)?\//i;
const SYSTEM_LOCATION =
  /^(?:\/(?:s?bin|usr(?!\/(?:src|home)\/)|opt|etc|run|nix|gnu|snap|var\/lib\/(?:flatpak|snapd)|home\/linuxbrew|Applications|Library|System)|[a-z]:\/(?:Windows|Program Files(?: \(x86\))?|ProgramData|nvm4w))\//i;

const REPOSITORY_FOLDERS = ['.git', '.hg', '.jj', '.svn'];
/** Package managers that install themselves with `git clone`, and `/etc` under etckeeper. */
const CLONED_TOOL = /^\.?(?:nvm|nvs|asdf|(?:any|nod|py|rb)env|homebrew|linuxbrew|etc)$/i;
const NPM_BIN = /[\\/]node_modules[\\/]\.bin$/;
const DEFAULT_PATH = ['/usr/bin', '/bin'];
const MAX_LINKS = 40;

/** Returns the entries of `PATH`. Windows spells the variable `Path`. */
export function pathEntries(env: Environment = process.env): readonly string[] {
  const path = process.platform === 'win32' ? (env.PATH ?? env.Path) : env.PATH;
  return path?.split(delimiter) ?? DEFAULT_PATH;
}

/** Returns the folders on `PATH` that no project can write to, in their order. */
export function trustedFolders(env: Environment = process.env): string[] {
  const entries = pathEntries(env).filter((entry) => checkFolder(entry) === undefined);
  return [...new Set(entries.map((entry) => resolve(entry)))];
}

/**
 * Returns the `PATH` for programs that aepkit starts: the folders that no project can write to,
 * then `~/.local/bin`, where installers put agents even if only the user's shell knows about it.
 */
export function cleanPath(env: Environment = process.env): string {
  const PATH = [...pathEntries(env), join(homedir(), '.local', 'bin')].join(delimiter);
  const folders = trustedFolders({ PATH });
  // An empty PATH would mean the working folder.
  return (folders.length === 0 ? DEFAULT_PATH : folders).join(delimiter);
}

/** Returns why programs in this `PATH` entry aren't trusted, or undefined if they are. */
export function checkFolder(entry: string): string | undefined {
  if (!isAbsolute(entry)) return 'depends on the working folder';
  const folder = resolve(entry);
  if (NPM_BIN.test(folder)) return 'belongs to an npm project';
  return checkPath(folder) ?? (isInstallLocation(folder) ? undefined : 'may belong to a project');
}

/**
 * Returns why an agent could replace the file at an absolute path, or any link on the way to it, or
 * undefined if it looks safe.
 */
export function checkPath(path: string): string | undefined {
  for (const step of new Set([...listLinkChain(path), realPath(path)])) {
    const reason = containsHome(step) ? undefined : checkParents(step);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function checkParents(path: string): string | undefined {
  const parents = listParents(path);
  if (!parents.some(isWritable)) return undefined;

  const repository = parents.find(isRepository);
  if (repository !== undefined && !CLONED_TOOL.test(basename(repository))) {
    return `is in the repository ${repository}`;
  }
  const cwd = ignoreErrors(() => realPath(process.cwd()));
  if (cwd !== undefined && !containsHome(cwd) && isInFolder(path, cwd)) {
    return `is in the working folder ${cwd}`;
  }
  // Sandboxes let agents write temporary files.
  const sharedFolder = parents.find(isShared);
  return sharedFolder === undefined ? undefined : `is in the shared folder ${sharedFolder}`;
}

function isInstallLocation(folder: string): boolean {
  // Wherever Node is installed, `npm install -g` puts agents beside it.
  if (isSamePath(realPath(folder), dirname(process.execPath))) return true;
  const withSlashes = (path: string): string => `${path.replaceAll('\\', '/')}/`;
  const home = listHomes().find((each) => each !== '/' && isInFolder(folder, each));
  if (home !== undefined) return HOME_LOCATION.test(withSlashes(relative(home, folder)));
  return SYSTEM_LOCATION.test(withSlashes(folder)) || !listParents(folder).some(isWritable);
}

/** Returns every link on the way to a path, followed by the final target. */
function listLinkChain(path: string, depth = 0): string[] {
  for (const link of depth < MAX_LINKS ? listAncestors(path).reverse() : []) {
    const target = ignoreErrors(() => readlinkSync(link));
    if (target === undefined) continue;
    return [
      link,
      ...listLinkChain(resolve(dirname(link), target, relative(link, path)), depth + 1),
    ];
  }
  return [path];
}

/** Stops below the home folder: whoever can write there can change the user's shell profile. */
function listParents(path: string): string[] {
  const ancestors = listAncestors(path);
  const homes = listHomes();
  const end = ancestors.findIndex((each) => homes.some((home) => isSamePath(each, home)));
  return end === -1 ? ancestors : ancestors.slice(0, end);
}

function listHomes(): string[] {
  return [resolve(homedir()), realPath(homedir())];
}

function containsHome(path: string): boolean {
  return listHomes().some((home) => isInFolder(home, path));
}

function isRepository(folder: string): boolean {
  return REPOSITORY_FOLDERS.some((name) => existsSync(join(folder, name)));
}

function isShared(folder: string): boolean {
  if (isSamePath(folder, realPath(tmpdir()))) return true;
  const stats = process.platform === 'win32' ? undefined : ignoreErrors(() => statSync(folder));
  return stats !== undefined && (stats.mode & constants.S_IWOTH) !== 0;
}

/** Also true for what doesn't exist yet, unless its parent is read-only. */
function isWritable(path: string): boolean {
  if (!existsSync(path)) return path !== dirname(path) && isWritable(dirname(path));
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    // The owner can always make it writable again.
    return ignoreErrors(() => statSync(path).uid) === process.getuid?.();
  }
}
