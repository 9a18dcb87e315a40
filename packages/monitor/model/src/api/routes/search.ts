import * as Type from 'typebox';

import { EVENT_PLACES, PLACES } from '../choices.js';
import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER, withDefault } from '../schema.js';
import {
  CURSOR,
  limit,
  list,
  type ParameterValues,
  SESSION_FILTER,
  SESSION_ID,
  string,
} from './parameters.js';
import { SESSION } from './sessions.js';

const RANGES = Type.Array(Type.Tuple([NUMBER, NUMBER]));

const SEARCH_RESULT = Type.Object({
  session: SESSION,
  titleMatches: RANGES,
  hits: Type.Array(
    Type.Object({
      event: METADATA,
      time: NUMBER,
      turn: nullable(NUMBER),
      tool: nullable(METADATA),
      place: Type.Enum([...EVENT_PLACES]),
      text: Type.String(),
      matches: RANGES,
    }),
  ),
  count: NUMBER,
  isCapped: Type.Boolean(),
});
/**
 * A matching session, with its hits in conversation order: the three best, or all of them if it's
 * the only one in `sessionId`.
 *
 * - `matches` and `titleMatches` give each word's start and end, in UTF-16 code units.
 * - To open the conversation at a hit, pass its `event` as `at`.
 * - `count` is the total number of hits, or a lower bound if `isCapped` is set.
 */
export type SearchResult = Data<typeof SEARCH_RESULT>;

const CHANGED = Type.String({
  description:
    'path of a file or folder, or a part such as `src/cart.ts`: finds the calls that changed it; needs a token',
  minLength: 1,
});

const SESSION_SEARCH = {
  ...SESSION_FILTER,
  text: string('words to find in one title, message, command or output; quote phrases'),
  changed: CHANGED,
  place: list('where to search', Type.Enum([...PLACES])),
  tool: string('name of a tool'),
  sessionId: list('only these sessions; a single one comes with up to 100 hits', SESSION_ID),
};
/** Search parameters. `since` and `until` apply to both the sessions and their hits. */
export type SessionSearch = ParameterValues<typeof SESSION_SEARCH>;

export const SEARCH_ROUTES = routeTable(
  defineRoute('GET /api/search', {
    summary:
      'sessions that contain words or changed a file, each once and with its best hits; needs a token. ' +
      'Pass `next` as `before` to get the next page. With `total.hasOlder`, there were ' +
      'too many hits to search older sessions yet, and later pages have a total of their own',
    scope: 'observe',
    parameters: {
      ...SESSION_SEARCH,
      sort: withDefault(Type.Enum(['best', 'latest'], { description: 'order' }), 'best'),
      before: CURSOR,
      limit: limit({ max: 100, defaultValue: 20 }),
    },
    response: Type.Object({
      now: NUMBER,
      results: Type.Array(SEARCH_RESULT),
      total: Type.Object({ sessions: NUMBER, hits: NUMBER, hasOlder: Type.Boolean() }),
      next: Type.Optional(METADATA),
    }),
  }),
);
