// Sessions: what agents did, and what they do now.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import {
  ANY_OBJECT,
  CONTENT,
  type Data,
  EXPECTED,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  prefiltered,
} from '../schema.js';
import { FILTER, folders, integer, limit, list, PERSON, SESSION_ID, string } from './parameters.js';
import { CALL_RESULT, OUTCOME, TOKENS, TURN, TURN_PROPERTIES, WORK } from './rows.js';

/**
 * The title of a session: the person's, else the agent's, else the first prompt. That's content, so a
 * caller without the right to content gets the beginning of `session` instead.
 */
export const SESSION_NAME = prefiltered(Type.String());

/** Schema of {@link Session}. */
export const SESSION = Type.Object(
  {
    ...TOKENS,
    ...WORK,
    sessionId: NUMBER,
    source: METADATA,
    session: METADATA,
    agent: METADATA,
    sender: METADATA,
    name: SESSION_NAME,
    folder: CONTENT,
    firstFolder: Type.Optional(CONTENT),
    project: CONTENT,
    worktree: CONTENT,
    isProjectRecorded: Type.Boolean(),
    branch: CONTENT,
    model: nullable(METADATA),
    pinned: Type.Boolean(),
    seenAt: NUMBER,
    callsPending: Type.Optional(Type.Boolean()),
    state: Type.Enum(['ended', 'asks-you', 'working', 'failed', 'quiet', 'your-turn']),
    outcome: nullable(OUTCOME),
    since: NUMBER,
    inferred: Type.Boolean(),
    startedAt: NUMBER,
    lastAt: NUMBER,
    clockAheadMs: NUMBER,
    turn: nullable(Type.Object(TURN_PROPERTIES)),
    doing: nullable(
      Type.Object({ tool: METADATA, text: CONTENT, startedAt: NUMBER, usualMs: NUMBER_OR_NULL }),
    ),
    lastCommand: nullable(
      Type.Object({
        number: NUMBER,
        turn: NUMBER_OR_NULL,
        text: CONTENT,
        startedAt: NUMBER,
        ...CALL_RESULT,
      }),
    ),
    phase: Type.Optional(
      Type.Object({
        name: Type.Enum(['cancelling', 'pausing', 'paused']),
        since: NUMBER,
        turn: NUMBER,
      }),
    ),
    asks: nullable(Type.Object({ tool: nullable(METADATA), text: CONTENT })),
    openRequests: NUMBER,
    turns: NUMBER,
    calls: NUMBER,
    failedCalls: NUMBER,
    toolMs: NUMBER,
    waitedMs: NUMBER,
  },
  { title: 'Session' },
);
/**
 * A session.
 * - `sessionId` is its number in this collector. `source` and `session` are those of its Events.
 * - It belongs to its `sender`: `owner`, the name of a token, `anonymous` or `unknown`.
 * - `project` is the top folder of its Git repository, or else its folder. `worktree` is that of
 *   its checkout. Unless `isProjectRecorded`, both are inferred.
 * - Up to `seenAt`, a person has seen what the agent did.
 * - `callsPending`: an import has stored its outline, and is still reading its calls.
 * - Its `state` began at `since`, and is `inferred` if it follows from silence.
 * - `outcome` is how its latest turn ended. `tests` is the last test run, and `stale` after a later
 *   edit. `uncommittedFiles` is null if the agent's commands don't show what it has committed.
 * - `clockAheadMs` is how far its last Event was in the future. That Event counts as of its
 *   arrival.
 * - It has a `phase` while its turn is asked to stop or pause. Only `paused` is confirmed.
 * - `usualMs` is how long the last call with the same input took.
 */
export type Session = Data<typeof SESSION>;

const SNAPSHOT = { now: NUMBER, revision: NUMBER, sessions: Type.Array(SESSION) };

const SESSION_LIST = Type.Object({ ...SNAPSHOT, next: Type.Optional(METADATA) });
/** A page of sessions, with the time of the collector and the number of its latest change. */
export type SessionList = Data<typeof SESSION_LIST>;

/** Schema of {@link Changes}. */
export const CHANGES = Type.Object({ ...SNAPSHOT, deleted: Type.Array(NUMBER) });
/** The sessions that have changed, and the session ids of those that were deleted. */
export type Changes = Data<typeof CHANGES>;

const SESSION_DETAILS = Type.Object({
  now: NUMBER,
  session: SESSION,
  turns: Type.Array(TURN),
});
/** One session with its turns, the latest first. */
export type SessionDetails = Data<typeof SESSION_DETAILS>;

const STORED_EVENT = prefiltered(
  Type.Object({ data: Type.Optional(ANY_OBJECT) }, { additionalProperties: true }),
);
/** An Event. Only its payload is described here: `@aepkit/envelope` has the rest. */
export type StoredEvent = Data<typeof STORED_EVENT>;

const CURSOR = Type.String({
  description: '`next` of the previous response',
  pattern: '^-?\\d{1,16}_\\d{1,16}(_\\d{1,16})?$',
  [EXPECTED]: 'the value of next in an earlier response',
});

/** Routes for sessions and their changes. */
export const SESSION_ROUTES = routeTable(
  defineRoute('GET /api/sessions', {
    summary:
      'sessions with what they do and need, the latest first. ' +
      'While there is a `next`, continue with it as `before`',
    scope: 'observe',
    parameters: {
      person: PERSON,
      prefix: string('beginning of `session`'),
      folder: folders('folder, or one above it; needs a token'),
      since: integer('sessions whose first Event is not before this time'),
      until: integer('sessions whose last Event is before this time'),
      text: string('words in an Event of the session; needs a token'),
      filter: FILTER,
      state: list(
        'states, such as `asks-you`. A page can then have fewer sessions than `limit`',
        Type.String(),
      ),
      before: CURSOR,
      limit: limit({ max: 500, byDefault: 100 }),
    },
    response: SESSION_LIST,
  }),

  defineRoute('GET /api/sessions/{sessionId}', {
    summary: 'one session with its latest turns',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID },
    response: SESSION_DETAILS,
  }),

  defineRoute('GET /api/sessions/{sessionId}/events/{id}', {
    summary:
      'one Event with its whole text: input, output, question. The header `aep-sender` says who sent it',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID, id: string('`id` of the Event') },
    response: STORED_EVENT,
  }),

  defineRoute('GET /api/changes', {
    summary:
      'Server-Sent Events: `sessions` that changed, in their latest state, and ids of `deleted` ones',
    scope: 'observe',
    parameters: {
      person: PERSON,
      after: integer('`revision` to continue from'),
      sessionId: integer('the only session to report'),
    },
    response: CHANGES,
    contentType: 'text/event-stream',
  }),
);
