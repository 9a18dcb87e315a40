// A transcript is quiet if it has had no new line for 5 minutes. We then assume that the agent no
// longer writes it.
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

import { findTranscripts, type Transcript, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { FoundTranscripts, ImportProgress } from '@aepkit/api';
import { isInFolder } from '@aepkit/config/folders';
import type { Log } from '@aepkit/plugin';
import { importedFile } from '@aepkit/storage/data-folder';
import { errorCode, replaceFile } from '@aepkit/utils/files';

import { importFile, isQuiet, startOf, type TranscriptParts } from './import-file.js';

/** Sessions that an import covers. */
export interface ImportQuery {
  /** Names of the agents. */
  readonly from: readonly string[];
  /** Transcripts that were written since then, in milliseconds since 1970. Default: all. */
  readonly since?: number | undefined;
  /** Sessions in this folder and those below. Default: all. */
  readonly project?: string | undefined;
}

/** Imports the past of agents. One import runs at a time. */
export type Imports = ReturnType<typeof createImports>;

/** Names of the agents whose transcripts can be imported. */
export const IMPORTABLE: readonly string[] = [...TRANSCRIPT_FORMATS.keys()];

/**
 * How many of the oldest files are opened to find the first session. File dates are not enough,
 * because a copied file has the date of the copy.
 */
const DATED_FILES = 200;

const NOTHING_YET = {
  sessions: 0,
  turns: 0,
  calls: 0,
  answers: 0,
  inputTokens: 0,
  outputTokens: 0,
  events: 0,
  unknownLines: 0,
  unknownVersions: [],
};

/** Creates {@link Imports} for the data folder of a collector. */
export function createImports(folder: string, parts: TranscriptParts, log: Log) {
  let latest: ImportProgress | undefined;
  let stopping = new AbortController();
  let done = Promise.resolve();

  async function importAll(
    { from, since, project }: ImportQuery,
    progress: ImportProgress,
  ): Promise<void> {
    const { signal } = stopping;
    await parts.flushSpools();
    const imported = await loadImportedFiles(folder, project);
    const files = (await Promise.all(from.map((agent) => writtenSince(agent, since)))).flat();
    const limits = {
      isWanted: isInside(project),
      wantedSessions: project === undefined ? undefined : imported.sessions,
    };
    progress.files = files.length;
    progress.bytes = sizeOf(files);
    try {
      for (const [index, file] of files.entries()) {
        if (signal.aborted) break;
        const before = progress.bytesDone;
        const onRead = (bytes: number): void => void (progress.bytesDone = before + bytes);
        // A file that the agent may still write is read again.
        const entry = isQuiet(file) ? file : toReadAgain(file, 'recent');
        const result = imported.has(file)
          ? 'done'
          : await importFile(file, parts, { totals: progress, signal, onRead, ...limits }).catch(
              (error: unknown) => {
                // Only errors of the file system have an `errno`.
                if (!(error instanceof Error && 'errno' in error)) throw error;
                progress.unreadable += 1;
                log.warn({ path: file.path, code: errorCode(error) }, 'cannot read a transcript');
              },
            );
        if (result === 'done') imported.add(entry);
        if (result === 'orphan') imported.add(toReadAgain(file, 'orphan'));
        // The file of a subagent can come before the file of its session. So we append it to
        // `files` for a second try. `progress.files` is the original length of the list, so there
        // is no third try.
        const isPutOff = result === 'orphan' && index < progress.files;
        if (isPutOff) files.push(file);
        else progress.filesDone += 1;
        onRead(isPutOff ? 0 : file.bytes);
      }
    } finally {
      await imported.save();
    }
  }

  async function run(query: ImportQuery, progress: ImportProgress): Promise<void> {
    try {
      await importAll(query, progress);
      progress.state = stopping.signal.aborted ? 'stopped' : 'done';
    } catch (error) {
      progress.state = 'failed';
      progress.error = error instanceof Error ? error.message : String(error);
      log.error({ err: error }, 'the import of transcripts failed');
    }
    progress.endedAt = Date.now();
  }

  return {
    /** Returns what an import would read. */
    async find({ from, since, project }: ImportQuery): Promise<readonly FoundTranscripts[]> {
      const imported = await loadImportedFiles(folder, project);
      return await Promise.all(
        from.map(async (agent) => describe(agent, await writtenSince(agent, since), imported)),
      );
    },
    /** Starts an import. Returns undefined if one is running. */
    start(query: ImportQuery): ImportProgress | undefined {
      if (latest?.state === 'running') return undefined;
      latest = {
        state: 'running',
        startedAt: Date.now(),
        endedAt: null,
        files: 0,
        filesDone: 0,
        bytes: 0,
        bytesDone: 0,
        unreadable: 0,
        error: null,
        ...NOTHING_YET,
      };
      stopping = new AbortController();
      done = run(query, latest);
      return latest;
    },
    /** Returns the state of the latest import since the collector started. */
    progress: () => latest,
    /** Ends the import after the Events that it is storing. */
    stop(): Promise<void> {
      stopping.abort();
      return done;
    },
  };
}

async function writtenSince(agent: string, since = 0): Promise<Transcript[]> {
  return (await findTranscripts(agent)).filter(({ modifiedAt }) => modifiedAt >= since);
}

async function describe(
  agent: string,
  files: readonly Transcript[],
  imported: ImportedFiles,
): Promise<FoundTranscripts> {
  const fresh = files.filter(
    (file) =>
      !imported.has(file) &&
      !imported.has(toReadAgain(file, 'orphan')) &&
      (isQuiet(file) || !imported.has(toReadAgain(file, 'recent'))),
  );
  const recentFiles = files.filter((file) => !isQuiet(file)).length;
  let since: number | null = null;
  for (const file of files.slice(0, DATED_FILES)) {
    since = Math.min(since ?? Infinity, await startOf(file).catch(() => file.modifiedAt));
  }
  return {
    agent,
    files: files.length,
    bytes: sizeOf(files),
    since,
    newFiles: fresh.length,
    newBytes: sizeOf(fresh),
    recentFiles,
  };
}

/**
 * Returns the entry in {@link ImportedFiles} for a file that no longer counts as new, but is read
 * again.
 * - `recent`: the file was read before it was quiet.
 * - `orphan`: the file belongs to a subagent whose session is unknown. Claude Code 2.0 leaves such
 *   files each time it starts and gets no prompt.
 */
function toReadAgain(file: Transcript, reason: 'recent' | 'orphan'): Transcript {
  return { ...file, path: `${reason} ${file.path}` };
}

function sizeOf(files: readonly Transcript[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Returns a function that checks whether a working folder is `project` or lies below it. An unknown
 * folder is in no project.
 */
function isInside(project: string | undefined): (folder: string | undefined) => boolean {
  if (project === undefined) return () => true;
  const root = resolve(project.startsWith('~') ? join(homedir(), project.slice(1)) : project);
  return (folder = '') => isInFolder(folder, root);
}

/**
 * Transcripts that were imported as they are now, so that the next import skips them. It is
 * harmless to lose this list.
 */
type ImportedFiles = Awaited<ReturnType<typeof loadImportedFiles>>;

/**
 * Reads {@link ImportedFiles} from a data folder. An entry made with a `project` counts only for
 * that project. An entry made without one counts for all.
 */
async function loadImportedFiles(folder: string, project: string | undefined) {
  const path = importedFile(folder);
  const digests = await readFile(path, 'utf8')
    .then((text) => new Set(JSON.parse(text) as string[]))
    .catch(() => new Set<string>());
  const digestOfSession = (session: string): string =>
    hash('sha256', JSON.stringify([session, project]), 'base64url');
  return {
    /**
     * Sessions of the project. They are stored because the next import may skip the file of a
     * session, and still read the file of its subagent.
     */
    sessions: {
      has: (session: string) => digests.has(digestOfSession(session)),
      add: (session: string) => void digests.add(digestOfSession(session)),
    },
    has: (file: Transcript) =>
      digests.has(digestOf(file, undefined)) || digests.has(digestOf(file, project)),
    add: (file: Transcript) => void digests.add(digestOf(file, project)),
    save: () => replaceFile(path, JSON.stringify([...digests])),
  };
}

/**
 * The list stores only digests, because a path reveals a project and a session. Those names must
 * not remain after the session is deleted.
 */
function digestOf({ path, bytes, modifiedAt }: Transcript, project: string | undefined): string {
  return hash('sha256', JSON.stringify([path, bytes, modifiedAt, project]), 'base64url');
}
