// Combines a file's edits into one diff. We never have the file itself, so the edits are replayed
// on the parts that they reveal. We give up if an edit contradicts those or can't be placed.
import {
  compareLines,
  type DiffText,
  type FileDiff,
  type Hunk,
  joinFile,
  readLines,
  REDACTED,
  splitFile,
  toHunks,
} from './patches.js';

/** Edits beyond this line aren't combined. */
const MAX_LINES = 200_000;
/** Limits the work for one file: the sum of its lengths after each edit. */
const MAX_REPLAYED_LINES = 20_000_000;

/** A line of the file. All versions share the same object until an edit changes it. */
interface Line {
  /** Undefined until an edit shows it. */
  text?: string;
  /** Whether it differs from other lines with the same text, as in its line ending. */
  readonly isUnique?: boolean;
}

/**
 * Returns the net diff of consecutive edits to one file, or undefined if they can't be combined
 * exactly. It has no hunks if they cancel out, and its form is `write` if they overwrote unknown
 * content.
 */
export function combineDiffs(diffs: readonly FileDiff[]): DiffText | undefined {
  const [first] = diffs;
  if (first === undefined || diffs.length === 1) return first;
  const replay = new Replay(isCreation(first));
  for (const diff of diffs) replay.apply(diff);
  const net = replay.compare();
  const isGone = diffs.at(-1)?.change === 'deleted';
  return isGone && net?.form === 'write' ? { form: 'unlisted', hunks: [] } : net;
}

function isCreation({ change, from }: FileDiff): boolean {
  return change === 'added' && from === undefined;
}

class Replay {
  /** The original file, up to the last line that an edit has touched. */
  readonly #original: Line[] = [];
  /** The current file, up to the same point. Undefined after an edit that couldn't be placed. */
  #current: Line[] | undefined = [];
  /** Whether these lists reach the end of their file. */
  #hasOldEnd: boolean;
  #hasEnd: boolean;
  /** Whether the file was deleted or overwritten, which also removes its unknown lines. */
  #isReplaced = false;
  #isDedented = false;
  #replayedLines = 0;
  readonly #addedLines = new Set<string>();

  constructor(isNew: boolean) {
    this.#hasOldEnd = isNew;
    this.#hasEnd = isNew;
  }

  apply(diff: FileDiff): void {
    this.#replayedLines += this.#current?.length ?? 0;
    if (diff.change === 'deleted') this.#delete(diff);
    else if (diff.form === 'write' || isCreation(diff)) this.#write(diff);
    else this.#current = this.#edit(diff);
  }

  compare(): DiffText | undefined {
    const current = this.#current;
    if (current === undefined) return undefined;
    const before = this.#original;
    if (this.#isReplaced && !(this.#hasOldEnd && before.every(isKnown))) {
      return { form: 'write', hunks: compareVersions([], current) };
    }
    return {
      form: this.#isDedented ? 'dedented' : 'exact',
      hunks: compareVersions(before, current),
    };
  }

  /** A deletion that lists the content also reveals the rest of the old file. */
  #delete(diff: FileDiff): void {
    const isEmptied = diff.hunks.length > 0 && this.#edit(diff)?.length === 0;
    if (isEmptied && !this.#hasEnd) this.#hasOldEnd = true;
    this.#replace([]);
  }

  #write({ form, hunks }: FileDiff): void {
    const lines = hunks.flatMap(readLines);
    const isWhole = form === 'write' || form === 'exact';
    const isUsable = isWhole && lines.every((line) => line.startsWith('+'));
    this.#replace(isUsable ? lines.map((line) => ({ text: line.slice(1) })) : undefined);
  }

  #replace(lines: Line[] | undefined): void {
    this.#current = lines;
    this.#hasEnd = true;
    this.#isReplaced = true;
  }

  /** Returns the file after an edit, or undefined if the edit doesn't fit. */
  #edit({ form, hunks, linesBefore }: FileDiff): Line[] | undefined {
    const current = this.#current;
    if (current === undefined || this.#replayedLines > MAX_REPLAYED_LINES) return undefined;
    if (linesBefore !== undefined && !this.#setLength(current, linesBefore)) return undefined;
    if (form === 'exact') return this.#applyHunks(current, hunks);
    if (form === 'dedented') return this.#applyHunks(current, this.#restoreIndent(current, hunks));
    if (form !== 'patch' && form !== 'replace' && form !== 'replace-all') return undefined;

    // Without line numbers, an edit can only be placed in a fully known file.
    if (!this.#hasEnd || !current.every(isKnown)) return undefined;
    this.#replayedLines += current.length * hunks.length;
    if (this.#replayedLines > MAX_REPLAYED_LINES) return undefined;
    const lines = current.map(textOf);
    const text = hunks.reduce<string | undefined>(
      (file, hunk) => (file === undefined ? undefined : replaceText(file, hunk, form)),
      joinFile(lines),
    );
    if (text === undefined) return undefined;
    return this.#applyHunks(current, toHunks(compareLines(lines, splitFile(text), String)));
  }

  #setLength(current: Line[], length: number): boolean {
    if (!this.#extendTo(current, length) || current.length !== length) return false;
    this.#hasOldEnd ||= !this.#hasEnd;
    this.#hasEnd = true;
    return true;
  }

  /** Adds unknown lines to both versions. Returns false if the file can't be that long. */
  #extendTo(current: Line[], length: number): boolean {
    if (length > current.length && (this.#hasEnd || length > MAX_LINES)) return false;
    while (current.length < length) {
      const line = {};
      current.push(line);
      this.#original.push(line);
    }
    return true;
  }

  /** Restores the indentation that an agent has removed, from a line that is known. */
  #restoreIndent(current: readonly Line[], hunks: readonly Hunk[]): readonly Hunk[] {
    const [indent] = hunks.flatMap((hunk) =>
      sideOf(readLines(hunk), '-').flatMap((text, index) => {
        const knownText = current[(hunk.oldStart ?? 1) - 1 + index]?.text ?? '';
        return text.trim() !== '' && knownText.endsWith(text)
          ? knownText.slice(0, -text.length)
          : [];
      }),
    );
    if (indent?.trim() !== '') this.#isDedented = true;
    return indent === undefined || this.#isDedented ? hunks : indentHunks(hunks, indent);
  }

  #applyHunks(current: Line[], hunks: readonly Hunk[]): Line[] | undefined {
    const parts: Line[][] = [];
    let cursor = 0;
    let growth = 0;
    for (const hunk of hunks) {
      const lines = readLines(hunk);
      const start = (hunk.oldStart ?? 1) - 1;
      const end = start + sideOf(lines, '-').length;
      // Agents show context, so a hunk without old lines belongs to an empty file.
      const fits = end === start ? this.#setLength(current, 0) : this.#extendTo(current, end);
      const isAligned = hunk.newStart === null || hunk.newStart - 1 === start + growth;
      if (!fits || start < cursor || !(isAligned || sideOf(lines, '+').length === 0)) {
        return undefined;
      }

      const changed = this.#applyLines(current.slice(start, end), lines);
      if (changed === undefined) return undefined;
      parts.push(current.slice(cursor, start), changed);
      growth += changed.length - (end - start);
      cursor = end;
    }
    for (const { lines } of hunks) {
      for (const line of lines) if (/^\+.*\w/.test(line)) this.#addedLines.add(line.slice(1));
    }
    return [...parts, current.slice(cursor)].flat();
  }

  #applyLines(oldLines: readonly Line[], lines: readonly string[]): Line[] | undefined {
    const result: Line[] = [];
    const removed = new Set<string>();
    let next = 0;
    for (const diffLine of lines) {
      const text = diffLine.slice(1);
      if (diffLine.startsWith('+')) {
        result.push({ text, isUnique: removed.has(text) });
        continue;
      }
      const line = oldLines[next] ?? {};
      next += 1;
      if ((line.text ?? text) !== text) return undefined;
      // An edit added this text elsewhere, so something we didn't see has probably moved the line.
      if (line.text === undefined && diffLine.startsWith('-') && this.#addedLines.has(text)) {
        return undefined;
      }
      line.text = text;
      if (diffLine.startsWith('-')) {
        removed.add(text);
      } else {
        removed.clear();
        result.push(line);
      }
    }
    return result;
  }
}

/** Indents every nonempty line. */
export function indentHunks(hunks: readonly Hunk[], indent: string): Hunk[] {
  return hunks.map((hunk) => ({
    ...hunk,
    lines: hunk.lines.map((line) => line.replace(/^[+\- ](?=[^])/, (sign) => sign + indent)),
  }));
}

function isKnown(line: Line): boolean {
  return line.text !== undefined;
}

function textOf(line: Line): string {
  return line.text ?? '';
}

/** Returns the lines on a hunk's old (`-`) or new (`+`) side. */
function sideOf(lines: readonly string[], sign: '-' | '+'): string[] {
  const isOnSide = (line: string): boolean => line.startsWith(sign) || line.startsWith(' ');
  return lines.filter(isOnSide).map((line) => line.slice(1));
}

/** Applies a hunk without line numbers. Returns undefined unless its position is certain. */
function replaceText(
  file: string,
  { lines }: Hunk,
  form: 'patch' | 'replace' | 'replace-all',
): string | undefined {
  // A patch has whole lines, so it matches only between two line feeds.
  const edge = form === 'patch' ? '\n' : '';
  const [from = '', to = ''] = (['-', '+'] as const).map((sign) =>
    form === 'patch' ? `\n${joinFile(sideOf(lines, sign))}` : sideOf(lines, sign).join('\n'),
  );
  if (from === edge || (from + to).includes(REDACTED)) return undefined;
  const text = edge + file;
  const at = text.indexOf(from);
  if (at < 0 || (form !== 'replace-all' && text.includes(from, at + 1))) return undefined;
  const parts = text.split(from);
  const isHuge = parts.length * to.length > MAX_REPLAYED_LINES;
  return isHuge ? undefined : parts.join(to).slice(edge.length);
}

/** Compares each stretch of known lines. Both versions have the same unknown lines between them. */
function compareVersions(before: readonly Line[], current: readonly Line[]): Hunk[] {
  // What redaction hides may differ, so such a line only equals itself.
  const toKey = (line: Line): Line | string =>
    line.isUnique === true || textOf(line).includes(REDACTED) ? line : textOf(line);
  const toText = (key: Line | string): string => (typeof key === 'string' ? key : textOf(key));

  const hunks: Hunk[][] = [];
  let oldAt = 0;
  let newAt = 0;
  while (oldAt < before.length || newAt < current.length) {
    const oldLines = sliceKnownLines(before, oldAt);
    const newLines = sliceKnownLines(current, newAt);
    if (oldLines.length + newLines.length > 0) {
      const lines = compareLines(oldLines.map(toKey), newLines.map(toKey), toText);
      hunks.push(toHunks(lines, oldAt + 1, newAt + 1));
    }
    oldAt += oldLines.length + 1;
    newAt += newLines.length + 1;
  }
  return hunks.flat();
}

function sliceKnownLines(lines: readonly Line[], start: number): Line[] {
  let end = start;
  while (lines[end]?.text !== undefined) end += 1;
  return lines.slice(start, end);
}
