// The reasons to pause an agent. They need names, numbers and digests, but no stored text.
import { OWNER } from '@aepkit/access';
import type { GuardrailReason, Turn } from '@aepkit/activity';
import type { HistoryReader, StoredRow, TurnUsage } from '@aepkit/history';
import { type EstimateCost, findCost } from '@aepkit/plugin-core';

/** Number of the latest calls of a turn in which failures are counted. */
const RECENT_CALLS = 500;

type Call = StoredRow<'calls'>;

/** An open turn. */
export interface OpenTurn {
  readonly sessionId: number;
  readonly turn: Turn;
  /** Returns the digest of the command of a call, without its description. */
  readonly findCommandDigest: (callId: string) => string | undefined;
}

/** A call that keeps failing. */
export interface Loop {
  readonly tool: string;
  /** Failures since it last passed. */
  readonly times: number;
  /** Those of them that came after the call `afterCall`. */
  readonly newTimes: number;
  /** Number of the latest of these calls. */
  readonly lastCall: number;
}

/** Returns the call of a turn with the most new failures in a row. Others may come between them. */
export async function findLoop(
  history: Pick<HistoryReader, 'rows'>,
  { sessionId, turn, findCommandDigest }: OpenTurn,
  afterCall: number,
): Promise<Loop | undefined> {
  const query = { sessionId, turn: turn.number, order: 'descending', limit: RECENT_CALLS } as const;
  const loops = new Map<string, Loop>();
  for (const call of (await history.rows('calls', query)).toReversed()) {
    const key = identify(call, findCommandDigest);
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

/** An input with a secret has no digest. Its stored text has to do, if there is one. */
function identify(call: Call, findCommandDigest: OpenTurn['findCommandDigest']) {
  const input = findCommandDigest(call.callId ?? '') ?? call.inputDigest ?? call.text;
  return input === null ? undefined : `${call.tool} ${input}`;
}

/** What some usage has cost, and what is missing from that. */
export class Spending {
  usd = 0;
  /** The part of `usd` for new models, which are priced like a relative. */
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

/** Adds up the cost of a turn. */
export async function sumTurn(
  history: Pick<HistoryReader, 'usage'>,
  { sessionId, turn }: OpenTurn,
  estimateCost: EstimateCost,
): Promise<Spending> {
  const spending = new Spending();
  for await (const usage of history.usage({ sessionId, since: turn.startedAt, until: soon() })) {
    if (usage.turn === turn.number) spending.add(usage, estimateCost);
  }
  return spending;
}

/** Adds up the cost of all agents of the owner since a time. */
export async function sumSince(
  history: Pick<HistoryReader, 'usage'>,
  since: number,
  estimateCost: EstimateCost,
): Promise<Spending> {
  const spending = new Spending();
  for await (const usage of history.usage({ senders: [OWNER], since, until: soon() })) {
    spending.add(usage, estimateCost);
  }
  return spending;
}

/** The clock of an Event may be a little ahead. */
function soon(): number {
  return Date.now() + 60_000;
}

/**
 * Returns the reason if a cost has reached its limit, or what a person has allowed since.
 * "Continue" allows up to the next multiple of the limit.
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
