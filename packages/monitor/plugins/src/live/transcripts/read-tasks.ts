// The import tasks that don't need the history. They run in a worker, so as not to block hooks.
import {
  findTranscripts,
  type SkipListener,
  type SkipReason,
  type Transcript,
} from '@aepkit/agents/transcripts';
import { createRedactor, type Redactor, type RedactorOptions } from '@aepkit/redaction';

import { type Batch, type FileRequest, readBatches } from './read-file.js';

/** Transcripts, newest first. */
export interface Scan {
  readonly files: readonly Transcript[];
  /** Paths that were skipped, but may contain more transcripts. */
  readonly skipped: readonly { readonly path: string; readonly reason: SkipReason }[];
}

/** The caller assigns an `id` to each file that it opens. */
export interface ReadTasks {
  scan(agents: readonly string[], since?: number): Promise<Scan>;
  /** Opens a file, and returns its first batch. Rejects as `next` does. */
  open(id: number, request: FileRequest, redaction: RedactorOptions): Promise<Batch>;
  /** Returns the next batch, until one has an `end`. Rejects if the rest is unreadable. */
  next(id: number): Promise<Batch>;
  close(id: number): Promise<void>;
}

export function createReadTasks(): ReadTasks {
  const files = new Map<number, AsyncGenerator<Batch, void>>();
  let cached: { readonly options: string; readonly redactor: Redactor } | undefined;

  /** Cached, because compiling a redactor's patterns takes longer than reading most files. */
  function redactorFor(redaction: RedactorOptions): Redactor {
    const options = JSON.stringify({ ...redaction, patterns: redaction.patterns?.map(String) });
    if (cached?.options !== options) cached = { options, redactor: createRedactor(redaction) };
    return cached.redactor;
  }

  async function next(id: number): Promise<Batch> {
    const batch = (await files.get(id)?.next())?.value;
    if (batch === undefined) throw new Error('the file is not open');
    return batch;
  }

  return {
    scan,
    open(id, request, redaction) {
      files.set(id, readBatches(request, redactorFor(redaction)));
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

/** Lists the transcripts modified at or after `since`, in milliseconds since 1970. */
export async function scan(agents: readonly string[], since = 0): Promise<Scan> {
  const skipped: Scan['skipped'][number][] = [];
  const onSkipped: SkipListener = (path, reason) => void skipped.push({ path, reason });
  const filesByAgent = await Promise.all(agents.map((agent) => findTranscripts(agent, onSkipped)));
  const files = filesByAgent.flat().filter(({ modifiedAt }) => modifiedAt >= since);
  return { files: files.sort((a, b) => b.modifiedAt - a.modifiedAt), skipped };
}
