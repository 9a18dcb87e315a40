// The building blocks of the tables in shapes.ts, places.ts and personal.ts. `shape` and
// `valueAfter` find something, and the others narrow down where they look or what counts.
import type { Edit } from './edit.js';
import { REDACTED_MASK } from './masks.js';
import { readValue } from './read-value.js';
import { forEachLine, matchAt, matchEnd, type Span } from './text.js';
import { MATCH_WORK, type Spend } from './work.js';

/** An edit that doesn't have its replacement yet. */
export type Match = Omit<Edit, 'text'>;
export type Finder = (text: string, spend?: Spend) => readonly Match[];

/** A regular expression or its source. It must never match the empty string. */
type Pattern = RegExp | string;

const NOTHING: readonly Match[] = [];

/** Finds the group `secret` of a pattern, or its whole match if it has no named groups. */
export function shape(pattern: Pattern): Finder {
  const search = compile(pattern, 'dg');
  return (text, spend) => {
    const found: Match[] = [];
    for (let match = matchAt(search, text, 0); match !== null; match = search.exec(text)) {
      spend?.(MATCH_WORK);
      const { indices, groups } = match;
      const [start, end] = (groups ? indices?.groups?.secret : indices?.[0]) ?? [0, 0];
      if (isUnredacted(text, { start, end })) found.push({ start, end });
    }
    return found;
  };
}

/** Finds the word or the quoted string that follows a pattern. */
export function valueAfter(pattern: Pattern): Finder {
  const search = compile(pattern, 'g');
  return (text, spend) => {
    const found: Match[] = [];
    let start = matchEnd(search, text, 0);
    while (start !== undefined) {
      spend?.(MATCH_WORK);
      const parts = readValue(text, start);
      found.push(...parts.filter((part) => isUnredacted(text, part)));
      start = matchEnd(search, text, parts.at(-1)?.end ?? start);
    }
    return found;
  };
}

/** Finds whatever any of the finders does. */
export function all(...finders: readonly Finder[]): Finder {
  return (text, spend) => {
    let found = NOTHING;
    for (const find of finders) {
      const matches = find(text, spend);
      if (matches.length > 0) found = found.concat(matches);
    }
    return found;
  };
}

/** Searches only texts that match a pattern somewhere. */
export function inTextsWith(hint: RegExp, ...finders: readonly Finder[]): Finder {
  const find = all(...finders);
  return (text, spend) => (hint.test(text) ? find(text, spend) : NOTHING);
}

/**
 * Searches only the lines that match a cheap pattern, which spares most text a costly one. Unless
 * it's there to prevent false positives, the hint must match wherever the finders can.
 */
export function onLinesWith(hint: Pattern, ...finders: readonly Finder[]): Finder {
  const search = compile(hint, 'g');
  const find = all(...finders);
  return (text, spend) => {
    const found: Match[] = [];
    forEachLine(text, search, (line, offset) => {
      for (const match of find(line, spend)) found.push(shift(match, offset));
    });
    return found;
  };
}

/** Searches only the parts of a text that a pattern matches, such as one command. */
export function within(scope: Pattern, find: Finder): Finder {
  const search = compile(scope, 'g');
  return (text, spend) => {
    const found: Match[] = [];
    for (let part = matchAt(search, text, 0); part !== null; part = search.exec(text)) {
      spend?.(MATCH_WORK);
      for (const match of find(part[0], spend)) found.push(shift(match, part.index));
    }
    return found;
  };
}

/** Keeps the matches whose text passes a test. */
export function only(accepts: (value: string) => boolean, find: Finder): Finder {
  return (text, spend) =>
    find(text, spend).filter(({ start, end }) => accepts(text.slice(start, end)));
}

/** Marks the matches as certain, so they're remembered even if they look like words. */
export function certain(find: Finder): Finder {
  return (text, spend) => find(text, spend).map((match) => ({ ...match, confidence: 'certain' }));
}

/** Whether a span has any text, and isn't a placeholder from an earlier redaction. */
export function isUnredacted(text: string, { start, end }: Span): boolean {
  return end > start && text[start] !== REDACTED_MASK;
}

function compile(pattern: Pattern, flags: string): RegExp {
  return new RegExp(pattern, flags + (typeof pattern === 'string' ? '' : pattern.flags));
}

function shift(match: Match, offset: number): Match {
  return { ...match, start: offset + match.start, end: offset + match.end };
}
