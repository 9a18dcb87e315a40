// Imports the transcripts of a query, the newest first: the latest day whole, then the outlines of
// all other sessions, and then their calls.
import type { Ceilings } from '@aepkit/adapter-kit';
import { type Transcript, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { ImportProgress } from '@aepkit/api';
import { folderNames } from '@aepkit/config/folders';
import type { Capture } from '@aepkit/envelope';
import type { Log } from '@aepkit/plugin';
import type { RedactorOptions } from '@aepkit/redaction';
import { backgroundTimers, ownString, within } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { Slices } from '@aepkit/utils/slices';

import { isFinal } from '../hooks/ingest.js';
import { FileImport, type StoreDeps } from './import-file.js';
import {
  digestSession,
  type FileResult,
  type ImportedFiles,
  type ImportQuery,
  type Reading,
} from './imported-files.js';
import {
  countOutlinedLines,
  findCheckpoint,
  findLatestDay,
  IMPORTABLE,
  isComplete,
  isKeptUp,
  isQuiet,
  sumBytes,
} from './new-files.js';
import { OpenFile, type ReadThread, UnreadableError } from './open-file.js';
import { PendingCalls } from './pending-calls.js';
import { countFileEnd, countLeftOut, type Pass, ProgressMeter } from './progress.js';
import type { FileEnd, FileRequest } from './read-file.js';

/** After a crash, the files of at most this many milliseconds are read again. */
const SAVE_MS = 3000;

/** Capture levels and redaction, in a form that a thread can get. */
interface CapturePlan {
  readonly levels: Ceilings;
  readonly redaction: RedactorOptions;
}

/** Dependencies of the collector that an import needs. */
export interface ImportDeps extends StoreDeps {
  readonly thread: ReadThread;
  /** Returns the settings in force, or those with another capture level. */
  readonly planCapture: (capture: Capture | undefined) => CapturePlan;
  /** Waits until hook calls in the spools are stored, so that the import sees them. */
  readonly flushSpools: () => Promise<void>;
  /** Waits until the stored sessions have their projects. Default: they get them later. */
  readonly findProjects?: () => Promise<void>;
  readonly log: Log;
}

/** Options of an {@link ImportRun}. */
export interface RunOptions {
  readonly query: ImportQuery;
  /**
   * Whether the collector has started it, and not a person. It then leaves sessions with hooks
   * alone: those can have a lower capture level of their own.
   */
  readonly isAutomatic: boolean;
  readonly imported: ImportedFiles;
  /** Sessions that someone has opened, the latest last. Their calls jump the queue. */
  readonly opened: { keys(): Iterable<string> };
  readonly progress: ImportProgress;
  readonly signal: AbortSignal;
}

/** One reading of a file. Its bytes count towards the progress once, even if it is repeated. */
interface Task {
  readonly file: Transcript;
  readonly pass: Pass;
  /** Whether it is part of the first stage. */
  readonly isFirst: boolean;
  /** Whether the file was an orphan before. It is not put off again. */
  isRetry: boolean;
  isDone: boolean;
  bytesDone: number;
  /** Set if the thread has begun. */
  opened?: OpenFile | undefined;
}

/** Imports the transcripts of a query. */
export class ImportRun {
  readonly #deps: ImportDeps;
  readonly #options: RunOptions;
  readonly #project: readonly string[] | undefined;
  readonly #pending = new PendingCalls();
  /** The reading that completes each file. */
  readonly #lastTasks = new Map<Transcript, Task>();
  /** The next task is the last one. */
  #queue: Task[] = [];
  /** Files that wait for their session, by its id. */
  readonly #orphans = new Map<string, Task[]>();
  /** Sessions whose own file was read in this run. */
  readonly #readSessions = new Set<string>();
  readonly #meter: ProgressMeter;
  /** Whether a session that someone has opened is being read. */
  #isJumping = false;
  #foundAt = 0;
  #savedAt = performance.now();
  #hasChanges = false;

  constructor(deps: ImportDeps, options: RunOptions) {
    const { project } = options.query;
    this.#deps = deps;
    this.#options = options;
    this.#project = project === undefined ? undefined : folderNames(project);
    this.#meter = new ProgressMeter(options.progress);
  }

  /** Rejects with the reason of the signal, and with errors of the hub and the history. */
  async run(): Promise<void> {
    const { progress } = this.#options;
    const { latest, older } = await this.#findFiles();
    if (older.length > 0) progress.stage = 'outlines';
    try {
      const first = latest.map((file) => this.#plan(file, 'whole', true));
      const outlines = older.filter((file) => this.#needsOutline(file));
      const second = outlines.map((file) => this.#plan(file, 'outline', true));
      for (const file of older) this.#plan(file, 'calls', false);
      await this.#runTasks([...first, ...second]);
      // Orphans get no outline.
      for (const task of second) this.#advance(task, task.file.bytes);

      if (older.length > 0) progress.stage = 'calls';
      const rest = [...this.#lastTasks.values()];
      await this.#runTasks(rest.sort((a, b) => this.#pending.compare(a.file, b.file)));
      // Orphans whose session has not come are the last.
      await this.#runTasks(rest.filter(({ isDone }) => !isDone).reverse());
      await this.#deps.findProjects?.();
    } finally {
      await this.#save();
    }
  }

  /** Reads only the calls of the sessions that were opened. Rejects as {@link run} does. */
  async runOpened(): Promise<void> {
    const { latest, older } = await this.#findFiles();
    for (const file of [...latest, ...older]) this.#plan(file, 'calls', false);
    await this.#readOpened().finally(() => this.#save());
  }

  /** Returns the files to read, the newest first. Those in `latest` are read in a single pass. */
  async #findFiles(): Promise<Record<'latest' | 'older', Transcript[]>> {
    const { query, isAutomatic, progress } = this.#options;
    this.#foundAt = Date.now();
    const { files, skipped } = await this.#thread.call(
      'scan',
      query.from ?? IMPORTABLE,
      query.since,
    );
    await this.#deps.flushSpools();

    const latestDay = findLatestDay(files, this.#foundAt);
    const latest: Transcript[] = [];
    const older: Transcript[] = [];
    const slices = new Slices();
    for (const file of files) {
      await slices.next();
      const readings = this.#findReadings(file);
      const isSkipped = isAutomatic
        ? isKeptUp(readings, file, this.#foundAt)
        : isComplete(readings, query);
      if (isSkipped) continue;
      (isAutomatic || latestDay.has(file) ? latest : older).push(file);
      const outline = readings.find((each) => each.outline !== undefined)?.outline;
      if (outline !== undefined) this.#pending.add(file, outline);
    }
    await this.#giveUpLost(files);

    const bytes = sumBytes(files);
    const filesDone = files.length - latest.length - older.length;
    const totals = { files: files.length, filesDone, bytes, bytesDone: bytes };
    Object.assign(progress, totals, { outlineBytesDone: bytes });
    for (const place of skipped) countLeftOut(progress, place);
    return { latest, older };
  }

  /** Agents delete old transcripts, so the calls of an outline may never come. */
  async #giveUpLost(files: readonly Transcript[]): Promise<void> {
    const { imported, query } = this.#options;
    const lost = imported.findLostOutlines(query, files);
    await this.#clearMarks([...lost.values()].flatMap(({ sessions }) => sessions));
    for (const key of lost.keys()) imported.markLost(key);
    this.#hasChanges ||= lost.size > 0;
  }

  /** Clears the marks of the sessions with these digests, unless more of their calls follow. */
  async #clearMarks(digests: readonly string[]): Promise<void> {
    const { history } = this.#deps;
    const ended = new Set(digests.filter((digest) => !this.#pending.isPending(digest)));
    if (ended.size === 0) return;
    const marked = await history.sessions({ callsPending: true, limit: Infinity });
    for (const { session, sessionId } of marked) {
      if (ended.has(digestSession(session))) await history.mark(sessionId, { callsPending: false });
    }
  }

  #findReadings(file: Transcript): Reading[] {
    const { imported, query } = this.#options;
    return imported.findReadings(file, query.project);
  }

  /** A file that was read before has its session in the list already. */
  #needsOutline(file: Transcript): boolean {
    return this.#findReadings(file).length === 0;
  }

  #plan(file: Transcript, pass: Pass, isFirst: boolean): Task {
    const task = { file, pass, isFirst, isRetry: false, isDone: false, bytesDone: 0 };
    if (pass !== 'outline') this.#lastTasks.set(file, task);
    this.#meter.plan(pass, file.bytes, isFirst);
    return task;
  }

  #advance(task: Task, offset: number): void {
    // The offsets of a packed file exceed its size.
    const bytes = Math.min(offset, task.file.bytes);
    this.#meter.advance(task.pass, bytes - task.bytesDone, task.isFirst);
    task.bytesDone = bytes;
  }

  /** Runs tasks in order. An orphan is left over if its session doesn't come. */
  async #runTasks(tasks: readonly Task[]): Promise<void> {
    this.#orphans.clear();
    this.#queue = tasks.toReversed();
    for (let task = this.#queue.pop(); task !== undefined; task = this.#queue.pop()) {
      await this.#readOpened();
      if (!task.isDone) await this.#importFile(task);
      if (performance.now() - this.#savedAt > SAVE_MS) await this.#save();
    }
  }

  /** @param current the file that is being read. A session that needs it has to wait for its end */
  async #readOpened(current?: Transcript): Promise<void> {
    if (this.#isJumping) return;
    this.#isJumping = true;
    for (const session of [...this.#options.opened.keys()].reverse()) {
      const files = this.#pending.findFiles(session);
      if (current !== undefined && files.includes(current)) continue;
      for (const task of files.flatMap((file) => this.#lastTasks.get(file) ?? [])) {
        await this.#importFile(task);
      }
    }
    this.#isJumping = false;
  }

  #releaseOrphans(sessions: Iterable<string>): void {
    for (const session of sessions) {
      for (const task of this.#orphans.get(session) ?? []) this.#queue.push(task);
      this.#orphans.delete(session);
    }
  }

  async #importFile(task: Task): Promise<void> {
    const { file } = task;
    const startedAt = performance.now();
    // An outline is only stored once its session is there.
    task.isRetry ||= this.#pending.has(file);
    const target = await this.#createTarget(task);
    const result = await this.#storeBatches(task, target).catch((error: unknown) =>
      this.#skipUnreadable(task, error),
    );
    await task.opened?.close();
    task.opened = undefined;

    const { missingSession } = target;
    if (missingSession !== undefined && !task.isRetry) {
      this.#postpone(task, missingSession);
      return;
    }
    for (const session of target.startedSessions) this.#readSessions.add(session);
    this.#releaseOrphans(target.startedSessions);
    const noted =
      task.pass === 'outline'
        ? this.#finishOutline(file, target, result)
        : await this.#finishFile(file, target, result);
    if (noted !== undefined) {
      this.#options.imported.add(file, this.#options.query, noted, performance.now() - startedAt);
      this.#hasChanges = true;
    }
    task.isDone = true;
    this.#advance(task, file.bytes);
  }

  async #createTarget({ file, pass, isRetry }: Task): Promise<FileImport> {
    const { query, isAutomatic, imported, progress } = this.#options;
    const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
    const isOutline = pass === 'outline';
    return new FileImport(this.#deps, {
      agent: file.agent,
      totals: progress,
      wantedSessions: query.project === undefined ? undefined : imported.sessionsOf(query.project),
      addsText: query.capture !== undefined,
      // A session that hooks have reported is in the list, and has calls to show.
      skipsHooked: isAutomatic || isOutline || format?.lacksIds === true,
      // While the agent still writes, the file of the session may get its first turn.
      adopts: isRetry && isQuiet(file, this.#foundAt),
      canWait: !isRetry,
      isOutline,
    });
  }

  #postpone(task: Task, session: string): void {
    task.isRetry = true;
    this.#orphans.set(session, [...(this.#orphans.get(session) ?? []), task]);
    // It must not wait for the end of a long import if its session has been read already.
    if (this.#readSessions.has(session)) this.#releaseOrphans([session]);
    this.#advance(task, 0);
  }

  /** Returns undefined if the file has no outline to speak of. It is then read whole. */
  #finishOutline(file: Transcript, target: FileImport, result: FileResult): FileResult | undefined {
    // Only a file that was stored to its end has a checkpoint.
    if (result.checkpoint === undefined || target.sessions.size === 0) return undefined;
    const outline = {
      sessions: Array.from(target.sessions, digestSession),
      lines: result.checkpoint.lines,
      order: this.#options.imported.size,
      hasCopies: target.hasKnownTurns,
      query: this.#options.query,
    };
    this.#pending.add(file, outline);
    return { state: 'outline', outline };
  }

  /** Clears the marks before the file is noted as read, so that a crash can't leave one behind. */
  async #finishFile(file: Transcript, target: FileImport, result: FileResult): Promise<FileResult> {
    const unseen = new Set(this.#pending.delete(file));
    for (const session of target.sessions) {
      const digest = digestSession(session);
      unseen.delete(digest);
      if (!this.#pending.isPending(digest)) await target.clearMark(session);
    }
    // The file has become unreadable since its outline, or has lost these sessions.
    await this.#clearMarks([...unseen]);
    this.#options.progress.filesDone += 1;
    return result;
  }

  async #storeBatches(task: Task, target: FileImport): Promise<FileResult> {
    const { history } = this.#deps;
    const { query, isAutomatic, signal } = this.#options;
    const isOutline = task.pass === 'outline';
    const opened = this.#open(task);
    for (;;) {
      signal.throwIfAborted();
      const { events, offset, end } = await opened.next();
      // The thread can begin the next file while the end of this one is stored.
      const following = end === undefined ? undefined : this.#queue.at(-1);
      if (following?.isDone === false) this.#open(following);

      // Waiting for the search index makes all that counts as done searchable. But each batch with
      // more text restarts the rebuild of its session, so such a file waits only at its end.
      await target.store(events);
      if ((query.capture === undefined && !isOutline) || end !== undefined) {
        await within(backgroundTimers, Infinity, history.caughtUp(), signal);
      }
      this.#advance(task, offset);

      const { result } = target;
      // An import of a person may add more to a file that keeping up has left alone.
      if (result === 'hooked') return { state: isAutomatic ? result : 'done' };
      if (result === 'orphan' && !task.isRetry) return { state: result };
      if (end !== undefined) return this.#endFile(task, result, end);
      await this.#readOpened(task.file);
    }
  }

  #endFile({ file, pass }: Task, result: FileImport['result'], end: FileEnd): FileResult {
    // The second pass meets the same faults.
    if (pass !== 'outline') countFileEnd(this.#options.progress, file, end);
    if (result !== 'done') return { state: result };
    return { state: isQuiet(file, this.#foundAt) ? 'done' : 'recent', checkpoint: end.checkpoint };
  }

  #open(task: Task): OpenFile {
    if (task.opened !== undefined) return task.opened;
    const { file, pass } = task;
    const { query } = this.#options;
    const { levels, redaction } = this.#deps.planCapture(query.capture);
    const readings = this.#findReadings(file);
    const request: FileRequest = {
      file,
      isQuiet: isQuiet(file, this.#foundAt),
      levels,
      project: this.#project,
      stored: findCheckpoint(readings, query),
      isOutline: pass === 'outline',
      outlinedLines: countOutlinedLines(readings, query),
    };
    task.opened = new OpenFile(this.#thread, request, redaction);
    return task.opened;
  }

  /** Throws after a stop, because a call would start the thread again. */
  get #thread(): ReadThread {
    this.#options.signal.throwIfAborted();
    return this.#deps.thread;
  }

  /** Throws errors that the next file would have, too. */
  #skipUnreadable({ file: { path }, pass }: Task, error: unknown): FileResult {
    const { signal, progress } = this.#options;
    signal.throwIfAborted();
    const isUnreadable = error instanceof UnreadableError;
    if (!isUnreadable && !isFinal(error)) throw error;
    if (pass === 'outline') return { state: 'unreadable' };
    countLeftOut(progress, { reason: 'unreadable', path });
    // The message of an error can quote the file.
    const cause = isUnreadable ? error.cause : error;
    const code = errorCode(cause) ?? ownString(cause, 'name');
    this.#deps.log.warn({ path, code }, 'cannot import a transcript');
    return { state: 'unreadable' };
  }

  async #save(): Promise<void> {
    if (!this.#hasChanges) return;
    this.#hasChanges = false;
    this.#savedAt = performance.now();
    await saveImported(this.#options.imported, this.#deps);
  }
}

/** Never rejects: on a full disk, the error of the history says more. */
export async function saveImported(
  imported: ImportedFiles,
  { history, log }: Pick<ImportDeps, 'history' | 'log'>,
): Promise<void> {
  await imported.save(history.offset()).catch((error: unknown) => {
    log.warn({ err: error }, 'cannot note which transcripts were imported');
  });
}
