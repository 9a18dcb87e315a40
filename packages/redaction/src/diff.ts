import { type Decoded, replaceWithMapping } from './decode.js';
import type { Edit } from './edit.js';

const DIFF = /^@@(?: |$)|^\*\*\* Begin Patch|^-.*\r?\n\+/m;
const ADDED_LINES_AND_MARKERS = /^(?:\+|@@).*\r?\n?|^[- ]/gm;
const REMOVED_LINES_AND_MARKERS = /^(?:-|@@).*\r?\n?|^[+ ]/gm;
const PATCH_HEADER = /^\*\*\* Begin Patch/m;
const PATCH_HEADER_AND_MARKERS = /^(?:\*\*\* Begin Patch|@@.*\r?\n?|[-+ ])/gm;
const HUNK = /^(?:\+|@@)/m;
/** The mark of a changed line, but not the start of a flag or of `-----BEGIN`. */
const MARKER = /^[+-](?!-)/;

/** Whether a text contains a unified diff. */
export function isDiff(text: string): boolean {
  // The substring checks are a fast path, since most text isn't a diff.
  return ['@@', '*** B', '\n+'].some((part) => text.includes(part)) && DIFF.test(text);
}

/**
 * Returns the new and the old side of a diff. In the diff itself, a removed line can separate a
 * name from its new value. A side that equals the diff is undefined.
 */
export function diffSides(diff: string): (Decoded | undefined)[] {
  return [REMOVED_LINES_AND_MARKERS, ADDED_LINES_AND_MARKERS].map((pattern) =>
    replaceWithMapping(diff, pattern, () => ''),
  );
}

/**
 * Returns the lines of a `*** Begin Patch` as ordinary text, so that their escapes get decoded. Its
 * sides won't do, because they keep the header and so count as diffs again.
 */
export function patchContent(diff: string): Decoded | undefined {
  if (!PATCH_HEADER.test(diff) || !HUNK.test(diff)) return undefined;
  return replaceWithMapping(diff, PATCH_HEADER_AND_MARKERS, () => '');
}

/**
 * If the text is a diff, shrinks the edits to spare each line's `+`, `-` or `@@`. The rules mistake
 * those for a value when the previous line ends in `token:`.
 */
export function keepDiffMarkers(text: string, edits: Edit[]): Edit[] {
  if (edits.length === 0 || !isDiff(text)) return edits;
  return edits.flatMap((edit) => withoutMarker(text, edit) ?? []);
}

function withoutMarker(diff: string, edit: Edit): Edit | undefined {
  const { start, end } = edit;
  const startsLine = start === 0 || diff[start - 1] === '\n';
  if (!startsLine) return edit;
  const linePrefix = diff.slice(start, start + 2);
  if (linePrefix === '@@' && end === start + 2) return undefined;
  if (!MARKER.test(linePrefix)) return edit;
  return end > start + 1 ? { ...edit, start: start + 1 } : undefined;
}
