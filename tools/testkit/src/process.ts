import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';

import { Watcher } from './waiting.js';

/** How to start a program. */
interface LaunchOptions {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** Written to standard input, which is then closed. Without it standard input stays open. */
  readonly input?: string | Uint8Array;
}

/** A running program. */
export type Launched = ReturnType<typeof launch>;

/** Exit code, signal and output of a program that has ended. */
export type Exit = Awaited<Launched['exit']>;

const running = new Set<ChildProcess>();
const killAll = (): void => running.forEach((child) => child.kill('SIGKILL'));
process.once('exit', killAll);
// The test runner stops a hanging worker with a signal. Node does not emit 'exit' then.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
  process.once(signal, () => {
    killAll();
    // This listener is gone now, so the signal has its usual effect.
    process.kill(process.pid, signal);
  });
}

/** Starts a program with this Node and follows its output. */
export function launchNode(script: string, options: LaunchOptions = {}): Launched {
  return launch(process.execPath, { ...options, args: [script, ...(options.args ?? [])] });
}

/** Starts a program and follows its output. It is killed with the test process at the latest. */
export function launch(command: string, { args = [], env, cwd, input }: LaunchOptions = {}) {
  const child = spawn(command, args, { env: { ...process.env, ...env }, cwd });
  // After a failed start, `kill` would signal an arbitrary pid, often our own process group.
  if (child.pid !== undefined) running.add(child);
  const output = { stdout: '', stderr: '' };
  const watcher = new Watcher();
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
      watcher.wake();
    });
  }
  // A program may end without reading its input.
  child.stdin.on('error', () => undefined);
  if (input !== undefined) child.stdin.end(input);
  const exit = once(child, 'close').then(() => {
    running.delete(child);
    watcher.end(`${output.stdout}\n${output.stderr}`);
    return { code: child.exitCode, signal: child.signalCode, ...output };
  });
  // The program could not start.
  exit.catch((error: unknown) => watcher.end(String(error)));
  return {
    child: child as ChildProcess,
    exit,
    /** Returns all output so far. */
    stdout: () => output.stdout,
    stderr: () => output.stderr,
    /**
     * Waits until standard output or standard error matches. Rejects with the output if the program
     * ends first.
     */
    output: (pattern: RegExp) =>
      watcher.until(pattern, () => pattern.exec(output.stdout) ?? pattern.exec(output.stderr)),
    /** Sends a signal and waits for the end. */
    stop(signal: NodeJS.Signals = 'SIGTERM') {
      if (running.has(child)) child.kill(signal);
      return exit;
    },
  };
}

/** Result of {@link tempDir}. */
export type TempDir = Awaited<ReturnType<typeof tempDir>>;

/** Creates an empty folder. `await using` or `remove()` removes it. */
export async function tempDir() {
  // No prefix, to leave room for the path of a socket.
  const path = await mkdtemp(tmpdir() + sep);
  // Retries, since a child process that was just told to exit may still be writing.
  const remove = (): Promise<void> => rm(path, { recursive: true, force: true, maxRetries: 5 });
  return {
    path,
    file: (...parts: string[]) => join(path, ...parts),
    remove,
    [Symbol.asyncDispose]: remove,
  };
}
