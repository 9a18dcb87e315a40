import { deepStrictEqual, ok, rejects } from 'node:assert';

import { isCursor } from '@aepkit/binding/internal';
import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { type CommittedBatch, createHub, type EventLog, type ResolvedCursor } from '@aepkit/hub';

import { variant } from './samples.js';
import { CLOCK_TOLERANCE_MS, type LogCheck, type LogTrial, sendAs } from './trial.js';

const ALL = { type: 'all' } as const;
const SESSION_TAKEN = { code: 'session-taken' };

const seqs = (events: readonly WireEvent[]) => events.map(({ event }) => event.seq);
const committedSeqs = (batches: readonly CommittedBatch[]) =>
  batches.flatMap(({ events }) => seqs(events));
const lossesOf = (batches: readonly CommittedBatch[]) =>
  batches.flatMap(({ loss, offset }) => (loss === undefined ? [] : [{ loss, offset }]));

async function resolve(log: EventLog, cursor: string): Promise<ResolvedCursor> {
  const resolved = await log.resolveCursor(cursor);
  ok(resolved !== undefined, 'the cursor was refused');
  return resolved;
}

/** Takes a cursor from one log, and resumes at it in the one that `next` returns. */
async function checkResume(
  log: EventLog,
  trial: LogTrial,
  next: () => Promise<EventLog>,
): Promise<void> {
  await log.append(trial.events(0));
  const cursor = log.cursor();
  ok(isCursor(cursor) && cursor !== '', 'the cursor is malformed');
  await log.append(trial.events(2, 1));
  const resumed = await next();
  await resumed.append(trial.events(3));
  const { offset, hasGap } = await resolve(resumed, cursor);
  ok(!hasGap, 'the cursor has a gap, though nothing was lost');
  deepStrictEqual(seqs(await trial.replay(resumed, { type: 'offset', offset })), [2, 1, 3]);
}

export const CHECKS: readonly LogCheck[] = [
  {
    name: 'commit-order',
    rule: 'Listeners get batches in call order, before their append resolves',
    async run(log, trial) {
      const batches = trial.watch(log);
      const before = log.offset();
      await Promise.all([[3, 1], [0], [2]].map((each) => log.append(trial.events(...each))));
      deepStrictEqual(committedSeqs(batches), [3, 1, 0, 2]);
      deepStrictEqual(batches.at(-1)?.offset, log.offset());
      ok(log.offset() > before, "the offset didn't grow");
      ok(/^\d{1,15}$/.test(String(log.offset())), 'an offset must be 1 to 15 digits');
    },
  },
  {
    name: 'duplicates',
    rule: 'A repeated Event reaches listeners, but is stored once',
    async run(log, trial) {
      const batches = trial.watch(log);
      deepStrictEqual(await log.append(trial.events(0, 0)), ['admitted', 'duplicate']);
      deepStrictEqual(await log.append(trial.events(0, 1)), ['duplicate', 'admitted']);
      deepStrictEqual(committedSeqs(batches), [0, 0, 0, 1]);
      deepStrictEqual(seqs(await trial.replay(log, ALL)), [0, 1]);
    },
  },
  {
    name: 'exact-text',
    rule: 'An Event is replayed with the text that it came with',
    async run(log, trial) {
      const data = String.raw`, "data":{"z":1.0,"n":12345678901234567890,"s":"\u0000 é 😀","\udc00":"\ud83d"}}`;
      const texts = trial.events(0).map(({ json }) => json.slice(0, -1) + data);
      await log.append(texts.map((text) => parseEvent(text)));
      const replayed = await trial.replay(log.durable === true ? await trial.restart() : log, ALL);
      deepStrictEqual(
        replayed.map(({ json }) => json),
        texts,
      );
    },
  },
  {
    name: 'replay-order',
    rule: 'A replay goes by position, or from an offset by arrival, and ends at upTo',
    async run(log, trial) {
      const offset = log.offset();
      await log.append(trial.events(0, 2, 1));
      const upTo = log.offset();
      await log.append(trial.events(3));
      const positions = [{ session: trial.session, epoch: 0, seq: 0 }];
      deepStrictEqual(seqs(await trial.replay(log, ALL, upTo)), [0, 1, 2]);
      deepStrictEqual(
        seqs(await trial.replay(log, { type: 'positions', positions }, upTo)),
        [1, 2],
      );
      deepStrictEqual(seqs(await trial.replay(log, { type: 'offset', offset }, upTo)), [0, 2, 1]);
    },
  },
  {
    name: 'event-offsets',
    rule: 'A replay from an offset gives each Event the offset at which the rest follows',
    async run(log, trial) {
      const from = { type: 'offset', offset: log.offset() } as const;
      await log.append(trial.events(0, 1));
      const [first] = (await Array.fromAsync(log.replay(from, log.offset()))).flat();
      ok(first?.type === 'event' && first.offset !== undefined, 'an Event has no offset');
      deepStrictEqual(seqs(await trial.replay(log, { ...from, offset: first.offset })), [1]);
    },
  },
  {
    name: 'resume-offsets',
    rule: 'The rest follows an offset from a commit, or from a replay of all that gives one',
    async run(log, trial) {
      const batches = trial.watch(log);
      const before = log.offset();
      await log.append(trial.events(2, 2, 0, 1));
      const readAfter = async (offset: number) =>
        seqs(await trial.replay(log, { type: 'offset', offset }));
      deepStrictEqual(await readAfter(batches[0]?.offsets?.[0] ?? before + 1), [0, 1]);

      const hint = { sessions: new Set([trial.session]) };
      const all = (await Array.fromAsync(log.replay(ALL, log.offset(), hint))).flat();
      const offsets = all.flatMap((step) => (step.type === 'event' ? (step.offset ?? []) : []));
      const sorted = offsets.toSorted((a, b) => a - b);
      deepStrictEqual(offsets, sorted, "a replay of all gives offsets, but isn't in log order");
    },
  },
  {
    name: 'senders',
    rule: "Behind a hub, only a session's first sender can add to it",
    async run(log, trial) {
      const hub = createHub({ events: log });
      await sendAs(hub, 'ada', trial.events(0));
      await rejects(sendAs(hub, 'kim', trial.events(0)), SESSION_TAKEN);
      await rejects(sendAs(hub, 'kim', trial.events(1)), SESSION_TAKEN);
      await sendAs(hub, 'ada', trial.events(2));
      deepStrictEqual(seqs(await trial.replay(log, ALL)), [0, 2]);
      if (log.findSessions === undefined) return;
      const sessions = await log.findSessions(['ada']);
      ok(sessions.includes(trial.session), "findSessions leaves out a sender's newest session");
    },
  },
  {
    name: 'cursor',
    rule: 'A cursor resumes exactly where it was taken',
    run: (log, trial) => checkResume(log, trial, () => Promise.resolve(log)),
  },
  {
    name: 'forged-cursor',
    rule: "A cursor that the log didn't issue is refused without an error",
    async run(log, trial) {
      await log.append(trial.events(0));
      const validCursor = log.cursor();
      for (const forged of [
        '',
        ':',
        '1',
        'other:1',
        `x${validCursor}`,
        validCursor.padEnd(200, '9'),
      ]) {
        deepStrictEqual(await log.resolveCursor(forged), undefined, `it accepted ${forged}`);
      }
    },
  },
  {
    name: 'find-offset',
    rule: 'Starting at a time skips nothing that has arrived since',
    async run(log, trial) {
      const time = Date.now() - CLOCK_TOLERANCE_MS;
      const dated = (seq: number, own: string) =>
        log.append(trial.events(seq).map((wire) => variant(wire, { time: own })));
      await dated(0, '2001-01-01T00:00:00Z');
      await dated(1, '2101-01-01T00:00:00Z');
      const check = async (each: EventLog): Promise<void> => {
        const offset = (await each.findOffset?.(time)) ?? 0;
        const from = { type: 'offset', offset, skipEvicted: true } as const;
        deepStrictEqual(seqs(await trial.replay(each, from)), [0, 1]);
      };
      await check(log);
      await check(await trial.revisit(log));
    },
  },
  {
    name: 'restart',
    rule: 'Events, their deduplication and their senders survive a restart',
    needs: 'durable',
    async run(before, trial) {
      await sendAs(createHub({ events: before }), 'ada', trial.events(0, 1));
      const log = await trial.restart();
      const hub = createHub({ events: log });
      await rejects(sendAs(hub, 'kim', trial.events(3)), SESSION_TAKEN);
      deepStrictEqual(await sendAs(hub, 'ada', trial.events(1, 2)), {
        admissions: ['duplicate', 'admitted'],
      });
      deepStrictEqual(seqs(await trial.replay(log, ALL)), [0, 1, 2]);
    },
  },
  {
    name: 'restart-cursor',
    rule: 'A cursor survives a restart',
    needs: 'durable',
    run: (log, trial) => checkResume(log, trial, () => trial.restart()),
  },
  {
    name: 'missed',
    rule: "An upstream's loss is a commit with an offset of its own, for good",
    async run(first, trial) {
      let log = first;
      await log.append(trial.events(0));
      for (const earliest of [{ session: trial.session, epoch: 0, seq: 5 }, undefined]) {
        const before = log.offset();
        const batches = trial.watch(log);
        await log.missed(earliest);
        const offset = log.offset();
        const cursor = log.cursor();
        ok(offset > before, "the offset didn't grow");
        deepStrictEqual(lossesOf(batches), [{ loss: earliest ?? 'unknown', offset }]);
        if (log.durable === true) log = await trial.restart();
        deepStrictEqual(await log.findLoss(before), offset);
        deepStrictEqual(await log.findLoss(offset), undefined);
        deepStrictEqual(await resolve(log, cursor), { offset, hasGap: false });
        const seq = earliest?.seq ?? 6;
        await log.append(trial.events(seq));
        deepStrictEqual(seqs(await trial.replay(log, { type: 'offset', offset: before })), [seq]);
      }
    },
  },
  {
    name: 'shared-missed',
    rule: 'Every process gets each loss, in its place among the Events',
    needs: 'shared',
    async run(log, trial) {
      const other = await trial.open();
      const watched = [log, other].map((each) => trial.watch(each));
      await log.append(trial.events(0));
      await log.missed();
      await other.missed();
      await log.append(trial.events(1));
      await other.shared?.sync();
      for (const batches of watched) {
        const entries = batches.flatMap(({ loss, events }) => loss ?? (seqs(events) as unknown[]));
        deepStrictEqual(entries, [0, 'unknown', 'unknown', 1]);
      }
    },
  },
  {
    name: 'shared',
    rule: 'After sync, all processes have seen the same commits in the same order',
    needs: 'shared',
    async run(log, trial) {
      const other = await trial.open();
      const localBatches = trial.watch(log);
      const remoteBatches = trial.watch(other);
      await Promise.all(
        [log, other, log, other].map((each, seq) => each.append(trial.events(seq))),
      );
      await Promise.all([log.shared?.sync(), other.shared?.sync()]);
      deepStrictEqual(committedSeqs(localBatches), committedSeqs(remoteBatches));
      deepStrictEqual(committedSeqs(localBatches).sort(), [0, 1, 2, 3]);
      deepStrictEqual(await other.append(trial.events(0)), ['duplicate']);
    },
  },
  {
    name: 'shared-cursor',
    rule: 'A cursor from one process works in another',
    needs: 'shared',
    run: (log, trial) => checkResume(log, trial, () => trial.open()),
  },
];
