// Checks that one sender can't harm another, or act in its name.
import { deepStrictEqual, ok, rejects } from 'node:assert';

import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { callbackSink, createHub, createRouter, type EventLog } from '@aepkit/hub';
import { MAX_SOURCES } from '@aepkit/hub/internal';

import { type LogCheck, type LogTrial, principalOf } from './trial.js';

/** More than any of our logs keeps in memory by default. */
const FLOOD_SESSIONS = 1100;
const MAX_DEPTH = 10_000;
const ALL = { type: 'all' } as const;
const REFUSED = { code: 'command-refused' };

/** A hub in front of the log, whose agent `ada` has claimed the trial's session. */
async function openHub(log: EventLog, trial: LogTrial) {
  const hub = createHub({ events: log, commands: createRouter() });
  const delivered: WireEvent[] = [];
  const peer = (name: string) => ({
    id: name,
    role: 'both' as const,
    principal: principalOf(name),
    capabilities: { control: { accepts: ['control.cancel'] } },
    send: (command: WireEvent) => void delivered.push(command),
  });
  const send = (name: string, events: readonly WireEvent[]) =>
    hub.ingest(events, { principal: principalOf(name), via: 'connection', connection: peer(name) });

  hub.connect({ sink: callbackSink(() => 0), principal: principalOf('ada'), peer: peer('ada') });
  await send('ada', trial.events(0, 1));
  return { hub, send, delivered };
}

/** Returns the trial's Event with this `seq`, with other attributes. */
function vary(trial: LogTrial, seq: number, attributes: Record<string, unknown>): WireEvent[] {
  return trial.events(seq).map(({ event }) => {
    const json = JSON.stringify({ ...event, ...attributes });
    return wireEvent(JSON.parse(json) as AepEvent);
  });
}

function flood(trial: LogTrial): WireEvent[] {
  const sessions = Array.from({ length: FLOOD_SESSIONS }, (_, i) => `${trial.session}-flood-${i}`);
  return sessions.flatMap((session) => vary(trial, 0, { id: session, session }));
}

async function expectKept(log: EventLog, trial: LogTrial): Promise<void> {
  const positions = [{ session: trial.session, epoch: 0, seq: 0 }];
  const events = await trial.replay(log, { type: 'positions', positions });
  deepStrictEqual(
    events.map(({ event }) => event.seq),
    [1],
    'an innocent sender lost its Events',
  );
}

export const SENDER_CHECKS: readonly LogCheck[] = [
  {
    name: 'flood',
    rule: "A flood of sessions doesn't evict a sender that has fewer",
    async run(log, trial) {
      const { send } = await openHub(log, trial);
      await send('kim', flood(trial));
      await expectKept(log, trial);
      if (log.durable === true) await expectKept(await trial.restart(), trial);
    },
  },
  {
    name: 'old-duplicates',
    rule: 'A log with deduplicatesAll recognizes an Event after a flood and a restart',
    needs: 'deduplicatesAll',
    async run(first, trial) {
      await first.append(trial.events(0));
      await first.append(flood(trial));
      const log = first.durable === true ? await trial.restart() : first;
      deepStrictEqual(await log.append(trial.events(0)), ['duplicate']);
    },
  },
  {
    name: 'late-duplicates',
    rule: 'A log with deduplicatesAll recognizes an Event from beyond its depth, or before a loss',
    needs: 'deduplicatesAll',
    async run(log, trial) {
      const depth = Math.min(log.buffer, MAX_DEPTH);
      await log.append(trial.events(...Array.from({ length: depth + 1 }, (_, i) => i + 1)));
      await log.append(trial.events(0));
      deepStrictEqual(await log.append(trial.events(0, 1)), ['duplicate', 'duplicate']);
      await log.missed({ session: trial.session, epoch: 0, seq: depth + 5 });
      deepStrictEqual(await log.append(trial.events(depth)), ['duplicate']);
    },
  },
  {
    name: 'old-session',
    rule: 'After its own flood and a restart, a session has its owner, and its Events or a marker',
    needs: 'durable',
    async run(first, trial) {
      const { session } = trial;
      await (await openHub(first, trial)).send('ada', flood(trial));
      const log = await trial.restart();
      const positions = [{ session, epoch: 0, seq: 0 }];
      const replay = log.replay({ type: 'positions', positions }, log.offset());
      const [step] = (await Array.fromAsync(replay)).flat();
      ok(step?.type === 'event' || step?.type === 'exhausted', 'it skipped an Event silently');
      deepStrictEqual((await trial.replay(log, ALL)).length, 2);
      if (log.findOwner !== undefined) deepStrictEqual(await log.findOwner(session), 'ada');
    },
  },
  {
    name: 'sources',
    rule: `Behind a hub, a session has at most ${MAX_SOURCES} sources`,
    async run(log, trial) {
      const { send } = await openHub(log, trial);
      const from = (number: number) => vary(trial, number, { source: `aep://localhost/${number}` });
      const others = Array.from({ length: MAX_SOURCES - 1 }, (_, i) => from(i + 2)).flat();
      // Another sender's attempts must not use up the owner's sources.
      await rejects(send('kim', from(99)), { code: 'session-taken' });
      await rejects(send('ada', [...others, ...from(99)]), { code: 'limit-exceeded' });
      await send('ada', others);
      await rejects(send('ada', from(99)), { code: 'limit-exceeded' });
      await send('ada', trial.events(100));
      deepStrictEqual((await trial.replay(log, ALL)).length, MAX_SOURCES + 2);
    },
  },
  {
    name: 'command-ids',
    rule: "A command is delivered only if it's stored, or is its sender's retry of the stored one",
    async run(first, trial) {
      const command = (id: number, scope = 'session') =>
        vary(trial, id, { type: 'control.cancel', seq: undefined, data: { scope } });
      const original = command(7);
      await (await openHub(first, trial)).send('kim', original);

      const log = first.durable === true ? await trial.restart() : first;
      const { send, delivered } = await openHub(log, trial);
      const batches = trial.watch(log);
      await rejects(send('kim', command(1)), REFUSED, "it accepted another Event's id");
      await rejects(send('kim', command(7, 'run')), REFUSED, 'it accepted a changed command');
      await rejects(send('lee', original), REFUSED, "it accepted another sender's command");
      deepStrictEqual([delivered, batches], [[], []], 'a refused command was passed on');

      const retry = command(7);
      await send('kim', retry);
      deepStrictEqual(delivered.splice(0), retry);
      await Promise.allSettled([send('kim', command(8)), send('lee', command(8))]);
      deepStrictEqual(delivered.length, 1, 'two commands with one id were both delivered');
    },
  },
  {
    name: 'command-after-flood',
    rule: "A command is stored even if its session's Events have been evicted",
    async run(log, trial) {
      const { send, delivered } = await openHub(log, trial);
      await send('ada', flood(trial));
      const offset = log.offset();
      const command = vary(trial, 7, { type: 'control.cancel', seq: undefined, data: {} });
      await send('kim', command);
      const stored = await trial.replay(log, { type: 'offset', offset });
      deepStrictEqual([delivered.length, stored.length], [1, 1]);
    },
  },
  {
    name: 'backfill',
    rule: 'In a durable log, a cursor gets an Event however far back in its session it belongs',
    needs: 'durable',
    async run(log, trial) {
      const depth = Math.min(log.buffer, MAX_DEPTH);
      await log.append(trial.events(...Array.from({ length: depth }, (_, i) => i + 1)));
      const offset = log.offset();
      await log.append(trial.events(0));
      deepStrictEqual((await trial.replay(log, { type: 'offset', offset })).length, 1);
    },
  },
  {
    name: 'missed-owner',
    rule: "Behind a hub, an upstream can't report a loss in another sender's session",
    async run(log, trial) {
      const { hub } = await openHub(log, trial);
      const offset = log.offset();
      await hub.missed(principalOf('upstream'), { session: trial.session, epoch: 0, seq: 50 });
      await expectKept(log, trial);
      deepStrictEqual(await log.findLoss(offset), undefined);
    },
  },
];
