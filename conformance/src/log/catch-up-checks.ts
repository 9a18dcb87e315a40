// Checks that a consumer or a link can stop anywhere, and carry on from there.
import { deepStrictEqual, ok } from 'node:assert';

import { callbackSink, createHub, type EventLog } from '@aepkit/hub';

import type { LogCheck, LogTrial } from './trial.js';

const GAP = Symbol('gap');

/** An Event's `seq`, a cursor or a gap. */
type Received = number | undefined | string | typeof GAP;

/** Returns the Events and cursors of a replay of the trial's session, through a hub. */
async function subscribe(log: EventLog, trial: LogTrial, cursor: string): Promise<Received[]> {
  const received: Received[] = [];
  const sink = {
    ...callbackSink(({ seq }) => received.push(seq)),
    cursor: (text: string) => void received.push(text),
    gap: () => void received.push(GAP),
  };
  const principal = { name: 'ada', scopes: new Set(['observe'] as const), authenticated: true };
  const filter = { value: { session: trial.session } };
  const connection = createHub({ events: log }).connect({ sink, principal });
  await connection.subscribe({ id: 'all', from: 'all', live: false, filter, cursor }).done;
  return received;
}

export const CATCH_UP_CHECKS: readonly LogCheck[] = [
  {
    name: 'first-cursor',
    rule: 'Behind a hub, a replay of all starts with a cursor, which resumes before the first Event',
    async run(log, trial) {
      await log.append(trial.events(0, 2, 1));
      const [cursor] = await subscribe(log, trial, '');
      ok(typeof cursor === 'string', 'an Event came before the first cursor');
      const resumed = await subscribe(log, trial, cursor);
      // The replay may pass a loss that an earlier check has recorded.
      const hasLoss = (await log.findLoss(0)) !== undefined;
      ok(hasLoss || !resumed.includes(GAP), 'the cursor was refused, or has a gap');
      deepStrictEqual(
        resumed.filter((each) => typeof each === 'number'),
        [0, 2, 1],
      );
    },
  },
  {
    name: 'bookmarks',
    rule: 'A bookmark keeps its latest text, across a restart and apart from other names',
    async run(first, trial) {
      const names = ['a', 'b', 'unused'].map((name) => `${trial.session} ${name}`);
      const [a = '', b = ''] = names;
      await first.setBookmark(a, 'old');
      await first.append(trial.events(0));
      await first.setBookmark(a, 'new');
      await first.setBookmark(b, '');
      const log = first.durable === true ? await trial.restart() : first;
      const texts = await Promise.all(names.map((name) => log.bookmark(name)));
      deepStrictEqual(texts, ['new', '', undefined]);
    },
  },
];
