// Runs emitters, consumers, requests and commands against two replicas, behind the nginx
// configuration of the production guide. A seed decides when to kill or restart a replica, cut all
// connections, or crash their store, which is PostgreSQL or three JetStream servers.
import { hash } from 'node:crypto';

import { connect, type Subscription } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import { createEmitter, type Emitter, EmitterError } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { type AepEvent, createId, type WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { onTestFinished, vi } from 'vitest';

import { type Kind, startCluster, token } from './cluster.js';

const PATIENT = { timeout: 90_000, interval: 20 };
/** Emitters come back sooner than consumers, so those have something to catch up on. */
const HASTY = { minBackoffMs: 10, maxBackoffMs: 100 };
const LEISURELY = { token, minBackoffMs: 500, maxBackoffMs: 1000 };

/**
 * Together, these pass the default limits of a client (10,000 sessions, 50,000 ids, 16 MiB) and of
 * a server (10,000 Events in a session, 4 MiB queued for a consumer).
 */
const FLOOD = { sessions: 10_001, longSession: 40_000 };
const FLOOD_BATCH = 500;

/** What {@link runFaults} returns if every promise was kept. */
export const FLAWLESS = { lost: 0, missed: 0, repeated: 0, misordered: 0, gaps: 0, ranTwice: 0 };

/** Reads a subscription in the background. */
async function consume(subscription: Subscription) {
  const consumer = { events: [] as AepEvent[], gaps: 0 };
  void (async () => {
    for await (const item of subscription.items()) {
      if (item.type === 'event') consumer.events.push(item.event);
      if (item.type === 'gap') consumer.gaps += 1;
    }
  })();
  await subscription.opened;
  return consumer;
}

/** Yields batches of sessions with one Event each, and then of one long session. */
function* floodBatches(): Generator<WireEvent[]> {
  const data = { tool: { name: 'x'.repeat(100) } };
  const total = FLOOD.sessions + FLOOD.longSession;
  for (let first = 0; first < total; first += FLOOD_BATCH) {
    yield Array.from({ length: Math.min(FLOOD_BATCH, total - first) }, (_, index) => {
      const seq = first + index - FLOOD.sessions;
      const place = seq < 0 ? { session: `short${seq}`, seq: 0 } : { session: 'long', seq };
      return buildWire({ id: `flood${seq}`, ...place, data });
    });
  }
}

function countMisordered(events: readonly AepEvent[]): number {
  const sessions = Map.groupBy(
    events.filter(({ seq }) => seq !== undefined),
    ({ session }) => session,
  );
  return [...sessions.values()].filter((each) =>
    each.some(({ seq }, index) => index > 0 && seq! <= each[index - 1]!.seq!),
  ).length;
}

/**
 * `ask` gives up if its question isn't stored within ten seconds, and on a busy machine a JetStream
 * election can take longer. The request must still arrive afterwards.
 */
function ignoreUndelivered(error: unknown): undefined {
  if (!(error instanceof EmitterError && error.code === 'undelivered')) throw error;
}

/** Works against two replicas while each fault happens once, and counts what went wrong. */
export async function runFaults(kind: Kind, seed: number): Promise<typeof FLAWLESS> {
  const { url, faults } = await startCluster(kind);
  const draw = (name: string): number => hash('sha256', `${seed} ${name}`, 'buffer').readUInt16BE();
  await using socket = connect(url, LEISURELY);
  await using http = connectHttp(url, LEISURELY);
  const start = await takeCursor();
  const consumers = await Promise.all(
    [socket.subscribe(), http.subscribe(), http.subscribe({ from: 'all' })].map(consume),
  );

  const acknowledged: string[] = [];
  const flooded: string[] = [];
  const executed: string[] = [];
  const common = { agent: 'job', ...HASTY, onIssue: vi.fn() };
  const poster = createEmitter({ ...common, transport: httpTransport({ url, token }) });
  const agent = createEmitter({
    ...common,
    transport: webSocketTransport({ url, token, ...HASTY }),
    accepts: ['control.attention.respond', 'control.pause'],
    onCommand: ({ id }) => ({ type: 'accepted', execute: () => void executed.push(id) }),
  });
  for (const emitter of [poster, agent]) {
    onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  }

  async function takeCursor(): Promise<string | undefined> {
    let cursor: string | undefined;
    const positions = {
      load: () => [],
      save: vi.fn(),
      saveCursor: (saved: string) => void (cursor = saved),
    };
    await Array.fromAsync(http.subscribe({ from: 'all', live: false, positions }));
    return cursor;
  }

  async function runShortSession(emitter: Emitter): Promise<void> {
    const session = await emitter.session();
    const ids = [
      session.emit('session.started'),
      session.emit('progress.status', { data: { phase: 'build' } }),
      session.end()!,
    ];
    await vi.waitUntil(async () => (await emitter.flush()).done, PATIENT);
    acknowledged.push(...ids);
  }

  /** Repeats a command with the same id until it takes effect, and then once more. */
  async function insist(command: WireEvent, hasWorked: () => boolean): Promise<void> {
    await vi.waitUntil(() => socket.command(command).then(hasWorked), PATIENT);
    await socket.command(command);
  }

  const dispatcher = createDispatcher({ source: 'aep://host/agent/kim', agent: 'kim' });
  async function askAndSteer(): Promise<void> {
    const session = await agent.session();
    const decision = session.ask('May I?').catch(ignoreUndelivered);
    const findRequest = () =>
      consumers[2]!.events.findLast((event) => event.session === session.name && event.seq === 0);
    const answering = vi
      .waitUntil(findRequest, PATIENT)
      .then((request) =>
        insist(
          dispatcher.respond(request, { option: 'allow' }).wire,
          () => session.openRequests.length === 0,
        ),
      );
    await Promise.all([decision, answering]);
    const pause = buildWire({
      id: createId(),
      type: 'control.pause',
      session: session.name,
      seq: undefined,
      data: {},
    });
    await insist(pause, () => executed.includes(pause.event.id));
    session.end();
  }

  async function flood(): Promise<void> {
    await using sender = connectHttp(url, { token, ...HASTY, maxAttempts: Infinity });
    for (const batch of floodBatches()) {
      await sender.send(batch);
      flooded.push(...batch.map(({ event }) => event.id));
    }
  }

  let isOver = false;
  async function repeat(work: () => Promise<void>): Promise<void> {
    while (!isOver) await work();
  }
  async function causeFaults(): Promise<void> {
    for (const [name, cause] of Object.entries(faults).sort(([a], [b]) => draw(a) - draw(b))) {
      const due = acknowledged.length + 10 + (draw(`before ${name}`) % 300);
      await vi.waitUntil(() => acknowledged.length >= due, PATIENT);
      await cause();
    }
    isOver = true;
  }
  onTestFinished(() => void (isOver = true));
  await askAndSteer();
  await Promise.all([
    causeFaults(),
    flood(),
    repeat(askAndSteer),
    ...[poster, agent].map((each) => repeat(() => runShortSession(each))),
  ]);

  // A consumer that has a later Event has had its chance at all of these.
  const expected = [...acknowledged.splice(0), ...flooded];
  await vi.waitUntil(async () => {
    await runShortSession(poster);
    return consumers.every(({ events }) => acknowledged.includes(events.at(-1)!.id));
  }, PATIENT);

  // This consumer has been away for all of it.
  const positions = { load: () => [], save: vi.fn(), loadCursor: () => start };
  const stored = await Array.fromAsync(http.subscribe({ from: 'all', live: false, positions }));
  const toIds = (events: readonly AepEvent[]) => new Set(events.map(({ id }) => id));
  const countMissing = (ids: Set<string>) => expected.filter((id) => !ids.has(id)).length;
  const sum = (count: (consumer: (typeof consumers)[0]) => number) =>
    consumers.reduce((total, each) => total + count(each), 0);
  return {
    lost: countMissing(toIds(stored)),
    missed: sum(({ events }) => countMissing(toIds(events))),
    repeated: sum(({ events }) => events.length - toIds(events).size),
    misordered: sum(({ events }) => countMisordered(events)),
    gaps: sum(({ gaps }) => gaps),
    ranTwice: executed.length - new Set(executed).size,
  };
}
