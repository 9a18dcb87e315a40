import { TRIGGERS } from './generated/triggers.js';
import { matchAt } from './text.js';
import type { PackedTable } from './trigger-table.js';

/** Patterns share these bits, which let a list of rules skip most of them at a glance. */
const BITS = 29;
/** The bit of a rule that has no triggers. Every scan has it, so such a rule always runs. */
export const ALWAYS: number = 1 << BITS;

/** Returns the bit of the pattern at an index of the table. */
export const bitOf = (index: number): number => 1 << (index % BITS);

/** A pattern to look for. It must never match the empty string. */
export class Search {
  /** It has the global flag. */
  readonly pattern: RegExp;
  /** Its place in the table, or -1 if it has no triggers there. */
  readonly index: number;
  readonly bit: number;
  #sticky: RegExp | undefined;

  constructor(pattern: RegExp | string, flags = '', table: PackedTable = TRIGGERS) {
    const own = typeof pattern === 'string' ? '' : pattern.flags.replace('g', '');
    this.pattern = new RegExp(pattern, `g${flags}${own}`);
    this.index = table.patterns.indexOf(String(this.pattern));
    this.bit = this.index < 0 ? ALWAYS : bitOf(this.index);
  }

  get sticky(): RegExp {
    this.#sticky ??= new RegExp(this.pattern, this.pattern.flags.replace('g', 'y'));
    return this.#sticky;
  }
}

/** A text to search. Unless it comes from the scanner, each pattern reads all of it. */
export class Scan {
  readonly text: string;
  /** A search whose bit is missing here has no match. */
  bits = -1;

  constructor(text: string) {
    this.text = text;
  }

  /** Returns the first match at or after an offset. */
  next(search: Search, from: number): RegExpExecArray | null {
    return matchAt(search.pattern, this.text, from);
  }
}
