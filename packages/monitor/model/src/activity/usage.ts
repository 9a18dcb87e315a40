import type { JsonValue } from '@aepkit/envelope';

import { memberAt, numberAt, type Step, stringAt } from './activity.js';
import { findBranchAt } from './project.js';
import type { Tokens, Usage } from './rows.js';
import { findTurn } from './turns.js';

/** Any further models in an Event are ignored. */
const MAX_MODELS = 100;

/** Handles the usage in `run.finished`, and `x.*.run.usage` from a transcript or plugin. */
export function addUsage(step: Step): void {
  const { activity, data, time } = step;
  // `@aepkit/emitter` reports each response, and repeats the totals for other consumers.
  if (memberAt(data, 'aepkit.itemized') === true) return;
  const turn = findTurn(step);
  const parts = readModelUsages(data);
  const cost = numberAt(data, 'cost', 'total');
  for (const [index, part] of parts.entries()) {
    // The first row carries the whole cost. The others get 0, so that nobody estimates theirs.
    const rowCost = index > 0 && cost !== null ? 0 : cost;
    // Most hooks report neither tokens nor cost. `inputTokens` already includes cached tokens.
    if (part.inputTokens + part.outputTokens === 0 && !rowCost) continue;
    activity.usages += 1;
    // Some agents name their model only here.
    activity.model ??= part.model;
    const usage: Usage = {
      ...part,
      number: activity.usages,
      turn: turn?.number ?? null,
      run: step.event.run ?? null,
      time,
      model: part.model ?? activity.model,
      branch: findBranchAt(activity, time),
      cost: rowCost,
      currency: rowCost === null ? null : stringAt(data, 'cost', 'currency'),
    };
    step.changed({ kind: 'usage', row: usage });
    addTokens(activity, part);
    if (turn === undefined) continue;
    addTokens(turn, part);
    step.changed({ kind: 'turn', row: turn });
  }
}

/** Adds the counts in `part` to `total`, in place. */
export function addTokens(total: Tokens, part: Tokens): void {
  total.inputTokens += part.inputTokens;
  total.outputTokens += part.outputTokens;
  total.cacheReadTokens += part.cacheReadTokens;
  total.cacheWriteTokens += part.cacheWriteTokens;
}

type ModelUsage = Pick<Usage, keyof Tokens | 'model' | 'tier' | 'requests' | 'cacheWrite1hTokens'>;

function readModelUsages(data: JsonValue): ModelUsage[] {
  const models = memberAt(data, 'models');
  return Array.isArray(models)
    ? models.slice(0, MAX_MODELS).map(toModelUsage)
    : [toModelUsage(readTurnTotals(data))];
}

/** Converts the model-less totals of `run.finished` to an item of `models`. */
function readTurnTotals(data: JsonValue): JsonValue {
  const count = (name: string): number | null => numberAt(data, `gen_ai.usage.${name}_tokens`);
  return {
    input: count('input'),
    output: count('output'),
    cache_read: count('cache_read.input'),
    cache_write: count('cache_creation.input'),
  };
}

function toModelUsage(data: JsonValue): ModelUsage {
  const count = (name: string): number => numberAt(data, name) ?? 0;
  return {
    model: stringAt(data, 'model'),
    tier: stringAt(data, 'tier'),
    requests: numberAt(data, 'requests'),
    cacheWrite1hTokens: count('cache_write_1h'),
    inputTokens: count('input'),
    outputTokens: count('output'),
    cacheReadTokens: count('cache_read'),
    cacheWriteTokens: count('cache_write'),
  };
}
