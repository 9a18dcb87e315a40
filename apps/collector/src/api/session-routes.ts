import {
  anyObject,
  anything,
  CALL,
  list,
  number,
  object,
  oneOf,
  optional,
  orNull,
  REQUEST,
  SESSION_DETAILS,
  SESSION_LIST,
  string,
  TIMELINE,
  TURN,
  TURN_ROWS,
  USAGE,
} from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { AepEvent } from '@aepkit/envelope';
import type { HistoryReader, SearchQuery } from '@aepkit/history';
import { BoundedMap } from '@aepkit/utils';

import type { AddRoute } from './api.js';
import { sessionsWith } from './find-routes.js';
import { overviewOfSession } from './overview.js';
import {
  choices,
  filter,
  folders,
  inPath,
  limit,
  sessionCursor,
  sessionKey,
  text,
  texts,
  whole,
  withDefault,
} from './parameters.js';
import {
  countRows,
  gapsAndQuestions,
  indexOfRow,
  readOutline,
  ROW_FILTERS,
  rowsOf,
  targetOf,
  type TurnOutline,
  withCalls,
} from './turn-rows.js';
import {
  checkKey,
  eventFor,
  eventOfSession,
  viewSession,
  viewSessions,
  visibleTo,
} from './views.js';

const MAX_ROWS = 500;
/** Turns whose calls stay in memory. */
const MAX_OUTLINES = 8;

const OUTCOME = { outcome: texts('outcomes of the rows') };
const CALL_CONDITIONS = { ...OUTCOME, input: text('`inputDigest` of the calls') };
const TABLES = {
  turns: { summary: 'turns of a session', row: TURN, conditions: OUTCOME },
  calls: { summary: 'calls of tools in a session', row: CALL, conditions: CALL_CONDITIONS },
  requests: { summary: 'questions of a session', row: REQUEST, conditions: OUTCOME },
  usages: { summary: 'tokens that a session used', row: USAGE, conditions: {} },
};

/** Adds the routes under `/api/sessions`: what agents did, and what they do now. */
export function sessionRoutes(api: AddRoute, history: HistoryReader): void {
  const outlines = new BoundedMap<TurnOutline>(MAX_OUTLINES);
  const sessions = {
    summary:
      'sessions with what they do and need, the latest first. While there is a `next`, continue with it as `before`',
    scope: 'observe',
    parameters: {
      id: text('beginning of the id of the session'),
      folder: folders('folder, or one above it; needs a key'),
      since: whole('sessions whose first Event is not before this time'),
      until: whole('sessions whose last Event is before this time'),
      text: text('words in an Event of the session; needs a key'),
      filter,
      state: texts('states, such as `asks-you`. A page can then have fewer sessions than `limit`'),
      before: sessionCursor,
      limit: limit(500, 100),
    },
    answer: SESSION_LIST,
  } as const;
  api(
    'GET /api/sessions',
    sessions,
    async ({ id, folder, state, text, filter, ...query }, reader) => {
      const now = Date.now();
      // Read the revision before the sessions. A client continues `/api/changes` from it, and so
      // also gets the changes made during this request.
      const revision = history.revision();
      // The list of sessions that match a folder or a word reveals content. So `checkKey` throws
      // unless the caller may read content.
      if ((folder ?? text) !== undefined) checkKey(reader);
      const sessions = await history.sessions({ ...query, prefix: id, folders: folder });
      const last = sessions[query.limit - 1];
      const wanted: SearchQuery = { text, matches: (event) => filter?.matches(event) !== false };
      const page =
        (text ?? filter) === undefined
          ? undefined
          : await sessionsWith(history, sessions, wanted, query.before);
      const next = page?.next ?? (last && `${last.lastTime}_${last.key}`);
      const shown = (page?.found ?? sessions).flatMap(
        (summary) => viewSession(summary, now, reader) ?? [],
      );
      return {
        now,
        revision,
        sessions: shown.filter((session) => state?.includes(session.state) !== false),
        next,
      };
    },
  );

  api(
    'GET /api/sessions/{key}',
    {
      summary: 'one session with its latest turns',
      scope: 'observe',
      parameters: { key: sessionKey },
      answer: SESSION_DETAILS,
    },
    async ({ key }, reader) => {
      const [session] = await viewSessions(history, [key], reader);
      if (session === undefined) {
        throw new RouteError(404, 'unknown-session', 'there is no such session');
      }
      const turns = await history.rows('turns', {
        session: key,
        order: 'descending',
        limit: MAX_ROWS,
      });
      // Sort by start, because turns are numbered in the order of arrival, and an import can add
      // past turns after newer ones.
      return {
        now: Date.now(),
        session,
        turns: visibleTo(
          reader,
          turns.toSorted((a, b) => b.startedAt - a.startedAt || b.number - a.number),
        ),
      };
    },
  );

  for (const table of ['turns', 'calls', 'requests', 'usages'] as const) {
    const { summary, row, conditions } = TABLES[table];
    const parameters = {
      key: sessionKey,
      turn: whole('`number` of a turn'),
      after: whole('`number` of the last row in the answer before'),
      limit: limit(MAX_ROWS, 100),
      // The cast is safe: only declared parameters are read, so the handler gets undefined for a
      // condition that this table lacks.
      ...(conditions as typeof CALL_CONDITIONS),
    };
    api(
      `GET /api/sessions/{key}/${table}`,
      { summary, scope: 'observe', parameters, answer: object({ rows: list<object>(row) }) },
      async ({ key, turn, outcome, input, ...query }, reader) => {
        // The table of turns has no column `turn`. So this reads the row after `turn - 1`, and the
        // filter below drops it if it is another turn.
        const ofTurn =
          table === 'turns' && turn !== undefined ? { after: turn - 1, limit: 1 } : { turn };
        const rows = await history.rows(table, {
          session: key,
          ...query,
          ...ofTurn,
          inputDigest: input,
          outcomes: outcome,
        });
        return {
          rows: visibleTo(
            reader,
            rows.filter(({ number }) => table !== 'turns' || number === (turn ?? number)),
          ),
        };
      },
    );
  }

  // A fold is one row that stands for several similar calls.
  const turnRows = {
    summary:
      'rows of a turn as the page shows them: a window that begins `from` a row, or with the row of a `call` or `time`',
    scope: 'observe',
    parameters: {
      key: sessionKey,
      turn: inPath(whole('`number` of the turn')),
      only: choices('calls that failed, were repeated or took long; or settled questions', [
        ...ROW_FILTERS,
        'asks',
      ]),
      open: withDefault(
        text('`number` of each `fold` whose calls have own rows, with commas between them'),
        '',
      ),
      call: whole('`number` of a call'),
      time: whole('a time'),
      at: text('`id` of an Event'),
      from: withDefault(whole('place of the first row'), 0),
      count: withDefault(whole('most rows in the answer', 1, MAX_ROWS), 200),
    },
    answer: TURN_ROWS,
  } as const;
  api(
    'GET /api/sessions/{key}/turns/{turn}/rows',
    turnRows,
    async ({ key: session, turn, only, open, call, time, at, from: first, count }, reader) => {
      const [summary] = await history.sessions({ key: session });
      const outline = await readOutline(history, summary, turn, outlines.get(`${session} ${turn}`));
      outlines.set(`${session} ${turn}`, outline);
      const others = summary === undefined ? [] : await gapsAndQuestions(history, summary, turn);
      const rows = rowsOf(outline.calls, others, only, new Set(open.split(',').map(Number)));
      const from =
        indexOfRow(
          rows,
          at === undefined ? { call, time } : await targetOf(history, session, turn, at),
        ) ?? first;
      const shown = rows.slice(from, from + count);
      return {
        total: rows.length,
        from,
        rows: visibleTo(reader, await withCalls(history, session, shown, outline)),
        counts: countRows(outline.calls),
      };
    },
  );

  const overview = {
    summary: 'calls, failures and times of waiting over the whole session',
    scope: 'observe',
    parameters: { key: sessionKey },
    answer: TIMELINE,
  } as const;
  api('GET /api/sessions/{key}/overview', overview, ({ key }) =>
    overviewOfSession(history, key, Date.now()),
  );

  const eventParameters = { key: sessionKey, id: inPath(text('`id` of the Event')) };
  const event = {
    summary: 'one Event with its whole text: input, output, question',
    scope: 'observe',
    parameters: eventParameters,
    answer: anyObject,
  } as const;
  api('GET /api/sessions/{key}/events/{id}', event, async ({ key, id }, reader) => {
    const event = await eventOfSession(history, key, id);
    if (event === undefined) {
      throw new RouteError(404, 'unknown-event', 'the session has no such Event');
    }
    return new Response(eventFor(reader, event).json, {
      headers: {
        'content-type': 'application/json',
        'cache-control': 'no-store',
        'x-content-type-options': 'nosniff',
      },
    });
  });
}

const CALL_DETAILS = {
  summary:
    'one call with its whole input and error, and a page of its output. While there is an `output.next`, continue with it as `from`',
  scope: 'observe',
  parameters: {
    key: sessionKey,
    call: inPath(whole('`number` of the call')),
    from: withDefault(whole('place in the output, in UTF-16 code units'), 0),
    // At least 2, because one character can have two code units.
    count: withDefault(whole('most code units of the output', 2, 1_048_576), 65_536),
  },
  answer: object({
    call: CALL,
    capture: string,
    input: anything,
    error: anything,
    output: orNull(
      object({
        format: oneOf('text', 'json'),
        text: string,
        total: number,
        next: optional(number),
      }),
    ),
    missing: list(oneOf('input', 'output')),
  }),
} as const;

/** Adds the route for the details of a call. */
export function callRoute(api: AddRoute, history: HistoryReader): void {
  api(
    'GET /api/sessions/{key}/calls/{call}',
    CALL_DETAILS,
    async ({ key, call: wanted, from, count }, reader) => {
      const [call] = await history.rows('calls', { session: key, after: wanted - 1, limit: 1 });
      if (call?.number !== wanted) {
        throw new RouteError(404, 'unknown-call', 'the session has no such call');
      }
      const read = async (id: string | null): Promise<AepEvent | undefined> => {
        const stored = id === null ? undefined : await eventOfSession(history, key, id);
        return stored && eventFor(reader, stored).event;
      };
      const [start, end] = await Promise.all([read(call.startEvent), read(call.endEvent)]);
      const input = start?.data?.args ?? start?.data?.args_redacted ?? null;
      const result = end?.data?.result ?? end?.data?.result_redacted;
      const missing: ('input' | 'output')[] = [];
      if (input === null) missing.push('input');
      if (result === undefined && end?.type === 'tool.completed') missing.push('output');
      const output = result === undefined ? null : pageOf(result, from, count);
      return {
        call: visibleTo(reader, call),
        capture: (end ?? start)?.capture ?? 'metadata',
        input,
        error: end?.data?.error ?? null,
        output,
        missing,
      };
    },
  );
}

function pageOf(result: unknown, from: number, count: number) {
  const isText = typeof result === 'string';
  const all = isText ? result : JSON.stringify(result);
  // A cut must not leave half a character.
  const end = from + count - ((all.codePointAt(from + count - 1) ?? 0) > 0xffff ? 1 : 0);
  return {
    format: isText ? 'text' : 'json',
    text: all.slice(from, end),
    total: all.length,
    next: end < all.length ? end : undefined,
  } as const;
}
