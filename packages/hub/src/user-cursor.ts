// A browser's cookie can change under an open tab, whose next reconnect would carry on with someone
// else's Events. So each cursor for a user starts with a mark, and only resumes for that user. The
// mark grants nothing, so it needs no secret.
import { hash } from 'node:crypto';

import { isUser, type Principal } from '@aepkit/access/internal/principal';

import { HubError } from './errors.js';

const MARK = /^user\.[\w-]{14}:/;

/** Returns what a caller's cursors start with. It's a digest, since cursors end up in URLs. */
export function cursorMark(caller: Principal): string {
  return isUser(caller) ? `user.${hash('sha256', caller.name, 'base64url').slice(0, 14)}:` : '';
}

/**
 * Returns the log's own part of a cursor.
 *
 * @throws HubError `user-changed` if it has another user's mark
 */
export function unmarkCursor(cursor: string | undefined, ownMark: string): string | undefined {
  const [mark] = MARK.exec(cursor ?? '') ?? [];
  if (mark === undefined) return cursor;
  if (mark === ownMark) return cursor?.slice(mark.length);
  throw new HubError(
    'user-changed',
    'this subscription was started by a different user from the one who is now logged in. Reload the page, or subscribe again without saved positions',
  );
}
