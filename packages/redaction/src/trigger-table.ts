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

/** A state whose row this one copies, and then pairs of a column and a different next state. */
export type PackedRow = readonly [base: number, ...changes: number[]];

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
  /** State 0 is only a base, whose row is all zeros. The automaton starts in state 1. */
  readonly rows: readonly PackedRow[];
  /** The triggers that end in each state that has any. */
  readonly ends: Readonly<Record<number, readonly number[]>>;
}

export interface Trigger {
  readonly pattern: number;
  readonly distance: number;
  readonly slack: number;
  readonly chars: string;
  readonly before: string;
}

export interface Run {
  readonly trigger: Trigger;
  readonly length: number;
  readonly chars: string;
}

/** A row has room for 2 to the power of this many columns. */
export const ROW_BITS = 7;

/* eslint-disable @typescript-eslint/no-non-null-assertion -- the indexes are the table's own */

/** Unpacks each state when it's first reached, since a short-lived program reaches few. */
export class Automaton {
  readonly table: PackedTable;
  /** The column of each character code. */
  readonly columns: Uint8Array = new Uint8Array(0x10000);
  /** Each entry is the next state, negated if triggers end there, or 0 if it's still packed. */
  readonly rows: Int16Array;
  readonly runs: readonly Run[];
  readonly #triggers: readonly Trigger[];
  readonly #ends: (readonly Trigger[] | undefined)[];

  constructor(table: PackedTable) {
    const { columns, sets } = table;
    this.table = table;
    for (let at = 0; at < columns.length; at += 2) {
      this.columns.fill(columns[at + 1]!, columns[at], columns[at + 2]);
    }
    this.rows = new Int16Array(table.rows.length << ROW_BITS);
    this.#ends = new Array<undefined>(table.rows.length);
    this.#triggers = table.triggers.map(([pattern, distance, slack = 0, chars, before]) => ({
      pattern,
      distance,
      slack,
      chars: sets[chars ?? 0] ?? '',
      before: sets[before ?? 0] ?? '',
    }));
    this.runs = table.runs.map(([trigger, length, chars]) => ({
      trigger: this.#triggers[trigger]!,
      length,
      chars: sets[chars]!,
    }));
  }

  /** Returns the entry for a character in a state's row. */
  next(state: number, code: number): number {
    this.#unpack(state);
    return this.rows[(state << ROW_BITS) | this.columns[code]!]!;
  }

  triggersEndingIn(state: number): readonly Trigger[] {
    this.#ends[state] ??= this.table.ends[state]!.map((index) => this.#triggers[index]!);
    return this.#ends[state];
  }

  #unpack(state: number): void {
    const { rows } = this;
    const start = state << ROW_BITS;
    if (state === 0 || rows[start] !== 0) return;
    const row = this.table.rows[state]!;
    this.#unpack(row[0]);
    rows.copyWithin(start, row[0] << ROW_BITS, (row[0] + 1) << ROW_BITS);
    for (let at = 1; at < row.length; at += 2) rows[start + row[at]!] = row[at + 1]!;
  }
}
