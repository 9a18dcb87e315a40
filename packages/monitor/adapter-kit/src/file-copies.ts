// Results of tools often repeat a whole file. Those copies are more than half of all text, and the
// file is in the project anyway. So only the level `full` stores them.
import type { JsonValue } from '@aepkit/envelope';
import { isObject, own } from '@aepkit/utils';

/**
 * By name of a tool: `true` if its whole result is a copy of a file, or else the members of its
 * result that are copies. Dots separate the names of nested members.
 *
 * @example
 * const fileCopies = { Read: true, Edit: ['originalFile', 'display.before'] };
 */
export type FileCopies = Readonly<Record<string, true | readonly string[]>>;

/** Stands for a result that is a copy of a file. `@aepkit/activity` leaves it out of searches. */
const OMITTED_FILE = '[OMITTED:file]';

/** Returns a result without its copies of files. Returns the same value if it has none. */
export function withoutFileCopies(
  result: JsonValue,
  copies: FileCopies[string] | undefined,
): JsonValue {
  if (copies === true) return OMITTED_FILE;
  return (copies ?? []).reduce((rest, path) => withoutMember(rest, path.split('.')), result);
}

function withoutMember(value: JsonValue, [name = '', ...path]: readonly string[]): JsonValue {
  const member = own(value, name);
  if (!isObject(value) || member === undefined) return value;
  if (path.length === 0) {
    const { [name]: _copy, ...others } = value;
    return others;
  }
  const shorter = withoutMember(member, path);
  return shorter === member ? value : { ...value, [name]: shorter };
}
