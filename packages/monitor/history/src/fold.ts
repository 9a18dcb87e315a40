// Search compares folded text. To change the folding, add migrations that fill the indexes again.

const ASCII = /^[\0-\x7f]*$/;
/**
 * Accents, the optional vowels of Hebrew and Arabic, and variation selectors. Other marks stay,
 * because they make another letter, as in Japanese, Hindi and Thai.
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
/** A character with its marks. U+FF9E and U+FF9F are those of narrow Katakana. */
const CHARACTER = /.[\p{M}\uff9e\uff9f]*/gsu;

/**
 * Returns text in capitals, without accents, and with characters of the usual width. `Straße` and
 * `ｓｔｒａｓｓｅ` both become `STRASSE`. No database does this, because each would do it differently.
 */
export function fold(text: string): string {
  if (ASCII.test(text)) return text.toUpperCase();
  // `ẞ` becomes `SS` only by way of its small letter.
  const capitals = text.normalize('NFKD').replace(ACCENTS, '').toLowerCase().toUpperCase();
  return capitals.replace(/[ÆŒØŁĐĦ]/g, (letter) => PLAIN_LETTERS[letter] ?? letter).normalize();
}

/** Start and end of a part of a string, in UTF-16 units. */
export type Range = readonly [start: number, end: number];

/**
 * Returns where a pattern matches the folded text, as places in the original. They are in order,
 * cover whole characters, and do not overlap.
 *
 * @param pattern global, and never matches an empty string
 */
export function findFolded(text: string, pattern: RegExp): Range[] {
  if (ASCII.test(text)) {
    const found = text.toUpperCase().matchAll(pattern);
    return Array.from(found, ({ 0: match, index }) => [index, index + match.length]);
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
