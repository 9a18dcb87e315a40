import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';

import { STOP_REASON } from '@aepkit/adapters/kit';
import { ignoreErrors, type JsonValue, own, ownString } from '@aepkit/utils';

import { findHookNode } from './hook-node.js';
import { startProgram } from './installation/programs/index.js';

const IDLE_TIMEOUT_MS = 60_000;
/** How much to buffer in the agent's memory before dropping calls. */
const MAX_BUFFERED_CHARS = 33_554_432;
/** Bun buffers smaller writes until the next tick, and loses them on exit. */
const BUN_BUFFER_BYTES = 16_384;

const noop = (): undefined => undefined;

interface HookProcessOptions {
  readonly agent: string;
  readonly pluginUrl: string;
  /** Receives every line of output other than verdicts. */
  readonly onLine: (value: JsonValue) => void;
  /** Whether the process must keep running while idle. */
  readonly keepAlive: () => boolean;
}

/** One run of `aep hook --lines`, which exchanges JSON lines with a plugin over stdio. */
export class HookProcess {
  lastWrite: Promise<unknown> = Promise.resolve();
  readonly #options: HookProcessOptions;
  readonly #stdin: Writable;
  readonly #verdicts = new Map<string, PromiseWithResolvers<string | undefined>>();
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(options: HookProcessOptions) {
    this.#options = options;
    this.#stdin = spawnHook(options, (line) => ignoreErrors(() => this.#handleLine(line)));
    // No verdict can arrive now, so let the waiting calls run.
    this.#stdin.on('close', () => {
      for (const { resolve } of this.#verdicts.values()) resolve(undefined);
    });
  }

  get isOpen(): boolean {
    return this.#stdin.writable;
  }

  /** Returns false if the line is dropped. */
  write(value: unknown): boolean {
    if (this.#stdin.writableLength > MAX_BUFFERED_CHARS) return false;
    this.lastWrite = new Promise((done) => this.#stdin.write(toLine(value), done)).catch(noop);
    clearTimeout(this.#idleTimer);
    if (!this.#options.keepAlive()) {
      this.#idleTimer = setTimeout(() => this.#stdin.end(), IDLE_TIMEOUT_MS).unref();
    }
    return true;
  }

  flushBunBuffer(): void {
    if (this.isOpen) this.#stdin.write(' '.repeat(BUN_BUFFER_BYTES));
  }

  isAwaitingVerdict(ticket: string): boolean {
    return this.#verdicts.has(ticket);
  }

  /** Resolves to the reason for refusing the waiting calls, or undefined if they may run. */
  requestVerdict(ticket: string): Promise<string | undefined> {
    const pendingVerdict = this.#verdicts.get(ticket);
    if (pendingVerdict !== undefined) return pendingVerdict.promise;
    if (!this.write({ gate: ticket })) return Promise.resolve(undefined);
    const verdict = Promise.withResolvers<string | undefined>();
    this.#verdicts.set(ticket, verdict);
    return verdict.promise.finally(() => this.#verdicts.delete(ticket));
  }

  #handleLine(line: string): void {
    const value = JSON.parse(line) as JsonValue;
    const ticket = ownString(value, 'gate');
    const reason = ownString(value, 'reason') ?? STOP_REASON;
    if (ticket === undefined) this.#options.onLine(value);
    else this.#verdicts.get(ticket)?.resolve(own(value, 'verdict') === 'stop' ? reason : undefined);
  }
}

function toLine(value: unknown): string {
  // `node:readline` also treats U+2028 and U+2029 as line breaks.
  const json = JSON.stringify(value);
  return `${json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}

function spawnHook(
  { agent, pluginUrl }: HookProcessOptions,
  onLine: (line: string) => void,
): Writable {
  const resolvePath = (name: string): string => fileURLToPath(new URL(name, pluginUrl));
  // `process.execPath` would be the agent itself if that's a single-file executable.
  const node = findHookNode(resolvePath('.'));
  const child = startProgram(node, [resolvePath('aep.mjs'), 'hook', agent, '--lines'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    // Ctrl-C in the agent's terminal must not kill the hook command.
    detached: true,
  });
  const { stdin, stdout } = child as { stdin: Writable; stdout: Readable };
  child.on('error', noop).on('close', () => stdin.destroy());
  child.unref();
  // Bun's pipes have no `unref`.
  for (const pipe of [stdin, stdout]) (pipe.on('error', noop) as Partial<Socket>).unref?.();
  createInterface({ input: stdout }).on('error', noop).on('line', onLine);
  return stdin;
}
