import { createHash } from 'node:crypto';

import type { Principal } from '@aepkit/access';
import { readPermission } from '@aepkit/activity';
import {
  anyObject,
  list,
  number,
  object,
  optional,
  QUESTION,
  type TypeOf,
} from '@aepkit/console/schemas';
import { checkAnswer, type CommandOutcome, createSender } from '@aepkit/control';
import { RouteError } from '@aepkit/endpoint';
import { type AepEvent, createId, type JsonObject } from '@aepkit/envelope';
import type { History, StoredRow } from '@aepkit/history';
import { type Hub, HubError, type PeerConnection } from '@aepkit/hub';
import { BoundedMap, isObject } from '@aepkit/utils';

import { callbackSink } from '../hooks/approvals.js';
import type { AddRoute, CollectorContext } from './api.js';
import { choice, inPath, limit, sessionKey, text, whole, withDefault } from './parameters.js';
import { eventFor, SETTLED, viewSessions, visibleTo } from './views.js';

/**
 * Sources of a session that `hasLookalike` checks. A real session has a few. At this limit it
 * reports a lookalike, since an unchecked source could have one.
 */
const MAX_SOURCES = 20;
/** Maximum number of questions that are read for one millisecond. */
const MAX_PER_MILLISECOND = 200;
/** Answers with an `idempotency-key` that are remembered. */
const MAX_REMEMBERED = 1000;
/** Number of calls before a question that `failureBefore` checks. */
const RECENT_CALLS = 20;
const STATES = ['open', 'settled'] as const;

/**
 * Adds the routes for questions of agents to people: those that wait, those that were answered, and
 * answers.
 */
export function requestRoutes(api: AddRoute, history: History, hub: Hub): void {
  const questions = {
    summary: 'questions of agents that wait for you, or those that were settled',
    scope: 'observe',
    parameters: {
      state: withDefault(choice('which questions', STATES), 'open'),
      before: whole('`next` of the answer before'),
      limit: limit(200, 50),
    },
    answer: object({ now: number, requests: list(QUESTION), next: optional(number) }),
  } as const;
  api('GET /api/requests', questions, async ({ state, before, limit }, reader) => {
    const outcomes = state === 'settled' ? SETTLED : ['open'];
    // `before` is the `next` of the previous page. Open questions are listed oldest first, so for
    // them it is a lower limit.
    const latestFirst = { order: 'descending', until: before } as const;
    const oldestFirst = {
      order: 'ascending',
      since: before === undefined ? undefined : before + 1,
    } as const;
    const page = await history.rows('requests', {
      outcomes,
      limit,
      ...(state === 'settled' ? latestFirst : oldestFirst),
    });
    const next = page[limit - 1]?.askedAt;
    // `next` is a time, and the following page skips that millisecond. So this page needs all
    // questions of that millisecond, even above `limit`.
    const last =
      next === undefined
        ? []
        : await history.rows('requests', {
            outcomes,
            since: next,
            until: next + 1,
            limit: MAX_PER_MILLISECOND,
          });
    const rows = [...page.filter(({ askedAt }) => askedAt !== next), ...last];
    return {
      now: Date.now(),
      next,
      requests: await Promise.all(rows.map((row) => withQuestion(history, row, reader))),
    };
  });

  const remembered = new BoundedMap<Promise<CommandOutcome>>(MAX_REMEMBERED);
  const answering = {
    summary:
      'answers a question, such as `{"answer":{"option":"allow"}}`. 409 `settled` if another answer came first',
    scope: 'control',
    parameters: { key: sessionKey, event: inPath(text('`event` of the question')) },
    body: object({ answer: anyObject }),
    answer: object({ outcome: anyObject }),
  } as const;
  api(
    'POST /api/sessions/{key}/requests/{event}/answer',
    answering,
    async ({ key, event, body: { answer } }, principal, c) => {
      if (!isObject(answer)) {
        throw new RouteError(400, 'invalid-answer', 'the body must be {"answer":{…}}');
      }
      const given = { history, hub, principal, name: 'aepkit', key, event, answer };
      const idempotencyKey = c.req.header('idempotency-key') ?? '';
      return {
        outcome: await (idempotencyKey === ''
          ? answerRequest(given)
          : answerOnce(remembered, idempotencyKey, given)),
      };
    },
  );
}

/** An answer to a question, and who gives it. */
export interface GivenAnswer extends Pick<CollectorContext, 'history' | 'hub'> {
  readonly principal: Principal;
  /** Name of the sender. The question has it as `answeredBy` afterwards. */
  readonly name: string;
  /** Key of the session. */
  readonly key: number;
  /** Id of the Event with the question. */
  readonly event: string;
  readonly answer: JsonObject;
}

/**
 * For a retry, returns the result of the first try, unless that has failed. A different answer is
 * never a retry: "deny" must not get the success of "allow".
 */
function answerOnce(
  remembered: BoundedMap<Promise<CommandOutcome>>,
  idempotencyKey: string,
  given: GivenAnswer,
): Promise<CommandOutcome> {
  const { principal, key, event, answer } = given;
  const digest = createHash('sha256')
    .update(JSON.stringify([idempotencyKey, principal.name, key, event, answer]))
    .digest('hex');
  const outcome = remembered.get(digest) ?? answerRequest(given);
  remembered.set(digest, outcome);
  outcome.catch(() => remembered.delete(digest));
  return outcome;
}

/**
 * Returns how a question was settled, and by whom. Undefined if the history does not say so yet.
 */
async function firstAnswer(
  { id, time }: AepEvent,
  { history, key, principal }: GivenAnswer,
): Promise<object | undefined> {
  const rows = await history.rows('requests', {
    session: key,
    since: Date.parse(time),
    limit: MAX_PER_MILLISECOND,
  });
  const row = rows.find(({ event, outcome }) => event === id && outcome !== 'open');
  return (
    row &&
    visibleTo(principal, {
      outcome: row.outcome,
      answer: row.answer,
      by: row.answeredBy,
      via: row.answeredVia,
      at: row.settledAt,
    })
  );
}

/**
 * Answers a question. Rejects with RouteError `unknown-request`, `settled`, `invalid-answer`,
 * `ambiguous` or `not-accepted`.
 */
export async function answerRequest(given: GivenAnswer): Promise<CommandOutcome> {
  const { history, key, event, answer } = given;
  const [summary] = await history.sessions({ key });
  const request = summary && (await history.event(summary.source, event))?.event;
  if (request?.type !== 'attention.requested' || request.session !== summary?.session) {
    throw new RouteError(404, 'unknown-request', 'the session has no such request');
  }
  const open = summary?.activity?.openRequests.some(({ event }) => event === request.id);
  if (open !== true) {
    throw new RouteError(
      409,
      'settled',
      'this question was answered in the terminal or elsewhere, or it has ended',
      {},
      { first: await firstAnswer(request, given) },
    );
  }
  const verdict = checkAnswer(request, answer);
  if (verdict.type === 'invalid') throw new RouteError(400, 'invalid-answer', verdict.detail);
  if (await hasLookalike(history, request)) {
    throw new RouteError(
      409,
      'ambiguous',
      'two programs sent this question, so one copy may be forged. Answer in the terminal of the agent',
    );
  }
  const outcome = await sendAnswer(request, given);
  if (outcome.type === 'accepted') return outcome;
  const first = await firstAnswer(request, given);
  throw new RouteError(
    409,
    'not-accepted',
    'the agent did not accept the answer. The question may have been answered in the terminal or elsewhere',
    {},
    { outcome, first },
  );
}

/**
 * Returns whether another source has an Event with the id of a question. An answer names only
 * session and id. So an attacker could send a harmless copy of a question, and the answer to it
 * would allow the real one.
 */
async function hasLookalike(
  history: History,
  { id, source, session = '' }: AepEvent,
): Promise<boolean> {
  const sessions = await history.sessions({ session, limit: MAX_SOURCES });
  const found = await Promise.all(
    sessions
      .filter((other) => other.source !== source)
      .map((other) => history.has(other.source, id)),
  );
  return sessions.length === MAX_SOURCES || found.includes(true);
}

/** A request with the whole question, and the session that asks. */
async function withQuestion(
  history: History,
  row: StoredRow<'requests'>,
  reader: Principal,
): Promise<TypeOf<typeof QUESTION>> {
  const [session] = await viewSessions(history, [row.session], reader);
  const stored = session && (await history.event(session.source, row.event));
  // `visibleTo` does not hide `question`, `command` and `reason`. So take them only from this
  // Event, which `eventFor` reduces to what the reader may see.
  const event = stored && eventFor(reader, stored).event;
  // At lower capture levels, a general sentence replaces the prompt. That sentence must not be
  // shown as a command.
  const prompt =
    event?.capture === 'redacted' || event?.capture === 'full' ? event.data?.prompt : undefined;
  const permission =
    row.kind === 'permission' && typeof prompt === 'string' ? readPermission(prompt) : undefined;
  const failedBefore = row.outcome === 'open' ? await failureBefore(history, row) : null;
  return {
    ...visibleTo(reader, { ...row, failedBefore }),
    agent: session?.agent,
    name: session?.name,
    folder: session?.folder,
    question: event?.data ?? null,
    command: permission?.what ?? null,
    reason: permission?.why ?? null,
  };
}

/**
 * Returns the last failure shortly before a question, which often explains why the agent asks.
 * Earlier turns do not count.
 */
async function failureBefore(
  history: History,
  { session, turn, askedAt }: StoredRow<'requests'>,
): Promise<TypeOf<typeof QUESTION>['failedBefore']> {
  // Filter here, not in the query. In search of enough failed calls of this turn, the query could
  // read a long session back to its start.
  const calls = await history.rows('calls', {
    session,
    until: askedAt + 1,
    order: 'descending',
    limit: RECENT_CALLS,
  });
  const [last, ...earlier] = calls.filter(
    (call) => call.turn === turn && call.outcome === 'failed',
  );
  if (last === undefined) return null;
  const same = earlier.filter(
    ({ tool, inputDigest }) =>
      inputDigest !== null && inputDigest === last.inputDigest && tool === last.tool,
  );
  return { tool: last.tool, text: last.text, times: same.length + 1 };
}

/**
 * Sends an answer as a client on a connection would: the agent's side decides whether it counts.
 */
async function sendAnswer(
  request: AepEvent,
  { hub, principal, name, answer }: GivenAnswer,
): Promise<CommandOutcome> {
  const sender = createSender({ source: `aep://${name}/console`, agent: name });
  const sink = { ...callbackSink((event) => sender.observe(event)), close: () => sender.close() };
  // The hub accepts commands only from a connection. This one receives no commands, so `send`
  // returns false.
  const peer: PeerConnection = { id: createId(), principal, role: 'consumer', send: () => false };
  const connection = hub.connect({ sink, principal, peer });
  try {
    connection.subscribe({
      id: 'answer',
      filter: { text: JSON.stringify({ session: request.session }) },
    });
    const { id, wire, outcome } = sender.respond(request, answer);
    try {
      await hub.ingest([wire], { principal, via: 'connection', connection: peer });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      sender.refused({ cause: id, code: error.code, detail: error.message });
    }
    return await outcome;
  } finally {
    connection.close();
    sender.close();
  }
}
