// Counts the tokens in a transcript of Copilot CLI. Newer versions write a record for each answer.
// Older ones write the output of each answer, and the input only as totals when they exit.
import {
  objects,
  own,
  ownCount,
  ownString,
  type ResponseTokens,
  type SessionCalls,
  TokenSums,
} from '@aepkit/adapter-kit';

/** The tokens of one session. */
export class TokenCounter {
  /** The model that the person has chosen. Answers of some versions do not name theirs. */
  model: string | undefined;
  readonly #calls: SessionCalls;
  #hasRecords = false;
  /** Tokens that were reported since the agent last started. */
  #reported = new TokenSums();
  /** The totals at the previous exit. */
  #totals: readonly ResponseTokens[] = [];

  constructor(calls: SessionCalls, model: string | undefined) {
    this.#calls = calls;
    this.model = model;
  }

  /** Reads the `usage` of `session.usage_record`, which comes before its answer. */
  readRecord(id: string, usage: unknown): void {
    this.#hasRecords = true;
    this.#calls.usage(id, readCounts(ownString(usage, 'model'), usage));
  }

  /** Reads `assistant.message`. If the agent is killed, this is all that is known. */
  readAnswer(id: string, message: unknown): void {
    if (this.#hasRecords) return;
    const model = ownString(message, 'model') ?? this.model;
    const tokens = { model, input: 0, output: ownCount(message, 'outputTokens') };
    this.#reported.add([tokens]);
    this.#calls.usage(id, tokens);
  }

  /** Notes that the agent has started again. */
  resume(): void {
    this.#reported = new TokenSums();
  }

  /** Reads the `modelMetrics` of `session.shutdown`, and reports what the answers have left out. */
  readTotals(id: string, metrics: unknown): void {
    if (this.#hasRecords) return;
    const [byModel = {}] = objects([metrics]);
    const totals = Object.entries(byModel).map(([model, item]) =>
      readCounts(model, own(item, 'usage')),
    );
    const reported = this.#reported.models;
    const earlier = continues(totals, this.#totals, reported) ? this.#totals : [];
    for (const rest of new TokenSums().add(totals).subtract(earlier).subtract(reported).models) {
      this.#calls.usage(`${id} ${rest.model}`, rest);
    }
    if (totals.length > 0) this.#totals = totals;
    this.resume();
  }
}

/**
 * After a resume, some versions continue their totals, and others start from zero. Only totals that
 * continue have room for the earlier ones and for the answers since.
 */
function continues(
  totals: readonly ResponseTokens[],
  earlier: readonly ResponseTokens[],
  since: readonly ResponseTokens[],
): boolean {
  return (['input', 'output'] as const).every((kind) => {
    const sum = (list: readonly ResponseTokens[]): number =>
      list.reduce((total, tokens) => total + tokens[kind], 0);
    return sum(totals) >= sum(earlier) + sum(since);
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
