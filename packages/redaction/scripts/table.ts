// Compiles the triggers of many patterns into the table of one automaton, for src/scanner.ts.
import type { PackedRow, PackedRun, PackedTable, PackedTrigger } from '../src/trigger-table.js';
import { type CharSet, EVERYTHING, partition, startsOfRuns } from './char-sets.ts';
import { deriveTriggers, MAX_TRIGGER_CHARS, type Trigger } from './triggers.ts';

/** What fits the scanner's rows, and their entries. */
const MAX_COLUMNS = 128;
const MAX_STATES = 2 ** 15 - 1;
/** JSON has no infinity, and no string is this long. */
const MAX_SLACK = 2 ** 30 - 1;

/** What's left to read of a trigger. Triggers that end alike share theirs. */
interface Tail {
  readonly id: number;
  /** The columns that can come next, as a string of 0 and 1. It's empty at the end. */
  readonly columns: string;
  /** The next tail, or at the end the index of the packed trigger. */
  readonly next: Tail | number;
}

interface State {
  readonly tails: readonly Tail[];
  readonly row: number[];
}

/** Patterns without triggers are left out, so they're searched for in the whole text. */
export function buildTable(patterns: readonly RegExp[]): PackedTable {
  const derived = patterns
    .map((pattern) => ({ key: String(pattern), triggers: deriveTriggers(pattern) }))
    .filter(({ triggers }) => triggers.length > 0);
  const groups = partition(derived.flatMap(({ triggers }) => triggers.flatMap(setsOf)));
  const toColumns = memoize((set: CharSet) =>
    groups.map((group) => (group & set ? 1 : 0)).join(''),
  );

  const sets: string[] = [];
  const indexOfSet = memoize((set: CharSet) => sets.push(toColumns(set)) - 1);
  const packed: PackedTrigger[] = [];
  const indexOfTrigger = memoize((json: string) => packed.push(JSON.parse(json) as never) - 1);
  const tails = new Map<string, Tail>();
  const toTail = (next: Tail | number, columns: string): Tail => {
    const key = `${columns} ${typeof next === 'number' ? next : next.id}`;
    const tail = tails.get(key) ?? { id: tails.size, columns, next };
    tails.set(key, tail);
    return tail;
  };

  const starts: Tail[] = [];
  const runs: PackedRun[] = [];
  for (const [pattern, { triggers }] of derived.entries()) {
    for (const { before, chars, lead, run } of triggers) {
      const distance = (run ?? chars.length) + lead.min;
      const slack = Math.min(lead.max - lead.min, MAX_SLACK);
      const ofLead = slack === 0 ? [] : [slack, indexOfSet(lead.chars), indexOfSet(lead.before)];
      const index = indexOfTrigger(JSON.stringify([pattern, distance, ...ofLead]));
      const steps = before === EVERYTHING ? chars : [before, ...chars];
      if (run === undefined) {
        starts.push(steps.map(toColumns).reduceRight(toTail, toTail(index, '')));
      } else runs.push(...chars.map((set) => [index, run, indexOfSet(set)] as const));
    }
  }

  const states = determinize(starts, groups.length);
  if (groups.length > MAX_COLUMNS || states.length > MAX_STATES) {
    throw new RangeError(`${states.length} states with ${groups.length} columns are too many`);
  }
  const ranges = groups.flatMap((group, column) =>
    startsOfRuns(group).map((code) => [code, column] as const),
  );
  return {
    patterns: derived.map(({ key }) => key),
    reach: MAX_TRIGGER_CHARS + 1,
    columns: ranges.toSorted(([a], [b]) => a - b).flat(),
    sets,
    triggers: packed,
    runs,
    ...pack(states),
  };
}

function setsOf({ before, chars, lead }: Trigger): CharSet[] {
  return [before, ...chars, ...(lead.min === lead.max ? [] : [lead.chars, lead.before])];
}

/** The subset construction. A trigger can start anywhere, so no state needs to list the starts. */
function determinize(starts: readonly Tail[], columnCount: number): State[] {
  const advance = (tails: readonly Tail[], column: number): Tail[] =>
    tails.filter(({ columns }) => columns[column] === '1').map(({ next }) => next as Tail);
  const started = Array.from({ length: columnCount }, (_, column) => advance(starts, column));
  const states: State[] = [{ tails: [], row: [] }];
  const indexes = new Map([['', 0]]);

  for (const { tails, row } of states) {
    for (const [column, fresh] of started.entries()) {
      const continued = advance(tails, column);
      // Most characters continue nothing.
      const known = continued.length === 0 ? states[0]?.row[column] : undefined;
      if (known !== undefined) {
        row.push(known);
        continue;
      }
      const next = [...new Set([...continued, ...fresh])].sort((a, b) => a.id - b.id);
      const key = next.map(({ id }) => id).join();
      if (!indexes.has(key)) indexes.set(key, states.push({ tails: next, row: [] }) - 1);
      row.push(indexes.get(key) ?? 0);
    }
  }
  return states;
}

function pack(states: readonly State[]): Pick<PackedTable, 'rows' | 'ends'> {
  const ends: Record<number, number[]> = {};
  const entries = states.map(({ tails }, index) => {
    const triggers = tails.flatMap(({ next }) => (typeof next === 'number' ? [next] : []));
    if (triggers.length > 0) ends[index + 1] = triggers;
    return triggers.length > 0 ? -(index + 1) : index + 1;
  });
  const whole = [[], ...states.map(({ row }) => row.map((next) => entries[next] ?? 0))];
  const rows = whole.map((row, index): PackedRow => {
    const base = findNearest(row, whole.slice(0, index));
    const isNew = (next: number, column: number): boolean => next !== whole[base]?.[column];
    return [base, ...row.flatMap((next, column) => (isNew(next, column) ? [column, next] : []))];
  });
  return { rows, ends };
}

/** Returns the index of the row that differs least from another. */
function findNearest(row: readonly number[], rows: readonly (readonly number[])[]): number {
  let nearest = 0;
  let fewest = Infinity;
  for (const [index, other] of rows.entries()) {
    let count = 0;
    for (let at = 0; at < row.length && count < fewest; at += 1) {
      if (row[at] !== other[at]) count += 1;
    }
    if (count < fewest) [nearest, fewest] = [index, count];
  }
  return nearest;
}

function memoize<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const results = new Map<Key, Value>();
  return (key) => {
    const result = results.get(key) ?? compute(key);
    results.set(key, result);
    return result;
  };
}
