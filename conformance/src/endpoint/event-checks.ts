// `probe.stated` reads a member of the discovery document (`GET /events`). `probe.need` also skips
// the check if the endpoint does not offer it. `probe.collect` emits one more Event, and returns
// the Events that each reader got before it.
import { own } from '@aepkit/utils';

import { Skipped } from './errors.js';
import { expectEqual, expectMembers, expectVersions, type Message } from './expect.js';
import type { Check, Probe, Reader } from './probe.js';

const BATCH_EVENTS = 500;
/** Largest replay buffer that the option `exhaust` overfills. */
const MAX_BUFFER = 100_000;

/**
 * Checks of single HTTP requests, then of what consumers get over SSE and, if there is one, over
 * the WebSocket.
 */
export const EVENT_CHECKS: readonly Check[] = [
  {
    name: 'discovery',
    rule: 'GET /events describes the endpoint',
    section: 'AEP-0003 §3.4',
    run: checkDiscovery,
  },
  {
    name: 'versions',
    rule: 'an unknown version gets 426',
    section: 'AEP-0003 §3.2',
    run: checkVersions,
  },
  {
    name: 'refusals',
    rule: 'invalid requests get their errors',
    section: 'AEP-0003 §3.2',
    run: checkInvalidRequests,
  },
  {
    name: 'authentication',
    rule: 'a wrong token is rejected',
    section: 'AEP-0003 §8.1',
    run: checkAuthentication,
  },
  {
    name: 'fan-out',
    rule: 'every consumer gets every Event in order',
    section: 'AEP-0003 §3.3',
    run: checkFanOut,
  },
  {
    name: 'byte-identity',
    rule: 'Events arrive unchanged',
    section: 'AEP-0003 §1',
    run: checkByteIdentity,
  },
  {
    name: 'redelivery',
    rule: 'a duplicate is forwarded live',
    section: 'AEP-0003 §5',
    run: checkRedelivery,
  },
  {
    name: 'filters',
    rule: 'filters select Events, or are rejected',
    section: 'AEP-0003 §6',
    run: checkFilters,
  },
  {
    name: 'ceilings',
    rule: 'content above a ceiling is removed',
    section: 'AEP-0003 §6.4',
    run: checkCeilings,
  },
  {
    name: 'resume',
    rule: 'a consumer continues after its position',
    section: 'AEP-0003 §7',
    run: checkResume,
  },
  {
    name: 'replay-all',
    rule: 'from=all replays the stored Events',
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

async function checkDiscovery(probe: Probe): Promise<void> {
  const { status, type, body } = await probe.get(new URL('events', probe.target.url));
  expectEqual('status and type', [status, type], [200, 'application/json']);
  expectVersions('aep', body?.aep);
  for (const route of ['events', 'stream']) {
    expectEqual(`type of endpoints.${route}`, typeof own(body?.endpoints, route), 'string');
  }
  const replay = own(body?.capabilities, 'replay');
  if (replay !== undefined) {
    expectEqual('type of capabilities.replay.buffer', typeof own(replay, 'buffer'), 'number');
  }
}

async function checkVersions(probe: Probe): Promise<void> {
  const { status, body } = await probe.post([probe.event()], { 'aep-version': '99.0' });
  expectEqual('status for AEP-Version: 99.0', status, 426);
  expectVersions('versions in the response', body?.versions);
}

async function checkInvalidRequests(probe: Probe): Promise<void> {
  const stream = await probe.stream();
  const invalidMembers = {
    'without id': { id: undefined },
    'with an invalid time': { time: 'noon' },
    'with a negative seq': { seq: -1 },
  };
  for (const [subject, members] of Object.entries(invalidMembers)) {
    const { status, body } = await probe.post([probe.event(members)]);
    expectEqual(
      `status and error for an Event ${subject}`,
      [status, body?.error],
      [400, 'invalid-event'],
    );
  }

  const notJson = await probe.post(['{']);
  expectEqual('status for a body that is not JSON', notJson.status, 400);
  const plainText = await probe.post([probe.event()], { 'content-type': 'text/plain' });
  expectEqual('status for text/plain', plainText.status, 415);

  const { status } = await probe.post([probe.event(), probe.event({ id: undefined })]);
  // An endpoint may answer for each line, and accept the valid ones.
  if (status === 207) return;
  expectEqual('status for a batch with an invalid line', status, 400);
  const [delivered] = await probe.collect(stream);
  expectEqual('delivered Events of rejected requests', delivered?.length, 0);
}

async function checkAuthentication(probe: Probe): Promise<void> {
  if (probe.target.token === undefined) throw new Skipped('this check needs a token in AEP_TOKEN');
  const headers = { authorization: `Bearer wrong-${probe.session}` };
  const responses = {
    POST: await probe.post([probe.event()], headers),
    stream: await probe.get(probe.url('stream'), {
      ...headers,
      accept: 'text/event-stream',
    }),
  };
  // 401 and 403 both pass.
  for (const [subject, { status }] of Object.entries(responses)) {
    if (status !== 403) expectEqual(`status of a ${subject} with a wrong token`, status, 401);
  }
}

/** Readers, by their name in errors. */
type Readers = Readonly<Record<string, Reader>>;

function hasSocket(probe: Probe): boolean {
  return probe.stated('endpoints', 'socket') !== undefined;
}

/** Makes the same subscription on each binding. */
async function openReaders(probe: Probe, request: Message = {}): Promise<Readers> {
  const readers: Record<string, Reader> = { SSE: await probe.stream(request) };
  if (hasSocket(probe)) readers.WebSocket = await probe.subscribe(request);
  return readers;
}

async function expectSeqs(
  probe: Probe,
  readers: Readers,
  { subject, seqs }: { readonly subject: string; readonly seqs: readonly number[] },
): Promise<void> {
  const received = await probe.collect(...Object.values(readers));
  for (const [index, name] of Object.keys(readers).entries()) {
    const actual = received[index]?.map(({ seq }) => seq);
    expectEqual(`seq of ${subject} (${name})`, actual, seqs);
  }
}

async function checkFanOut(probe: Probe): Promise<void> {
  const readers = await openReaders(probe);
  const second = await probe.stream();
  const first = probe.event();
  await probe.emit(first);
  await probe.emit(probe.event(), probe.event());
  await expectSeqs(
    probe,
    { ...readers, 'second stream': second },
    { subject: 'live Events', seqs: [0, 1, 2] },
  );
  expectMembers('fields of an SSE message', second.messages[0], {
    event: first.type,
    id: `${probe.session}:0:0`,
  });
}

async function checkByteIdentity(probe: Probe): Promise<void> {
  const readers = await openReaders(probe);
  // Parsing and writing this again changes the numbers, the escape or the order.
  const data = '{"z":12345678901234567890,"1":1.50,"text":"\\u00e9 é \u2028"}';
  const otherMembers = JSON.stringify(probe.event()).slice(1);
  const text = `{"data":${data},"aepkitextra":true,${otherMembers}`;
  await probe.emit(text);
  for (const [name, reader] of Object.entries(readers)) {
    await reader.next('an Event');
    expectEqual(`text of the Event (${name})`, reader.texts.at(-1), text);
  }
}

async function checkRedelivery(probe: Probe): Promise<void> {
  const readers = await openReaders(probe);
  const event = probe.event();
  await probe.emit(event);
  await probe.emit(event);
  await expectSeqs(probe, readers, { subject: 'an Event that was sent twice', seqs: [0, 0] });
}

async function checkFilters(probe: Probe): Promise<void> {
  const { session } = probe;
  const readers = await openReaders(probe, {
    filter: {
      session,
      type: ['x.aepkit.check.*', 'x.aepkit.exact.type'],
      severity: { gte: 'notice', lte: 'error' },
      epoch: 0,
    },
  });
  const wanted = [
    { type: 'x.aepkit.check.other' },
    { type: 'x.aepkit.exact.type' },
    { severity: 'error' },
  ];
  const unwanted = [
    { type: 'x.aepkit.checks.other' },
    { severity: undefined },
    { severity: 'critical' },
    { session: `${session}-other` },
  ];
  await probe.emit(...[...wanted, ...unwanted].map((members) => probe.event(members)));
  await expectSeqs(probe, readers, {
    subject: 'the Events that match session, type and severity',
    seqs: [0, 1, 2],
  });

  for (const filter of [{ type: '*' }, { seq: 1 }, { severity: { gt: 'info' } }]) {
    const { status } = await probe.get(probe.url('stream', { filter }), {
      accept: 'text/event-stream',
    });
    // These filters are invalid. Any 4xx passes. For another status, the check fails and names 400
    // as expected.
    if (status < 400 || status >= 500) {
      expectEqual(`status for the filter ${JSON.stringify(filter)}`, status, 400);
    }
  }
}

async function checkCeilings(probe: Probe): Promise<void> {
  for (const capture of ['metadata', 'none']) {
    const readers = await openReaders(probe, { capture });
    const run = `run-${capture}`;
    await probe.emit(
      probe.event({
        type: 'run.started',
        run,
        capture: 'full',
        data: { trigger: 'user', prompt: 'private words' },
      }),
    );
    for (const [name, reader] of Object.entries(readers)) {
      const event = await reader.next('an Event');
      const subject = `run.started at the ceiling ${capture} (${name})`;
      expectEqual(`capture of ${subject}`, event?.capture ?? 'metadata', capture);
      if (capture === 'none') expectEqual(`data of ${subject}`, event?.data, undefined);
      else expectMembers(`data of ${subject}`, event?.data, { trigger: 'user', prompt: undefined });
    }
  }
}

/**
 * Stores the Events with seq 0, 1 and 2. The buffer needs room for a fourth, which `collect` sends.
 */
async function fillBuffer(probe: Probe): Promise<void> {
  if (Number(probe.need('capabilities', 'replay', 'buffer')) < 4) {
    throw new Skipped('this check needs a replay buffer of at least 4 Events');
  }
  await probe.emit(probe.event(), probe.event(), probe.event());
}

async function checkResume(probe: Probe): Promise<void> {
  const { session } = probe;
  await fillBuffer(probe);
  const readers = await openReaders(probe, { from: [{ session, epoch: 0, seq: 0 }] });
  const byHeader = await probe.stream({}, { 'last-event-id': `${session}:0:0` });
  await expectSeqs(
    probe,
    { ...readers, 'Last-Event-ID': byHeader },
    { subject: 'the Events after seq 0', seqs: [1, 2] },
  );
}

async function checkReplayAll(probe: Probe): Promise<void> {
  probe.need('capabilities', 'replay', 'all');
  await fillBuffer(probe);
  const replay = await probe.stream({ from: 'all', live: 0 });
  for (const seq of [0, 1, 2, undefined]) {
    const event = await replay.next('the end of a stream with live=0');
    expectEqual('next seq with live=0', event?.seq, seq);
  }

  const readers = await openReaders(probe, { from: 'all' });
  await expectSeqs(probe, readers, { subject: 'all Events', seqs: [0, 1, 2] });
}

async function checkExhaustion(probe: Probe): Promise<void> {
  const { session } = probe;
  const buffer = Number(probe.need('capabilities', 'replay', 'buffer'));
  if (probe.target.exhaust !== true) {
    throw new Skipped('to overfill the replay buffer, add --exhaust');
  }
  if (buffer > MAX_BUFFER) {
    throw new Skipped(
      `the replay buffer has room for ${buffer} Events. Start the endpoint with at most ${MAX_BUFFER}`,
    );
  }

  // This evicts seq 0 to 2, so a consumer that continues after seq 0 misses some.
  for (let left = buffer + 3; left > 0; left -= BATCH_EVENTS) {
    await probe.emit(...Array.from({ length: Math.min(left, BATCH_EVENTS) }, () => probe.event()));
  }

  const from = [{ session, epoch: 0, seq: 0 }];
  const stream = await probe.stream({ from });
  const seq = (await stream.next('the earliest Event'))?.seq;
  expectEqual(
    'comment before the earliest Event',
    stream.comments.find((text) => text.startsWith('replay-exhausted')),
    `replay-exhausted ${session} 0:${String(seq)}`,
  );

  if (!hasSocket(probe)) return;
  // `probe.subscribe` gives its subscription the id `first`.
  const socket = await probe.subscribe({ from });
  const marker = await socket.next('replay-exhausted');
  const earliest = await socket.next('the earliest Event');
  expectMembers('frame before the earliest Event', marker, {
    type: 'replay-exhausted',
    sub: 'first',
    session,
    earliest: { epoch: 0, seq: earliest?.seq },
  });
}
