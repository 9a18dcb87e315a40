import { createId } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import type { ReadableLog } from '@aepkit/plugin';

/** A position in the log. */
export interface LogPosition {
  /** Offset of the preceding Event. */
  readonly offset: number;
  /**
   * The consumer accepts that Events up to this offset may be gone. Otherwise, one deleted session
   * would fail every replay from the beginning.
   */
  readonly knownUpTo: number;
}

export type LogCursors = Required<Pick<EventLog, 'cursor' | 'resolveCursor'>>;

const EARLIEST = /^(?:earliest(?::|$))+/;
const CURSOR = /^(?<offset>\d{1,15})(?:~(?<knownUpTo>\d{1,15}))?@(?<logCursor>.{1,200})$/;

/** Uses the log's own cursors, or falls back to ones that last until a restart or reset. */
export function cursorsOf(log: ReadableLog): LogCursors {
  if (log.cursor !== undefined && log.resolveCursor !== undefined) return log as LogCursors;
  let id = createId();
  log.onReset?.(() => {
    id = createId();
  });
  return {
    cursor: () => id,
    resolveCursor: (cursor) => Promise.resolve(cursor === id ? log.offset() : undefined),
  };
}

/**
 * A log only has cursors between commits, but we need one per Event. Ours pairs an offset with a
 * later log cursor, which proves that the offset still refers to the same Event.
 */
export function formatCursor({ offset, knownUpTo }: LogPosition, logCursor: string): string {
  return knownUpTo > offset ? `${offset}~${knownUpTo}@${logCursor}` : `${offset}@${logCursor}`;
}

/**
 * Parses a cursor, or returns `undefined` if the log can't resolve it. `earliest` means everything
 * that's still stored, and `earliest:CURSOR` whatever is stored after that cursor. Both are always
 * valid.
 */
export async function parseCursor(text: string, log: LogCursors): Promise<LogPosition | undefined> {
  const position = await parseExact(text.replace(EARLIEST, ''), log);
  return EARLIEST.test(text) ? { offset: position?.offset ?? 0, knownUpTo: Infinity } : position;
}

async function parseExact(text: string, log: LogCursors): Promise<LogPosition | undefined> {
  const { offset, knownUpTo = 0, logCursor } = CURSOR.exec(text)?.groups ?? {};
  if (logCursor === undefined) return undefined;
  const position = { offset: Number(offset), knownUpTo: Number(knownUpTo) };
  const maxValidOffset = (await log.resolveCursor(logCursor)) ?? -1;
  return Math.max(position.offset, position.knownUpTo) <= maxValidOffset ? position : undefined;
}
