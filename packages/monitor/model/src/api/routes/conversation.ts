// A session as people read it: prompts, what the agent said, and its calls folded into lines.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { MAX_PAGE_ROWS, WHOLE_TEXT_CHARS } from '../page-size.js';
import {
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  withDefault,
} from '../schema.js';
import { CHANGED_FILES, EDITED_FILE } from './edits.js';
import { integer, SESSION_ID, string } from './parameters.js';
import { CALL, CALL_DETAILS, OUTCOME, REQUEST, TEXT_STATE, WORK } from './rows.js';
import { SESSION } from './sessions.js';

const TODO = Type.Object(
  { text: CONTENT, status: Type.Enum(['pending', 'in-progress', 'completed', 'cancelled']) },
  { title: 'Todo' },
);
/** An item on an agent's to-do list. */
export type Todo = Data<typeof TODO>;

const TEXT = { text: CONTENT, chars: NUMBER };

function item<Kind extends string, Properties extends Type.TProperties>(
  kind: Kind,
  properties: Properties,
) {
  const fold = Type.Optional(Type.Object({ id: METADATA, steps: NUMBER }));
  const common = { id: METADATA, time: NUMBER, turn: NUMBER_OR_NULL, fold };
  return Type.Object({ kind: Type.Literal(kind), ...common, ...properties });
}

const CONVERSATION_ITEM = Type.Union(
  [
    item('prompt', { ...TEXT, startsTurn: Type.Boolean() }),
    item('notice', { ...TEXT, startsTurn: Type.Boolean() }),
    item('text', TEXT),
    item('thinking', TEXT),
    item('calls', {
      action: Type.Enum(['read', 'search']),
      count: NUMBER,
      names: Type.Array(CONTENT),
      nameCount: NUMBER,
      ms: NUMBER,
    }),
    item('edits', {
      count: NUMBER,
      files: Type.Array(EDITED_FILE),
      fileCount: NUMBER,
      linesAdded: NUMBER_OR_NULL,
      linesRemoved: NUMBER_OR_NULL,
      request: nullable(REQUEST),
    }),
    item('call', { call: CALL, count: NUMBER, ms: NUMBER, request: nullable(REQUEST) }),
    item('commit', { hash: CONTENT, branch: CONTENT, title: CONTENT }),
    item('pull-request', { url: CONTENT, title: CONTENT }),
    item('plan', { ...TEXT, call: nullable(CALL), request: nullable(REQUEST) }),
    item('subagent', { ...TEXT, title: CONTENT, call: CALL, count: NUMBER, ms: NUMBER_OR_NULL }),
    item('question', {
      questions: Type.Array(Type.Object({ question: CONTENT, answer: CONTENT })),
      request: nullable(REQUEST),
    }),
    item('end', { ...TEXT, ...WORK, outcome: OUTCOME, ms: NUMBER }),
  ],
  { title: 'ConversationItem' },
);
/**
 * One item in a conversation. Its `id` is stable as it grows. `text` is truncated to the `chars`
 * parameter, while the `chars` property is its full length. It's Markdown, except in a `prompt`.
 * `request` is the call's permission prompt.
 *
 * After eight consecutive steps, the rest get a `fold`, whose `id` is that of its first item. Show
 * a single line, such as "12 more steps", for items that share a fold. Tests, failures and commits
 * are never folded.
 *
 * | `kind`     | Meaning                                                                     |
 * | ---------- | --------------------------------------------------------------------------- |
 * | `prompt`   | what the user wrote; mid-turn unless `startsTurn` is set                    |
 * | `notice`   | a system message, such as a finished background task or a compaction        |
 * | `text`     | what the agent said                                                         |
 * | `thinking` | what the agent thought                                                      |
 * | `calls`    | `count` reads or searches of `nameCount` targets; `names` has the first 3   |
 * | `edits`    | `count` calls that changed `fileCount` files; `files` has the first 20      |
 * | `call`     | a command or other call; a failure can repeat `count` times in a row        |
 * | `commit`   | a commit made by the previous call, and likewise `pull-request`             |
 * | `plan`     | a plan that the agent proposed                                              |
 * | `subagent` | a subagent that made `count` calls; `text` is its report                    |
 * | `question` | the agent's questions, with the user's answers                              |
 * | `end`      | a turn's outcome and results; `text` is its error                           |
 */
export type ConversationItem = Data<typeof CONVERSATION_ITEM>;

const CONVERSATION = Type.Object({
  total: NUMBER,
  from: NUMBER,
  target: Type.Optional(NUMBER),
  targetCall: Type.Optional(CALL),
  items: Type.Array(CONVERSATION_ITEM),
  todos: Type.Array(TODO),
  textState: TEXT_STATE,
});
/**
 * A window into a conversation of `total` items, starting at index `from`. `target` is the index of
 * the requested item, `targetCall` is the call that the Event `at` belongs to, and `todos` is the
 * latest to-do list.
 */
export type Conversation = Data<typeof CONVERSATION>;

const DOCUMENT = Type.Object({
  session: SESSION,
  parts: Type.Array(
    Type.Object({
      item: CONVERSATION_ITEM,
      calls: Type.Array(CALL_DETAILS),
      messages: Type.Array(Type.Object({ text: CONTENT, before: NUMBER_OR_NULL })),
    }),
  ),
  isCut: Type.Boolean(),
  todos: Type.Array(TODO),
  changes: CHANGED_FILES,
});
/**
 * What an export shows, without secrets: each item with its whole text and its calls, including a
 * subagent's. `messages` is what that subagent said, each `before` the call with that number. If
 * `isCut` is set, the rest was too long.
 */
export type SessionDocument = Data<typeof DOCUMENT>;

const EXPORTED = { sessionId: SESSION_ID, turn: integer('only the turn with this `number`') };

export const CONVERSATION_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/conversation', {
    summary:
      'a window of the conversation over all turns: its end, or `from` an index, ' +
      'or from a target (`item`, `turn`, `call`, `at` or `time`). ' +
      'A window with very long texts has fewer items than `count`. ' +
      'To follow a session, ask again when `/api/changes` reports it',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      from: integer('index of the first item'),
      item: string('`id` of an item'),
      turn: integer('`number` of a turn'),
      call: integer('`number` of a call'),
      at: string('`id` of an Event'),
      time: integer('a time, in Unix milliseconds'),
      lead: withDefault(integer('number of items before the target', 0, MAX_PAGE_ROWS), 0),
      count: withDefault(integer('maximum number of items in the response', 1, MAX_PAGE_ROWS), 100),
      chars: withDefault(integer('maximum length of each text', 2, WHOLE_TEXT_CHARS), 10_000),
    },
    response: CONVERSATION,
  }),

  defineRoute('GET /api/sessions/{sessionId}/conversation/{item}/calls', {
    summary: 'the calls in an item of the conversation',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      item: string('`id` of the item'),
      from: withDefault(integer('index of the first call'), 0),
      count: withDefault(integer('maximum number of calls in the response', 1, MAX_PAGE_ROWS), 100),
    },
    response: Type.Object({ total: NUMBER, calls: Type.Array(CALL) }),
  }),

  defineRoute('GET /api/sessions/{sessionId}/document', {
    summary: 'the whole conversation with its calls and changes, without secrets',
    scope: 'observe',
    parameters: EXPORTED,
    response: DOCUMENT,
  }),

  defineRoute('GET /api/sessions/{sessionId}/markdown', {
    summary: 'the conversation and its changes as Markdown, without secrets, thinking or output',
    scope: 'observe',
    parameters: EXPORTED,
    response: Type.Object({ markdown: CONTENT }),
  }),
);
