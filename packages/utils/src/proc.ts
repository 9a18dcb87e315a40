// Reads process information from Linux's `/proc`. On other systems, every process appears to have
// exited. Reads are synchronous, because these files never touch a disk.
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

import { ignoreErrors } from './values.js';

/** Field indexes in `/proc/PID/stat`, counting from after the program name. */
const FIELD = { state: 0, parent: 1, threads: 17, start: 19 };

export interface ProcessStat {
  /** The program name, truncated to 15 bytes. */
  readonly program: string;
  /** Id of the parent process. */
  readonly parent: number;
  /** Start time in hundredths of a second since boot, which disambiguates a reused pid. */
  readonly start: number;
  /** Whether the main thread has exited. The process stays listed until its parent reaps it. */
  readonly hasExited: boolean;
  /** The thread count, including a main thread that has exited. */
  readonly threads: number;
}

/**
 * Reads `/proc/PID/stat`.
 *
 * @throws Error `ENOENT` or `ESRCH` if there's no such process
 * @throws RangeError if the format isn't recognized
 */
export function readProcessStat(pid: number): ProcessStat {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name is in parentheses, and can contain any character.
  const end = text.lastIndexOf(')');
  const fields = text.slice(end + 2).split(' ');
  const start = Number(fields[FIELD.start]);
  if (!Number.isInteger(start)) throw new RangeError(`/proc/${pid}/stat has no start time`);
  return {
    program: text.slice(text.indexOf('(') + 1, end),
    parent: Number(fields[FIELD.parent]),
    start,
    hasExited: fields[FIELD.state] === 'Z' || fields[FIELD.state] === 'X',
    threads: Number(fields[FIELD.threads]),
  };
}

/** Returns the environment that a process started with. Empty if it's gone, or another user's. */
export function readProcessEnvironment(pid: number): ReadonlyMap<string, string> {
  const entries = readList(pid, 'environ').map((entry) => {
    const [name = '', value = ''] = entry.split(/=(.*)/s, 2);
    return [name, value] as const;
  });
  // As with `getenv`, the first of two entries with the same name counts.
  return new Map(entries.reverse());
}

/** Returns the program and arguments of a process. Empty if it's gone. */
export function readProcessCommand(pid: number): readonly string[] {
  return readList(pid, 'cmdline');
}

/** Returns the working directory of a process. Undefined if it's gone, or another user's. */
export function readProcessFolder(pid: number): string | undefined {
  return ignoreErrors(() => readlinkSync(`/proc/${pid}/cwd`));
}

/** Returns the ids of a process's children. Undefined if the system doesn't list them. */
export function listChildProcesses(pid: number): readonly number[] | undefined {
  if (!existsSync(`/proc/${pid}/task/${pid}/children`)) return undefined;
  const threads = ignoreErrors(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  const lists = threads.map((thread) => readText(`/proc/${pid}/task/${thread}/children`));
  return lists.flatMap((list) => list.match(/\d+/g) ?? []).map(Number);
}

/** Returns a process's pid namespace, such as `pid:[4026531836]`. */
export function readPidNamespace(pid: number | 'self' = 'self'): string | undefined {
  return ignoreErrors(() => readlinkSync(`/proc/${pid}/ns/pid`));
}

/** Returns this boot's UUID. A pid is only meaningful within one boot and namespace. */
export function readBootId(): string | undefined {
  return readText('/proc/sys/kernel/random/boot_id').trim() || undefined;
}

function readList(pid: number, name: string): string[] {
  return readText(`/proc/${pid}/${name}`).split('\0').slice(0, -1);
}

function readText(path: string): string {
  return ignoreErrors(() => readFileSync(path, 'utf8')) ?? '';
}
