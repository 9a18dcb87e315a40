// `@aepkit/model/preview/lines`. This is a separate entry because it loads a diff library.
import { diffArrays, diffWordsWithSpace } from 'diff';

import type { Block, Excerpt } from './preview.js';

/** A line of a block. */
export interface Line {
  /** `hunk` is a note, such as where the next lines apply. */
  readonly type: 'same' | 'added' | 'removed' | 'hunk';
  readonly text: string;
  /** The line's number in the new file, from 1. Undefined if it's unknown or was removed. */
  readonly number?: number | undefined;
  /** The line's number in the old file, from 1. Only {@link hunksToLines} sets it. */
  readonly oldNumber?: number | undefined;
  /** Offsets in `text` around the words that differ from the line's counterpart. */
  readonly change?: { readonly start: number; readonly end: number } | undefined;
  /** Whether part of `text` was redacted. Only {@link hunksToLines} sets it. */
  readonly isRedacted?: true;
}

/** Diffing more changes takes too long, so every line then counts as replaced. */
const MAX_CHANGED_LINES = 1000;
/** Longer lines don't get a word diff. */
const MAX_COMPARED_CHARS = 500;
const FRAGMENT_NOTE = 'Only the replaced text is shown, not its whole lines';
const PATCH_SIGNS: Readonly<Record<string, Line['type']>> = { '+': 'added', '-': 'removed' };

/** Returns a block's lines. For a file, they form a diff with nothing omitted. */
export function toLines({ type, text, before = '', excerpts }: Block): Line[] {
  switch (type) {
    case 'edit':
      return excerpts === undefined ? diffFragment(before, text) : diffExcerpts(excerpts);
    case 'patch':
      return withChanges(splitLines(text).map(parsePatchLine));
    case 'write':
    case 'create':
    case 'replace':
      return withNumbers(withChanges(compareLines(splitFile(before), splitFile(text))), 1);
    case 'delete':
      return [];
    default:
      return ofType('same', text.split('\n'));
  }
}

/** A part of a unified diff. */
export interface Hunk {
  /** Its first line's number in the old and new file, counting from 1, or null if unknown. */
  readonly oldStart: number | null;
  readonly newStart: number | null;
  /** Each begins with `+`, `-` or a space, or is the `\ No newline at end of file` marker. */
  readonly lines: readonly string[];
}

/**
 * Returns the numbered lines of a stored unified diff. Between hunks, a `hunk` line says what was
 * skipped, such as `18 unchanged lines`.
 */
export function hunksToLines(hunks: readonly Hunk[]): Line[] {
  const result: Line[] = [];
  let nextNew: number | undefined;
  for (const { oldStart, newStart, lines } of hunks) {
    const skipped = newStart === null || nextNew === undefined ? undefined : newStart - nextNew;
    if (result.length > 0 && skipped !== 0) result.push(toGapLine(skipped));

    let nextOld = oldStart ?? undefined;
    nextNew = newStart ?? undefined;
    for (const rawLine of lines) {
      if (rawLine.startsWith('\\')) {
        result.push({ type: 'hunk', text: rawLine.slice(2) });
        continue;
      }
      const line = parsePatchLine(rawLine);
      const oldNumber = line.type === 'added' || nextOld === undefined ? undefined : nextOld++;
      const number = line.type === 'removed' || nextNew === undefined ? undefined : nextNew++;
      const redaction = line.text.includes('[REDACTED:') ? ({ isRedacted: true } as const) : {};
      result.push({ ...line, oldNumber, number, ...redaction });
    }
  }
  return withChanges(result);
}

function toGapLine(skipped = -1): Line {
  if (skipped < 0) return { type: 'hunk', text: 'Elsewhere in the file' };
  return { type: 'hunk', text: skipped === 1 ? '1 unchanged line' : `${skipped} unchanged lines` };
}

function splitLines(text: string): string[] {
  return text === '' ? [] : text.split('\n');
}

function splitFile(content: string): string[] {
  return splitLines(content.replace(/(?<=[^])\n$/, ''));
}

function ofType(type: Line['type'], texts: readonly string[]): Line[] {
  return texts.map((text) => ({ type, text }));
}

function diffExcerpts(excerpts: readonly Excerpt[]): Line[] {
  let lastNumber: number | undefined;
  return excerpts.flatMap(({ line, before, after }) => {
    const gap = lastNumber === undefined ? [] : [toGapLine(line - lastNumber - 1)];
    const lines = withNumbers(withChanges(diffEdit(before, after)), line);
    lastNumber = lines.findLast(({ number }) => number !== undefined)?.number ?? line;
    return [...gap, ...lines];
  });
}

/** Without the file, a `return` that follows an `if` on its line would look unconditional. */
function diffFragment(before: string, after: string): Line[] {
  // An edit that replaces nothing creates its file.
  if (before === '') return ofType('added', splitFile(after));
  const end = before.endsWith('\n') && after.endsWith('\n') ? '' : '…';
  const lines = withChanges(diffEdit(`…${before}${end}`, `…${after}${end}`));
  return [{ type: 'hunk', text: FRAGMENT_NOTE }, ...lines];
}

function diffEdit(before: string, after: string): Line[] {
  // If only one side ends with a newline, the edit joins or splits lines, which must be visible.
  const end = before.endsWith('\n') && after.endsWith('\n') ? -1 : undefined;
  return compareLines(splitLines(before).slice(0, end), splitLines(after).slice(0, end));
}

function compareLines(oldLines: string[], newLines: string[]): Line[] {
  const changes = diffArrays(oldLines, newLines, { maxEditLength: MAX_CHANGED_LINES });
  if (changes === undefined) return [...ofType('removed', oldLines), ...ofType('added', newLines)];
  return changes.flatMap(({ added, removed, value }) => {
    if (added) return ofType('added', value);
    return ofType(removed ? 'removed' : 'same', value);
  });
}

function parsePatchLine(line: string): Line {
  if (line.startsWith('@@')) return { type: 'hunk', text: line };
  return { type: PATCH_SIGNS[line.charAt(0)] ?? 'same', text: line.slice(1) };
}

function withNumbers(lines: Line[], first: number): Line[] {
  let next = first;
  return lines.map((line) => (line.type === 'removed' ? line : { ...line, number: next++ }));
}

/** Pairs up the removed and added lines of each change, and marks the words that differ. */
function withChanges(lines: readonly Line[]): Line[] {
  const result = [...lines];
  let removed: { readonly index: number; readonly line: Line }[] = [];
  let pairs = 0;
  for (const [index, line] of lines.entries()) {
    if (line.type === 'removed') {
      if (lines[index - 1]?.type !== 'removed') removed = [];
      removed.push({ index, line });
      continue;
    }
    if (line.type !== 'added') removed = [];
    const counterpart = removed.shift();
    // Words next to a placeholder would seem to have changed, and the real change may be behind it.
    if (counterpart === undefined || counterpart.line.isRedacted || line.isRedacted) continue;

    pairs += 1;
    if (pairs > MAX_CHANGED_LINES) break;
    const ends = findSharedEnds(counterpart.line.text, line.text);
    if (ends === undefined) continue;
    result[counterpart.index] = withChange(counterpart.line, ends);
    result[index] = withChange(line, ends);
  }
  return result;
}

/** The lengths of two lines' common prefix and suffix, ending at word boundaries. */
interface SharedEnds {
  readonly head: number;
  readonly tail: number;
}

/** Returns undefined if the lines are too long, or share only their indent. */
function findSharedEnds(before: string, after: string): SharedEnds | undefined {
  if (Math.max(before.length, after.length) >= MAX_COMPARED_CHARS) return undefined;
  const commonParts = diffWordsWithSpace(before, after).map(({ added, removed, value }) =>
    added || removed ? '' : value,
  );
  const head = commonParts.at(0) ?? '';
  const tail = commonParts.at(-1) ?? '';
  if (commonParts.length === 1 || (head + tail).trim() === '') return undefined;
  return { head: head.length, tail: tail.length };
}

function withChange(line: Line, { head, tail }: SharedEnds): Line {
  return { ...line, change: { start: head, end: line.text.length - tail } };
}
