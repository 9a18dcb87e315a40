// Schedules imports. The user starts the first one. From then on, the monitor resumes interrupted
// imports, and syncs sessions that ran without hooks.
import { HubError } from '@aepkit/hub';
import type { FoundTranscripts, ImportProgress } from '@aepkit/model/api';
import type { StateStore } from '@aepkit/plugin';
import { backgroundTimers, delay, errorMessage, ownString, serial } from '@aepkit/utils';

import { type ImportDeps, ImportRun, saveImported } from './import-run.js';
import { ImportedFiles, type ImportQuery } from './imported-files.js';
import { describeTranscripts, IMPORTABLE } from './new-files.js';
import { createProgress } from './progress.js';

/**
 * The poll interval is this multiple of the last poll's duration, so that syncing uses little CPU.
 * After an error, such as a full disk, it's the maximum.
 */
const INTERVAL_FACTOR = 30;
const MIN_INTERVAL_MS = 10_000;
const MAX_INTERVAL_MS = 60_000;

/** A queued or running import. */
interface Job {
  readonly stopping: AbortController;
  /** Resolves to false if the import failed. */
  readonly done: Promise<boolean>;
}

/** Runs imports, one at a time. */
export class Imports {
  readonly #deps: ImportDeps;
  readonly #imported: ImportedFiles;
  readonly #inOrder = serial();
  readonly #closing = new AbortController();
  #progress: ImportProgress | undefined;
  /** The latest import that the user started. */
  #manualJob: Job | undefined;
  #syncJob: Job | undefined;

  private constructor(imported: ImportedFiles, deps: ImportDeps) {
    this.#imported = imported;
    this.#deps = deps;
  }

  /** Loads the saved state. Call this before the monitor stores any Event. */
  static async open(state: StateStore, deps: ImportDeps): Promise<Imports> {
    const imported = new ImportedFiles();
    await imported.load(state, deps.history.offset());
    return new Imports(imported, deps);
  }

  /** Returns what an import would read. */
  async find(query: ImportQuery): Promise<readonly FoundTranscripts[]> {
    const agents = query.from ?? IMPORTABLE;
    return await Promise.all(
      agents.map((agent) => describeTranscripts(agent, query, this.#imported)),
    );
  }

  /** Returns the progress of the latest import since startup. Background syncs don't count. */
  progress(): ImportProgress | undefined {
    return this.#progress;
  }

  /** Starts an import. Returns undefined if one is running. */
  start(query: ImportQuery): ImportProgress | undefined {
    if (this.#progress?.state === 'running') return undefined;
    const progress = createProgress();
    this.#progress = progress;
    this.#syncJob?.stopping.abort();
    this.#manualJob = this.#enqueue((signal) => this.#runManual(query, progress, signal));
    return progress;
  }

  /** Cancels the import after its current batch. It won't be resumed automatically. */
  async stop(): Promise<void> {
    this.#manualJob?.stopping.abort();
    await this.#manualJob?.done;
    if (this.#imported.unfinished === undefined || this.#progress?.state === 'running') return;
    this.#imported.unfinished = undefined;
    await saveImported(this.#imported, this.#deps);
  }

  /** Resumes interrupted imports, and syncs while `isSyncEnabled`, until `close`. Never rejects. */
  async watch(isSyncEnabled: () => boolean): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const startedAt = performance.now();
      const hasSucceeded = await this.#poll(isSyncEnabled);
      const targetMs = hasSucceeded ? INTERVAL_FACTOR * (performance.now() - startedAt) : Infinity;
      const intervalMs = Math.min(Math.max(targetMs, MIN_INTERVAL_MS), MAX_INTERVAL_MS);
      await delay(backgroundTimers, intervalMs, signal);
    }
  }

  /** Repeats the finished imports to pick up anything new. Resolves to false on failure. */
  sync(): Promise<boolean> {
    this.#syncJob = this.#enqueue((signal) => this.#runAutomatic(signal));
    return this.#syncJob.done;
  }

  /** Stops all work. An unfinished import resumes at the next start. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#inOrder(() => this.#deps.thread.stop());
  }

  async #poll(isSyncEnabled: () => boolean): Promise<boolean> {
    const { unfinished } = this.#imported;
    if (this.#progress?.state === 'running') return true;
    if (unfinished === undefined) return !isSyncEnabled() || (await this.sync());
    this.start(unfinished);
    return (await this.#manualJob?.done) === true;
  }

  #enqueue(work: (signal: AbortSignal) => Promise<boolean>): Job {
    const stopping = new AbortController();
    const signal = AbortSignal.any([stopping.signal, this.#closing.signal]);
    const done = this.#inOrder(async () => {
      // Terminate the thread, since it may be in the middle of a multi-gigabyte line.
      const stopThread = (): void => void this.#deps.thread.stop();
      signal.addEventListener('abort', stopThread);
      return await work(signal).finally(() => signal.removeEventListener('abort', stopThread));
    });
    return { stopping, done };
  }

  async #runManual(
    query: ImportQuery,
    progress: ImportProgress,
    signal: AbortSignal,
  ): Promise<boolean> {
    const imported = this.#imported;
    imported.unfinished = query;
    await saveImported(imported, this.#deps);

    let state: ImportProgress['state'] = 'done';
    try {
      const options = { query, isAutomatic: false, imported, progress, signal };
      await new ImportRun(this.#deps, options).run();
      imported.unfinished = undefined;
      imported.addQuery(query);
      await saveImported(imported, this.#deps);
    } catch (error) {
      state = signal.aborted ? 'stopped' : 'failed';
      if (state === 'failed') {
        progress.error = describeFailure(error);
        this.#deps.logger.error({ err: error }, 'the transcript import failed');
      }
    }
    // Free the import's memory, and close any files that were read ahead.
    await this.#deps.thread.stop();
    Object.assign(progress, { state, endedAt: Date.now(), remainingMs: null });
    return state !== 'failed';
  }

  async #runAutomatic(signal: AbortSignal): Promise<boolean> {
    const imported = this.#imported;
    const progress = createProgress();
    try {
      for (const query of imported.queries) {
        const options = { query, isAutomatic: true, imported, progress, signal };
        await new ImportRun(this.#deps, options).run();
      }
      return true;
    } catch (error) {
      if (!signal.aborted) this.#deps.logger.warn({ err: error }, 'cannot import new transcripts');
      await this.#deps.thread.stop();
      return signal.aborted;
    }
  }
}

/** The hub's messages are aimed at emitters, so prefer the history's advice for the user. */
function describeFailure(error: unknown): string {
  if (error instanceof HubError) return ownString(error.cause, 'advice') ?? error.detail;
  return ownString(error, 'advice') ?? errorMessage(error);
}
