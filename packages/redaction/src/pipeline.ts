// Compiles the built-in rules and a redactor's options into the steps that `findEdits` runs.
import { HOME, PII, SECRET } from './edit.js';
import type { Group, Pipeline, Step } from './find-edits.js';
import type { Rule } from './rule.js';
import { ADDRESSES } from './rules/addresses.js';
import { ASSIGNMENTS } from './rules/assignments.js';
import { BLOCKS } from './rules/blocks.js';
import { COMMANDS } from './rules/commands.js';
import { HEADERS } from './rules/headers.js';
import { OWN_SECRETS } from './rules/own.js';
import { HOMES, PATH_START, PERSONAL } from './rules/personal.js';
import { PHRASES } from './rules/phrases.js';
import { SOURCE_CODE } from './rules/source-code.js';
import { FORMS, tokenRule, TOKENS } from './rules/tokens.js';
import { Scanner } from './scanner/scanner.js';

const MIN_SECRET_LENGTH = 4;
const MAX_LENGTH = 8192;

/** All rules and their replacements, in the order of AEP-0003 §9.4. */
export const RULES: readonly { readonly replacement: string; readonly rules: readonly Rule[] }[] = [
  {
    replacement: SECRET,
    rules: [
      ...TOKENS,
      ...FORMS,
      ...ASSIGNMENTS,
      ...SOURCE_CODE,
      ...HEADERS,
      ...PHRASES,
      ...BLOCKS,
      ...ADDRESSES,
      ...COMMANDS,
      ...OWN_SECRETS,
    ],
  },
  { replacement: HOME, rules: HOMES },
  { replacement: PII, rules: PERSONAL },
];

/**
 * A single word of up to 13 characters can skip the rules: it's too short to be a token, and has no
 * room for a name such as `password` as well as a value.
 */
const SHORT_WORD = /^(?=.{0,13}$)[A-Za-z_-]*\d{0,6}$/;

export interface RedactorOptions {
  /**
   * The secrets themselves, such as the values of environment variables, not their names (AEP-0003
   * §9.4b). Values shorter than 4 characters are ignored.
   */
  readonly secretValues?: readonly string[];
  /**
   * Prefixes of your own tokens, such as `acme_`. A token has 16 or more letters, digits, `_` or
   * `-` after its prefix.
   */
  readonly tokenPrefixes?: readonly string[];
  /** Home folders besides `/home/…`, `/Users/…` and `X:\Users\…`. */
  readonly homes?: readonly string[];
  /**
   * Whether to remove email addresses and phone numbers.
   *
   * @defaultValue true
   */
  readonly pii?: boolean;
}

/** @throws TypeError or RangeError if an option is invalid */
export function createPipeline(options: RedactorOptions): Pipeline {
  const { secretValues, tokenPrefixes, homes, pii } = resolveOptions(options);
  const tokens = tokenRule([
    ...tokenPrefixes.map((prefix) => String.raw`${prefix}[\w-]{16,}`),
    ...TOKENS.map(({ match }) => match?.source ?? ''),
  ]);
  const values = secretValues
    .map((value) => value.trim())
    .filter(({ length }) => length >= MIN_SECRET_LENGTH);
  const configured: Readonly<Record<string, readonly Rule[]>> = {
    [SECRET]: [tokens, ...literalRules('configured values', values)],
    [HOME]: homeRules(homes),
  };

  const scanner = new Scanner();
  const enabled = RULES.filter(({ replacement }) => pii || replacement !== PII);
  const steps = enabled.map(({ replacement, rules }): Step => {
    // `TOKENS` are already covered by the combined `tokens` rule.
    const builtIn = rules.filter((rule) => !TOKENS.includes(rule));
    const allRules = [...(configured[replacement] ?? []), ...builtIn];
    return { replacement, groups: groupByNeeds(allRules, scanner) };
  });

  // A configured secret can be as short as four characters, so then only shorter strings are safe
  // to skip.
  return { steps, scanner, harmless: secretValues.length === 0 ? SHORT_WORD : /^.{0,3}$/ };
}

function resolveOptions(options: RedactorOptions): Required<RedactorOptions> {
  const {
    secretValues = [],
    tokenPrefixes = [],
    homes = [],
    pii = true,
    ...unknownOptions
  } = options;
  const [unknownName] = Object.keys(unknownOptions);
  if (unknownName !== undefined) throw new TypeError(`unknown option: ${unknownName}`);
  if (![secretValues, tokenPrefixes, homes].every(isStringList)) {
    throw new TypeError('secretValues, tokenPrefixes and homes must be lists of strings');
  }
  if (!tokenPrefixes.every((prefix) => /^[A-Za-z0-9][\w-]{2,63}$/.test(prefix))) {
    throw new RangeError(
      'a token prefix must have 3 to 64 letters, digits, hyphens and underscores',
    );
  }
  return { secretValues, tokenPrefixes, homes, pii };
}

function isStringList(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

export function groupByNeeds(rules: readonly Rule[], scanner: Scanner): Group[] {
  const groups = new Map<RegExp | undefined, Group>();
  for (const rule of rules) {
    const { needs, command } = rule;
    const pattern = rule.match ?? rule.before;
    const group = groups.get(needs) ?? { needs: needs && scanner.add(needs), rules: [] };
    const search = pattern.sticky ? undefined : scanner.add(pattern);
    group.rules.push({ rule, search, command: command && scanner.add(command) });
    groups.set(needs, group);
  }
  return [...groups.values()];
}

/**
 * Builds rules for the configured home folders, ignoring `/` and `C:`, which would match any path.
 */
function homeRules(homes: readonly string[]): Rule[] {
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
