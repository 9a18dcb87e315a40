import { once } from 'node:events';
import { homedir } from 'node:os';
import type { Readable, Writable } from 'node:stream';

import type { UserEnvironment } from '@aepkit/config/internal/folders';
import { BoundedMap, ignoreErrors } from '@aepkit/utils';

import { UsageError } from './command.js';
import type { LocalServer } from './local-server.js';
import { escapeText } from './terminal.js';

type Input = Readable & { readonly isTTY: boolean };
type Output = Writable & {
  readonly isTTY: boolean;
  readonly columns: number;
  readonly rows: number;
};

/** The part of `process` that commands use. Pass `process` itself, or a stand-in. */
export interface Host {
  readonly stdin: Input;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
  cwd(): string;
  once(signal: 'SIGINT' | 'SIGTERM', listener: () => void): unknown;
  off(signal: 'SIGINT' | 'SIGTERM', listener: () => void): unknown;
  exit(): void;
}

/** How many topics `sayOnce` remembers. Beyond that, a message can appear twice. */
const MAX_REPORTED = 1000;
const MAX_BATCH_CHARS = 32_768;
/** A script that has lost one of these would otherwise act on your own server, as its owner. */
const NEVER_EMPTY = ['AEP_URL', 'AEP_TOKEN'];

/** A command's view of the outside world, for one run. */
export class Context {
  /** A command sets this if it fails after printing its result. Otherwise it throws CliError. */
  exitCode = 0;
  /** The user's own collector or monitor. Without it, commands need `--url` or `AEP_URL`. */
  readonly local: LocalServer | undefined;
  /** Where this command has found the user's own server. Once it stops, these get no token. */
  readonly ownOrigins = new Set<string>();
  readonly host: Host;
  readonly #reported = new BoundedMap<true>(MAX_REPORTED);
  readonly #interruption = new AbortController();
  readonly #interrupt = (): void => this.#interruption.abort();
  #progress = '';
  #batch = '';

  constructor(host: Host, local?: LocalServer) {
    this.host = host;
    this.local = local;
  }

  // The streams are getters, because Node opens them lazily on first access.
  get stdin(): Input {
    return this.host.stdin;
  }

  get stdout(): Output {
    return this.host.stdout;
  }

  get stderr(): Output {
    return this.host.stderr;
  }

  get env(): Host['env'] {
    return this.host.env;
  }

  /** The environment to pass to `@aepkit/config/internal/folders`. */
  get user(): UserEnvironment {
    const home = this.getEnv(process.platform === 'win32' ? 'USERPROFILE' : 'HOME');
    return { platform: process.platform, env: this.env, home: home ?? homedir() };
  }

  /**
   * Returns the working directory.
   *
   * @throws {@link CliError} if it was removed, so call this before doing any work
   */
  cwd(): string {
    const folder = this.findCwd();
    if (folder !== undefined) return folder;
    throw new UsageError('the working directory no longer exists. Change to another one');
  }

  /** Returns the working directory, or undefined if it was removed. */
  findCwd(): string | undefined {
    return ignoreErrors(() => this.host.cwd());
  }

  /**
   * Returns an environment variable. An empty one counts as unset.
   *
   * @throws {@link CliError} if `AEP_URL` or `AEP_TOKEN` is empty
   */
  getEnv(name: string): string | undefined {
    if (NEVER_EMPTY.includes(name) && this.env[name]?.trim() === '') {
      throw new UsageError(`${name} is empty. Give it a value, or unset it if you don't need it`);
    }
    return this.env[name] === '' ? undefined : this.env[name];
  }

  /** Writes lines to standard output. Waits for a slow reader, and rejects if `signal` aborts. */
  async print(lines: string | readonly string[], signal?: AbortSignal): Promise<void> {
    const all = typeof lines === 'string' ? [lines] : lines;
    const text = all.map((line) => `${line}\n`).join('');
    this.flush();
    if (!this.stdout.write(text)) await once(this.stdout, 'drain', { signal });
  }

  /** Like {@link print}, but waits until the line has left this process. */
  printThrough(line: string): Promise<void> {
    this.flush();
    return new Promise((resolve, reject) => {
      this.stdout.write(`${line}\n`, (error) => (error ? reject(error) : resolve()));
    });
  }

  /**
   * Like {@link print}, but lines share one write until the program next waits for something. Call
   * {@link flush} after the last one.
   */
  async printBatched(line: string): Promise<void> {
    if (this.#batch === '') process.nextTick(() => this.flush());
    this.#batch += `${line}\n`;
    if (this.#batch.length >= MAX_BATCH_CHARS) this.flush();
    if (this.stdout.writableNeedDrain) await once(this.stdout, 'drain');
  }

  /** Writes the lines that {@link printBatched} holds. */
  flush(): void {
    const text = this.#batch;
    this.#batch = '';
    if (text !== '') this.stdout.write(text);
  }

  /** Writes a human-readable line to standard error, with control characters escaped. */
  say(text: string): void {
    this.flush();
    this.showProgress('');
    this.stderr.write(`${escapeText(text)}\n`);
  }

  /** Like {@link say}, but only the first time for each topic. */
  sayOnce(text: string, topic = text): void {
    if (!this.#reported.has(topic)) this.say(text);
    this.#reported.set(topic, true);
  }

  /** Shows a progress line if stderr is a terminal. An empty string or {@link say} clears it. */
  showProgress(text: string): void {
    if (text !== this.#progress && this.stderr.isTTY) this.stderr.write(`\r\u001b[K${text}`);
    this.#progress = text;
  }

  /** If a command sets this, the program waits for it before it exits for a failed output. */
  onOutputFailure: (() => Promise<unknown>) | undefined;

  /** Returns a signal that the first Ctrl-C or SIGTERM aborts. A second Ctrl-C ends the program. */
  interruptSignal(): AbortSignal {
    // Keep to one listener: once it has fired, Node exits at the next signal.
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      this.host.off(name, this.#interrupt);
      this.host.once(name, this.#interrupt);
    }
    return this.#interruption.signal;
  }
}
