import { vendorEvent, vendorName } from '@aepkit/model/activity/vendor-events';
import { ownString } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';
import { objects, ownCount } from './read-json.js';

/** The token usage of one model response. */
export interface ResponseTokens {
  readonly model?: string | undefined;
  /** Speed or service tier that changes the price, such as `fast`, `priority` or `flex`. */
  readonly tier?: string | undefined;
  /**
   * How many responses these counts cover, or null if unknown.
   *
   * @defaultValue 1
   */
  readonly requests?: number | null | undefined;
  /** All input, including cache reads and writes. */
  readonly input: number;
  /** All output, including reasoning. */
  readonly output: number;
  /** Input read from the cache. */
  readonly cacheRead?: number | undefined;
  /** Input written to the cache. */
  readonly cacheWrite?: number | undefined;
  /** The part of `cacheWrite` that went to the more expensive one-hour cache. */
  readonly cacheWrite1h?: number | undefined;
  /**
   * The cost in US dollars, according to the agent. 0 counts as unknown, since agents also report
   * it for subscriptions and unpriced models.
   */
  readonly usd?: number | undefined;
}

/**
 * Returns a response's output tokens, including reasoning. Providers differ on whether `output`
 * already includes `reasoning`, so this infers it from `total`. Without a total, it assumes not.
 *
 * @param counts `input` includes cached tokens. Pass 0 for missing counts
 */
export function countOutput(
  counts: Readonly<Record<'input' | 'output' | 'reasoning' | 'total', number>>,
): number {
  const { input, output, reasoning, total } = counts;
  const isIncluded = total > 0 && reasoning <= output && total < input + output + reasoning;
  return isIncluded ? output : output + reasoning;
}

/**
 * Returns the `x.{agent}.run.usage` for one response, which can bill several models. Usage mostly
 * comes from transcripts and plugins, since few hooks report it.
 */
export function usageEvent(agent: string, ...usages: readonly ResponseTokens[]): HookEvent {
  const models = usages.map((tokens) => ({
    model: tokens.model,
    tier: tokens.tier,
    requests: tokens.requests === null ? undefined : (tokens.requests ?? 1),
    input: tokens.input,
    output: tokens.output,
    cache_read: tokens.cacheRead ?? 0,
    cache_write: tokens.cacheWrite ?? 0,
    cache_write_1h: tokens.cacheWrite1h === 0 ? undefined : tokens.cacheWrite1h,
  }));
  const total = usages.reduce((sum, { usd = 0 }) => sum + usd, 0);
  const cost = total > 0 ? { cost: { total, currency: 'USD' } } : {};
  return vendorEvent(agent, 'run.usage', { models, ...cost });
}

/** Reads the models and counts back from a {@link usageEvent}. Empty for other Events. */
export function readUsageEvent({ type, data }: HookEvent): readonly ResponseTokens[] {
  if (vendorName(type) !== 'run.usage') return [];
  return objects(data?.models).map((item) => ({
    model: ownString(item, 'model'),
    input: ownCount(item, 'input'),
    output: ownCount(item, 'output'),
    cacheRead: ownCount(item, 'cache_read'),
    cacheWrite: ownCount(item, 'cache_write'),
    cacheWrite1h: ownCount(item, 'cache_write_1h'),
  }));
}

/** These don't overlap, except that `cacheWrite` includes `cacheWrite1h`. `fresh` is uncached. */
type Counts = Readonly<
  Record<'fresh' | 'output' | 'cacheRead' | 'cacheWrite' | 'cacheWrite1h', number>
>;

/** Any further models are lumped together as one unnamed model. */
const MAX_MODELS = 50;

/** Per-model token totals, for finding usage that an agent's individual responses don't explain. */
export class TokenSums {
  readonly #models = new Map<string | undefined, Counts>();

  /** The non-zero totals. Their request counts are unknown. */
  get models(): readonly ResponseTokens[] {
    return Array.from(
      this.#models,
      ([model, { fresh, output, cacheRead, cacheWrite, cacheWrite1h }]) => ({
        model,
        requests: null,
        input: fresh + cacheRead + cacheWrite,
        output,
        cacheRead,
        cacheWrite,
        cacheWrite1h: Math.min(cacheWrite, cacheWrite1h),
      }),
    ).filter(({ input, output }) => input + output > 0);
  }

  add(list: readonly ResponseTokens[]): this {
    for (const tokens of list) {
      const hasRoom = this.#models.has(tokens.model) || this.#models.size < MAX_MODELS;
      this.#adjust(hasRoom ? tokens.model : undefined, tokens, 1);
    }
    return this;
  }

  /**
   * Subtracts tokens, stopping at zero. A gateway can respond under a different model name than was
   * requested, so unknown models come off the largest total to avoid double counting.
   */
  subtract(list: readonly ResponseTokens[]): this {
    const knownModels = list.filter(({ model }) => this.#models.has(model));
    const unknownModels = list.filter(({ model }) => !this.#models.has(model));
    for (const tokens of knownModels) this.#adjust(tokens.model, tokens, -1);
    for (const tokens of unknownModels.toSorted(byInput)) {
      const [largest] = this.models.toSorted(byInput);
      this.#adjust(largest?.model, tokens, -1);
    }
    return this;
  }

  #adjust(model: string | undefined, tokens: ResponseTokens, sign: 1 | -1): void {
    const { input, output, cacheRead = 0, cacheWrite = 0, cacheWrite1h = 0 } = tokens;
    const before = this.#models.get(model);
    const sum = (kind: keyof Counts, count: number): number =>
      Math.max(0, (before?.[kind] ?? 0) + sign * count);
    this.#models.set(model, {
      fresh: sum('fresh', input - cacheRead - cacheWrite),
      output: sum('output', output),
      cacheRead: sum('cacheRead', cacheRead),
      cacheWrite: sum('cacheWrite', cacheWrite),
      cacheWrite1h: sum('cacheWrite1h', cacheWrite1h),
    });
  }
}

/** Largest first. */
function byInput(a: ResponseTokens, b: ResponseTokens): number {
  return b.input - a.input;
}
