// Compiles the built-in rules and a redactor's options into the steps that `findEdits` runs.
import { HOME, PII, SECRET } from './edit.js';
import { type RedactorOptions, resolveOptions } from './options.js';
import type { Rule } from './rule.js';
import { ADDRESSES } from './rules/addresses.js';
import { ASSIGNMENTS } from './rules/assignments.js';
import { BLOCKS } from './rules/blocks.js';
import { COMMANDS } from './rules/commands.js';
import { homeRules, MIN_SECRET_LENGTH, secretValueRules } from './rules/configured.js';
import { FORMS } from './rules/forms.js';
import { HEADERS } from './rules/headers.js';
import { OWN_SECRETS } from './rules/own.js';
import { HOMES, PERSONAL } from './rules/personal.js';
import { PHRASES } from './rules/phrases.js';
import { SOURCE_CODE } from './rules/source-code.js';
import { tokenRule, TOKENS } from './rules/tokens.js';
import { Scanner, type Search } from './scanner/scanner.js';
import type { Spend } from './work.js';

/** The steps of redaction, in order. */
export interface Pipeline {
  readonly steps: readonly Step[];
  readonly scanner: Scanner;
  /** Matches strings too short for any rule, which are common in JSON. */
  readonly harmless: RegExp;
  /** Matches any of the `secretValues`. */
  readonly secretPattern?: RegExp | undefined;
  /** Called before each piece of work. It throws once there has been too much. */
  readonly spend?: Spend | undefined;
}

/** Rules with the same replacement. */
export interface Step {
  readonly replacement: string;
  readonly groups: readonly Group[];
}

/** Rules with the same `needs`: a pattern without which none of them can match. */
export interface Group {
  readonly needs: Search | undefined;
  readonly rules: ScannedRule[];
}

interface ScannedRule {
  readonly rule: Rule;
  /** Undefined for a sticky rule, which is tried wherever `needs` matches. */
  readonly search: Search | undefined;
  readonly command: Search | undefined;
}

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
/** A configured secret can be a short word, so then fewer strings are safe to skip. */
const SHORTER_THAN_ANY_SECRET = new RegExp(`^.{0,${MIN_SECRET_LENGTH - 1}}$`);

/** @throws TypeError or RangeError if an option is invalid */
export function createPipeline(options: RedactorOptions): Pipeline {
  const { secretValues, tokenPrefixes, homes, pii } = resolveOptions(options);
  const tokens = tokenRule([
    ...tokenPrefixes.map((prefix) => String.raw`${prefix}[\w-]{16,}`),
    ...TOKENS.map(({ match }) => match.source),
  ]);
  const secretRules = secretValueRules(secretValues);
  const configured: Readonly<Record<string, readonly Rule[]>> = {
    [SECRET]: [tokens, ...secretRules],
    [HOME]: homeRules(homes),
  };

  const scanner = new Scanner();
  const enabled = RULES.filter(({ replacement }) => pii || replacement !== PII);
  const steps = enabled.map(({ replacement, rules }): Step => {
    // `TOKENS` are already covered by the combined `tokens` rule.
    const builtIn = rules.filter((rule) => !TOKENS.some((token) => token === rule));
    const allRules = [...(configured[replacement] ?? []), ...builtIn];
    return { replacement, groups: groupByNeeds(allRules, scanner) };
  });

  const harmless = secretValues.length === 0 ? SHORT_WORD : SHORTER_THAN_ANY_SECRET;
  return { steps, scanner, harmless, secretPattern: secretRules[0]?.match };
}

/** Registers the rules' patterns with a scanner, and groups the rules by their prefilter. */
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
