// Derives the prefixes of a pattern's matches, such as `ghp_` and `ghs_` for `gh[ps]_\w+`. Ending a
// prefix early or ignoring an assertion adds candidates, but never loses a match.
import type { Alphabet } from './alphabet.js';
import { type Node, parse, type Repeat } from './parse.js';

/** A plain search finds a single character faster. */
const MIN_LENGTH = 2;
const MAX_LENGTH = 8;
/** Once a pattern has fanned out into this many prefixes, they end at `HIGH_FANOUT_LENGTH`. */
const MAX_FANOUT = 64;
const HIGH_FANOUT_LENGTH = 3;

/**
 * Returns sequences of symbols, such that every match begins with exactly one of them. Returns
 * undefined if the pattern needs a plain search.
 */
export function derivePrefixes(pattern: RegExp, alphabet: Alphabet): string[] | undefined {
  const root = parse(pattern);
  if (root === undefined) return undefined;
  const completePrefixes: string[] = [];

  /** Extends prefixes by a node, and returns those that can still grow. */
  function extend(openPrefixes: readonly string[], node: Node): readonly string[] {
    if (openPrefixes.length === 0) return openPrefixes;
    switch (node.kind) {
      case 'assertion':
        return openPrefixes;
      case 'atom':
        return append(openPrefixes, alphabet.choices(node.source, pattern));
      case 'group':
        return [...new Set(node.branches.flatMap((branch) => branch.reduce(extend, openPrefixes)))];
      case 'repeat':
        return [...new Set(repeat(openPrefixes, node, 0))];
    }
  }

  function append(
    openPrefixes: readonly string[],
    choices: readonly string[] | undefined,
  ): string[] {
    if (choices === undefined) {
      complete(openPrefixes);
      return [];
    }
    const extended = openPrefixes.flatMap((prefix) => choices.map((symbol) => prefix + symbol));
    const limit = extended.length > MAX_FANOUT ? HIGH_FANOUT_LENGTH : MAX_LENGTH;
    complete(extended.filter(({ length }) => length >= limit));
    return extended.filter(({ length }) => length < limit);
  }

  function repeat(openPrefixes: readonly string[], loop: Repeat, count: number): readonly string[] {
    if (count === loop.max || openPrefixes.length === 0) return openPrefixes;
    if (count > MAX_LENGTH) {
      complete(openPrefixes);
      return [];
    }
    const longer = repeat(extend(openPrefixes, loop.node), loop, count + 1);
    return count < loop.min ? longer : [...openPrefixes, ...longer];
  }

  function complete(prefixes: readonly string[]): void {
    for (const prefix of prefixes) completePrefixes.push(prefix);
  }

  complete(extend([''], root));
  return completePrefixes.some(({ length }) => length < MIN_LENGTH)
    ? undefined
    : keepShortest(completePrefixes);
}

/** Drops each prefix that begins with another one. */
function keepShortest(prefixes: readonly string[]): string[] {
  const shortest: string[] = [];
  for (const prefix of prefixes.toSorted()) {
    const last = shortest.at(-1);
    if (last === undefined || !prefix.startsWith(last)) shortest.push(prefix);
  }
  return shortest;
}
