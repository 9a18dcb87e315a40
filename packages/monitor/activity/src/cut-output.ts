// Recognizes an output of which the agent, or aepkit, has kept only a part.

export const CUT_MARK = '[output truncated]';
/** How agents mark what they have left out. */
const CUT =
  /(?:\d (?:char\w*|lines?|tokens|bytes)|output(?: was| is)?:?) (?:truncated|omitted|too l[ao])|^\W+truncated\b|truncated (?:output|\d)|\btruncated\]|^\W*Showing (?:lines|last|first) \d|^<persisted-output>/i;

/** Whether an output lacks a part. A text that was too long to store ends in an ellipsis. */
export function isCut(output: readonly string[]): boolean {
  return output.at(-1)?.endsWith('…') === true || output.some((line) => CUT.test(line));
}
