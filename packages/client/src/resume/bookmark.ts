import { isCursor } from '@aepkit/binding/internal';

/** On a busier stream, a bookmark has only the last Event. */
const MAX_DIGESTS = 64;

/** Where a reader is in the log. Cursors only arrive periodically, so it may be past its own. */
export interface Bookmark {
  /** Empty if there is none. */
  readonly cursor: string;
  /** The last Event processed since the cursor. A replay repeats the Events up to that one. */
  readonly lastKey?: string | undefined;
  /** All of those Events, if they're few. That helps if the endpoint has lost the last one. */
  readonly digests?: readonly string[] | undefined;
}

/** Returns the bookmark after one more Event. */
export function advance({ cursor, lastKey, digests }: Bookmark, key: string): Bookmark {
  const earlier = lastKey === undefined ? [] : digests;
  const hasRoom = earlier !== undefined && earlier.length < MAX_DIGESTS;
  return { cursor, lastKey: key, digests: hasRoom ? [...earlier, digest(key)] : undefined };
}

/** The parts are separated by spaces, and the cursor comes first. */
export function formatBookmark({ cursor, lastKey, digests = [] }: Bookmark): string {
  if (cursor === '' || lastKey === undefined) return cursor;
  return `${cursor} ${digests.join()} ${lastKey}`;
}

/** Any other text gives a bookmark without a cursor. */
export function parseBookmark(text: string): Bookmark {
  const [, cursor, digests = '', lastKey] = /^(\S*)(?: (?:([\w,]*) )?(.+))?$/s.exec(text) ?? [];
  if (!isCursor(cursor)) return { cursor: '' };
  return { cursor, lastKey, digests: digests === '' ? undefined : digests.split(',') };
}

/** FNV-1a, since Web Crypto is asynchronous. */
export function digest(key: string): string {
  let hash = 0x811c9dc5;
  for (let index = 0; index < key.length; index += 1) {
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  }
  return (hash >>> 0).toString(36);
}
