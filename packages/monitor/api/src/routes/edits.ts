// What a session changed: files, their diffs, commits and pull requests.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { MAX_PAGE_ROWS } from '../page-size.js';
import { CONTENT, type Data, nullable, NUMBER, NUMBER_OR_NULL, withDefault } from '../schema.js';
import { integer, SESSION_ID, string } from './parameters.js';
import { CALLS_PENDING, TEXT_STATE } from './rows.js';

const FILE = {
  path: CONTENT,
  name: CONTENT,
  change: Type.Enum(['added', 'modified', 'deleted']),
  linesAdded: NUMBER,
  linesRemoved: NUMBER,
};
const ORIGIN = { time: NUMBER, turn: NUMBER_OR_NULL, call: NUMBER };

/** Schema of {@link ChangedFile}. */
export const CHANGED_FILE = Type.Object({ ...FILE, edits: NUMBER }, { title: 'ChangedFile' });
/**
 * A file that the agent changed, with the sums of its `edits`. `path` is absolute if the folder of
 * the session is known. `name` is the path relative to that folder, if the file is in it.
 */
export type ChangedFile = Data<typeof CHANGED_FILE>;

const CHANGED_FILES = Type.Object({
  ...CALLS_PENDING,
  total: NUMBER,
  linesAdded: NUMBER,
  linesRemoved: NUMBER,
  files: Type.Array(CHANGED_FILE),
  commits: Type.Array(Type.Object({ ...ORIGIN, hash: CONTENT, branch: CONTENT, title: CONTENT })),
  pullRequests: Type.Array(Type.Object({ ...ORIGIN, url: CONTENT, title: CONTENT })),
  textState: TEXT_STATE,
});
/**
 * The `total` files of a session or turn, sorted by `name`, and the commits and pull requests that
 * the agent made. Edits that failed or were denied are left out. So are the effects of commands.
 */
export type ChangedFiles = Data<typeof CHANGED_FILES>;

const EDIT = Type.Object(
  {
    number: NUMBER,
    ...ORIGIN,
    ...FILE,
    prompt: CONTENT,
    hunks: Type.Array(
      Type.Object({
        oldStart: NUMBER_OR_NULL,
        newStart: NUMBER_OR_NULL,
        lines: Type.Array(CONTENT),
      }),
    ),
    lines: NUMBER,
    noDiff: nullable(Type.Enum(['binary', 'not-reported', 'secret-file'])),
  },
  { title: 'Edit' },
);
/**
 * What one call did to one file, as a unified diff.
 * - Each line of a hunk begins with `+`, `-` or a space. A line is cut after 10,000 characters.
 * - `oldStart` and `newStart` count from 1. They are null if the agent did not report them.
 * - `lines` is the number of lines in the whole diff. The hunks may have fewer.
 * - `prompt` is the beginning of the prompt of its turn.
 * - `noDiff` says why there are no hunks.
 */
export type Edit = Data<typeof EDIT>;

const TURN = integer('`number` of a turn');

/** Routes for the changes that a session made. */
export const EDIT_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/files', {
    summary: 'files that a session or a turn changed, with its commits and pull requests',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      turn: TURN,
      from: withDefault(integer('index of the first file'), 0),
      count: withDefault(integer('maximum number of files in the response', 1, 5000), 1000),
    },
    response: CHANGED_FILES,
  }),

  defineRoute('GET /api/sessions/{sessionId}/edits', {
    summary:
      'edits of a session as unified diffs, the oldest first. ' +
      'With very long diffs, a response has fewer than `count`',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      path: string('`path` of a file; needs a token'),
      turn: TURN,
      call: integer('`number` of a call'),
      number: integer('`number` of an edit'),
      from: withDefault(integer('index of the first edit'), 0),
      count: withDefault(integer('maximum number of edits in the response', 1, MAX_PAGE_ROWS), 50),
      lines: withDefault(integer('maximum number of lines of each diff', 1, 100_000), 200),
    },
    response: Type.Object({ ...CALLS_PENDING, total: NUMBER, edits: Type.Array(EDIT) }),
  }),
);
