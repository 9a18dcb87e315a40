// Our extension for resuming at a place in the log. spec/aepkit-cursor.md specifies it.

/** Its name in `capabilities.experimental`, in a `subscribe` frame and in the query of a stream. */
export const CURSOR = 'aepkit.cursor';

/** Returns whether a value has the form of a cursor, or is empty, which stands for none. */
export function isCursor(value: unknown): value is string {
  return typeof value === 'string' && /^[\w.:-]{0,200}(?:~\d{1,15})?$/.test(value);
}

/** Returns the SSE comment for a cursor. */
export function formatCursor(cursor: string): string {
  return `${CURSOR}=${cursor}`;
}

/** Returns the cursor in an SSE comment, or undefined for any other comment. */
export function parseCursor(comment: string): string | undefined {
  const cursor = comment.slice(CURSOR.length + 1);
  return isCursor(cursor) && comment === formatCursor(cursor) ? cursor : undefined;
}
