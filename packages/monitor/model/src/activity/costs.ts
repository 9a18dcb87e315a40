/** A cost in US dollars. The API's `Cost` documents the fields. */
interface Cost {
  usd: number | null;
  estimatedUsd: number;
  guessedUsd: number;
  unpricedTokens: number;
}

/** Adds up costs. `usd` is null only if none of them is known. */
export function sumCosts(costs: Iterable<Readonly<Cost>>): Cost {
  const sum: Cost = { usd: null, estimatedUsd: 0, guessedUsd: 0, unpricedTokens: 0 };
  for (const cost of costs) addCost(sum, cost);
  return sum;
}

/** Adds a cost to `sum` in place. */
export function addCost(sum: Cost, cost: Readonly<Cost>): void {
  if (cost.usd !== null) sum.usd = (sum.usd ?? 0) + cost.usd;
  sum.estimatedUsd += cost.estimatedUsd;
  sum.guessedUsd += cost.guessedUsd;
  sum.unpricedTokens += cost.unpricedTokens;
}
