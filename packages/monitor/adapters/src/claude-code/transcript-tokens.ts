// Counts a Claude Code transcript's tokens: each response once, plus any surplus in its totals.
import type { JsonObject } from '@aepkit/envelope';
import { BoundedMap, isObject } from '@aepkit/utils';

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
} from '../kit/index.js';
import { withCachedInput } from '../shared.js';
import { AGENT } from './adapter.js';

const MAX_OPEN_RESPONSES = 1000;
/** A generated message id is longer than this. */
const MAX_FIXED_ID_CHARS = 16;
/** Types of `usage.iterations` that are billed on top of `usage` itself. */
const EXTRA_ITERATIONS: readonly unknown[] = ['advisor_message', 'compaction'];

interface OpenResponse {
  readonly billed: readonly ResponseTokens[];
  readonly output: number;
  readonly step: TranscriptStep;
}

/** Tracks one session within one file. */
export class TokenCounter {
  readonly #step: (parts: StepParts) => TranscriptStep;
  /**
   * Responses that may continue on the next line. Every line repeats the usage, and the highest
   * output count is the final one.
   */
  readonly #responses = new BoundedMap<OpenResponse>(MAX_OPEN_RESPONSES);
  #lastCountedId: string | undefined;
  /** Usage since the latest totals. */
  #sums = new TokenSums();
  /** The latest totals. `start` changes whenever the agent resets them to zero. */
  #totals:
    | { readonly start: unknown; readonly models: readonly ResponseTokens[]; readonly time: number }
    | undefined;
  #isFork = false;

  /** @param step creates a step in the session's current turn */
  constructor(step: (parts: StepParts) => TranscriptStep) {
    this.#step = step;
  }

  /** A fork's first totals include the original session's usage, so they're skipped. */
  markAsFork(): void {
    this.#isFork = true;
  }

  /** Reads one line of a response. `copyOf` becomes {@link TranscriptStep.copyOf}. */
  read(message: JsonObject, time: number, copyOf?: string): readonly TranscriptStep[] {
    const id = firstString(message, 'id');
    const billed = readBilledUsage(message);
    if (id === undefined || id === this.#lastCountedId || billed.length === 0) return [];
    const output = ownCount(message.usage, 'output_tokens');
    if (output >= (this.#responses.get(id)?.output ?? 0)) {
      const step = this.#step({ id: `answer ${id}`, time, event: usageEvent(AGENT, ...billed) });
      this.#responses.set(id, { billed, output, step: copyOf ? { ...step, copyOf } : step });
    }
    // The stop reason arrives with the final count.
    return typeof message.stop_reason === 'string' ? this.#count(id) : [];
  }

  /** Counts responses that were cut off without a `stop_reason`, `except` one that may continue. */
  flush(except?: unknown): readonly TranscriptStep[] {
    return [...this.#responses.keys()]
      .filter((id) => id !== except)
      .flatMap((id) => this.#count(id));
  }

  /**
   * Reads the `cost-state` line that the agent writes on leaving a session. Only these totals
   * include compactions, titles and side questions. They carry over when the session resumes.
   */
  readTotals(line: JsonObject, time: number): readonly TranscriptStep[] {
    const steps = this.flush();
    const previous = this.#totals;
    const responseUsage = this.#sums.models;
    this.#totals = { start: line.startTime, models: readModelUsage(line.modelUsage), time };
    this.#sums = new TokenSums();
    if (previous === undefined && this.#isFork) return steps;

    const baseline =
      previous !== undefined && previous.start === line.startTime ? previous.models : [];
    const { models } = new TokenSums()
      .add(this.#totals.models)
      .subtract(baseline)
      .subtract(responseUsage);
    if (models.length === 0) return steps;
    const step = this.#step({ id: `totals ${firstString(line, 'sessionId')} ${time}`, time });
    return [...steps, { ...step, events: [], surplus: { models, since: previous?.time ?? 0 } }];
  }

  #count(id: string): readonly TranscriptStep[] {
    const response = this.#responses.get(id);
    if (response === undefined) return [];
    this.#responses.delete(id);
    this.#lastCountedId = id;
    this.#sums.add(response.billed);
    return [response.step];
  }
}

/**
 * Some gateways give every response the same id, and no request id. Within a turn, the size of the
 * input tells them apart.
 */
export function withUniqueId(message: JsonObject, line: JsonObject, run = ''): JsonObject {
  const id = firstString(message, 'id');
  if (line.requestId !== undefined || id === undefined || id.length > MAX_FIXED_ID_CHARS) {
    return message;
  }
  return { ...message, id: `${id} ${run} ${readCounts(message.usage).input}` };
}

/** Returns the usage for each model that a response bills. */
function readBilledUsage(message: JsonObject): readonly ResponseTokens[] {
  const { usage } = message;
  const model = firstString(message, 'model');
  const tier = own(usage, 'speed') === 'fast' ? 'fast' : undefined;
  const extraUsage = objects(own(usage, 'iterations'))
    .filter(({ type }) => EXTRA_ITERATIONS.includes(type))
    .map((item) => {
      const iterationModel = firstString(item, 'model');
      return {
        ...readCounts(item),
        ...(iterationModel === undefined ? { model, tier } : { model: iterationModel }),
      };
    });
  return [{ ...readCounts(usage), model, tier }, ...extraUsage].filter(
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
      // Responses omit the context size suffix, such as `[1m]`.
      model: name.replace(/\[\w{1,5}\]$/, ''),
      input: ownCount(usage, 'inputTokens'),
      output: ownCount(usage, 'outputTokens'),
      cacheRead: ownCount(usage, 'cacheReadInputTokens'),
      cacheWrite: ownCount(usage, 'cacheCreationInputTokens'),
      cacheWrite1h: ownCount(usage, 'cacheCreationEphemeral1hInputTokens'),
    }),
  );
}
