import { homedir } from 'node:os';

import { type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import { isInFolder, withTilde } from '@aepkit/config/folders';
import { RouteError } from '@aepkit/utils/http';

/**
 * Parses an optional attr-match filter, and throws an `invalid-filter` RouteError if it's invalid.
 */
export function readFilter(text: string | undefined): Filter | undefined {
  if (text === undefined) return undefined;
  try {
    return parseFilter(text);
  } catch (error) {
    if (error instanceof FilterError) throw new RouteError(400, 'invalid-filter', error.message);
    throw error;
  }
}

function expandFolders(paths: readonly string[] | undefined): readonly string[] | undefined {
  return paths?.flatMap((path) =>
    isInFolder(path, '~') ? [path, homedir() + path.slice(1)] : path,
  );
}

/** Returns a path's `~` and absolute forms, since a session can store either. */
export function toChangedPaths(path: string): readonly string[] | undefined {
  return expandFolders([withTilde(path.replace(/^\.[\\/]/, ''))]);
}

/** Abbreviates the home folder to `~`. Sessions captured at `full` store absolute paths. */
export function shorten(path: string | null): string | null {
  return path === null ? null : withTilde(path);
}
