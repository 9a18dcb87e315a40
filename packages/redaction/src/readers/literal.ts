import type { NestedCheck } from '../nested-secrets.js';
import type { Block } from '../rule.js';
import { type Span, trimSpan } from '../text.js';

/** Maximum length of a list or an object in code. */
const MAX_LITERAL_CHARS = 8000;
/** A bracket, string, word or masked JSON, plus the `:` or `=` that makes it a key. */
const LITERAL_PART =
  /(?<open>[[{(])|(?<close>[\]})])|(?:(?<quote>["'])(?<string>(?:\\.|(?!\k<quote>)[^\\\n]){0,500})\k<quote>|(?<word>[\w$-]+)|(?<json>\uE000+))(?<colon>[ \t]*[:=])?/g;

/** Reads an array or object literal in source code. `offset` is its opening bracket. */
export function readLiteral(text: string, offset: number, isSecret: NestedCheck): Block {
  const secrets: Span[] = [];
  // For each open bracket, whether it holds data rather than call arguments or an index.
  const brackets: boolean[] = [];
  let name: string | undefined;
  const source = text.slice(offset, offset + MAX_LITERAL_CHARS);
  for (const { 0: part, index, groups = {} } of source.matchAll(LITERAL_PART)) {
    const { open, close, string, word, json, colon } = groups;
    const span = { start: offset + index, end: offset + index + part.length };
    const value = string ?? json;
    if (open !== undefined) {
      const isArgument = open === '(' || /[\w)\]]/.test(source.charAt(index - 1));
      brackets.push(!isArgument && brackets.at(-1) !== false);
    } else if (close !== undefined) {
      brackets.pop();
      if (brackets.length === 0) return { secrets, end: span.end };
    } else if (colon !== undefined) {
      name = string ?? word ?? json;
    } else if (value !== undefined && brackets.at(-1) === true && isSecret(value, name)) {
      secrets.push(trimSpan(text, span));
    }
  }
  return { secrets, end: offset + source.length };
}
