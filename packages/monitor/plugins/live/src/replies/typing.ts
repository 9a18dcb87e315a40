// Types a prompt into the tmux pane of an agent. Everything is pasted, also Enter: a key would go
// to copy mode, or to all synchronized panes.
import { randomUUID } from 'node:crypto';

import type { InputState, TerminalInput } from '@aepkit/adapter-kit';
import { delay, systemTimers } from '@aepkit/utils';

import type { TmuxPane } from '../terminal/index.js';
import { parseLines } from './screen.js';

/** This changes if a person types, a dialog opens, or another program takes the pane. */
const CURSOR = '#{cursor_y}:#{cursor_x}:#{alternate_on}:#{pane_pid}';
/** A text with more pieces is one paste. A command of tmux can have about 16 KB. */
const MAX_PIECES = 100;
/** How often and how long to poll for the pasted text, before it stays there without Enter. */
const POLL_INTERVAL_MS = 100;
const MAX_POLLS = 100;

/** The input line of an agent at one moment. */
export interface SeenInput {
  readonly pane: TmuxPane;
  readonly state: InputState;
  /** The value of {@link CURSOR}. */
  readonly cursor: string;
}

/** Looks at the input line in a pane. Rejects if tmux fails. */
export async function readInput(pane: TmuxPane, input: TerminalInput): Promise<SeenInput> {
  const { id, tmux } = pane;
  const capture = ['capture-pane', '-p', '-e', '-t', id];
  const output = await tmux('display-message', '-p', '-t', id, CURSOR, ';', ...capture);
  const end = output.indexOf('\n');
  const cursor = output.slice(0, end);
  const screen = { lines: parseLines(output.slice(end + 1)), cursorLine: parseInt(cursor, 10) };
  return { pane, cursor, state: input.read(screen) };
}

/**
 * Types a text into an empty input line, and sends it. Returns false if it has typed nothing.
 * Rejects if the text may be in the terminal, but was not sent.
 *
 * @param inspect reads the input line, or returns undefined if the pane no longer shows the idle
 * agent
 */
export async function typePrompt(
  text: string,
  { maxPasteChars }: TerminalInput,
  inspect: () => Promise<SeenInput | undefined>,
): Promise<boolean> {
  const empty = await inspect();
  if (empty?.state !== 'empty') return false;
  // After `@name`, Enter would take a completion, and after `\` it would start a new line.
  if (!(await paste(empty, splitText(`${text} `, maxPasteChars), '-p'))) return false;

  let before: SeenInput | undefined;
  for (let polls = 0; polls < MAX_POLLS; polls += 1) {
    await delay(systemTimers, POLL_INTERVAL_MS);
    const seen = await inspect();
    if (seen === undefined) break;
    const isSettled = seen.state === 'filled' && seen.cursor === before?.cursor;
    if (isSettled && (await paste(seen, ['\r']))) return true;
    before = seen;
  }
  throw new Error('the terminal does not show the pasted reply in its input line');
}

function splitText(text: string, maxChars: number): readonly string[] {
  // With `u`, a character can have two code units.
  const piece = new RegExp(String.raw`[^\n]{1,${Math.floor(maxChars / 2)}}\n?|\n`, 'gu');
  const pieces = text.match(piece) ?? [];
  return pieces.length > MAX_PIECES ? [text] : pieces;
}

/** Pastes, unless the cursor has moved since it was seen. tmux checks and pastes in one step. */
async function paste(
  { pane, cursor }: SeenInput,
  pieces: readonly string[],
  flags = '',
): Promise<boolean> {
  const prefix = `aepkit-${randomUUID().slice(0, 8)}`;
  const names = pieces.map((_, index) => `${prefix}-${index}`);
  for (const [index, piece] of pieces.entries()) await pane.loadBuffer(`${prefix}-${index}`, piece);

  const pasteAll = names.map((name) => `paste-buffer -d -r ${flags} -b ${name} -t ${pane.id}`);
  const deleteAll = names.map((name) => `delete-buffer -b ${name}`);
  const output = await pane.tmux(
    ...['if-shell', '-F', '-t', pane.id, `#{==:${CURSOR},${cursor}}`],
    [...pasteAll, 'display-message -p pasted'].join(' ; '),
    deleteAll.join(' ; '),
  );
  return output.trim() === 'pasted';
}
