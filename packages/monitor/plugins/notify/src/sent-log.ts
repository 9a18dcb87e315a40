// What has been sent is in a file of the data folder, so that a restart neither repeats nor loses a
// notification, and its buttons keep working. It is in no Event: whoever can send Events must not
// be able to make up a button.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Log } from '@aepkit/plugin';
import { BoundedMap, coalesced, ignoreErrors } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

import type { Channel } from './channel.js';

const FILE = 'notifications.json';
const MAX_QUESTIONS = 2000;
const MAX_BUTTONS = 1000;
/** A hook call can itself start the first collector, so its question is this much older. */
const BEFORE_START_MS = 10_000;

/** What a button does. Without a `decision`, it only shows that buttons work. */
export interface ButtonAction {
  /** Where the result is reported. */
  readonly channel: Channel['name'];
  readonly decision?: {
    readonly sessionId: number;
    readonly event: string;
    readonly option: string;
  };
}

/** A button that has not been pressed. */
export interface SentButton extends ButtonAction {
  /** Hash of its token, so that reading the file is not enough to press it. */
  readonly hash: string;
  /** Milliseconds since 1970. */
  readonly expiresAt: number;
}

interface FileContent {
  readonly since: number;
  readonly questions: readonly string[];
  readonly buttons: readonly SentButton[];
}

/** The questions that were announced, and the buttons that were sent. */
export class SentLog {
  /** Start of the log, in milliseconds since 1970. It says nothing about earlier questions. */
  since: number = Date.now() - BEFORE_START_MS;
  /** By id of their trigger. */
  readonly questions: BoundedMap<true> = new BoundedMap<true>(MAX_QUESTIONS);
  /** By their `hash`. */
  readonly buttons: BoundedMap<SentButton> = new BoundedMap<SentButton>(MAX_BUTTONS);
  /** Writes the file. Never rejects. */
  readonly save: () => Promise<void> = coalesced(() => this.#write());
  readonly #path: string;
  readonly #log: Log;

  constructor(data: string, log: Log) {
    this.#path = join(data, FILE);
    this.#log = log;
  }

  /** Reads the file. If it is missing or broken, the log starts now. */
  async load(): Promise<void> {
    const text = await readFile(this.#path, 'utf8').catch(() => '');
    ignoreErrors(() => {
      const { since, questions, buttons } = JSON.parse(text) as FileContent;
      for (const id of questions) this.questions.set(id, true);
      for (const button of buttons) this.buttons.set(button.hash, button);
      // The clock may have been ahead.
      if (since < this.since) this.since = since;
    });
  }

  /** Returns the buttons that have not expired. */
  listButtons(): SentButton[] {
    return [...this.buttons.values()].filter(({ expiresAt }) => expiresAt > Date.now());
  }

  async #write(): Promise<void> {
    const content: FileContent = {
      since: this.since,
      questions: [...this.questions.keys()],
      buttons: this.listButtons(),
    };
    await replaceFile(this.#path, JSON.stringify(content)).catch((error: unknown) => {
      this.#log.warn(
        { err: error },
        'cannot save which notifications were sent: a restart may repeat them',
      );
    });
  }
}
