import type { Span } from './rule.js';

/** Replaces a secret. */
export const SECRET = '[REDACTED:secret]';
/** Replaces a home folder. */
export const HOME = '~';
/** Replaces personal data. */
export const PII = '[REDACTED:pii]';

/** A replacement in a string. */
export interface Edit extends Span {
  readonly text: string;
}

/**
 * Sorts edits and unites those that overlap. Edits that touch are united if they have the same
 * text. A united edit has the text of the edit that starts first.
 */
export function uniteEdits(edits: readonly Edit[]): Edit[] {
  const united: Edit[] = [];
  for (const edit of edits.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    const last = united.at(-1);
    if (
      last === undefined ||
      edit.start > last.end ||
      (edit.start === last.end && edit.text !== last.text)
    ) {
      united.push(edit);
    }
    // If two edits have the same range, the later one counts. `JsonReader` first edits inside a
    // value, and may then hide the whole value.
    else if (edit.start === last.start && edit.end === last.end) united[united.length - 1] = edit;
    else if (edit.end > last.end) united[united.length - 1] = { ...last, end: edit.end };
  }
  return united;
}

/** Returns the string with its edits. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let result = '';
  let at = 0;
  for (const { start, end, text: replacement } of uniteEdits(edits)) {
    result += text.slice(at, start) + replacement;
    at = end;
  }
  return result + text.slice(at);
}

/** A string without one level of escapes. */
interface Decoded {
  readonly text: string;
  /**
   * A quotation mark as the original writes it, such as `&quot;`. A replacement with quotes needs
   * the same form.
   */
  readonly quote: string;
  /** Returns the same place in the original. */
  original(span: Span): Span;
}

/** Escapes in JSON strings. */
const JSON_STRING = /\\u([0-9a-fA-F]{4})|\\(["\\/bfnrt])/g;
/**
 * Escapes of strings, addresses and HTML, colours, invisible characters, and the marks and line
 * numbers of diffs and listings.
 */
const ANY =
  /\\u([0-9a-fA-F]{4})|\\(["'`\\/nrt])|%([2-7][0-9a-fA-F])|&(quot|amp|lt|gt|#34|#39);|\u001b\[[\d;]{0,16}[mK]|[\u200b-\u200d\u2060\ufeff]|(?<=\n|^)(?:[+>] ?|[ \t]{0,8}\d{1,6}(?:→|\t))/g;
const CHARACTERS: Readonly<Record<string, string>> = {
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  quot: '"',
  amp: '&',
  lt: '<',
  gt: '>',
  '#34': '"',
  '#39': "'",
};

/**
 * Removes one level of escapes, which could hide a secret from the rules. Returns undefined if the
 * string has none.
 */
export function decode(text: string, kind: 'json' | 'any'): Decoded | undefined {
  /**
   * For each escape: where it ends in the result and in the original, and its decoded length. That
   * is 0 for a colour.
   */
  const escapes: { readonly end: number; readonly original: number; readonly length: number }[] =
    [];
  let result = '';
  let at = 0;
  let quote = '"';
  for (const match of text.matchAll(kind === 'json' ? JSON_STRING : ANY)) {
    const [all, unicode, escaped, percent, entity] = match;
    const code = unicode ?? percent;
    // Colours, invisible characters and line marks match no group, so they become the empty string.
    const character =
      code === undefined
        ? (CHARACTERS[escaped ?? entity ?? ''] ?? escaped ?? '')
        : String.fromCharCode(parseInt(code, 16));
    if (character === '"') quote = all;
    result += text.slice(at, match.index) + character;
    at = match.index + all.length;
    escapes.push({ end: result.length, original: at, length: character.length });
  }
  if (escapes.length === 0) return undefined;
  /** Counts the escapes up to an offset in the result, by binary search. */
  const escapesUntil = (place: number): number => {
    let low = 0;
    for (let high = escapes.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((escapes[middle]?.end ?? 0) <= place) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const originalOffset = (place: number): number => {
    const last = escapes[escapesUntil(place) - 1];
    return last === undefined ? place : last.original + place - last.end;
  };
  return {
    text: result + text.slice(at),
    quote,
    original({ start, end }) {
      // If the last character was an escape, include all of it.
      const next = escapes[escapesUntil(end - 1)];
      return {
        start: originalOffset(start),
        end: next?.end === end && next.length > 0 ? next.original : originalOffset(end - 1) + 1,
      };
    },
  };
}
