import { type PluginHost, type PluginMessage, SessionCalls } from '@aepkit/adapters/kit';
import {
  addListener,
  BoundedMap,
  type JsonObject,
  type JsonValue,
  own,
  ownString,
  systemTimers,
  within,
} from '@aepkit/utils';

import { HookProcess } from './hook-process.js';

/** How many sessions can listen for messages. The least recently active is evicted. */
const MAX_SESSIONS = 32;
const FLUSH_TIMEOUT_MS = 1000;

/**
 * Creates a plugin's host. It pipes calls to a hook command in a separate process, which only exits
 * once it has delivered them all. The agent therefore never waits for the monitor or the disk,
 * and can exit at any time.
 *
 * @param url the plugin file's URL. It's in the hook folder, next to `aep.mjs` and a link to Node
 */
export function createPluginHost(agent: string, url: string): PluginHost {
  const outputListeners = new Set<(output: JsonValue) => Promise<void>>();
  const messageListeners = new Set<(message: PluginMessage) => Promise<void>>();
  const subscriptions = new BoundedMap<true>(MAX_SESSIONS);
  /** The sessions that need a verdict before their next tool call. Rearming creates a new entry. */
  const armed = new BoundedMap<{ readonly ticket: string }>(MAX_SESSIONS);
  let child: HookProcess | undefined;

  function ensureProcess(): HookProcess {
    if (child?.isOpen === true) return child;
    const keepAlive = (): boolean => subscriptions.size > 0;
    child = new HookProcess({ agent, pluginUrl: url, onLine: dispatch, keepAlive });
    if (subscriptions.size > 0) child.write({ listen: [...subscriptions.keys()] });
    return child;
  }

  function dispatch(value: JsonValue): void {
    const message = own(value, 'message') as PluginMessage | undefined;
    if (message === undefined) {
      for (const listener of outputListeners) void listener(value);
    } else if (message.type === 'gate') {
      armed.set(message.session, { ticket: ownString(message, 'ticket') ?? '' });
    } else {
      for (const listener of messageListeners) void listener(message);
    }
  }

  async function passPausePoint(session: string): Promise<string | undefined> {
    const entry = armed.get(session);
    if (entry === undefined) return undefined;
    const hook = ensureProcess();
    // A verdict that was requested earlier may not be about this call.
    const isShared = hook.isAwaitingVerdict(entry.ticket);
    const refusal = await hook.requestVerdict(entry.ticket);
    if (refusal !== undefined) return refusal;
    if (!isShared && armed.get(session) === entry) armed.delete(session);
    return passPausePoint(session);
  }

  const send = guard((session: string, payload: JsonObject) => {
    ensureProcess().write(payload);
    const shouldListen = messageListeners.size > 0 && payload.hook_event_name !== 'SessionEnd';
    if (shouldListen === (subscriptions.touch(session) ?? false)) return;
    if (shouldListen) subscriptions.set(session, true);
    else subscriptions.delete(session);
    ensureProcess().write({ listen: [...subscriptions.keys()] });
  });

  if ('bun' in process.versions) process.once('exit', () => child?.flushBunBuffer());

  return {
    now: Date.now,
    guard,
    session: (id) => new SessionCalls(id, ({ payload }) => void send(id, payload)),
    onOutput: (listener) => addListener(outputListeners, guard(listener)),
    onMessage: (listener) => addListener(messageListeners, guard(listener)),
    passPausePoint: (session) => passPausePoint(session).catch(() => undefined),
    flush: guard(() => child && within(systemTimers, FLUSH_TIMEOUT_MS, child.lastWrite)),
  };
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
