// Messages to the plugin inside an agent. Its hook command fetches each one with a long poll.
import { addAbortListener } from 'node:events';

import type { JsonObject } from '@aepkit/envelope';
import { LISTEN_MS, RELEASED } from '@aepkit/hook-client/protocol';
import { backgroundTimers, BoundedMap, within } from '@aepkit/utils';

import type { AgentPlugins } from './services.js';
import { type SessionName, toSessionKey } from './session-name.js';

/** Sessions that can listen at a time. The one with the oldest poll gives way. */
const MAX_LISTENERS = 256;
/** Time in which a hook command polls again after a message, in milliseconds. */
const NEXT_POLL_MS = 3000;

/** Ends a poll. */
type Respond = (message?: JsonObject) => void;

/** The poll of a session, or the next one if a message has just ended it. */
interface Listener {
  respond: Respond | undefined;
  /** End of the time for the next poll, in milliseconds since 1970. */
  dueAt: number;
  /** Resolves with the next poll. */
  readonly next: PromiseWithResolvers<true>;
}

/** The polls of all plugins. */
export class PluginListeners implements AgentPlugins {
  readonly #listeners = new BoundedMap<Listener>(MAX_LISTENERS, {
    onEvict: ({ respond }) => respond?.(),
  });

  isListening(name: SessionName): boolean {
    const listener = this.#listeners.get(toSessionKey(name));
    return listener?.respond !== undefined || Date.now() < (listener?.dueAt ?? 0);
  }

  async send(name: SessionName, message: JsonObject): Promise<boolean> {
    for (;;) {
      const listener = this.#listeners.get(toSessionKey(name));
      if (listener === undefined || !this.isListening(name)) return false;
      const { respond, next } = listener;
      if (respond !== undefined) {
        listener.respond = undefined;
        listener.dueAt = Date.now() + NEXT_POLL_MS;
        respond({ ...message, session: name.session });
        return true;
      }
      if ((await within(backgroundTimers, NEXT_POLL_MS, next.promise)) !== true) return false;
    }
  }

  /** Returns the next message for a session. Undefined if the poll ends without one. */
  async poll(name: SessionName, signal: AbortSignal): Promise<JsonObject | undefined> {
    const { promise, resolve } = Promise.withResolvers<JsonObject | undefined>();
    const listener: Listener = { respond: resolve, dueAt: 0, next: Promise.withResolvers() };
    const previous = this.#listeners.get(toSessionKey(name));
    this.#listeners.set(toSessionKey(name), listener);
    previous?.respond?.({ type: RELEASED });
    previous?.next.resolve(true);

    const end = (): void => {
      listener.respond = undefined;
    };
    // At once, so that no message goes to a connection that has ended.
    addAbortListener(signal, end);
    return within(backgroundTimers, LISTEN_MS, promise, signal).finally(end);
  }

  /** Ends the poll of a session that has ended. */
  release(name: SessionName): void {
    this.#listeners.get(toSessionKey(name))?.respond?.({ type: RELEASED });
  }

  /** Ends all polls. */
  close(): void {
    for (const { respond } of this.#listeners.values()) respond?.();
  }
}
