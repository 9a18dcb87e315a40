import { closeSync, fdatasync, openSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { BUSY_TIMEOUT_MS, CHECKPOINT_BYTES } from './connection.js';
import { PAGE_BYTES } from './schema.js';

/** Pages that each commit writes besides its Events: the ends of the trees, and the summaries. */
const COMMIT_PAGES = 6;
/** Size of an Event besides its JSON. */
const EVENT_BYTES = 200;
/** Pages that a step of catching up writes at least, and Events that share another one. */
const STEP_PAGES = 10;
const EVENTS_PER_PAGE = 5;
/** The log is synced in pieces of this size, so that a checkpoint finds little left to wait for. */
const SYNC_BYTES = CHECKPOINT_BYTES / 4;
/** Above this size a checkpoint waits for readers. */
const MAX_BYTES = 4 * CHECKPOINT_BYTES;
/** Our own readers need less. A reader of another program may stay, and must not stop the commits. */
const READER_WAIT_MS = 50;

/** Size of a commit. */
export interface CommitSize {
  readonly events: number;
  readonly chars: number;
  readonly sessions: number;
}

/** Moves the content of the write-ahead log into the database from time to time, so that the log stays small. */
export class WriteAheadLog {
  readonly #db: DatabaseSync;
  readonly #path: string;
  #bytes = 0;
  #unsyncedBytes = 0;
  #file: number | undefined;
  #syncing = false;

  constructor(db: DatabaseSync, path: string) {
    this.#db = db;
    this.#path = `${path}-wal`;
  }

  /** Estimates the size of a commit. Each session has a page of its own in the index by position. */
  committed({ events, chars, sessions }: CommitSize): void {
    this.#wrote((COMMIT_PAGES + sessions) * PAGE_BYTES + EVENT_BYTES * events + chars);
  }

  /** Estimates the size of a transaction that read Events into activities or the index of words, or deleted them. */
  caughtUp(events: number): void {
    this.#wrote((STEP_PAGES + events / EVENTS_PER_PAGE) * PAGE_BYTES);
  }

  /** Call it after the answers have left, so that only the next group waits for the disk. */
  checkpoint(): void {
    try {
      if (this.#unsyncedBytes >= SYNC_BYTES && !this.#syncing) this.#sync();
      if (this.#bytes < CHECKPOINT_BYTES) return;
      const { log, checkpointed } = this.#db.prepare('PRAGMA wal_checkpoint(PASSIVE)').get() ?? {};
      const tooLarge = Number(log) * PAGE_BYTES > MAX_BYTES;
      this.#bytes = tooLarge ? CHECKPOINT_BYTES - SYNC_BYTES : 0;
      // SQLite starts the log over only when no reader uses it.
      if (tooLarge && log === checkpointed) {
        this.#db.exec(`PRAGMA busy_timeout = ${READER_WAIT_MS}; PRAGMA wal_checkpoint(TRUNCATE); PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
      }
    } catch {
      // A disk that fails here fails at the next commit as well, and a commit reports it.
    }
  }

  close(): void {
    if (this.#file !== undefined && !this.#syncing) closeSync(this.#file);
    this.#file = undefined;
  }

  #wrote(bytes: number): void {
    this.#bytes += bytes;
    this.#unsyncedBytes += bytes;
  }

  /** Runs in another thread. It may fail: the checkpoint syncs anyway, and then has more to do. */
  #sync(): void {
    this.#unsyncedBytes = 0;
    this.#syncing = true;
    const file = (this.#file ??= openSync(this.#path, 'r+'));
    fdatasync(file, () => {
      this.#syncing = false;
      if (this.#file === undefined) closeSync(file);
    });
  }
}
