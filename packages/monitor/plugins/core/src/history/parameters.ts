// Gives meaning to parameters that a schema can only describe as strings.
import { homedir } from 'node:os';

import { type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import { isInFolder } from '@aepkit/config/folders';
import { RouteError } from '@aepkit/utils/http';

/** Returns the filter in a parameter, if there is one. Throws RouteError `invalid-filter`. */
export function readFilter(text: string | undefined): Filter | undefined {
  if (text === undefined) return undefined;
  try {
    return parseFilter(text);
  } catch (error) {
    if (error instanceof FilterError) throw new RouteError(400, 'invalid-filter', error.message);
    throw error;
  }
}

/**
 * Adds the absolute path for each folder such as `~/x`, because a session can have either form. See
 * `withTilde` in `@aepkit/config/folders`.
 */
export function expandFolders(paths: readonly string[] | undefined): readonly string[] | undefined {
  return paths?.flatMap((path) =>
    isInFolder(path, '~') ? [path, homedir() + path.slice(1)] : path,
  );
}

/** A position in the list of sessions. */
export interface SessionCursor {
  readonly lastTime: number;
  readonly sessionId: number;
  /**
   * A list with `text` searches the Events of each session. If a page ended in the middle of such a
   * search, this is `next` of that `SearchPage`.
   */
  readonly search?: number | undefined;
}

/** Returns a cursor as `next` of a response: its two or three numbers, with `_` between them. */
export function formatCursor({ lastTime, sessionId, search }: SessionCursor): string {
  return [lastTime, sessionId, search].filter((part) => part !== undefined).join('_');
}

/** Returns the cursor in a string that has passed the schema of `before`. */
export function parseCursor(text: string): SessionCursor {
  const [lastTime = 0, sessionId = 0, search] = text.split('_').map(Number);
  return { lastTime, sessionId, search };
}
