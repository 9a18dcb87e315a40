/** One step into a JSON value: the name of a member, or an index. */
export type PathSegment = string | number;

const MAX_PATH_CHARS = 200;
const MAX_NAME_CHARS = 64;
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

/**
 * Returns a path as a string. Names are untrusted, so they're truncated, quoted unless they're
 * identifiers, and made well-formed. A path therefore never contains a line break or half a
 * character.
 */
export function formatPath(segments: readonly PathSegment[]): string {
  let path = '$';
  for (const segment of segments) {
    path += formatSegment(segment);
    if (path.length > MAX_PATH_CHARS) return `${path.slice(0, MAX_PATH_CHARS).toWellFormed()}…`;
  }
  return path;
}

/** Appends a member name or index to a path. */
export function memberPath(name: PathSegment, parent = '$'): string {
  return parent + formatSegment(name);
}

function formatSegment(segment: PathSegment): string {
  if (typeof segment === 'number') return `[${String(segment)}]`;
  const name = segment.length > MAX_NAME_CHARS ? `${segment.slice(0, MAX_NAME_CHARS)}…` : segment;
  return IDENTIFIER.test(name) ? `.${name}` : `[${JSON.stringify(name.toWellFormed())}]`;
}
