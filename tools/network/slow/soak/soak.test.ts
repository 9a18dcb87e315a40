// Sends Events through a collector whose store keeps turning over, while connections are cut and
// the collector is killed. No consumer may get an Event twice or out of order, and only one whose
// cursor has expired may miss any. At the end, every idle session must still accept a command.
//
// Each round ends when its Events have arrived. So however busy the machine is, no running consumer
// falls behind the store, and none has an excuse for a gap.
import { setTimeout as sleep } from 'node:timers/promises';

import { connect } from '@aepkit/client';
import { createEmitter, type Emitter, type Session, SESSION_COMMANDS } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { spoolTransport } from '@aepkit/emitter/spool';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { buildEvent, launchNode, reservePort, type TempDir, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { COLLECTOR, token } from '../../test/integration/cluster.js';
import { startProxy } from '../../test/integration/proxy.js';
import { BACKOFF, Consumer, KINDS } from './consumer.js';

const ROUNDS = 125;
/** Traffic is spread over this time, so that faults hit it in flight, and timers get to fire. */
const ROUND_MS = 2000;
/** For each emitter and round. */
const SESSIONS = 25;
const ITEMS_PER_SESSION = 9;
/** That's about 17 rounds. */
const STORE_MB = 4;
/** The store is sure to have this many rounds. */
const KEPT_ROUNDS = 8;
/** The store turns over in this many rounds. */
const ABSENT_ROUNDS = 25;
const PATIENT = { timeout: 90_000 };

const ITEM = 'x.shop.item.added';
const ORDER = 'x.shop.order.placed';
const RARE = 'x.shop.till.counted';

async function startCollector(dir: TempDir) {
  const port = await reservePort();
  const launch = () =>
    launchNode(COLLECTOR, {
      args: ['--data', dir.file('data'), '--store-mb', String(STORE_MB), '--subscriptions'],
      env: { AEP_PORT: String(port), AEP_TOKEN: token },
    });
  let program = launch();
  onTestFinished(async () => void (await program.stop('SIGKILL')));
  await program.output(/ready at/);
  return {
    url: `http://127.0.0.1:${port}`,
    async restart(signal: NodeJS.Signals) {
      await program.stop(signal);
      program = launch();
      await program.output(/ready at/);
    },
  };
}

async function startEmitters(url: string, dir: TempDir) {
  const retrying = { ...BACKOFF, onError: () => undefined };
  const socket = () => webSocketTransport({ url, token, ...BACKOFF });
  const spool = await spoolTransport({ path: dir.file('spool'), transport: socket(), ...retrying });
  const steerable = [socket(), spool].map((transport) =>
    createEmitter({ agent: 'shop', transport, accepts: SESSION_COMMANDS, ...retrying }),
  );
  const poster = createEmitter({
    agent: 'shop',
    transport: httpTransport({ url, token }),
    ...retrying,
  });
  const emitters = [poster, ...steerable];
  for (const emitter of emitters) {
    onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  }
  return { emitters, poster, steerable };
}

function startConsumers(habit: string, url: string, type?: string): Consumer[] {
  return KINDS.map((kind) => {
    const consumer = new Consumer(habit, kind, url, type);
    onTestFinished(() => consumer.stop());
    consumer.start();
    return consumer;
  });
}

/** Checks that a consumer gets all that's due, once, in order and without a gap. */
async function audit({ name, ledger }: Consumer, round: number): Promise<void> {
  const message = `${name}, in round ${round}`;
  const countAwaited = () => (ledger.problems.length > 0 ? 0 : ledger.due.size);
  await expect.poll(countAwaited, { ...PATIENT, message }).toBe(0);
  expect({ problems: ledger.problems, gaps: ledger.gaps }, message).toEqual({
    problems: [],
    gaps: 0,
  });
}

/** Checks that a consumer whose cursor has left the store is told so, and gets the rest. */
async function auditReturn(consumer: Consumer, round: number): Promise<void> {
  const { name: message, ledger } = consumer;
  const firstKept = round - KEPT_ROUNDS;
  const countDue = () => [...ledger.due.values()].filter((each) => each >= firstKept).length;
  consumer.start();
  await expect.poll(countDue, { ...PATIENT, message }).toBe(0);
  await consumer.stop();
  expect(ledger.writeOff(firstKept), 'the store has turned over').toBeGreaterThan(0);
  expect(ledger.gaps, message).toBeGreaterThan(0);
  ledger.gaps = 0;
  await audit(consumer, round);
}

it(
  'nothing is lost or repeated in five minutes of cuts, restarts and retention',
  { timeout: 1_800_000 },
  async () => {
    const dir = await tempDir();
    onTestFinished(dir.remove);
    const collector = await startCollector(dir);
    const proxy = await startProxy(collector.url);
    const { emitters, poster, steerable } = await startEmitters(proxy.url, dir);
    const restarting = startConsumers('restarting', proxy.url);
    const absent = startConsumers('absent', proxy.url);
    const present = [
      ...restarting,
      ...startConsumers('steady', proxy.url),
      // These bypass the proxy, because each reconnect would refresh their cursors.
      ...startConsumers('selective', collector.url, RARE),
    ];
    const consumers = [...present, ...absent];
    const idle: Session[] = [];
    let round = 0;

    function emit(
      session: Session,
      type: typeof ITEM | typeof ORDER | typeof RARE | 'session.ended',
    ): void {
      const id = session.emit(type);
      for (const consumer of consumers) consumer.expect(id, type, round);
    }

    async function work(emitter: Emitter): Promise<void> {
      for (let count = 0; count < SESSIONS; count += 1) {
        const session = await emitter.session();
        for (let item = 0; item < ITEMS_PER_SESSION; item += 1) emit(session, ITEM);
        await sleep(ROUND_MS / SESSIONS);
        emit(session, 'session.ended');
      }
    }

    async function openIdleSession(emitter: Emitter): Promise<void> {
      const session = await emitter.session();
      emit(session, ORDER);
      idle.push(session);
    }

    async function causeFault(): Promise<void> {
      await sleep(Math.random() * ROUND_MS);
      if (round % ABSENT_ROUNDS === 0) {
        await collector.restart(round % 2 === 0 ? 'SIGTERM' : 'SIGKILL');
      } else if (round % 3 === 0) {
        await Promise.all(restarting.map((consumer) => consumer.stop()));
        await sleep(Math.random() * 200);
        for (const consumer of restarting) consumer.start();
      } else {
        proxy.cut();
      }
    }

    const till = await poster.session();
    emit(till, RARE);
    for (const consumer of consumers) await audit(consumer, round);
    for (const consumer of absent) await consumer.stop();

    for (round = 1; round <= ROUNDS; round += 1) {
      if (round % 10 === 1) await Promise.all(steerable.map(openIdleSession));
      await Promise.all([...emitters.map(work), causeFault()]);
      for (const consumer of present) await audit(consumer, round);
      if (round % ABSENT_ROUNDS === 0) {
        await Promise.all(absent.map((consumer) => auditReturn(consumer, round)));
      }
    }

    await using person = connect(collector.url, { token });
    const listClaimed = async () => (await person.roster()).map(({ session }) => session).sort();
    await expect.poll(listClaimed, PATIENT).toEqual(idle.map(({ name }) => name).sort());
    for (const { name, source } of idle) await person.pause(buildEvent({ session: name, source }));

    emit(till, RARE);
    for (const consumer of present) await audit(consumer, round);
    for (const emitter of emitters) {
      expect(await emitter.close({ timeoutMs: PATIENT.timeout })).toMatchObject({
        lost: 0,
        spooled: 0,
      });
    }
  },
);
