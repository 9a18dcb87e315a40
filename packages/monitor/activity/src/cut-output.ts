// Recognizes output that the agent or aepkit has truncated.

export const TRUNCATION_MARKER = '[output truncated]';
/** Agents' truncation markers. */
const AGENT_MARKERS =
  /(?:\d (?:char\w*|lines?|tokens|bytes)|output(?: was| is)?:?) (?:truncated|omitted|too l[ao])|^\W+truncated\b|truncated (?:output|\d)|\btruncated\]|^\W*Showing (?:lines|last|first) \d|^<persisted-output>/i;

/** Returns whether output is truncated. Text that was too long to store ends in an ellipsis. */
export function isTruncated(output: readonly string[]): boolean {
  return output.at(-1)?.endsWith('…') === true || output.some((line) => AGENT_MARKERS.test(line));
}
