// No TOML library preserves comments, so callers edit the text directly and verify the result.
import { ignoreErrors } from '@aepkit/utils';
import { parse } from 'smol-toml';

import { HookError } from './errors.js';

/** @throws {@link HookError} `invalid-settings` if the text isn't valid TOML */
export function parseToml(text: string): Readonly<Record<string, unknown>> {
  const settings = ignoreErrors(() => parse(text));
  if (settings === undefined) throw new HookError('invalid-settings', 'is not valid TOML');
  return settings;
}

/** Appends tables after a blank line, matching the file's line endings. */
export function appendTables(text: string, tables: string): string {
  if (text === '') return tables;
  const suffix = `${text.endsWith('\n') ? '' : '\n'}\n${tables}`;
  return text + (text.includes('\r\n') ? suffix.replaceAll('\n', '\r\n') : suffix);
}

/**
 * Returns a pattern for every table with this header. A match includes the preceding blank line,
 * and ends at the next blank line, comment or table.
 *
 * @param header regular expression source
 */
export function matchTables(header: string): RegExp {
  return new RegExp(
    String.raw`(?:(?<=^|\n)\r?\n)?(?<![^\n])${header}\r?\n(?:[^\r\n#[].*\r?\n?)*`,
    'g',
  );
}
