// Counts the tokens in a Claude Code transcript: each answer once, and what only its totals show.
import {
  firstString,
  objects,
  own,
  ownCount,
  type ResponseTokens,
  type StepParts,
  TokenSums,
  type TranscriptStep,
  usageEvent,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';
import { BoundedMap, isObject } from '@aepkit/utils';

import { withCachedInput } from '../shared.js';
import { AGENT } from './adapter.js';

/** Maximum number of answers without an end that are remembered. */
const MAX_OPEN = 1000;
/** Items of `usage.iterations` that are billed besides the counts of `usage` itself. */
const EXTRA_ITERATIONS: readonly unknown[] = ['advisor_message', 'compaction'];

interface OpenResponse {
  readonly billed: readonly ResponseTokens[];
  readonly output: number;
  readonly step: TranscriptStep;
}

/** The tokens of one session in one file. */
export class TokenCounter {
  readonly #step: (parts: StepParts) => TranscriptStep;
  /**
   * Answers that may continue in the next line. Each line repeats the tokens, and the highest count
   * of output is the final one.
   */
  readonly #responses = new BoundedMap<OpenResponse>(MAX_OPEN);
  /** Id of the last answer whose tokens were reported. */
  #counted: string | undefined;
  /** The answers since the latest totals. */
  #sums = new TokenSums();
  /** The latest totals. `start` names the count: the agent starts a new one from zero. */
  #totals:
    | { readonly start: unknown; readonly models: readonly ResponseTokens[]; readonly time: number }
    | undefined;
  #isFork = false;

  /** @param step creates a step of the session and its present turn */
  constructor(step: (parts: StepParts) => TranscriptStep) {
    this.#step = step;
  }

  /** Notes that the session has lines of another one. Its first totals then include that one. */
  markAsFork(): void {
    this.#isFork = true;
  }

  /** Reads a line of an answer. For `copyOf`, see {@link TranscriptStep.copyOf}. */
  read(message: JsonObject, time: number, copyOf?: string): readonly TranscriptStep[] {
    const id = firstString(message, 'id');
    const billed = readBilled(message);
    if (id === undefined || id === this.#counted || billed.length === 0) return [];
    const output = ownCount(message.usage, 'output_tokens');
    if (output >= (this.#responses.get(id)?.output ?? 0)) {
      const step = this.#step({ id: `answer ${id}`, time, event: usageEvent(AGENT, ...billed) });
      this.#responses.set(id, { billed, output, step: copyOf ? { ...step, copyOf } : step });
    }
    // The reason to stop comes with the final count.
    return typeof message.stop_reason === 'string' ? this.#count(id) : [];
  }

  /**
   * Reports the tokens of the answers that broke off without a `stop_reason`. `except` is the id of
   * an answer that may still continue.
   */
  flush(except?: unknown): readonly TranscriptStep[] {
    return [...this.#responses.keys()]
      .filter((id) => id !== except)
      .flatMap((id) => this.#count(id));
  }

  /**
   * Reads a line `cost-state`, which the agent writes when it leaves a session. Only these totals
   * include compactions, titles and side questions. They continue after a resume.
   */
  readTotals(line: JsonObject, time: number): readonly TranscriptStep[] {
    const steps = this.flush();
    const before = this.#totals;
    const answers = this.#sums.models;
    this.#totals = { start: line.startTime, models: readModelUsage(line.modelUsage), time };
    this.#sums = new TokenSums();
    if (before === undefined && this.#isFork) return steps;

    const earlier = before !== undefined && before.start === line.startTime ? before.models : [];
    const { models } = new TokenSums().add(this.#totals.models).subtract(earlier).subtract(answers);
    if (models.length === 0) return steps;
    const step = this.#step({ id: `totals ${firstString(line, 'sessionId')} ${time}`, time });
    return [...steps, { ...step, events: [], surplus: { models, since: before?.time ?? 0 } }];
  }

  #count(id: string): readonly TranscriptStep[] {
    const response = this.#responses.get(id);
    if (response === undefined) return [];
    this.#responses.delete(id);
    this.#counted = id;
    this.#sums.add(response.billed);
    return [response.step];
  }
}

/** Returns the tokens of each model that an answer bills. */
function readBilled(message: JsonObject): readonly ResponseTokens[] {
  const { usage } = message;
  const model = firstString(message, 'model');
  const tier = own(usage, 'speed') === 'fast' ? 'fast' : undefined;
  const extra = objects(own(usage, 'iterations'))
    .filter(({ type }) => EXTRA_ITERATIONS.includes(type))
    .map((item) => {
      const other = firstString(item, 'model');
      return { ...readCounts(item), ...(other === undefined ? { model, tier } : { model: other }) };
    });
  return [{ ...readCounts(usage), model, tier }, ...extra].filter(
    ({ input, output }) => input + output > 0,
  );
}

function readCounts(usage: unknown): ResponseTokens {
  return withCachedInput({
    input: ownCount(usage, 'input_tokens'),
    output: ownCount(usage, 'output_tokens'),
    cacheRead: ownCount(usage, 'cache_read_input_tokens'),
    cacheWrite: ownCount(usage, 'cache_creation_input_tokens'),
    cacheWrite1h: ownCount(own(usage, 'cache_creation'), 'ephemeral_1h_input_tokens'),
  });
}

function readModelUsage(byModel: unknown): readonly ResponseTokens[] {
  return Object.entries(isObject(byModel) ? byModel : {}).map(([name, usage]) =>
    withCachedInput({
      // Answers name the model without the size of its context, such as `[1m]`.
      model: name.replace(/\[\w{1,5}\]$/, ''),
      input: ownCount(usage, 'inputTokens'),
      output: ownCount(usage, 'outputTokens'),
      cacheRead: ownCount(usage, 'cacheReadInputTokens'),
      cacheWrite: ownCount(usage, 'cacheCreationInputTokens'),
      cacheWrite1h: ownCount(usage, 'cacheCreationEphemeral1hInputTokens'),
    }),
  );
}
