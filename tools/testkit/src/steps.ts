// Checks that no input buys more work than its length, without a clock: the counts are the same
// in every run and on every machine.
import { Backtracker, TooManySteps } from './backtracking.js';

const FIRST_LENGTH = 512;
/** Longer than any bound in our patterns, up to which the work may grow faster. */
const LAST_LENGTH = 8192;
const TOLERANCE = 1.03;
/** Stops a pattern that has run away. */
const MAX_STEPS_PER_CHAR = 2000;

/** Every ASCII punctuation mark, whitespace, and one character of each other kind. */
export const FILLERS: readonly string[] = [
  ...Array.from('!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~ \t\n\r\0aA1'),
  '\r\n',
];

/** Repeats a piece until it's at least `length` long. */
function fill(piece: string, length: number): string {
  return piece.repeat(Math.ceil(length / piece.length));
}

/**
 * Whether `scan` takes a linear number of steps for ever longer runs of `piece`. `scan` must not
 * answer from a cache.
 */
export function isLinear(piece: string, scan: (run: string) => unknown): boolean {
  for (let length = FIRST_LENGTH; length <= LAST_LENGTH; length *= 4) {
    const run = fill(piece, length);
    const stepsFor = (runs: number): number =>
      countSteps(() => scan(run.repeat(runs)), runs * run.length * MAX_STEPS_PER_CHAR);
    const [one, two, three] = [stepsFor(1), stepsFor(2), stepsFor(3)];
    if (three === Infinity) return false;
    // Comparing what each further run adds leaves out the fixed costs, which could hide a curve.
    if (three - two <= Math.max(two - one, length) * TOLERANCE) return true;
  }
  return false;
}

/**
 * Counts the characters that synchronous code visits with regular expressions, including their
 * backtracking, and with the string methods that search. It doesn't see `text[index]`. Returns
 * `Infinity` if a pattern goes past `maxSteps`.
 */
function countSteps(run: () => unknown, maxSteps: number): number {
  let steps = 0;
  let isCounting = true;

  function watch(prototype: object, name: string, cost: Cost): () => void {
    const original = Reflect.get(prototype, name) as (...args: unknown[]) => unknown;
    Reflect.set(prototype, name, function (this: never, ...args: unknown[]): unknown {
      if (!isCounting) return original.apply(this, args);
      isCounting = false;
      steps += cost(this, args as never, maxSteps - steps);
      isCounting = true;
      return original.apply(this, args);
    });
    return () => Reflect.set(prototype, name, original);
  }

  // Once `exec` is replaced, `test`, `match`, `replace` and `split` all go through it.
  const restorers = [
    watch(RegExp.prototype, 'exec', execCost),
    ...Object.entries(STRING_COSTS).map(([name, cost]) => watch(String.prototype, name, cost)),
  ];
  try {
    run();
    return steps;
  } catch (error) {
    if (error instanceof TooManySteps) return Infinity;
    throw error;
  } finally {
    for (const restore of restorers) restore();
  }
}

/** Returns the steps that a call is about to take. */
type Cost = (self: never, args: never, maxSteps: number) => number;

function searchCost(text: string, [part, from = 0]: [string, number?]): number {
  const found = text.indexOf(part, from);
  return (found < 0 ? text.length : found) - from + 1;
}

const STRING_COSTS: Readonly<Record<string, Cost>> = {
  indexOf: searchCost,
  includes: searchCost,
  lastIndexOf: (text: string, [part, from = text.length]: [string, number?]) =>
    from - text.lastIndexOf(part, from),
  startsWith: () => 1,
  charAt: () => 1,
  charCodeAt: () => 1,
};

function execCost(pattern: RegExp, [text]: [string], maxSteps: number): number {
  const { global, sticky, lastIndex } = pattern;
  const first = global || sticky ? lastIndex : 0;
  const last = sticky ? first : text.length;
  // The replay comes first, because only it can be stopped.
  const replay = backtrackerOf(pattern)?.search(text, [first, last], maxSteps);
  const match = pattern.exec(text);
  pattern.lastIndex = lastIndex;

  const end = match === null ? undefined : match.index + match[0].length;
  if (replay === undefined) return (end ?? last) - first + 1;
  if (replay.end !== end) throw new Error(`cannot count the steps of ${String(pattern)}`);
  return replay.steps;
}

const backtrackers = new Map<string, Backtracker | undefined>();

/** A pattern without `*`, `+` or `{n,}` does bounded work at each offset, and needs no replay. */
function backtrackerOf(pattern: RegExp): Backtracker | undefined {
  const key = String(pattern);
  if (!backtrackers.has(key)) {
    const syntax = pattern.source.replace(/\\.|\[(?:\\.|[^\\\]])*\]/g, '');
    backtrackers.set(key, /[*+]|,\}/.test(syntax) ? new Backtracker(pattern) : undefined);
  }
  return backtrackers.get(key);
}
