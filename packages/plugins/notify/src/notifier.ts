// A trigger is a reason to notify: a question that waits, or the end of a turn. A channel is a
// way to send, such as the push service ntfy.
import { setMaxListeners } from 'node:events';

import { OWNER } from '@aepkit/access';
import type { History } from '@aepkit/history';
import { type Log, RouteError } from '@aepkit/plugin';
import type { Decide } from '@aepkit/plugin-history-api';
import { backgroundTimers, delay } from '@aepkit/utils';
import { resolveBelow } from '@aepkit/utils/http';

import { Buttons } from './buttons.js';
import { type Channel, createChannels, SendError } from './channels.js';
import { composeMessage, createMessage, type Message } from './message.js';
import { isQuietTime, type NotifyValues } from './settings.js';
import { findTriggers, type Trigger, watchTriggers } from './triggers.js';

const MINUTE_MS = 60_000;
const MAX_PER_MINUTE = 20;
/** Notifications that can wait at a time. Further ones are dropped. */
const MAX_PENDING = 1000;
/** Delay before each attempt to deliver a message, in milliseconds. */
const ATTEMPTS_MS = [0, 5000, 60_000];
/** Sender of decisions from buttons. The page shows this name as "from a notification". */
const SENDER = 'aepkit-notification';
const PRINCIPAL = {
  name: SENDER,
  sender: OWNER,
  scopes: new Set(['observe', 'control'] as const),
  authenticated: true,
  // A notification shows only the stored prompt, so it cannot allow a call that needs its preview.
  ceiling: 'redacted' as const,
};

/** Parts of the collector that {@link Notifier} needs. */
interface NotifierParts {
  readonly history: History;
  readonly decide: Decide;
  readonly log: Log;
}

interface TestResult {
  readonly channel: string;
  readonly error: string | null;
}

/** Sends notifications with one state of the settings. */
export class Notifier {
  readonly buttons: Buttons;
  readonly #values: NotifyValues;
  readonly #parts: NotifierParts;
  readonly #channels: readonly Channel[];
  readonly #closing = new AbortController();
  readonly #revision: number;
  #pending = 0;
  #sentAt: readonly number[] = [];

  constructor(values: NotifyValues, parts: NotifierParts) {
    const { signal } = this.#closing;
    // Each notification that waits listens to this signal.
    setMaxListeners(Infinity, signal);
    this.#values = values;
    this.#parts = parts;
    this.#channels = createChannels(values);
    this.buttons = new Buttons(values, parts.log, signal);
    this.#revision = parts.history.revision();
  }

  /** Begins to notify. Changes since the construction count, too. */
  start(): void {
    const { signal } = this.#closing;
    const values = this.#values;
    const parts = this.#parts;
    const onError = (error: unknown): void => {
      if (!signal.aborted) parts.log.error({ err: error }, 'cannot prepare a notification');
    };
    const onTrigger = (trigger: Trigger): void => {
      if (!values['notify-on'].includes(trigger.reason) || this.#pending >= MAX_PENDING) return;
      this.#pending += 1;
      void this.#notify(trigger)
        .catch(onError)
        .finally(() => {
          this.#pending -= 1;
        });
    };
    if (this.#channels.length > 0) {
      watchTriggers(parts.history, { since: this.#revision, signal, onTrigger, onError });
    }
  }

  /**
   * Sends a message on each channel now, also in quiet hours. Returns why a channel failed, or
   * null.
   */
  test(): Promise<TestResult[]> {
    return Promise.all(this.#channels.map((channel) => this.#testChannel(channel)));
  }

  /** Drops the notifications that wait, and stops reading decisions. */
  close(): void {
    this.#closing.abort();
  }

  async #testChannel(channel: Channel): Promise<TestResult> {
    const buttons = this.buttons.create('Try this button', () =>
      this.#deliver(channel, createMessage('test', 'aepkit', 'Buttons work.')),
    );
    const message = createMessage('test', 'aepkit', 'Notifications work.');
    const [url] = this.#values['public-url'].map((base) => resolveBelow(base, '/'));
    try {
      await channel.send({ ...message, url, buttons }, this.#closing.signal);
      return { channel: channel.name, error: null };
    } catch (error) {
      return { channel: channel.name, error: (error as Error).message };
    }
  }

  async #notify(trigger: Trigger): Promise<void> {
    if (!(await this.#waitUntilDue(trigger))) return;
    const { message, options } = await composeMessage(this.#parts.history, trigger, this.#values);
    const [publicUrl] = this.#values['public-url'];
    const url =
      publicUrl === undefined ? undefined : resolveBelow(publicUrl, `/s/${trigger.sessionId}`);
    await Promise.all(
      this.#channels.map((channel) => {
        const buttons = options.flatMap((option) =>
          this.#createDecisionButton(channel, trigger, option),
        );
        return this.#deliver(channel, { ...message, url, buttons }, trigger);
      }),
    );
  }

  /**
   * Waits for `notify-delay-ms`. In quiet hours or at `MAX_PER_MINUTE`, a question waits longer,
   * and other triggers are dropped. Returns whether to send.
   */
  async #waitUntilDue(trigger: Trigger): Promise<boolean> {
    let waitMs = this.#values['notify-delay-ms'];
    while (await this.#isStillNeededAfter(waitMs, trigger)) {
      const now = new Date();
      // `abs`, because the clock can be set back.
      this.#sentAt = this.#sentAt.filter((time) => Math.abs(now.getTime() - time) < MINUTE_MS);
      if (this.#sentAt.length < MAX_PER_MINUTE && !isQuietTime(this.#values['notify-quiet'], now)) {
        this.#sentAt = [...this.#sentAt, now.getTime()];
        return true;
      }
      if (trigger.reason !== 'asks-you') break;
      waitMs = MINUTE_MS;
    }
    return false;
  }

  /** Waits, and returns whether the session still needs a person for the same reason. */
  async #isStillNeededAfter(waitMs: number, trigger?: Trigger): Promise<boolean> {
    if (!(await delay(backgroundTimers, waitMs, this.#closing.signal))) return false;
    if (trigger === undefined) return true;
    const [summary] = await this.#parts.history.sessions({ sessionId: trigger.sessionId });
    return (
      summary !== undefined && findTriggers(summary, Date.now()).some(({ id }) => id === trigger.id)
    );
  }

  async #deliver(channel: Channel, message: Message, trigger?: Trigger): Promise<void> {
    const { signal } = this.#closing;
    for (const waitMs of ATTEMPTS_MS) {
      if (waitMs > 0 && !(await this.#isStillNeededAfter(waitMs, trigger))) return;
      try {
        await channel.send(message, signal);
        return;
      } catch (error) {
        if (!signal.aborted) {
          this.#parts.log.warn(
            { channel: channel.name },
            `cannot send a notification: ${(error as Error).message}`,
          );
        }
        if (!(error instanceof SendError && error.code === 'unavailable')) return;
      }
    }
  }

  #createDecisionButton(channel: Channel, trigger: Trigger, option: string): Message['buttons'] {
    if (trigger.reason !== 'asks-you') return [];
    const given = {
      principal: PRINCIPAL,
      name: SENDER,
      sessionId: trigger.sessionId,
      event: trigger.request.event,
      decision: { option },
    };
    return this.buttons.create(option === 'allow' ? 'Allow' : 'Deny', () =>
      this.#parts.decide(given).catch((error: unknown) => {
        // The phone shows a success as soon as ntfy has the decision, so a failure needs its own
        // message.
        const cause = error instanceof RouteError ? error.message : 'the collector has failed';
        void this.#deliver(
          channel,
          createMessage('too-late', 'Your answer did not count', `The reason: ${cause}.`),
        );
        throw error;
      }),
    );
  }
}
