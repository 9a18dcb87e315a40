// The only file in shipped code that may import `node:child_process`. The linter checks that.
import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import type { Readable } from 'node:stream';

import { errorCode } from '@aepkit/utils/files';

import { ProgramError } from '../errors.js';
import { findProgram } from './find.js';
import { checkPath, cleanPath, type Environment } from './trust.js';

/**
 * Variables that make a loader, shell or interpreter run other code. npm, Yarn, direnv and virtual
 * environments point them into the project.
 */
const LOADS_CODE =
  /^(?:PATH|(?:LD|DYLD|BASH_FUNC|npm|DIRENV)_.*|NODE|NODE_(?:OPTIONS|PATH|COMPILE_CACHE)|BUN_OPTIONS|(?:BASH_)?ENV|SHELLOPTS|ZDOTDIR|FPATH|PYTHON(?:PATH|HOME|STARTUP|USERBASE|PYCACHEPREFIX)|VIRTUAL_ENV|PERL5?(?:OPT|LIB)|RUBY(?:OPT|LIB)|GEM_(?:HOME|PATH)|BUNDLE_GEMFILE|CLASSPATH|_?JAVA_(?:TOOL_)?OPTIONS|GCONV_PATH|OPENSSL_(?:CONF|MODULES|ENGINES)|GIO_(?:EXTRA_MODULES|MODULE_DIR)|GTK_(?:MODULES|PATH)|QT_PLUGIN_PATH)$/i;
/** The search paths where `xdg-open` looks up the browser's command. */
const FOLDER_LIST = /^XDG_(?:DATA|CONFIG)_DIRS$/;
/** An argument that `cmd` passes to a batch file unchanged. */
const PLAIN_ARGUMENT = /^[\w.:=/-]+$/;
const MAX_OUTPUT_CHARS = 1_048_576;

export interface StartOptions {
  /** @defaultValue process.env */
  readonly env?: Environment;
  /**
   * Passes `env` through unfiltered. Only use this for a program that the user could have typed
   * into the same shell.
   *
   * @defaultValue false
   */
  readonly keepsEnv?: boolean;
  /** @defaultValue 'pipe' */
  readonly stdio?: StdioOptions;
  /**
   * Gives the program its own process group, so that it can outlive ours.
   *
   * @defaultValue false
   */
  readonly detached?: boolean;
  /** The name that the program sees for itself, instead of its path. */
  readonly argv0?: string;
  /**
   * Runs `program` as a command line in the system shell.
   *
   * @defaultValue false
   */
  readonly shell?: boolean;
}

/**
 * Starts a program without letting any project's code run. It's resolved by {@link findProgram},
 * runs in the home folder with {@link cleanPath}, and inherits no variables that load code.
 *
 * @param program a name or an absolute path. Paths aren't checked, so they must be aepkit's own or
 * come from the user's settings
 * @throws {@link ProgramError} `not-found`, `failed`
 */
export function startProgram(
  program: string,
  args: readonly string[],
  { env = process.env, keepsEnv = false, shell = false, ...options }: StartOptions = {},
): ChildProcess {
  const cwd = existsSync(homedir()) ? homedir() : '/';
  const spawnOptions = {
    ...options,
    cwd,
    env: keepsEnv ? env : cleanEnvironment(env),
    windowsHide: true,
  };
  if (shell) return spawn(program, { ...spawnOptions, shell: findShell() });

  const file = isAbsolute(program) ? program : findProgram(program, env);
  if (file === undefined) throw new ProgramError('not-found', `${program} was not found`);
  // On Windows, npm installs programs as batch files, which only a shell runs.
  const isBatch = process.platform === 'win32' && /\.(?:cmd|bat)$/i.test(file);
  if (isBatch && args.every((word) => PLAIN_ARGUMENT.test(word))) {
    return spawn([`"${file}"`, ...args].join(' '), { ...spawnOptions, shell: findShell() });
  }
  try {
    return spawn(file, args, spawnOptions);
  } catch (error) {
    // Node's message would quote the arguments.
    throw new ProgramError('failed', `${program} cannot run: ${errorCode(error) ?? ''}`);
  }
}

export interface RunOptions extends Pick<StartOptions, 'env' | 'keepsEnv' | 'shell'> {
  /** The program is killed after this many milliseconds. */
  readonly timeoutMs: number;
  /** Written to its standard input, which is otherwise empty. */
  readonly input?: string | undefined;
  /** Kills the program. */
  readonly signal?: AbortSignal;
  /**
   * Discards its output, so that a process it leaves running can't delay the result.
   *
   * @defaultValue false
   */
  readonly ignoreOutput?: boolean;
}

/**
 * Runs a program with {@link startProgram}, and returns up to 1 MiB of its standard output.
 *
 * @throws {@link ProgramError} if it doesn't exit with 0 in time
 */
export async function runProgram(
  program: string,
  args: readonly string[],
  { timeoutMs, input, signal, ignoreOutput = false, ...options }: RunOptions,
): Promise<string> {
  const output = ignoreOutput ? 'ignore' : 'pipe';
  const child = startProgram(program, args, { ...options, stdio: ['pipe', output, output] });
  const stdout = collectOutput(child.stdout);
  const stderr = collectOutput(child.stderr);
  // A program doesn't have to read its input.
  child.stdin?.on('error', () => undefined).end(input);

  const timeout = AbortSignal.timeout(timeoutMs);
  const abortSignal = signal === undefined ? timeout : AbortSignal.any([timeout, signal]);
  const [code] = (await once(child, 'close', { signal: abortSignal }).catch((cause: unknown) => {
    child.on('error', () => undefined);
    // After a failed start, Node would signal an arbitrary pid, often our own process group.
    if (child.pid !== undefined) child.kill('SIGKILL');
    for (const stream of child.stdio) stream?.destroy();
    if (timeout.aborted) {
      throw new ProgramError('timeout', `${program} didn't finish within ${timeoutMs / 1000}s`);
    }
    if (abortSignal.aborted) throw new ProgramError('killed', `${program} was cancelled`);
    const reason = errorCode(cause) ?? '';
    throw reason === 'ENOENT'
      ? new ProgramError('not-found', `${program} was not found`)
      : new ProgramError('failed', `${program} cannot run: ${reason}`);
  })) as [number | null];

  if (code === 0) return stdout();
  if (code === null) throw new ProgramError('killed', `${program} was killed by a signal`);
  const error = new ProgramError('failed', `${program} failed with exit code ${code}`);
  error.stderr = stderr();
  throw error;
}

function collectOutput(stream: Readable | null): () => string {
  let text = '';
  stream?.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk.slice(0, MAX_OUTPUT_CHARS - text.length);
  });
  return () => text;
}

function cleanEnvironment(env: Environment): NodeJS.ProcessEnv {
  const result: NodeJS.ProcessEnv = { PATH: cleanPath(env) };
  for (const [name, value] of Object.entries(env)) {
    if (value === undefined || LOADS_CODE.test(name)) continue;
    result[name] = FOLDER_LIST.test(name) ? withoutProjects(value) : value;
  }
  // Otherwise `cmd` searches the working folder before the PATH.
  if (process.platform === 'win32') result.NoDefaultCurrentDirectoryInExePath = '1';
  return result;
}

function withoutProjects(list: string): string {
  const isSafe = (folder: string) => isAbsolute(folder) && checkPath(folder) === undefined;
  return list.split(delimiter).filter(isSafe).join(delimiter);
}

function findShell(): string {
  const { SystemRoot = 'C:\\Windows' } = process.env;
  return process.platform === 'win32' ? join(SystemRoot, 'System32', 'cmd.exe') : '/bin/sh';
}
