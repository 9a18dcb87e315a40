// What a prefix covers (spec/aepkit-prefixes.md §1). Pass prefixes on as they were given, or
// normalized: a second `prefixRoot` would widen `kim//` to all of `kim`.

/**
 * Returns whether a session is under one of the prefixes. `kim` and `kim/` both cover `kim` and
 * `kim/chat-1`, but not `kimberly`. An Event without a session is under none.
 */
export function hasSessionPrefix(
  session: string | undefined,
  prefixes: readonly string[],
): boolean {
  if (session === undefined) return false;
  return prefixes.some((prefix) => {
    const root = prefixRoot(prefix);
    return session.startsWith(root) && (session[root.length] ?? '/') === '/';
  });
}

/** Where a name can also be a session's, only its final slash makes it a prefix. */
export function isExplicitPrefix(name: string): boolean {
  return name.endsWith('/');
}

/** Returns the name to look up in an index. The prefix covers that name, and `{name}/…`. */
export function prefixRoot(prefix: string): string {
  return isExplicitPrefix(prefix) ? prefix.slice(0, -1) : prefix;
}

/** Returns the shortest spelling with the same meaning: `kim` for `kim/`. */
export function normalizePrefix(prefix: string): string {
  const root = prefixRoot(prefix);
  return isExplicitPrefix(root) ? prefix : root;
}
