// Manages the shell profile line that puts `~/.local/bin` on the PATH.
import { existsSync } from 'node:fs';
import { appendFile, lstat, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { makeFolder, orMissing } from '@aepkit/utils/files';

export interface ProfileLine {
  readonly file: string;
  readonly line: string;
}

// Appends the folder, so that it can't shadow other commands.
const POSIX_LINE = 'export PATH="$PATH:$HOME/.local/bin" # added by aepkit';
const FISH_LINE = 'set -gx PATH $PATH $HOME/.local/bin # added by aepkit';

/** Returns the line for each supported shell, by name. */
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

/** Terminals on macOS start login shells, which only read the first of these three files. */
function findBashProfile(): string {
  if (process.platform !== 'darwin') return join(homedir(), '.bashrc');
  const files = ['.bash_profile', '.bash_login'].map((name) => join(homedir(), name));
  return files.find((file) => existsSync(file)) ?? join(homedir(), '.profile');
}

/** Returns the line for the user's shell, or undefined for an unknown shell and on Windows. */
export function findProfileLine(): ProfileLine | undefined {
  if (process.platform === 'win32') return undefined;
  return listProfiles().get(basename(process.env.SHELL ?? 'sh'));
}

export async function hasProfileLine({ file, line }: ProfileLine): Promise<boolean> {
  const text = await readFile(file, 'latin1').catch(() => '');
  return text.includes(line);
}

/** Appends in place, because a profile is often a symlink into a dotfiles repository. */
export async function addProfileLine({ file, line }: ProfileLine): Promise<void> {
  const text = (await orMissing(readFile(file, 'latin1'))) ?? '';
  const separator = text === '' || text.endsWith('\n') ? '' : '\n';
  makeFolder(dirname(file));
  await appendFile(file, `${separator}${line}\n`);
}

/** Removes the line from every shell's profile, deleting any regular file that ends up empty. */
export async function removeProfileLines(): Promise<void> {
  for (const profile of listProfiles().values()) {
    if (!(await hasProfileLine(profile))) continue;
    // latin1 preserves every byte, whatever the file's real encoding.
    const lines = (await readFile(profile.file, 'latin1')).split('\n');
    const rest = lines.filter((line) => line !== profile.line).join('\n');
    const isDisposable = rest === '' && (await lstat(profile.file)).isFile();
    await (isDisposable
      ? rm(profile.file)
      : writeFile(profile.file, rest, { encoding: 'latin1', flush: true }));
  }
}
