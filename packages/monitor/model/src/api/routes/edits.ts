// What a session changed: files, their diffs, commits and pull requests.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { MAX_PAGE_ROWS } from '../page-size.js';
import {
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  withDefault,
} from '../schema.js';
import { integer, SESSION_ID, string } from './parameters.js';
import { TEXT_STATE } from './rows.js';

const FILE = {
  path: CONTENT,
  name: CONTENT,
  oldName: CONTENT,
  change: Type.Enum(['added', 'modified', 'deleted', 'renamed']),
  linesAdded: NUMBER_OR_NULL,
  linesRemoved: NUMBER_OR_NULL,
};
const ORIGIN = { time: NUMBER, turn: NUMBER_OR_NULL, call: NUMBER };

export const EDITED_FILE = Type.Object({ ...FILE, edits: NUMBER }, { title: 'EditedFile' });
/**
 * A file with the number of its `edits`. Line counts are null unless they're exact. `path` is
 * absolute if the session's folder is known, and `name` is relative to that folder if the file is
 * inside it. `oldName` is set for renames.
 */
export type EditedFile = Data<typeof EDITED_FILE>;

const DIFF = Type.Object(
  {
    hunks: Type.Array(
      Type.Object({
        oldStart: NUMBER_OR_NULL,
        newStart: NUMBER_OR_NULL,
        lines: Type.Array(CONTENT),
      }),
    ),
    lines: NUMBER,
    noDiff: nullable(Type.Enum(['binary', 'not-reported', 'secret-file'])),
    caveat: nullable(
      Type.Enum(['overwritten', 'excerpt', 'every-match', 'dedented', 'incomplete']),
    ),
    isRedacted: Type.Boolean(),
  },
  { title: 'Diff' },
);
/**
 * A unified diff.
 * - Each line of a hunk begins with `+`, `-` or a space, or is Git's `\ No newline at end of file`.
 *   Lines have no line endings, and are cut after 10,000 characters.
 * - `oldStart` and `newStart` count from 1. They are null if the agent did not report them, or if
 *   the hunk has no lines on that side.
 * - `lines` is the number of lines in the whole diff. The hunks may have fewer.
 * - `noDiff` says why there are no hunks, and `caveat` how they differ from what Git would show.
 *   `describeDiff` of `@aepkit/model/api/client` puts both into words.
 * - `isRedacted` says that placeholders such as `[REDACTED:secret]` hide parts of lines.
 */
export type Diff = Data<typeof DIFF>;

const CHANGED_FILE = Type.Object(
  {
    ...EDITED_FILE.properties,
    isNet: Type.Boolean(),
    byCommand: Type.Boolean(),
    diffs: Type.Array(DIFF),
  },
  { title: 'ChangedFile' },
);
/**
 * How a session or turn changed a file. If `isNet` is set, `diffs` and the line counts describe one
 * net change across all edits. Otherwise the edits couldn't be combined exactly, so `diffs` lists
 * them in order and there are no counts. `byCommand` means that a shell command made at least one
 * of the edits.
 */
export type ChangedFile = Data<typeof CHANGED_FILE>;

export const CHANGED_FILES = Type.Object({
  total: NUMBER,
  linesAdded: NUMBER_OR_NULL,
  linesRemoved: NUMBER_OR_NULL,
  files: Type.Array(CHANGED_FILE),
  lastEdit: nullable(METADATA),
  mayMissShellEdits: Type.Boolean(),
  commits: Type.Array(Type.Object({ ...ORIGIN, hash: CONTENT, branch: CONTENT, title: CONTENT })),
  pullRequests: Type.Array(Type.Object({ ...ORIGIN, url: CONTENT, title: CONTENT })),
  textState: TEXT_STATE,
});
/**
 * The `total` files of a session or turn, sorted by `name`, and the commits and pull requests that
 * the agent made. Edits that failed or were denied are left out, and so are scratch files and
 * files that ended up as they began. Pass `lastEdit` as `after` to get only later changes.
 * `mayMissShellEdits` is true if the agent ran commands whose changes it may not have reported.
 */
export type ChangedFiles = Data<typeof CHANGED_FILES>;

const EDIT = Type.Object({ number: NUMBER, ...FILE, ...DIFF.properties }, { title: 'Edit' });
/** What one call did to one file, as a {@link Diff}. */
export type Edit = Data<typeof EDIT>;

export const EDIT_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/files', {
    summary:
      'net changes of a session or a turn by file, with its commits and pull requests. ' +
      'With very long diffs, a response has fewer files than `count`',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      turn: integer('`number` of a turn'),
      after: string('only changes after this `lastEdit` from an earlier response'),
      until: string('only changes up to this `lastEdit` from an earlier response'),
      path: string('`path` or `name` of a file; needs a token'),
      lines: withDefault(integer('maximum number of diff lines for each file', 0, 100_000), 0),
      from: withDefault(integer('index of the first file'), 0),
      count: withDefault(integer('maximum number of files in the response', 1, 5000), 1000),
    },
    response: CHANGED_FILES,
  }),

  defineRoute('GET /api/sessions/{sessionId}/edits', {
    summary:
      'edits of a session as unified diffs, oldest first. ' +
      'With very long diffs, a response has fewer than `count`',
    scope: 'observe',
    parameters: {
      sessionId: SESSION_ID,
      call: integer('`number` of a call'),
      from: withDefault(integer('index of the first edit'), 0),
      count: withDefault(integer('maximum number of edits in the response', 1, MAX_PAGE_ROWS), 50),
      lines: withDefault(integer('maximum number of lines per diff', 1, 100_000), 200),
    },
    response: Type.Object({ total: NUMBER, edits: Type.Array(EDIT) }),
  }),
);
