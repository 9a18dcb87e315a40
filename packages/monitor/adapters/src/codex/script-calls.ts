// In code mode, the model calls tools from JavaScript: `await tools.exec_command({ cmd })`. Codex
// doesn't record all of those calls, so we find them in the source, without executing it.
import type { JsonObject, JsonValue } from '@aepkit/envelope';

/** Limits for one script. */
const MAX_CHARS = 1_000_000;
const MAX_CALLS = 100;

/**
 * Matches a comment, string, word or any other character. An unterminated string or comment
 * consumes the rest of the source, so nothing is scanned twice.
 */
const TOKEN =
  /\/\/.*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\]|\\[^]?)*"?|'(?:[^'\\]|\\[^]?)*'?|`(?:[^`\\]|\\[^]?)*`?|[\w$]+|\S/g;
const ESCAPE = /\\(?:u([\da-f]{4})|x([\da-f]{2})|[^])/gi;
const ESCAPED = new Map(Object.entries({ n: '\n', r: '\r', t: '\t', '\n': '' }));
const KEYWORDS = new Map<string, JsonValue>(
  Object.entries({ true: true, false: false, null: null }),
);
/** Tokens that can follow a complete value. Anything else continues the expression. */
const VALUE_ENDS = new Set([',', ';', ')', ']', '}', 'const', 'let', 'await', 'text', undefined]);
const MAX_DEPTH = 16;

/** A call as it is written in a script. It may never run, or run many times. */
export interface ScriptCall {
  readonly name: string;
  /** Undefined if it's computed at runtime. Computed properties are omitted. */
  readonly input: JsonValue | undefined;
}

/** Returns a script's tool calls in source order. */
export function findScriptCalls(source: string): readonly ScriptCall[] {
  if (source.length > MAX_CHARS) return [];
  const tokens = (source.match(TOKEN) ?? []).filter((token) => !/^\/[/*]/.test(token));
  return new Parser(tokens).readCalls();
}

class Parser {
  readonly #tokens: readonly string[];
  readonly #constants = new Map<string, JsonValue | undefined>();
  /** A short script could otherwise repeat a long constant until memory runs out. */
  #charsLeft = MAX_CHARS;
  #position = 0;

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens;
  }

  readCalls(): readonly ScriptCall[] {
    const calls: ScriptCall[] = [];
    while (this.#position < this.#tokens.length && calls.length < MAX_CALLS) {
      const start = this.#position;
      const [first, second = '', third = '', fourth] = this.#tokens.slice(start, start + 4);
      if (first === 'const' && third === '=') {
        this.#position += 3;
        this.#constants.set(second, this.#readValue(0));
      } else if (first === 'tools' && second === '.' && fourth === '(') {
        this.#position += 4;
        calls.push({ name: third, input: this.#readValue(0) });
      }
      // Rescan the value, since it may contain more calls.
      this.#position = start + 1;
    }
    return calls;
  }

  /** Reads a literal or a string constant. */
  #readValue(depth: number): JsonValue | undefined {
    if (depth > MAX_DEPTH) return undefined;
    const token = this.#nextToken() ?? '';
    let value: JsonValue | undefined;
    if (token === '{') value = this.#readObject(depth + 1);
    else if (token === '[') value = this.#readList(depth + 1);
    else value = this.#readConstant(token) ?? parseLiteral(token);
    return VALUE_ENDS.has(this.#tokens[this.#position]) ? value : undefined;
  }

  /** Stops at the first computed property. */
  #readObject(depth: number): JsonObject {
    const members = new Map<string, JsonValue>();
    while (!this.#accept('}')) {
      const key = this.#nextToken() ?? '';
      const value = this.#accept(':') ? this.#readValue(depth) : this.#readConstant(key);
      if (value === undefined) {
        this.#position = this.#tokens.length;
        break;
      }
      members.set(parseString(key) ?? key, value);
      this.#accept(',');
    }
    return Object.fromEntries(members);
  }

  #readList(depth: number): JsonValue | undefined {
    const items: JsonValue[] = [];
    while (!this.#accept(']')) {
      const item = this.#readValue(depth);
      if (item === undefined) return undefined;
      items.push(item);
      this.#accept(',');
    }
    return items;
  }

  #readConstant(name: string): string | undefined {
    const value = this.#constants.get(name);
    if (typeof value !== 'string' || value.length > this.#charsLeft) return undefined;
    this.#charsLeft -= value.length;
    return value;
  }

  #nextToken(): string | undefined {
    this.#position += 1;
    return this.#tokens[this.#position - 1];
  }

  #accept(token: string): boolean {
    const isNext = this.#tokens[this.#position] === token;
    if (isNext) this.#position += 1;
    return isNext;
  }
}

function parseLiteral(token: string): JsonValue | undefined {
  if (/^\d{1,15}$/.test(token)) return Number(token);
  return KEYWORDS.has(token) ? KEYWORDS.get(token) : parseString(token);
}

function parseString(token: string): string | undefined {
  const [quote = ''] = token;
  if (!/["'`]/.test(quote) || (quote === '`' && /(?<!\\)\$\{/.test(token))) return undefined;
  return token.slice(1, -1).replace(ESCAPE, (escape, unit?: string, byte?: string) => {
    const hex = unit ?? byte;
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
    return ESCAPED.get(escape.slice(1)) ?? escape.slice(1);
  });
}
