// Checks that processes which share a log act as one endpoint.
import { deepStrictEqual, ok, rejects } from 'node:assert';

import { parseEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import {
  callbackSink,
  createHub,
  type EventLog,
  type HubError,
  type LogOffset,
  type PeerConnection,
} from '@aepkit/hub';

import { type LogCheck, type LogTrial, principalOf, sendAs } from './trial.js';

/** A hub and its router, as one process would have them. */
function startProcess(log: EventLog) {
  ok(log.shared !== undefined, 'the log must be shared each time that it is opened');
  const probed: string[] = [];
  const router = log.shared.createRouter({ probe: ({ id }) => probed.push(id) });
  const hub = createHub({ events: log, commands: router });
  const committed = new Set<string>();
  log.onCommit(({ events }) => events.forEach(({ event }) => committed.add(event.id)));

  function connect(id: string, name = id) {
    const principal = principalOf(name);
    const received: { json: string; sender: string | undefined; wasStored: boolean }[] = [];
    const peer: PeerConnection = {
      id,
      role: 'both',
      principal,
      capabilities: { control: { accepts: ['control.cancel'] } },
      send: ({ json, event }, from) =>
        received.push({ json, sender: from?.name, wasStored: committed.has(event.id) }),
    };
    const connection = hub.connect({ sink: callbackSink(() => 0), principal, peer });
    const send = (events: readonly WireEvent[]) =>
      hub.ingest(events, { principal, via: 'connection', connection: peer });
    return { peer, received, send, close: () => connection.close() };
  }
  return { hub, router, probed, connect };
}

/** Returns a new command for the trial's session, with text that only its target may get. */
function createCommand(trial: LogTrial, number: number): WireEvent[] {
  return trial.events(number).map(({ event: { seq: _seq, ...event } }) => {
    const command = { ...event, id: `${event.id}-command`, type: 'control.cancel' };
    const json = JSON.stringify({ ...command, capture: 'full' });
    return parseEvent(`${json.slice(0, -1)}, "data":{"reason":"typed-secret","n":1.0}}`);
  });
}

/** Returns a function that sends a new command, and tells what became of it. */
function commander({ connect }: ReturnType<typeof startProcess>, trial: LogTrial) {
  const { send } = connect('kim');
  let count = 0;
  return (): Promise<string> => {
    count += 1;
    return send(createCommand(trial, count)).then(
      ({ admissions }) => admissions[0] ?? 'unconfirmed',
      (error: unknown) => (error as HubError).refusal?.code ?? String(error),
    );
  };
}

async function readOffsets(log: EventLog, offset: LogOffset): Promise<unknown[]> {
  const steps = await Array.fromAsync(log.replay({ type: 'offset', offset }, log.offset()));
  return steps.flat().map((step) => (step.type === 'event' ? step.offset : step));
}

/** Compares a log's offsets with those of the one that `next` returns. */
async function checkOffsets(
  log: EventLog,
  trial: LogTrial,
  next: () => Promise<EventLog>,
): Promise<void> {
  const start = log.offset();
  await log.append(trial.events(0, 1));
  await log.append(trial.events(2));
  const end = log.offset();
  const offsets = await readOffsets(log, start);
  const other = await next();
  await other.shared?.sync();
  deepStrictEqual(other.offset(), end, 'the logs end at different offsets');
  deepStrictEqual(await readOffsets(other, start), offsets, 'the Events have different offsets');
}

export const SHARED_CHECKS: readonly LogCheck[] = [
  {
    name: 'restart-offsets',
    rule: 'An Event keeps its offset across a restart',
    needs: 'durable',
    run: (log, trial) => checkOffsets(log, trial, () => trial.restart()),
  },
  {
    name: 'shared-offsets',
    rule: 'An Event has the same offset in every process, whenever that started',
    needs: 'shared',
    async run(log, trial) {
      const early = await trial.open();
      await checkOffsets(log, trial, () => trial.open());
      const batches = [log, early].map((each) => trial.watch(each));
      await early.append(trial.events(3));
      await log.shared?.sync();
      const ends = [early.offset(), ...batches.map((each) => each.at(-1)?.offset)];
      deepStrictEqual(ends, Array(3).fill(log.offset()), 'a commit has different offsets');
    },
  },
  {
    name: 'shared-senders',
    rule: 'A session has the same sender in every process',
    needs: 'shared',
    async run(log, trial) {
      const other = await trial.open();
      const send = (through: EventLog, name: string, seq: number) =>
        sendAs(createHub({ events: through }), name, trial.events(seq));
      await send(log, 'ada', 0);
      deepStrictEqual(await other.findOwner?.(trial.session), 'ada', 'findOwner must know it');
      await rejects(send(other, 'kim', 1), { code: 'session-taken' });
      await send(other, 'ada', 1);
    },
  },
  {
    name: 'router',
    rule: 'A command is stored as the hub says, and then reaches another process once, unchanged',
    needs: 'shared',
    async run(log, trial) {
      const far = startProcess(log);
      const near = startProcess(await trial.open());
      far.hub.storeCommandsAs(({ event }) => wireEvent({ ...event, data: {} }));
      const agent = far.connect('ada');
      await agent.send(trial.events(0));
      // No pause: whoever has seen an Event can address its session.
      const command = createCommand(trial, 1);
      const { admissions } = await near.connect('kim').send(command);
      deepStrictEqual(admissions.length, 1, "the target's process didn't confirm the command");
      await trial.until(() => agent.received.length > 0);

      await log.shared?.sync();
      const stored = await Promise.all(command.map((wire) => log.findOriginal(wire)));
      deepStrictEqual(
        stored.map((original) => [original?.sender, original?.wire?.event.data]),
        [['kim', {}]],
        'the command must be stored under its sender, in the form that storeAs gives it',
      );
      deepStrictEqual(
        agent.received,
        command.map(({ json }) => ({ json, sender: 'kim', wasStored: true })),
      );
    },
  },
  {
    name: 'router-claims',
    rule: 'Every process knows all claims, whenever it started, until their connection closes',
    needs: 'shared',
    async run(log, trial) {
      const first = startProcess(log);
      const agent = first.connect('old', 'ada');
      await agent.send(trial.events(0));
      const second = startProcess(await trial.open());
      const isListed = () => second.router.roster().some((each) => each.session === trial.session);
      await trial.until(isListed);

      const twin = second.connect('new', 'ada');
      await twin.send(trial.events(1));
      const command = commander(first, trial);
      deepStrictEqual(await command(), 'ambiguous');
      await trial.until(() => first.probed.includes('old') && second.probed.includes('new'));
      twin.close();
      await trial.until(async () => (await command()) !== 'ambiguous');
      agent.close();
      await trial.until(() => !isListed());
      deepStrictEqual(await command(), 'no-route');
    },
  },
  {
    name: 'router-owner',
    rule: "A command ignores the claims of anyone but the session's sender",
    needs: 'shared',
    async run(log, trial) {
      const far = startProcess(log);
      const near = startProcess(await trial.open());
      const agent = far.connect('ada');
      const thief = far.connect('eve');
      // A claim starts before the log has checked its Event.
      for (const wire of trial.events(1)) far.router.seen(thief.peer, wire);
      await agent.send(trial.events(0));
      const result = await commander(near, trial)();
      deepStrictEqual(thief.received, []);
      ok(result !== 'ambiguous', "another sender's claim blocked the command");
      await trial.until(() => agent.received.length > 0);
    },
  },
  {
    name: 'router-leave',
    rule: 'The claims of a process end when its log closes',
    needs: 'shared',
    async run(log, trial) {
      const leaving = await trial.open();
      const near = startProcess(log);
      await startProcess(leaving).connect('ada').send(trial.events(0));
      const isListed = () => near.router.roster().some((each) => each.session === trial.session);
      await trial.until(isListed);
      await trial.stop(leaving);
      await trial.until(() => !isListed());
      deepStrictEqual(await commander(near, trial)(), 'no-route');
    },
  },
];
