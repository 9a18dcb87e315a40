import { BoundedMap } from '@aepkit/utils';
import type { calcPrice, ModelInfo, ModelPrice, PriceCalculation } from '@pydantic/genai-prices';

import { getOrCreate } from './aggregate.js';
import { DAY_MS } from './days.js';
import { findRelative, findTierInName, listSpellings, VENDORS } from './model-names.js';
import { findCustomPrice, parseCustomPrice } from './own-prices.js';

/** Token usage for one model. Compatible with `Usage` from `@aepkit/model/activity`. */
interface TokenUsage {
  /** The name that the agent reports, such as `claude-sonnet-4-5-20250929`, or null if unknown. */
  readonly model: string | null;
  /** A non-standard speed or service tier, such as `fast`, `priority` or `flex`. */
  readonly tier?: string | null;
  /** When the tokens were used, in Unix milliseconds, since prices change. */
  readonly time: number;
  /** Some models charge more for long requests. Without a count, all are assumed to be short. */
  readonly requests?: number | null;
  /** All input tokens, including cache reads and writes. */
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly cacheReadTokens?: number;
  readonly cacheWriteTokens?: number;
  /** The part of `cacheWriteTokens` that's cached for an hour. */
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

/**
 * Some models cost less at certain times of day. These times start and end on the hour or half
 * hour.
 */
const HALF_HOUR_MS = 1_800_000;
/** Maximum number of cached prices. Each is for one model in one period. */
const MAX_CACHED = 10_000;
/** Longer names aren't looked up. Even a cloud resource name is only about 130 characters. */
const MAX_NAME_CHARS = 300;
/** The library has tier prices from this date on. Earlier requests get the same surcharge. */
const TIERS_SINCE = Date.UTC(2026, 9, 15);
/** Fallback price multipliers, for tiers that the library has no price for. */
const TIER_FACTORS = new Map([
  ['fast', 2],
  ['priority', 2],
  ['flex', 0.5],
]);
/** The first models with a fast mode had a higher surcharge. */
const EARLY_FAST = { models: /claude-opus-4[.-][67]/, factor: 6 };

/** Models that the library lacks, at the list prices that Claude Code 2.1.358 reports for them. */
const UNLISTED = [
  'claude-opus-5-6 like=claude-opus-5-5',
  'claude-sonnet-5-6 like=claude-sonnet-5-5',
];

/** Loads the monitor's cost estimator. */
export type Prices = () => Promise<EstimateCost>;

/**
 * Creates a lazy loader for the bundled price list. The first call takes about 0.1 seconds, and
 * nothing is fetched from the network.
 *
 * The list comes from `@pydantic/genai-prices`, so new models need a newer version of it. Estimates
 * use the prices of their time, including caching, service tiers and long requests (by average
 * size). They leave out discounts, regional surcharges, taxes, gateway fees and tools that the
 * provider bills.
 *
 * @param entries the `prices` setting
 */
export function createPrices(entries: readonly string[] = []): Prices {
  let estimator: Promise<EstimateCost> | undefined;
  return () => {
    estimator ??= loadPrices(entries);
    return estimator;
  };
}

async function loadPrices(entries: readonly string[]): Promise<EstimateCost> {
  const library = await import('@pydantic/genai-prices');
  const list = new PriceList(
    library.calcPrice,
    VENDORS.flatMap((providerId) => library.findProvider({ providerId })?.models ?? []),
  );
  const customPrices = [...entries, ...UNLISTED].flatMap((entry) => parseCustomPrice(entry) ?? []);
  return (usage) => {
    if (usage.model === null) return undefined;
    const customPrice = findCustomPrice(customPrices, usage.model);
    const model = customPrice?.like ?? usage.model;
    const isListed = customPrice === undefined || customPrice.like !== undefined;
    const exactPrices = isListed ? list.findPrices(model, usage.time) : customPrice.prices;
    const pricedLike = exactPrices === undefined ? list.findRelative(model) : undefined;
    const prices = pricedLike === undefined ? exactPrices : list.findPrices(pricedLike, usage.time);
    if (prices === undefined) return undefined;

    // A custom price for a name like `…-fast` already includes the tier.
    const tierInName = isListed ? findTierInName(model) : undefined;
    const tier = usage.tier ?? tierInName;
    const factor = tier === undefined ? 1 : list.findFactor(pricedLike ?? model, tier);
    const usd = factor * computeCost(usage, prices);
    return pricedLike === undefined ? { usd } : { usd, pricedLike };
  };
}

/** Caches lookups in the price library, which is slow. */
class PriceList {
  readonly #calcPrice: typeof calcPrice;
  readonly #prices = new BoundedMap<PriceCalculation | null>(MAX_CACHED);
  readonly #factors = new BoundedMap<number>(MAX_CACHED);
  readonly #relatives = new BoundedMap<string | null>(MAX_CACHED);
  readonly #names: readonly string[];

  constructor(calculate: typeof calcPrice, models: readonly ModelInfo[]) {
    this.#calcPrice = calculate;
    this.#names = models.map(({ id }) => id);
  }

  /** Returns the listed model that stands in for one without a price. */
  findRelative(model: string): string | undefined {
    if (model.length > MAX_NAME_CHARS) return undefined;
    const find = () => findRelative(model, this.#names) ?? null;
    return getOrCreate(this.#relatives, model, find) ?? undefined;
  }

  findPrices(model: string, time: number): ModelPrice | undefined {
    const price = this.#findInPeriod(model, time, DAY_MS);
    if (price === null || !dependsOnTimeOfDay(price.model)) return price?.model_price;
    return this.#findInPeriod(model, time, HALF_HOUR_MS)?.model_price;
  }

  /** Returns a tier's price multiplier, or 1 for an unknown tier. */
  findFactor(model: string, tier: string): number {
    return getOrCreate(this.#factors, `${tier} ${model}`, () => this.#computeFactor(model, tier));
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
    return getOrCreate(this.#prices, key, () => this.#lookUp(model, period * periodMs));
  }

  /** Returns the prices of a model, and the cost of a short request. */
  #lookUp(name: string, time: number, tier = 'default'): PriceCalculation | null {
    if (name.length > MAX_NAME_CHARS) return null;
    const request = { timestamp: new Date(time), priceContext: { service_tier: tier } };
    for (const { model, ...provider } of listSpellings(name)) {
      const price = this.#calcPrice({ input_tokens: 1000 }, model, { ...request, ...provider });
      if (price !== null) return price;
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
  /** Prices tokens at the first of `kinds` that's listed. `mtok` is a million tokens. */
  const cost = (tokens: number, ...kinds: readonly string[]): number => {
    const price = kinds.map((kind) => prices[kind]).find((each) => each !== undefined) ?? 0;
    // With tiered pricing, the average request size picks one price for all of these tokens.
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
