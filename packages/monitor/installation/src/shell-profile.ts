// The line in the profile of a shell that puts `~/.local/bin` on the PATH.
import { existsSync } from 'node:fs';
import { appendFile, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { makeFolder, orMissing } from '@aepkit/utils/files';

/** A line for the profile of a shell. */
export interface ProfileLine {
  readonly file: string;
  readonly line: string;
}

// The folder comes last, so that no other command changes its meaning.
const POSIX_LINE = 'export PATH="$PATH:$HOME/.local/bin" # added by aepkit';
const FISH_LINE = 'set -gx PATH $PATH $HOME/.local/bin # added by aepkit';

/** Returns the line for each shell that aepkit knows, by the name of the shell. */
function listProfiles(): ReadonlyMap<string, ProfileLine> {
  const { ZDOTDIR = homedir(), XDG_CONFIG_HOME = join(homedir(), '.config') } = process.env;
  const posix = (file: string): ProfileLine => ({ file, line: POSIX_LINE });
  return new Map([
    ['bash', posix(findBashProfile())],
    ['zsh', posix(join(ZDOTDIR, '.zshrc'))],
    ['fish', { file: join(XDG_CONFIG_HOME, 'fish', 'conf.d', 'aepkit.fish'), line: FISH_LINE }],
    ['sh', posix(join(homedir(), '.profile'))],
  ]);
}

/** The terminals of macOS start login shells, which read only the first of three files. */
function findBashProfile(): string {
  if (process.platform !== 'darwin') return join(homedir(), '.bashrc');
  const files = ['.bash_profile', '.bash_login'].map((name) => join(homedir(), name));
  return files.find((file) => existsSync(file)) ?? join(homedir(), '.profile');
}

/** Returns the line for the shell of this user. Undefined for an unknown shell, and on Windows. */
export function findProfileLine(): ProfileLine | undefined {
  if (process.platform === 'win32') return undefined;
  return listProfiles().get(basename(process.env.SHELL ?? 'sh'));
}

/** Returns whether the profile has the line. */
export async function hasProfileLine({ file, line }: ProfileLine): Promise<boolean> {
  const text = await readFile(file, 'latin1').catch(() => '');
  return text.includes(line);
}

/** Adds the line. The file is changed in place, because it is often a link into a repository. */
export async function addProfileLine({ file, line }: ProfileLine): Promise<void> {
  const text = (await orMissing(readFile(file, 'latin1'))) ?? '';
  const separator = text === '' || text.endsWith('\n') ? '' : '\n';
  makeFolder(dirname(file));
  await appendFile(file, `${separator}${line}\n`);
}

/** Removes the line from the profiles of all shells, and a profile that had no other line. */
export async function removeProfileLines(): Promise<void> {
  for (const profile of listProfiles().values()) {
    if (!(await hasProfileLine(profile))) continue;
    // latin1 keeps every byte, whatever the encoding of the file is.
    const lines = (await readFile(profile.file, 'latin1')).split('\n');
    const rest = lines.filter((line) => line !== profile.line).join('\n');
    await (rest === '' ? rm(profile.file) : writeFile(profile.file, rest, 'latin1'));
  }
}
