// Checks of what a log must keep: at its limits, and when calls overlap.
import { deepStrictEqual, ok } from 'node:assert';

import type { WireEvent } from '@aepkit/envelope';
import type { EventLog, LogOffset, Replayed, ReplayFrom, ReplayHint } from '@aepkit/hub';
import { wantsSession } from '@aepkit/hub/durable';
import { replayRemaining } from '@aepkit/hub/internal';

import { AWKWARD_NAMES, toHeartbeat, toRouted, variant } from './samples.js';
import type { LogCheck, LogTrial } from './trial.js';

/** One more than a log in memory keeps by default. */
const MANY_SESSIONS = 1001;
/** Deeper sessions aren't filled. */
const MAX_DEPTH = 10_000;
const BATCH_EVENTS = 500;

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const idsOf = (events: readonly WireEvent[]): string[] => events.map(({ event }) => event.id);
const sessionOf = ({ event }: WireEvent): string => event.session ?? '';
const eventsOf = (steps: readonly Replayed[]) => steps.filter((step) => step.type === 'event');

async function appendAll(log: EventLog, events: readonly WireEvent[]): Promise<void> {
  for (let from = 0; from < events.length; from += BATCH_EVENTS) {
    await log.append(events.slice(from, from + BATCH_EVENTS));
  }
}

/** Returns the id of each Event after an offset, and `gap` where the log reports one. */
async function readAfter(log: EventLog, offset: LogOffset): Promise<string[]> {
  const chunks = await Array.fromAsync(replayRemaining(log, offset, log.offset()));
  return chunks.flatMap((chunk) =>
    chunk === 'gap' ? chunk : eventsOf(chunk).map(({ wire }) => wire.event.id),
  );
}

async function readFromCursor(log: EventLog, cursor: string): Promise<string[]> {
  const resolved = await log.resolveCursor(cursor);
  ok(resolved?.hasGap === false, 'the cursor was refused, or has a gap');
  return await readAfter(log, resolved.offset);
}

/** Returns the ids of the trial's Events, in any session. */
async function readOwn(
  log: EventLog,
  trial: LogTrial,
  from: ReplayFrom,
  hint?: ReplayHint,
): Promise<string[]> {
  const steps = (await Array.fromAsync(log.replay(from, log.offset(), hint))).flat();
  return eventsOf(steps)
    .map(({ wire }) => wire.event.id)
    .filter((id) => id.startsWith(trial.session));
}

async function resumeAfter(log: EventLog, { session }: LogTrial, seq: number) {
  const positions = [{ session, epoch: 0, seq }];
  const replay = log.replay({ type: 'positions', positions }, log.offset());
  const steps = (await Array.fromAsync(replay)).flat();
  return {
    events: eventsOf(steps).length,
    gapsUntil: steps.flatMap((step) => (step.type === 'exhausted' ? step.seq : [])),
  };
}

export const KEEP_CHECKS: readonly LogCheck[] = [
  {
    name: 'many-sessions',
    rule: 'A consumer that misses 1,001 sessions gets all of them, or from memory a gap and the rest',
    async run(first, trial) {
      const offset = first.offset();
      const events = trial
        .events(...range(MANY_SESSIONS))
        .map((wire) => variant(wire, { session: wire.event.id, seq: 0 }));
      await appendAll(first, events);
      const log = first.durable === true ? await trial.restart() : first;
      const read = await readAfter(log, offset);
      const hasEvicted = log.durable !== true && read[0] === 'gap' && read.length > 1;
      deepStrictEqual(
        read,
        hasEvicted ? ['gap', ...idsOf(events).slice(1 - read.length)] : idsOf(events),
      );
      if (log.durable !== true) return;
      const ids = idsOf(events);
      const start = { type: 'offset', offset } as const;
      deepStrictEqual(new Set(await readOwn(log, trial, { type: 'all' })), new Set(ids));
      deepStrictEqual(await readOwn(log, trial, start, { sessions: new Set(ids) }), ids);
      deepStrictEqual(await readOwn(log, trial, start, { typePrefixes: ['progress.'] }), ids);
      deepStrictEqual(await readOwn(log, trial, start, { severities: new Set(['info']) }), ids);
      deepStrictEqual(await log.append(events.slice(0, 1)), ['duplicate']);
    },
  },
  {
    name: 'session-prefixes',
    rule: 'A replay that is given prefixes leaves out no Event of the sessions under them',
    async run(first, trial) {
      const offset = first.offset();
      const prefixes = AWKWARD_NAMES.map((name) => `${trial.session}${name}`);
      const events = prefixes
        .flatMap((prefix) =>
          ['', '-1', '/', '/1', '0', '/1/2/3', '/\u{10ffff}'].map((end) => prefix + end),
        )
        .flatMap((session, index) =>
          trial.events(index).map((wire) => variant(wire, { session, seq: 0 })),
        );
      await first.append(events);
      const log = first.durable === true ? await trial.restart() : first;
      const sessions = new Set(events.filter((_, index) => index % 2 === 0).map(sessionOf));
      const hints = [
        ...prefixes.map((prefix) => ({ sessionPrefixes: [prefix] })),
        ...['/', '//'].map((end) => ({ sessionPrefixes: [trial.session + end] })),
        { sessionPrefixes: prefixes },
        { sessionPrefixes: prefixes, sessions },
      ];
      for (const hint of hints) {
        const wanted = idsOf(events.filter((wire) => wantsSession(hint, sessionOf(wire))));
        // A log may ignore the hint.
        const read = async (from: ReplayFrom) =>
          (await readOwn(log, trial, from, hint)).filter((id) => wanted.includes(id));
        deepStrictEqual(await read({ type: 'offset', offset }), wanted);
        deepStrictEqual((await read({ type: 'all' })).sort(), wanted.sort());
      }
    },
  },
  {
    name: 'depth',
    rule: "A session's last `buffer` Events can be replayed, and a marker reports what can't",
    async run(log, trial) {
      const depth = Math.min(log.buffer, MAX_DEPTH);
      await appendAll(log, trial.events(...range(depth + 2)));
      deepStrictEqual(await resumeAfter(log, trial, 1), { events: depth, gapsUntil: [] });
      const beyond = await resumeAfter(log, trial, 0);
      if (beyond.events === depth + 1) deepStrictEqual(beyond.gapsUntil, []);
      else deepStrictEqual(beyond, { events: depth, gapsUntil: [2] });
      if (log.durable !== true) return;
      const all = await trial.replay(log, { type: 'all' });
      deepStrictEqual(all.length, depth + 2, 'a replay of all leaves out stored Events');
    },
  },
  {
    name: 'sessionless',
    rule: 'An Event without a session reaches listeners, but no replay, and leaves no gap',
    async run(first, trial) {
      const batches = trial.watch(first);
      const before = first.cursor();
      const events = trial.events(0, 1);
      const mixed = events.flatMap((wire) => [toHeartbeat(wire), wire]);
      const admissions = await first.append(mixed);
      deepStrictEqual(admissions, ['unbuffered', 'admitted', 'unbuffered', 'admitted']);
      deepStrictEqual(idsOf(batches.flatMap((batch) => batch.events)), idsOf(mixed));
      await first.append(trial.events(2).map(toHeartbeat));
      const after = first.cursor();

      const log = first.durable === true ? await trial.restart() : first;
      const later = trial.events(2);
      await log.append(later);
      const ids = idsOf([...events, ...later]);
      const positions = [{ session: trial.session, epoch: 0, seq: 0 }];
      deepStrictEqual(await readOwn(log, trial, { type: 'all' }), ids);
      deepStrictEqual(await readOwn(log, trial, { type: 'positions', positions }), ids.slice(1));
      deepStrictEqual(await readFromCursor(log, before), ids);
      deepStrictEqual(await readFromCursor(log, after), idsOf(later));
    },
  },
  {
    name: 'restart-sessionless',
    rule: 'An Event without a session is stored, so its resend is a duplicate, even after a restart',
    needs: 'durable',
    async run(log, trial) {
      const heartbeats = trial.events(0).map(toHeartbeat);
      deepStrictEqual(await log.append([...heartbeats, ...heartbeats]), [
        'unbuffered',
        'duplicate',
      ]);
      deepStrictEqual(await log.append(heartbeats), ['duplicate']);
      deepStrictEqual(await (await trial.restart()).append(heartbeats), ['duplicate']);
    },
  },
  {
    name: 'stale-epoch',
    rule: 'In a durable log, a cursor gets an Event of an earlier epoch, or from before a loss',
    needs: 'durable',
    async run(first, trial) {
      await first.append(trial.events(0).map((wire) => variant(wire, { epoch: 2 })));
      await first.missed({ session: trial.session, epoch: 2, seq: 5 });
      const offset = first.offset();
      const stale = trial.events(1);
      await first.append(stale);
      deepStrictEqual(await readAfter(await trial.restart(), offset), idsOf(stale));
    },
  },
  {
    name: 'unanchored',
    rule: 'A cursor gets an Event without a position, even if its session has no other',
    async run(log, trial) {
      const cursor = log.cursor();
      const events = trial.events(0).map(toRouted);
      deepStrictEqual(await log.append(events), ['admitted']);
      deepStrictEqual(await readFromCursor(log, cursor), idsOf(events));
    },
  },
  {
    name: 'overlapping-appends',
    rule: 'Of overlapping appends with the same source and id, only the first is stored',
    async run(log, trial) {
      const offset = log.offset();
      const events = trial.events(0);
      const others = events.map((wire) => variant(wire, { source: `${wire.event.source}/other` }));
      const admissions = await Promise.all(
        [events, others, events].map((each) => log.append(each)),
      );
      deepStrictEqual(admissions, [['admitted'], ['admitted'], ['duplicate']]);
      deepStrictEqual(await readAfter(log, offset), idsOf([...events, ...others]));
    },
  },
  {
    name: 'overlapping-replay',
    rule: 'A replay gets each Event up to its end once, whatever is appended between its chunks',
    async run(log, trial) {
      const offset = log.offset();
      const count = Math.min(log.buffer >> 1, 600);
      const events = trial.events(...range(count));
      await appendAll(log, events);
      let seq = count;
      for (const from of [{ type: 'offset', offset }, { type: 'all' }] as const) {
        const expected = idsOf(trial.events(...range(seq)));
        const read: WireEvent[] = [];
        for await (const chunk of log.replay(from, log.offset(), {
          sessions: new Set([trial.session]),
        })) {
          read.push(...eventsOf(chunk).map(({ wire }) => wire));
          if (seq >= 2 * count) continue;
          await log.append(trial.events(seq));
          seq += 1;
        }
        deepStrictEqual(
          idsOf(read.filter(({ event }) => event.session === trial.session)),
          expected,
        );
      }
    },
  },
  {
    name: 'commit-cursor',
    rule: 'A cursor taken during a commit continues after it, even if more appends are waiting',
    async run(log, trial) {
      const taken: { cursor: string; offset: LogOffset }[] = [];
      let next: Promise<unknown> | undefined;
      log.onCommit(({ offset }) => {
        next ??= log.append(trial.events(1));
        taken.push({ cursor: log.cursor(), offset });
      });
      await log.append(trial.events(0, 0));
      await next;
      const [first] = taken;
      ok(first !== undefined, 'the listener was not called');
      for (const { cursor, offset } of taken) {
        deepStrictEqual(await log.resolveCursor(cursor), { offset, hasGap: false });
      }
      deepStrictEqual(await readAfter(log, first.offset), idsOf(trial.events(1)));
    },
  },
  {
    name: 'close',
    rule: 'An append that overlaps with closing the log is either stored or rejected',
    needs: 'durable',
    async run(before, trial) {
      const offset = before.offset();
      const events = trial.events(0, 1);
      const [[append], log] = await Promise.all([
        Promise.allSettled([before.append(events)]),
        trial.restart(),
      ]);
      if (append.status === 'fulfilled') {
        deepStrictEqual(await readAfter(log, offset), idsOf(events));
      }
    },
  },
];
