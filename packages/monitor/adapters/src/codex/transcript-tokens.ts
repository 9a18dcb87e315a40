import { own, ownCount, ownString, type StepParts, usageEvent } from '../kit/index.js';
import { AGENT } from './adapter.js';

/** Service tiers with their own pricing. Codex's "fast mode" is `priority`. */
const TIERS = { priority: 'priority', fast: 'priority', flex: 'flex' };

/** Tracks one thread: a session, or one of its subagents. */
export class TokenCounter {
  /** The model for upcoming responses. */
  model: string | undefined;
  readonly #thread: string;
  #tier: string | undefined;
  /** The thread's running total, as Codex last reported it. */
  #total: Tokens | undefined;
  /**
   * Whether each response has its own record. If so, ignore the totals, which drift after a crash.
   */
  #hasRecords = false;

  constructor(thread: string) {
    this.#thread = thread;
  }

  /** The tier is only in the thread's settings, not in responses. */
  readTier(settings: unknown): void {
    this.#tier = ownString(TIERS, ownString(settings, 'service_tier') ?? '');
  }

  /** Reads the per-response record that newer versions write. Undefined if it's empty. */
  readRecord(record: unknown, time: number): StepParts | undefined {
    const tokens = parseTokens(own(record, 'usage'));
    if (tokens === undefined) return undefined;
    this.#hasRecords = true;
    this.#total = parseTokens(own(record, 'thread_token_usage')) ?? this.#total;
    return this.#report(tokens, time, ownString(record, 'response_id'));
  }

  /** Reads the running totals that older versions repeat. Undefined if they haven't changed. */
  readTotals(info: unknown, time: number): StepParts | undefined {
    if (this.#hasRecords) return undefined;
    const previousTotal = this.#total;
    const total = parseTokens(own(info, 'total_token_usage'));
    if (
      total === undefined ||
      (total.input === previousTotal?.input && total.output === previousTotal.output)
    ) {
      return undefined;
    }
    this.#total = total;
    const tokens = tokenDelta(previousTotal, total) ?? parseTokens(own(info, 'last_token_usage'));
    return tokens === undefined ? undefined : this.#report(tokens, time);
  }

  #report(tokens: Tokens, time: number, responseId?: string): StepParts {
    // Older versions have no response ids, so use the running totals instead.
    const totals = `${this.#thread} ${this.#total?.input} ${this.#total?.output}`;
    const event = usageEvent(AGENT, { ...tokens, model: this.model, tier: this.#tier });
    return { id: `answer ${responseId ?? totals}`, time, event };
  }
}

/** Tokens as Codex counts them: input includes the cache, output includes reasoning. */
type Tokens = Readonly<Record<'input' | 'output' | 'cacheRead' | 'cacheWrite', number>>;

/** Returns undefined if the usage is empty. */
function parseTokens(usage: unknown): Tokens | undefined {
  const count = (name: string): number => ownCount(usage, `${name}_tokens`);
  const tokens = {
    input: count('input'),
    output: count('output'),
    cacheRead: count('cached_input'),
    cacheWrite: count('cache_write_input'),
  };
  return tokens.input + tokens.output === 0 ? undefined : tokens;
}

/** Returns the difference between two totals, or undefined for the first total or after a reset. */
function tokenDelta(previousTotal: Tokens | undefined, total: Tokens): Tokens | undefined {
  if (previousTotal === undefined) return undefined;
  const delta = {
    input: total.input - previousTotal.input,
    output: total.output - previousTotal.output,
    cacheRead: total.cacheRead - previousTotal.cacheRead,
    cacheWrite: total.cacheWrite - previousTotal.cacheWrite,
  };
  return Object.values(delta).every((count) => count >= 0) ? delta : undefined;
}
