// Search compares folded text, so changing the folding requires a migration that reindexes.

const ASCII = /^[\0-\x7f]*$/;
/**
 * Accents, optional Hebrew and Arabic vowels, and variation selectors. Other marks are kept,
 * because they form a different letter, as in Japanese, Hindi and Thai.
 */
const ACCENTS = /(?=\p{M})[\u0300-\u036f\u0591-\u05c7\u064b-\u065f\u1dc0-\u1dff\ufe00-\ufe0f]/gu;
/** Letters that Unicode does not split into a base and an accent. */
const PLAIN_LETTERS: Readonly<Record<string, string>> = {
  Æ: 'AE',
  Œ: 'OE',
  Ø: 'O',
  Ł: 'L',
  Đ: 'D',
  Ħ: 'H',
};
/** A character with its combining marks. U+FF9E and U+FF9F are the halfwidth Katakana marks. */
const CHARACTER = /.[\p{M}\uff9e\uff9f]*/gsu;

/**
 * Uppercases text, strips accents and normalizes width, so `Straße` and `ｓｔｒａｓｓｅ` both become
 * `STRASSE`. This isn't left to the databases, since each would do it differently.
 */
export function fold(text: string): string {
  if (ASCII.test(text)) return text.toUpperCase();
  // `ẞ` only becomes `SS` if it's lowercased first.
  const upperCase = text.normalize('NFKD').replace(ACCENTS, '').toLowerCase().toUpperCase();
  return upperCase.replace(/[ÆŒØŁĐĦ]/g, (letter) => PLAIN_LETTERS[letter] ?? letter).normalize();
}

/** A substring's bounds, in UTF-16 code units. */
export type Range = readonly [start: number, end: number];

/**
 * Matches a pattern against the folded text, and maps the results back to the original. The ranges
 * are sorted, cover whole characters and don't overlap.
 *
 * @param pattern must be global, and must not match an empty string
 */
export function findFolded(text: string, pattern: RegExp): Range[] {
  if (ASCII.test(text)) {
    const matches = text.toUpperCase().matchAll(pattern);
    return Array.from(matches, ({ 0: match, index }) => [index, index + match.length]);
  }

  let folded = '';
  // For each UTF-16 unit of `folded`, the character that it comes from.
  const origins: Range[] = [];
  for (const { 0: character, index } of text.matchAll(CHARACTER)) {
    folded += fold(character);
    while (origins.length < folded.length) origins.push([index, index + character.length]);
  }

  const ranges: Range[] = [];
  for (const { 0: match, index } of folded.matchAll(pattern)) {
    const [first = 0] = origins[index] ?? [];
    const [, end = 0] = origins[index + match.length - 1] ?? [];
    // `s` matches `ß` twice.
    const start = Math.max(first, ranges.at(-1)?.[1] ?? 0);
    if (start < end) ranges.push([start, end]);
  }
  return ranges;
}
