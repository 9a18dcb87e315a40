import { hash } from 'node:crypto';

import { createSecret } from '@aepkit/access/internal';
import { type Logger, RouteError } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';
import { bearer, resolveBelow } from '@aepkit/utils/http';

import type { Message } from './message.js';
import type { ButtonAction, SentLog } from './sent-log.js';
import type { NotifyValues } from './settings.js';

const LIFETIME_MS = 3_600_000;
/** Reconnect to ntfy this often, since a connection that broke during sleep would hang forever. */
const CONNECTION_MS = 60_000;
const RECONNECT_MS = 5000;
/** A button's body as it arrives in the answers topic. The token is 32 bytes in base64url. */
const TOKEN = /\{"token":"(aepk_[\w-]{43})"\}/g;
/** How much of a chunk to search again with the next one, since a body can span both. */
const OVERLAP_CHARS = 100;

interface ButtonDeps {
  readonly sent: SentLog;
  readonly logger: Logger;
  readonly onPress: (action: ButtonAction) => Promise<void>;
}

/**
 * Notification buttons. Each has a single-use token for one action, which expires after an hour or
 * when the settings change.
 */
export class Buttons {
  readonly #values: NotifyValues;
  readonly #deps: ButtonDeps;
  readonly #signal: AbortSignal;
  #isListening = false;

  constructor(values: NotifyValues, deps: ButtonDeps, signal: AbortSignal) {
    this.#values = values;
    this.#deps = deps;
    this.#signal = signal;
  }

  /** Returns a button for an action, or none if buttons are off. */
  async create(label: string, action: ButtonAction): Promise<Message['buttons']> {
    const mode = this.#values['notify-buttons'];
    if (mode === 'off') return [];

    const token = createSecret();
    const button = { ...action, hash: this.#hash(token), expiresAt: Date.now() + LIFETIME_MS };
    await this.#deps.sent.addButton(button);

    // With `ntfy`, the phone posts to a second topic that the monitor reads. With `public-url`,
    // it posts to the monitor.
    const url =
      mode === 'ntfy'
        ? this.#topicUrl
        : resolveBelow(this.#values['public-url'][0] ?? '', '/api/notifications/decision');
    this.listen();
    // The token goes in a POST body, because proxies log URLs and apps fetch them for previews.
    return [{ label, url, body: JSON.stringify({ token }) }];
  }

  /**
   * Runs a button's action.
   *
   * @throws {@link RouteError} `invalid-button` if the token is unknown, used or expired
   */
  async press(token: string): Promise<void> {
    const { sent, onPress } = this.#deps;
    const button = await sent.takeButton(this.#hash(token));
    if (button === undefined) {
      throw new RouteError(
        403,
        'invalid-button',
        'this button has expired or was already used. Answer on the page or in the terminal',
      );
    }
    await onPress(button);
  }

  /** Starts reading decisions from ntfy, if that's where buttons send them. */
  listen(): void {
    if (this.#values['notify-buttons'] === 'ntfy' && !this.#isListening) {
      void this.#listen(this.#topicUrl);
    }
  }

  get #topicUrl(): string {
    return `${this.#values['notify-ntfy']}-answers`;
  }

  /** Includes the settings, because they can also change while the monitor is stopped. */
  #hash(token: string): string {
    const settings = Object.entries(this.#values).filter(([name]) => name.startsWith('notify-'));
    return hash('sha256', JSON.stringify([token, settings]));
  }

  /** Reads the answers topic until all buttons have expired. */
  async #listen(url: string): Promise<void> {
    this.#isListening = true;
    let hasFailed = false;
    while (this.#deps.sent.hasButtons() && !this.#signal.aborted) {
      // The delay overlaps the connection, so it only slows down retries after a quick failure.
      const backoff = delay(backgroundTimers, RECONNECT_MS, this.#signal);
      const timeout = AbortSignal.timeout(CONNECTION_MS);
      const wasConnected = await this.#readAnswers(
        url,
        AbortSignal.any([this.#signal, timeout]),
      ).catch(() => timeout.aborted || this.#signal.aborted);
      if (!wasConnected && !hasFailed) {
        this.#deps.logger.warn(
          {},
          'cannot read answers from ntfy. Check the network, and that notify-ntfy-token may read the topic that ends in -answers',
        );
      }
      hasFailed = !wasConnected;
      await backoff;
    }
    this.#isListening = false;
  }

  /** Returns false if ntfy rejects the request. */
  async #readAnswers(url: string, signal: AbortSignal): Promise<boolean> {
    // Replay the last few minutes, so that nothing is lost between connections. Tokens are
    // single-use, which makes duplicates harmless.
    const { ok, body } = await fetch(`${url}/raw?since=5m`, {
      headers: bearer(this.#values['notify-ntfy-token']),
      redirect: 'manual',
      signal,
    });
    let text = '';
    for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text = text.slice(-OVERLAP_CHARS) + chunk;
      for (const [, token = ''] of text.matchAll(TOKEN)) {
        await this.press(token).catch(() => undefined);
      }
    }
    return ok;
  }
}
