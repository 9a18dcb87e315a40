// The command `aep`: a script in a folder on the PATH, which runs the installed copy.
import { existsSync, lstatSync, readFileSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { isSamePath } from '@aepkit/config/folders';
import { ignoreErrors, quoteWord } from '@aepkit/utils';
import { makeFolder, realPath, replaceFile } from '@aepkit/utils/files';

import { installPaths } from './paths.js';
import { cleanPath, trustedFolders } from './programs/trust.js';
import {
  addProfileLine,
  findProfileLine,
  hasProfileLine,
  type ProfileLine,
  removeProfileLines,
} from './shell-profile.js';

/** State of the command `aep`. */
export interface CommandStatus {
  /**
   * `ready`: it is on the PATH of this process. `added`: aepkit has written it, but only a new
   * terminal finds it. `missing`: there is none. `taken`: another program has this name.
   */
  readonly state: 'ready' | 'added' | 'missing' | 'taken';
  /** File of the command. If it is `missing`, the file that aepkit would write. */
  readonly file: string;
  /** If it is `missing` and its folder is not on the PATH: the line that aepkit would add. */
  readonly profile?: ProfileLine | undefined;
}

const MARK = 'Runs aepkit. To remove it, run: aep uninstall';
/** A larger file is not a script that starts aepkit. */
const MAX_SCRIPT_BYTES = 65_536;

/** Returns the state of the command. */
export async function readCommandStatus(): Promise<CommandStatus> {
  const file = commandFile();
  const folders = trustedFolders();
  const candidates = folders.map((folder) => join(folder, basename(file)));
  const found = candidates.find((path) => existsSync(path));
  if (found !== undefined) return { state: runsAepkit(found) ? 'ready' : 'taken', file: found };

  const exists = lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  if (exists && !runsAepkit(file)) return { state: 'taken', file };

  const isOnPath = folders.some((folder) => isSamePath(realPath(folder), realPath(dirname(file))));
  const profile = isOnPath ? undefined : findProfileLine();
  if (profile !== undefined && !(await hasProfileLine(profile))) {
    return { state: 'missing', file, profile };
  }
  return { state: exists ? 'added' : 'missing', file };
}

/** Writes a command that is `missing`. Rejects with the errors of the file system. */
export async function writeCommand({ file, profile }: CommandStatus): Promise<void> {
  makeFolder(dirname(file), 0o755);
  // npm may have put its own `aep` there.
  if (!existsSync(file)) await writeScript(file);
  if (profile !== undefined) await addProfileLine(profile);
}

/** Removes the command if aepkit has written it, and its line in profiles. */
export async function removeCommand(): Promise<void> {
  if (readScript(commandFile()).includes(MARK)) await rm(commandFile());
  await removeProfileLines();
}

/** Writes a script that runs the installed copy. */
export async function writeScript(file: string): Promise<void> {
  const text = process.platform === 'win32' ? batchScript() : shellScript();
  await replaceFile(file, text, { mode: 0o755 });
}

/** Returns the file for the command. Windows has its folder on the PATH of every user. */
export function commandFile(): string {
  if (process.platform !== 'win32') return join(homedir(), '.local', 'bin', 'aep');
  const { LOCALAPPDATA = join(homedir(), 'AppData', 'Local') } = process.env;
  return join(LOCALAPPDATA, 'Microsoft', 'WindowsApps', 'aep.cmd');
}

function shellScript(): string {
  const { node, main } = installPaths();
  // `node` can be a link to a Node of the system that was removed.
  return `#!/bin/sh
# ${MARK}
node=${quoteWord(node)}
[ -x "$node" ] || node=$(PATH=${quoteWord(cleanPath())}; command -v node)
exec "$node" ${quoteWord(main)} "$@"
`;
}

/** cmd reads a script in the code page of the console, so it must not contain a user's name. */
function batchScript(): string {
  const { node, main } = installPaths();
  const quote = (path: string): string => `"${path.replace(homedir(), '%USERPROFILE%')}"`;
  return `@rem ${MARK}\r\n@${quote(node)} ${quote(main)} %*\r\n`;
}

/** npm links to `bin/aep.js`. pnpm, and npm on Windows, write a script that names it. */
function runsAepkit(file: string): boolean {
  const text = `${realPath(file)}\n${readScript(file)}`;
  return text.includes(MARK) || /cli[\\/]bin[\\/]aep\.js/.test(text);
}

function readScript(file: string): string {
  const read = () => (statSync(file).size > MAX_SCRIPT_BYTES ? '' : readFileSync(file, 'utf8'));
  return ignoreErrors(read) ?? '';
}
