// The work of an import that needs no history. It runs in a thread, so that hook calls do not wait.
import {
  findTranscripts,
  type SkipListener,
  type SkipReason,
  type Transcript,
} from '@aepkit/agents/transcripts';
import { createRedactor, type Redactor, type RedactorOptions } from '@aepkit/redaction';

import { type Batch, type FileRequest, readBatches } from './read-file.js';

/** The transcripts of some agents, the newest first. */
export interface Scan {
  readonly files: readonly Transcript[];
  /** Places that may have more of them. */
  readonly skipped: readonly { readonly path: string; readonly reason: SkipReason }[];
}

/** Tasks of the thread. The caller numbers the files that it reads. */
export interface ReadTasks {
  /** @param since see `ImportQuery` */
  scan(agents: readonly string[], since?: number): Promise<Scan>;
  /** Opens a file, and returns its first batch. Rejects as `next` does. */
  open(id: number, request: FileRequest, redaction: RedactorOptions): Promise<Batch>;
  /** Returns the next batch, until one has an `end`. Rejects if the rest is unreadable. */
  next(id: number): Promise<Batch>;
  close(id: number): Promise<void>;
}

/** Creates {@link ReadTasks}. */
export function createReadTasks(): ReadTasks {
  const files = new Map<number, AsyncGenerator<Batch, void>>();
  let latest: { readonly options: string; readonly redactor: Redactor } | undefined;

  /** The patterns of a new redactor are compiled again, which takes longer than most files. */
  function findRedactor(redaction: RedactorOptions): Redactor {
    const options = JSON.stringify(redaction);
    if (latest?.options !== options) latest = { options, redactor: createRedactor(redaction) };
    return latest.redactor;
  }

  async function next(id: number): Promise<Batch> {
    const batch = (await files.get(id)?.next())?.value;
    if (batch === undefined) throw new Error('the file is not open');
    return batch;
  }

  return {
    scan,
    open(id, request, redaction) {
      files.set(id, readBatches(request, findRedactor(redaction)));
      return next(id);
    },
    next,
    async close(id) {
      const batches = files.get(id);
      files.delete(id);
      await batches?.return();
    },
  };
}

/** See {@link ReadTasks.scan}. */
export async function scan(agents: readonly string[], since = 0): Promise<Scan> {
  const skipped: Scan['skipped'][number][] = [];
  const onSkipped: SkipListener = (path, reason) => void skipped.push({ path, reason });
  const found = await Promise.all(agents.map((agent) => findTranscripts(agent, onSkipped)));
  const files = found.flat().filter(({ modifiedAt }) => modifiedAt >= since);
  return { files: files.sort((a, b) => b.modifiedAt - a.modifiedAt), skipped };
}
