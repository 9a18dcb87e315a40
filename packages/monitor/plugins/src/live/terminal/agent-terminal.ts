// Queries the operating system about a process's terminal.
import { runProgram } from '@aepkit/agents/installation/programs';
import { readPidNamespace, readProcessEnvironment } from '@aepkit/utils/proc';

import type { ForegroundAgent } from './pane.js';

/** Applies to `ps` and to each request to a terminal. */
export const TIMEOUT_MS = 5000;

/** Runs a program without a shell, and returns its output. Rejects if it fails or hangs. */
export function run(program: string, args: readonly string[], input?: string): Promise<string> {
  return runProgram(program, args, { input, timeoutMs: TIMEOUT_MS });
}

/**
 * Returns a reader for a process's initial environment, or undefined if it's sandboxed. If the
 * process has exited, this returns undefined on Linux and rejects elsewhere.
 */
export async function readVariables(pid: number): Promise<ForegroundAgent['variable'] | undefined> {
  if (process.platform !== 'linux') {
    const list = (flags: string) => run('ps', [flags, '-o', 'command=', '-p', String(pid)]);
    const command = await list('-ww');
    const withEnvironment = await list('-wwE');
    return (name) => findVariableInPs(name, command, withEnvironment);
  }
  // A tmux server can make its clients run commands, so a sandboxed process must not choose one.
  const namespace = readPidNamespace(pid);
  if (namespace === undefined || namespace !== readPidNamespace()) return undefined;
  const environment = readProcessEnvironment(pid);
  return (name) => environment.get(name);
}

/**
 * Extracts a variable from the output of `ps -E`, which appends the environment to the command
 * line. A prompt in the arguments, or another variable's value, can also look like `NAME=…`.
 */
export function findVariableInPs(
  name: string,
  command: string,
  withEnvironment: string,
): string | undefined {
  const line = command.trimEnd();
  if (!withEnvironment.startsWith(line)) return undefined;
  const entries = withEnvironment
    .slice(line.length)
    .trimEnd()
    .split(/ (?=\w+=)/);
  const [only, ...more] = entries.filter((entry) => entry.startsWith(`${name}=`));
  return more.length === 0 ? only?.slice(name.length + 1) : undefined;
}

/**
 * Returns the terminal device that has this process in the foreground, such as `/dev/pts/3`.
 * Returns undefined for a background service or after Ctrl-Z, and rejects if the process is gone.
 */
export async function findForegroundDevice(pid: number): Promise<string | undefined> {
  const output = await run('ps', ['-o', 'stat=', '-o', 'tty=', '-p', String(pid)]);
  const [state = '', device] = output.trim().split(/\s+/);
  // `+`: in the foreground. `T`: stopped.
  return state.includes('+') && !state.startsWith('T') ? `/dev/${device}` : undefined;
}

/** Returns whether a process is stopped, as it is after Ctrl-Z. Never rejects. */
export async function isSuspended(pid: number): Promise<boolean> {
  const state = await run('ps', ['-o', 'stat=', '-p', String(pid)]).catch(() => '');
  return state.trim().startsWith('T');
}

/** Runs `ps`, and returns each number that it prints. Rejects if no process matches. */
export async function queryPs(...args: string[]): Promise<number[]> {
  return Array.from((await run('ps', args)).matchAll(/\d+/g), Number);
}

/**
 * Returns whether a terminal is in raw mode. A program that doesn't read single keys, such as a
 * script, would leave our input for the shell to run. Never rejects.
 */
export async function readsKeys(device: string): Promise<boolean> {
  const args = [process.platform === 'linux' ? '-F' : '-f', device, '-a'];
  return (await run('stty', args).catch(() => '')).includes('-icanon');
}
