/** No emoji is longer than this, in UTF-16 units. */
const MAX_EMOJI_LENGTH = 32;

/**
 * Truncates a string to `maxLength` UTF-16 units without splitting a grapheme, such as an emoji
 * with a skin tone, or a flag.
 */
export function cutText(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const characters = new Intl.Segmenter().segment(text.slice(0, maxLength + MAX_EMOJI_LENGTH));
  return text.slice(0, characters.containing(maxLength)?.index);
}

/**
 * Turns untrusted text into one line of at most `maxLength` UTF-16 units that's safe to print in a
 * terminal. Control and invisible characters become spaces.
 */
export function sanitizeLine(text: string, maxLength: number): string {
  return text
    .replaceAll(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, ' ')
    .slice(0, maxLength)
    .toWellFormed();
}

/** Hides the user and password of a URL in a message, such as one that quotes an argument. */
export function hideUserInfo(message: string): string {
  // A database's URL can have its password in the query. That goes first, as it may contain an `@`.
  return message
    .replaceAll(/(?<=password=)[^&\s]*[^&\s'.]/gi, '***')
    .replaceAll(/:\/\/.*@/g, '://***@');
}

/** Quotes a word for sh, bash, zsh and fish, if necessary. */
export function quoteWord(word: string): string {
  if (/^[\w./-][\w./:@%+=,-]*$/.test(word)) return word;
  // fish treats backslashes as special even inside single quotes, so escape them outside the
  // quotes.
  return `'${word.replace(/['\\]/g, (special) => `'\\${special}'`)}'`;
}

/** Returns a count with its noun: `1 call`, `12 calls`. */
export function formatCount(count: number, noun: string): string {
  // Loading a locale takes 20 ms, a quarter of the run time of `aep status`.
  const digits = count < 1000 ? String(count) : count.toLocaleString('en');
  return count === 1 ? `${digits} ${noun}` : `${digits} ${noun}s`;
}

/** Returns a size in decimal megabytes: `0.5 MB`, `512 MB`. */
export function formatMegabytes(bytes: number): string {
  return `${Number((bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0))} MB`;
}

/** Converts the first letter to uppercase. */
export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
