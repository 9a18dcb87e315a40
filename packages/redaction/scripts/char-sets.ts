// Sets of UTF-16 code units, with one bit for each.

export type CharSet = bigint;

const CODE_COUNT = 0x10000;
export const EVERYTHING: CharSet = (1n << BigInt(CODE_COUNT)) - 1n;
const ALL_CHARS = Array.from({ length: CODE_COUNT }, (_, code) => String.fromCharCode(code)).join(
  '',
);

const known = new Map<string, CharSet>();

/** Returns what a pattern for one character matches. The engine decides, also about case. */
export function charsOf(source: string, flags = ''): CharSet {
  const key = `${flags}/${source}`;
  let set = known.get(key);
  if (set === undefined) {
    set = 0n;
    for (const { 0: run, index } of ALL_CHARS.matchAll(new RegExp(`${source}+`, `g${flags}`))) {
      set |= ((1n << BigInt(run.length)) - 1n) << BigInt(index);
    }
    known.set(key, set);
  }
  return set;
}

/** Splits all characters into the fewest groups of which each set is a union. */
export function partition(sets: readonly CharSet[]): CharSet[] {
  let groups = [EVERYTHING];
  for (const set of new Set(sets)) {
    groups = groups.flatMap((group) => [group & set, group & ~set]).filter((part) => part !== 0n);
  }
  return groups;
}

/** Returns the first code of each run of consecutive characters in a set. */
export function startsOfRuns(set: CharSet): number[] {
  const bits = (set & ~(set << 1n)).toString(2);
  return Array.from(bits.matchAll(/1/g), ({ index }) => bits.length - 1 - index);
}

/**
 * Roughly how likely each kind of character is in code and prose. Letters are overrated, since
 * they come in words. A wrong figure makes the scan slower, but never changes what it finds.
 */
const ODDS: readonly (readonly [kind: RegExp, odds: number])[] = [
  [/ /, 0.2],
  [/[a-z]/, 0.1],
  [/[\n\d.,()/'"-]/, 0.02],
  [/[A-Z:;=_{}[\]\t*]/, 0.01],
  [/[!-~]/, 0.004],
  [/[^]/, 0.0001],
];
const ASCII_ODDS = Array.from(
  ALL_CHARS.slice(0, 0x80),
  (char) => ODDS.find(([kind]) => kind.test(char))?.[1] ?? 0,
);
const OTHER_ODDS = 0.001;
/** What the rules see in place of JSON and of secrets. */
const MASKS = charsOf('[\\uE000\\uE001]');
const MASK_ODDS = 0.1;
const MAX_ODDS = 0.75;

const knownOdds = new Map<CharSet, number>();

/** Estimates how likely a character of ordinary text is to be in a set. */
export function oddsOf(set: CharSet): number {
  if (set === EVERYTHING) return 1;
  const ascii = BigInt.asUintN(ASCII_ODDS.length, set);
  let odds = knownOdds.get(ascii);
  if (odds === undefined) {
    odds = ASCII_ODDS.reduce(
      (sum, each, code) => sum + each * Number((ascii >> BigInt(code)) & 1n),
    );
    knownOdds.set(ascii, odds);
  }
  return Math.min(
    odds + (ascii === set ? 0 : OTHER_ODDS) + (set & MASKS ? MASK_ODDS : 0),
    MAX_ODDS,
  );
}

/** Spaces and digits come in runs, and spaces also follow a line break. */
const RUNS = [
  { previous: charsOf(String.raw`\s`), next: charsOf('[ \\t]') },
  { previous: charsOf(String.raw`\d`), next: charsOf(String.raw`\d`) },
];

/** Like {@link oddsOf}, but for the character after one from another set. */
export function oddsAfter(previous: CharSet, set: CharSet): number {
  const isRun = RUNS.some((run) => (previous & run.previous) !== 0n && (set & run.next) !== 0n);
  return isRun && oddsOf(previous) < MAX_ODDS ? MAX_ODDS : oddsOf(set);
}
