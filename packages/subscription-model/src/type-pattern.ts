import { FilterError } from './errors.js';

const WILDCARD = '*';

/** A compiled pattern for event types (§2.1). */
export interface TypePattern {
  /** The pattern as written. */
  readonly text: string;
  /** Segments that must match one by one. `*` matches any segment. Empty for the pattern `*`. */
  readonly segments: readonly string[];
  /** Whether at least one more segment must follow: the pattern ends in `.*`, or is `*`. */
  readonly open: boolean;
  /** Returns whether the pattern matches an event type. */
  matches(type: string): boolean;
}

interface PatternOptions {
  /**
   * Maximum number of segments.
   *
   * @defaultValue `Infinity`
   */
  readonly maxSegments?: number;
  /**
   * JSON path of the pattern, for errors.
   *
   * @defaultValue `$`
   */
  readonly path?: string;
}

/**
 * Compiles a type pattern (§2.1). A bare `*` matches every type. Otherwise, a `*` segment matches
 * exactly one segment, a trailing `.*` matches one or more (S-O1), and literals are case-sensitive.
 *
 * @throws {@link FilterError} if a segment is empty or mixes `*` with other characters (S-O3), or
 * there are more than `maxSegments`
 * @example
 * ```ts
 * compilePattern('tool.*.progress').matches('tool.call.progress') // true
 * ```
 */
export function compilePattern(text: string, options: PatternOptions = {}): TypePattern {
  const { maxSegments = Infinity, path = '$' } = options;
  const issue = patternIssue(text);
  if (issue !== undefined) throw new FilterError('invalid-pattern', path, issue);
  const segments = text.split('.');
  if (segments.length > maxSegments) {
    throw new FilterError(
      'too-many-segments',
      path,
      `a type pattern has more than ${maxSegments} segments`,
    );
  }
  const open = segments.at(-1) === WILDCARD;
  if (open) segments.pop();
  Object.freeze(segments);
  return Object.freeze({ text, segments, open, matches: createMatcher({ text, segments, open }) });
}

/** Returns why a pattern is invalid, or `undefined`. */
export function patternIssue(text: string): string | undefined {
  if (text === '') return 'the type pattern is empty';
  if (text.startsWith('.') || text.endsWith('.') || text.includes('..')) {
    return 'the type pattern has an empty segment';
  }
  return /[^.]\*|\*[^.]/.test(text) ? 'a * in a type pattern must be a whole segment' : undefined;
}

function createMatcher({
  text,
  segments,
  open,
}: Omit<TypePattern, 'matches'>): TypePattern['matches'] {
  // Fast paths for the common forms: `*`, `tool.call` and `tool.*`.
  if (text === WILDCARD) return () => true;
  if (!segments.includes(WILDCARD)) {
    if (!open) return (type) => type === text;
    const prefix = text.slice(0, -WILDCARD.length);
    return (type) => type.length > prefix.length && type.startsWith(prefix);
  }
  // Splitting the type would take several times as long.
  return (type) => {
    let start = 0;
    for (const segment of segments) {
      const dot = type.indexOf('.', start);
      const end = dot < 0 ? type.length : dot;
      if (start > type.length || (segment !== WILDCARD && segment !== type.slice(start, end))) {
        return false;
      }
      start = end + 1;
    }
    // After the last segment of the type, `start` is beyond its end.
    return open ? start <= type.length : start > type.length;
  };
}
