/**
 * Returns the highest whole number in `(after, upTo]` that passes a test, or `after` if none does.
 * It's a binary search, so the numbers that pass must come first. A log uses it to find where its
 * history parted from that of a cursor, and where it was at a given time.
 */
export async function findLast(
  after: number,
  upTo: number,
  test: (value: number) => boolean | Promise<boolean>,
): Promise<number> {
  let low = Math.min(after, upTo);
  let high = upTo;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (await test(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}
