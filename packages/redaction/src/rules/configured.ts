// Rules that are built from a redactor's options.
import type { Rule } from '../rule.js';
import { PATH_START } from './personal.js';

/** Shorter values in `secretValues` would match ordinary text, so they're ignored. */
export const MIN_SECRET_LENGTH = 4;
/** Keeps the patterns small enough to compile. */
const MAX_LENGTH = 8192;
/** The folder's name must end here, so that `/home/kim` doesn't match in `/home/kimberly`. */
const PATH_END = String.raw`(?![\w-]|\.\w)`;

/** Builds the rules for `secretValues`. */
export function secretValueRules(secretValues: readonly string[]): Rule[] {
  const values = secretValues
    .map((value) => value.trim())
    .filter(({ length }) => length >= MIN_SECRET_LENGTH);
  return literalRules('configured values', values);
}

/** Builds the rules for `homes`. */
export function homeRules(homes: readonly string[]): Rule[] {
  const folders = homes
    .map((home) => home.replace(/[\\/]+$/, ''))
    .filter((home) => !isRoot(home))
    .flatMap(spellingsOf);
  const personal = folders.filter(identifiesUser);
  const paths = personal.flatMap((home) => [home, home.replaceAll('/', '\\')]);
  const tildes = personal.map((home) => home.replace(/^.*[\\/]/, '~'));
  return [
    ...literalRules('configured home folders', folders, { before: PATH_START, after: PATH_END }),
    ...literalRules('their other forms', [...paths, ...tildes], { after: PATH_END }),
    ...literalRules('their names with dashes', personal.flatMap(dashedNames), {
      before: String.raw`(?<![\w-])-{0,2}`,
      after: '(?![A-Za-z0-9])',
    }),
  ];
}

/** `/` and `C:` would match any path. */
const isRoot = (home: string): boolean => home.length <= 1 || /^[A-Za-z]:$/.test(home);

/**
 * `/root` could be a flag or the end of another path, but `/home/kim` identifies a user anywhere.
 */
const identifiesUser = (home: string): boolean => /[^\\/][\\/]+[^\\/]/.test(home);

/** Editors on Windows write the drive letter in lower case, and macOS decomposes accents. */
function spellingsOf(home: string): string[] {
  return [home, home.normalize('NFC'), home.normalize('NFD')]
    .flatMap((path) => [path, path.replace(/^[A-Z]:/, (drive) => drive.toLowerCase())])
    .flatMap((path) => [path, path.replaceAll('\\', '/')]);
}

/**
 * Agents name a project's folder after its path, with a dash for each character that isn't an ASCII
 * letter or digit. A path in another script leaves too little to recognize.
 */
function dashedNames(home: string): string[] {
  const name = home.replace(/[^A-Za-z0-9]/g, '-').replace(/^-+/, '');
  return name.includes('-') ? [name] : [];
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
