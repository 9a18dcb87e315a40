// Derives a pattern's triggers: a few short runs of characters, one of which is in every match.
// Each step here only widens the pattern, by ignoring a condition or by leaving out its start or
// its end. The costs choose among results that are all correct.
import { type AST, parseRegExpLiteral } from '@eslint-community/regexpp';

import { type CharSet, charsOf, EVERYTHING, oddsAfter, oddsOf } from './char-sets.ts';

/** What a match can have before its trigger. */
interface Lead {
  readonly min: number;
  readonly max: number;
  readonly chars: CharSet;
  /** What can precede the match. A line feed also stands for the start of the text. */
  readonly before: CharSet;
}

export interface Trigger {
  /** What can precede it. A line feed also stands for the start of the text. */
  readonly before: CharSet;
  readonly chars: readonly CharSet[];
  readonly lead: Lead;
  /** If set, the trigger is the end of a run of at least this many of its one character. */
  readonly run?: number;
}

/** A pattern, reduced to what the derivation uses. */
type Term =
  | { readonly kind: 'char'; readonly chars: CharSet }
  | { readonly kind: 'group'; readonly branches: readonly Terms[] }
  | { readonly kind: 'repeat'; readonly term: Term; readonly min: number; readonly max: number }
  | { readonly kind: 'lookahead'; readonly branches: readonly Terms[] }
  /** A condition on the previous character. */
  | { readonly kind: 'lookbehind'; readonly chars: CharSet }
  | { readonly kind: 'boundary' };
type Terms = readonly Term[];
type Repeat = Extract<Term, { kind: 'repeat' }>;

/** Triggers, and how many tries of the pattern they cost for each character of ordinary text. */
interface Choice {
  readonly triggers: readonly Trigger[];
  readonly cost: number;
}

const LINE_FEED = charsOf('\\n');
const LINE_BREAK = EVERYTHING & ~charsOf('.');
const LETTERS = charsOf('[a-z]');
const WORD = charsOf('\\w');
const ANY_TEXT: Term = {
  kind: 'repeat',
  term: { kind: 'char', chars: EVERYTHING },
  min: 0,
  max: Infinity,
};
const NO_CONDITION: Term = { kind: 'lookbehind', chars: EVERYTHING };
const NO_LEAD: Lead = { min: 0, max: 0, chars: 0n, before: EVERYTHING };

export const MAX_TRIGGER_CHARS = 8;
/** Ends the unrolling of a loop that can match nothing. */
const MAX_STEPS = 40;
/** What one more character of a trigger costs, since it makes the table larger. */
const STATE_COST = 1e-5;
/** A common character costs far more, since other triggers go on while it's being counted. */
const COMMON_COST = 0.1;
const MIN_RUN_CHARS = 48;
/** What the probing for one kind of run costs. */
const RUN_COST = 0.005;
/** How many offsets are tried, at a guess, if a match can start anywhere in its lead. */
const TRIES_PER_LEAD = 8;

/** Returns no triggers if a match could be almost anything. */
export function deriveTriggers(pattern: RegExp): readonly Trigger[] {
  const { triggers } = choose([parse(pattern)], [], NO_LEAD, []);
  return triggers.some(({ chars }) => chars.length === 0) ? [] : triggers;
}

function parse(pattern: RegExp): Term {
  // The scanner reads code units, so it couldn't follow a pattern that reads code points.
  if (/[uv]/.test(pattern.flags)) throw new Error(`${String(pattern)} has a Unicode flag`);
  const flags = pattern.flags.replace(/[^is]/g, '');
  const toBranches = ({ alternatives }: { alternatives: AST.Alternative[] }): Terms[] =>
    alternatives.map(({ elements }) => elements.map(toTerm));

  function toTerm(node: AST.Element): Term {
    if (node.type === 'Assertion') return toCondition(node);
    if (node.type === 'Backreference') return ANY_TEXT;
    if (node.type === 'Quantifier') {
      return { kind: 'repeat', term: toTerm(node.element), min: node.min, max: node.max };
    }
    if (node.type === 'Group' && node.modifiers) throw new Error(`${node.raw} changes flags`);
    if ('alternatives' in node) return { kind: 'group', branches: toBranches(node) };
    // Without its context, an octal escape could be read as a backreference.
    const source = node.type === 'Character' ? toEscape(node.value) : node.raw;
    return { kind: 'char', chars: charsOf(source, flags) };
  }

  function toCondition(node: AST.Assertion): Term {
    if (node.kind === 'start') return { kind: 'lookbehind', chars: LINE_BREAK };
    if (node.kind === 'word' && !node.negate) return { kind: 'boundary' };
    if (node.kind === 'lookahead' && !node.negate) {
      return { kind: 'lookahead', branches: toBranches(node) };
    }
    if (node.kind !== 'lookbehind') return NO_CONDITION;
    return { kind: 'lookbehind', chars: (node.negate ? notAfter : after)(toBranches(node)) };
  }

  return { kind: 'group', branches: toBranches(parseRegExpLiteral(pattern).pattern) };
}

/** Returns the characters at which a match of one of the branches can end. */
function after(branches: readonly Terms[]): CharSet {
  const lasts = branches.map((terms) => terms.at(-1));
  return lasts.reduce((sum, last) => sum | (last?.kind === 'char' ? last.chars : EVERYTHING), 0n);
}

/** Returns the characters at which it's possible that no match of the branches ends. */
function notAfter(branches: readonly Terms[]): CharSet {
  let chars = EVERYTHING;
  for (const [only, other] of branches) {
    if (only?.kind === 'char' && other === undefined) chars &= ~only.chars;
  }
  return chars | LINE_FEED;
}

const toEscape = (code: number): string => `\\u${code.toString(16).padStart(4, '0')}`;

/**
 * Returns the cheapest triggers that start in `terms`, or right after them. `conditions` are those
 * that directly precede the terms, and `rest` is what follows them.
 */
function choose(terms: Terms, rest: Terms, lead: Lead, conditions: Terms): Choice {
  const [term, ...later] = terms;
  const here = grow({ before: EVERYTHING, chars: [], lead }, [...conditions, ...terms, ...rest]);
  if (term === undefined) return here;
  if (term.kind !== 'char' && term.kind !== 'group' && term.kind !== 'repeat') {
    return choose(later, rest, lead, [...conditions, term]);
  }
  const further = choose(later, rest, extendLead(lead, conditions, term), []);
  if (term.kind === 'char') return cheapest(here, further);
  if (term.kind === 'repeat') {
    const runs = asRun(term, lead, conditions);
    if (term.min === 0 || term.max === 1 || term.term.kind !== 'char') {
      return cheapest(here, further, ...runs);
    }
    const allButLast = extendLead(lead, conditions, withoutRound(term));
    return cheapest(here, further, ...runs, choose([term.term, ...later], rest, allButLast, []));
  }
  const following = [...later, ...rest];
  const inside = term.branches.map((branch) => choose(branch, following, lead, conditions));
  return cheapest(here, union(inside), further);
}

/** Counting a long run would multiply the states of the table, so the scanner probes for it. */
function asRun({ term, min }: Repeat, lead: Lead, conditions: Terms): Choice[] {
  if (term.kind !== 'char' || min < MIN_RUN_CHARS) return [];
  // The run may be longer than the match needs, so any number of its characters can come first.
  const longer = extendLead(lead, conditions, { kind: 'repeat', term, min: 0, max: Infinity });
  const trigger = { before: EVERYTHING, chars: [term.chars], lead: longer, run: min };
  return [{ triggers: [trigger], cost: RUN_COST }];
}

function extendLead(lead: Lead, conditions: Terms, term: Term): Lead {
  const { min, max, chars } = measure(term);
  let { before } = lead;
  for (const condition of lead.max === 0 ? conditions : []) {
    if (condition.kind === 'lookbehind') before &= condition.chars;
  }
  return { min: lead.min + min, max: lead.max + max, chars: lead.chars | chars, before };
}

/** Returns how long a term's matches can be, and which characters they can have. */
function measure(term: Term): Omit<Lead, 'before'> {
  if (term.kind === 'char') return { min: 1, max: 1, chars: term.chars };
  if (term.kind === 'repeat') {
    const { min, max, chars } = measure(term.term);
    return { min: min * term.min, max: max && term.max && max * term.max, chars };
  }
  if (term.kind !== 'group') return NO_LEAD;
  const branches = term.branches.map((terms) =>
    terms.reduce((lead, next) => extendLead(lead, [], next), NO_LEAD),
  );
  return {
    min: Math.min(...branches.map(({ min }) => min)),
    max: Math.max(...branches.map(({ max }) => max)),
    chars: branches.reduce((sum, { chars }) => sum | chars, 0n),
  };
}

/** Follows every way through the terms, and makes the trigger longer for as long as that pays. */
function grow(trigger: Trigger, terms: Terms, steps = 0, isAtBoundary = false): Choice {
  const [term, ...rest] = terms;
  const asItIs = { triggers: [trigger], cost: costOf(trigger) };
  const isDone = trigger.chars.length === MAX_TRIGGER_CHARS || asItIs.cost < STATE_COST;
  if (term === undefined || isDone || steps === MAX_STEPS) return asItIs;
  const goOn = (next: Terms): Choice => grow(trigger, next, steps + 1, isAtBoundary);
  // Only the conditions at the start say something about the character before the trigger.
  const isEmpty = trigger.chars.length === 0;

  switch (term.kind) {
    case 'boundary':
      return grow(trigger, rest, steps + 1, isEmpty);
    case 'lookbehind': {
      const before = isEmpty ? trigger.before & term.chars : trigger.before;
      return grow({ ...trigger, before }, rest, steps + 1, isAtBoundary);
    }
    case 'lookahead':
      return cheapest(goOn(rest), union(term.branches.map(goOn)));
    case 'group':
      return cheapest(asItIs, union(term.branches.map((branch) => goOn([...branch, ...rest]))));
    case 'repeat':
      return cheapest(asItIs, union(unroll(term).map((branch) => goOn([...branch, ...rest]))));
    case 'char': {
      const sizeCost = STATE_COST + COMMON_COST * oddsOf(term.chars) ** 4;
      if (sizeCost > asItIs.cost) return asItIs;
      const startsWord = isAtBoundary && (term.chars & ~WORD) === 0n;
      const before = startsWord ? trigger.before & ~WORD : trigger.before;
      const longer = { ...trigger, before, chars: [...trigger.chars, term.chars] };
      const { triggers, cost } = grow(longer, rest, steps + 1);
      return cheapest(asItIs, { triggers, cost: cost + sizeCost });
    }
  }
}

/** Returns the ways in which a loop can go on: not at all, or with one more round. */
function unroll(loop: Repeat): Terms[] {
  return [
    ...(loop.min === 0 ? [[]] : []),
    ...(loop.max > 0 ? [[loop.term, withoutRound(loop)]] : []),
  ];
}

function withoutRound(loop: Repeat): Repeat {
  return { ...loop, min: Math.max(0, loop.min - 1), max: loop.max - 1 };
}

function costOf({ before, chars, lead }: Trigger): number {
  // An empty trigger is of no use, whatever precedes it.
  if (chars.length === 0) return Infinity;
  // Reading back over words to find an anchor takes about as long as trying without one.
  const isLoose = lead.before === EVERYTHING || (lead.chars & LETTERS) !== 0n;
  const tries = isLoose ? Math.min(1 + lead.max - lead.min, TRIES_PER_LEAD) : 1;
  return chars.reduce(
    (odds, set, at) => odds * oddsAfter(chars[at - 1] ?? before, set),
    tries * oddsOf(before),
  );
}

function union(choices: readonly Choice[]): Choice {
  return {
    triggers: choices.flatMap(({ triggers }) => triggers),
    cost: choices.reduce((sum, { cost }) => sum + cost, 0),
  };
}

function cheapest(first: Choice, ...others: readonly Choice[]): Choice {
  return others.reduce((best, choice) => (choice.cost < best.cost ? choice : best), first);
}
