/**
 * Returns whether a session is under one of the prefixes. A prefix ends at a slash: `kim` covers
 * `kim` and `kim/chat-1`, but not `kimberly`. An Event without a session is under none.
 */
export function hasSessionPrefix(
  session: string | undefined,
  prefixes: readonly string[],
): boolean {
  if (session === undefined) return false;
  return prefixes.some(
    (prefix) => session.startsWith(prefix) && (session[prefix.length] ?? '/') === '/',
  );
}
