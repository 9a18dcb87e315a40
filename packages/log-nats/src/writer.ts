// Commits one group of batches at a time. The commits of different processes overlap.
import type { WireEvent } from '@aepkit/envelope';
import { type Admission, type Exhausted, type Sender, withoutAnswerText } from '@aepkit/hub';
import { BatchQueue, type PendingBatch } from '@aepkit/hub/durable';
import { delay, serial, systemTimers } from '@aepkit/utils';

import { PATIENCE_MS } from './connection.js';
import type { Entry } from './entries.js';
import { closedError, refusal } from './errors.js';
import { type Batch, type Commit, createTag, encodeCommit, publish, SLOTS } from './format.js';
import type { Reader } from './reader.js';

/** An offset has at most 15 digits. This leaves room for the commits that are under way. */
const MAX_SEQ = 1e15 / SLOTS - 1e6;
const MAX_BACKOFF_MS = 500;

export class Writer {
  readonly #reader: Reader;
  readonly #snapshotWeight: number;
  readonly #queue = new BatchQueue();
  readonly #writes = serial();
  /** The commit in flight, and what to do with its entry. */
  #awaited: { readonly tag: string; readonly settle: (entry: Entry) => void } | undefined;
  #isClosed = false;

  constructor(reader: Reader, windowBytes: number) {
    this.#reader = reader;
    this.#snapshotWeight = windowBytes / 2;
    reader.entryListeners.add((entry) => {
      const awaited = this.#awaited;
      if (awaited?.tag !== entry.tag || entry.commit === undefined) return;
      this.#awaited = undefined;
      awaited.settle(entry);
      this.#snapshotIfDue(entry);
    });
  }

  /** A rejected batch may still have been stored, but retrying is safe. */
  append(events: readonly WireEvent[], sender?: Sender): Promise<readonly Admission[]> {
    if (this.#isClosed) return Promise.reject(closedError());
    if (events.length > SLOTS) {
      return Promise.reject(refusal(`NATS takes up to ${SLOTS} Events at once. Split the batch`));
    }
    // This runs after the function returns, so it sees the batch that's added below.
    void this.#writes(() => this.#commitGroup(this.#queue.takeGroup()));
    return this.#queue.add(events.map(withoutAnswerText), sender);
  }

  missed(earliest: Exhausted | undefined): Promise<void> {
    return this.#writes(() => this.#commit([], earliest ?? 'unknown'));
  }

  /** Resolves once all appends have settled. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writes(() => undefined);
    // The last commit may have queued a snapshot.
    await this.#writes(() => undefined);
  }

  async #commitGroup(group: readonly PendingBatch[]): Promise<void> {
    try {
      await this.#commit(group);
    } catch (error) {
      // Otherwise, each waiting group would add its own timeout to the wait of the next.
      for (let failed = group; failed.length > 0; failed = this.#queue.takeGroup()) {
        for (const { reject } of failed) reject(error);
      }
    }
  }

  async #commit(group: readonly PendingBatch[], missed?: Commit['missed']): Promise<void> {
    const deadline = performance.now() + PATIENCE_MS;
    for (let attempt = 0; !(await this.#attempt(group, missed)); attempt += 1) {
      if (performance.now() > deadline) {
        throw refusal("this relay can't keep up with the others. Split the stream into partitions");
      }
      // Two writers that always retried at once could void each other's commits forever.
      await delay(systemTimers, Math.random() * Math.min(5 * 2 ** attempt, MAX_BACKOFF_MS));
    }
  }

  /** Settles the batches, or returns false if their commit was void. */
  async #attempt(group: readonly PendingBatch[], missed: Commit['missed']): Promise<boolean> {
    const reader = this.#reader;
    const { view, stream, entries } = reader;
    if (view.seq > MAX_SEQ) throw refusal('the stream has used up its offsets. Start a new one');
    const verdicts = view.judge(group, stream.first);
    const batches = verdicts.filter((verdict): verdict is Batch => !(verdict instanceof Error));
    if (batches.length === 0 && missed === undefined) return settle(group, verdicts);

    const tag = createTag();
    const commit = { basis: view.seq, batches, missed };
    let isValid: boolean | undefined;
    entries.own.set(tag, commit);
    this.#awaited = {
      tag,
      settle: ({ type }) => {
        isValid = type === 'commit' && settle(group, verdicts);
      },
    };
    try {
      stream.reach(await publish(stream, { type: 'commit', tag }, encodeCommit(commit)));
      await reader.until(() => isValid !== undefined || reader.view !== view);
      return isValid === true;
    } finally {
      entries.own.delete(tag);
      this.#awaited = undefined;
    }
  }

  /** It falls to whoever crosses the mark. If that process fails, another one gets the next. */
  #snapshotIfDue({ weight }: Entry): void {
    const { view, stream } = this.#reader;
    const marks = (total: number): number => Math.floor(total / this.#snapshotWeight);
    if (marks(view.unsavedWeight) === marks(view.unsavedWeight - weight)) return;
    this.#writes(() => {
      const content = Buffer.from(JSON.stringify(this.#reader.view.toSnapshot(stream.first)));
      return publish(stream, { type: 'snapshot', tag: createTag() }, content);
    }).catch((error: unknown) => stream.connection.report(error));
  }
}

function settle(group: readonly PendingBatch[], verdicts: readonly (Batch | Error)[]): true {
  for (const [index, verdict] of verdicts.entries()) {
    if (verdict instanceof Error) group[index]?.reject(verdict);
    else group[index]?.resolve(verdict.admissions);
  }
  return true;
}
