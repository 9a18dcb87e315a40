// The scanner reads symbols instead of characters, and similar characters share a symbol. That
// keeps its table small, and makes `/token/i` one prefix instead of 32. Sharing can only add
// candidates, which the pattern itself then rejects.

export const SYMBOL_COUNT = 64;
const UNIT_COUNT = 0x10000;
/** A character class with more symbols than this isn't selective enough to extend a prefix. */
const MAX_CHOICES = 8;

/** Characters that share another character's symbol. */
const ALIASES: readonly (readonly [characters: RegExp, alias: string])[] = [
  [/\d/g, '0'],
  [/['`“”’»]/g, '"'],
  // A rule's `command` is matched after quoted `;`, `|` and `&` have been turned into spaces.
  [/[\0- \s;|&]/g, ' '],
];

/** Maps UTF-16 units to symbols. A sequence of symbols is written as a string of their codes. */
export class Alphabet {
  /** The symbol of each UTF-16 unit. */
  readonly symbols: Uint8Array = new Uint8Array(UNIT_COUNT).map((_, unit) => toSymbol(unit));
  readonly #allUnits = listAllUnits();
  readonly #choices = new Map<string, readonly string[] | undefined>();

  constructor() {
    for (const [characters, alias] of ALIASES) {
      for (const { index } of this.#allUnits.matchAll(characters)) {
        this.symbols[index] = toSymbol(alias.charCodeAt(0));
      }
    }
  }

  /**
   * Returns the symbols that a character, escape or class of a pattern can match, or undefined if
   * there are too many. It asks the regular expression engine, so the two can't disagree.
   */
  choices(atom: string, ignoreCase: boolean): readonly string[] | undefined {
    const flags = ignoreCase ? 'gi' : 'g';
    const key = `${flags} ${atom}`;
    if (!this.#choices.has(key)) this.#choices.set(key, this.#tryAllUnits(new RegExp(atom, flags)));
    return this.#choices.get(key);
  }

  #tryAllUnits(atom: RegExp): string[] | undefined {
    const symbols = new Set<string>();
    for (const { index } of this.#allUnits.matchAll(atom)) {
      symbols.add(String.fromCharCode(this.symbols[index] ?? 0));
      if (symbols.size > MAX_CHOICES) return undefined;
    }
    return [...symbols];
  }
}

/** ASCII is folded to uppercase. Non-ASCII units reuse the symbols for 1 to 9, which alias to 0. */
function toSymbol(unit: number): number {
  if (unit >= 0x80) return toSymbol('1'.charCodeAt(0)) + (unit % 9);
  return unit - (unit < 0x60 ? 0x20 : 0x40);
}

/** Returns a string that has each UTF-16 unit at the index of its code. */
function listAllUnits(): string {
  return Array.from({ length: UNIT_COUNT }, (_, unit) => String.fromCharCode(unit)).join('');
}
