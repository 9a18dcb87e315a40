// A session's turns, calls and requests. Their properties are documented in
// `@aepkit/model/activity`.
import * as Type from 'typebox';

import { OUTCOMES } from '../choices.js';
import { defineRoute, routeTable } from '../contract.js';
import { MAX_PAGE_ROWS } from '../page-size.js';
import {
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  prefiltered,
  withDefault,
} from '../schema.js';
import { integer, limit, list, SESSION_ID } from './parameters.js';

/**
 * Whether a response includes the session's text. It's `not-stored` if the capture level excludes
 * text, and `hidden` if the caller lacks content access.
 */
export const TEXT_STATE = Type.Enum(['shown', 'not-stored', 'hidden']);

/** `inputTokens` includes cached tokens. */
export const TOKENS = {
  inputTokens: NUMBER,
  outputTokens: NUMBER,
  cacheReadTokens: NUMBER,
  cacheWriteTokens: NUMBER,
};

export const COST = Type.Object({
  usd: NUMBER_OR_NULL,
  estimatedUsd: NUMBER,
  guessedUsd: NUMBER,
  unpricedTokens: NUMBER,
});
/**
 * A cost in US dollars. `usd` excludes `unpricedTokens`, and is null if no price is known.
 * `estimatedUsd` is the part estimated from list prices, of which `guessedUsd` is for unlisted
 * models that are priced like a related one.
 */
export type Cost = Data<typeof COST>;

/** How a turn ended, in user-facing terms. */
export const OUTCOME = Type.Enum([...OUTCOMES]);

const TEST_COUNTS = { testsPassed: NUMBER_OR_NULL, testsFailed: NUMBER_OR_NULL };

/** The results of a turn or session. Line counts are null unless they're exact for every file. */
export const WORK = {
  tests: nullable(Type.Enum(['passed', 'failed', 'stale'])),
  ...TEST_COUNTS,
  changedFiles: NUMBER,
  linesAdded: NUMBER_OR_NULL,
  linesRemoved: NUMBER_OR_NULL,
};

export const TURN_PROPERTIES = {
  ...TOKENS,
  ...WORK,
  number: NUMBER,
  run: nullable(METADATA),
  startedAt: NUMBER,
  endedAt: NUMBER_OR_NULL,
  outcome: Type.Enum([
    'working',
    'finished',
    'failed',
    'limited',
    'crashed',
    'cancelled',
    'unfinished',
  ]),
  prompt: CONTENT,
  answer: CONTENT,
  error: CONTENT,
  startEvent: nullable(METADATA),
  endEvent: nullable(METADATA),
  calls: NUMBER,
  failedCalls: NUMBER,
  toolMs: NUMBER,
  waitedMs: NUMBER,
};

export const TURN = Type.Object({ sessionId: NUMBER, ...TURN_PROPERTIES }, { title: 'Turn' });
/** One prompt and the work that followed. */
export type Turn = Data<typeof TURN>;

export const CALL_RESULT = {
  outcome: Type.Enum(['running', 'held', 'completed', 'failed', 'denied', 'unfinished']),
  errorLine: CONTENT,
  tests: nullable(Type.Enum(['passed', 'failed'])),
  ...TEST_COUNTS,
};

export const CALL = Type.Object(
  {
    sessionId: NUMBER,
    number: NUMBER,
    turn: NUMBER_OR_NULL,
    tool: METADATA,
    text: CONTENT,
    subagent: nullable(METADATA),
    callId: nullable(METADATA),
    startedAt: NUMBER,
    endedAt: NUMBER_OR_NULL,
    ms: NUMBER_OR_NULL,
    ...CALL_RESULT,
    error: CONTENT,
    exitCode: NUMBER_OR_NULL,
    linesAdded: NUMBER_OR_NULL,
    linesRemoved: NUMBER_OR_NULL,
    removed: CONTENT,
    outputEvents: nullable(METADATA),
    command: CONTENT,
    inputDigest: nullable(METADATA),
    startEvent: nullable(METADATA),
    endEvent: nullable(METADATA),
  },
  { title: 'Call' },
);
/** One use of a tool. */
export type Call = Data<typeof CALL>;

export const REQUEST = Type.Object(
  {
    sessionId: NUMBER,
    number: NUMBER,
    turn: NUMBER_OR_NULL,
    call: NUMBER_OR_NULL,
    event: METADATA,
    kind: METADATA,
    tool: nullable(METADATA),
    text: CONTENT,
    respondVia: Type.Enum(['control', 'terminal']),
    askedAt: NUMBER,
    expiresAt: NUMBER_OR_NULL,
    settledAt: NUMBER_OR_NULL,
    outcome: Type.Enum(['open', 'sent', 'answered', 'unconfirmed', 'dismissed', 'auto', 'expired']),
    decision: CONTENT,
    decidedBy: nullable(METADATA),
    decidedVia: nullable(METADATA),
    approver: nullable(METADATA),
  },
  { title: 'Request' },
);
/**
 * An agent's permission prompt or question, with truncated text. A decision is `sent` until the
 * agent confirms it (`answered`) or 30 seconds pass (`unconfirmed`). `approver` is the sender that
 * the monitor verified, whereas `decidedBy` is just the name that the Event claims.
 */
export type Request = Data<typeof REQUEST>;

/** Input, error and output come from Events that are already gated for the caller. */
export const CALL_DETAILS = Type.Object({
  call: CALL,
  input: prefiltered(Type.Unknown()),
  error: prefiltered(Type.Unknown()),
  output: nullable(Type.Object({ text: prefiltered(Type.String()), isCut: Type.Boolean() })),
  missing: Type.Array(Type.Enum(['input', 'output'])),
});
/** A call with its whole input and error, and the beginning of its output. */
export type CallDetails = Data<typeof CALL_DETAILS>;

const PAGE = {
  sessionId: SESSION_ID,
  turn: integer('`number` of a turn'),
  after: integer('`number` of the last row in the previous response'),
  limit: limit({ max: MAX_PAGE_ROWS, defaultValue: 100 }),
};

export const ROW_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/turns', {
    summary: "a session's turns",
    scope: 'observe',
    parameters: PAGE,
    response: Type.Object({ rows: Type.Array(TURN) }),
  }),

  defineRoute('GET /api/sessions/{sessionId}/calls', {
    summary: 'tool calls in a session',
    scope: 'observe',
    parameters: {
      ...PAGE,
      outcome: list('only calls with these outcomes', Type.String()),
    },
    response: Type.Object({ rows: Type.Array(CALL) }),
  }),

  defineRoute('GET /api/sessions/{sessionId}/requests', {
    summary: "a session's requests",
    scope: 'observe',
    parameters: PAGE,
    response: Type.Object({ rows: Type.Array(REQUEST) }),
  }),

  defineRoute('GET /api/sessions/{sessionId}/calls/{call}', {
    summary: 'one call with its whole input and error, and the beginning of its output',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      call: integer('`number` of the call'),
      // At least 2, because one character can have two code units.
      count: withDefault(integer('maximum length of the output', 2, 1_048_576), 65_536),
    },
    response: CALL_DETAILS,
  }),
);
