// Agents switch to a new model weeks before any price list has it.

/** Ids of the makers in the price library whose models carry a version in their names. */
export const MAKERS = ['anthropic', 'openai', 'google', 'x-ai', 'moonshotai', 'deepseek', 'zai'];

/** The name of a series. Gateways put their own words in front of it. */
const SERIES = /(?:claude|gpt|gemini|grok|kimi|deepseek|glm)-.*/;
/** The `5-6` of `claude-opus-5-6` or the `k2.5` of `kimi-k2.5`, but no date or size. */
const VERSION = /-[kv]?(\d{1,2})(?:[.-](\d{1,2}))?(?=-|$)/;
const DATE_OR_TAG = /(?:-20\d\d-\d\d-\d\d|[:@[]).*/;
/** Words that don't change the price: dates, release stages, efforts and tiers. */
const FILLER =
  /^(?:\d+|v\d|latest|preview|exp|thinking|minimal|low|medium|high|xhigh|max|fast|1m)$/;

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
 * `claude-opus-5-6`. A new family gets the newest model of its series.
 */
export function findRelative(model: string, listed: readonly string[]): string | undefined {
  const wanted = parseName(model);
  if (wanted === undefined) return undefined;
  const newestFirst = listed
    .flatMap((name) => parseName(name) ?? [])
    .filter(({ series }) => series === wanted.series)
    .sort((a, b) => b.version - a.version);
  return (newestFirst.find(({ family }) => family === wanted.family) ?? newestFirst[0])?.name;
}

function parseName(name: string): ParsedName | undefined {
  const plain = SERIES.exec(name.toLowerCase())?.[0].replace(DATE_OR_TAG, '') ?? '';
  const [, major, minor = '0'] = VERSION.exec(plain) ?? [];
  if (major === undefined) return undefined;
  const words = plain.replace(VERSION, '').split('-');
  const family = words.filter((word) => !FILLER.test(word)).join('-');
  return { name, series: words[0] ?? '', family, version: Number(`${major}.${minor}`) };
}
