import { findFolded, fold } from './fold.js';

/** Part of a string around the words that were found. */
export interface Excerpt {
  readonly text: string;
  /** Where the words are: start and end in UTF-16 units, in order. */
  readonly matches: readonly (readonly [start: number, end: number])[];
}

const MAX_CHARS = 1000;
/**
 * Limits of a query for the index, which has trigrams: groups of three characters. More conditions
 * would hardly exclude another Event.
 */
const MAX_TRIGRAMS = 40;
const MAX_SHORT_WORDS = 3;
/**
 * If more trigrams than this begin with a short word (one or two characters), the word is common.
 * The search soon finds it without the index.
 */
const MAX_TRIGRAMS_PER_SHORT_WORD = 100;
/** A phrase without a closing quote lasts to the end. */
const PHRASE_OR_WORD = /"([^"]+)"?|[^\s"]+/g;
/** Length of an excerpt, and of its part before the first word. */
const EXCERPT_CHARS = 200;
const CHARS_BEFORE = 60;

/**
 * Words that a string must have, in any order, also as parts of other words. Case, accents and
 * width do not count. Words in quotes must follow each other.
 */
export class SearchWords {
  /** The words, normalized so that case, accents and width are ignored. */
  readonly words: readonly string[];
  readonly #any: RegExp;

  /** Throws RangeError. */
  constructor(text: string) {
    if (text.length > MAX_CHARS) {
      throw new RangeError(`the text to search for has at most ${MAX_CHARS} characters`);
    }
    const normalized = text.replace(/[\s\0]+/g, ' ').normalize();
    const words = Array.from(normalized.matchAll(PHRASE_OR_WORD), ([word, phrase]) =>
      fold(phrase ?? word),
    ).filter((word) => word.trim() !== '');
    if (words.length === 0) throw new RangeError('there is no word to search for');
    this.words = words;
    const sources = words.map((word) => word.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
    // The longest word comes first, so that a word that begins with another one is marked whole.
    this.#any = new RegExp(sources.sort((a, b) => b.length - a.length).join('|'), 'gu');
  }

  /**
   * Returns the query for the index. Undefined: the index cannot help, so read all Events.
   *
   * @param firstFrom returns the first trigram of the index that is equal to `from` or sorts after
   *   it
   */
  match(firstFrom: (from: string) => string | undefined): string | undefined {
    const trigrams = new Set(this.words.flatMap(toTrigrams));
    const short = this.words
      .filter((word) => toTrigrams(word).length === 0)
      .slice(0, MAX_SHORT_WORDS);
    const conditions = [
      ...[...trigrams].slice(0, MAX_TRIGRAMS).map(quoted),
      ...short.flatMap((word) => startsWith(word, firstFrom) ?? []),
    ];
    return conditions.length === 0 ? undefined : conditions.join(' AND ');
  }

  /** Returns whether a text has all the words. */
  areIn(text: string): boolean {
    const folded = fold(text);
    return this.words.every((word) => folded.includes(word));
  }

  /** Returns where any of the words are in a text. */
  locate(text: string): Excerpt['matches'] {
    return findFolded(text, this.#any);
  }

  /** Returns the surroundings of the first word if the text has all of them. */
  find(text: string): Excerpt | undefined {
    if (!this.areIn(text)) return undefined;
    const from = Math.max(0, (this.locate(text)[0]?.[0] ?? 0) - CHARS_BEFORE);
    const to = from + EXCERPT_CHARS;
    // The cut may have split a character at either end.
    const part = text.slice(from, to).replace(/^[\uDC00-\uDFFF]|[\uD800-\uDBFF]$/g, '');
    const start = from > 0 ? '…' : '';
    return {
      text: `${start}${part}${to < text.length ? '…' : ''}`,
      // `…` folds to three dots, which a word could match. So only `part` is searched.
      matches: this.locate(part).map(([first, end]) => [first + start.length, end + start.length]),
    };
  }
}

function toTrigrams(word: string): string[] {
  const characters = Array.from(word);
  return characters
    .slice(2)
    .map((last, index) => characters.slice(index, index + 2).join('') + last);
}

/**
 * Returns the condition for any trigram that begins with a word of one or two characters. Undefined
 * if the index cannot help.
 */
function startsWith(
  word: string,
  firstFrom: (from: string) => string | undefined,
): string | undefined {
  // The index has small letters. Outside of ASCII, SQLite and JavaScript do not always agree on
  // them.
  if (/(?!\p{ASCII})\p{Cased}/u.test(word)) return undefined;
  const start = word.toLowerCase();
  // The list starts with the word padded with spaces, so that the condition is not empty if no text
  // has the word.
  const trigrams = [`${start}${' '.repeat(3 - Array.from(start).length)}`];
  let trigram = firstFrom(start);
  while (trigram?.startsWith(start) === true) {
    trigrams.push(trigram);
    if (trigrams.length > MAX_TRIGRAMS_PER_SHORT_WORD) return undefined;
    // With a space added, the string sorts after this trigram and before the next one.
    trigram = firstFrom(`${trigram} `);
  }
  return `(${trigrams.map(quoted).join(' OR ')})`;
}

function quoted(trigram: string): string {
  return `"${trigram.replaceAll('"', '""')}"`;
}
