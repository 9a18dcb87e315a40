interface GuessedCost {
  readonly usd: number | null;
  /** The part that comes from pricing a new model like a related one. */
  readonly guessedUsd?: number;
  /** Tokens that `usd` leaves out, because their price is unknown. */
  readonly unpricedTokens?: number;
}

/**
 * Returns US dollars: `$1.20`, `<$0.01`, `~$1.20` if a price is guessed, or else `$1.20+` if one is
 * missing, or a dash if all are.
 */
export function formatCost(cost: number | GuessedCost | null | undefined): string {
  const parts: GuessedCost = typeof cost === 'number' ? { usd: cost } : (cost ?? { usd: null });
  const { usd, guessedUsd = 0, unpricedTokens = 0 } = parts;
  if (usd === null) return '–';
  // A guess is no lower bound.
  const suffix = unpricedTokens > 0 && guessedUsd === 0 ? '+' : '';
  if (usd > 0 && usd < 0.01 && suffix === '') return '<$0.01';
  const amount = usd.toLocaleString('en', { style: 'currency', currency: 'USD' });
  return `${guessedUsd > 0 ? '~' : ''}${amount}${suffix}`;
}

/** Formats a token count with three significant digits: `5.71M`. */
export function formatTokens(count: number): string {
  return count.toLocaleString('en', { notation: 'compact', maximumSignificantDigits: 3 });
}

/** Like {@link formatTokens}, but with a dash for 0, which means that none were reported. */
export function formatUsedTokens(count: number): string {
  return count === 0 ? '–' : formatTokens(count);
}

/** Returns a cost's change in whole percent, unless there's no baseline or a price is missing. */
export function percentChange(cost: GuessedCost, previous: GuessedCost | null): number | undefined {
  const baseline = previous?.usd ?? 0;
  const isLowerBound = [cost, previous].some((each) => (each?.unpricedTokens ?? 0) > 0);
  if (baseline === 0 || isLowerBound) return undefined;
  return Math.round((100 * ((cost.usd ?? 0) - baseline)) / baseline);
}

/** Explains the `~` of {@link formatCost}. */
export const GUESS_NOTE = '~ marks a new model that is priced like the newest of its family.';
