import { type Finder, type Match, only, shape } from './finders.js';
import { maskRedacted } from './masks.js';

const HUGE_WORD_CHARS = 1_000_000;
const findHugeWords = only(({ length }) => length > HUGE_WORD_CHARS, shape(/[^\s\uE000\uE001]+/));

/**
 * A match of several megabytes can overflow the stack of the regular expression engine. This fails
 * closed: huge words are then removed unread, and if there are none, so is the whole text.
 */
export function withoutOverflow(find: Finder): Finder {
  return function search(text, spend): readonly Match[] {
    try {
      return find(text, spend);
    } catch {
      // If it was the limit on work that threw, it throws again.
      spend?.(text.length);
      const words = findHugeWords(text);
      if (words.length === 0) return [{ start: 0, end: text.length }];
      const edits = words.map((word) => ({ ...word, text: '' }));
      return words.concat(search(maskRedacted(text, edits), spend));
    }
  };
}
