// The `prices` setting, for unlisted models and negotiated rates.
import { list, type Setting } from '@aepkit/config';

export interface CustomPrice {
  /** A lowercase model name, optionally ending in a `*` wildcard. */
  readonly model: string;
  /** Use this other model's list prices. */
  readonly like?: string;
  /** US dollars per million tokens, keyed by the price library's field names. */
  readonly prices: Readonly<Record<string, number>>;
}

const KINDS = new Map([
  ['input', 'input_mtok'],
  ['output', 'output_mtok'],
  ['cache-read', 'cache_read_mtok'],
  ['cache-write', 'cache_write_mtok'],
  ['cache-write-1h', 'cache_write_1h_mtok'],
]);

const baseSetting = list({
  help: 'Custom prices in US dollars per million tokens, such as "acme-large input=3 output=15 cache-read=0.3", or "my-deployment like=gpt-5.4". They override list prices.',
});

export const PRICE_SETTINGS: { readonly prices: Setting<readonly string[]> } = {
  prices: {
    ...baseSetting,
    expected: 'a list of entries such as "acme-large input=3 output=15" or "acme like=gpt-5.4"',
    isValid: (value) =>
      baseSetting.isValid(value) &&
      (value as string[]).every((entry) => parseCustomPrice(entry) !== undefined),
  },
};

/** An entry needs either both `input` and `output`, or just `like`. Returns undefined otherwise. */
export function parseCustomPrice(entry: string): CustomPrice | undefined {
  const [model = '', ...words] = entry.trim().toLowerCase().split(/\s+/);
  const like = /^like=(\S+)$/.exec(words.join(' '))?.[1];
  if (like !== undefined) return { model, like, prices: {} };

  const prices: Record<string, number> = {};
  for (const word of words) {
    const [, name = '', price] = /^([\w-]+)=(\d{1,6}(?:\.\d{1,9})?)$/.exec(word) ?? [];
    const kind = KINDS.get(name);
    if (kind === undefined) return undefined;
    prices[kind] = Number(price);
  }
  return 'input_mtok' in prices && 'output_mtok' in prices ? { model, prices } : undefined;
}

/** Returns the first entry that matches a model. */
export function findCustomPrice(
  customPrices: readonly CustomPrice[],
  name: string,
): CustomPrice | undefined {
  const lowerName = name.toLowerCase();
  return customPrices.find(({ model }) =>
    model.endsWith('*') ? lowerName.startsWith(model.slice(0, -1)) : lowerName === model,
  );
}
