/** A place in the history. */
export interface Cursor {
  /** Offset of the last Event before it. */
  readonly offset: number;
  /**
   * The consumer knows that Events up to this offset may have been deleted. Without it, one deleted
   * session would make every replay from the beginning fail.
   */
  readonly knownUpTo: number;
}

const EARLIEST = /^earliest(?::(?<after>.*))?$/s;
const CURSOR = /^(?<name>.+?):(?<offset>\d{1,15})(?:~(?<knownUpTo>\d{1,15}))?$/;

/** Returns `ID:OFFSET`, or `ID:OFFSET~KNOWN` while the second number matters. */
export function formatCursor({ offset, knownUpTo }: Cursor, id: string): string {
  return knownUpTo > offset ? `${id}:${offset}~${knownUpTo}` : `${id}:${offset}`;
}

/**
 * Parses a cursor. Returns undefined if it is not one of this history, which ends at `head`.
 *
 * `earliest` stands for all that is stored now, and `earliest:CURSOR` for the part of it after a
 * cursor. These two are always valid.
 */
export function parseCursor(text: string, id: string, head: number): Cursor | undefined {
  const earliest = EARLIEST.exec(text);
  if (earliest === null) return parseExact(text, id, head);
  // A consumer that has not got any Event yet still has the cursor that it asked with.
  const after = (earliest.groups?.after ?? '').replace(/^(?:earliest:)+/, '');
  return { offset: parseExact(after, id, head)?.offset ?? 0, knownUpTo: head };
}

function parseExact(text: string, id: string, head: number): Cursor | undefined {
  const { name, offset, knownUpTo = 0 } = CURSOR.exec(text)?.groups ?? {};
  const cursor = { offset: Number(offset), knownUpTo: Number(knownUpTo) };
  return name === id && Math.max(cursor.offset, cursor.knownUpTo) <= head ? cursor : undefined;
}
