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
 * Silence after which the hook command may end, in milliseconds. The next call starts a new one. It
 * stays while a session listens for messages.
 */
const IDLE_MS = 60_000;
/**
 * Maximum size of the calls that wait in the agent's memory, in characters. Further calls are
 * dropped.
 */
const MAX_WAITING_CHARS = 33_554_432;
/** Sessions that listen for messages. The one that has been silent for longest gives way. */
const MAX_LISTENING = 32;
/** Longest time that `flush` delays the agent, in milliseconds. */
const MAX_FLUSH_MS = 1000;
/**
 * Some agents run on Bun instead of Node. It collects smaller writes until the next tick, and loses
 * them if the agent exits before.
 */
const BUN_BUFFER_BYTES = 16_384;
/** Commands that a guardrail may hold. A message from the collector would come too late. */
const RISKY_GIT = /\b(?:add|stage|commit|reset|restore|checkout|switch|stash|clean|rm)\b/;

/**
 * Creates the host of a plugin. The host writes calls to a hook command, a separate process that
 * ends only after it has passed all calls on. So the agent waits neither for the collector nor for
 * the disk, and can exit at any time.
 *
 * @param url URL of the plugin file. It is in the hook folder, beside the hook command `aep.mjs`
 *   and a link to Node
 */
export function createPluginHost(agent: string, url: string): PluginHost {
  const outputListeners = new Set<(output: never) => Promise<void>>();
  const messageListeners = new Set<(message: PluginMessage) => Promise<void>>();
  const listening = new BoundedMap<true>(MAX_LISTENING);
  /** By session. Each time its pause point is armed, it gets a new object. */
  const armed = new BoundedMap<{ readonly ticket: string }>(MAX_LISTENING);
  /** By ticket: the verdict for which tool calls wait. A string is why they must not run. */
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

  /** Without a hook command, no verdict can come. */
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
    // As `formatTicket` of `@aepkit/hook-client` makes it for a plugin.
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

  // Fill the buffer of Bun, so that it writes the last calls.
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
  // For `node:readline`, U+2028 and U+2029 end a line, too.
  const json = JSON.stringify(value);
  return `${json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}

function startHookCommand(
  agent: string,
  url: string,
  receive: (line: string) => Promise<void>,
): Writable {
  const resolvePath = (name: string): string => fileURLToPath(new URL(name, url));
  // Not `process.execPath`: that is the agent itself, if it is one compiled file.
  const node = findHookNode(resolvePath('.'));
  const child = startProgram(node, [resolvePath('aep.mjs'), 'hook', agent, '--lines'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    // Ctrl-C in the agent's terminal must not end the hook command.
    detached: true,
  });
  const { stdin, stdout } = child as { stdin: Writable; stdout: Readable };
  child.on('error', ignore).on('close', () => stdin.destroy());
  child.unref();
  // The pipes of Bun cannot be unreferenced.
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
      // An error in a plugin can end the agent's turn, and output would damage its screen.
    }
  };
}

function ignore(): undefined {
  return undefined;
}
