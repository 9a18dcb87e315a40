// The aepkit extension for resuming from a point in the log, specified in spec/aepkit-cursor.md.

/** The extension's name in `capabilities.experimental`, `subscribe` frames and SSE queries. */
export const CURSOR = 'aepkit.cursor';
/** The parameter with which a consumer that has a cursor asks for resent Events. */
export const REDELIVERIES = 'aepkit.redeliveries';

/** On the wire, a consumer sends this to get its first cursor, and an endpoint to report a gap. */
export const NO_CURSOR = '';

/** An opaque token. During a long replay, it ends in `~` and a number. */
const CURSOR_SYNTAX = /^[\w.:-]{0,200}(?:~\d{1,15})?$/;

/** Whether a value is a well-formed cursor, which includes {@link NO_CURSOR}. */
export function isCursor(value: unknown): value is string {
  return typeof value === 'string' && CURSOR_SYNTAX.test(value);
}

/** Returns the cursor that starts at a time, given in Unix milliseconds. */
export function timeCursor(time: number): string {
  return `since:${Math.max(0, Math.floor(time))}`;
}

/** Returns the time of a {@link timeCursor}, or undefined for any other cursor. */
export function parseTimeCursor(cursor: string): number | undefined {
  const digits = /^since:(\d{1,15})$/.exec(cursor)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
