// Building blocks for rules that find a secret by the name before it.
import { CREDENTIAL, SUFFIX } from '../names.js';
import { isLiteral } from '../placeholders.js';
import type { Context } from '../rule.js';

const { raw } = String;

/** Anything that can close a quoted name. */
export const QUOTE = '["\'`“”’»]';

/** Asserts that a string literal follows. */
export const AT_STRING = '(?=["\'`])';

/** What can close a name: quotes, a bracket, or emphasis markup. */
export const MARKS: string = raw`(?:${QUOTE}\]?|\*{1,2}|</\w{1,6}>){0,3}`;

/** `=`, `?=`, `=>`, `===`, `:`, `:=` and the like, and `!=` if a string follows. */
const OPERATOR = raw`[?|+]{0,2}={1,3}[>~]?|!==?(?= ?["'])|:{1,3}=?|：`;
/** Closing markup, PHP's `string(2)`, or a line continuation. */
const BEFORE_VALUE = raw`\*{1,2}\s*|</\w{1,6}>\s*|string\(\d+\) |\\\r?\n\s*`;

/** An assignment or comparison in any language, up to its value. */
export const ASSIGNS: string = raw`\s*(?:${OPERATOR})\s*(?:${BEFORE_VALUE})?`;

/** The text between a flag and its argument, in shells and in lists of strings. */
export const ARGUMENT: string = raw`(?:${QUOTE}?(?:,\s*|[ \t]+)(?:\\\r?\n\s*)?|=)`;

/** The prefilter for rules that need a credential name. */
export const NAMED: Readonly<RegExp> = new RegExp(CREDENTIAL, 'gi');

interface NamePatterns {
  readonly needs: RegExp;
  readonly before: RegExp;
}

/** Builds the patterns for a rule whose value follows a credential name and then `end`. */
export function afterName(end: string): NamePatterns {
  // It starts with the name, so it can be sticky and only be tried where `NAMED` matched.
  return { needs: NAMED, before: new RegExp(`(?:${CREDENTIAL})${SUFFIX}${end}`, 'yi') };
}

/** Like {@link afterName}, but the name must also follow `start`. */
export function aroundName({ start, end }: { start: string; end: string }): NamePatterns {
  return { needs: NAMED, before: new RegExp(`${start}(?:${CREDENTIAL})${SUFFIX}${end}`, 'gi') };
}

/** Whether the word after a flag is its argument, rather than prose or source code. */
export function isArgument(value: string, { match, after, isQuoted }: Context): boolean {
  if (!isLiteral(value)) return false;
  if (isQuoted) return true;
  const isHelpColumn = /\w {3,}$/.test(match) && /^[A-Za-z][a-z]*$/.test(value);
  if (isHelpColumn) return !/^ [a-z]/.test(after);
  // Prose, such as "`--token` cannot be empty".
  if (match.endsWith('` ')) return !/^[a-z]+$/.test(value);
  // Python, such as `add_argument('--token', metavar=…)`.
  const isKeywordArgument = /["'],\s*$/.test(match) && /^[a-z_]+=[^=]/.test(value);
  return !isKeywordArgument;
}
