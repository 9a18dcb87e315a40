// The scanner reads symbols instead of characters, and similar characters share a symbol. That
// keeps its table small, and makes `/token/i` one prefix instead of 32. Sharing can only add
// candidates, which the pattern itself then rejects.

export const SYMBOL_COUNT = 64;
const UNIT_COUNT = 0x10000;
const FIRST_SYMBOL = 0x20;
const FIRST_FOLDED = FIRST_SYMBOL + SYMBOL_COUNT;
const LAST_ASCII = 0x7f;
const CASE_DISTANCE = 0x20;
/** A character class with more symbols than this isn't selective enough to extend a prefix. */
const MAX_CHOICES = 8;

/** Characters that share another character's symbol. */
const ALIASES: readonly { readonly characters: RegExp; readonly alias: string }[] = [
  { characters: /\d/g, alias: '0' },
  { characters: /['`“”’»]/g, alias: '"' },
  // A rule's `command` is matched after quoted `;`, `|` and `&` have been turned into spaces.
  { characters: /[\0- \s;|&]/g, alias: ' ' },
];

/** Maps UTF-16 units to symbols. A sequence of symbols is written as a string of their codes. */
export class Alphabet {
  /** The symbol of each UTF-16 unit. */
  readonly symbols: Uint8Array = new Uint8Array(UNIT_COUNT).map((_, unit) => toSymbol(unit));
  readonly #allUnits = listAllUnits();
  readonly #choices = new Map<string, readonly string[] | undefined>();

  constructor() {
    for (const { characters, alias } of ALIASES) {
      for (const { index } of this.#allUnits.matchAll(characters)) {
        this.symbols[index] = toSymbol(alias.charCodeAt(0));
      }
    }
  }

  /**
   * Returns the symbols that a character, escape or class of a pattern can match, or undefined if
   * there are too many. It asks the regular expression engine, so the two can't disagree.
   */
  choices(atom: string, { ignoreCase }: Pick<RegExp, 'ignoreCase'>): readonly string[] | undefined {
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

/** The symbols are the 64 characters from the space to `_`, and lower case is folded onto them. */
function toSymbol(unit: number): number {
  // The digits 1 to 9 are aliases of 0, which frees their symbols for everything beyond ASCII.
  if (unit > LAST_ASCII) return toSymbol('1'.charCodeAt(0)) + (unit % 9);
  return (unit < FIRST_FOLDED ? unit : unit - CASE_DISTANCE) - FIRST_SYMBOL;
}

/** Returns a string that has each UTF-16 unit at the index of its code. */
function listAllUnits(): string {
  return Array.from({ length: UNIT_COUNT }, (_, unit) => String.fromCharCode(unit)).join('');
}
