// Checks that an erasure removes the text of some sessions, and changes nothing else.
import { deepStrictEqual, ok } from 'node:assert';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import type { EventLog, LogOffset, ReplayFrom } from '@aepkit/hub';
import { wantsSession } from '@aepkit/hub/durable';
import { gate } from '@aepkit/taxonomy';

import { AWKWARD_NAMES, toRouted, variant } from './samples.js';
import type { LogCheck, LogTrial } from './trial.js';

/** Enough for a replay to have several chunks. */
const MANY_EVENTS = 800;

const textsOf = (events: readonly WireEvent[]): string[] => events.map(({ json }) => json);
const lower = (wire: WireEvent): WireEvent => gate(wire, 'none');
const withText = (wire: WireEvent): WireEvent =>
  variant(wire, { capture: 'full', data: { message: 'A secret. '.repeat(50) } });

/** Returns the trial's Events in any session, each with its offset if the replay has one. */
async function readOwn(log: EventLog, trial: LogTrial, from: ReplayFrom) {
  const steps = (await Array.fromAsync(log.replay(from, log.offset()))).flat();
  return steps
    .filter((step) => step.type === 'event')
    .filter(({ wire }) => wire.event.id.startsWith(trial.session))
    .map(({ wire, offset }) => ({ json: wire.json, offset }));
}

async function readTexts(log: EventLog, trial: LogTrial, offset: LogOffset): Promise<string[]> {
  return (await readOwn(log, trial, { type: 'offset', offset })).map(({ json }) => json);
}

/** Events that a log may store in different ways. Only the last has nothing to erase. */
function createMixture(trial: LogTrial): WireEvent[] {
  const make = (seq: number, change: (wire: WireEvent) => WireEvent) =>
    trial.events(seq).map(change);
  return [
    ...make(10, (wire) => toRouted(withText(wire))),
    ...make(0, withText),
    // Its line grows, since it has to say that its level is `none`.
    ...make(1, (wire) => wire),
    ...make(11, (wire) => toRouted(withText(wire))),
    ...make(2, (wire) => variant(withText(wire), { capture: 'none' })),
    ...make(3, (wire) => parseEvent(`${withText(wire).json.slice(0, -1)}, "subject":"\\u00e9"}`)),
    ...make(4, (wire) => variant(wire, { capture: 'none' })),
  ];
}

export const ERASE_CHECKS: readonly LogCheck[] = [
  {
    name: 'erase',
    rule: 'An erased Event is replayed without its text, at the same place, even after a resend',
    needs: 'erase',
    async run(first, trial) {
      const { session } = trial;
      const start = { type: 'offset', offset: first.offset() } as const;
      // Only a durable log has to store the first, which has no position and follows none.
      const events = createMixture(trial).slice(first.durable === true ? 0 : 1);
      await first.append(events);
      const cursor = first.cursor();
      const end = first.offset();
      const positions = [{ session, epoch: 0, seq: 0 }];
      const starts: ReplayFrom[] = [start, { type: 'all' }, { type: 'positions', positions }];
      const readAll = (log: EventLog) =>
        Promise.all(starts.map((from) => readOwn(log, trial, from)));
      const before = await readAll(first);
      const logs = first.shared === undefined ? [first] : [first, await trial.open()];

      const erased = { events: events.length - 1, sessions: 1 };
      deepStrictEqual(await first.erase?.(session, { dryRun: true }), erased);
      for (const log of logs) deepStrictEqual(await readAll(log), before, 'a dry run has erased');
      deepStrictEqual(await first.erase?.(session), erased);
      deepStrictEqual(first.offset(), end, 'the erasure has moved the offset');

      const after = before.map((steps) =>
        steps.map((step) => ({ ...step, json: lower(parseEvent(step.json)).json })),
      );
      for (const log of logs) deepStrictEqual(await readAll(log), after);
      const log = await trial.revisit(first);
      deepStrictEqual(new Set(await log.append(events)), new Set(['duplicate']));
      deepStrictEqual(await readAll(log), after);
      deepStrictEqual(await log.resolveCursor(cursor), { offset: end, hasGap: false });
      deepStrictEqual(await log.erase?.(session), { events: 0, sessions: 0 });
    },
  },
  {
    name: 'erase-prefixes',
    rule: 'An erasure covers the sessions under its prefix, which is plain text, and no others',
    needs: 'erase',
    async run(log, trial) {
      const offset = log.offset();
      const prefixes = AWKWARD_NAMES.map((name) => `${trial.session}${name}`);
      const sessions = [...prefixes, `${trial.session}ab`].flatMap((prefix) =>
        ['', '-1', '/x', '0', '/\u{10ffff}'].map((end) => prefix + end),
      );
      let events = sessions.flatMap((session, index) =>
        trial.events(index).map((wire) => variant(withText(wire), { session, seq: 0 })),
      );
      await log.append(events);
      for (const prefix of prefixes.toReversed()) {
        const hint = { sessionPrefixes: [prefix] };
        const next = events.map((wire) =>
          wantsSession(hint, wire.event.session ?? '') ? lower(wire) : wire,
        );
        const count = next.filter(({ json }, index) => json !== events[index]?.json).length;
        deepStrictEqual(await log.erase?.(prefix), { events: count, sessions: count });
        deepStrictEqual(await readTexts(log, trial, offset), textsOf(next));
        events = next;
      }
    },
  },
  {
    name: 'erase-slash',
    rule: 'A prefix means the same with and without its slash, but a second slash is part of it',
    needs: 'erase',
    async run(log, trial) {
      const { session } = trial;
      const offset = log.offset();
      const events = ['0', '', '/a', '/', '//a'].flatMap((end, index) =>
        trial
          .events(index)
          .map((wire) => variant(withText(wire), { session: session + end, seq: 0 })),
      );
      await log.append(events);
      for (const prefix of [session, `${session}/`]) {
        deepStrictEqual(await log.erase?.(prefix, { dryRun: true }), { events: 4, sessions: 4 });
      }
      for (const [end, kept] of [
        ['//', 3],
        ['/', 1],
      ] as const) {
        deepStrictEqual(await log.erase?.(session + end), { events: 2, sessions: 2 });
        const expected = events.map((wire, index) => (index < kept ? wire : lower(wire)));
        deepStrictEqual(await readTexts(log, trial, offset), textsOf(expected));
      }
    },
  },
  {
    name: 'erase-overlap',
    rule: 'Appends and replays that overlap with an erasure lose nothing',
    needs: 'erase',
    async run(first, trial) {
      const offset = first.offset();
      const seqs = Array.from({ length: MANY_EVENTS }, (_, seq) => seq);
      const events = trial.events(...seqs).map(withText);
      const others = trial
        .events(MANY_EVENTS)
        .map((wire) => variant(withText(wire), { session: `${trial.session}0`, seq: 0 }));
      await first.append(events);

      const read: WireEvent[] = [];
      let hasErased = false;
      for await (const chunk of first.replay({ type: 'offset', offset }, first.offset())) {
        read.push(...chunk.flatMap((step) => (step.type === 'event' ? step.wire : [])));
        if (!hasErased) await Promise.all([first.erase?.(trial.session), first.append(others)]);
        hasErased = true;
      }
      ok(hasErased, 'the replay was empty');
      const lowered = textsOf(events.map(lower));
      deepStrictEqual(textsOf(read.map(lower)), lowered);
      const log = await trial.revisit(first);
      deepStrictEqual(await readTexts(log, trial, offset), [...lowered, ...textsOf(others)]);
    },
  },
];
