// Types a reply into an agent's terminal, and checks each step on its screen.
import type { TerminalInput } from '@aepkit/adapters/kit';
import { delay, systemTimers } from '@aepkit/utils';

import type { SessionPane, Snapshot } from '../terminal/pane.js';
import { isEndOf, isSameText } from './text.js';

/** Longer text is sent as a single paste, since a tmux command is limited to about 16 KB. */
const MAX_PIECES = 100;
const POLL_INTERVAL_MS = 100;
/** How long an agent gets to react to a paste or a key. */
const REACTION_TIMEOUT_MS = 10_000;
/** What an agent shows in place of a long paste, such as `[Pasted text #1 +139 lines]`. */
const PLACEHOLDER = /^\[past[^\]]+\]$/i;

/** A snapshot of an idle agent's input line. */
interface InputSnapshot {
  readonly pane: SessionPane;
  readonly screen: Snapshot;
  /** Only the visible part. */
  readonly text: string;
}

interface InputState {
  /** The reply would wait for the turn, so the input doesn't matter yet. */
  readonly isWorking?: boolean;
  /** A prompt that our stop may have put back into the input. */
  readonly restored?: string | undefined;
}

export class Typist {
  readonly #findPane: () => Promise<SessionPane | undefined>;
  /** A reply that was pasted, but neither submitted nor removed. */
  #leftover: { readonly text: string; readonly isOnePaste: boolean } | undefined;

  constructor(findPane: () => Promise<SessionPane | undefined>) {
    this.#findPane = findPane;
  }

  /** Returns why a reply can't be typed, if anything. Never rejects. */
  async findObstacle(input: TerminalInput, { isWorking = false, restored }: InputState = {}) {
    const pane = await this.#findPane();
    if (pane === undefined) return 'no-way';
    if (isWorking) return undefined;
    const snapshot = await readInput(pane, input);
    if (snapshot === undefined) return 'no-input';
    return snapshot.text === '' || this.#isLeftover(snapshot, restored) ? undefined : 'draft';
  }

  /**
   * Pastes text into the empty input and submits it. Returns false if the agent definitely didn't
   * receive it, and rejects if that's unclear.
   */
  async type(text: string, input: TerminalInput, restored?: string): Promise<boolean> {
    const emptyInput = await this.#clear(input, restored);
    if (emptyInput === undefined) return false;
    // Without the space, Enter would accept a completion after `@name`, or add a line after `\`.
    const padded = `${text} `;
    const pieces = splitText(padded, input.maxPasteChars);
    const isOnePaste = pieces.length > MAX_PIECES || input.maxPasteChars === undefined;
    this.#leftover = { text, isOnePaste };
    const pasting = emptyInput.pane.paste(isOnePaste ? [padded] : pieces, emptyInput.screen);
    if (!(await pasting.catch(() => false))) return false;

    if (!(await this.#submit(input, emptyInput.pane))) {
      await this.#clear(input);
      return false;
    }
    if ((await this.#waitUntilEmpty(input)) !== 'stuck') {
      this.#leftover = undefined;
      return true;
    }
    // Enter may be bound to something else, or a frozen agent may still process it later.
    if ((await this.#clear(input)) !== undefined) return false;
    throw new Error("the agent hasn't reacted to Enter");
  }

  /** Presses Enter once the pasted text has stopped changing. Returns false if it never did. */
  async #submit(input: TerminalInput, { terminal }: SessionPane): Promise<boolean> {
    let previous: InputSnapshot | undefined;
    for await (const snapshot of this.#watch(input)) {
      if (snapshot === undefined) break;
      // If the session is open twice, this could be the other pane, with a draft of the user's.
      const { socket, pane } = snapshot.pane.terminal;
      if (socket !== terminal.socket || pane !== terminal.pane) break;
      const isSettled =
        snapshot.text !== '' &&
        snapshot.text === previous?.text &&
        snapshot.screen.cursor === previous.screen.cursor;
      if (isSettled && (await snapshot.pane.submit(snapshot.screen))) return true;
      previous = snapshot;
    }
    return false;
  }

  /** Clears our own leftover text, but never the user's. Returns the input if it's empty. */
  async #clear(input: TerminalInput, restored?: string): Promise<InputSnapshot | undefined> {
    let snapshot = await this.#read(input);
    if (snapshot && this.#isLeftover(snapshot, restored) && (await snapshot.pane.acceptsKeys())) {
      await snapshot.pane.press(input.clearKeys).catch(() => undefined);
      const result = await this.#waitUntilEmpty(input);
      snapshot = result === 'stuck' ? undefined : result;
    }
    if (snapshot?.text !== '') return undefined;
    this.#leftover = undefined;
    return snapshot;
  }

  /** Returns the input once it's empty, or undefined once the agent has left it. */
  async #waitUntilEmpty(input: TerminalInput): Promise<InputSnapshot | undefined | 'stuck'> {
    for await (const snapshot of this.#watch(input)) {
      if (snapshot === undefined || snapshot.text === '') return snapshot;
    }
    return 'stuck';
  }

  async *#watch(input: TerminalInput): AsyncGenerator<InputSnapshot | undefined> {
    const deadline = Date.now() + REACTION_TIMEOUT_MS;
    while (Date.now() < deadline) {
      await delay(systemTimers, POLL_INTERVAL_MS);
      yield await this.#read(input);
    }
  }

  /** Looks up the pane every time, since another program can take it over at any moment. */
  async #read(input: TerminalInput): Promise<InputSnapshot | undefined> {
    const pane = await this.#findPane();
    return pane && (await readInput(pane, input));
  }

  #isLeftover({ text }: InputSnapshot, restored: string | undefined): boolean {
    // All of it has to be visible, or the user may have edited the rest.
    if (restored !== undefined && text !== '' && isSameText(restored, text)) return true;
    const leftover = this.#leftover;
    if (leftover === undefined) return false;
    return isEndOf(leftover.text, text) || (leftover.isOnePaste && PLACEHOLDER.test(text));
  }
}

async function readInput(
  pane: SessionPane,
  input: TerminalInput,
): Promise<InputSnapshot | undefined> {
  const screen = await pane.read().catch(() => undefined);
  if (screen === undefined) return undefined;
  const text = input.read(screen);
  // The screen alone doesn't prove that the input is this session's, or that no turn has started.
  if (text === undefined || pane.readState(screen) !== 'idle') return undefined;
  return { pane, screen, text };
}

function splitText(text: string, maxChars: number | undefined): readonly string[] {
  if (maxChars === undefined) return [text];
  // With the `u` flag, one character can be two code units.
  const piece = new RegExp(String.raw`[^\n]{1,${Math.floor(maxChars / 2)}}\n?|\n`, 'gu');
  return text.match(piece) ?? [];
}
