// Finds and ends the processes of a case.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Environments make the output of `ps` long. */
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
/** A process can start another one between the listing and the signal. */
const MAX_ROUNDS = 20;

/**
 * Returns the living processes whose HOME is `home`, oldest first, as `{ pid, parent, words }`.
 * Unlike a search from parent to child, this finds servers that have detached themselves.
 * `words` has the command line, followed by the environment.
 */
export async function findProcesses(home) {
  const { stdout } = await promisify(execFile)('ps', ['axeww', '-o', 'pid=,ppid=,stat=,args='], {
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  return stdout.split('\n').flatMap((line) => {
    const [pid, parent, state, ...words] = line.trim().split(/\s+/);
    if (!words.includes(`HOME=${home}`) || state.startsWith('Z')) return [];
    return [{ pid: Number(pid), parent: Number(parent), words }];
  });
}

/** Ends all processes whose HOME is `home`. */
export async function endProcesses(home) {
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const found = await findProcesses(home);
    if (found.length === 0) return;
    // Stop them all first, so that none reacts to the end of another.
    for (const { pid } of found) signal(pid, 'SIGSTOP');
    for (const { pid } of found) signal(pid, 'SIGKILL');
  }
  throw new Error(`cannot end the processes whose HOME is ${home}`);
}

/** Sends a signal to a process, unless it has ended. */
export function signal(pid, name) {
  try {
    process.kill(pid, name);
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}
