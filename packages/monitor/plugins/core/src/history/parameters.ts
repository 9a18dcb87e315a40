// Gives meaning to parameters that a schema can only describe as strings.
import { homedir } from 'node:os';

import { type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import { isInFolder, withTilde } from '@aepkit/config/folders';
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
function expandFolders(paths: readonly string[] | undefined): readonly string[] | undefined {
  return paths?.flatMap((path) =>
    isInFolder(path, '~') ? [path, homedir() + path.slice(1)] : path,
  );
}

/** Returns the forms that a changed path can have in a session. */
export function toChangedPaths(path: string): readonly string[] | undefined {
  return expandFolders([withTilde(path.replace(/^\.[\\/]/, ''))]);
}

/** Returns a path with `~`. At the capture level `full`, sessions have absolute paths. */
export function shorten(path: string | null): string | null {
  return path === null ? null : withTilde(path);
}
