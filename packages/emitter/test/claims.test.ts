import { StreamValidator } from '@aepkit/taxonomy';
import { buildWire, tempDir, tick } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { isDroppable } from '../src/event-queue.js';
import {
  createEmitter,
  type EmitterOptions,
  memoryTransport,
  SESSION_COMMANDS,
  type TransportPeer,
} from '../src/index.js';
import { spoolTransport } from '../src/spool.js';

const CLAIM = 'x.aepkit.session.claimed';
const STATUS = 'progress.status';
const time = '2026-01-01T09:00:00Z';

/** Starts an emitter with an idle session, whose only Event has been accepted. */
async function start(options: Partial<EmitterOptions> = {}) {
  const attach = vi.fn<(peer: TransportPeer) => void>();
  const transport = { ...memoryTransport(), attach };
  const emitter = createEmitter({ agent: 'a', transport, onError: vi.fn(), ...options });
  onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  const { claims } = attach.mock.calls[0]![0];
  const session = await emitter.session();
  session.emit(STATUS, { time });
  await emitter.flush();
  claims.track(transport.events);
  const sent = () => transport.events.map(({ event }) => `${event.seq} ${event.type}`);
  return { emitter, session, transport, claims, sent };
}

it("a claim is a valid Event with its predecessor's time, and skips the batch delay", async () => {
  const { transport, claims } = await start({ batchDelayMs: 3_600_000 });
  claims.renew();
  await tick();
  const [first, claim] = transport.events;
  expect(claim?.event).toEqual({
    ...first!.event,
    id: expect.any(String),
    type: CLAIM,
    seq: 1,
    severity: 'debug',
  });
  const validator = new StreamValidator();
  expect(transport.events.flatMap(({ event }) => validator.push(event))).toEqual([]);
  // A full spool would otherwise drop it.
  expect(isDroppable(claim!)).toBe(false);
});

it('a claim keeps its place among the queued Events, and takes none of their room', async () => {
  const { emitter, session, claims, sent } = await start({ maxQueuedEvents: 2 });
  session.emit(STATUS);
  claims.renew();
  session.emit(STATUS);
  await emitter.flush();
  expect(sent()).toEqual([`0 ${STATUS}`, `1 ${STATUS}`, `2 ${CLAIM}`, `3 ${STATUS}`]);
});

it.each([
  ['its own process', 1],
  ['another process', 2],
])('a session gets one claim on its own connection if %s drains the spool', async (who, seq) => {
  const { path, remove } = await tempDir();
  onTestFinished(remove);
  const options = { path, onError: vi.fn(), directTimeoutMs: 60_000, minBackoffMs: 30_000 };
  const own = { ...memoryTransport(), attach: vi.fn<(peer: TransportPeer) => void>() };
  const transport = await spoolTransport({ ...options, transport: own });
  await using emitter = createEmitter({ agent: 'a', transport, onError: vi.fn() });
  const { claims } = own.attach.mock.calls[0]![0];
  (await emitter.session()).emit(STATUS);
  await emitter.flush();
  claims.track(own.events);
  own.fail(true);
  claims.renew();
  expect(await emitter.flush({ timeoutMs: 60_000 })).toMatchObject({ spooled: 1 });

  if (who === 'another process') {
    const foreign = memoryTransport();
    const other = await spoolTransport({ ...options, transport: foreign });
    await other.flush({ signal: new AbortController().signal });
    await other.close();
    expect(foreign.events).toEqual([]);
  }
  own.fail(undefined);
  await emitter.flush({ timeoutMs: 60_000 });
  await emitter.flush();
  expect(own.events.map(({ event }) => event.seq)).toEqual([0, seq]);
});

it("claims don't pile up while the endpoint accepts nothing", async () => {
  const { emitter, transport, claims } = await start();
  transport.fail(true);
  claims.renew();
  await tick();
  claims.renew();
  expect(emitter.stats().queued).toBe(1);
});

it("a lost claim isn't reported as a loss, and the next connection makes up for it", async () => {
  const { emitter, transport, claims, sent } = await start({ maxAttempts: 1 });
  transport.fail(true);
  claims.renew();
  expect(await emitter.flush()).toMatchObject({ done: true, lost: 0 });
  transport.fail(undefined);
  claims.renew();
  await emitter.flush();
  expect(sent()).toEqual([`0 ${STATUS}`, `2 ${CLAIM}`]);
});

it.each(['end', 'release', 'close'] as const)('nothing is claimed after %s', async (action) => {
  const { emitter, session, claims } = await start();
  if (action === 'close') void emitter.close();
  else session[action]();
  const { emitted } = emitter.stats();
  claims.renew([session.name]);
  expect(emitter.stats().emitted).toBe(emitted);
});

it('emitters that share a spool each claim their own runs, whichever drains it', async () => {
  await using folder = await tempDir();
  async function startWorker() {
    const inner = { ...memoryTransport(), attach: vi.fn() };
    const send = vi.spyOn(inner, 'send');
    const patient = { onError: vi.fn(), directTimeoutMs: 60_000, minBackoffMs: 30_000 };
    const transport = await spoolTransport({ ...patient, path: folder.path, transport: inner });
    const emitter = createEmitter({ agent: 'a', transport, accepts: SESSION_COMMANDS });
    return { inner, send, emitter, session: await emitter.session() };
  }
  const workers = [await startWorker(), await startWorker()];
  for (const { inner, emitter, session } of workers) {
    inner.fail(true);
    session.emit('run.started', { run: 'r' });
    await emitter.flush({ timeoutMs: 60_000 });
  }
  for (const { inner, emitter, send } of workers) {
    inner.fail(undefined);
    send.mockClear();
    await emitter.flush({ timeoutMs: 60_000 });
    await emitter.close();
  }
  const [first, second] = workers.map(({ session }) => session.name);
  expect(workers[0]!.send.mock.calls).toMatchObject([
    [[{ event: { session: first } }, { event: { session: second } }], { avoidClaims: true }],
    [
      [{ event: { session: first, type: CLAIM } }],
      expect.not.objectContaining({ avoidClaims: true }),
    ],
  ]);
  expect(workers[1]!.inner.events).toMatchObject([{ event: { session: second, type: CLAIM } }]);
});

it.each(['end', 'release'] as const)(
  "after %s, only a later epoch is another's",
  async (action) => {
    const { session, claims } = await start();
    session[action]();
    const owns = (epoch: number) => claims.owns(buildWire({ session: session.name, epoch }));
    expect([owns(0), owns(1)]).toEqual([true, false]);
  },
);
