import { homedir } from 'node:os';

import { isInFolder, withTilde } from '@aepkit/agents/folders';
import { type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import { SearchWords } from '@aepkit/history';
import { invalidParameter } from '@aepkit/model/api/server';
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

/** Returns a path's `~` and absolute forms, since a session can store either. */
export function toChangedPaths(path: string): readonly string[] {
  const short = withTilde(path.replace(/^\.[\\/]/, ''));
  return isInFolder(short, '~') ? [short, homedir() + short.slice(1)] : [short];
}

/** Abbreviates the home folder to `~`. Sessions captured at `full` store absolute paths. */
export function abbreviateHome(path: string | null): string | null {
  return path === null ? null : withTilde(path);
}

/** Parses the words of a search. Throws `invalid-parameter`. */
export function parseWords(text: string): SearchWords {
  try {
    return new SearchWords(text);
  } catch (error) {
    throw error instanceof RangeError ? invalidParameter(error.message) : error;
  }
}
