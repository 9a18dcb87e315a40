// Small histories with the one right answer to a replay by position (AEP-0003 §5).
import { deepStrictEqual, rejects } from 'node:assert';

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { createHub, type EventLog, type Replayed, type ReplayFrom } from '@aepkit/hub';

import { toRouted, variant } from './samples.js';
import { type LogCheck, type LogTrial, sendAs } from './trial.js';

/** A deeper log would take too long to fill. */
const MAX_DEPTH = 10_000;
const BATCH_EVENTS = 1000;

/**
 * What's stored, the `seq` to resume after or `all`, and the replay. A number is an Event's `seq`,
 * and letters before it change the Event as in {@link CHANGES}. `r` is an Event without a position,
 * `lost5` an upstream's loss before 5, `lost` an unknown one, and `other` another session's. `!5`
 * is a gap marker, and `!` a gap at the end.
 */
type History = readonly [stored: string, after: number | 'all', replayed: string];

const CHANGES: Readonly<Record<string, Partial<AepEvent>>> = {
  /** Another id. */
  a: {},
  b: { source: 'aep://localhost/agent/second' },
  e: { epoch: 1 },
  s: { type: 'session.started' },
};

const ORDER: readonly History[] = [
  ['0 1 2 3', 1, '2 3'],
  ['0 a0', -1, '0 a0'],
  ['1 2 3 0', 1, '2 3'],
  ['r 0 1', -1, '0 1'],
  ['0 1 r 2', 1, 'r 2'],
  ['0 1 2 b0 b1 b2', 0, '1 b1 2 b2'],
];

const JUMPS: readonly History[] = [
  ['5 6', 1, '!5 5 6'],
  ['5 6', -1, '!5 5 6'],
  ['5 6', 4, '5 6'],
  ['s1 2', -1, 's1 2'],
  ['0 1 4 5', 1, '4 5'],
  ['0 1 4 5', 2, '4 5'],
  ['0 1 b2 b3', 0, '1 b2 b3'],
  ['0 1 be0 be1', 0, '1 be0 be1'],
  ['0 1 b7', 1, '!7 b7'],
  ['0 b0 b3 4 b7 9', 0, 'b3 4 b7 9'],
];

const LOSSES: readonly History[] = [
  ['0 1 lost5 5 6', 1, '!5 5 6'],
  ['0 1 lost5 5 6', 0, '1 !5 5 6'],
  ['0 1 lost5 5 6', 4, '5 6'],
  ['0 1 lost5 5 6', 'all', '0 1 5 6'],
  ['0 1 lost 5 lost 9', 0, '1 !5 5 !9 9'],
  ['0 1 lost 2 5', 0, '1 2 5'],
  ['0 1 lost5 5 2 3 4', 0, '1 2 3 4 5'],
  ['0 1 lost se0', 1, '!0 se0'],
  ['0 1 lost5', 0, '1 !5'],
  ['0 1 lost5 2 5', 1, '2 !5 5'],
  ['0 1 5 6 lost5', 0, '1 !5 5 6'],
  ['0 1 lost5 5 lost5', 0, '1 !5 5'],
  ['lost5 s5', 1, '!5 s5'],
  ['0 1 other 4 se0', 0, '1 4 se0'],
];

function toEvent(trial: LogTrial, session: string, word: string): WireEvent[] {
  const [, letters = '', seq = ''] = /^(\D*)(\d*)$/.exec(word) ?? [];
  const changes = Array.from(letters, (letter) => CHANGES[letter]);
  const attributes = Object.assign({ id: `${session} ${word}`, session }, ...changes) as object;
  const events = trial.events(Number(seq)).map((wire) => variant(wire, attributes));
  return word === 'r' ? events.map(toRouted) : events;
}

/** Leaves out a session's end, unless it's certain of a gap. */
function toWords(step: Replayed): string[] {
  if (step.type === 'event') return step.wire.event.id.split(' ').slice(1);
  if (step.type === 'exhausted') return [`!${step.seq}`];
  return step.gap === true && step.after === undefined ? ['!'] : [];
}

async function readWords(log: EventLog, session: string, after: History[1]): Promise<string> {
  const from: ReplayFrom =
    after === 'all'
      ? { type: 'all' }
      : { type: 'positions', positions: [{ session, epoch: 0, seq: after }] };
  const chunks = log.replay(from, log.offset(), { sessions: new Set([session]) });
  return (await Array.fromAsync(chunks))
    .flat()
    .filter((step) => (step.type === 'event' ? step.wire.event : step).session === session)
    .flatMap(toWords)
    .join(' ');
}

function play(histories: readonly History[]): LogCheck['run'] {
  return async (log, trial) => {
    for (const [index, [stored, after, expected]] of histories.entries()) {
      const session = `${trial.session}-${index}`;
      for (const word of stored.split(' ')) {
        const seq = Number(word.slice('lost'.length));
        if (word === 'other') await log.missed({ session: trial.session, epoch: 0, seq: 9 });
        else if (!word.startsWith('lost')) await log.append(toEvent(trial, session, word));
        else await log.missed(seq === 0 ? undefined : { session, epoch: 0, seq });
      }
      const got = await readWords(log, session, after);
      const message = `with "${stored}" stored, a replay from ${after} gave "${got}", not "${expected}"`;
      deepStrictEqual(got, expected, message);
    }
  };
}

export const POSITION_CHECKS: readonly LogCheck[] = [
  {
    name: 'position-order',
    rule: "A resume merges a session's sources by position, and a command follows its anchor",
    run: play(ORDER),
  },
  {
    name: 'position-jumps',
    rule: "A jump in position gets a marker only if the log may have missed its source's start",
    run: play(JUMPS),
  },
  {
    name: 'position-losses',
    rule: "After an upstream's loss, a resume gets the earlier Events, a marker, and the rest",
    run: play(LOSSES),
  },
  {
    name: 'position-depth',
    rule: 'A resume reaches as many positions as the log announces, and gets a marker beyond',
    async run(log, trial) {
      const { session } = trial;
      const depth = Math.min(log.buffer, MAX_DEPTH);
      const seqs = Array.from({ length: depth + 2 }, (_, seq) => String(seq));
      const events = seqs.flatMap((word) => toEvent(trial, session, word));
      while (events.length > 0) await log.append(events.splice(0, BATCH_EVENTS));
      const reached = seqs.slice(2).join(' ');
      deepStrictEqual(await readWords(log, session, 1), reached, 'it withholds an Event');
      if (depth < log.buffer) return;
      deepStrictEqual(await readWords(log, session, 0), `!2 ${reached}`, 'it exceeds its depth');
    },
  },
  {
    name: 'position-duplicates',
    rule: 'An id that comes again at another position, or from another sender, changes no replay',
    async run(log, trial) {
      const { session } = trial;
      const hub = createHub({ events: log });
      const events = toEvent(trial, session, '0');
      await sendAs(hub, 'ada', events);
      await sendAs(
        hub,
        'ada',
        events.map((wire) => variant(wire, { seq: 1 })),
      );
      await rejects(sendAs(hub, 'kim', toEvent(trial, session, '2')), { code: 'session-taken' });
      deepStrictEqual(await readWords(log, session, -1), '0');
    },
  },
];
