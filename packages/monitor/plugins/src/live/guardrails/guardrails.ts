import type { AepEvent } from '@aepkit/envelope';
import type { HistoryReader } from '@aepkit/history';
import {
  describeGuardrailReason,
  GUARDRAIL_SUBJECT,
  type GuardrailReason,
  plainType,
} from '@aepkit/model/activity';
import type { Logger } from '@aepkit/plugin';
import { coalesced } from '@aepkit/utils';

import type { Prices } from '../../core/index.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import { findOwnSummary } from '../shared/summaries.js';
import type { PauseRequest, Pauses } from '../steering/index.js';
import type { BlindSpots } from './blind-spots.js';
import { checkCost, findLoop, type OpenTurn, type Spending, sumSince, sumTurn } from './rules.js';
import type { GuardrailValues } from './settings.js';

/** If no one answers within this time, the turn is stopped. */
const DECISION_TIMEOUT_MS = 600_000;
/** A turn with this many calls and no tokens isn't just late in reporting them. */
const CALLS_WITHOUT_TOKENS = 10;
/**
 * The Event types that can trip a rule. The vendor types come from transcripts, and a status can
 * mark the end of a pause, during which nothing was checked.
 */
const TRIGGERS = new Set([
  'run.started',
  'run.usage',
  'progress.status',
  'tool.failed',
  'tool.completed',
  'tool.status',
]);

/** The failures and cost that the user has already accepted for a turn. */
interface Allowance {
  readonly run: string;
  /** Only failures after this call number count. */
  afterCall: number;
  usd: number;
}

/** A reason to ask, and what "Continue" changes. */
interface Violation {
  readonly reason: GuardrailReason;
  readonly onContinue: () => void;
}

/** Shared by the guardrails of all sessions. */
export interface GuardrailsContext {
  /** Replaced on reload. */
  values: GuardrailValues;
  /** The cost that the user has accepted for the day that began at `since`. */
  day: { readonly since: number; usd: number };
  readonly history: Pick<HistoryReader, 'sessions' | 'rows' | 'usage'>;
  readonly pauses: Pauses;
  readonly prices: Prices;
  readonly blindSpots: BlindSpots;
  readonly logger: Logger;
}

/** Pauses a session when it trips a rule. Decisions don't survive a restart. */
export class Guardrails implements SessionPart {
  readonly #session: LiveSession;
  readonly #context: GuardrailsContext;
  #allowance: Allowance | undefined;
  #checking: Promise<void> | undefined;
  readonly #checkSoon = coalesced(() =>
    this.#check().catch((err: unknown) => {
      const { agent } = this.#session.name;
      this.#context.logger.warn({ err, agent }, 'cannot check the guardrails');
    }),
  );

  constructor(session: LiveSession, context: GuardrailsContext) {
    this.#session = session;
    this.#context = context;
  }

  onEvent({ type }: AepEvent): void {
    if (!hasLimit(this.#context.values) || this.#session.isClosed) return;
    if (!TRIGGERS.has(plainType(type))) return;
    this.#checking = this.#checkSoon();
  }

  async close(): Promise<void> {
    await this.#checking;
  }

  async #check(): Promise<void> {
    const { values, history, pauses, blindSpots } = this.#context;
    const { name, running } = this.#session;
    if (running === undefined) return;
    if (hasCostLimit(values) && !running.allowsNumbers) {
      blindSpots.addAgentWithoutNumbers(name.agent);
    }
    // At capture level `none`, the request would have no payload and couldn't be answered.
    if (!running.allowsNumbers || !pauses.canAsk(name)) return;
    const summary = await findOwnSummary(history, name);
    const turn = summary?.activity?.recentTurns.findLast(({ outcome }) => outcome === 'working');
    if (summary === undefined || turn === undefined || turn.run === null) return;

    const findCommandDigest = (id: string) => running.findCommandDigest(id);
    const openTurn = { sessionId: summary.sessionId, turn, findCommandDigest };
    const violation = await this.#findViolation(openTurn, turn.run);
    // If another pause has begun in the meantime, the rules are rechecked when it ends.
    if (violation !== undefined) pauses.ask(name, turn.run, toPauseRequest(violation));
  }

  async #findViolation(openTurn: OpenTurn, run: string): Promise<Violation | undefined> {
    const { values, history, prices, blindSpots } = this.#context;
    if (this.#allowance?.run !== run) this.#allowance = { run, afterCall: 0, usd: 0 };
    const allowance = this.#allowance;
    const spending = hasCostLimit(values)
      ? await sumTurn(history, openTurn, await prices())
      : undefined;
    if (spending?.isReported === false && openTurn.turn.calls >= CALLS_WITHOUT_TOKENS) {
      blindSpots.addAgentWithoutTokens(this.#session.name.agent);
    }
    return (
      (await this.#checkFailures(openTurn, allowance)) ??
      (spending && this.#checkTurnCost(spending, allowance)) ??
      (await this.#checkDayCost())
    );
  }

  async #checkFailures(openTurn: OpenTurn, allowance: Allowance): Promise<Violation | undefined> {
    const limit = this.#context.values['guardrail-failures'];
    if (limit === 0 || openTurn.turn.failedCalls < limit) return undefined;
    const loop = await findLoop(this.#context.history, openTurn, allowance.afterCall);
    if (loop === undefined || loop.newTimes < limit) return undefined;
    const { tool, times, lastCall } = loop;
    return {
      reason: { rule: 'failures', tool, times, next: times + limit },
      onContinue() {
        allowance.afterCall = lastCall;
      },
    };
  }

  #checkTurnCost(spending: Spending, allowance: Allowance): Violation | undefined {
    const limit = this.#context.values['guardrail-turn-usd'];
    if (limit === 0) return undefined;
    this.#reportUnpriced(spending);
    const reason = checkCost('turn-cost', spending, { limit, allowed: allowance.usd });
    if (reason === undefined) return undefined;
    return {
      reason,
      onContinue() {
        allowance.usd = reason.next;
      },
    };
  }

  async #checkDayCost(): Promise<Violation | undefined> {
    const limit = this.#context.values['guardrail-day-usd'];
    if (limit === 0) return undefined;
    const since = new Date().setHours(0, 0, 0, 0);
    if (this.#context.day.since !== since) this.#context.day = { since, usd: 0 };
    const day = this.#context.day;
    const spending = await sumSince(this.#context.history, since, await this.#context.prices());
    this.#reportUnpriced(spending);
    const reason = checkCost('day-cost', spending, { limit, allowed: day.usd });
    if (reason === undefined) return undefined;
    return {
      reason,
      // Several agents can ask about the same day.
      onContinue() {
        day.usd = Math.max(day.usd, reason.next);
      },
    };
  }

  #reportUnpriced({ unpricedModels }: Spending): void {
    for (const model of unpricedModels) this.#context.blindSpots.addModel(model);
  }
}

function toPauseRequest({ reason, onContinue }: Violation): PauseRequest {
  return {
    subject: GUARDRAIL_SUBJECT,
    prompt: describeGuardrailReason(reason),
    data: { [GUARDRAIL_SUBJECT]: reason },
    waitMs: DECISION_TIMEOUT_MS,
    onContinue,
    // Otherwise the same failures would hold the very call that the note asks for.
    onNote: reason.rule === 'failures' ? onContinue : undefined,
  };
}

function hasCostLimit(values: GuardrailValues): boolean {
  return values['guardrail-turn-usd'] + values['guardrail-day-usd'] > 0;
}

function hasLimit(values: GuardrailValues): boolean {
  return values['guardrail-failures'] > 0 || hasCostLimit(values);
}
