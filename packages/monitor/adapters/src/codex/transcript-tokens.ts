// Counts the tokens in a Codex transcript, once per response.
import { own, ownCount, ownString, type StepParts, usageEvent } from '@aepkit/adapter-kit';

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
    const before = this.#total;
    const total = parseTokens(own(info, 'total_token_usage'));
    if (total === undefined || (total.input === before?.input && total.output === before.output)) {
      return undefined;
    }
    this.#total = total;
    const tokens = addedTokens(before, total) ?? parseTokens(own(info, 'last_token_usage'));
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
function addedTokens(before: Tokens | undefined, total: Tokens): Tokens | undefined {
  if (before === undefined) return undefined;
  const added = {
    input: total.input - before.input,
    output: total.output - before.output,
    cacheRead: total.cacheRead - before.cacheRead,
    cacheWrite: total.cacheWrite - before.cacheWrite,
  };
  return Object.values(added).every((count) => count >= 0) ? added : undefined;
}
