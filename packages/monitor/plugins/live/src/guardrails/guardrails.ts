import { OWNER } from '@aepkit/access';
import { describeGuardrailReason, GUARDRAIL_SUBJECT, type GuardrailReason } from '@aepkit/activity';
import type { HistoryReader } from '@aepkit/history';
import type { Prices } from '@aepkit/plugin-core';
import { BoundedMap } from '@aepkit/utils';

import type { LiveSessions, SessionName } from '../hooks/index.js';
import type { Pauses } from '../steering/index.js';
import type { BlindSpots } from './blind-spots.js';
import { checkCost, findLoop, type OpenTurn, type Spending, sumSince, sumTurn } from './rules.js';
import type { GuardrailValues } from './settings.js';

/** Time for an answer, in milliseconds: 10 minutes. After it, the turn is stopped. */
const ANSWER_MS = 600_000;
/** Turns for which an answer "Continue" is remembered. */
const MAX_TURNS = 1000;
/** A turn with this many calls and no tokens isn't just late in reporting them. */
const CALLS_WITHOUT_TOKENS = 10;

/** Failures and cost that a person has accepted for a turn. */
interface Allowance {
  /** Failures up to the call with this number are known to them. */
  afterCall: number;
  usd: number;
}

/** A reason to ask, and what "Continue" changes. */
interface Violation {
  readonly reason: GuardrailReason;
  readonly onContinue: () => void;
}

/** What {@link Guardrails} depends on. */
export interface GuardrailsDeps {
  readonly history: Pick<HistoryReader, 'sessions' | 'rows' | 'usage'>;
  readonly live: Pick<LiveSessions, 'find'>;
  readonly pauses: Pauses;
  readonly prices: Prices;
  readonly blindSpots: BlindSpots;
}

/** Checks the rules for a session, and asks if one applies. A restart forgets the answers. */
export class Guardrails {
  /** The settings in force. */
  values: GuardrailValues;
  readonly #deps: GuardrailsDeps;
  readonly #allowances = new BoundedMap<Allowance>(MAX_TURNS);
  /** Cost that a person has accepted for the day that began at `since`. */
  #day = { since: 0, usd: 0 };

  constructor(deps: GuardrailsDeps, values: GuardrailValues) {
    this.#deps = deps;
    this.values = values;
  }

  /** Rejects with errors of the history. */
  async check(name: SessionName): Promise<void> {
    const { history, live, pauses, prices, blindSpots } = this.#deps;
    const session = live.find(name);
    const hasCostLimit = this.values['guardrail-turn-usd'] + this.values['guardrail-day-usd'] > 0;
    if (hasCostLimit && session?.allowsNumbers === false) {
      blindSpots.addAgentWithoutNumbers(name.agent);
    }
    // Without numbers, a question would have no payload, and nobody could answer it.
    if (session?.allowsNumbers !== true || !pauses.canAsk(name)) return;
    const summaries = await history.sessions({ session: name.session, senders: [OWNER] });
    const summary = summaries.find(({ agent }) => agent === name.agent);
    const turn = summary?.activity?.recentTurns.findLast(({ outcome }) => outcome === 'working');
    if (summary === undefined || turn === undefined || turn.run === null) return;

    const { sessionId } = summary;
    const open = { sessionId, turn, findCommandDigest: session.findCommandDigest };
    const key = `${sessionId} ${turn.run}`;
    const allowance = this.#allowances.get(key) ?? { afterCall: 0, usd: 0 };
    this.#allowances.set(key, allowance);
    const spending = hasCostLimit ? await sumTurn(history, open, await prices()) : undefined;
    if (spending?.isReported === false && turn.calls >= CALLS_WITHOUT_TOKENS) {
      blindSpots.addAgentWithoutTokens(name.agent);
    }
    const violation =
      (await this.#checkFailures(open, allowance)) ??
      (spending && this.#checkTurnCost(spending, allowance)) ??
      (await this.#checkDayCost());
    if (violation === undefined) return;

    const { reason, onContinue } = violation;
    // Stored Events keep their original wording. The page and notifications have their own.
    const prompt = `${describeGuardrailReason(reason)} Go on, or stop?`;
    const data = { [GUARDRAIL_SUBJECT]: reason };
    pauses.ask(name, turn.run, {
      subject: GUARDRAIL_SUBJECT,
      prompt,
      data,
      waitMs: ANSWER_MS,
      onContinue,
    });
  }

  async #checkFailures(open: OpenTurn, allowance: Allowance): Promise<Violation | undefined> {
    const limit = this.values['guardrail-failures'];
    if (limit === 0 || open.turn.failedCalls < limit) return undefined;
    const loop = await findLoop(this.#deps.history, open, allowance.afterCall);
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
    const limit = this.values['guardrail-turn-usd'];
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
    const limit = this.values['guardrail-day-usd'];
    if (limit === 0) return undefined;
    const since = new Date().setHours(0, 0, 0, 0);
    if (this.#day.since !== since) this.#day = { since, usd: 0 };
    const day = this.#day;
    const spending = await sumSince(this.#deps.history, since, await this.#deps.prices());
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
    for (const model of unpricedModels) this.#deps.blindSpots.addModel(model);
  }
}
