// Importing past sessions from agents' transcripts.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import {
  CONTENT,
  type Data,
  EXPECTED,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
} from '../schema.js';
import { integer, list } from './parameters.js';

const FOUND_TRANSCRIPTS = Type.Object({
  agent: METADATA,
  files: NUMBER,
  bytes: NUMBER,
  since: NUMBER_OR_NULL,
  newFiles: NUMBER,
  recentFiles: NUMBER,
});
/**
 * Transcripts of one agent.
 * - `since`: start of the oldest session. Null if there is none.
 * - `newFiles`: not read yet, or changed since.
 * - `recentFiles`: the agent may still write them. The end of their last turn needs a later import.
 */
export type FoundTranscripts = Data<typeof FOUND_TRANSCRIPTS>;

const TRANSCRIPTS = Type.Object({
  agents: Type.Array(FOUND_TRANSCRIPTS),
  capture: Type.Enum(['none', 'metadata', 'default', 'redacted', 'full']),
  keepsUp: Type.Boolean(),
});
/**
 * Transcripts available for import. `capture` determines what an import stores. `keepsUp` means
 * that the monitor continues to import new sessions (the `keep-importing` setting).
 */
export type Transcripts = Data<typeof TRANSCRIPTS>;

const LEFT_OUT_REASON = Type.Enum([
  'link',
  'unreadable',
  'unsupported',
  'damaged',
  'cut',
  'long-line',
  'empty',
  'copies',
]);
/**
 * Why an import has left something out.
 * - `link`, `unreadable`: a file or folder that is a link, or cannot be read.
 * - `unsupported`: a kind of file that aepkit has no reader for, as for some agents' subagents.
 * - `damaged`: a line is not JSON.
 * - `cut`: a file ends in the middle of its last line.
 * - `long-line`: a line has more than 8 MB, even with its long strings cut.
 * - `empty`: a file has no prompt and no answer.
 * - `copies`: answers that a session has copied from another one.
 */
export type LeftOutReason = Data<typeof LEFT_OUT_REASON>;

const IMPORT_PROGRESS = Type.Object({
  state: Type.Enum(['running', 'done', 'stopped', 'failed']),
  startedAt: NUMBER,
  endedAt: NUMBER_OR_NULL,
  files: NUMBER,
  filesDone: NUMBER,
  bytes: NUMBER,
  bytesDone: NUMBER,
  remainingMs: NUMBER_OR_NULL,
  error: CONTENT,
  sessions: NUMBER,
  turns: NUMBER,
  calls: NUMBER,
  answers: NUMBER,
  inputTokens: NUMBER,
  outputTokens: NUMBER,
  events: NUMBER,
  eventsWithText: NUMBER,
  leftOut: Type.Array(Type.Object({ reason: LEFT_OUT_REASON, count: NUMBER, example: CONTENT })),
  damagedFiles: Type.Array(CONTENT),
  unknownLines: NUMBER,
  unknownVersions: Type.Array(Type.String()),
});
/**
 * An import's progress. After a failure, the Events so far stay stored, and the monitor retries
 * until the import is stopped.
 *
 * - `filesDone`, `bytesDone`: fully imported, by this run or an earlier one.
 * - `remainingMs`: the estimated time left, or null until there is an estimate.
 * - `sessions`, `turns`, `calls`, `answers`, `events` and tokens count only new data.
 * - `eventsWithText`: previously imported Events that gained text from a higher capture level.
 * - `leftOut`: how much was skipped for each reason, with an example path.
 * - `damagedFiles`: the first 100 files that couldn't be read in full.
 * - `unknownLines`: unrecognized lines, written by the agent versions in `unknownVersions`.
 */
export type ImportProgress = Data<typeof IMPORT_PROGRESS>;

const SELECTION = {
  from: list('agent names; defaults to all', Type.String()),
  since: integer('files that were written since this time'),
  project: Type.String({
    description: "the session's folder, its repository, or an ancestor",
    minLength: 1,
    [EXPECTED]: 'a folder',
  }),
  capture: Type.Enum(['redacted', 'full'], {
    description: 'overrides the capture level, and adds that text to earlier imports',
  }),
};
const SELECTION_BODY = Type.Object({
  from: Type.Optional(SELECTION.from),
  since: Type.Optional(SELECTION.since),
  project: Type.Optional(SELECTION.project),
  capture: Type.Optional(SELECTION.capture),
});
/** Selects the transcripts to find or import. An empty selection means all of them. */
export type TranscriptSelection = Data<typeof SELECTION_BODY>;

const LATEST_IMPORT = Type.Object({ import: nullable(IMPORT_PROGRESS) });

export const TRANSCRIPT_ROUTES = routeTable(
  defineRoute('GET /api/transcripts', {
    summary:
      'past sessions that can be imported, by agent: number, size and age of their files, ' +
      'and how many are new. `capture` says what an import stores',
    scope: 'owner',
    parameters: SELECTION,
    response: TRANSCRIPTS,
  }),

  defineRoute('GET /api/import', {
    summary: 'progress of the latest import',
    scope: 'owner',
    response: LATEST_IMPORT,
  }),

  defineRoute('POST /api/import', {
    summary: 'imports past sessions, newest first. The body can narrow them down',
    scope: 'owner',
    body: SELECTION_BODY,
    invalidBodyCode: 'invalid-parameter',
    response: Type.Object({ import: IMPORT_PROGRESS }),
    status: 202,
  }),

  defineRoute('DELETE /api/import', {
    summary: 'stops the import',
    scope: 'owner',
    response: LATEST_IMPORT,
  }),
);
