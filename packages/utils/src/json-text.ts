const BACKSLASH = 0x5c;

/** Whether the quote at `index` is escaped: an odd number of backslashes comes before it. */
export function isEscaped(text: string, index: number): boolean {
  let first = index;
  while (first > 0 && text.charCodeAt(first - 1) === BACKSLASH) first -= 1;
  return (index - first) % 2 === 1;
}

/**
 * Returns the index of the quote that ends the string starting at `from`, or the end of the text if
 * there is none.
 */
export function endOfString(text: string, from: number): number {
  let index = text.indexOf('"', from + 1);
  while (index !== -1 && isEscaped(text, index)) index = text.indexOf('"', index + 1);
  return index === -1 ? text.length : index;
}
