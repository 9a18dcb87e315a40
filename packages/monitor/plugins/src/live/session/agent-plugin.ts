import { addAbortListener } from 'node:events';

import { LISTEN_MS, RELEASED } from '@aepkit/agents/hook-client/protocol';
import type { JsonObject } from '@aepkit/envelope';
import { backgroundTimers, BoundedMap, within } from '@aepkit/utils';

import { MAX_PROCESSES } from './tracker.js';

/** How long a hook command has to poll again after receiving a message. */
const NEXT_POLL_MS = 3000;

interface Poll {
  /** Undefined once the poll has ended. */
  respond: ((message?: JsonObject) => void) | undefined;
  /** When the next poll is due after a message, in milliseconds since 1970. */
  dueAt: number;
  /** Resolves when the next poll arrives. */
  readonly next: PromiseWithResolvers<true>;
}

/** Our plugin inside a session's agent. Its hook command fetches each message with a long poll. */
export class AgentPlugin {
  readonly #session: string;
  readonly #findProcess: () => string | undefined;
  /** The latest poll from each process that has the session open. */
  readonly #polls = new BoundedMap<Poll>(MAX_PROCESSES);
  #latestPoll: Poll | undefined;

  /** @param findProcess returns the process that messages are for, if it's known */
  constructor(session: string, findProcess: () => string | undefined) {
    this.#session = session;
    this.#findProcess = findProcess;
  }

  get #poll(): Poll | undefined {
    return this.#polls.get(this.#findProcess() ?? '') ?? this.#latestPoll;
  }

  /** Returns whether the plugin can receive messages, which it also does between turns. */
  isListening(): boolean {
    return this.#poll?.respond !== undefined || Date.now() < (this.#poll?.dueAt ?? 0);
  }

  /**
   * Sends a message to the plugin's `onMessage` at most once, and returns whether it was written.
   * Its effect only shows up in later hook calls. Never rejects.
   */
  async send(message: JsonObject & { readonly type: string }): Promise<boolean> {
    for (;;) {
      const poll = this.#poll;
      if (poll === undefined || !this.isListening()) return false;
      const { respond, next } = poll;
      if (respond !== undefined) {
        poll.respond = undefined;
        poll.dueAt = Date.now() + NEXT_POLL_MS;
        respond({ ...message, session: this.#session });
        return true;
      }
      if ((await within(backgroundTimers, NEXT_POLL_MS, next.promise)) !== true) return false;
    }
  }

  /** Returns the next message, or undefined if the poll ends without one. */
  async poll(signal: AbortSignal, process = ''): Promise<JsonObject | undefined> {
    const { promise, resolve } = Promise.withResolvers<JsonObject | undefined>();
    const poll: Poll = { respond: resolve, dueAt: 0, next: Promise.withResolvers() };
    const previous = this.#polls.get(process);
    previous?.respond?.({ type: RELEASED });
    previous?.next.resolve(true);
    this.#polls.set(process, poll);
    this.#latestPoll = poll;

    const end = (): void => {
      poll.respond = undefined;
    };
    // End the poll synchronously, so that no message is sent to a closed connection.
    addAbortListener(signal, end);
    return within(backgroundTimers, LISTEN_MS, promise, signal).finally(end);
  }

  /** Tells the hook commands to stop polling. */
  release(): void {
    for (const { respond } of this.#polls.values()) respond?.({ type: RELEASED });
  }

  /** Ends the polls. The hook commands will try again. */
  close(): void {
    for (const { respond } of this.#polls.values()) respond?.();
  }
}
