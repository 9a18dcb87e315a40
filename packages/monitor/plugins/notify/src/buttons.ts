import { hash } from 'node:crypto';

import { createSecret } from '@aepkit/access';
import { type Log, RouteError } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';
import { bearer, resolveBelow } from '@aepkit/utils/http';

import type { Message } from './message.js';
import type { ButtonAction, SentLog } from './sent-log.js';
import type { NotifyValues } from './settings.js';

const LIFETIME_MS = 3_600_000;
/**
 * A connection to the push service ntfy is replaced after this time. If it broke while the machine
 * slept, it would never end.
 */
const CONNECTION_MS = 60_000;
const RECONNECT_MS = 5000;
/**
 * Body of a button, as it arrives in the topic for decisions. 43 characters are 32 bytes in
 * base64url.
 */
const TOKEN = /\{"token":"(aepk_[\w-]{43})"\}/g;
/**
 * Number of characters at the end of a chunk that are searched again with the next chunk, because
 * the body of a button can span both.
 */
const OVERLAP_CHARS = 100;

interface ButtonDeps {
  readonly sent: SentLog;
  readonly log: Log;
  /** Carries out the action of a button. */
  readonly onPress: (action: ButtonAction) => Promise<void>;
}

/**
 * Buttons in notifications. Each has a token that does one thing, once, within an hour. Tokens
 * become invalid when the settings change.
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
    const way = this.#values['notify-buttons'];
    if (way === 'off') return [];

    const token = createSecret();
    const button = { ...action, hash: this.#hash(token), expiresAt: Date.now() + LIFETIME_MS };
    await this.#deps.sent.addButton(button);

    // With `ntfy`, the phone posts to a second topic that the collector reads. With `public-url`,
    // it posts to the collector.
    const url =
      way === 'ntfy'
        ? this.#topicUrl
        : resolveBelow(this.#values['public-url'][0] ?? '', '/api/notifications/decision');
    this.listen();
    // Proxies log addresses, and programs open them for previews. So the token is in the body of a
    // POST.
    return [{ label, url, body: JSON.stringify({ token }) }];
  }

  /**
   * Runs the action of a button. Rejects with RouteError `invalid-button`, or as the action does.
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

  /** Starts to read decisions from ntfy, if buttons send them there. */
  listen(): void {
    if (this.#values['notify-buttons'] === 'ntfy' && !this.#isListening) {
      void this.#listen(this.#topicUrl);
    }
  }

  get #topicUrl(): string {
    return `${this.#values['notify-ntfy']}-answers`;
  }

  /** The settings are part of the hash, because they can also change while no collector runs. */
  #hash(token: string): string {
    const settings = Object.entries(this.#values).filter(([name]) => name.startsWith('notify-'));
    return hash('sha256', JSON.stringify([token, settings]));
  }

  /** Reads the topic for decisions until all buttons have expired. */
  async #listen(url: string): Promise<void> {
    this.#isListening = true;
    let hasFailed = false;
    while (this.#deps.sent.hasButtons() && !this.#signal.aborted) {
      // The pause runs during the connection, so it delays only the attempt after a quick failure.
      const pause = delay(backgroundTimers, RECONNECT_MS, this.#signal);
      const timeout = AbortSignal.timeout(CONNECTION_MS);
      const isRead = await this.#read(url, AbortSignal.any([this.#signal, timeout])).catch(
        () => timeout.aborted || this.#signal.aborted,
      );
      if (!isRead && !hasFailed) {
        this.#deps.log.warn(
          {},
          'cannot read answers from ntfy. Check the network, and that notify-ntfy-token may read the topic that ends in -answers',
        );
      }
      hasFailed = !isRead;
      await pause;
    }
    this.#isListening = false;
  }

  /** Returns false if ntfy rejects the request. */
  async #read(url: string, signal: AbortSignal): Promise<boolean> {
    // ntfy repeats the last minutes, so no decision is lost between two connections. A token that
    // comes twice does nothing.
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
