// The aepkit extension for resuming from a point in the log, specified in spec/aepkit-cursor.md.

/**
 * The extension's name in `capabilities.experimental`, `subscribe` frames and SSE query strings.
 */
export const CURSOR = 'aepkit.cursor';
/** The parameter with which a consumer that has a cursor asks for resent Events. */
export const REDELIVERIES = 'aepkit.redeliveries';

/**
 * Whether a value is a well-formed cursor. The empty string is valid, and means "no cursor yet".
 */
export function isCursor(value: unknown): value is string {
  return typeof value === 'string' && /^[\w.:-]{0,200}(?:~\d{1,15})?$/.test(value);
}
