// `followLog` has one implementation, but it relies on the log's offsets, bookmarks and leases.
import { deepStrictEqual } from 'node:assert';

import { type EventLog, type Follower, followLog } from '@aepkit/hub';

import type { LogCheck, LogTrial } from './trial.js';

/** Follows logs under one name, and records what its followers have handled. */
class Recorder {
  readonly seqs: (number | undefined)[] = [];
  readonly errors: unknown[] = [];
  isFailing = false;
  readonly #trial: LogTrial;

  constructor(trial: LogTrial) {
    this.#trial = trial;
  }

  follow(log: EventLog): Follower {
    return followLog(
      log,
      this.#trial.session,
      ({ events }) => {
        if (this.isFailing) throw new Error('the handler is down');
        this.seqs.push(...events.map(({ event }) => event.seq));
      },
      { onError: (error) => this.errors.push(error) },
    );
  }

  async expect(...seqs: number[]): Promise<void> {
    await this.#trial.until(() => this.seqs.length >= seqs.length);
    deepStrictEqual(this.seqs, seqs);
  }
}

/** Lets a follower fail and close, and continues in the log that `next` returns. */
async function checkHandover(
  log: EventLog,
  trial: LogTrial,
  next: () => Promise<EventLog>,
): Promise<void> {
  const recorder = new Recorder(trial);
  const first = recorder.follow(log);
  await log.append(trial.events(0));
  await recorder.expect(0);
  recorder.isFailing = true;
  await log.append(trial.events(2));
  await trial.until(() => recorder.errors.length > 0);
  await first.close();
  await log.append(trial.events(1));

  recorder.isFailing = false;
  const resumed = await next();
  const second = recorder.follow(resumed);
  await resumed.append(trial.events(3));
  await recorder.expect(0, 2, 1, 3).finally(() => second.close());
}

export const FOLLOW_CHECKS: readonly LogCheck[] = [
  {
    name: 'follow',
    rule: 'A new follower gets each later Event in log order, even if its handler fails for a while',
    async run(log, trial) {
      const recorder = new Recorder(trial);
      await log.append(trial.events(0));
      recorder.isFailing = true;
      const follower = recorder.follow(log);
      await log.append(trial.events(2, 2));
      await trial.until(() => recorder.errors.length > 0);
      await log.append(trial.events(0, 1));
      recorder.isFailing = false;
      await recorder.expect(2, 1).finally(() => follower.close());
    },
  },
  {
    name: 'follow-handover',
    rule: 'The next follower of a name starts with the first Event that was not handled',
    run: (log, trial) => checkHandover(log, trial, () => Promise.resolve(log)),
  },
  {
    name: 'restart-follow',
    rule: "A follower's place survives a restart",
    needs: 'durable',
    run: (log, trial) => checkHandover(log, trial, () => trial.restart()),
  },
  {
    name: 'shared-follow',
    rule: 'Of the followers of a name in several processes, only one is active at a time',
    needs: 'shared',
    async run(log, trial) {
      const recorder = new Recorder(trial);
      const first = recorder.follow(log);
      await log.append(trial.events(0));
      await recorder.expect(0);
      const other = await trial.open();
      const second = recorder.follow(other);
      await other.append(trial.events(0, 1));
      await recorder.expect(0, 1);
      await first.close();
      await log.append(trial.events(2));
      await recorder.expect(0, 1, 2).finally(() => second.close());
    },
  },
];
