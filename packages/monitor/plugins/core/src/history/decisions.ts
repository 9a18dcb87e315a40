// Passes the decision of a person to the agent that has asked.
import type { Principal } from '@aepkit/access';
import { computeOutcome, findWaitingRequests } from '@aepkit/activity';
import { FIRST_DECISION, type FirstDecision } from '@aepkit/api';
import { mayReadContent, visibleTo } from '@aepkit/api/server';
import {
  checkAnswer,
  type CommandOutcome,
  createDispatcher,
  type Dispatcher,
} from '@aepkit/client/control';
import { type AepEvent, createId, type JsonObject, sourceUri } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { callbackSink, type Hub, HubError, type PeerConnection } from '@aepkit/hub';
import { findAllowProblem } from '@aepkit/preview';
import { needsWholeText, shownIn } from '@aepkit/taxonomy';
import { RouteError } from '@aepkit/utils/http';

import { findEvent, findSummary } from './views.js';

/** Maximum number of requests that are read for one millisecond. */
export const MAX_PER_MILLISECOND = 200;
/**
 * Sources of a session that `hasLookalike` checks. A real session has a few. At this limit it
 * reports a lookalike, since an unchecked source could have one.
 */
const MAX_SOURCES = 20;

/**
 * How `aep` names itself in the commands that it sends over a WebSocket. With the same source here,
 * the agent recognizes a repeat with `--id`.
 */
const CLI_DISPATCHER = {
  source: sourceUri({ host: 'localhost', agent: 'aep-cli' }),
  agent: 'aep-cli',
};

/** A decision about a request, and who gives it. */
export interface GivenDecision {
  readonly history: History;
  readonly hub: Hub;
  readonly principal: Principal;
  /** Name of the sender. The request has it as `decidedBy` afterwards. */
  readonly name: string;
  /** Id that `aep inbox` has chosen for the command, which then comes from `aep` and not `name`. */
  readonly cliCommand?: string | undefined;
  readonly sessionId: number;
  /** Id of the Event with the request. */
  readonly event: string;
  readonly decision: JsonObject;
}

/**
 * Answers a request. Rejects with RouteError `unknown-request`, `settled`, `invalid-answer`,
 * `not-shown`, `ambiguous` or `not-accepted`.
 */
export async function decideRequest(given: GivenDecision): Promise<CommandOutcome> {
  const request = await findOpenRequest(given);
  const verdict = checkAnswer(request, given.decision);
  if (verdict.type === 'invalid') throw new RouteError(400, 'invalid-answer', verdict.detail);
  // The agent's side checks this, too. But at `metadata`, its rejection cannot say why.
  const problem = findAllowProblem(shownIn(request.data), mayReadContent(given.principal));
  if (needsWholeText(request.data, verdict.answer.option) && problem !== undefined) {
    throw new RouteError(409, 'not-shown', problem);
  }
  if (await hasLookalike(given.history, request)) {
    throw new RouteError(
      409,
      'ambiguous',
      "two programs sent this request, so one copy may be forged. Answer in the agent's terminal",
    );
  }

  const outcome = await sendCommand({ ...given, session: request.session ?? '' }, (dispatcher) =>
    dispatcher.respond(request, given.decision),
  );
  if (outcome.type === 'accepted') return outcome;
  throw new RouteError(
    409,
    'not-accepted',
    explainFailure(outcome),
    {},
    { outcome, first: await findFirstDecision(request, given) },
  );
}

function explainFailure(outcome: Exclude<CommandOutcome, { type: 'accepted' }>): string {
  if (outcome.type === 'timeout') {
    return "the agent hasn't responded, but may still get the answer. Check its terminal";
  }
  if (outcome.type === 'refused' && outcome.code === 'no-route') {
    return "the agent isn't connected right now. Try again in a moment, or answer in its terminal";
  }
  return "the agent didn't accept the answer. The request may have been answered in the terminal or elsewhere";
}

/** Returns the Event with the request. Rejects with RouteError `unknown-request` or `settled`. */
async function findOpenRequest(given: GivenDecision): Promise<AepEvent> {
  const { history, sessionId } = given;
  const request = (await findEvent(history, sessionId, given.event))?.event;
  if (request?.type !== 'attention.requested') {
    throw new RouteError(404, 'unknown-request', 'the session has no such request');
  }

  const summary = await findSummary(history, sessionId);
  const waiting = summary?.activity && findWaitingRequests(summary.activity, Date.now());
  if (waiting?.some(({ event }) => event === request.id)) return request;
  throw new RouteError(
    409,
    'settled',
    'this request was already answered in the terminal or elsewhere, or is no longer open',
    {},
    { first: await findFirstDecision(request, given) },
  );
}

/** Returns how a request was settled. Undefined if the history does not say so yet. */
async function findFirstDecision(
  request: AepEvent,
  { history, sessionId, principal }: GivenDecision,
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

  // This goes into an error response, which the schema of the route does not cover.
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
 * Returns whether another source has an Event with the id of a request. A decision names only
 * session and id. So an attacker could send a harmless copy of a request, and the decision about
 * it would allow the real one.
 */
async function hasLookalike(
  history: History,
  { id, source, session = '' }: AepEvent,
): Promise<boolean> {
  const sessions = await history.sessions({ session, limit: MAX_SOURCES });
  if (sessions.length === MAX_SOURCES) return true;

  const others = sessions.filter((other) => other.source !== source);
  const found = await Promise.all(others.map((other) => history.has(other.source, id)));
  return found.includes(true);
}

/** Sends a command as a client on a connection would. The agent's side says whether it counts. */
export async function sendCommand(
  given: Pick<GivenDecision, 'hub' | 'principal' | 'name' | 'cliCommand'> & {
    readonly session: string;
  },
  create: (dispatcher: Dispatcher) => ReturnType<Dispatcher['command']>,
): Promise<CommandOutcome> {
  const { hub, principal, name, cliCommand, session } = given;
  const dispatcher = createDispatcher(
    cliCommand === undefined
      ? { source: `aep://${name}/console`, agent: name }
      : { ...CLI_DISPATCHER, createId: () => cliCommand },
  );
  const sink = {
    ...callbackSink((event) => dispatcher.observe(event)),
    close: () => dispatcher.close(),
  };
  // The hub accepts commands only from a connection. This one receives no commands, so `send`
  // returns false.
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
      dispatcher.refused({ cause: id, code: error.code, detail: error.message });
    }
    return await outcome;
  } finally {
    connection.close();
    dispatcher.close();
  }
}
