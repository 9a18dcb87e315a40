import { countOf } from '@aepkit/emitter/hooks';

/** Tokens as Codex counts them: input includes the cache, output includes reasoning. */
export type Tokens = Readonly<Record<'input' | 'output' | 'cacheRead' | 'cacheWrite', number>>;

/** Returns undefined if there are no tokens. */
export function tokensIn(usage: unknown): Tokens | undefined {
  const count = (name: string): number => countOf(usage, `${name}_tokens`);
  const tokens = { input: count('input'), output: count('output'), cacheRead: count('cached_input'), cacheWrite: count('cache_write_input') };
  return tokens.input + tokens.output === 0 ? undefined : tokens;
}

/** Returns what was added between two totals. Undefined if the second one started anew. */
export function addedTokens(before: Tokens | undefined, total: Tokens): Tokens | undefined {
  if (before === undefined) return undefined;
  const added = { input: total.input - before.input, output: total.output - before.output, cacheRead: total.cacheRead - before.cacheRead, cacheWrite: total.cacheWrite - before.cacheWrite };
  return Object.values(added).every((count) => count >= 0) ? added : undefined;
}
