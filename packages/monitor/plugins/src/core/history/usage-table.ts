import type { TurnUsage } from '@aepkit/history';
import { addCost, addTokens, sumCosts, type Tokens } from '@aepkit/model/activity';
import type { Cost as CostSums, UsageSums } from '@aepkit/model/api';

import { getOrCreate } from './aggregate.js';
import type { EstimateCost } from './prices.js';

/** Maximum number of unpriced or guessed models to list. */
const MAX_UNPRICED = 100;

export interface UsageGroup {
  readonly key: string | number | null;
  readonly all: UsageAccumulator;
  /** Sums for each model. Usage with neither tokens nor a cost is left out. */
  readonly models: Map<string | null, UsageAccumulator>;
  /** The group's first usage, which identifies its session or turn. */
  readonly example: TurnUsage;
}

interface Cost {
  readonly usd: number;
  readonly isEstimate: boolean;
  /** The relative whose price stands in for that of a new model. */
  readonly pricedLike?: string;
}

interface TableOptions {
  readonly groupKey: (usage: TurnUsage) => UsageGroup['key'];
  readonly estimateCost: EstimateCost;
  /** Whether rows have {@link UsageGroup.models}. This is slow for tens of thousands of rows. */
  readonly withModels: boolean;
}

/**
 * Adds up usage by group. The most expensive row comes first.
 *
 * @param usages sorted by session and turn, as from `History.usage`
 */
export async function buildUsageTable(
  usages: AsyncIterable<TurnUsage>,
  { groupKey, estimateCost, withModels }: TableOptions,
) {
  const total = new UsageAccumulator();
  const rows = new Map<UsageGroup['key'], UsageGroup>();
  const unpriced = new Map<string | null, number>();
  const guessed = new Map<string | null, string>();
  for await (const usage of usages) {
    const key = groupKey(usage);
    const row = getOrCreate(rows, key, (): UsageGroup => ({
      key,
      all: new UsageAccumulator(),
      models: new Map(),
      example: usage,
    }));

    const cost = findCost(usage, estimateCost);
    total.add(usage, cost);
    row.all.add(usage, cost);
    if (cost === undefined && countTokens(usage) > 0) {
      unpriced.set(usage.model, (unpriced.get(usage.model) ?? 0) + countTokens(usage));
    }
    if (cost?.pricedLike !== undefined) guessed.set(usage.model, cost.pricedLike);

    if (!withModels || (countTokens(usage) === 0 && cost === undefined)) continue;
    const model = getOrCreate(row.models, usage.model, () => new UsageAccumulator());
    model.add(usage, cost);
  }
  return {
    total: total.sums,
    unpriced: Array.from(unpriced, ([model, tokens]) => ({ model, tokens }))
      .sort((a, b) => b.tokens - a.tokens)
      .slice(0, MAX_UNPRICED),
    guessed: Array.from(guessed, ([model, like]) => ({ model, like })).slice(0, MAX_UNPRICED),
    rows: [...rows.values()].sort((a, b) => byCost(a.all.sums, b.all.sums)),
  };
}

/**
 * Returns the cost that the agent reported in US dollars, or else an estimate from the tokens.
 * Other currencies are ignored, since the sums are in dollars.
 */
export function findCost(usage: TurnUsage, estimateCost: EstimateCost): Cost | undefined {
  if (usage.cost !== null && usage.currency === 'USD') {
    return { usd: usage.cost, isEstimate: false };
  }
  const estimate = countTokens(usage) === 0 ? undefined : estimateCost(usage);
  return estimate && { ...estimate, isEstimate: true };
}

/** Sorts the most expensive first, then those with the most tokens. */
export function byCost(a: UsageSums, b: UsageSums): number {
  return (
    (b.cost.usd ?? 0) - (a.cost.usd ?? 0) || countTokens(b) - countTokens(a) || b.turns - a.turns
  );
}

/** Adds up usage, and counts each turn once. Usages must come sorted by session and turn. */
export class UsageAccumulator {
  readonly sums: UsageSums = {
    inputTokens: 0,
    outputTokens: 0,
    cacheReadTokens: 0,
    cacheWriteTokens: 0,
    turns: 0,
    turnsWithoutTokens: 0,
    calls: 0,
    cost: noCost(),
  };
  #sessionId = 0;
  #turn: number | null = null;

  add(usage: TurnUsage, cost: Cost | undefined): void {
    const { sums } = this;
    const tokens = countTokens(usage);
    // A turn can have several usages, for example one per model. Each has the number of calls in
    // the whole turn.
    if (usage.turn !== null && (usage.turn !== this.#turn || usage.sessionId !== this.#sessionId)) {
      sums.turns += 1;
      sums.calls += usage.calls;
      if (tokens === 0 && cost === undefined) sums.turnsWithoutTokens += 1;
    }
    this.#sessionId = usage.sessionId;
    this.#turn = usage.turn;

    addTokens(sums, usage);
    addCost(sums.cost, toCostSums(usage, cost));
  }
}

export function noCost(): CostSums {
  return sumCosts([]);
}

/** Converts the result of {@link findCost} to a form that can be summed. */
export function toCostSums(usage: TurnUsage, cost: Cost | undefined): CostSums {
  if (cost === undefined) return { ...noCost(), unpricedTokens: countTokens(usage) };
  const { usd, isEstimate, pricedLike } = cost;
  const guessedUsd = pricedLike === undefined ? 0 : usd;
  return { usd, estimatedUsd: isEstimate ? usd : 0, guessedUsd, unpricedTokens: 0 };
}

/** `inputTokens` already includes cached tokens. */
export function countTokens({ inputTokens, outputTokens }: Readonly<Tokens>): number {
  return inputTokens + outputTokens;
}
