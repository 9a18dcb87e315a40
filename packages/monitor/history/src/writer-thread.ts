// Entry of the thread that writes. `WriterClient` starts it. Other files may
// import only its types. Between commits, it fills the search index. If activities (the state of
// each session) need a rebuild, it does that first: see `derive.ts`.
import { setImmediate as nextTick, setTimeout as sleep } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';

import { ignoreErrors, serial, Wakeup } from '@aepkit/utils';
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
import { type DeriveGoal, deriveSome } from './derive.js';
import { type Failure, toFailure } from './errors.js';
import { type SessionMarks, setMarks } from './marks.js';
import type { ResolvedOptions } from './options.js';
import type { Retention, Unit } from './retention.js';
import { readState } from './schema.js';
import { createScrub } from './scrub.js';
import { type Move, moveSessions } from './senders.js';
import { createWalCheckpoint } from './wal-checkpoint.js';
import { type Group, type Outcome, Writer } from './writer.js';

/** Length of a step in the background. Commits wait for it. */
const STEP_MS = 5;
/** Length of a step while a reader waits for it. */
const URGENT_STEP_MS = 10;
/** Length of the pause before each step in the background. */
const PAUSE_MS = 10;
/**
 * If this many Events arrive in one pause, that is a flood. The pause then gets longer, so that
 * commits have nine tenths of the time.
 */
const FLOOD_EVENTS = 20;
const FLOOD_PAUSE_MS = 9 * STEP_MS;

/** A notice of the thread: that activities have changed, or an error in the background. */
export type WriterNotice = 'changed' | Failure;

/** Everything that changes a history. `History` describes the methods. */
export interface WriterTasks {
  offset(): number;
  commit(group: Group): Outcome;
  addContent(copies: readonly string[]): number;
  caughtUp(goal: DeriveGoal): Promise<void>;
  delete(sessions: readonly number[]): Promise<Deleted>;
  findExpired(retention: Retention, now: number): Promise<readonly Unit[]>;
  /** Deletes some of them, unless they have got a pin, or an Event after `keepAfter`. */
  pruneSome(units: readonly Unit[], keepAfter: number): Promise<Deleted>;
  /** Frees the space that deleted Events had in other tables. */
  shrink(): Promise<void>;
  move(move: Move): number;
  mark(session: number, marks: Partial<SessionMarks>): void;
  setCheckpoint(name: string, value: number): void;
  close(): void;
}

const options = workerData as ResolvedOptions;

serveTasks(openTasks, (error) => toFailure(error, options.path));

function sendFailure(error: unknown): void {
  sendNotice(toFailure(error, options.path) satisfies WriterNotice);
}

/**
 * Resolves after the calls that have arrived so far have begun. That takes two ticks: one receives
 * a call, and `serveTasks` begins it at the end of that. With one, a commit would wait for the rest
 * of a step, and for all of the next one.
 */
async function yieldToCalls(): Promise<void> {
  await nextTick();
  await nextTick();
}

/**
 * Opens the history for writing. It continues the derivation and deletions that a crash has
 * interrupted.
 */
function openTasks(): WriterTasks {
  const db = openWriter(options);
  const writer = new Writer(db, options);
  const walCheckpoint = createWalCheckpoint(db, options.path);
  const scrub = createScrub(db, options.path);
  const committed = new Wakeup();
  // Each runs its tasks one after the other.
  const deriving = serial();
  const deleting = serial();
  let { revision } = readState(db);

  /** Ignores errors: if the disk fails, the next commit fails as well, and reports that. */
  function checkpointSoon(): void {
    void yieldToCalls().then(() => ignoreErrors(walCheckpoint));
  }

  /**
   * Runs work that may change activities, and reports if the revision has grown. A reader in
   * another process can also raise it, by deriving.
   */
  function change<T>(work: () => T): T {
    const result = work();
    const before = revision;
    revision = readState(db).revision;
    if (revision > before) sendNotice('changed' satisfies WriterNotice);
    checkpointSoon();
    return result;
  }

  /** Returns whether the goal is reached. */
  async function deriveStep(goal: DeriveGoal, ms: number): Promise<boolean> {
    await yieldToCalls();
    return change(() => deriveSome(db, goal, ms));
  }

  async function deriveInBackground(): Promise<void> {
    while (db.isOpen) {
      const before = writer.offset;
      await sleep(PAUSE_MS);
      if (writer.offset - before >= FLOOD_EVENTS) await sleep(FLOOD_PAUSE_MS);
      const step = deriving(() => deriveStep({ part: 'search', upTo: writer.offset }, STEP_MS));
      // After an error, `hasMore` is undefined. The next commit then starts another try.
      const hasMore = await step.then((isDone) => !isDone, sendFailure);
      if (hasMore !== true) await committed.wait();
    }
  }

  async function deriveRecent(upTo: number): Promise<void> {
    let isDone = false;
    while (!isDone) isDone = await deriveStep({ part: 'recent', upTo }, URGENT_STEP_MS);
  }

  /** Takes turns with `deriveInBackground`, so that a commit never waits for a step of each. */
  async function deriveRest(goal: DeriveGoal): Promise<void> {
    const step = (): Promise<boolean> => deriveStep(goal, URGENT_STEP_MS);
    let isDone = false;
    while (!isDone) isDone = await deriving(step);
  }

  async function deleteSessions(
    sessions: readonly number[],
    reason: DeleteReason,
  ): Promise<Deleted> {
    const total = { sessions: 0, events: 0 };
    const rest = [...sessions];
    do {
      const some = rest.splice(0, STEP_UNITS);
      writer.forgetSessions();
      const step = change(() => db.transaction('write', () => startDeletion(db, some, reason)));
      total.sessions += step.sessions;
      total.events += step.events;
      await yieldToCalls();
    } while (rest.length > 0);
    await deleteInSteps();
    return total;
  }

  async function pruneSome(units: readonly Unit[], keepAfter: number): Promise<Deleted> {
    const sessionIds = units.flatMap(({ sessionId }) => sessionId ?? []);
    const deleted = await deleteSessions(filterUnchanged(db, sessionIds, keepAfter), 'retention');
    let { events } = deleted;
    for (const unit of units.filter(({ sessionId }) => sessionId === null)) {
      for (
        let count = deleteLooseEvents(db, unit);
        count > 0;
        count = deleteLooseEvents(db, unit)
      ) {
        events += count;
        checkpointSoon();
        await yieldToCalls();
      }
    }
    return { ...deleted, events };
  }

  /** Any step can delete sources, which the writer may still have in its cache. */
  async function runSteps(steps: Iterable<void>): Promise<void> {
    try {
      for (const _ of steps) {
        writer.forgetSessions();
        checkpointSoon();
        await yieldToCalls();
      }
    } finally {
      writer.forgetSessions();
    }
  }

  function deleteInSteps(): Promise<void> {
    return runSteps(finishDeletion(db, options.path, scrub));
  }

  void deriveInBackground();
  deleting(() => yieldToCalls().then(deleteInSteps)).catch(sendFailure);

  return {
    offset: () => writer.offset,
    commit(group) {
      committed.wake();
      return change(() => writer.commit(group));
    },
    addContent(copies) {
      committed.wake();
      return change(() => db.transaction('write', () => addContent(db, copies)));
    },
    async caughtUp({ part, upTo }) {
      // `deriving` makes `deriveInBackground` wait. That loop would read Events after `upTo`, and
      // each one that is out of order would restart the rebuild of its session.
      await deriving(() => deriveRecent(upTo));
      if (part !== 'recent') await deriveRest({ part, upTo });
    },
    delete: (sessions) => deleting(() => deleteSessions(sessions, 'request')),
    findExpired: (retention, now) => deleting(() => findExpired(db, retention, now)),
    pruneSome: (units, keepAfter) => deleting(() => pruneSome(units, keepAfter)),
    async shrink() {
      await deleting(() => runSteps(deleteUnusedNames(db)));
      while (mergeIndex(db)) await yieldToCalls();
    },
    move(move) {
      writer.forgetSessions();
      return change(() => db.transaction('write', () => moveSessions(db, move)));
    },
    mark: (session, marks) =>
      change(() => db.transaction('write', () => setMarks(db, session, marks))),
    setCheckpoint(name, value) {
      db.run('INSERT OR REPLACE INTO checkpoints VALUES (?, ?)', name, value);
    },
    close: () => db.close(),
  };
}
