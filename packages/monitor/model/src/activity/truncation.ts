// Recognizes output that the agent or aepkit has truncated.

export { TRUNCATION_MARKER } from '@aepkit/taxonomy/internal';

/** Agents write `40 lines omitted`, `[truncated]`, `Showing last 20` and the like. */
const AGENT_MARKERS = [
  /(?:\d (?:char\w*|lines?|tokens|bytes)|output(?: was| is)?:?) (?:truncated|omitted|too (?:large|long))/i,
  /^\W+truncated\b|truncated (?:output|\d)|\btruncated\]/i,
  /^\W*Showing (?:lines|last|first) \d/i,
  /^<persisted-output>/i,
];

/** Returns whether output is truncated. Text that was too long to store ends in an ellipsis. */
export function isTruncated(output: readonly string[]): boolean {
  const hasMarker = (line: string): boolean => AGENT_MARKERS.some((marker) => marker.test(line));
  return output.at(-1)?.endsWith('…') === true || output.some(hasMarker);
}
