import { endOfString } from './json-text.js';

const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
/** A number, `true`, `false` or `null`. */
const SCALAR = /[-+.\w]+/y;

/**
 * Removes and replaces values in a JSON text. Everything else is preserved exactly, including large
 * numbers, escapes, order and whitespace.
 *
 * Reads the text once, from its start, in linear time. Pass valid JSON: it throws SyntaxError for a
 * broken structure, but does not check values.
 */
export class JsonEditor {
  readonly #text: string;
  readonly #hasEscapes: boolean;
  /** Index of the next character to read. */
  #position = 0;
  #output = '';
  /** The text up to here has been copied to the output, or left out. */
  #copiedUpTo = 0;

  constructor(text: string) {
    this.#text = text;
    this.#hasEscapes = text.includes('\\');
  }

  /** Skips whitespace and returns the next character, which reveals the next value's type. */
  peek(): string {
    return String.fromCharCode(this.#peekCode());
  }

  /**
   * Calls `keep` before each value in the next object or array, and removes the value if it returns
   * `false`. A value that `keep` does not read is skipped. Elements of an array have an empty name.
   */
  filter(open: '{' | '[', keep: (name: string, index: number) => boolean): void {
    const close = open === '{' ? '}' : ']';
    this.#expect(open);
    let start = this.#position;
    let hasKept = false;
    for (let index = 0, hasMore = this.peek() !== close; hasMore; index++) {
      const name = open === '{' ? this.#readName() : '';
      this.#peekCode();
      const valueStart = this.#position;
      const isKept = keep(name, index);
      if (this.#position === valueStart) this.#skipValue();
      hasMore = this.#peekCode() === COMMA;
      // Remove the comma before the value, too. If no earlier value was kept, remove the comma
      // after it instead.
      if (!isKept) {
        const from = hasKept ? start - 1 : start;
        const to = !hasKept && hasMore ? this.#position + 1 : this.#position;
        this.#splice(from, to, '');
      }
      hasKept ||= isKept;
      if (hasMore) this.#position += 1;
      start = this.#position;
    }
    this.#expect(close);
  }

  /** Returns the next value's source text. */
  read(): string {
    const start = this.#position;
    this.#skipValue();
    return this.#text.slice(start, this.#position);
  }

  /** Replaces the next value with the given JSON. */
  replace(json: string): void {
    const start = this.#position;
    this.#skipValue();
    this.#splice(start, this.#position, json);
  }

  /** Adds a member to the object that `filter` has just read. The object must not be empty. */
  append(name: string, json: string): void {
    this.#splice(this.#position - 1, this.#position - 1, `,${JSON.stringify(name)}:${json}`);
  }

  /** Runs `edit`, which must consume the next value, and returns that value's edited text. */
  edited(edit: () => void): string {
    const before = this.result();
    this.#output = '';
    edit();
    const value = this.result();
    this.#output = before + value;
    return value;
  }

  /** Returns the edited text up to the current position. */
  result(): string {
    this.#splice(this.#position, this.#position, '');
    return this.#output;
  }

  #splice(from: number, to: number, replacement: string): void {
    this.#output += this.#text.slice(this.#copiedUpTo, from) + replacement;
    this.#copiedUpTo = to;
  }

  #peekCode(): number {
    let code = this.#text.charCodeAt(this.#position);
    while (code <= SPACE) code = this.#text.charCodeAt(++this.#position);
    return code;
  }

  #expect(char: string): void {
    if (this.#peekCode() !== char.charCodeAt(0)) {
      throw new SyntaxError(`expected ${char} in the JSON text`);
    }
    this.#position += 1;
  }

  #readName(): string {
    this.#expect('"');
    const name = this.#text.slice(this.#position, endOfString(this.#text, this.#position - 1));
    this.#position += name.length + 1;
    this.#expect(':');
    return this.#hasEscapes && name.includes('\\') ? (JSON.parse(`"${name}"`) as string) : name;
  }

  /** Moves past the next value. */
  #skipValue(): void {
    this.#position = endOfValue(this.#text, this.#position);
  }
}

/** Returns the index after the value at `start`. It's iterative, since the depth is untrusted. */
function endOfValue(text: string, start: number): number {
  if (text.charCodeAt(start) === QUOTE) return endOfString(text, start) + 1;

  for (let index = start, depth = 0; index < text.length; index += 1) {
    const char = text[index];
    if (char === '"') index = endOfString(text, index);
    else if (char === '{' || char === '[') depth += 1;
    // Not an object or array, so `SCALAR` reads it below.
    else if (depth === 0) break;
    else if (char === '}' || char === ']') depth -= 1;
    if (depth === 0) return index + 1;
  }

  SCALAR.lastIndex = start;
  if (!SCALAR.test(text)) throw new SyntaxError('expected a value in the JSON text');
  return SCALAR.lastIndex;
}
