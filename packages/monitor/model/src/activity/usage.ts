import type { JsonValue } from '@aepkit/envelope';

import { memberAt, numberAt, type Step, stringAt } from './activity.js';
import { findBranchAt } from './project.js';
import type { Tokens, Usage } from './rows.js';
import { findTurn } from './turns.js';

/** Any further models in an Event are ignored. */
const MAX_MODELS = 100;
/** How many runs can still replace their calls' tokens with their own. */
const MAX_CALL_USAGES = 20;

/** Handles the usage in `run.finished`, and `x.*.run.usage` from a transcript or plugin. */
export function addUsage(step: Step): void {
  const { data } = step;
  // `@aepkit/emitter` reports each response, and repeats the totals for other consumers.
  if (memberAt(data, 'aepkit.itemized') === true) return;
  const cost = numberAt(data, 'cost', 'total');
  for (const [index, part] of readModelUsages(data).entries()) {
    // The first row carries the whole cost. The others get 0, so that nobody estimates theirs.
    const rowCost = index > 0 && cost !== null ? 0 : cost;
    // Most hooks report neither tokens nor cost.
    if (!hasTokens(part) && !rowCost) continue;
    const ofCalls = takeCallUsage(step);
    if (ofCalls !== undefined && !hasTokens(part)) addTokens(part, ofCalls);
    addRow(step, part, rowCost, ofCalls?.number);
  }
}

/**
 * Handles the tokens in `tool.completed`. A run's own usage may include them, so they're summed in
 * one row, which that usage replaces.
 */
export function addCallUsage(step: Step): void {
  const { activity } = step;
  const part = toModelUsage(readTurnTotals(step.data));
  if (!hasTokens(part)) return;
  const earlier = takeCallUsage(step);
  const turn = findTurn(step);
  if (turn !== undefined && hasTokens(turn)) return;
  if (earlier !== undefined) addTokens(part, earlier);
  const row = addRow(step, part, null, earlier?.number);
  activity.callUsages = [...(activity.callUsages ?? []), row].slice(-MAX_CALL_USAGES);
}

/** Takes the tokens of a run's calls out of the totals, and returns their row. */
function takeCallUsage(step: Step): Usage | undefined {
  const { activity, event } = step;
  const turn = findTurn(step);
  const { callUsages = [] } = activity;
  const row = callUsages.find((each) =>
    each.turn === null ? each.run === (event.run ?? null) : each.turn === turn?.number,
  );
  if (row === undefined) return undefined;
  activity.callUsages = callUsages.filter((each) => each !== row);
  addTokens(activity, row, -1);
  if (turn?.number === row.turn) addTokens(turn, row, -1);
  return row;
}

/** @param replaced the number of a row to overwrite */
function addRow(step: Step, part: ModelUsage, cost: number | null, replaced?: number): Usage {
  const { activity, data, time } = step;
  const turn = findTurn(step);
  // A replaced row counts too, since readers cache costs by this number.
  activity.usages += 1;
  // Some agents name their model only here.
  activity.model ??= part.model;
  const row: Usage = {
    ...part,
    number: replaced ?? activity.usages,
    turn: turn?.number ?? null,
    run: step.event.run ?? null,
    time,
    model: part.model ?? activity.model,
    branch: findBranchAt(activity, time),
    cost,
    currency: cost === null ? null : stringAt(data, 'cost', 'currency'),
  };
  step.changed({ kind: 'usage', row });
  addTokens(activity, part);
  if (turn === undefined) return row;
  addTokens(turn, part);
  step.changed({ kind: 'turn', row: turn });
  return row;
}

/** `inputTokens` already includes cached tokens. */
function hasTokens({ inputTokens, outputTokens }: Tokens): boolean {
  return inputTokens + outputTokens > 0;
}

/** Adds the counts in `part` to `total`, in place. A `sign` of -1 subtracts them. */
export function addTokens(total: Tokens, part: Tokens, sign: 1 | -1 = 1): void {
  total.inputTokens += sign * part.inputTokens;
  total.outputTokens += sign * part.outputTokens;
  total.cacheReadTokens += sign * part.cacheReadTokens;
  total.cacheWriteTokens += sign * part.cacheWriteTokens;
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
