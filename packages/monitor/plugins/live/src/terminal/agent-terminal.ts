// Asks the system about the terminal of a process.
import { readFile, readlink } from 'node:fs/promises';

import { runProgram } from '@aepkit/installation/programs';

/** Longest wait for `ps` or `tmux`, in milliseconds. */
const MAX_WAIT_MS = 3000;
/** `TMUX` has the socket of the server, its process id and the number of a session. */
const TMUX_ON_LINUX = /(?:^|\0)TMUX=(\/[^\0]+),\d+,\d+(?:\0|$)/;
const TMUX_IN_PS = / TMUX=(\/[^=]+),\d+,\d+(?= |$)/gm;

/** Runs a program without a shell, and returns its output. Rejects if it fails or hangs. */
export function run(program: string, args: readonly string[], input?: string): Promise<string> {
  return runProgram(program, args, { input, timeoutMs: MAX_WAIT_MS });
}

/**
 * Returns the socket of the tmux server in which a process has started. Rejects if it has ended.
 */
export async function findTmuxSocket(pid: number): Promise<string | undefined> {
  if (process.platform !== 'linux') {
    const list = (flags: string) => run('ps', [flags, '-o', 'command=', '-p', String(pid)]);
    return findSocketInPs(await list('-ww'), await list('-wwE'));
  }
  // A tmux server can make its client run commands. So a process in a sandbox must not choose one.
  const namespace = await readlink(`/proc/${pid}/ns/pid`);
  if (namespace !== (await readlink('/proc/self/ns/pid'))) return undefined;
  return TMUX_ON_LINUX.exec(await readFile(`/proc/${pid}/environ`, 'utf8'))?.[1];
}

/**
 * Returns the socket in the output of `ps -E`, which puts the environment after the command line.
 * A prompt in that line, or the value of another variable, can look like `TMUX=…`, too.
 */
export function findSocketInPs(command: string, withEnvironment: string): string | undefined {
  const line = command.trimEnd();
  if (!withEnvironment.startsWith(line)) return undefined;
  const [only, ...more] = withEnvironment.slice(line.length).matchAll(TMUX_IN_PS);
  return more.length === 0 ? only?.[1] : undefined;
}

/**
 * Returns the device of the terminal whose keys go to a process, such as `/dev/pts/3`. Undefined
 * for a background service, and after Ctrl-Z. Rejects if the process has ended.
 */
export async function findForegroundDevice(pid: number): Promise<string | undefined> {
  const output = await run('ps', ['-o', 'stat=', '-o', 'tty=', '-p', String(pid)]);
  const [state = '', device] = output.trim().split(/\s+/);
  // `+`: in the foreground. `T`: stopped.
  return state.includes('+') && !state.startsWith('T') ? `/dev/${device}` : undefined;
}
