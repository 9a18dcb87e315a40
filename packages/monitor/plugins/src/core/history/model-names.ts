// Gateways and clouds spell a model's name in their own ways, and agents switch to a new model
// weeks before any price list has it.

/** The price library's ids for vendors whose model names include a version. */
export const VENDORS = ['anthropic', 'openai', 'google', 'x-ai', 'moonshotai', 'deepseek', 'zai'];

/** A model series, which gateways may prefix with their own words. */
const SERIES = /(?:claude|gpt|gemini|grok|kimi|deepseek|glm)-.*/;
/** Series whose makers sell them at the same price in most places. */
const SAME_PRICE_SERIES = /(?:claude|gpt|gemini)-.*/;
/** Name suffixes for reasoning effort, speed and context size. */
const VARIANTS = 'thinking|minimal|low|medium|high|xhigh|max|fast|1m';
const VARIANT_SUFFIX = new RegExp(String.raw`(?:-(?:${VARIANTS})|:\w+|@\w+)+$`);
/** Words that don't change the family: dates, release stages and variants. */
const FILLER = new RegExp(String.raw`^(?:\d+|v\d|latest|preview|exp|${VARIANTS})$`);
/** The `5-6` of `claude-opus-5-6` or the `k2.5` of `kimi-k2.5`, but no date or size. */
const VERSION = /-[kv]?(\d{1,2})(?:[.-](\d{1,2}))?(?=-|$)/;
const DATE_OR_TAG = /(?:-20\d\d-\d\d-\d\d|[:@[]).*/;

/** A name to look for, and the price list that may have it. */
export interface Spelling {
  readonly model: string;
  /** A provider id in the price library, which otherwise infers it from the name. */
  readonly providerId?: string;
}

/** Returns the names under which a model may be listed, the most exact one first. */
export function listSpellings(name: string): readonly Spelling[] {
  const model = name.toLowerCase();
  const openRouter = { model: model.replace(/^openrouter\//, ''), providerId: 'openrouter' };
  if (model.endsWith(':free')) return [openRouter];

  const baseName = model.slice(model.lastIndexOf('/') + 1);
  const family = SAME_PRICE_SERIES.exec(baseName)?.[0];
  const canonicalNames =
    family === undefined ? [] : [family, withVersionLast(family.replace(VARIANT_SUFFIX, ''))];
  return [
    { model },
    // By the name alone, the library finds neither `codex-mini-latest` nor `us.anthropic.…`.
    { model, providerId: 'openai' },
    { model, providerId: 'aws' },
    ...canonicalNames.map((each) => ({ model: each })),
    openRouter,
    { model: baseName },
  ];
}

/** Turns `claude-4.5-sonnet` into `claude-sonnet-4.5`. */
function withVersionLast(model: string): string {
  return model.replace(/^claude-(\d(?:[.-]\d)?)-([a-z]+)/, 'claude-$2-$1');
}

/** Returns the tier that is part of a name, as in `claude-opus-4.8-fast`. */
export function findTierInName(name: string): string | undefined {
  return /(?:claude|gpt)-.*-fast$/i.test(name) ? 'fast' : undefined;
}

interface ParsedName {
  readonly name: string;
  /** Such as `claude`. */
  readonly series: string;
  /** Such as `claude-opus`. */
  readonly family: string;
  readonly version: number;
}

/**
 * Returns the newest listed model of the same family, such as `claude-opus-5-5` for
 * `claude-opus-5-6`. A new family has no relative: prices within a series differ a hundredfold.
 */
export function findRelative(model: string, listedModels: readonly string[]): string | undefined {
  const target = parseName(model);
  if (target === undefined) return undefined;
  const newestFirst = listedModels
    .flatMap((name) => parseName(name) ?? [])
    .filter(({ series }) => series === target.series)
    .sort((a, b) => b.version - a.version);
  return newestFirst.find(({ family }) => family === target.family)?.name;
}

function parseName(name: string): ParsedName | undefined {
  const bareName = SERIES.exec(name.toLowerCase())?.[0].replace(DATE_OR_TAG, '') ?? '';
  const [, major, minor = '0'] = VERSION.exec(bareName) ?? [];
  if (major === undefined) return undefined;
  const words = bareName.replace(VERSION, '').split('-');
  const family = words.filter((word) => !FILLER.test(word)).join('-');
  return { name, series: words[0] ?? '', family, version: Number(`${major}.${minor}`) };
}
