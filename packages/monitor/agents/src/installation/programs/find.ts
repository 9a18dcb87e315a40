import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { basename, delimiter, extname, isAbsolute, join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';

import { checkFolder, checkPath, cleanPath, type Environment, pathEntries } from './trust.js';

const WINDOWS_EXTENSIONS = ['.exe', '.com', '.cmd', '.bat'];
/** Linux reads no more of a `#!` line. */
const MAX_SHEBANG_BYTES = 256;

export const IGNORED_PROGRAM_REMEDY =
  'To use it, install it outside your projects and link to it from ~/.local/bin';

/**
 * Returns the absolute path of a program, or undefined if it isn't installed in a trusted place.
 *
 * @param program a name to look up on {@link cleanPath}, or an absolute path to check
 */
export function findProgram(program: string, env: Environment = process.env): string | undefined {
  const candidates = listCandidates(program, cleanPath(env).split(delimiter));
  return candidates.find((file) => checkProgram(file) === undefined);
}

/** A file that a shell would run, but aepkit doesn't. */
export interface IgnoredProgram {
  readonly file: string;
  /** Completes a sentence about the file, such as `is in the repository /home/kim/shop`. */
  readonly reason: string;
}

/** Returns the first match on the `PATH` if {@link findProgram} skips it. */
export function findIgnoredProgram(
  program: string,
  env: Environment = process.env,
): IgnoredProgram | undefined {
  for (const folder of pathEntries(env)) {
    const [file] = listCandidates(program, [folder]);
    if (file === undefined) continue;
    const reason = (isAbsolute(program) ? undefined : checkFolder(folder)) ?? checkProgram(file);
    return reason === undefined ? undefined : { file, reason };
  }
  return undefined;
}

/** Says why we won't run a program that's on the `PATH`, and what to do about it. */
export function explainIgnoredProgram(program: string): string | undefined {
  const ignored = findIgnoredProgram(program);
  return (
    ignored &&
    `aepkit won't run ${ignored.file}, which ${ignored.reason}. ${IGNORED_PROGRAM_REMEDY}`
  );
}

function listCandidates(program: string, folders: readonly string[]): string[] {
  // A relative path such as `../shop/tool` would lead out of the trusted folder.
  if (!isAbsolute(program) && basename(program) !== program) return [];
  const paths = isAbsolute(program) ? [program] : folders.map((folder) => join(folder, program));
  const needsExtension = process.platform === 'win32' && extname(program) === '';
  const extensions = needsExtension ? WINDOWS_EXTENSIONS : [''];
  return paths
    .flatMap((path) => extensions.map((extension) => path + extension))
    .filter(isExecutable);
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function checkProgram(file: string): string | undefined {
  // `#!/usr/bin/env python` uses the clean PATH, but pip writes the path of a virtual environment.
  const interpreter = ignoreErrors(() => readInterpreter(file));
  const problem = interpreter === undefined ? undefined : checkPath(interpreter);
  return problem === undefined ? checkPath(file) : `runs ${interpreter ?? ''}, which ${problem}`;
}

function readInterpreter(file: string): string | undefined {
  const header = Buffer.alloc(MAX_SHEBANG_BYTES);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, header);
  } finally {
    closeSync(descriptor);
  }
  return /^#![ \t]*(\/[^\s\0]+)/.exec(header.toString())?.[1];
}
