// Recognizes output that the agent or aepkit has truncated.

export const CUT_MARK = '[output truncated]';
/** Agents' truncation markers. */
const CUT =
  /(?:\d (?:char\w*|lines?|tokens|bytes)|output(?: was| is)?:?) (?:truncated|omitted|too l[ao])|^\W+truncated\b|truncated (?:output|\d)|\btruncated\]|^\W*Showing (?:lines|last|first) \d|^<persisted-output>/i;

/** Returns whether output is truncated. Text that was too long to store ends in an ellipsis. */
export function isCut(output: readonly string[]): boolean {
  return output.at(-1)?.endsWith('…') === true || output.some((line) => CUT.test(line));
}
