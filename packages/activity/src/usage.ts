import type { JsonValue } from '@aepkit/envelope';

import { memberAt, numberAt, type Step, stringAt } from './payload.js';
import type { Tokens, Usage } from './rows.js';
import { turnOf } from './turns.js';

/** Models of one report. No turn uses as many. */
const MAX_MODELS = 100;

/** `run.finished` with usage, and `x.*.run.usage`, which brings what the agent reports later. */
export function addUsage(step: Step): void {
  const turn = turnOf(step);
  const { activity, data, time } = step;
  const models = memberAt(data, 'models');
  const parts = Array.isArray(models) ? models.slice(0, MAX_MODELS).map(modelTokens) : [turnTokens(data)];
  const cost = numberAt(data, 'cost', 'total');
  for (const [index, part] of parts.entries()) {
    // The cost is that of the whole report. It must count once, and nobody may add an estimate for the other models.
    const stated = index === 0 ? cost : cost && 0;
    if (part.inputTokens + part.outputTokens === 0 && !stated) continue;
    activity.usages += 1;
    addTokens(activity, part);
    const usage: Usage = {
      ...part,
      number: activity.usages,
      turn: turn?.number ?? null,
      run: step.event.run ?? null,
      time,
      model: part.model ?? activity.model,
      cost: stated,
      currency: stated === null ? null : stringAt(data, 'cost', 'currency'),
    };
    step.changed({ kind: 'usage', row: usage });
    if (turn === undefined) continue;
    addTokens(turn, part);
    step.changed({ kind: 'turn', row: turn });
  }
}

type Part = Pick<Usage, keyof Tokens | 'model' | 'requests' | 'cacheWrite1hTokens'>;

function turnTokens(data: JsonValue): Part {
  const count = (name: string): number => numberAt(data, `gen_ai.usage.${name}`) ?? 0;
  return {
    model: null,
    requests: null,
    cacheWrite1hTokens: 0,
    inputTokens: count('input_tokens'),
    outputTokens: count('output_tokens'),
    cacheReadTokens: count('cache_read.input_tokens'),
    cacheWriteTokens: count('cache_creation.input_tokens'),
  };
}

function modelTokens(data: JsonValue): Part {
  const count = (name: string): number => numberAt(data, name) ?? 0;
  return {
    model: stringAt(data, 'model'),
    requests: numberAt(data, 'requests'),
    cacheWrite1hTokens: count('cache_write_1h'),
    inputTokens: count('input'),
    outputTokens: count('output'),
    cacheReadTokens: count('cache_read'),
    cacheWriteTokens: count('cache_write'),
  };
}

function addTokens(total: Tokens, part: Tokens): void {
  total.inputTokens += part.inputTokens;
  total.outputTokens += part.outputTokens;
  total.cacheReadTokens += part.cacheReadTokens;
  total.cacheWriteTokens += part.cacheWriteTokens;
}
