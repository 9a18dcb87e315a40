import type { Tokens } from '@aepkit/activity';
import type { StoredRow } from '@aepkit/history';

import { anyObject, boolean, list, number, numberOrNull, object, oneOf, optional, orNull, type Schema, string, stringOrNull } from './schema.js';
import type { ApiSession } from './sessions.js';

export const TOKENS: Readonly<Record<keyof Tokens, Schema<number>>> = { inputTokens: number, outputTokens: number, cacheReadTokens: number, cacheWriteTokens: number };

const turn = {
  ...TOKENS, number, run: stringOrNull, startedAt: number, endedAt: numberOrNull, outcome: oneOf('working', 'finished', 'failed', 'cancelled', 'unfinished'),
  prompt: stringOrNull, answer: stringOrNull, error: stringOrNull, startEvent: stringOrNull, endEvent: stringOrNull,
  calls: number, failedCalls: number, toolMs: number, waitedMs: number,
};
export const TURN: Schema<StoredRow<'turns'>> = object({ ...turn, session: number });

export const CALL: Schema<StoredRow<'calls'>> = object({
  session: number, number, turn: numberOrNull, tool: string, text: stringOrNull, helper: stringOrNull, callId: stringOrNull,
  startedAt: number, endedAt: numberOrNull, ms: numberOrNull, outcome: oneOf('running', 'completed', 'failed', 'denied', 'unfinished'), error: stringOrNull,
  exitCode: numberOrNull, linesAdded: numberOrNull, linesRemoved: numberOrNull,
  inputDigest: stringOrNull, resultDigest: stringOrNull, sameInputAs: numberOrNull, timesSeen: number, startEvent: stringOrNull, endEvent: stringOrNull,
});

const request = {
  session: number, number, turn: numberOrNull, event: string, kind: string, tool: stringOrNull, text: stringOrNull, respondVia: oneOf('control', 'terminal'),
  askedAt: number, expiresAt: numberOrNull, settledAt: numberOrNull, outcome: oneOf('open', 'answered', 'dismissed', 'auto', 'expired'),
  answer: stringOrNull, answeredBy: stringOrNull, answeredVia: stringOrNull,
};
export const REQUEST: Schema<StoredRow<'requests'>> = object(request);

/** A request with the whole question, and the session that asks. */
export interface Question extends StoredRow<'requests'> {
  readonly agent?: string | undefined;
  readonly name?: string | undefined;
  readonly folder?: string | null | undefined;
  readonly question: object | null;
}
export const QUESTION: Schema<Question> = object({ ...request, agent: optional(string), name: optional(string), folder: optional(stringOrNull), question: orNull(anyObject) });

export const USAGE: Schema<StoredRow<'usages'>> = object({
  ...TOKENS, session: number, number, turn: numberOrNull, run: stringOrNull, time: number, model: stringOrNull, requests: numberOrNull, cacheWrite1hTokens: number,
  cost: numberOrNull, currency: stringOrNull,
});

export const SESSION: Schema<ApiSession> = object({
  ...TOKENS, key: number, source: string, session: string, agent: string, name: string, folder: stringOrNull, branch: stringOrNull, model: stringOrNull, pinned: boolean, seenAt: number,
  state: oneOf('ended', 'asks-you', 'working', 'failed', 'quiet', 'your-turn'), since: number, inferred: boolean, startedAt: number, lastAt: number,
  turn: orNull(object(turn)), doing: orNull(object({ tool: string, text: stringOrNull, startedAt: number, usualMs: numberOrNull })), asks: orNull(object({ tool: stringOrNull, text: stringOrNull })),
  openRequests: number, turns: number, calls: number, failedCalls: number, toolMs: number, waitedMs: number,
});

export const SESSIONS: Schema<readonly ApiSession[]> = list(SESSION);
