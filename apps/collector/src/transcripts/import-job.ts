import { homedir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { setFlagsFromString } from 'node:v8';

import { findTranscripts, type Transcript, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { EndpointLog } from '@aepkit/endpoint';

import { ImportCount, type ImportTotals } from './import-count.js';
import { importFile, isQuiet, type TranscriptParts } from './import-file.js';
import { ReadFiles } from './read-files.js';

/** Sessions that an import covers. */
export interface ImportQuery {
  /** Names of the agents. */
  readonly from: readonly string[];
  /** Transcripts that were written since then, in milliseconds since 1970. Default: all. */
  readonly since?: number | undefined;
  /** Sessions in this folder and those below. Default: all. */
  readonly project?: string | undefined;
}

/** State of an import, for the page and the `aep` command. */
export interface ImportProgress extends ImportTotals {
  /** `failed`: an error ended it; see `error`. The Events until then are stored. */
  readonly state: 'running' | 'done' | 'stopped' | 'failed';
  readonly startedAt: number;
  readonly endedAt: number | null;
  /** Transcripts, and how many were read or skipped. */
  readonly files: number;
  readonly filesDone: number;
  readonly bytes: number;
  readonly bytesDone: number;
  /** Transcripts that could not be read. */
  readonly unreadable: number;
  readonly error: string | null;
}

/** Transcripts of one agent. */
export interface FoundTranscripts {
  readonly agent: string;
  readonly files: number;
  readonly bytes: number;
  /** When the oldest of them was last written, in milliseconds since 1970. Null if there are none. */
  readonly since: number | null;
  /** Files, and their bytes, that were not read yet or have changed since. */
  readonly newFiles: number;
  readonly newBytes: number;
  /** Files that the agent may still write. The end of their last turn needs a later import. */
  readonly recentFiles: number;
}

/** Imports the past of agents. One import runs at a time. */
export interface Imports {
  /** Returns what an import would read. */
  find(query: ImportQuery): Promise<readonly FoundTranscripts[]>;
  /** Starts an import. Returns undefined if one is running. */
  start(query: ImportQuery): ImportProgress | undefined;
  /** Returns the state of the latest import since the collector started. */
  progress(): ImportProgress | undefined;
  /** Ends the import after the Events that it is storing. */
  stop(): Promise<void>;
}

/** Creates {@link Imports}. @param folder data folder of the collector */
export function createImports(folder: string, parts: TranscriptParts, log: EndpointLog): Imports {
  let job: Job | undefined;
  return {
    async find({ from, since, project }) {
      const read = await ReadFiles.load(folder);
      return Promise.all(
        from.map(async (agent) => {
          const files = (await findTranscripts(agent)).filter(({ modifiedAt }) => modifiedAt >= (since ?? 0));
          const fresh = files.filter((file) => !read.has(file, project) && (isQuiet(file) || !read.has(whileRecent(file), project)));
          const recentFiles = files.filter((file) => !isQuiet(file)).length;
          return { agent, files: files.length, bytes: sizeOf(files), since: files[0]?.modifiedAt ?? null, newFiles: fresh.length, newBytes: sizeOf(fresh), recentFiles };
        }),
      );
    },
    start(query) {
      if (job?.progress.state === 'running') return undefined;
      job = new Job(folder, query, parts, log);
      return job.progress;
    },
    progress: () => job?.progress,
    stop: async () => job?.stop(),
  };
}

/** Names of the agents whose transcripts can be imported. */
export const IMPORTABLE: readonly string[] = [...TRANSCRIPT_FORMATS.keys()];

class Job {
  readonly #count = new ImportCount();
  readonly #stopping = new AbortController();
  readonly #done: Promise<void>;
  readonly #state = { state: 'running' as ImportProgress['state'], startedAt: Date.now(), endedAt: null as number | null, files: 0, filesDone: 0, bytes: 0, bytesDone: 0, unreadable: 0, error: null as string | null };

  constructor(folder: string, query: ImportQuery, parts: TranscriptParts, log: EndpointLog) {
    this.#done = this.#run(folder, query, parts, log)
      .then(
        () => {
          this.#state.state = this.#stopping.signal.aborted ? 'stopped' : 'done';
        },
        (error: unknown) => {
          this.#state.state = 'failed';
          this.#state.error = error instanceof Error ? error.message : String(error);
          log.error({ err: error }, 'the import of transcripts failed');
        },
      )
      .finally(() => {
        this.#state.endedAt = Date.now();
      });
  }

  get progress(): ImportProgress {
    return { ...this.#state, ...this.#count.totals };
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#done;
  }

  async #run(folder: string, { from, since, project }: ImportQuery, parts: TranscriptParts, log: EndpointLog): Promise<void> {
    const state = this.#state;
    const { signal } = this.#stopping;
    await parts.ahead();
    const read = await ReadFiles.load(folder);
    const found = (await Promise.all(from.map(findTranscripts))).flat().filter(({ modifiedAt }) => modifiedAt >= (since ?? 0));
    state.files = found.length;
    state.bytes = sizeOf(found);
    const orphans: Transcript[] = [];
    const readAll = async (files: readonly Transcript[]): Promise<void> => {
      for (const file of files) {
        if (signal.aborted) break;
        const before = state.bytesDone;
        const onRead = (bytes: number): void => {
          state.bytesDone = before + bytes;
        };
        let isDone = read.has(file, project);
        if (!isDone) {
          const wasQuiet = isQuiet(file);
          try {
            const result = await importFile(file, parts, { count: this.#count, signal, onRead, isWanted: isInside(project) });
            // The session of a helper can come later, and even in a later import.
            if (result === 'orphan' && files !== orphans) {
              orphans.push(file);
              onRead(0);
              continue;
            }
            isDone = result === 'done';
          } catch (error) {
            if (!isFileError(error)) throw error;
            state.unreadable += 1;
            log.warn({ path: file.path, code: error.code }, 'cannot read a transcript');
          }
          // A file that the agent may still write is read again.
          if (isDone) read.add(wasQuiet ? file : whileRecent(file), project);
        }
        state.filesDone += 1;
        onRead(file.bytes);
      }
    };
    // Otherwise V8 answers gigabytes of short-lived strings with a hundred megabytes more for its young generation. 2 is its default.
    setFlagsFromString('--semi-space-growth-factor=1');
    try {
      await readAll(found);
      await readAll(orphans);
    } finally {
      setFlagsFromString('--semi-space-growth-factor=2');
      await read.save();
    }
  }
}

/** Returns the entry in {@link ReadFiles} for a file that was read before it was quiet. */
function whileRecent(file: Transcript): Transcript {
  return { ...file, path: `recent ${file.path}` };
}

function sizeOf(files: readonly Transcript[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

function isFileError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'errno' in error;
}

/** Returns whether a working folder is a project or lies in it. */
function isInside(project: string | undefined): (folder: string) => boolean {
  if (project === undefined) return () => true;
  const root = resolve(project.startsWith('~') ? join(homedir(), project.slice(1)) : project);
  return (folder) => folder === root || folder.startsWith(root.endsWith(sep) ? root : root + sep);
}
