// Derives the prefixes of a pattern's matches, such as `ghp_` and `ghs_` for `gh[ps]_\w+`. Ending a
// prefix early or ignoring an assertion adds candidates, but never loses a match.
import type { Alphabet } from './alphabet.js';
import { type Node, parse, type Repeat } from './parse.js';

/** A plain search finds a single character faster. */
const MIN_LENGTH = 2;
const MAX_LENGTH = 8;
/** Once a pattern has fanned out into this many prefixes, they end at `CROWDED_LENGTH`. */
const CROWDED = 64;
const CROWDED_LENGTH = 3;

/**
 * Returns sequences of symbols, such that every match begins with exactly one of them. Returns
 * undefined if the pattern needs a plain search.
 */
export function findPrefixes(pattern: RegExp, alphabet: Alphabet): string[] | undefined {
  const root = parse(pattern);
  if (root === undefined) return undefined;
  const ended: string[] = [];

  /** Extends prefixes by a node, and returns those that can still grow. The rest go to `ended`. */
  function extend(open: readonly string[], node: Node): readonly string[] {
    if (open.length === 0) return open;
    switch (node.kind) {
      case 'assertion':
        return open;
      case 'atom':
        return append(open, alphabet.choices(node.source, pattern.ignoreCase));
      case 'group':
        return [...new Set(node.branches.flatMap((branch) => branch.reduce(extend, open)))];
      case 'repeat':
        return [...new Set(repeat(open, node, 0))];
    }
  }

  function append(open: readonly string[], choices: readonly string[] | undefined): string[] {
    if (choices === undefined) return end(open);
    const grown = open.flatMap((prefix) => choices.map((symbol) => prefix + symbol));
    const limit = grown.length > CROWDED ? CROWDED_LENGTH : MAX_LENGTH;
    end(grown.filter(({ length }) => length >= limit));
    return grown.filter(({ length }) => length < limit);
  }

  function repeat(open: readonly string[], loop: Repeat, count: number): readonly string[] {
    if (count === loop.max || open.length === 0) return open;
    if (count > MAX_LENGTH) return end(open);
    const longer = repeat(extend(open, loop.node), loop, count + 1);
    return count < loop.min ? longer : [...open, ...longer];
  }

  function end(prefixes: readonly string[]): [] {
    for (const prefix of prefixes) ended.push(prefix);
    return [];
  }

  end(extend([''], root));
  return ended.some(({ length }) => length < MIN_LENGTH) ? undefined : keepShortest(ended);
}

/** Drops each prefix that begins with another one. */
function keepShortest(prefixes: readonly string[]): string[] {
  const kept: string[] = [];
  for (const prefix of prefixes.toSorted()) {
    const last = kept.at(-1);
    if (last === undefined || !prefix.startsWith(last)) kept.push(prefix);
  }
  return kept;
}
