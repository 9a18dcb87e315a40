import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';

import { type PluginHost, SessionCalls } from '@aepkit/adapter-kit';
import { addListener, systemTimers, within } from '@aepkit/utils';

/**
 * Silence after which the hook command may end, in milliseconds. The next call starts a new one.
 */
const IDLE_MS = 60_000;
/**
 * Maximum size of the calls that wait in the agent's memory, in characters. Further calls are
 * dropped.
 */
const MAX_WAITING_CHARS = 33_554_432;
/** Longest time that `flush` delays the agent, in milliseconds. */
const MAX_FLUSH_MS = 1000;
/**
 * Some agents run on Bun instead of Node. It collects smaller writes until the next tick, and loses
 * them if the agent exits before.
 */
const BUN_BUFFER_BYTES = 16_384;

/**
 * Creates the host of a plugin. The host writes calls to a hook command, a separate process that
 * ends only after it has passed all calls on. So the agent waits neither for the collector nor for
 * the disk, and can exit at any time.
 *
 * @param url URL of the plugin file. It is in the hook folder, beside the hook command `aep.mjs`
 *   and a link to Node
 */
export function createPluginHost(agent: string, url: string): PluginHost {
  const listeners = new Set<(line: string) => Promise<void>>();
  let input: Writable | undefined;
  let idle: NodeJS.Timeout | undefined;
  let written: Promise<unknown> = Promise.resolve();

  const send = guard((payload: unknown) => {
    if (input?.writable !== true) input = startHookCommand(agent, url, listeners);
    if (input.writableLength > MAX_WAITING_CHARS) return;
    // For `node:readline`, U+2028 and U+2029 end a line, too.
    const json = JSON.stringify(payload);
    const line = `${json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
    written = new Promise((resolve) => input?.write(line, resolve)).catch(ignore);
    clearTimeout(idle);
    idle = setTimeout(() => input?.end(), IDLE_MS).unref();
  });

  // Fill the buffer of Bun, so that it writes the last calls.
  if ('bun' in process.versions) {
    process.once('exit', () => {
      if (input?.writable === true) input.write(' '.repeat(BUN_BUFFER_BYTES));
    });
  }

  return {
    now: Date.now,
    guard,
    session: (id) => new SessionCalls(id, ({ payload }) => void send(payload)),
    onReply: (listener) =>
      addListener(
        listeners,
        guard((line: string) => listener(JSON.parse(line) as never)),
      ),
    flush: () => within(systemTimers, MAX_FLUSH_MS, written).then(ignore),
  };
}

function startHookCommand(
  agent: string,
  url: string,
  listeners: Iterable<(line: string) => Promise<void>>,
): Writable {
  const resolvePath = (name: string): string => fileURLToPath(new URL(name, url));
  // Not `process.execPath`: that is the agent itself, if it is one compiled file.
  const node = existsSync(resolvePath('node')) ? resolvePath('node') : 'node';
  const child = spawn(node, [resolvePath('aep.mjs'), 'hook', agent, '--lines'], {
    // Windows would look for `node` in the project first.
    cwd: resolvePath('.'),
    // The data folder contains the hook folder. `slice` drops the final slash. The agent's options
    // for Node are not meant for this process.
    env: { ...process.env, AEP_DATA: resolvePath('..').slice(0, -1), NODE_OPTIONS: '' },
    stdio: ['pipe', 'pipe', 'ignore'],
    // Ctrl-C in the agent's terminal must not end the hook command.
    detached: true,
    windowsHide: true,
  });
  child.on('error', ignore).on('close', () => child.stdin.destroy());
  child.unref();
  // The pipes of Bun cannot be unreferenced.
  for (const pipe of [child.stdin, child.stdout]) {
    (pipe.on('error', ignore) as Partial<Socket>).unref?.();
  }
  createInterface({ input: child.stdout })
    .on('error', ignore)
    .on('line', (line) => {
      for (const listener of listeners) void listener(line);
    });
  return child.stdin;
}

/** Returns a handler that never throws or rejects. */
function guard<Args extends unknown[]>(
  handler: (...args: Args) => unknown,
): (...args: Args) => Promise<void> {
  return async (...args) => {
    try {
      await handler(...args);
    } catch {
      // An error in a plugin can end the agent's turn, and output would damage its screen.
    }
  };
}

function ignore(): undefined {
  return undefined;
}
