import { BoundedMap } from '@aepkit/utils';
import type { ModelInfo, ModelPrice, PriceCalculation } from '@pydantic/genai-prices';

/** Tokens that were used with one model. `Usage` of `@aepkit/activity` is one. */
interface TokenUsage {
  /** Name as the agent reports it, such as `claude-sonnet-4-5-20250929`. Null: unknown. */
  readonly model: string | null;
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

/**
 * Returns the cost in US dollars at list prices. Undefined if the price of the model is unknown.
 */
export type EstimateCost = (usage: TokenUsage) => number | undefined;

const DAY_MS = 86_400_000;
/**
 * Some models cost less at certain times of day. These times start and end on the hour or half
 * hour.
 */
const HALF_HOUR_MS = 1_800_000;
/** Maximum number of cached prices. Each is for one model in one period. */
const MAX_REMEMBERED = 10_000;
/**
 * Price lists in the order of the search. With `{}`, the library chooses the provider by the name
 * of the model. It finds no price for `codex-mini-latest` and `us.anthropic.…` that way, so two
 * providers follow.
 */
const PROVIDERS = [{}, { providerId: 'openai' }, { providerId: 'aws' }];

/**
 * Loads the price list, which takes about 0.1 seconds. The list is part of a package: nothing is
 * fetched from the network.
 */
export async function loadPrices(): Promise<EstimateCost> {
  const { calcPrice } = await import('@pydantic/genai-prices');
  const remembered = new BoundedMap<PriceCalculation | null>(MAX_REMEMBERED);
  /**
   * Returns the prices at the start of the period that contains `time`. The library is slow, so it
   * gets no tokens and `computeCost` does the sums.
   */
  const lookUp = (model: string, time: number, periodMs: number): PriceCalculation | null => {
    const period = Math.floor(time / periodMs);
    const key = `${periodMs} ${period} ${model}`;
    let found = remembered.get(key);
    if (found === undefined) {
      found = null;
      for (const provider of PROVIDERS) {
        found ??= calcPrice({}, model, { timestamp: new Date(period * periodMs), ...provider });
      }
      remembered.set(key, found);
    }
    return found;
  };
  return (usage) => {
    if (usage.model === null) return undefined;
    let found = lookUp(usage.model, usage.time, DAY_MS);
    if (found !== null && dependsOnTimeOfDay(found.model)) {
      found = lookUp(usage.model, usage.time, HALF_HOUR_MS);
    }
    return found === null ? undefined : computeCost(usage, found.model_price);
  };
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
