// Counts the tokens in a Copilot CLI transcript. Newer versions write a record per response. Older
// ones record each response's output, but only report input as a total on exit.
import {
  objects,
  own,
  ownCount,
  ownString,
  type ResponseTokens,
  type SessionCalls,
  TokenSums,
} from '../kit/index.js';

export class TokenCounter {
  /** The user's selected model, as a fallback for versions whose responses omit it. */
  model: string | undefined;
  readonly #calls: SessionCalls;
  #hasRecords = false;
  /** Tokens that were reported since the agent last started. */
  #reportedUsage = new TokenSums();
  /** The totals at the previous exit. */
  #totals: readonly ResponseTokens[] = [];

  constructor(calls: SessionCalls, model: string | undefined) {
    this.#calls = calls;
    this.model = model;
  }

  /** Reads a `session.usage_record`, which precedes its response. */
  readRecord(id: string, usage: unknown): void {
    this.#hasRecords = true;
    this.#calls.usage(id, readCounts(ownString(usage, 'model'), usage));
  }

  /** Reads an `assistant.message`, which is all we get if the agent is killed. */
  readAnswer(id: string, message: unknown): void {
    if (this.#hasRecords) return;
    const model = ownString(message, 'model') ?? this.model;
    const tokens = { model, input: 0, output: ownCount(message, 'outputTokens') };
    this.#reportedUsage.add([tokens]);
    this.#calls.usage(id, tokens);
  }

  /** Call this when the agent restarts. */
  resume(): void {
    this.#reportedUsage = new TokenSums();
  }

  /**
   * Reads `modelMetrics` from `session.shutdown`, and reports whatever responses didn't cover.
   * Versions without `session.usage_record` state their input tokens only here.
   */
  readTotals(id: string, metrics: unknown): void {
    if (this.#hasRecords) return;
    const [byModel = {}] = objects([metrics]);
    const totals = Object.entries(byModel).map(([model, item]) =>
      readCounts(model, own(item, 'usage')),
    );
    const reportedUsage = this.#reportedUsage.models;
    const previousTotals = isCumulative(totals, this.#totals, reportedUsage) ? this.#totals : [];
    for (const remainder of new TokenSums()
      .add(totals)
      .subtract(previousTotals)
      .subtract(reportedUsage).models) {
      this.#calls.usage(`${id} ${remainder.model}`, remainder);
    }
    if (totals.length > 0) this.#totals = totals;
    this.resume();
  }
}

/**
 * After a resume, some versions carry their totals over and others start from zero. Carried totals
 * are at least the earlier totals plus the responses since.
 */
function isCumulative(
  totals: readonly ResponseTokens[],
  previousTotals: readonly ResponseTokens[],
  reportedSince: readonly ResponseTokens[],
): boolean {
  return (['input', 'output'] as const).every((kind) => {
    const sum = (list: readonly ResponseTokens[]): number =>
      list.reduce((total, tokens) => total + tokens[kind], 0);
    return sum(totals) >= sum(previousTotals) + sum(reportedSince);
  });
}

function readCounts(model: string | undefined, usage: unknown): ResponseTokens {
  const count = (kind: string): number => ownCount(usage, `${kind}Tokens`);
  return {
    model,
    input: count('input'),
    output: count('output'),
    cacheRead: count('cacheRead'),
    cacheWrite: count('cacheWrite'),
  };
}
