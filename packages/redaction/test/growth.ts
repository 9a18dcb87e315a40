import { FILLERS, isLinear } from '@aepkit/testkit/steps';

import { findEdits } from '../src/find-edits.js';
import { groupByNeeds, RULES } from '../src/pipeline.js';
import type { Rule } from '../src/rule.js';
import { tokenRule, TOKENS } from '../src/rules/tokens.js';
import { Scanner } from '../src/scanner/scanner.js';

export const ALL_RULES = RULES.flatMap(({ rules }) => rules);

const INNERMOST = { decodings: Infinity, depth: 0, budget: { chars: Infinity } };

/** Runs one rule without the cache, and without the views, which would only repeat its work. */
function scanWith(row: Rule): (text: string) => unknown {
  const rule = TOKENS.some((token) => token === row) ? tokenRule([row.match!.source]) : row;
  // Dozens of rules share a prefilter, which only has to be counted once.
  const isFirst = ALL_RULES.find(({ needs }) => needs === row.needs) === row;
  const { needs, ...unfiltered } = rule;
  const counted = isFirst || needs === undefined || rule.before?.sticky ? rule : unfiltered;
  const steps = [{ replacement: '', groups: groupByNeeds([counted], new Scanner()) }];
  return (text) => findEdits(text, { steps, scanner: new Scanner(), harmless: /^$/ }, INNERMOST);
}

/** Escapes, and the seams of identifiers, which no single character has. */
const PAIRS = ['\\"', "a'", 'aB', 'a.'];

/** An example, split where a run is inserted. */
export type Cut = readonly [head: string, tail: string];

/**
 * Interrupts examples of a rule with a long run of each filler, and of the rule's trigger. Returns
 * the inputs for which the work grows faster than the run.
 */
export function findStalls(rule: Rule, cuts: readonly Cut[]): string[] {
  const scan = scanWith(rule);
  return cuts.flatMap(([head, tail]) => {
    const word = /\w+\W*$/.exec(head)?.[0] ?? '';
    const pieces = new Set([...FILLERS, ...PAIRS, head, word, word.trimEnd()]);
    pieces.delete('');
    // No rule expects `§"`, so it makes a pattern give up at the far end of the run.
    return [...pieces]
      .filter((piece) => !isLinear(piece, (run) => scan(`${head}${run}§"${tail}\n${head}${tail}`)))
      .map((piece) => JSON.stringify({ head, piece }));
  });
}
