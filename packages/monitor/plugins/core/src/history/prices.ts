import { BoundedMap } from '@aepkit/utils';
import type { calcPrice, ModelInfo, ModelPrice, PriceCalculation } from '@pydantic/genai-prices';

import { findRelative, findSpellings, findTierInName, MAKERS } from './model-names.js';
import { findOwnPrice, parseOwnPrice } from './own-prices.js';

/** Tokens that were used with one model. `Usage` of `@aepkit/activity` is one. */
interface TokenUsage {
  /** Name as the agent reports it, such as `claude-sonnet-4-5-20250929`. Null: unknown. */
  readonly model: string | null;
  /** Speed or service tier, such as `fast`, `priority` or `flex`. Default: the standard one. */
  readonly tier?: string | null;
  /** Milliseconds since 1970. Prices change. */
  readonly time: number;
  /**
   * Number of requests with these tokens: long requests cost more with some models. Default:
   * unknown, and all count as short.
   */
  readonly requests?: number | null;
  /** All input, including what came from and went to the cache. */
  readonly inputTokens: number;
  readonly outputTokens: number;
  /** Default 0. */
  readonly cacheReadTokens?: number;
  /** Default 0. */
  readonly cacheWriteTokens?: number;
  /** Part of `cacheWriteTokens` that the cache stores for an hour. Default 0. */
  readonly cacheWrite1hTokens?: number;
}

/** The cost of tokens at list prices, or at the user's own. */
interface Estimate {
  readonly usd: number;
  /** Set if the model has no price yet: the relative whose price was used as a guess. */
  readonly pricedLike?: string;
}

/** Returns undefined if neither the model nor a relative has a price. */
export type EstimateCost = (usage: TokenUsage) => Estimate | undefined;

const DAY_MS = 86_400_000;
/**
 * Some models cost less at certain times of day. These times start and end on the hour or half
 * hour.
 */
const HALF_HOUR_MS = 1_800_000;
/** Maximum number of cached prices. Each is for one model in one period. */
const MAX_REMEMBERED = 10_000;
/** Longer names are not looked up. An address of a model in a cloud has about 130 characters. */
const MAX_NAME_CHARS = 300;
/** The library has prices of tiers from this day on. Earlier requests get the same surcharge. */
const TIERS_SINCE = Date.UTC(2026, 9, 15);
/** Usual price of a tier in multiples of the standard one, where the library has none. */
const TIER_FACTORS = new Map([
  ['fast', 2],
  ['priority', 2],
  ['flex', 0.5],
]);
/** The first models with a fast mode had a higher surcharge. */
const EARLY_FAST = { models: /claude-opus-4[.-][67]/, factor: 6 };

/** Returns the {@link EstimateCost} of a collector. */
export type Prices = () => Promise<EstimateCost>;

/**
 * Creates {@link Prices}. The first call loads the price list, which takes about 0.1 seconds. The
 * list is part of a package: nothing is fetched from the network.
 *
 * @param entries value of the setting `prices`
 */
export function createPrices(entries: readonly string[] = []): Prices {
  let loaded: Promise<EstimateCost> | undefined;
  return () => {
    loaded ??= loadPrices(entries);
    return loaded;
  };
}

async function loadPrices(entries: readonly string[]): Promise<EstimateCost> {
  const library = await import('@pydantic/genai-prices');
  const list = new PriceList(
    library.calcPrice,
    MAKERS.flatMap((providerId) => library.findProvider({ providerId })?.models ?? []),
  );
  const ownPrices = entries.flatMap((entry) => parseOwnPrice(entry) ?? []);
  return (usage) => {
    if (usage.model === null) return undefined;
    const own = findOwnPrice(ownPrices, usage.model);
    const model = own?.like ?? usage.model;
    const isListed = own === undefined || own.like !== undefined;
    const exact = isListed ? list.findPrices(model, usage.time) : own.prices;
    const pricedLike = exact === undefined ? list.findRelative(model) : undefined;
    const prices = pricedLike === undefined ? exact : list.findPrices(pricedLike, usage.time);
    if (prices === undefined) return undefined;

    // An own price for a name with a tier is the price of that tier.
    const tierInName = isListed ? findTierInName(model) : undefined;
    const tier = usage.tier ?? tierInName;
    const factor = tier === undefined ? 1 : list.findFactor(pricedLike ?? model, tier);
    const usd = factor * computeCost(usage, prices);
    return pricedLike === undefined ? { usd } : { usd, pricedLike };
  };
}

/** The list prices. The library is slow, so its results are remembered. */
class PriceList {
  readonly #calcPrice: typeof calcPrice;
  readonly #prices = new BoundedMap<PriceCalculation | null>(MAX_REMEMBERED);
  readonly #factors = new BoundedMap<number>(MAX_REMEMBERED);
  readonly #relatives = new BoundedMap<string | undefined>(MAX_REMEMBERED);
  readonly #names: readonly string[];

  constructor(calculate: typeof calcPrice, models: readonly ModelInfo[]) {
    this.#calcPrice = calculate;
    this.#names = models.map(({ id }) => id);
  }

  /** Returns the listed model that stands in for one without a price. */
  findRelative(model: string): string | undefined {
    if (model.length > MAX_NAME_CHARS) return undefined;
    if (!this.#relatives.has(model)) this.#relatives.set(model, findRelative(model, this.#names));
    return this.#relatives.get(model);
  }

  /** Returns the standard prices of a model at a time. */
  findPrices(model: string, time: number): ModelPrice | undefined {
    const found = this.#findInPeriod(model, time, DAY_MS);
    if (found === null || !dependsOnTimeOfDay(found.model)) return found?.model_price;
    return this.#findInPeriod(model, time, HALF_HOUR_MS)?.model_price;
  }

  /** Returns the price of a tier in multiples of the standard price. 1 for an unknown tier. */
  findFactor(model: string, tier: string): number {
    const key = `${tier} ${model}`;
    const factor = this.#factors.get(key) ?? this.#computeFactor(model, tier);
    this.#factors.set(key, factor);
    return factor;
  }

  #computeFactor(model: string, tier: string): number {
    const standard = this.#lookUp(model, TIERS_SINCE);
    if (tier === 'fast' && EARLY_FAST.models.test(standard?.model.id ?? model)) {
      return EARLY_FAST.factor;
    }
    const factor =
      (this.#lookUp(model, TIERS_SINCE, tier)?.total_price ?? 0) / (standard?.total_price ?? 0);
    return factor > 0 && factor !== 1 ? factor : (TIER_FACTORS.get(tier) ?? 1);
  }

  /** Returns the prices at the start of the period that contains `time`. */
  #findInPeriod(model: string, time: number, periodMs: number): PriceCalculation | null {
    const period = Math.floor(time / periodMs);
    const key = `${periodMs} ${period} ${model}`;
    let found = this.#prices.get(key);
    if (found === undefined) {
      found = this.#lookUp(model, period * periodMs);
      this.#prices.set(key, found);
    }
    return found;
  }

  /** Returns the prices of a model, and the cost of a short request. */
  #lookUp(name: string, time: number, tier = 'default'): PriceCalculation | null {
    if (name.length > MAX_NAME_CHARS) return null;
    const request = { timestamp: new Date(time), priceContext: { service_tier: tier } };
    for (const { model, ...provider } of findSpellings(name)) {
      const found = this.#calcPrice({ input_tokens: 1000 }, model, { ...request, ...provider });
      if (found !== null) return found;
    }
    return null;
  }
}

function dependsOnTimeOfDay({ prices }: ModelInfo): boolean {
  // The library really writes `time_of_date` for the time of day.
  return (
    Array.isArray(prices) && prices.some(({ constraint }) => constraint?.type === 'time_of_date')
  );
}

function computeCost(usage: TokenUsage, prices: ModelPrice): number {
  const {
    inputTokens,
    outputTokens,
    requests,
    cacheReadTokens = 0,
    cacheWriteTokens = 0,
    cacheWrite1hTokens = 0,
  } = usage;
  const requestTokens = requests ? inputTokens / requests : 0;
  /**
   * Returns the cost of tokens at the first of `kinds` that has a price. `mtok` means a million
   * tokens.
   */
  const cost = (tokens: number, ...kinds: readonly string[]): number => {
    const price = kinds.map((kind) => prices[kind]).find((each) => each !== undefined) ?? 0;
    // With tiers, the average input of a request chooses one price for all tokens of this kind.
    const perMillion =
      typeof price === 'number'
        ? price
        : (price.tiers.findLast(({ start }) => requestTokens > start)?.price ?? price.base);
    // The count is negative if an agent reports more cached tokens than input.
    return (Math.max(0, tokens) * perMillion) / 1e6;
  };
  return (
    cost(inputTokens - cacheReadTokens - cacheWriteTokens, 'input_mtok') +
    cost(cacheReadTokens, 'cache_read_mtok', 'input_mtok') +
    cost(cacheWriteTokens - cacheWrite1hTokens, 'cache_write_mtok', 'input_mtok') +
    cost(cacheWrite1hTokens, 'cache_write_1h_mtok', 'cache_write_mtok', 'input_mtok') +
    cost(outputTokens, 'output_mtok')
  );
}
