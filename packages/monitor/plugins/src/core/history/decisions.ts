// Delivers the user's decision to the agent that made the request.
import type { Principal } from '@aepkit/access';
import {
  checkAnswer,
  type CommandOutcome,
  createDispatcher,
  type Dispatcher,
  explainOutcome,
} from '@aepkit/client/control';
import { RESPOND } from '@aepkit/client/internal/control';
import { type AepEvent, createId, type JsonObject, sourceUri } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { callbackSink, type Hub, HubError, type PeerConnection } from '@aepkit/hub';
import { MAX_SOURCES } from '@aepkit/hub/internal';
import { computeOutcome, findWaitingRequests } from '@aepkit/model/activity';
import { FIRST_DECISION, type FirstDecision } from '@aepkit/model/api';
import { mayReadContent, visibleTo } from '@aepkit/model/api/server';
import { findAllowProblem } from '@aepkit/model/preview';
import { needsWholeText, shownIn } from '@aepkit/taxonomy/internal';
import { capitalize } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { findEvent, findSummary } from './views.js';

/** Maximum number of requests to read that share a timestamp. */
export const MAX_PER_MILLISECOND = 200;
/**
 * Matches the identity that `aep` uses over a WebSocket, so the agent recognizes an `--id` retry.
 */
const CLI_DISPATCHER = {
  source: sourceUri({ host: 'localhost', agent: 'aep-cli' }),
  agent: 'aep-cli',
};

export interface DecisionInput {
  readonly history: History;
  readonly hub: Hub;
  readonly principal: Principal;
  /** Recorded as the request's `decidedBy`. */
  readonly name: string;
  /** A command id chosen by `aep inbox`. If set, the command is sent as `aep` instead of `name`. */
  readonly cliCommand?: string | undefined;
  readonly sessionId: number;
  /** The request's Event id. */
  readonly event: string;
  readonly decision: JsonObject;
}

/**
 * Answers a request.
 *
 * @throws {@link RouteError} if the decision can't be delivered: `unknown-request`, `settled`,
 * `invalid-answer`, `not-shown`, `ambiguous` or `not-accepted`.
 */
export async function decideRequest(input: DecisionInput): Promise<CommandOutcome> {
  const request = await requireOpenRequest(input);
  const verdict = checkAnswer(request, input.decision);
  if (verdict.type === 'invalid') throw new RouteError(400, 'invalid-answer', verdict.detail);
  // The agent's side checks this too, but at the `metadata` level its rejection can't say why.
  const problem = findAllowProblem(shownIn(request.data), mayReadContent(input.principal));
  if (needsWholeText(request.data, verdict.answer.option) && problem !== undefined) {
    throw new RouteError(409, 'not-shown', problem);
  }
  if (await hasLookalike(input.history, request)) {
    throw new RouteError(
      409,
      'ambiguous',
      "two programs sent this request, so one copy may be forged. Answer in the agent's terminal",
    );
  }

  const outcome = await sendCommand({ ...input, session: request.session ?? '' }, (dispatcher) =>
    dispatcher.respond(request, input.decision),
  );
  if (outcome.type === 'accepted') return outcome;
  throw new RouteError(409, 'not-accepted', explainFailure(outcome), {
    members: { outcome, first: await findFirstDecision(request, input) },
  });
}

/** Says why no answer can reach a session's agent right now, or returns undefined if one can. */
export async function explainUnreachable(
  hub: Pick<Hub, 'checkRoute'>,
  { session, sender }: { readonly session: string; readonly sender: string },
): Promise<string | undefined> {
  const refusal = await hub.checkRoute(session, RESPOND);
  if (refusal === undefined) return undefined;
  if (sender === 'plugin:upstream') {
    return 'This request was copied from an upstream server, so answer it there.';
  }
  return refusal.code === 'no-route'
    ? "The agent isn't connected, so it can't take an answer from here right now. If it's gone for good, you can delete its session."
    : `${capitalize(refusal.detail)}.`;
}

/** Says why an answer or a command wasn't accepted, and what to do about it. */
export function explainFailure(outcome: Exclude<CommandOutcome, { type: 'accepted' }>): string {
  const reason = explainOutcome(outcome);
  if (outcome.type !== 'refused') return `${reason}. Check its terminal`;
  // A hidden request and a command policy have that code too, and no token helps there.
  return outcome.code === 'unauthorized' && reason.includes('token')
    ? `${reason}. To create a token, run: aep access create-token NAME --scope observe control`
    : `${reason}. You can also use the agent's terminal`;
}

/** Rejects with an `unknown-request` or `settled` RouteError unless the request is open. */
async function requireOpenRequest(input: DecisionInput): Promise<AepEvent> {
  const { history, sessionId } = input;
  const request = (await findEvent(history, sessionId, input.event))?.event;
  if (request?.type !== 'attention.requested') {
    throw new RouteError(404, 'unknown-request', 'the session has no such request');
  }

  const summary = await findSummary(history, sessionId);
  const openRequests = summary?.activity && findWaitingRequests(summary.activity, Date.now());
  if (openRequests?.some(({ event }) => event === request.id)) return request;
  throw new RouteError(
    409,
    'settled',
    'this request was already answered in the terminal or elsewhere, or is no longer open',
    { members: { first: await findFirstDecision(request, input) } },
  );
}

/** Returns how a request was settled, or undefined if that hasn't been recorded yet. */
async function findFirstDecision(
  request: AepEvent,
  { history, sessionId, principal }: DecisionInput,
): Promise<FirstDecision | undefined> {
  const rows = await history.rows('requests', {
    sessionId,
    since: Date.parse(request.time),
    limit: MAX_PER_MILLISECOND,
  });
  const row = rows.find(({ event }) => event === request.id);
  if (row === undefined) return undefined;
  const outcome = computeOutcome(row, Date.now());
  if (outcome === 'open') return undefined;

  // This goes into an error response, which the route's schema doesn't filter.
  return visibleTo(principal, FIRST_DECISION, {
    outcome,
    decision: row.answer,
    by: row.answeredBy,
    approver: row.approver,
    via: row.answeredVia,
    at: row.settledAt,
  });
}

/**
 * Returns whether another source has an Event with the request's id. A decision only names the
 * session and id, so an attacker could otherwise get the real request allowed by showing a harmless
 * copy.
 */
async function hasLookalike(
  history: History,
  { id, source, session = '' }: AepEvent,
): Promise<boolean> {
  const sessions = await history.sessions({ session, limit: MAX_SOURCES });
  // Real sessions have only a few sources, so fail closed.
  if (sessions.length === MAX_SOURCES) return true;

  const others = sessions.filter((other) => other.source !== source);
  const hasCopy = await Promise.all(others.map((other) => history.has(other.source, id)));
  return hasCopy.includes(true);
}

/** Sends a command as a connected client would, and waits for the agent's ack. */
export async function sendCommand(
  input: Pick<DecisionInput, 'hub' | 'principal' | 'name' | 'cliCommand'> & {
    readonly session: string;
  },
  create: (dispatcher: Dispatcher) => ReturnType<Dispatcher['command']>,
): Promise<CommandOutcome> {
  const { hub, principal, name, cliCommand, session } = input;
  const dispatcher = createDispatcher(
    cliCommand === undefined
      ? { source: `aep://${name}/console`, agent: name }
      : { ...CLI_DISPATCHER, createId: () => cliCommand },
  );
  const sink = {
    ...callbackSink((event) => dispatcher.observe(event)),
    close: () => dispatcher.close(),
  };
  // The hub only accepts commands from a connection, so fake one that can't receive any.
  const peer: PeerConnection = { id: createId(), principal, role: 'consumer', send: () => false };
  const connection = hub.connect({ sink, principal, peer });

  try {
    const filter = { text: JSON.stringify({ session }) };
    connection.subscribe({ id: 'command', filter });

    const { id, wire, outcome } = create(dispatcher);
    try {
      await hub.ingest([wire], { principal, via: 'connection', connection: peer });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const { code, detail } = error.refusal ?? error;
      dispatcher.refused({ cause: id, code, detail });
    }
    return await outcome;
  } finally {
    connection.close();
    dispatcher.close();
  }
}
