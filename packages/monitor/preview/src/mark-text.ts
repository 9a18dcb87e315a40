// Finds characters with which one string can look like another. With a no-break space before `#`,
// the rest of a command looks like a comment, and still runs.

/** Part of a string. `code` is a character as its code, such as `\u00a0`. */
export interface Segment {
  readonly type: 'text' | 'code';
  readonly text: string;
}

const UNUSUAL = new RegExp(
  [
    // Controls, format characters, private use, and all spaces except the usual ones.
    String.raw`(?![\n\t ])[\p{Cc}\p{Cf}\p{Co}\p{Z}]`,
    // The empty Braille pattern and the like, which no category covers.
    String.raw`[\u2800\u{1d159}]`,
    // Fillers and variation selectors. After an emoji, a selector is part of its picture.
    String.raw`(?!(?<=\p{Extended_Pictographic})\ufe0f)\p{Default_Ignorable_Code_Point}`,
    // A pile of accents would cover the lines above.
    String.raw`\p{M}(?<=\p{M}{5})`,
  ].join('|'),
  'gu',
);

/**
 * An escape such as `\n`, or a word. Dots and hyphens join words, so that a host name counts as one
 * even if a whole label is in another script.
 */
const WORD = /\\[nrt]|[\p{L}\p{M}\p{N}._-]+/gu;
const NOT_ASCII = /[^\0-\x7f]/;
const LATIN = /\p{Script=Latin}/u;
const CYRILLIC = /\p{Script=Cyrillic}/u;
/** Letters except Latin, and except the scripts that put no space before a Latin word. */
const FOREIGN =
  /[^\P{L}\p{sc=Latin}\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}\p{sc=Thai}]/gu;
const GREEK = /\p{Script=Greek}/gu;

/**
 * Splits a string for the person who decides. Invisible characters, unusual spaces and the
 * foreign letters in a word that mixes scripts become codes. Line feeds and tabs stay.
 */
export function markText(text: string): Segment[] {
  const found = [...text.matchAll(UNUSUAL)].map(({ index }) => index);
  const offsets = new Set([...found, ...findForeignLetters(text)].sort((a, b) => a - b));

  const segments: Segment[] = [];
  let at = 0;
  for (const offset of offsets) {
    const character = String.fromCodePoint(text.codePointAt(offset) ?? 0);
    if (offset > at) segments.push({ type: 'text', text: text.slice(at, offset) });
    segments.push({ type: 'code', text: toCode(character) });
    at = offset + character.length;
  }
  if (at < text.length) segments.push({ type: 'text', text: text.slice(at) });
  return segments;
}

/** Returns a string with the codes of {@link markText}, for places that have no styles. */
export function toMarkedString(text: string): string {
  return markText(text)
    .map((segment) => segment.text)
    .join('');
}

/** Returns the offsets of the letters that do not belong to the script of their word. */
function findForeignLetters(text: string): number[] {
  if (!NOT_ASCII.test(text)) return [];
  return [...text.matchAll(WORD)].flatMap(({ 0: word, index: start }) => {
    if (!LATIN.test(word) && !CYRILLIC.test(word)) return [];
    const foreign = LATIN.test(word) ? FOREIGN : GREEK;
    return [...word.matchAll(foreign)].map(({ index }) => start + index);
  });
}

function toCode(character: string): string {
  const digits = (character.codePointAt(0) ?? 0).toString(16).padStart(4, '0');
  return digits.length > 4 ? `\\u{${digits}}` : `\\u${digits}`;
}
