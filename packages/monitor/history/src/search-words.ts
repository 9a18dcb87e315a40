import { homedir } from 'node:os';

import { findFolded, fold } from './fold.js';

/** The text around a match. */
export interface Excerpt {
  readonly text: string;
  /** The sorted ranges of the matching words, in UTF-16 code units. */
  readonly matches: readonly (readonly [start: number, end: number])[];
}

const MAX_CHARS = 1000;
/** Limits for an index query. More terms would hardly narrow the results. */
const MAX_TRIGRAMS = 40;
const MAX_SHORT_WORDS = 3;
/** A short word that starts more trigrams than this is common enough to find without the index. */
const MAX_TRIGRAMS_PER_SHORT_WORD = 100;
/** An unterminated phrase runs to the end of the text. */
const PHRASE_OR_WORD = /"([^"]+)"?|[^\s"]+/g;
/** An excerpt's total length, and how much of it precedes the first match. */
const EXCERPT_CHARS = 200;
const CHARS_BEFORE = 60;
/** Locating a match is slow outside ASCII, so a long text is narrowed down to this much first. */
const WINDOW_CHARS = 4000;
/** The home folders that redaction shortens to `~` besides the user's own, in folded text. */
const HOMES = String.raw`/(?:HOME|USERS)/[^/\s]+|[A-Z]:[\\/]USERS[\\/][^\\/]+`;

/**
 * A parsed search query. Its words match in any order and inside other words, ignoring case,
 * accents and width. Quoted words match as a phrase. A path in a home folder also matches its `~`
 * form.
 */
export class SearchWords {
  /** The words, normalized so that case, accents and width are ignored. */
  readonly words: readonly string[];
  /** For each word, the ways in which it can be stored. */
  readonly #spellings: readonly (readonly string[])[];
  readonly #anyWordPattern: RegExp;

  /** @throws RangeError if the text has no words or is too long. */
  constructor(text: string) {
    if (text.length > MAX_CHARS) {
      throw new RangeError(`the search text can have at most ${MAX_CHARS} characters`);
    }
    const normalized = text.replace(/[\s\0]+/g, ' ').normalize();
    const words = Array.from(normalized.matchAll(PHRASE_OR_WORD), ([word, phrase]) =>
      fold(phrase ?? word),
    ).filter((word) => word.trim() !== '');
    if (words.length === 0) throw new RangeError('there is no word to search for');
    this.words = words;
    this.#spellings = words.map((word) => [...new Set([word, withTilde(word)])]);
    const sources = this.#spellings.flat().map(escapePattern);
    // Longest first, so a word is highlighted in full even if another word is its prefix.
    this.#anyWordPattern = new RegExp(sources.sort((a, b) => b.length - a.length).join('|'), 'gu');
  }

  /**
   * Builds the FTS5 query, or returns undefined if the index can't help.
   *
   * @param seekTrigram returns the first indexed trigram at or after `from`
   */
  toFtsQuery(seekTrigram: (from: string) => string | undefined): string | undefined {
    const trigrams = new Set(
      this.#spellings.flatMap(([word = '', short = word]) =>
        toTrigrams(word).filter((trigram) => short.includes(trigram)),
      ),
    );
    const shortWords = this.words
      .filter((word) => toTrigrams(word).length === 0)
      .slice(0, MAX_SHORT_WORDS);
    const conditions = [
      ...[...trigrams].slice(0, MAX_TRIGRAMS).map(quoteTerm),
      ...shortWords.flatMap((word) => toPrefixQuery(word, seekTrigram) ?? []),
    ];
    return conditions.length === 0 ? undefined : conditions.join(' AND ');
  }

  /** Returns whether a text has all the words. */
  matches(text: string): boolean {
    const folded = fold(text);
    return this.#spellings.every((forms) => forms.some((form) => folded.includes(form)));
  }

  locate(text: string): Excerpt['matches'] {
    return findFolded(text, this.#anyWordPattern);
  }

  /** Returns an excerpt around the first match, if the text contains all the words. */
  find(text: string): Excerpt | undefined {
    if (!this.matches(text)) return undefined;
    const from = Math.max(0, this.#findFirst(text) - CHARS_BEFORE);
    const to = from + EXCERPT_CHARS;
    // The cut may have split a character at either end.
    const part = text.slice(from, to).replace(/^[\uDC00-\uDFFF]|[\uD800-\uDBFF]$/g, '');
    const lead = from > 0 ? '…' : '';
    return {
      text: `${lead}${part}${to < text.length ? '…' : ''}`,
      // Search only `part`, since `…` folds to three dots that a word could match.
      matches: this.locate(part).map(([first, end]) => [first + lead.length, end + lead.length]),
    };
  }

  #findFirst(text: string): number {
    for (let start = 0; start < text.length; start += WINDOW_CHARS) {
      const window = text.slice(start, start + WINDOW_CHARS + MAX_CHARS);
      if (fold(window).search(this.#anyWordPattern) < 0) continue;
      return start + (this.locate(window)[0]?.[0] ?? 0);
    }
    return 0;
  }
}

function withTilde(word: string): string {
  const home = `${escapePattern(fold(homedir()))}|${HOMES}`;
  return word.replace(new RegExp(String.raw`(?:${home})(?=[\\/])`, 'g'), '~');
}

function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
}

function toTrigrams(word: string): string[] {
  const characters = Array.from(word);
  return characters
    .slice(2)
    .map((last, index) => characters.slice(index, index + 2).join('') + last);
}

/** Matches any trigram that starts with a short word. Returns undefined if the index can't help. */
function toPrefixQuery(
  word: string,
  seekTrigram: (from: string) => string | undefined,
): string | undefined {
  // The index is lowercase, and SQLite and JavaScript don't always agree on case outside ASCII.
  if (/(?!\p{ASCII})\p{Cased}/u.test(word)) return undefined;
  const start = word.toLowerCase();
  // Start with the padded word, so the condition isn't empty when nothing matches.
  const trigrams = [`${start}${' '.repeat(3 - Array.from(start).length)}`];
  let trigram = seekTrigram(start);
  while (trigram?.startsWith(start) === true) {
    trigrams.push(trigram);
    if (trigrams.length > MAX_TRIGRAMS_PER_SHORT_WORD) return undefined;
    // With a space added, the string sorts after this trigram and before the next one.
    trigram = seekTrigram(`${trigram} `);
  }
  return `(${trigrams.map(quoteTerm).join(' OR ')})`;
}

function quoteTerm(trigram: string): string {
  return `"${trigram.replaceAll('"', '""')}"`;
}
