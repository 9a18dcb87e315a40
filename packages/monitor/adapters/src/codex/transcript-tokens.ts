// Counts the tokens in a Codex transcript, each answer once.
import { own, ownCount, ownString, type StepParts, usageEvent } from '@aepkit/adapter-kit';

import { AGENT } from './adapter.js';

/** Service tiers with a price of their own. Codex calls `priority` its fast mode. */
const TIERS = { priority: 'priority', fast: 'priority', flex: 'flex' };

/** The tokens of one thread: a session, or one of its subagents. */
export class TokenCounter {
  /** The model of the next answers. */
  model: string | undefined;
  readonly #thread: string;
  #tier: string | undefined;
  /** Tokens of the thread so far, as Codex last reported them. */
  #total: Tokens | undefined;
  /** Whether each answer has a record. After a crash, the totals differ from the records. */
  #hasRecords = false;

  constructor(thread: string) {
    this.#thread = thread;
  }

  /** Reads the settings of the thread. No line of an answer names its tier. */
  readTier(settings: unknown): void {
    this.#tier = ownString(TIERS, ownString(settings, 'service_tier') ?? '');
  }

  /** Newer versions report the tokens of each answer once. Undefined if the record has none. */
  readRecord(record: unknown, time: number): StepParts | undefined {
    const tokens = parseTokens(own(record, 'usage'));
    if (tokens === undefined) return undefined;
    this.#hasRecords = true;
    this.#total = parseTokens(own(record, 'thread_token_usage')) ?? this.#total;
    return this.#report(tokens, time, ownString(record, 'response_id'));
  }

  /** Older versions repeat the totals, with each answer and at other times. Undefined: no news. */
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
    // Older versions do not name a response. Then the totals after it serve as its id.
    const totals = `${this.#thread} ${this.#total?.input} ${this.#total?.output}`;
    const event = usageEvent(AGENT, { ...tokens, model: this.model, tier: this.#tier });
    return { id: `answer ${responseId ?? totals}`, time, event };
  }
}

/** Tokens as Codex counts them: input includes the cache, output includes reasoning. */
type Tokens = Readonly<Record<'input' | 'output' | 'cacheRead' | 'cacheWrite', number>>;

/** Returns the tokens of a usage object. Undefined if there are none. */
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

/**
 * Returns what was added between two totals. Undefined if there is no earlier total, or if a count
 * has fallen because Codex started again from 0.
 */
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
