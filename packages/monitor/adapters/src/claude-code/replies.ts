import type { Cell, Replies, Screen, TerminalInput } from '../kit/index.js';
import { cellText } from '../shared.js';

/** A horizontal rule above or below the input. The upper one may end with the session's name. */
const RULE = /^─{8}|^─+ [↑↓] \d+ more ─/;
/** The upper rule of an input that is too long to show its first line. */
const SCROLLED = /^─+ ↑ \d+ more ─/;
const MARKER = '❯';
/** In the list below the input, while a subagent's conversation is open. */
const MAIN_NOT_SHOWN = /^[❯ ] ◯ main\b/;
/** The placeholder there, in case the list has scrolled. */
const TO_SUBAGENT = /^❯\sMessage @\S.*…\s*$/;

export const input: TerminalInput = {
  read: readInput,
  clearKeys: ['C-c'],
  commands: /^(?:[!/]|(?:exit|quit|:w?q!?)$)/,
  // Claude Code passes longer pastes to the model as quoted material.
  maxPasteChars: 700,
};

export const replies: Replies = { terminal: input };

/** The input is between two rules, has the cursor, and starts with the marker. */
export function readInput({ lines, cursorLine }: Screen): string | undefined {
  const texts = lines.map(cellText);
  const isRule = texts.map((text) => RULE.test(text));
  const inputLine = cursorLine ?? isRule.lastIndexOf(true) - 1;
  const top = isRule.lastIndexOf(true, inputLine);
  const bottom = isRule.indexOf(true, inputLine);
  if (top < 0 || bottom <= top) return undefined;
  // A subagent's input looks the same, and the status file doesn't tell them apart.
  if (texts.slice(bottom).some((text) => MAIN_NOT_SHOWN.test(text))) return undefined;
  if (TO_SUBAGENT.test(texts[top + 1] ?? '')) return undefined;

  if (SCROLLED.test(texts[top] ?? '')) return texts.slice(top + 1, bottom).join('\n');
  const [marker, ...cells] = lines.slice(top + 1, bottom).flat();
  // The agent list has a gray marker, and typing there would start a new session.
  if (marker?.char !== MARKER || marker.appearance !== 'plain') return undefined;
  return isSuggestion(cells.filter(({ char }) => char.trim() !== '')) ? '' : cellText(cells).trim();
}

/** An empty input can show a faint suggestion, with the cursor on its first character. */
function isSuggestion(cells: readonly Cell[]): boolean {
  const rest = cells[0]?.appearance === 'inverse' ? cells.slice(1) : cells;
  return rest.length > 0 && rest.every(({ appearance }) => appearance === 'faint');
}
