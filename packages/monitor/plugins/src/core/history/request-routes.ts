import { hash } from 'node:crypto';

import type { Principal } from '@aepkit/access';
import type { CommandOutcome } from '@aepkit/client/control';
import { type AepEvent, type JsonObject, timeMs, type WireEvent } from '@aepkit/envelope';
import type { History, StoredRow } from '@aepkit/history';
import type { Hub } from '@aepkit/hub';
import { computeOutcome, readPermission } from '@aepkit/model/activity';
import { ROUTES, type Routes, type SessionRequest } from '@aepkit/model/api';
import type { AddRoute, HandlerInput } from '@aepkit/model/api/server';
import { BoundedMap, ownString, parseExactJson } from '@aepkit/utils';

import {
  decideRequest,
  type DecisionInput,
  explainUnreachable,
  MAX_PER_MILLISECOND,
} from './decisions.js';
import { findFailureBefore } from './failure-before.js';
import { findSession, viewEvent, viewRequest } from './views.js';

/** Number of idempotency keys to remember. */
const MAX_IDEMPOTENCY_KEYS = 1000;

/** The demo has no hub, and its agents can always be reached. */
export function requestsRoute(api: AddRoute, history: History, hub?: Hub): void {
  api(ROUTES['GET /api/requests'], async (query, caller) => {
    const { rows, next } = await readRequestPage(history, query);
    const now = Date.now();
    // An agent that was killed does not report that its request has expired.
    const visibleRows = rows.filter(
      (row) => query.state !== 'open' || computeOutcome(row, now) === 'open',
    );
    const requests = await Promise.all(
      visibleRows.map((row) => viewSessionRequest(history, row, caller, hub)),
    );
    return { now, next, requests: requests.sort((a, b) => b.askedAt - a.askedAt) };
  });
}

export function decisionRoute(api: AddRoute, history: History, hub: Hub): void {
  const outcomes = new BoundedMap<Promise<CommandOutcome>>(MAX_IDEMPOTENCY_KEYS);
  const contract = ROUTES['POST /api/sessions/{sessionId}/requests/{event}/decision'];
  api(contract, async ({ sessionId, event, body }, principal, c) => {
    const decision = body.decision as JsonObject;
    const { cliCommand } = body;
    const input = {
      history,
      hub,
      principal,
      name: 'aepkit',
      cliCommand,
      sessionId,
      event,
      decision,
    };

    const idempotencyKey = c.req.header('idempotency-key') ?? '';
    const outcome =
      idempotencyKey === '' ? decideRequest(input) : decideOnce(outcomes, idempotencyKey, input);
    return { outcome: await outcome };
  });
}

/** Stored outcomes of the requests in each list. */
const OUTCOMES = {
  open: ['open'],
  sent: ['sent'],
  settled: ['answered', 'unconfirmed', 'dismissed', 'auto', 'expired'],
};

type RequestQuery = HandlerInput<Routes['GET /api/requests']>;

/** Reads the latest requests first, so that no number of old ones can hide a new one. */
async function readRequestPage(history: History, { state, before, limit }: RequestQuery) {
  const outcomes = OUTCOMES[state];
  const page = await history.rows('requests', {
    outcomes,
    limit,
    order: 'descending',
    until: before,
  });

  const next = page[limit - 1]?.askedAt;
  if (next === undefined) return { rows: page };

  // The next page skips the whole millisecond of `next`, so include all of its requests here, even
  // beyond `limit`.
  const lastMillisecond = await history.rows('requests', {
    outcomes,
    since: next,
    until: next + 1,
    order: 'descending',
    limit: MAX_PER_MILLISECOND,
  });
  return { rows: [...page.filter(({ askedAt }) => askedAt !== next), ...lastMillisecond], next };
}

/**
 * A retry gets the first attempt's result, unless that failed. A different decision is never a
 * retry: "deny" must not inherit the success of "allow".
 */
function decideOnce(
  outcomes: BoundedMap<Promise<CommandOutcome>>,
  idempotencyKey: string,
  input: DecisionInput,
): Promise<CommandOutcome> {
  const { principal, sessionId, event, decision } = input;
  const identity = JSON.stringify([idempotencyKey, principal.name, sessionId, event, decision]);
  const digest = hash('sha256', identity);

  const outcome = outcomes.get(digest) ?? decideRequest(input);
  outcomes.set(digest, outcome);
  outcome.catch(() => outcomes.delete(digest));
  return outcome;
}

async function viewSessionRequest(
  history: History,
  row: StoredRow<'requests'>,
  caller: Principal,
  hub: Hub | undefined,
): Promise<SessionRequest> {
  const session = await findSession(history, row.sessionId, caller);
  const stored = session && (await history.event(session.source, row.event));
  const event = stored && (parseExactJson(viewEvent(stored, caller).json) as AepEvent);
  const permission = row.kind === 'permission' ? findPermission(event) : undefined;

  return {
    ...viewRequest(row),
    askedAt: Math.min(row.askedAt, await readFirstAskedAt(history, stored)),
    failedBefore: row.outcome === 'open' ? await findFailureBefore(history, row) : null,
    disabledReason: await findDisabledReason(row, session, caller, hub),
    agent: session?.agent,
    session: session?.session,
    name: session?.name,
    folder: session?.folder,
    payload: event?.data ?? null,
    command: permission?.what ?? null,
    reason: permission?.why ?? null,
  };
}

async function findDisabledReason(
  { outcome, respondVia }: StoredRow<'requests'>,
  session: Parameters<typeof explainUnreachable>[1] | undefined,
  { authenticated, scopes }: Principal,
  hub: Hub | undefined,
): Promise<string | undefined> {
  if (outcome !== 'open' || respondVia !== 'control') return undefined;
  if (authenticated && !scopes.has('control')) {
    return 'Your access is read-only. Answering needs a token with the control scope.';
  }
  return hub && session && (await explainUnreachable(hub, session));
}

/** An expired request is reissued in the terminal, so its wait counts from the original one. */
async function readFirstAskedAt(history: History, stored: WireEvent | undefined): Promise<number> {
  const request = stored?.event;
  const replacedId = ownString(request?.data, 'replaces');
  if (request === undefined || replacedId === undefined) return Infinity;
  const first = await history.event(request.source, replacedId);
  return first === undefined ? Infinity : timeMs(first.event.time);
}

function findPermission(event: AepEvent | undefined) {
  // Lower capture levels replace the prompt with a generic sentence, which isn't a command.
  if (event?.capture !== 'redacted' && event?.capture !== 'full') return undefined;
  const prompt = event.data?.prompt;
  return typeof prompt === 'string' ? readPermission(prompt) : undefined;
}
