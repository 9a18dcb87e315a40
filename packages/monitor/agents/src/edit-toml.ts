// No library edits TOML and keeps its comments. So callers edit lines, and check the result.
import { ignoreErrors } from '@aepkit/utils';
import { parse } from 'smol-toml';

import { HookError } from './errors.js';

/** Returns the content of a TOML file. Throws {@link HookError} `invalid-settings`. */
export function parseToml(text: string): Readonly<Record<string, unknown>> {
  const settings = ignoreErrors(() => parse(text.replace(/^\ufeff/, '')));
  if (settings === undefined) throw new HookError('invalid-settings', 'is not valid TOML');
  return settings;
}

/** Adds tables at the end, after an empty line, and with the line ends of the file. */
export function appendTables(text: string, tables: string): string {
  if (text === '') return tables;
  const added = `${text.endsWith('\n') ? '' : '\n'}\n${tables}`;
  return text + (text.includes('\r\n') ? added.replaceAll('\n', '\r\n') : added);
}

/**
 * Returns a pattern for all tables with a header. A match has the empty line before the table, and
 * goes up to the next empty line, comment or table.
 *
 * @param header source of a regular expression
 */
export function matchTables(header: string): RegExp {
  return new RegExp(
    String.raw`(?:(?<=^|\n)\r?\n)?(?<![^\n])${header}\r?\n(?:[^\r\n#[].*\r?\n?)*`,
    'g',
  );
}
