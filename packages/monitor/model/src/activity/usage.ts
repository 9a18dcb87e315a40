import type { JsonValue } from '@aepkit/envelope';

import { memberAt, numberAt, type Step, stringAt } from './activity.js';
import { findBranchAt } from './project.js';
import { NO_TOKENS, type Tokens, type Usage } from './rows.js';
import { findTurn } from './turns.js';

/** Any further models in an Event are ignored. */
const MAX_MODELS = 100;
/** Beyond this, the oldest run loses its calls' tokens. */
const MAX_PENDING_RUNS = 100;

/** Handles the usage in `run.finished`, and `x.*.run.usage` from a transcript or plugin. */
export function addUsage(step: Step): void {
  const { data } = step;
  // `@aepkit/emitter` reports each response, and repeats the totals for other consumers.
  if (memberAt(data, 'aepkit.itemized') === true) return;
  const cost = numberAt(data, 'cost', 'total');
  const parts = readModelUsages(data);
  // Without a turn, only a pending null remembers that this run has reported.
  const lacksTurn = step.event.run !== undefined && findTurn(step) === undefined;
  for (const [index, part] of parts.entries()) {
    // The first row carries the whole cost. The others get 0, so that nobody estimates theirs.
    const rowCost = index > 0 && cost !== null ? 0 : cost;
    // Most hooks report neither tokens nor cost.
    if (!hasTokens(part) && !rowCost) continue;
    const ofCalls = swapPending(step, lacksTurn ? null : undefined);
    if (ofCalls && !parts.some(hasTokens)) addTokens(part, ofCalls);
    addRow(step, part, rowCost);
  }
}

/** Handles the tokens in `tool.completed`. They wait, as the run's own usage may include them. */
export function addCallUsage(step: Step): void {
  const part = toModelUsage(readTurnTotals(step.data));
  if (!hasTokens(part) || hasTokens(findTurn(step) ?? NO_TOKENS)) return;
  const earlier = swapPending(step, part);
  if (earlier === null) swapPending(step, null);
  else addTokens(part, earlier ?? NO_TOKENS);
}

/** Counts the tokens of a run's calls, if it has ended without reporting its own. */
export function settleUsage(step: Step): void {
  const ofCalls = swapPending(step, undefined);
  if (ofCalls) addRow(step, { ...toModelUsage(null), ...ofCalls }, null);
}

/** Replaces or removes a run's entry in `pendingTokens`, and returns what it had. */
function swapPending(step: Step, tokens: Tokens | null | undefined): Tokens | null | undefined {
  const { activity, event } = step;
  const { pendingTokens = [] } = activity;
  const run = event.run ?? findTurn(step)?.run ?? null;
  const others = pendingTokens.filter((each) => each.run !== run);
  if (tokens !== undefined) others.push({ run, tokens });
  if (others.length === 0) delete activity.pendingTokens;
  else activity.pendingTokens = others.slice(-MAX_PENDING_RUNS);
  return pendingTokens.find((each) => each.run === run)?.tokens;
}

function addRow(step: Step, part: ModelUsage, cost: number | null): void {
  const { activity, data, time } = step;
  const turn = findTurn(step);
  activity.usages += 1;
  // Some agents name their model only here.
  activity.model ??= part.model;
  const row: Usage = {
    ...part,
    number: activity.usages,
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
  if (turn === undefined) return;
  addTokens(turn, part);
  step.changed({ kind: 'turn', row: turn });
}

/** `inputTokens` already includes cached tokens. */
function hasTokens({ inputTokens, outputTokens }: Tokens): boolean {
  return inputTokens + outputTokens > 0;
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
