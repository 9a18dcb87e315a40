// Manages the `aep` command, a script on the PATH that runs the installed copy.
import { existsSync, lstatSync, readFileSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { ignoreErrors, quoteWord } from '@aepkit/utils';
import { makeFolder, realPath, replaceFile } from '@aepkit/utils/files';

import { isSamePath } from '../folders/index.js';
import { installPaths } from './paths.js';
import { cleanPath, trustedFolders } from './programs/trust.js';
import {
  addProfileLine,
  findProfileLine,
  hasProfileLine,
  type ProfileLine,
  removeProfileLines,
} from './shell-profile.js';

export interface CommandStatus {
  /**
   * - `ready`: it's on this process's PATH.
   * - `added`: it's installed, but only a new terminal will find it.
   * - `missing`: it isn't installed.
   * - `taken`: another program has the same name.
   */
  readonly state: 'ready' | 'added' | 'missing' | 'taken';
  /** Where the command is or, if it's `missing`, where it would be installed. */
  readonly file: string;
  /** The line that installing it would add, if its folder isn't on the PATH. */
  readonly profile?: ProfileLine | undefined;
}

const SCRIPT_MARKER = 'Runs aepkit. To remove it, run: aep uninstall';
/** A larger file can't be one of our scripts. */
const MAX_SCRIPT_BYTES = 65_536;

export async function readCommandStatus(): Promise<CommandStatus> {
  const file = commandFile();
  const folders = trustedFolders();
  const candidates = folders.map((folder) => join(folder, basename(file)));
  const match = candidates.find((path) => existsSync(path));
  if (match !== undefined) return { state: runsAepkit(match) ? 'ready' : 'taken', file: match };

  const exists = lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  if (exists && !runsAepkit(file)) return { state: 'taken', file };

  const isOnPath = folders.some((folder) => isSamePath(realPath(folder), realPath(dirname(file))));
  const profile = isOnPath ? undefined : findProfileLine();
  if (profile !== undefined && !(await hasProfileLine(profile))) {
    return { state: 'missing', file, profile };
  }
  return { state: exists ? 'added' : 'missing', file };
}

/** Installs a command that is `missing`. */
export async function writeCommand({ file, profile }: CommandStatus): Promise<void> {
  makeFolder(dirname(file), 0o755);
  // npm may have put its own `aep` there.
  if (!existsSync(file)) await writeScript(file);
  if (profile !== undefined) await addProfileLine(profile);
}

/** Removes the command, if aepkit wrote it, along with its line in shell profiles. */
export async function removeCommand(): Promise<void> {
  if (readScript(commandFile()).includes(SCRIPT_MARKER)) await rm(commandFile());
  await removeProfileLines();
}

/** Writes a script that runs the installed copy. */
export async function writeScript(file: string): Promise<void> {
  const text = process.platform === 'win32' ? batchScript() : shellScript();
  await replaceFile(file, text, { mode: 0o755 });
}

/** Returns where to install the command. On Windows, that folder is on every user's PATH. */
export function commandFile(): string {
  if (process.platform !== 'win32') return join(homedir(), '.local', 'bin', 'aep');
  const { LOCALAPPDATA = join(homedir(), 'AppData', 'Local') } = process.env;
  return join(LOCALAPPDATA, 'Microsoft', 'WindowsApps', 'aep.cmd');
}

function shellScript(): string {
  const { node, main } = installPaths();
  // `node` may be a dangling link to a system Node that has been removed.
  return `#!/bin/sh
# ${SCRIPT_MARKER}
node=${quoteWord(node)}
[ -x "$node" ] || node=$(PATH=${quoteWord(cleanPath())}; command -v node)
exec "$node" ${quoteWord(main)} "$@"
`;
}

/** cmd reads scripts in the console's code page, which could garble the user's name. */
function batchScript(): string {
  const { node, main } = installPaths();
  const quote = (path: string): string => `"${path.replace(homedir(), '%USERPROFILE%')}"`;
  return `@rem ${SCRIPT_MARKER}\r\n@${quote(node)} ${quote(main)} %*\r\n`;
}

/** npm links to `bin/aep.js`. pnpm, and npm on Windows, write a script that names it. */
function runsAepkit(file: string): boolean {
  const text = `${realPath(file)}\n${readScript(file)}`;
  return text.includes(SCRIPT_MARKER) || /cli[\\/]bin[\\/]aep\.js/.test(text);
}

function readScript(file: string): string {
  const read = () => (statSync(file).size > MAX_SCRIPT_BYTES ? '' : readFileSync(file, 'utf8'));
  return ignoreErrors(read) ?? '';
}
