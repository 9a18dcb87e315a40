// Entry `@aepkit/preview/lines`. It is separate, because it loads a library for diffs.
import { diffArrays, diffWordsWithSpace } from 'diff';

import type { Block } from './preview.js';

/** A line of a block. */
export interface Line {
  /** `hunk` says where the next lines of a patch apply. */
  readonly type: 'same' | 'added' | 'removed' | 'hunk';
  readonly text: string;
  /** Number of the line in the new file, from 1. Undefined if it is unknown, or removed. */
  readonly number?: number | undefined;
  /** Number of the line in the old file, from 1. Only {@link hunksToLines} sets it. */
  readonly oldNumber?: number | undefined;
  /** Offsets in `text` around the words that differ from the line's counterpart. */
  readonly change?: { readonly start: number; readonly end: number } | undefined;
  /**
   * Whether redaction has replaced a part of `text`, so that the real line differs. Only
   * {@link hunksToLines} sets it.
   */
  readonly isRedacted?: true;
}

/** With more changed lines, the search takes too long. All lines then count as replaced. */
const MAX_CHANGED_LINES = 1000;
/** Words are compared only in shorter lines. */
const MAX_COMPARED_CHARS = 500;
const PATCH_SIGNS: Readonly<Record<string, Line['type']>> = { '+': 'added', '-': 'removed' };

/** Returns the lines of a block. For a file, they are a diff that leaves out no line. */
export function toLines({ type, text, before = '', line }: Block): Line[] {
  switch (type) {
    case 'edit':
      return withNumbers(withChanges(compare(before, text)), line);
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
  /** Numbers of its first line in the old and the new file, from 1. Null if they are unknown. */
  readonly oldStart: number | null;
  readonly newStart: number | null;
  /** Each begins with `+`, `-` or a space, or is the remark `\ No newline at end of file`. */
  readonly lines: readonly string[];
}

/**
 * Returns the lines of a stored unified diff, with their numbers. Between two hunks, a line of the
 * type `hunk` says what was left out: `18 unchanged lines`.
 */
export function hunksToLines(hunks: readonly Hunk[]): Line[] {
  const result: Line[] = [];
  let next: number | undefined;
  for (const { oldStart, newStart, lines } of hunks) {
    const skipped = newStart === null || next === undefined ? undefined : newStart - next;
    if (result.length > 0 && skipped !== 0) result.push(toGapLine(skipped));

    let nextOld = oldStart ?? undefined;
    next = newStart ?? undefined;
    for (const given of lines) {
      if (given.startsWith('\\')) {
        result.push({ type: 'hunk', text: given.slice(2) });
        continue;
      }
      const line = parsePatchLine(given);
      const oldNumber = line.type === 'added' || nextOld === undefined ? undefined : nextOld++;
      const number = line.type === 'removed' || next === undefined ? undefined : next++;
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

function compare(before: string, after: string): Line[] {
  // If only one side ends with a line feed, the edit joins or splits lines. That has to show.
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

function withNumbers(lines: Line[], first: number | undefined): Line[] {
  if (first === undefined) return lines;
  let next = first;
  return lines.map((line) => (line.type === 'removed' ? line : { ...line, number: next++ }));
}

/** Compares each removed line with the added line at the same place of the same change. */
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
    const old = removed.shift();
    // Words next to a placeholder would seem to have changed, and the real change may be behind it.
    if (old === undefined || old.line.isRedacted || line.isRedacted) continue;

    pairs += 1;
    if (pairs > MAX_CHANGED_LINES) break;
    const shared = findSharedEnds(old.line.text, line.text);
    if (shared === undefined) continue;
    result[old.index] = withChange(old.line, shared);
    result[index] = withChange(line, shared);
  }
  return result;
}

/** Lengths of the words at the start and at the end that two lines share. */
interface SharedEnds {
  readonly head: number;
  readonly tail: number;
}

/** Returns undefined if the lines are too long, or share only their indent. */
function findSharedEnds(before: string, after: string): SharedEnds | undefined {
  if (Math.max(before.length, after.length) >= MAX_COMPARED_CHARS) return undefined;
  const shared = diffWordsWithSpace(before, after).map(({ added, removed, value }) =>
    added || removed ? '' : value,
  );
  const head = shared.at(0) ?? '';
  const tail = shared.at(-1) ?? '';
  if (shared.length === 1 || (head + tail).trim() === '') return undefined;
  return { head: head.length, tail: tail.length };
}

function withChange(line: Line, { head, tail }: SharedEnds): Line {
  return { ...line, change: { start: head, end: line.text.length - tail } };
}
