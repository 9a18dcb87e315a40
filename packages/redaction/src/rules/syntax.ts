// Building blocks for rules that find a secret by the name before it.
import { CREDENTIAL, SUFFIX } from '../names.js';
import { isLiteral } from '../placeholders.js';
import type { Context } from '../rule.js';

const { raw } = String;

export const QUOTE = '["\'`“”’»]';

/** What can close a name: quotes, a bracket, or emphasis markup. */
export const MARKS: string = raw`(?:${QUOTE}\]?|\*{1,2}|</\w{1,6}>){0,3}`;

/**
 * An assignment or comparison in any language, optionally followed by markup, PHP's `string(2)` or
 * a line continuation.
 */
export const ASSIGNS: string = raw`\s*(?:[?|+]{0,2}={1,3}[>~]?|!==?(?= ?["'])|:{1,3}=?|：)\s*(?:\*{1,2}\s*|</\w{1,6}>\s*|string\(\d+\) |\\\r?\n\s*)?`;

/** The text between a flag and its argument, in shells and in lists of strings. */
export const ARGUMENT: string = raw`(?:${QUOTE}?(?:,\s*|[ \t]+)(?:\\\r?\n\s*)?|=)`;

export const NAMED: Readonly<RegExp> = new RegExp(CREDENTIAL, 'gi');

/**
 * Builds the patterns for a rule that finds values after a credential name. `start` and `end` match
 * the text around the name.
 */
export function afterName(
  start: string,
  end: string,
): { readonly needs: RegExp; readonly before: RegExp } {
  // A pattern that starts with the name can be sticky, so it's only tried where `NAMED` matched.
  return {
    needs: NAMED,
    before: new RegExp(`${start}(?:${CREDENTIAL})${SUFFIX}${end}`, start === '' ? 'yi' : 'gi'),
  };
}

/** Whether the word after a flag is its argument, rather than prose or source code. */
export function isArgument(value: string, { match, after, isQuoted }: Context): boolean {
  if (!isLiteral(value)) return false;
  if (isQuoted) return true;
  // The second column of a help text.
  if (/\w {3,}$/.test(match) && /^[A-Za-z][a-z]*$/.test(value)) return !/^ [a-z]/.test(after);
  // "`--token` cannot be …", and `add_argument('--token', metavar=…)`.
  if (match.endsWith('` ')) return !/^[a-z]+$/.test(value);
  return !(/["'],\s*$/.test(match) && /^[a-z_]+=[^=]/.test(value));
}
