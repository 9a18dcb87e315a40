// Reads the transcripts that are new or have changed, and records how far each one got.
import type { Ceilings } from '@aepkit/adapters/kit';
import { folderNames } from '@aepkit/agents/folders';
import type { Transcript } from '@aepkit/agents/transcripts';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import type { ImportProgress } from '@aepkit/model/api';
import type { Logger } from '@aepkit/plugin';
import type { RedactorOptions } from '@aepkit/redaction';
import { abortable, ownString } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { Slices } from '@aepkit/utils/slices';

import { isPermanent } from '../ingest/ingest.js';
import { FileQueue } from './file-queue.js';
import { FileImport, type StoreDeps } from './import-file.js';
import type { FileResult, ImportedFiles, ImportQuery } from './imported-files.js';
import {
  findCheckpoint,
  IMPORTABLE,
  isComplete,
  isQuiet,
  isSynced,
  sumBytes,
} from './new-files.js';
import { OpenFile, type ReadThread, UnreadableError } from './open-file.js';
import { countFileEnd, countLeftOut, RateMeter } from './progress.js';

/** Bounds the work that has to be repeated after a crash. */
const SAVE_INTERVAL_MS = 3000;
/**
 * The search index may fall this many Events behind, which bounds how long a search waits for it.
 * Each update of the index has a fixed cost, which would dominate for small files.
 */
const MAX_UNINDEXED_EVENTS = 1000;

/** Capture levels and redaction options, in a form that can be passed to a thread. */
interface CapturePlan {
  /** The `capture` setting or its override, with `none` for the default, which saves no text. */
  readonly capture: Capture;
  readonly levels: Ceilings;
  readonly redaction: RedactorOptions;
}

export interface ImportDeps extends StoreDeps {
  readonly thread: ReadThread;
  /** Returns the current settings, optionally overriding the capture level. */
  readonly planCapture: (capture: Capture | undefined) => CapturePlan;
  /** Stores any spooled hook calls, so that the import sees them. */
  readonly flushSpools: () => Promise<void>;
  /** Waits until the stored sessions have their projects. */
  readonly findProjects?: (() => Promise<void>) | undefined;
  readonly logger: Logger;
}

export interface RunOptions {
  readonly query: ImportQuery;
  /** A background sync skips sessions with hooks, which may have a lower capture level. */
  readonly isAutomatic: boolean;
  readonly imported: ImportedFiles;
  readonly progress: ImportProgress;
  readonly signal: AbortSignal;
}

export class ImportRun {
  readonly #deps: ImportDeps;
  readonly #options: RunOptions;
  readonly #project: readonly string[] | undefined;
  /** The current file, and those that the thread has begun to read ahead. */
  readonly #openFiles = new Map<Transcript, OpenFile>();
  /** The level at which each open file is being read. */
  readonly #captures = new WeakMap<Transcript, Capture>();
  #queue = new FileQueue([]);
  #scannedAt = 0;
  #savedAt = performance.now();
  #hasChanges = false;
  #indexedOffset = 0;

  constructor(deps: ImportDeps, options: RunOptions) {
    const { project } = options.query;
    this.#deps = deps;
    this.#options = options;
    this.#project = project === undefined ? undefined : folderNames(project);
  }

  /** Rejects with the signal's reason, or with errors from the hub or the history. */
  async run(): Promise<void> {
    const files = await this.#findFiles();
    this.#queue = new FileQueue(files);
    const meter = new RateMeter(this.#options.progress);
    try {
      for (let file = this.#queue.take(); file !== undefined; file = this.#queue.take()) {
        await this.#importFile(file, meter);
        if (performance.now() - this.#savedAt > SAVE_INTERVAL_MS) await this.#save();
      }
      await this.#deps.findProjects?.();
      // Everything that a finished import has added is searchable.
      if (files.length > 0) await this.#waitForIndex();
    } finally {
      await this.#save();
    }
  }

  /** Returns the files to read, newest first. All others count as done. */
  async #findFiles(): Promise<Transcript[]> {
    const { query, isAutomatic, imported, progress } = this.#options;
    this.#scannedAt = Date.now();
    const { from = IMPORTABLE, since } = query;
    const { files, skipped } = await this.#thread.call('scan', from, since);
    await this.#deps.flushSpools();

    const pendingFiles: Transcript[] = [];
    const slices = new Slices();
    for (const file of files) {
      await slices.next();
      const readings = imported.findReadings(file, query.project);
      const isSkipped = isAutomatic
        ? isSynced(readings, file, this.#scannedAt)
        : isComplete(readings, query);
      if (!isSkipped) pendingFiles.push(file);
    }

    progress.files = files.length;
    progress.filesDone = files.length - pendingFiles.length;
    progress.bytes = sumBytes(files);
    progress.bytesDone = progress.bytes - sumBytes(pendingFiles);
    for (const entry of skipped) countLeftOut(progress, entry);
    return pendingFiles;
  }

  async #importFile(file: Transcript, meter: RateMeter): Promise<void> {
    const { query, imported, progress } = this.#options;
    const bytesBefore = progress.bytesDone;
    const startedAt = performance.now();
    const target = this.#createTarget(file);

    // Offsets in a compressed file can exceed its size.
    const onRead = (offset: number): void =>
      meter.update(bytesBefore + Math.min(offset, file.bytes));
    const result = await this.#storeBatches(file, target, onRead).catch((error: unknown) =>
      this.#skipUnreadable(file, error),
    );
    await this.#openFiles.get(file)?.close();
    this.#openFiles.delete(file);

    if (target.waitsFor !== undefined) {
      this.#queue.defer(file, target.waitsFor);
      onRead(0);
      return;
    }
    this.#queue.retrySubagents(target.startedSessions);
    const capture = query.capture ?? this.#findStoredCapture(file, target);
    imported.add(file, { ...query, capture }, result, performance.now() - startedAt);
    this.#hasChanges = true;
    progress.filesDone += 1;
    onRead(file.bytes);
  }

  /** Without `query.capture`, whatever was stored earlier keeps its level. */
  #findStoredCapture(file: Transcript, { lacksText }: FileImport): Capture {
    const { query, imported } = this.#options;
    const earlier = imported.findReadings(file, query.project).map(({ capture }) => capture);
    const levels = [lacksText ? undefined : this.#captures.get(file), ...earlier];
    return CAPTURES.find((level) => levels.some((each = 'none') => each === level)) ?? 'none';
  }

  #createTarget(file: Transcript): FileImport {
    const { query, isAutomatic, imported, progress } = this.#options;
    return new FileImport(this.#deps, {
      agent: file.agent,
      totals: progress,
      projectSessions: query.project === undefined ? undefined : imported.sessionsOf(query.project),
      addsText: query.capture !== undefined,
      skipsHooked: isAutomatic,
      // While the agent is still writing, the session's own file may yet get its first turn.
      adopts: isQuiet(file, this.#scannedAt),
      mustWait: (dependency) => this.#queue.mustWait(file, dependency),
    });
  }

  async #storeBatches(
    file: Transcript,
    target: FileImport,
    onRead: (offset: number) => void,
  ): Promise<FileResult> {
    const { query, isAutomatic, progress, signal } = this.#options;
    const openFile = this.#open(file);
    for (;;) {
      signal.throwIfAborted();
      const { events, offset, end } = await openFile.next();
      // The thread can begin the next file while the end of this one is stored.
      const nextFile = end === undefined ? undefined : this.#queue.peek();
      if (nextFile !== undefined) this.#open(nextFile);

      await target.store(events);
      // When backfilling text, each batch restarts the session's rebuild, so only wait at the end.
      if (query.capture === undefined || end !== undefined) await this.#keepUp();
      onRead(offset);

      const { result } = target;
      // A manual import may add more from a file that a background import has left alone.
      if (result === 'hooked') return { state: isAutomatic ? result : 'done' };
      if (target.waitsFor !== undefined) return { state: 'orphan' };
      if (end === undefined) continue;
      countFileEnd(progress, file, end);
      if (result !== 'done') return { state: result };
      const state = isQuiet(file, this.#scannedAt) ? 'done' : 'recent';
      return { state, checkpoint: end.checkpoint };
    }
  }

  /** Waits for rebuilds, and for the search index if it has fallen too far behind. */
  async #keepUp(): Promise<void> {
    const { history } = this.#deps;
    if (history.offset() - this.#indexedOffset >= MAX_UNINDEXED_EVENTS) await this.#waitForIndex();
    else await abortable(history.caughtUp('rows'), this.#options.signal);
  }

  #waitForIndex(): Promise<void> {
    const { history } = this.#deps;
    this.#indexedOffset = history.offset();
    return abortable(history.caughtUp(), this.#options.signal);
  }

  #open(file: Transcript): OpenFile {
    const readAhead = this.#openFiles.get(file);
    if (readAhead !== undefined) return readAhead;
    const { query, imported } = this.#options;
    const { capture, levels, redaction } = this.#deps.planCapture(query.capture);
    this.#captures.set(file, capture);
    const request = {
      file,
      isQuiet: isQuiet(file, this.#scannedAt),
      levels,
      project: this.#project,
      stored: findCheckpoint(imported.findReadings(file, query.project), query),
    };
    const openFile = new OpenFile(this.#thread, request, redaction);
    this.#openFiles.set(file, openFile);
    return openFile;
  }

  /** Throws after a stop, because a call would start the thread again. */
  get #thread(): ReadThread {
    this.#options.signal.throwIfAborted();
    return this.#deps.thread;
  }

  /** Skips a bad file, but rethrows errors that would affect the next file too. */
  #skipUnreadable({ path }: Transcript, error: unknown): FileResult {
    const { signal, progress } = this.#options;
    signal.throwIfAborted();
    const isUnreadable = error instanceof UnreadableError;
    if (!isUnreadable && !isPermanent(error)) throw error;
    countLeftOut(progress, { reason: 'unreadable', path });
    // Log only the code, since an error message can quote the file.
    const cause = isUnreadable ? error.cause : error;
    const code = errorCode(cause) ?? ownString(cause, 'name');
    this.#deps.logger.warn({ path, code }, 'cannot import a transcript');
    return { state: 'unreadable' };
  }

  async #save(): Promise<void> {
    if (!this.#hasChanges) return;
    this.#hasChanges = false;
    this.#savedAt = performance.now();
    await saveImported(this.#options.imported, this.#deps);
  }
}

/** Never rejects, because on a full disk the history's own error is more useful. */
export async function saveImported(
  imported: ImportedFiles,
  { history, logger }: Pick<ImportDeps, 'history' | 'logger'>,
): Promise<void> {
  await imported.save(history.offset()).catch((error: unknown) => {
    logger.warn({ err: error }, 'cannot save which transcripts were imported');
  });
}
