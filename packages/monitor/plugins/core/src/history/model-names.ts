// Gateways and clouds spell the name of a model in their own ways.

/** A name to look for, and the price list that may have it. */
export interface Spelling {
  readonly model: string;
  /** Id of a provider in the price library. Default: the library chooses by the name. */
  readonly providerId?: string;
}

/** Families whose makers sell them at the same price in most places. */
const FAMILY = /(?:claude|gpt|gemini)-.*/;
/** Ends of names that say how long the model thinks, or which context it has. */
const VARIANT = /(?:-(?:thinking|minimal|low|medium|high|xhigh|max|fast|1m)|:\w+|@\w+)+$/;

/** Returns the names under which a model may be listed, the most exact one first. */
export function findSpellings(name: string): readonly Spelling[] {
  const model = name.toLowerCase();
  const routed = { model: model.replace(/^openrouter\//, ''), providerId: 'openrouter' };
  if (model.endsWith(':free')) return [routed];

  const last = model.slice(model.lastIndexOf('/') + 1);
  const family = FAMILY.exec(last)?.[0];
  const plain = family === undefined ? [] : [family, withVersionLast(family.replace(VARIANT, ''))];
  return [
    { model },
    // By the name alone, the library finds neither `codex-mini-latest` nor `us.anthropic.…`.
    { model, providerId: 'openai' },
    { model, providerId: 'aws' },
    ...plain.map((each) => ({ model: each })),
    routed,
    { model: last },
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
