import { isDeepStrictEqual } from 'node:util';

import { CAPTURES, createId } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import { own } from '@aepkit/utils';

import { Warning } from './errors.js';
import { expectEqual, expectMembers, expectRefusal, type Message } from './expect.js';
import type { Check, Probe } from './probe.js';
import type { Reader } from './reader.js';
import { AGENT } from './target.js';

/** Covers live delivery, on each of the endpoint's bindings. */
export const DELIVERY_CHECKS: readonly Check[] = [
  {
    name: 'fan-out',
    rule: 'every consumer gets every Event in order',
    section: 'AEP-0003 §3',
    run: checkFanOut,
  },
  {
    name: 'sse-fields',
    rule: 'SSE messages name their type and position',
    section: 'AEP-0003 §3.3',
    run: checkSseFields,
  },
  {
    name: 'byte-identity',
    rule: 'Events arrive unchanged',
    section: 'AEP-0001 §4.2',
    run: checkIdentity,
  },
  {
    name: 'redelivery',
    rule: 'a duplicate is forwarded live',
    section: 'AEP-0003 §5',
    run: checkRedelivery,
  },
  {
    name: 'filters',
    rule: 'filters select the right Events',
    section: 'AEP-0003 §6.2',
    run: checkFilters,
  },
  {
    name: 'bad-filters',
    rule: 'an invalid subscription is rejected',
    section: 'AEP-0003 §6.5',
    run: checkInvalidSubscriptions,
  },
  {
    name: 'ceilings',
    rule: 'content above a ceiling is removed',
    section: 'AEP-0003 §6.4',
    run: checkCeilings,
  },
];

async function checkFanOut(probe: Probe): Promise<void> {
  const readers = [...(await probe.subscribe()), ...(await probe.subscribe())];
  const [single, ...batch] = [probe.event(), probe.event(), probe.event()] as const;
  const events = [single, ...batch];
  await probe.emit(single);
  await probe.emit(...batch);
  if (probe.has('socket')) {
    // There's no ordering across connections, so wait for delivery before switching.
    for (const reader of readers) await reader.receive(batch[1]);
    const last = probe.event();
    (await probe.hello('emitter')).send(last);
    for (const reader of readers) await reader.receive(last);
    events.push(last);
  }
  await probe.expectEvents('live Events', readers, events);
}

async function checkSseFields(probe: Probe): Promise<void> {
  const { session } = probe;
  // An agent-scoped Event has no session to filter by.
  const subject = session;
  const filter = { session: undefined, subject };
  const stream = await probe.stream({ filter, matching: { subject } });
  const agentScoped = { type: 'agent.idle', source: `aep://conformance/agent/${AGENT}` };
  const cases = [
    [probe.event({ subject, session: probe.otherSession }), `${probe.otherSession}:0:0`],
    [probe.event({ subject, epoch: 3, seq: 7 }), `${session}:3:7`],
    [probe.event({ subject, ...agentScoped, session: undefined, seq: undefined }), undefined],
  ] as const;
  for (const [event, id] of cases) {
    await probe.emit(JSON.stringify(event, undefined, 2));
    const received = await stream.receive(event);
    expectMembers('fields of an SSE message', received, { event: event.type, id });
    expectEqual('lines of data', received.data.split('\n').length, 1);
  }
}

async function checkIdentity(probe: Probe): Promise<void> {
  const readers = await probe.subscribe();
  const event = probe.event({ aepkitextra: true, time: '2001-02-03T04:05:06.123456+05:30' });
  // Reserializing this would change the numbers, the escape or the key order.
  const data = '{"z":12345678901234567890,"1":1.50,"text":"\\u00e9 é \u2028"}';
  const text = `{"data":${data},${JSON.stringify(event).slice(1)}`;
  await probe.emit(text);

  const exactData = (json: string): unknown =>
    own(parseJson(json, { bigints: true, payload: 'data' }), 'data');
  const warnings: string[] = [];
  for (const reader of readers) {
    const { message, data: json } = await reader.receive(event);
    // A relay may add extension attributes, and lower the capture level (AEP-0001 §4.2, §8.2).
    expectMembers(`attributes of the Event (${reader.name})`, message, event);
    const hasData = message.capture !== 'none';
    if (hasData && !isDeepStrictEqual(message.data, JSON.parse(data))) {
      throw new Error(`data of the Event (${reader.name}): expected ${data}, got it in ${json}`);
    }
    // Many JSON parsers hold numbers as doubles, which RFC 8259 §6 permits.
    if (hasData && !isDeepStrictEqual(exactData(json), exactData(text))) {
      warnings.push(`an integer above 2^53 in data is rounded (${reader.name})`);
    } else if (json !== text) {
      warnings.push(`Events keep their values, but not their bytes (${reader.name})`);
    }
  }
  if (warnings.length > 0) throw new Warning(warnings.join('; '));
}

async function checkRedelivery(probe: Probe): Promise<void> {
  const readers = await probe.subscribe();
  const event = probe.event();
  await probe.emit(event);
  await probe.emit(event);
  await probe.drain(readers);
  for (const reader of readers) {
    const copies = Math.min(reader.count(event), 2);
    expectEqual(`copies of an Event that was sent twice (${reader.name})`, copies, 2);
  }
}

/** A filter, then the members of Events that match it, and of Events that don't. */
type FilterCase = readonly [filter: Message, matching: Message[], others: Message[]];

const type = (name: string): Message => ({ type: `x.aepkit.${name}` });
const severity = (level: string | undefined): Message => ({ severity: level });

const FILTERS: readonly FilterCase[] = [
  [type('a.b'), [type('a.b')], [type('a.bc'), type('a.b.c')]],
  [type('a.b.*'), [type('a.b.c'), type('a.b.c.d')], [type('a.b'), type('a.bc.d')]],
  [{ type: ['x.aepkit.a.*', 'x.aepkit.b.c'] }, [type('a.b'), type('b.c')], [type('b.d')]],
  [
    { severity: { gte: 'notice', lte: 'error' } },
    ['notice', 'warning', 'error'].map(severity),
    [undefined, 'debug', 'critical'].map(severity),
  ],
  // These attributes have defaults. With so little traffic, no endpoint should drop `info` Events.
  [{ severity: 'info', capture: 'metadata', epoch: 0 }, [severity(undefined)], [{}]],
  [{ run: 'r1', subject: 's' }, [{ run: 'r1', subject: 's' }], [{ run: 'r1' }, { subject: 's' }]],
  [{ subject: 'ab' }, [{ subject: 'ab' }], [{ subject: 'AB' }, { subject: 'abc' }, {}]],
  [{ aepkitn: [1, true] }, [{ aepkitn: 1 }, { aepkitn: true }], [{ aepkitn: '1' }, {}]],
];

async function checkFilters(probe: Probe): Promise<void> {
  for (const [index, [filter, matching, others]] of FILTERS.entries()) {
    const session = `${probe.session}-${index}`;
    const create = (members: Message): Message => probe.event({ session, ...members });
    const [sample = {}] = matching;
    const readers = await probe.subscribe({ filter: { ...filter, session }, matching: sample });
    const candidates = [...matching, ...others, { ...sample, session: probe.otherSession }];
    const events = candidates.map(create);
    await probe.emit(...events);

    const eventsOf = await probe.drain(readers, [create(sample)]);
    for (const reader of readers) {
      const ids = new Set(eventsOf(reader).map(({ id }) => id));
      const delivered = candidates.filter((_, eventIndex) => ids.has(events[eventIndex]?.id));
      expectEqual(`Events for ${JSON.stringify(filter)} (${reader.name})`, delivered, matching);
    }
  }
}

const INVALID_FILTERS: readonly Message[] = [
  { type: '*' },
  { type: [] },
  { severity: { gt: 'info' } },
  { severity: { gte: 'fatal' } },
  { agent: { gte: 'info' } },
  // Core attributes that cannot be filtered, then names that no extension attribute can have.
  ...['seq', 'time', 'aep', 'traceparent', 'data'].map((key) => ({ [key]: '1' })),
  ...['Agent', 'not_legal', 'data.tool', 'a'.repeat(21)].map((key) => ({ [key]: '1' })),
];

async function checkInvalidSubscriptions(probe: Probe): Promise<void> {
  if (!probe.has('socket')) probe.requireAdvertised('endpoints', 'stream');
  const requests = [
    ...INVALID_FILTERS.map((filter) => ({ filter })),
    // An endpoint without a buffer has no reason to look at `from`.
    ...(probe.advertised('capabilities', 'replay') === undefined
      ? []
      : [{ from: 'soon' }, { from: 7 }]),
  ];
  const socket = probe.has('socket') ? await probe.hello('consumer') : undefined;
  for (const [index, request] of requests.entries()) {
    const subject = JSON.stringify(request);
    if (probe.has('stream')) expectRefusal(subject, (await probe.requestStream(request)).status);
    if (socket === undefined) continue;
    const id = `bad-${index}`;
    const answer = await socket.ask({ type: 'subscribe', id, filter: {}, ...request });
    expectMembers(`answer to ${subject}`, answer, { type: 'error', id, code: 'invalid-filter' });
  }
  if (!probe.has('stream')) return;
  const headers = { accept: 'text/event-stream' };
  const { status } = await probe.get(probe.url('stream', { filter: '{' }), { headers });
  expectRefusal('a filter that is not JSON', status);
}

/** Free text that the redaction pipeline must change (AEP-0003 §9.4). */
const SECRET = 'tQ7vLx2Rk9mW';
const FREE_TEXT = `log in with password=${SECRET}`;

/** Returns Events with free text at the top level of `data`, nested, and absent. */
export function eventsWithText(probe: Probe): Message[] {
  const run = createId();
  const error = { type: 'Timeout', message: FREE_TEXT };
  return [
    { type: 'run.started', capture: 'full', data: { trigger: 'user', prompt: FREE_TEXT } },
    { type: 'run.failed', capture: 'full', data: { reason: 'error', error } },
    { capture: 'metadata' },
  ].map((members) => probe.event({ run, ...members }));
}

const rankOf = (level: unknown): number => CAPTURES.findIndex((each) => each === level);

/**
 * Asserts that the Events respect the ceiling and that their content matches their label. Any hop
 * may lower them further (AEP-0001 §8.2).
 */
export async function expectCeiling(
  readers: readonly Reader[],
  ceiling: string,
  events: readonly Message[],
): Promise<void> {
  for (const reader of readers) {
    for (const sent of events) {
      const { message, data } = await reader.receive(sent);
      const { capture = 'metadata' } = message;
      const subject = `${String(sent.type)} at the ceiling ${ceiling} (${reader.name})`;
      const maxRank = Math.min(rankOf(ceiling), rankOf(sent.capture));
      if (rankOf(capture) < 0 || rankOf(capture) > maxRank) {
        expectEqual(`capture of ${subject}`, capture, CAPTURES[maxRank]);
      }
      if (capture === 'none') expectEqual(`data of ${subject}`, message.data, undefined);
      const forbidden = capture === 'redacted' ? SECRET : 'log in with';
      if (capture !== 'full' && data.includes(forbidden)) {
        throw new Error(`${subject} is labeled ${String(capture)}, but contains "${forbidden}"`);
      }
    }
  }
}

async function checkCeilings(probe: Probe): Promise<void> {
  const uncappedReaders = await probe.subscribe();
  const sendAndRead = async (events: readonly Message[]): Promise<unknown[]> => {
    await probe.emit(...events);
    const copies = uncappedReaders.flatMap((reader) =>
      events.map((event) => reader.receive(event)),
    );
    return (await Promise.all(copies)).map(({ message }) => [message.capture, message.data]);
  };
  const baseline = await sendAndRead(eventsWithText(probe));

  for (const capture of CAPTURES) {
    const readers = await probe.subscribe({ capture });
    const events = eventsWithText(probe);
    const withCappedConsumer = await sendAndRead(events);
    await expectCeiling(readers, capture, events);
    expectEqual(
      `Events beside a consumer with the ceiling ${capture}`,
      withCappedConsumer,
      baseline,
    );
  }
}
