// Checks of what named consumers need: a place that's saved, and the time of the Event after it.
import { deepStrictEqual, ok } from 'node:assert';

import type { EventLog, Names } from '@aepkit/hub';

import { AWKWARD_NAMES, toHeartbeat, variant } from './samples.js';
import { CLOCK_TOLERANCE_MS, type LogCheck, type LogTrial } from './trial.js';

const MAX_NAME_LENGTH = 200;
const MAX_TEXT_LENGTH = 16_384;
const RACERS_PER_PROCESS = 4;

function namesOf({ names }: EventLog): Names {
  ok(names !== undefined, 'the log must have names each time that it is opened');
  return names;
}

async function listOwn(log: EventLog, { session }: LogTrial): Promise<Map<string, string>> {
  return new Map([...(await namesOf(log).list())].filter(([name]) => name.startsWith(session)));
}

export const NAME_CHECKS: readonly LogCheck[] = [
  {
    name: 'names',
    rule: 'Names are created, changed and deleted only as expected, outside the order of Events',
    needs: 'names',
    async run(first, trial) {
      const { session } = trial;
      const batches = trial.watch(first);
      const offset = first.offset();
      const names = namesOf(first);
      const steps = [
        ['old', 'new', false],
        [undefined, undefined, true],
        [undefined, '', true],
        [undefined, 'new', false],
        [undefined, undefined, false],
        ['', 'old', true],
        ['', undefined, false],
        ['old', 'old', true],
        ['old', undefined, true],
        ['old', 'new', false],
        [undefined, 'again', true],
        ['again', undefined, true],
      ] as const;
      for (const [expected, next, result] of steps) {
        const isSet = await names.compareAndSet(session, expected, next);
        ok(isSet === result, `changing ${expected} to ${next} returned ${isSet}`);
      }

      const kept = new Map(
        AWKWARD_NAMES.map((text) => [`${session} ${text}`.slice(0, MAX_NAME_LENGTH), text]),
      ).set(`${session} long`, '語'.repeat(MAX_TEXT_LENGTH));
      for (const [name, text] of kept) await names.compareAndSet(name, undefined, text);
      await first.shared?.sync();
      deepStrictEqual([first.offset(), batches], [offset, []], 'a save was a commit');
      await first.setBookmark(session, 'not a name');

      const log = first.durable === true ? await trial.restart() : first;
      deepStrictEqual(await listOwn(log, trial), kept);
      deepStrictEqual(await namesOf(log).get(session), undefined);
      for (const [name, text] of kept) deepStrictEqual(await namesOf(log).get(name), text);
    },
  },
  {
    name: 'names-race',
    rule: 'Of several calls that expect the same text, in any process, exactly one succeeds',
    needs: 'names',
    async run(first, trial) {
      const { session } = trial;
      const logs = first.shared === undefined ? [first] : [first, await trial.open()];
      const racers = logs.flatMap((log) =>
        Array.from({ length: RACERS_PER_PROCESS }, () => namesOf(log)),
      );
      let current: string | undefined;
      for (const round of ['create', 'change', 'delete']) {
        const texts = racers.map((_, index) =>
          round === 'delete' ? undefined : `${round} ${index}`,
        );
        const results = await Promise.all(
          racers.map((names, index) => names.compareAndSet(session, current, texts[index])),
        );
        deepStrictEqual(results.filter(Boolean).length, 1, `not exactly one could ${round} it`);
        current = texts[results.indexOf(true)];
        for (const log of logs) {
          deepStrictEqual(await namesOf(log).get(session), current);
          deepStrictEqual((await listOwn(log, trial)).get(session), current);
        }
      }
    },
  },
  {
    name: 'find-time',
    rule: 'An offset is dated by when the next Event that can be replayed arrived, if there is one',
    needs: 'findTime',
    async run(first, trial) {
      const start = first.offset();
      deepStrictEqual(await first.findTime?.(start), undefined);
      const earliest = Date.now() - CLOCK_TOLERANCE_MS;
      const time = '2001-01-01T00:00:00Z';
      const events = trial.events(0, 1).map((wire) => variant(wire, { time }));
      await first.missed();
      await first.append(events.slice(0, 1));
      const middle = first.offset();
      await first.append(events);
      const latest = Date.now() + CLOCK_TOLERANCE_MS;
      const end = first.offset();
      await first.append([...events, ...events.map(toHeartbeat)]);
      await first.missed();

      const check = async (log: EventLog): Promise<void> => {
        for (const offset of [start, middle]) {
          const found = (await log.findTime?.(offset)) ?? NaN;
          ok(found >= earliest && found <= latest, `${found} isn't when the Event arrived`);
        }
        for (const offset of [end, log.offset()]) {
          deepStrictEqual(await log.findTime?.(offset), undefined);
        }
      };
      await check(first);
      await check(await trial.revisit(first));
    },
  },
];
