// A trigger is a short run of characters, such as `://`. Every match of a pattern contains one of
// the triggers that scripts/triggers.ts derives from it. This table finds them all in one pass.

/**
 * A trigger's pattern, and how far before the trigger's end a match starts. It may start up to
 * `slack` characters earlier still, if those are in the set `chars` and follow one of `before`.
 */
export type PackedTrigger = readonly [
  pattern: number,
  distance: number,
  slack?: number,
  chars?: number,
  before?: number,
];

/** A trigger that ends a run of at least `length` characters of a set. */
export type PackedRun = readonly [trigger: number, length: number, chars: number];

/** A deterministic automaton, in the form in which it's shipped. */
export interface PackedTable {
  /** The patterns as literals. One that has changed since is searched for without the table. */
  readonly patterns: readonly string[];
  /** No trigger depends on more characters than this. */
  readonly reach: number;
  /**
   * Pairs of a character code and the column of all codes from there on. Characters that no trigger
   * tells apart share a column.
   */
  readonly columns: readonly number[];
  /** Sets of characters, with a 1 for each of their columns. */
  readonly sets: readonly string[];
  readonly triggers: readonly PackedTrigger[];
  /** The automaton doesn't find these triggers. */
  readonly runs: readonly PackedRun[];
  readonly stateCount: number;
  /**
   * For each state: an earlier state whose row it copies, the number of changes to that row, a
   * column and a next state for each, the number of triggers that end here, and their indexes.
   */
  readonly states: readonly number[];
}

export interface Trigger {
  readonly pattern: number;
  readonly distance: number;
  readonly slack: number;
  readonly chars: Uint8Array;
  readonly before: Uint8Array;
}

export interface Run {
  readonly trigger: Trigger;
  readonly length: number;
  readonly chars: Uint8Array;
}

export interface Automaton extends Pick<PackedTable, 'reach'> {
  readonly patternCount: number;
  /** The column of each character code. */
  readonly columns: Uint8Array;
  /** The rows of all states. An entry is the next state, negated if triggers end there. */
  readonly rows: Int16Array;
  /** The triggers that end in each state. */
  readonly ends: readonly (readonly Trigger[])[];
  readonly runs: readonly Run[];
}

/** A row has room for 2 to the power of this many columns. */
export const ROW_BITS = 7;

export function unpack(table: PackedTable): Automaton {
  const columns = new Uint8Array(0x10000);
  for (let at = 0; at < table.columns.length; at += 2) {
    columns.fill(table.columns[at + 1] ?? 0, table.columns[at], table.columns[at + 2]);
  }
  const sets = table.sets.map((set) => Uint8Array.from(set, Number));
  const triggers = table.triggers.map(([pattern, distance, slack = 0, chars = 0, before = 0]) => ({
    pattern,
    distance,
    slack,
    chars: sets[chars]!,
    before: sets[before]!,
  }));
  const runs = table.runs.map(([trigger, length, chars]) => ({
    trigger: triggers[trigger]!,
    length,
    chars: sets[chars]!,
  }));

  const { states } = table;
  const rows = new Int16Array(table.stateCount << ROW_BITS);
  const ends: Trigger[][] = [];
  for (let at = 0; at < states.length; ) {
    const row = ends.length << ROW_BITS;
    const similar = states[at++]! << ROW_BITS;
    rows.copyWithin(row, similar, similar + (1 << ROW_BITS));
    for (let count = states[at++]!; count > 0; count -= 1) rows[row + states[at++]!] = states[at++]!;
    const ending: Trigger[] = [];
    for (let count = states[at++]!; count > 0; count -= 1) ending.push(triggers[states[at++]!]!);
    ends.push(ending);
  }
  return { reach: table.reach, patternCount: table.patterns.length, columns, rows, ends, runs };
}
