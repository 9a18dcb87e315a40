// Entry `@aepkit/commands/testing`: runs commands inside the test's process.
import { EventEmitter } from 'node:events';
import { PassThrough, Writable } from 'node:stream';

import { Wakeup } from '@aepkit/utils';

import type { Host } from './context.js';

export interface TestHostOptions {
  /**
   * The whole environment.
   *
   * @defaultValue empty
   */
  readonly env?: Host['env'] | undefined;
  /**
   * The reported working directory. Relative paths still resolve against the real one.
   *
   * @defaultValue `process.cwd()`
   */
  readonly cwd?: string | undefined;
  /** Written to standard input, which is then closed. By default, standard input stays open. */
  readonly input?: string | Uint8Array | undefined;
  /**
   * Makes the standard streams act as a 100×30 terminal.
   *
   * @defaultValue false
   */
  readonly terminal?: boolean | undefined;
}

/** Creates a stand-in for `process` that records its output. `emit` sends it a signal. */
export function createTestHost({
  env = {},
  cwd = process.cwd(),
  input,
  terminal = false,
}: TestHostOptions = {}) {
  const written = { stdout: '', stderr: '' };
  const changed = new Wakeup();
  const size = terminal ? { columns: 100, rows: 30 } : { columns: 0, rows: 0 };

  function record(name: keyof typeof written) {
    const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
    const stream = new Writable({
      write(chunk: Buffer, _encoding, done) {
        written[name] += decoder.decode(chunk, { stream: true });
        changed.wake();
        done();
      },
    });
    return Object.assign(stream, { isTTY: terminal, ...size });
  }

  const stdin = Object.assign(new PassThrough(), { isTTY: terminal, setRawMode: () => undefined });
  if (input !== undefined) stdin.end(input);
  return Object.assign(new EventEmitter(), {
    stdin,
    stdout: record('stdout'),
    stderr: record('stderr'),
    env,
    cwd: () => cwd,
    exit: () => undefined,
    written,
    changed,
  }) satisfies Host;
}

export type RunningCommand = ReturnType<typeof startInProcess>;

/** Starts a program with a test host, and follows its output. `main` returns the exit code. */
export function startInProcess(main: (host: Host) => Promise<number>, options?: TestHostOptions) {
  const host = createTestHost(options);
  const { written, changed } = host;
  let hasEnded = false;
  const exit = main(host)
    .then((code) => ({ code, ...written }))
    .finally(() => {
      hasEnded = true;
      changed.wake();
    });
  return {
    stdin: host.stdin,
    exit,
    /** Returns the output so far. */
    stdout: () => written.stdout,
    stderr: () => written.stderr,
    /** Waits until either output matches. Rejects with the output if the program ends first. */
    async output(pattern: RegExp): Promise<RegExpExecArray> {
      for (;;) {
        const match = pattern.exec(written.stdout) ?? pattern.exec(written.stderr);
        if (match !== null) return match;
        if (hasEnded) {
          throw new Error(
            `the output ended without ${pattern}:\n${written.stdout}\n${written.stderr}`,
          );
        }
        await changed.wait();
      }
    },
    /** Sends a signal and waits for the end. Throws if the program doesn't handle that signal. */
    stop(signal: 'SIGINT' | 'SIGTERM' = 'SIGTERM') {
      if (!hasEnded && !host.emit(signal)) throw new Error(`the program has no ${signal} handler`);
      return exit;
    },
  };
}
