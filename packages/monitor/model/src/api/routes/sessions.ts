import * as Type from 'typebox';

import { SESSION_SORTS } from '../choices.js';
import { defineRoute, routeTable } from '../contract.js';
import { MAX_PAGE_ROWS } from '../page-size.js';
import {
  ANY_OBJECT,
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  prefiltered,
  withDefault,
} from '../schema.js';
import {
  CURSOR,
  FINDING_ID,
  integer,
  limit,
  list,
  type ParameterValues,
  PERSON,
  SESSION_FILTER,
  SESSION_ID,
  string,
  ZONE,
} from './parameters.js';
import { CALL_RESULT, COST, OUTCOME, TOKENS, TURN, TURN_PROPERTIES, WORK } from './rows.js';

/**
 * A session's title: the user's, the agent's, or else the first prompt. Titles are content, so the
 * handler substitutes a neutral one for callers without content access.
 */
export const SESSION_NAME = prefiltered(Type.String());

const LINKED_SESSION = Type.Optional(Type.Object({ sessionId: NUMBER, agent: METADATA }));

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
    earlierFolders: Type.Optional(Type.Array(CONTENT)),
    project: CONTENT,
    worktree: CONTENT,
    isProjectRecorded: Type.Boolean(),
    branch: CONTENT,
    model: nullable(METADATA),
    pinned: Type.Boolean(),
    seenAt: NUMBER,
    review: Type.Optional(Type.Object({ lastEdit: METADATA, time: NUMBER })),
    state: Type.Enum(['ended', 'asks-you', 'working', 'failed', 'quiet', 'your-turn']),
    outcome: nullable(OUTCOME),
    since: NUMBER,
    inferred: Type.Boolean(),
    startedAt: NUMBER,
    lastAt: NUMBER,
    lastType: METADATA,
    clockAheadMs: NUMBER,
    missingEvents: Type.Optional(NUMBER),
    turn: nullable(Type.Object(TURN_PROPERTIES)),
    hasPlan: Type.Optional(Type.Boolean()),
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
    asks: nullable(Type.Object({ kind: METADATA, tool: nullable(METADATA), text: CONTENT })),
    openRequests: NUMBER,
    turns: NUMBER,
    calls: NUMBER,
    failedCalls: NUMBER,
    toolMs: NUMBER,
    waitedMs: NUMBER,
    projectName: Type.Optional(CONTENT),
    continues: LINKED_SESSION,
    continuedIn: LINKED_SESSION,
    cost: Type.Optional(COST),
  },
  { title: 'Session' },
);
/**
 * A session, as lists and detail views show it.
 *
 * - `sessionId` is its number in this monitor, while `source` and `session` come from its Events.
 *   `lastType` is the type of the last Event to arrive.
 * - `sender` owns it, and is `owner`, a token name, `anonymous` or `unknown`.
 * - `project` is the root of its Git repository (or just its folder), and `worktree` the root of
 *   its checkout. Both are inferred unless `isProjectRecorded` is set.
 * - `seenAt` is how far the user has caught up, and `review` says when they last reviewed its
 *   changes, and up to which edit.
 * - `state` began at `since`, and is `inferred` if it's based on inactivity.
 * - `outcome` is how its latest turn ended. `tests` is the result of the last test run, or `stale`
 *   after a later edit.
 * - `clockAheadMs` is how far in the future its last Event was dated. Such an Event counts as of
 *   its arrival.
 * - `missingEvents` is set if its `seq` numbers show that some Events never arrived.
 * - `hasPlan` is set if its latest turn finished with a plan for the user to approve.
 * - `phase` is set while a stop or pause is requested. Only `paused` is confirmed by the agent.
 * - `usualMs` is how long the last call with the same input took.
 *
 * The list, search, `/api/changes` and the session's own route also add:
 *
 * - `cost` and `projectName`
 * - `continues` and `continuedIn`, its predecessor and latest successor in a handoff
 */
export type Session = Data<typeof SESSION>;

const SNAPSHOT = { now: NUMBER, revision: NUMBER, sessions: Type.Array(SESSION) };

const SESSION_LIST = Type.Object({
  ...SNAPSHOT,
  total: Type.Object({ sessions: NUMBER, projects: NUMBER, cost: Type.Optional(COST) }),
  rebuilding: Type.Optional(NUMBER),
  next: Type.Optional(METADATA),
});
/**
 * A page of sessions, with the monitor's time and revision. `total` covers all pages, and
 * `rebuilding` counts the sessions that are still missing after an upgrade. A filter by period or
 * branch has no total `cost`, since it can cover part of a session. `GET /api/usage` has that.
 */
export type SessionList = Data<typeof SESSION_LIST>;

const CHANGES = Type.Object({ ...SNAPSHOT, deleted: Type.Array(NUMBER) });
/** Changed sessions, and the ids of deleted ones. */
export type Changes = Data<typeof CHANGES>;

const SESSION_DETAILS = Type.Object({
  now: NUMBER,
  session: SESSION,
  turns: Type.Array(TURN),
});
/** One session with its turns, latest first. */
export type SessionDetails = Data<typeof SESSION_DETAILS>;

const STORED_EVENT = prefiltered(
  Type.Object({ data: Type.Optional(ANY_OBJECT) }, { additionalProperties: true }),
);

const LIST_CONDITIONS = {
  ...SESSION_FILTER,
  finding: FINDING_ID,
  sessionId: list('only these sessions', SESSION_ID),
  prefix: string('a prefix of `session`'),
  title: string('words in the title; needs a token'),
  withEmpty: Type.Boolean({
    description:
      'include empty sessions that have ended or gone quiet, as `sessionId` and `prefix` do',
  }),
  current: Type.Boolean({
    description: 'only sessions that need you, are working, or have a result for you',
  }),
};
export type SessionListQuery = ParameterValues<typeof LIST_CONDITIONS>;

const FACET = { sessions: NUMBER, pinned: NUMBER, lastAt: NUMBER };
const METADATA_FACETS = Type.Array(Type.Object({ ...FACET, value: METADATA }));
const FACETS = Type.Object({
  project: Type.Array(
    Type.Object({ ...FACET, value: Type.String(), name: Type.String(), cost: Type.Optional(COST) }),
  ),
  branch: Type.Array(Type.Object({ ...FACET, value: Type.String() })),
  agent: METADATA_FACETS,
  outcome: METADATA_FACETS,
  person: METADATA_FACETS,
  day: METADATA_FACETS,
});
/**
 * The available values for each filter, with their session counts. A project has a `cost` whenever
 * a {@link SessionList} would. `day` groups sessions by last activity. Days, projects and branches
 * are sorted by recency, and the rest by frequency.
 */
export type Facets = Data<typeof FACETS>;

export const SESSION_ROUTES = routeTable(
  defineRoute('GET /api/sessions', {
    summary:
      'sessions with their current status, and totals. ' +
      'Pass `next` as `before` to get the next page',
    scope: 'observe',
    parameters: {
      ...LIST_CONDITIONS,
      sort: withDefault(
        Type.Enum([...SESSION_SORTS], { description: 'sort order; descending for numbers' }),
        'latest',
      ),
      pinnedFirst: withDefault(Type.Boolean({ description: 'pinned sessions come first' }), true),
      perProject: integer('maximum number of sessions per project; needs a token', 1),
      before: CURSOR,
      limit: limit({ max: MAX_PAGE_ROWS, defaultValue: 100 }),
    },
    response: SESSION_LIST,
  }),

  defineRoute('GET /api/facets', {
    summary:
      'the projects, branches, agents, outcomes, people and days that sessions have, with counts. ' +
      'Each list obeys all filters but its own',
    scope: 'observe',
    parameters: { ...SESSION_FILTER, finding: FINDING_ID, zone: ZONE },
    response: FACETS,
  }),

  defineRoute('GET /api/sessions/{sessionId}', {
    summary: 'one session with its latest turns',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID },
    response: SESSION_DETAILS,
  }),

  defineRoute('GET /api/sessions/{sessionId}/events/{id}', {
    summary:
      'one Event with its whole text: input, output, request. The header `aep-sender` says who sent it',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID, id: string('`id` of the Event') },
    response: STORED_EVENT,
  }),

  defineRoute('GET /api/changes', {
    summary:
      'Server-Sent Events: `sessions` that changed, in their latest state, and ids of `deleted` ones',
    scope: 'observe',
    parameters: { person: PERSON, after: integer('`revision` to continue from') },
    response: CHANGES,
    contentType: 'text/event-stream',
  }),
);
