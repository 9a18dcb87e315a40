// The writer thread's entry point, started by `WriterClient`. Other files may only import its
// types. Between commits, it rebuilds activities and fills the search index (see `derive.ts`).
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';

import type { Position } from '@aepkit/envelope';
import { ignoreErrors, serial, systemTimers, Wakeup, within } from '@aepkit/utils';
import { sendNotice, serveTasks } from '@aepkit/utils/threads';

import { addContent } from './add-content.js';
import { openWriter } from './database.js';
import {
  type Deleted,
  deleteLooseEvents,
  type DeleteReason,
  deleteUnusedNames,
  filterUnchanged,
  findExpired,
  finishDeletion,
  mergeIndex,
  startDeletion,
  STEP_UNITS,
} from './deletion.js';
import { type DeriveGoal, deriveSome, isDerived } from './derive.js';
import { type Failure, toFailure } from './errors.js';
import { type SessionMarks, setCheckpoint, setMarks } from './marks.js';
import type { ResolvedOptions } from './options.js';
import type { Retention, Unit } from './retention.js';
import { readState } from './schema.js';
import { createScrub } from './scrub.js';
import { type Move, moveSessions } from './senders.js';
import { Wal } from './wal-checkpoint.js';
import { type Group, type Outcome, Writer } from './writer.js';

/** Duration of a background step, which blocks commits. */
const STEP_MS = 5;
/** Duration of a step when a reader is waiting for the result. */
const URGENT_STEP_MS = 10;
/**
 * Duration of such a step for the search index, as long as no call is waiting. Each step adds a
 * segment that has to be merged later, so long steps save almost a third of the index's cost.
 */
const LONG_STEP_MS = 100;
/** The pause before each background step. */
const PAUSE_MS = 10;
/** How long commits may gather before the search index follows, unless a reader asks for it. */
const GATHER_MS = 1000;
/** If this many Events arrive during a pause, back off so that commits get 90% of the time. */
const FLOOD_EVENTS = 20;
const FLOOD_PAUSE_MS = 9 * STEP_MS;

export interface WriterData {
  readonly options: ResolvedOptions;
  /** Shared memory that the client sets to 1 with each call, since a step can't see messages. */
  readonly callFlag: Int32Array;
}

/** Reports changed activities or a background error. */
export type WriterNotice = 'changed' | Failure;

/** All writes to a history. Most are documented on `History`. */
export interface WriterTasks {
  offset(): number;
  commit(group: Group): Outcome;
  /** Returns the offset that the loss has taken. */
  addLoss(earliest?: Position): number;
  addContent(copies: readonly string[]): number;
  caughtUp(goal: DeriveGoal): Promise<void>;
  delete(sessions: readonly number[]): Promise<Deleted>;
  findExpired(retention: Retention, now: number): Promise<readonly Unit[]>;
  /** Deletes units, unless they've since been pinned or have an Event after `keepAfter`. */
  pruneUnits(units: readonly Unit[], keepAfter: number): Promise<Deleted>;
  /** Frees the space that deleted Events still take up in other tables. */
  shrink(): Promise<void>;
  move(move: Move): number;
  mark(session: number, marks: Partial<SessionMarks>): void;
  setCheckpoint(name: string, value: number): void;
  setBookmark(name: string, text: string): void;
  close(): void;
}

const { options, callFlag } = workerData as WriterData;

serveTasks(openTasks, (error) => toFailure(error, options.path));

async function repeatUntilDone(step: () => Promise<boolean>): Promise<void> {
  let isDone = false;
  while (!isDone) isDone = await step();
}

function sendFailure(error: unknown): void {
  sendNotice(toFailure(error, options.path) satisfies WriterNotice);
}

/**
 * Resolves once pending calls have started. That takes two event loop iterations, because
 * `serveTasks` starts a call at the end of the one that receives it. With only one, a commit would
 * wait for the rest of the current step plus all of the next.
 */
async function yieldToCalls(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/** Opens the history for writing, and resumes any interrupted derivation or deletion. */
function openTasks(): WriterTasks {
  const db = openWriter(options);
  const writer = new Writer(db, options);
  const wal = new Wal(db, options.path);
  const scrub = createScrub(db, options.path);
  const committed = new Wakeup();
  const deriveQueue = serial();
  const deleteQueue = serial();
  let { revision } = readState(db);

  function checkpointSoon(): void {
    void yieldToCalls().then(() => wal.checkpoint());
  }

  /**
   * Runs `work`, and sends a notice if the revision increased. A reader in another process can also
   * increase it by deriving.
   */
  function mutate<T>(work: () => T): T {
    const result = work();
    const before = revision;
    revision = readState(db).revision;
    if (revision > before) sendNotice('changed' satisfies WriterNotice);
    checkpointSoon();
    return result;
  }

  /** Like `mutate`, for Events. It refuses them for as long as the disk can't be flushed. */
  function store<T>(work: () => T): T {
    wal.recover();
    committed.wake();
    return mutate(work);
  }

  /** Returns whether the goal is reached. */
  async function deriveStep(goal: DeriveGoal, ms: number, maxMs = ms): Promise<boolean> {
    Atomics.store(callFlag, 0, 0);
    await yieldToCalls();
    const deadline = performance.now() + maxMs;
    const mayOverrun = (): boolean =>
      Atomics.load(callFlag, 0) === 0 && performance.now() < deadline;
    return mutate(() => deriveSome(db, goal, ms, mayOverrun));
  }

  const areRowsDerived = (): boolean => isDerived(db, { part: 'rows', upTo: writer.offset });

  /** Waits for more commits, as long as only the search index is behind. */
  async function gatherCommits(): Promise<void> {
    const deadline = performance.now() + GATHER_MS;
    // The next step runs into the same error, and reports it.
    while (ignoreErrors(areRowsDerived) === true) {
      const ms = deadline - performance.now();
      if (ms <= 0) return;
      await within(systemTimers, ms, committed.wait());
    }
  }

  async function deriveInBackground(): Promise<void> {
    while (db.isOpen) {
      const before = writer.offset;
      await sleep(PAUSE_MS);
      if (writer.offset - before >= FLOOD_EVENTS) await sleep(FLOOD_PAUSE_MS);
      const upTo = writer.offset;
      const step = deriveQueue(() => deriveStep({ part: 'search', upTo }, STEP_MS));
      // After an error, `hasMore` is undefined, and the next commit triggers a retry.
      const hasMore = await step.then((isDone) => !isDone, sendFailure);
      if (hasMore === true) continue;
      // A commit can overtake the step, which then doesn't cover it.
      if (writer.offset === upTo) await committed.wait();
      await gatherCommits();
    }
  }

  async function deleteSessions(
    sessions: readonly number[],
    reason: DeleteReason,
  ): Promise<Deleted> {
    const total = { sessions: 0, events: 0 };
    const rest = [...sessions];
    do {
      const batch = rest.splice(0, STEP_UNITS);
      writer.clearCache();
      const step = mutate(() => db.transaction('write', () => startDeletion(db, batch, reason)));
      total.sessions += step.sessions;
      total.events += step.events;
      await yieldToCalls();
    } while (rest.length > 0);
    await deleteInSteps();
    return total;
  }

  async function pruneUnits(units: readonly Unit[], keepAfter: number): Promise<Deleted> {
    const sessionIds = units.flatMap(({ sessionId }) => sessionId ?? []);
    const deleted = await deleteSessions(filterUnchanged(db, sessionIds, keepAfter), 'retention');
    let { events } = deleted;
    for (const unit of units) {
      if (unit.sessionId === null) events += await pruneLooseEvents(unit);
    }
    return { ...deleted, events };
  }

  async function pruneLooseEvents(unit: Unit): Promise<number> {
    let total = 0;
    for (;;) {
      const count = deleteLooseEvents(db, unit);
      if (count === 0) return total;
      total += count;
      checkpointSoon();
      await yieldToCalls();
    }
  }

  /** Any step can delete sources, which the writer may still have in its cache. */
  async function runSteps(steps: Iterable<void>): Promise<void> {
    try {
      for (const _ of steps) {
        writer.clearCache();
        checkpointSoon();
        await yieldToCalls();
      }
    } finally {
      writer.clearCache();
    }
  }

  function deleteInSteps(): Promise<void> {
    return runSteps(finishDeletion(db, options.path, scrub));
  }

  void deriveInBackground();
  deleteQueue(() => yieldToCalls().then(deleteInSteps)).catch(sendFailure);

  return {
    offset: () => writer.offset,
    commit: (group) => store(() => writer.commit(group)),
    addLoss: (earliest) => store(() => writer.addLoss(earliest)),
    addContent: (copies) => store(() => db.transaction('write', () => addContent(db, copies))),
    async caughtUp({ part, upTo }) {
      const step = (target: DeriveGoal['part']) =>
        deriveStep({ part: target, upTo }, URGENT_STEP_MS, target === 'search' ? LONG_STEP_MS : 0);
      // Hold off `deriveInBackground`, which would read Events after `upTo`. Any that are out of
      // order would restart their session's rebuild.
      await deriveQueue(() => repeatUntilDone(() => step('recent')));
      // For the rest, take turns with it, so a commit never waits for a step of each.
      if (part !== 'recent') await repeatUntilDone(() => deriveQueue(() => step(part)));
    },
    delete: (sessions) => deleteQueue(() => deleteSessions(sessions, 'request')),
    findExpired: (retention, now) => deleteQueue(() => findExpired(db, retention, now)),
    pruneUnits: (units, keepAfter) => deleteQueue(() => pruneUnits(units, keepAfter)),
    async shrink() {
      await deleteQueue(() => runSteps(deleteUnusedNames(db)));
      while (mergeIndex(db)) await yieldToCalls();
    },
    move(move) {
      writer.clearCache();
      const count = mutate(() => db.transaction('write', () => moveSessions(db, move)));
      // Otherwise, a power failure would give the sessions back to their old sender.
      wal.sync();
      return count;
    },
    mark: (session, marks) =>
      mutate(() => db.transaction('write', () => setMarks(db, session, marks))),
    setCheckpoint: (name, value) => setCheckpoint(db, name, value),
    setBookmark: (name, text) =>
      void db.run('INSERT OR REPLACE INTO bookmarks VALUES (?, ?)', name, text),
    close() {
      // A reader that can't write the file would otherwise miss the commits that have gathered.
      const goal = { part: 'search', upTo: writer.offset } as const;
      ignoreErrors(
        () => areRowsDerived() && !isDerived(db, goal) && deriveSome(db, goal, LONG_STEP_MS),
      );
      db.close();
    },
  };
}
