// Tokens of models, and their Event.
import { vendorEvent, vendorName } from '@aepkit/activity/vendor-events';
import { ownString } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';
import { objects, ownCount } from './read-json.js';

/** Tokens of one response of a model. */
export interface ResponseTokens {
  readonly model?: string | undefined;
  /** Speed or service tier that changes the price, such as `fast`, `priority` or `flex`. */
  readonly tier?: string | undefined;
  /** Number of responses, if these are sums. Null: unknown. Default 1. */
  readonly requests?: number | null | undefined;
  /** All input, including what came from and went to the cache. */
  readonly input: number;
  /** All output, including reasoning. */
  readonly output: number;
  /** Input that came from the cache. */
  readonly cacheRead?: number | undefined;
  /** Input that went to the cache. */
  readonly cacheWrite?: number | undefined;
  /** The part of `cacheWrite` that the cache keeps for an hour. It costs more. */
  readonly cacheWrite1h?: number | undefined;
  /**
   * What the agent says the response cost, in US dollars. 0 counts as unknown, as NaN does:
   * agents also write it for subscriptions and for models that they have no price for.
   */
  readonly usd?: number | undefined;
}

/**
 * Returns all output of a response. Agents and providers differ in whether `output` includes the
 * `reasoning`, and the `total` tells which. Without a total, it doesn't.
 *
 * @param counts `input` includes the cache. A missing count is 0
 */
export function countOutput(
  counts: Readonly<Record<'input' | 'output' | 'reasoning' | 'total', number>>,
): number {
  const { input, output, reasoning, total } = counts;
  const isIncluded = total > 0 && reasoning <= output && total < input + output + reasoning;
  return isIncluded ? output : output + reasoning;
}

/**
 * Returns the Event for the tokens of one response: `x.{agent}.run.usage`. A response can bill
 * several models. The hooks of agents do not report tokens, but transcripts and plugins do.
 */
export function usageEvent(agent: string, ...billed: readonly ResponseTokens[]): HookEvent {
  const models = billed.map((tokens) => ({
    model: tokens.model,
    tier: tokens.tier,
    requests: tokens.requests === null ? undefined : (tokens.requests ?? 1),
    input: tokens.input,
    output: tokens.output,
    cache_read: tokens.cacheRead ?? 0,
    cache_write: tokens.cacheWrite ?? 0,
    cache_write_1h: tokens.cacheWrite1h === 0 ? undefined : tokens.cacheWrite1h,
  }));
  const total = billed.reduce((sum, { usd = 0 }) => sum + usd, 0);
  const cost = total > 0 ? { cost: { total, currency: 'USD' } } : {};
  return vendorEvent(agent, 'run.usage', { models, ...cost });
}

/** Returns the model and the counts of each item in a {@link usageEvent}. None for other Events. */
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

/** Counts of which only `cacheWrite1h` is part of another. `fresh` is input without the cache. */
type Counts = Readonly<
  Record<'fresh' | 'output' | 'cacheRead' | 'cacheWrite' | 'cacheWrite1h', number>
>;

/** Maximum number of models in {@link TokenSums}. Further ones count as one without a name. */
const MAX_MODELS = 50;

/** Sums of tokens by model. It finds what the totals of an agent have beyond its answers. */
export class TokenSums {
  readonly #models = new Map<string | undefined, Counts>();

  /** The sums that are not zero. Their number of requests is unknown. */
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

  /** Adds tokens to the sums of their models. */
  add(list: readonly ResponseTokens[]): this {
    for (const tokens of list) {
      const hasRoom = this.#models.has(tokens.model) || this.#models.size < MAX_MODELS;
      this.#change(hasRoom ? tokens.model : undefined, tokens, 1);
    }
    return this;
  }

  /**
   * Takes tokens off, down to zero. A gateway can answer with another name than the agent has asked
   * for. Such tokens come off the largest sum, so that they do not count twice.
   */
  subtract(list: readonly ResponseTokens[]): this {
    const known = list.filter(({ model }) => this.#models.has(model));
    const renamed = list.filter(({ model }) => !this.#models.has(model));
    for (const tokens of known) this.#change(tokens.model, tokens, -1);
    for (const tokens of renamed.toSorted(byInput)) {
      const [largest] = this.models.toSorted(byInput);
      this.#change(largest?.model, tokens, -1);
    }
    return this;
  }

  #change(model: string | undefined, tokens: ResponseTokens, sign: 1 | -1): void {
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

/** Sorts the most input first. */
function byInput(a: ResponseTokens, b: ResponseTokens): number {
  return b.input - a.input;
}
