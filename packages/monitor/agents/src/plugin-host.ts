import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';

import {
  type PluginHost,
  type PluginMessage,
  SessionCalls,
  STOP_REASON,
} from '@aepkit/adapter-kit';
import { startProgram } from '@aepkit/installation/programs';
import { addListener, BoundedMap, own, ownString, systemTimers, within } from '@aepkit/utils';

import { findHookNode } from './hook-node.js';

/**
 * The hook command exits after being idle this long, unless a session is listening for messages.
 * The next call restarts it.
 */
const IDLE_MS = 60_000;
/** How much to buffer in the agent's memory before dropping calls. */
const MAX_WAITING_CHARS = 33_554_432;
/** How many sessions can listen for messages. The least recently active is evicted. */
const MAX_LISTENING = 32;
/** How long `flush` can delay the agent. */
const MAX_FLUSH_MS = 1000;
/**
 * Some agents run on Bun, which buffers smaller writes until the next tick and loses them on exit.
 */
const BUN_BUFFER_BYTES = 16_384;
/** Commands that a guardrail may hold. A message from the collector would come too late. */
const RISKY_GIT = /\b(?:add|stage|commit|reset|restore|checkout|switch|stash|clean|rm)\b/;

/**
 * Creates a plugin's host. It pipes calls to a hook command in a separate process, which only exits
 * once it has delivered them all. The agent therefore never waits for the collector or the disk,
 * and can exit at any time.
 *
 * @param url the plugin file's URL. It's in the hook folder, next to `aep.mjs` and a link to Node
 */
export function createPluginHost(agent: string, url: string): PluginHost {
  const outputListeners = new Set<(output: never) => Promise<void>>();
  const messageListeners = new Set<(message: PluginMessage) => Promise<void>>();
  const listening = new BoundedMap<true>(MAX_LISTENING);
  /** Armed pause points, by session. Rearming creates a new object, so it can be detected. */
  const armed = new BoundedMap<{ readonly ticket: string }>(MAX_LISTENING);
  /** Pending verdicts, by ticket. A string is the reason for refusing the waiting calls. */
  const verdicts = new Map<string, PromiseWithResolvers<string | undefined>>();
  let input: Writable | undefined;
  let idle: NodeJS.Timeout | undefined;
  let written: Promise<unknown> = Promise.resolve();

  const receive = guard((line: string) => {
    const value = JSON.parse(line) as unknown;
    const message = own(value, 'message') as PluginMessage | undefined;
    const ticket = ownString(value, 'gate');
    if (ticket !== undefined) {
      const reason = ownString(value, 'reason') ?? STOP_REASON;
      verdicts.get(ticket)?.resolve(own(value, 'verdict') === 'stop' ? reason : undefined);
    } else if (message === undefined) {
      for (const listener of outputListeners) void listener(value as never);
    } else if (message.type === 'gate') {
      armed.set(message.session, { ticket: ownString(message, 'ticket') ?? '' });
    } else {
      for (const listener of messageListeners) void listener(message);
    }
  });

  /** Once the hook command is gone, no verdict can arrive. */
  const releaseAll = (): void => {
    for (const { resolve } of verdicts.values()) resolve(undefined);
  };

  /** Returns false if the line is dropped. */
  const write = (value: unknown): boolean => {
    if (input?.writable !== true) {
      input = startHookCommand(agent, url, receive).on('close', releaseAll);
      if (listening.size > 0) input.write(toLine({ listen: [...listening.keys()] }));
    }
    if (input.writableLength > MAX_WAITING_CHARS) return false;
    written = new Promise((resolve) => input?.write(toLine(value), resolve)).catch(ignore);
    clearTimeout(idle);
    if (listening.size === 0) idle = setTimeout(() => input?.end(), IDLE_MS).unref();
    return true;
  };

  const send = guard((session: string, payload: Readonly<Record<string, unknown>>) => {
    write(payload);
    // Must match `formatTicket` in `@aepkit/hook-client`.
    if (isRiskyCall(payload)) {
      armed.set(session, { ticket: `${agent}//${encodeURIComponent(session)}` });
    }
    const listens = messageListeners.size > 0 && payload.hook_event_name !== 'SessionEnd';
    if (listens === (listening.touch(session) ?? false)) return;
    if (listens) listening.set(session, true);
    else listening.delete(session);
    write({ listen: [...listening.keys()] });
  });

  const waitForVerdict = (ticket: string): Promise<string | undefined> => {
    const known = verdicts.get(ticket);
    if (known !== undefined) return known.promise;
    if (!write({ gate: ticket })) return Promise.resolve(undefined);
    const verdict = Promise.withResolvers<string | undefined>();
    verdicts.set(ticket, verdict);
    return verdict.promise.finally(() => verdicts.delete(ticket));
  };

  const passPausePoint = async (session: string): Promise<string | undefined> => {
    const arming = armed.get(session);
    if (arming === undefined) return undefined;
    // A verdict that was requested earlier may not be about this call.
    const isShared = verdicts.has(arming.ticket);
    const refusal = await waitForVerdict(arming.ticket);
    if (refusal !== undefined) return refusal;
    if (!isShared && armed.get(session) === arming) armed.delete(session);
    return passPausePoint(session);
  };

  // Fill Bun's buffer to force out the last calls.
  if ('bun' in process.versions) {
    process.once('exit', () => {
      if (input?.writable === true) input.write(' '.repeat(BUN_BUFFER_BYTES));
    });
  }

  return {
    now: Date.now,
    guard,
    session: (id) => new SessionCalls(id, ({ payload }) => void send(id, payload)),
    onOutput: (listener) => addListener(outputListeners, guard(listener)),
    onMessage: (listener) => addListener(messageListeners, guard(listener)),
    passPausePoint: (session) => passPausePoint(session).catch(() => undefined),
    flush: () => within(systemTimers, MAX_FLUSH_MS, written).then(ignore),
  };
}

function isRiskyCall({
  hook_event_name: hook,
  tool_input: input,
}: Readonly<Record<string, unknown>>): boolean {
  const command = hook === 'PreToolUse' ? (ownString(input, 'command') ?? '') : '';
  return /\bgit\b/.test(command) && RISKY_GIT.test(command);
}

function toLine(value: unknown): string {
  // `node:readline` also treats U+2028 and U+2029 as line breaks.
  const json = JSON.stringify(value);
  return `${json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}

function startHookCommand(
  agent: string,
  url: string,
  receive: (line: string) => Promise<void>,
): Writable {
  const resolvePath = (name: string): string => fileURLToPath(new URL(name, url));
  // `process.execPath` would be the agent itself if that's a single-file executable.
  const node = findHookNode(resolvePath('.'));
  const child = startProgram(node, [resolvePath('aep.mjs'), 'hook', agent, '--lines'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    // Ctrl-C in the agent's terminal must not kill the hook command.
    detached: true,
  });
  const { stdin, stdout } = child as { stdin: Writable; stdout: Readable };
  child.on('error', ignore).on('close', () => stdin.destroy());
  child.unref();
  // Bun's pipes have no `unref`.
  for (const pipe of [stdin, stdout]) (pipe.on('error', ignore) as Partial<Socket>).unref?.();
  createInterface({ input: stdout })
    .on('error', ignore)
    .on('line', (line) => void receive(line));
  return stdin;
}

/** Returns a handler that never throws or rejects. */
function guard<Args extends unknown[]>(
  handler: (...args: Args) => unknown,
): (...args: Args) => Promise<void> {
  return async (...args) => {
    try {
      await handler(...args);
    } catch {
      // Throwing could end the agent's turn, and logging would corrupt its screen.
    }
  };
}

function ignore(): undefined {
  return undefined;
}
