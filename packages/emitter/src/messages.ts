// Sends a turn's text as it comes, and then whole (AEP-0007). The ceilings decide how much of it
// each Event keeps.
import { after, backgroundTimers } from '@aepkit/utils';

import { type AnyEmission, MAX_TEXT_LENGTH } from './draft.js';

const PIECE_INTERVAL_MS = 100;
/** A burst of this length doesn't wait, or it could outgrow an Event. */
const MAX_UNSENT_LENGTH = 65_536;
const HALF_CHARACTER = /[\uD800-\uDBFF]$/;

type Emit = (type: string, emission: AnyEmission) => void;

export class Messages {
  readonly #run: string;
  readonly #emit: Emit;
  #count = 0;
  /** The latest message, which may have ended. */
  #text = '';
  /** The full length of the open message, or 0 if there is none. */
  #chars = 0;
  /** The end of the message, which no piece has carried yet. */
  #unsent = '';
  /** Models often write a blank line before a tool call, which isn't worth a message. */
  #isBlank = true;
  /** Whether the program has said that it will end the message itself. */
  #isHeld = false;
  /** Set while it's too early for another piece. */
  #cancelWait: (() => void) | undefined;

  constructor(run: string, emit: Emit) {
    this.#run = run;
    this.#emit = emit;
  }

  isLatest(text: string | undefined): boolean {
    return text === this.#text;
  }

  add(piece: string, end: boolean | undefined): void {
    const isFirst = this.#chars === 0;
    if (isFirst && piece === '') return;
    if (isFirst) this.#text = '';
    this.#text += piece.slice(0, MAX_TEXT_LENGTH - this.#text.length);
    this.#chars += piece.length;
    this.#isBlank &&= !/\S/.test(piece) && this.#chars < MAX_UNSENT_LENGTH;
    this.#isHeld = end === false;
    // A message that arrives whole needs no pieces.
    if (!isFirst || end !== true) this.#unsent += piece;

    const isDue = this.#cancelWait === undefined || this.#unsent.length >= MAX_UNSENT_LENGTH;
    if (end === true) this.end();
    else if (isDue) this.#sendPiece();
  }

  /** Ends the message before a call or a question, so that readers get them in that order. */
  interrupt(): void {
    if (!this.#isHeld) this.end();
  }

  end(): void {
    this.#sendPiece();
    this.#stopWaiting();
    if (!this.#isBlank) {
      const data = { message_id: this.#id, text: this.#text, chars: this.#chars };
      this.#emit('x.aepkit.message.replied', { subject: this.#id, data });
      this.#count += 1;
    }
    this.#chars = 0;
    this.#unsent = '';
    this.#isBlank = true;
  }

  get #id(): string {
    return `${this.#run}-${this.#count}`;
  }

  #sendPiece(): void {
    this.#stopWaiting();
    // An Event can't hold half of a surrogate pair, so that waits for the other half.
    const text = this.#isBlank ? '' : this.#unsent.replace(HALF_CHARACTER, '');
    if (text === '') return;
    this.#unsent = this.#unsent.slice(text.length);
    this.#cancelWait = after(backgroundTimers, PIECE_INTERVAL_MS, () => this.#sendPiece());
    // A full queue drops `debug` Events first, and the whole message makes up for them.
    const data = { text, chars: text.length };
    this.#emit('x.aepkit.message.delta', { subject: this.#id, severity: 'debug', data });
  }

  #stopWaiting(): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
  }
}
