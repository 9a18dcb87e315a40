const BACKSLASH = 0x5c;

/** Whether the quote at `at` is escaped: an odd number of backslashes comes before it. */
export function isEscaped(text: string, at: number): boolean {
  let first = at;
  while (first > 0 && text.charCodeAt(first - 1) === BACKSLASH) first -= 1;
  return (at - first) % 2 === 1;
}

/**
 * Returns the index of the quote that ends the string starting at `from`, or the end of the text if
 * there is none.
 */
export function endOfString(text: string, from: number): number {
  let at = text.indexOf('"', from + 1);
  while (at !== -1 && isEscaped(text, at)) at = text.indexOf('"', at + 1);
  return at === -1 ? text.length : at;
}
