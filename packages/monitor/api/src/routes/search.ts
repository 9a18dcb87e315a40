// The search for Events, and the numbers of what it finds.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, NUMBER, prefiltered, record, withDefault } from '../schema.js';
import { FILTER, folders, integer, limit, list, PERSON, string } from './parameters.js';
import { CALL, TURN } from './rows.js';
import { SESSION, SESSION_NAME } from './sessions.js';

const HIT = Type.Object({
  time: NUMBER,
  type: METADATA,
  event: METADATA,
  sessionId: Type.Optional(NUMBER),
  turn: Type.Optional(TURN),
  call: Type.Optional(CALL),
  place: Type.Optional(
    Type.Enum(['prompt', 'command', 'path', 'output', 'answer', 'thinking', 'error', 'question']),
  ),
  text: Type.Optional(Type.String()),
  matches: Type.Optional(Type.Array(Type.Tuple([NUMBER, NUMBER]))),
});
/** An Event that a search has found. `matches` has start and end of each word in `text`. */
export type Hit = Data<typeof HIT>;

const HITS = Type.Object({
  now: NUMBER,
  hits: Type.Array(HIT),
  looked: NUMBER,
  sessions: Type.Array(SESSION),
  next: Type.Optional(NUMBER),
});
/** A page of a search. `looked` is the number of Events that the search has checked. */
export type Hits = Data<typeof HITS>;

const BY_METADATA = record(METADATA, NUMBER);
const BY_CONTENT = record(Type.String(), NUMBER);

const HIT_COUNTS = Type.Object({
  hits: NUMBER,
  from: Type.Optional(NUMBER),
  next: Type.Optional(NUMBER),
  sessions: record(METADATA, Type.Object({ name: SESSION_NAME, startedAt: NUMBER })),
  by: Type.Object({
    sessionId: BY_METADATA,
    agent: BY_METADATA,
    tool: BY_METADATA,
    outcome: BY_METADATA,
    place: BY_METADATA,
    turn: BY_METADATA,
    type: BY_METADATA,
    subject: record(prefiltered(Type.String()), NUMBER),
    severity: BY_METADATA,
    error: BY_CONTENT,
    time: BY_METADATA,
    folder: BY_CONTENT,
  }),
});
/**
 * Numbers of hits by what they have in common. If there is more to count, `from` is the earliest
 * time that was counted. `by.turn` has names such as `12 3`: session id and number of the turn.
 * The names in `by.time` are the starts of steps.
 */
export type HitCounts = Data<typeof HIT_COUNTS>;

const CONDITIONS = {
  text: string('words in the Event; needs a token'),
  sessionId: integer('`sessionId` of a session'),
  person: PERSON,
  agent: string('name of an agent'),
  tool: string('name of a tool'),
  folder: folders('folder of the session, or one above it; needs a token'),
  changed: Type.String({
    description:
      'path of a file or folder, or a part such as `src/cart.ts`: finds the calls that changed it; needs a token',
    minLength: 1,
  }),
  outcome: list('outcomes of the call, or of the turn', Type.String()),
  place: string('where the words are, such as `prompt`, `command` or `error`; needs a token'),
  since: integer('earliest time'),
  until: integer('Events before this time'),
  filter: FILTER,
  before: integer('`next` of the previous response'),
};
/** The conditions of a search. An Event has to meet all of them. */
export type SearchConditions = {
  readonly [Name in keyof typeof CONDITIONS]?: Data<(typeof CONDITIONS)[Name]> | undefined;
};

/** Routes of the search. */
export const SEARCH_ROUTES = routeTable(
  defineRoute('GET /api/find', {
    summary:
      'Events that contain words or meet other conditions, the newest first. ' +
      'While there is a `next`, continue with it as `before`',
    scope: 'observe',
    parameters: { ...CONDITIONS, limit: limit({ max: 200, byDefault: 50 }) },
    response: HITS,
  }),

  defineRoute('GET /api/find/counts', {
    summary:
      'the number of Events that a search finds, by session, folder, agent, tool, outcome, place, ' +
      'type, subject, severity, error and time. ' +
      'It stops after 2,000: continue with `next` as `before`, and add up',
    scope: 'observe',
    parameters: {
      ...CONDITIONS,
      step: withDefault(integer('width of a bar in `by.time`, in milliseconds', 1), 600_000),
      top: integer('maximum number of entries in each group but `time`: the largest', 1),
    },
    response: HIT_COUNTS,
  }),
);
