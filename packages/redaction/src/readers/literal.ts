import { JSON_MASK } from '../masks.js';
import type { NestedCheck } from '../nested-secrets.js';
import type { Block } from '../rule.js';
import { anyOf, type Span, trimSpan } from '../text.js';

/** Maximum length of a list or an object in code. */
const MAX_LITERAL_CHARS = 8000;
/** A bracket or a comma. `]:` ends a computed key. */
const MARK = /(?<open>[[{(])|(?<close>[\]})])(?<computed>(?<=\]):)?|,/;
/** An escaped quote opens no string, or each one in an unclosed string would start a search. */
const STRING = /(?<!\\)(?<quote>["'])(?<string>(?:\\.|(?!\k<quote>)[^\\\n])*)\k<quote>/;
const TERM = anyOf(STRING, /(?<word>[\w$-]+)/, new RegExp(`(?<json>${JSON_MASK}+)`));
/** A mark, or a term plus any `:` or `=` that makes it a key. */
const LITERAL_PART = new RegExp(String.raw`${MARK.source}|${TERM}(?<colon>[ \t]*[:=])?`, 'g');
/** The last character of something that's called or indexed. */
const END_OF_OPERAND = /[\w)\]]/;
/** Stands for the unknown name in `{ [name]: 'value' }`. */
const COMPUTED_KEY = '[]';

interface Bracket {
  /** Whether it holds data rather than call arguments or an index. */
  readonly isData: boolean;
  /** The key of the current item. An item without one goes by the key of its bracket. */
  name?: string | undefined;
  readonly outer?: Bracket;
}

/** Reads an array or object literal in source code. `offset` is its opening bracket. */
export function readLiteral(text: string, offset: number, isSecret: NestedCheck): Block {
  const secrets: Span[] = [];
  let bracket: Bracket = { isData: true };
  const start = offset + 1;
  const source = text.slice(start, offset + MAX_LITERAL_CHARS);
  for (const { 0: part, index, groups = {} } of source.matchAll(LITERAL_PART)) {
    const { open, close, computed, string, word, json, colon } = groups;
    const span = { start: start + index, end: start + index + part.length };
    const value = string ?? json;
    if (open !== undefined) {
      bracket = enter(bracket, open, source.charAt(index - 1));
    } else if (close !== undefined) {
      if (bracket.outer === undefined) return { secrets, end: span.end };
      bracket = bracket.outer;
      if (computed !== undefined) bracket.name = COMPUTED_KEY;
    } else if (part === ',') {
      bracket.name = bracket.outer?.name;
    } else if (colon !== undefined) {
      bracket.name = value ?? word;
    } else if (value !== undefined && bracket.isData && isSecret(value, bracket.name)) {
      secrets.push(trimSpan(text, span));
    }
  }
  return { secrets, end: start + source.length };
}

function enter(outer: Bracket, open: string, previous: string): Bracket {
  const isArgument = open === '(' || END_OF_OPERAND.test(previous);
  return { isData: outer.isData && !isArgument, name: outer.name, outer };
}
