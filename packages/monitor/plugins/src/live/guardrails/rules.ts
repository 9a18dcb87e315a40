// The rules that pause an agent. They only need names, numbers and digests, not stored text.
import { OWNER } from '@aepkit/access';
import type { HistoryReader, StoredRow, TurnUsage } from '@aepkit/history';
import type { GuardrailReason, Turn } from '@aepkit/model/activity';

import { type EstimateCost, findCost } from '../../core/index.js';

/** Failures are only counted among a turn's most recent calls. */
const RECENT_CALLS = 500;
/** An Event's clock may be slightly ahead of ours. */
const CLOCK_SKEW_MS = 60_000;

type Call = StoredRow<'calls'>;

export interface OpenTurn {
  readonly sessionId: number;
  readonly turn: Turn;
  /** Returns a digest of a call's command line, ignoring its description. */
  readonly findCommandDigest: (callId: string) => string | undefined;
}

/** A call that keeps failing. */
export interface Loop {
  readonly tool: string;
  /** Failures since its last success. */
  readonly times: number;
  /** How many of them came after `afterCall`. */
  readonly newTimes: number;
  /** The call number of the latest failure. */
  readonly lastCall: number;
}

/** Returns the call with the most new failures since it last succeeded in this turn. */
export async function findLoop(
  history: Pick<HistoryReader, 'rows'>,
  { sessionId, turn, findCommandDigest }: OpenTurn,
  afterCall: number,
): Promise<Loop | undefined> {
  const query = { sessionId, turn: turn.number, order: 'descending', limit: RECENT_CALLS } as const;
  const loops = new Map<string, Loop>();
  for (const call of (await history.rows('calls', query)).toReversed()) {
    const key = callKey(call, findCommandDigest);
    if (key === undefined) continue;
    if (call.outcome === 'completed') loops.delete(key);
    if (call.outcome !== 'failed') continue;
    const { times = 0, newTimes = 0 } = loops.get(key) ?? {};
    const isNew = call.number > afterCall;
    loops.set(key, {
      tool: call.tool,
      times: times + 1,
      newTimes: isNew ? newTimes + 1 : newTimes,
      lastCall: call.number,
    });
  }
  return [...loops.values()].sort((a, b) => b.newTimes - a.newTimes)[0];
}

/** An input that contains a secret has no digest, so fall back to its stored text. */
function callKey(call: Call, findCommandDigest: OpenTurn['findCommandDigest']) {
  const input = findCommandDigest(call.callId ?? '') ?? call.inputDigest ?? call.text;
  return input === null ? undefined : `${call.tool} ${input}`;
}

/** A running total of cost, along with the models that couldn't be priced. */
export class Spending {
  usd = 0;
  /** The share of `usd` that comes from new models, which are priced like a related one. */
  guessedUsd = 0;
  isReported = false;
  readonly unpricedModels = new Set<string | null>();

  add(usage: TurnUsage, estimateCost: EstimateCost): void {
    const cost = findCost(usage, estimateCost);
    if (cost === undefined && usage.inputTokens + usage.outputTokens === 0) return;
    this.isReported = true;
    if (cost === undefined) this.unpricedModels.add(usage.model);
    else this.usd += cost.usd;
    if (cost?.pricedLike !== undefined) this.guessedUsd += cost.usd;
  }
}

export async function sumTurn(
  history: Pick<HistoryReader, 'usage'>,
  { sessionId, turn }: OpenTurn,
  estimateCost: EstimateCost,
): Promise<Spending> {
  const spending = new Spending();
  const until = Date.now() + CLOCK_SKEW_MS;
  for await (const usage of history.usage({ sessionId, since: turn.startedAt, until })) {
    if (usage.turn === turn.number) spending.add(usage, estimateCost);
  }
  return spending;
}

/** Adds up the cost of all the owner's agents. */
export async function sumSince(
  history: Pick<HistoryReader, 'usage'>,
  since: number,
  estimateCost: EstimateCost,
): Promise<Spending> {
  const spending = new Spending();
  const until = Date.now() + CLOCK_SKEW_MS;
  for await (const usage of history.usage({ senders: [OWNER], since, until })) {
    spending.add(usage, estimateCost);
  }
  return spending;
}

/**
 * Returns a reason to pause if the cost has reached the limit, or the higher amount that the user
 * has since allowed. "Continue" raises that amount to the next multiple of the limit.
 */
export function checkCost(
  rule: 'turn-cost' | 'day-cost',
  { usd, guessedUsd }: Spending,
  { limit, allowed }: { readonly limit: number; readonly allowed: number },
): Extract<GuardrailReason, { usd: number }> | undefined {
  if (usd < Math.max(limit, allowed)) return undefined;
  const next = (Math.floor(usd / limit) + 1) * limit;
  return { rule, usd: Math.round(100 * usd) / 100, ...(guessedUsd > 0 && { guessedUsd }), next };
}
