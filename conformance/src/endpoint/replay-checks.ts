import { eventsWithText, expectCeiling } from './delivery-checks.js';
import { Skipped, Warning } from './errors.js';
import { expectEqual, expectMembers, isRefusal, type Message } from './expect.js';
import type { Check, Probe } from './probe.js';
import type { Reader } from './reader.js';

const BATCH_EVENTS = 500;
/** Enough for any single step's Events, even if the buffer is shared across sessions. */
const MIN_BUFFER = 8;
/** The largest replay buffer that `exhaust` will overfill. */
const MAX_BUFFER = 100_000;

/** Covers the replay buffer, on each of the endpoint's bindings. */
export const REPLAY_CHECKS: readonly Check[] = [
  {
    name: 'resume',
    rule: 'a consumer continues after its position',
    section: 'AEP-0003 §7',
    run: checkResume,
  },
  {
    name: 'epochs',
    rule: 'positions compare by epoch, then by seq',
    section: 'AEP-0003 §7',
    run: checkEpochs,
  },
  {
    name: 'last-event-id',
    rule: 'Last-Event-ID resumes, unless there is from',
    section: 'AEP-0003 §3.3',
    run: checkLastEventId,
  },
  {
    name: 'admission',
    rule: 'the buffer keeps one copy per source and id',
    section: 'AEP-0003 §5',
    run: checkAdmission,
  },
  {
    name: 'replay-limits',
    rule: 'filter and ceiling apply to a replay',
    section: 'AEP-0003 §5',
    run: checkReplayLimits,
  },
  {
    name: 'replay-all',
    rule: 'from=all replays everything, or is rejected',
    section: 'AEP-0003 §5',
    run: checkReplayAll,
  },
  {
    name: 'exhaustion',
    rule: 'evicted Events are reported',
    section: 'AEP-0003 §5',
    run: checkExhaustion,
  },
];

const positionOf = ({ session, epoch = 0, seq }: Message): Message => ({ session, epoch, seq });
const isMarker = ({ type }: Message): boolean => type === 'replay-exhausted';

function requireBuffer(probe: Probe): number {
  const buffer = Number(probe.requireAdvertised('capabilities', 'replay', 'buffer'));
  if (buffer < MIN_BUFFER) {
    throw new Skipped(`this check needs a replay buffer of at least ${MIN_BUFFER} Events`);
  }
  return buffer;
}

/** Emits Events and waits for their delivery, which can come after the 202. */
async function storeEvents(probe: Probe, ...events: readonly Message[]): Promise<void> {
  requireBuffer(probe);
  const session = [...new Set(events.map((event) => event.session))];
  const [reader] = await probe.subscribe({ filter: { session } });
  await probe.emit(...events);
  for (const event of events) await reader?.receive(event);
}

function expectNoMarker(subject: string, readers: readonly Reader[]): void {
  for (const { name, received } of readers) {
    const marker = received.find(({ message }) => isMarker(message));
    expectEqual(`replay-exhausted for ${subject} (${name})`, marker?.message, undefined);
  }
}

async function checkResume(probe: Probe): Promise<void> {
  const { session, otherSession } = probe;
  // As strings, 10 would come before 9. The gap after 10 is legal.
  const firstSession = [8, 9, 10, 15].map((seq) => probe.event({ seq }));
  const secondSession = [0, 1].map((seq) => probe.event({ session: otherSession, seq }));
  await storeEvents(probe, ...firstSession, ...secondSession);

  const filter = { session: [session, otherSession] };
  const live = await probe.subscribe({ filter });
  const from = [
    { session, epoch: 0, seq: 9 },
    { session: otherSession, epoch: 0, seq: 0 },
  ];
  const readers = await probe.subscribe({ filter, from });
  const sentinels = [probe.event(), probe.event({ session: otherSession })];
  const expected = [...firstSession.slice(2), ...secondSession.slice(1)];
  await probe.expectEvents(
    'Events of two sessions after 0:9 and 0:0',
    readers,
    expected,
    sentinels,
  );
  expectNoMarker('positions in the buffer', readers);

  const eventsOf = await probe.drain(live, sentinels);
  const replayingReader = live.find((reader) => eventsOf(reader).length > 0);
  if (replayingReader !== undefined) {
    throw new Warning(`a subscription without from gets stored Events (${replayingReader.name})`);
  }
}

async function checkEpochs(probe: Probe): Promise<void> {
  // An epoch can be a time in milliseconds. Packing it into one number with `seq` loses digits.
  const epoch = Date.now();
  const old = probe.event({ epoch: epoch - 1, seq: 50 });
  const start = probe.event({ epoch, seq: 1 });
  const later = [probe.event({ epoch, seq: 2 }), probe.event({ epoch: epoch + 1, seq: 0 })];
  await storeEvents(probe, old, start, ...later);
  const readers = await probe.subscribe({ from: [positionOf(start)] });
  const sentinels = [probe.event({ epoch: epoch + 1 })];
  await probe.expectEvents(`Events after ${epoch}:1`, readers, later, sentinels);
}

async function checkLastEventId(probe: Probe): Promise<void> {
  probe.requireAdvertised('endpoints', 'stream');
  // Only the last two colons separate the position.
  const session = `${probe.session}:1:2`;
  const events = [0, 1, 2, 3].map((seq) => probe.event({ session, epoch: 4, seq }));
  await storeEvents(probe, ...events);

  const filter = { session };
  const headers = { 'last-event-id': `${session}:4:2` };
  const byHeader = await probe.stream({ filter }, { headers });
  const byBoth = await probe.stream({ filter, from: [{ session, epoch: 4, seq: 0 }] }, { headers });
  const sentinels = [probe.event({ session, epoch: 4 })];
  await probe.expectEvents(
    'Events after Last-Event-ID 4:2',
    [byHeader],
    events.slice(3),
    sentinels,
  );
  await probe.expectEvents(
    'Events for from 4:0 with that header',
    [byBoth],
    events.slice(1),
    sentinels,
  );
}

async function checkAdmission(probe: Probe): Promise<void> {
  const start = probe.event();
  const once = probe.event();
  const twice = probe.event();
  const sameId = probe.event({ id: twice.id, source: 'aep://conformance/second-source' });
  await storeEvents(probe, start, once, twice, twice, sameId, probe.event());
  const readers = await probe.subscribe({ from: [positionOf(start)] });
  await probe.drain(readers);
  for (const reader of readers) {
    // An endpoint may deliver duplicates for other reasons, so compare with an ordinary Event.
    const expectedCopies = Math.max(reader.count(once), 1);
    const subject = `(${reader.name}) in a replay: copies of an Event`;
    expectEqual(`${subject} that was sent twice`, reader.count(twice), expectedCopies);
    expectEqual(
      `${subject} with the same id and another source`,
      reader.count(sameId),
      expectedCopies,
    );
  }
}

async function checkReplayLimits(probe: Probe): Promise<void> {
  const start = probe.event();
  const events = eventsWithText(probe);
  await storeEvents(probe, start, ...events);
  const hasAll = probe.advertised('capabilities', 'replay', 'all') === true;
  const startPoints = [[positionOf(start)], ...(hasAll ? ['all'] : [])];

  const filtered: Reader[] = [];
  for (const from of startPoints) {
    for (const capture of ['redacted', 'metadata']) {
      await expectCeiling(await probe.subscribe({ from, capture }), capture, events);
    }
    const filter = { type: ['run.failed', 'x.aepkit.check.last'] };
    const matching = { type: 'x.aepkit.check.last' };
    filtered.push(...(await probe.subscribe({ from, filter, matching })));
  }
  const expected = events.filter(({ type }) => type === 'run.failed');
  const sentinels = [probe.event({ type: 'x.aepkit.check.last' })];
  await probe.expectEvents('replayed Events of the type run.failed', filtered, expected, sentinels);
}

async function checkReplayAll(probe: Probe): Promise<void> {
  const { session, otherSession } = probe;
  // Neither session starts at 0:0, which must not look like an eviction.
  const events = [session, otherSession].flatMap((name) =>
    [5, 6].map((seq) => probe.event({ session: name, seq })),
  );
  await storeEvents(probe, ...events);
  const request = { filter: { session: [session, otherSession] }, from: 'all' };
  if (probe.advertised('capabilities', 'replay', 'all') !== true && (await rejectsAll(probe))) {
    return;
  }

  if (probe.has('stream')) {
    const replay = await probe.stream({ ...request, live: 0 });
    await replay.ended('the end of a stream with live=0');
    const missing = events.filter((event) => replay.count(event) === 0);
    expectEqual('Events missing with live=0', missing.map(positionOf), []);
  }
  const readers = await probe.subscribe(request);
  const sentinels = [probe.event(), probe.event({ session: otherSession })];
  await probe.expectEvents('Events for from=all', readers, events, sentinels);
  expectNoMarker('from=all', readers);
}

/** Returns false if a binding accepts `all`. The endpoint then has to serve it. */
async function rejectsAll(probe: Probe): Promise<boolean> {
  if (probe.has('stream') && !isRefusal((await probe.requestStream({ from: 'all' })).status)) {
    return false;
  }
  if (!probe.has('socket')) return true;
  const socket = await probe.hello('consumer');
  const filter = { session: probe.session };
  const answer = await socket.ask({ type: 'subscribe', id: 'all', filter, from: 'all' });
  if (answer?.type === 'subscribed') return false;
  expectMembers('answer to from: all', answer, { type: 'error', code: 'invalid-filter' });
  return true;
}

async function checkExhaustion(probe: Probe): Promise<void> {
  const { session } = probe;
  const buffer = Number(probe.requireAdvertised('capabilities', 'replay', 'buffer'));
  if (probe.target.exhaust !== true) {
    throw new Skipped('to overfill the replay buffer, set exhaust (--exhaust)');
  }
  if (buffer > MAX_BUFFER) {
    throw new Skipped(
      `the replay buffer has room for ${buffer} Events. Start the endpoint with at most ${MAX_BUFFER}`,
    );
  }

  // This evicts seq 0 to 2, so a consumer that continues after seq 0 misses some.
  const matching = { subject: 'newest' };
  const [watcher] = await probe.subscribe({ filter: matching, matching });
  for (let remaining = buffer + 2; remaining > 0; remaining -= BATCH_EVENTS) {
    await probe.emit(
      ...Array.from({ length: Math.min(remaining, BATCH_EVENTS) }, () => probe.event()),
    );
  }
  const newest = probe.event(matching);
  await probe.emit(newest);
  await watcher?.receive(newest);

  for (const reader of await probe.subscribe({ from: [{ session, epoch: 0, seq: 0 }] })) {
    await reader.receive(newest);
    expectMarker(reader, session, Number(newest.seq));
  }
  if (probe.advertised('capabilities', 'replay', 'all') !== true) return;
  const readers = await probe.subscribe({ from: 'all' });
  for (const reader of readers) await reader.receive(newest);
  expectNoMarker('from=all', readers);
}

/** Asserts that a replay after seq 0 is either complete or preceded by `replay-exhausted`. */
function expectMarker({ name, received, events }: Reader, session: string, newest: number): void {
  const seqs = new Set(events.filter((event) => event.session === session).map(({ seq }) => seq));
  const [seq] = seqs;
  expectEqual(`Events from the earliest one on (${name})`, seqs.size, newest - Number(seq) + 1);
  // An endpoint may hold more than it advertises.
  if (seq === 1) return;
  const first = received.find(({ message }) => message.session === session)?.message;
  expectMembers(`message before the earliest Event (${name})`, first, {
    type: 'replay-exhausted',
    sub: name === 'SSE' ? undefined : 'first',
  });
  expectMembers(`earliest position (${name})`, first?.earliest, { epoch: 0, seq });
}
