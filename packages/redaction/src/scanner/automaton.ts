import { Alphabet, SYMBOL_COUNT } from './alphabet.js';
import { derivePrefixes } from './prefixes.js';

/** For each pattern, the offsets at which it can match, in order. Undefined means anywhere. */
export type Candidates = readonly (readonly number[] | undefined)[];

/** A node in the trie of all prefixes. */
interface State {
  /** Where its transitions start in the table. */
  readonly row: number;
  readonly children: Map<number, State>;
  /** The prefixes that end here, and the indexes of their patterns. */
  readonly ends: { readonly pattern: number; readonly length: number }[];
}

interface Trie {
  readonly root: State;
  /** In the order of their rows. */
  readonly states: readonly State[];
}

/** Shared by all patterns without a candidate, to save an allocation for each in every scan. */
const NO_CANDIDATES: number[] = [];
/** Built on first use, because that's slow. */
let sharedAlphabet: Alphabet | undefined;

/** Finds the prefixes of many patterns in one pass over a text (Aho-Corasick). */
export class Automaton {
  readonly #symbols: Uint8Array;
  /** The next state's row, at `row + symbol`. It's negative if a prefix ends in that state. */
  readonly #table: Int32Array;
  /** The prefixes that end in each state. */
  readonly #ends: readonly State['ends'][];
  /** The candidates in an empty text. */
  readonly #initial: readonly (number[] | undefined)[];

  constructor(patterns: readonly RegExp[]) {
    sharedAlphabet ??= new Alphabet();
    const alphabet = sharedAlphabet;
    const prefixes = patterns.map((pattern) => derivePrefixes(pattern, alphabet));
    const trie = buildTrie(prefixes);
    this.#symbols = alphabet.symbols;
    this.#table = buildTable(trie);
    this.#ends = trie.states.map(({ ends }) => ends);
    this.#initial = prefixes.map((list) => (list === undefined ? undefined : NO_CANDIDATES));
  }

  findCandidates(text: string): Candidates {
    const candidates = this.#initial.slice();
    const cursor = { at: 0, row: 0 };
    while (this.#moveToNextEnd(text, cursor)) {
      for (const { pattern, length } of this.#ends[cursor.row / SYMBOL_COUNT] ?? []) {
        candidates[pattern] = addCandidate(
          candidates[pattern] ?? NO_CANDIDATES,
          cursor.at - length,
        );
      }
    }
    return candidates;
  }

  /** The hot loop, which sees every character. Adding anything to it doubles its run time. */
  #moveToNextEnd(text: string, cursor: { at: number; row: number }): boolean {
    const table = this.#table;
    const symbols = this.#symbols;
    // Avoid megamorphic lookups of `length` and `charCodeAt` across V8's string representations.
    for (let { at, row } = cursor, end = text.length; at < end; at += 1) {
      row = table[row + (symbols[String.prototype.charCodeAt.call(text, at)] ?? 0)] ?? 0;
      if (row >= 0) continue;
      cursor.at = at + 1;
      cursor.row = -row;
      return true;
    }
    return false;
  }
}

function buildTrie(prefixesByPattern: readonly (readonly string[] | undefined)[]): Trie {
  const states: State[] = [];
  const addState = (): State => {
    const state: State = { row: states.length * SYMBOL_COUNT, children: new Map(), ends: [] };
    states.push(state);
    return state;
  };
  const root = addState();
  for (const [pattern, prefixes = []] of prefixesByPattern.entries()) {
    for (const prefix of prefixes) {
      let state = root;
      for (const symbol of prefix) {
        const child = state.children.get(symbol.charCodeAt(0)) ?? addState();
        state.children.set(symbol.charCodeAt(0), child);
        state = child;
      }
      state.ends.push({ pattern, length: prefix.length });
    }
  }
  return { root, states };
}

/**
 * A state inherits the transitions and the ends of its fallback, which is the state of its longest
 * proper suffix. Going breadth first completes each fallback before it's needed.
 */
function buildTable({ root, states }: Trie): Int32Array {
  const table = new Int32Array(states.length * SYMBOL_COUNT);
  const queue = [{ state: root, fallback: root.row }];
  for (const { state, fallback } of queue) {
    table.copyWithin(state.row, fallback, fallback + SYMBOL_COUNT);
    for (const [symbol, child] of state.children) {
      const inherited = Math.abs(table[state.row + symbol] ?? 0);
      child.ends.push(...(states[inherited / SYMBOL_COUNT]?.ends ?? []));
      table[state.row + symbol] = child.ends.length === 0 ? child.row : -child.row;
      queue.push({ state: child, fallback: inherited });
    }
  }
  return table;
}

/** Returns the list with an offset added in order, leaving the shared empty list alone. */
function addCandidate(list: number[], offset: number): number[] {
  if (list === NO_CANDIDATES) return [offset];
  // A long prefix can end after a short one that starts later.
  let index = list.length;
  for (; index > 0 && (list[index - 1] ?? 0) > offset; index -= 1) {
    list[index] = list[index - 1] ?? 0;
  }
  list[index] = offset;
  return list;
}
