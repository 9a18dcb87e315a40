import type { Tokens } from '@aepkit/activity';
import type { TurnUsage } from '@aepkit/history';
import type { EstimateCost } from '@aepkit/prices';

/** Tokens of several turns, and their cost. */
export interface UsageSums extends Tokens {
  turns: number;
  /** Turns whose tokens nobody reported. */
  turnsWithoutTokens: number;
  calls: number;
  readonly cost: {
    /** US dollars. Null if no price is known. */
    usd: number | null;
    /** Part of `usd` that is an estimate at list prices. Agents stated the rest. */
    estimatedUsd: number;
    /** Tokens that are not in `usd`, because the price of their model is unknown. */
    unpricedTokens: number;
  };
}

/** A row of a table of usage. */
export interface UsageRow<Key> {
  readonly key: Key;
  readonly sums: UsageSums;
  /** The same by model, for usage with tokens. */
  readonly models: ReadonlyMap<string | null, UsageSums>;
  /** One of the usages in this row. */
  readonly example: TurnUsage;
}

interface Cost {
  readonly usd: number;
  readonly isEstimate: boolean;
}

/** Adds up usage by a key, and by model within each key. Usage has to come by session and turn, as from `History.usage`. */
export class UsageTable<Key> {
  readonly #total = new Adder();
  readonly #rows = new Map<Key, { readonly all: Adder; readonly models: Map<string | null, Adder>; readonly example: TurnUsage }>();
  readonly #estimateCost: EstimateCost;
  readonly #hasModels: boolean;

  /** @param hasModels whether rows have {@link UsageRow.models}. This is slow for tens of thousands of rows. */
  constructor(estimateCost: EstimateCost, hasModels: boolean) {
    this.#estimateCost = estimateCost;
    this.#hasModels = hasModels;
  }

  get total(): UsageSums {
    return this.#total.sums;
  }

  add(key: Key, usage: TurnUsage): void {
    let row = this.#rows.get(key);
    if (row === undefined) this.#rows.set(key, (row = { all: new Adder(), models: new Map(), example: usage }));
    const cost = costOf(usage, this.#estimateCost);
    this.#total.add(usage, cost);
    row.all.add(usage, cost);
    if (!this.#hasModels || (tokensOf(usage) === 0 && cost === undefined)) return;
    let model = row.models.get(usage.model);
    if (model === undefined) row.models.set(usage.model, (model = new Adder()));
    model.add(usage, cost);
  }

  /** Returns the rows, the dearest first, then those with the most tokens. */
  rows(): UsageRow<Key>[] {
    const rows = Array.from(this.#rows, ([key, { all, models, example }]) => ({ key, sums: all.sums, models: new Map(Array.from(models, ([model, { sums }]) => [model, sums])), example }));
    return rows.sort((a, b) => byCost(a.sums, b.sums));
  }
}

/** Returns a cost, if it is known. An agent knows best what it cost. Amounts in other currencies cannot be added, but the estimate can. */
export function costOf(usage: TurnUsage, estimateCost: EstimateCost): Cost | undefined {
  if (usage.cost !== null && usage.currency === 'USD') return { usd: usage.cost, isEstimate: false };
  const usd = tokensOf(usage) === 0 ? undefined : estimateCost(usage);
  return usd === undefined ? undefined : { usd, isEstimate: true };
}

/** Sorts the dearest first, then those with the most tokens. */
export function byCost(a: UsageSums, b: UsageSums): number {
  return (b.cost.usd ?? 0) - (a.cost.usd ?? 0) || tokensOf(b) - tokensOf(a) || b.turns - a.turns;
}

/** Returns the sums of no usage. */
export function noUsage(): UsageSums {
  return {
    ...{ inputTokens: 0, outputTokens: 0, cacheReadTokens: 0, cacheWriteTokens: 0 },
    ...{ turns: 0, turnsWithoutTokens: 0, calls: 0 },
    cost: { usd: null, estimatedUsd: 0, unpricedTokens: 0 },
  };
}

class Adder {
  readonly sums = noUsage();
  #session = 0;
  #turn: number | null = null;

  add(usage: TurnUsage, cost: Cost | undefined): void {
    const { sums } = this;
    const tokens = tokensOf(usage);
    if (usage.turn !== null && (usage.turn !== this.#turn || usage.session !== this.#session)) {
      sums.turns += 1;
      sums.calls += usage.calls;
      if (tokens === 0 && cost === undefined) sums.turnsWithoutTokens += 1;
    }
    this.#session = usage.session;
    this.#turn = usage.turn;
    sums.inputTokens += usage.inputTokens;
    sums.outputTokens += usage.outputTokens;
    sums.cacheReadTokens += usage.cacheReadTokens;
    sums.cacheWriteTokens += usage.cacheWriteTokens;
    if (cost === undefined) sums.cost.unpricedTokens += tokens;
    else sums.cost.usd = (sums.cost.usd ?? 0) + cost.usd;
    if (cost?.isEstimate === true) sums.cost.estimatedUsd += cost.usd;
  }
}

function tokensOf({ inputTokens, outputTokens }: Readonly<Tokens>): number {
  return inputTokens + outputTokens;
}
