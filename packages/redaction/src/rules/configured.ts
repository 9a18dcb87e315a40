// Rules that are built from a redactor's options.
import type { Rule } from '../rule.js';
import { PATH_START } from './personal.js';

/** Shorter values in `secretValues` would match ordinary text, so they're ignored. */
export const MIN_SECRET_LENGTH = 4;
/** Keeps the patterns small enough to compile. */
const MAX_LENGTH = 8192;

/** Builds the rules for `secretValues`. */
export function secretValueRules(secretValues: readonly string[]): Rule[] {
  const values = secretValues
    .map((value) => value.trim())
    .filter(({ length }) => length >= MIN_SECRET_LENGTH);
  return literalRules('configured values', values);
}

/**
 * Builds rules for the configured home folders, ignoring `/` and `C:`, which would match any path.
 */
export function homeRules(homes: readonly string[]): Rule[] {
  const folders = homes
    .map((home) => home.replace(/[\\/]+$/, ''))
    .filter((home) => home.length > 1 && !/^[A-Za-z]:$/.test(home));
  const spellings = folders
    .flatMap((home) => [home, home.normalize('NFC'), home.normalize('NFD')])
    // Editors on Windows write the drive letter in lower case.
    .flatMap((home) => [home, home.replace(/^[A-Z]:/, (drive) => drive.toLowerCase())])
    .flatMap((home) => [home, home.replaceAll('\\', '/')]);
  const after = String.raw`(?![\w-]|\.\w)`;

  // `/root` could be a flag or the end of another path, but `/home/kim` identifies a user anywhere.
  const personal = spellings.filter((home) => /[^\\/][\\/]+[^\\/]/.test(home));
  const paths = personal.flatMap((home) => [home, home.replaceAll('/', '\\')]);
  const tildes = personal.map((home) => home.replace(/^.*[\\/]/, '~'));
  // Agents name a project's folder after its path, replacing special characters with dashes.
  const dashed = personal.map((home) => home.replace(/[^A-Za-z0-9]/g, '-').replace(/^-+/, ''));
  return [
    ...literalRules('configured home folders', spellings, { before: PATH_START, after }),
    ...literalRules('their other forms', [...paths, ...tildes], { after }),
    ...literalRules('their names with dashes', dashed, {
      before: String.raw`(?<![\w-])-{0,2}`,
      after: '(?![A-Za-z0-9])',
    }),
  ];
}

/**
 * Builds a rule that matches any of the strings, or none if there aren't any. `before` and `after`
 * are patterns for the surrounding text.
 */
function literalRules(
  finds: string,
  strings: readonly string[],
  { before = '', after = '' } = {},
): Rule[] {
  if (strings.some((string) => string.length > MAX_LENGTH)) {
    throw new RangeError(`secretValues and homes must have at most ${MAX_LENGTH} characters`);
  }
  // Try longer strings first, or one that's a prefix of another would leave the rest visible.
  const sources = [...new Set(strings)]
    .toSorted((a, b) => b.length - a.length)
    .map((string) => string.replace(/[\\^$.*+?()[\]{}|/-]/g, String.raw`\$&`));
  if (sources.length === 0) return [];

  const match = new RegExp(`${before}(?:${sources.join('|')})${after}`, 'g');
  return [{ finds, match, isCertain: true, secret: [], harmless: [] }];
}
