/**
 * Media ranges that include an event stream, the most specific first. A bare `*` isn't standard,
 * but older versions of Java's `HttpURLConnection` send it.
 */
const RANGES = [['text/event-stream'], ['text/*'], ['*/*', '*']];
/** The weight that excludes a range (RFC 9110 §12.4.2). */
const ZERO_WEIGHT = /^q=0(?:\.0*)?$/;

/**
 * Whether an `Accept` header allows an event stream. A missing or empty header does, because many
 * simple clients send none. Otherwise the most specific range that matches decides.
 */
export function acceptsEventStream(accept: string | undefined): boolean {
  if (accept === undefined || accept.trim() === '') return true;
  const entries = accept
    .toLowerCase()
    .split(',')
    .map((entry) => entry.split(';').map((part) => part.trim()));
  for (const names of RANGES) {
    const matching = entries.filter(([type = '']) => names.includes(type));
    if (matching.length === 0) continue;
    return matching.some((parts) => !isExcluded(parts));
  }
  return false;
}

function isExcluded(parts: readonly string[]): boolean {
  return parts.some((part) => ZERO_WEIGHT.test(part));
}
