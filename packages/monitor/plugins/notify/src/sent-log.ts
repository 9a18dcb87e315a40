// What has been sent is in a file of the data folder, so that a restart neither repeats nor loses a
// notification, and its buttons keep working. It is in no Event: whoever can send Events must not
// be able to make up a button.
import { standardSchema } from '@aepkit/api/server';
import type { Host, Log, State, StateDefinition } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';
import * as Type from 'typebox';

import type { Channel } from './channel.js';

const MAX_QUESTIONS = 2000;
const MAX_BUTTONS = 1000;
/** A hook call can itself start the first collector, so its question is this much older. */
const BEFORE_START_MS = 10_000;

/** What a button does. Without a `decision`, it only shows that buttons work. */
export interface ButtonAction {
  /** Where the result is reported. */
  readonly channel: Channel['name'];
  readonly decision?:
    | {
        readonly sessionId: number;
        readonly event: string;
        readonly option: string;
      }
    | undefined;
}

/** A button that has not been pressed. */
export interface SentButton extends ButtonAction {
  /** Hash of its token, so that reading the file is not enough to press it. */
  readonly hash: string;
  /** Milliseconds since 1970. */
  readonly expiresAt: number;
}

interface Saved {
  readonly since: number;
  readonly questions: readonly string[];
  readonly buttons: readonly SentButton[];
}

const BUTTON = Type.Object({
  channel: Type.Unsafe<Channel['name']>(Type.String()),
  decision: Type.Optional(
    Type.Object({ sessionId: Type.Number(), event: Type.String(), option: Type.String() }),
  ),
  hash: Type.String(),
  expiresAt: Type.Number(),
});

const SAVED: StateDefinition<Saved> = {
  name: 'notifications',
  schema: standardSchema(
    Type.Object({
      since: Type.Number(),
      questions: Type.Array(Type.String()),
      buttons: Type.Array(BUTTON),
    }),
  ),
  ifLost: 'The buttons of earlier notifications no longer work, so answer those on the page.',
};

/** The questions that were announced, and the buttons that were sent. */
export class SentLog {
  /** Start of the log, in milliseconds since 1970. It says nothing about earlier questions. */
  since: number = Date.now() - BEFORE_START_MS;
  /** By id of their trigger. */
  readonly questions: BoundedMap<true> = new BoundedMap<true>(MAX_QUESTIONS);
  /** By their `hash`. */
  readonly buttons: BoundedMap<SentButton> = new BoundedMap<SentButton>(MAX_BUTTONS);
  readonly #state: State<Saved>;
  readonly #log: Log;

  private constructor(state: State<Saved>, log: Log) {
    this.#state = state;
    this.#log = log;
    const { since = Infinity, questions = [], buttons = [] } = state.value ?? {};
    for (const id of questions) this.questions.set(id, true);
    for (const button of buttons) this.buttons.set(button.hash, button);
    // The clock may have been ahead.
    this.since = Math.min(this.since, since);
  }

  /** Continues the saved log, or starts one now. */
  static async load({ state, log }: Pick<Host, 'state' | 'log'>): Promise<SentLog> {
    return new SentLog(await state.open(SAVED), log);
  }

  /** Returns the buttons that have not expired. */
  listButtons(): SentButton[] {
    return [...this.buttons.values()].filter(({ expiresAt }) => expiresAt > Date.now());
  }

  /** Never rejects. */
  async save(): Promise<void> {
    const content: Saved = {
      since: this.since,
      questions: [...this.questions.keys()],
      buttons: this.listButtons(),
    };
    await this.#state.save(content).catch((error: unknown) => {
      this.#log.warn(
        { err: error },
        'cannot save which notifications were sent: a restart may repeat them',
      );
    });
  }
}
