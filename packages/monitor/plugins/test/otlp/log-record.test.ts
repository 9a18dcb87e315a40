import { buildEvent } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { encodeLogs, toLogRecord } from '../../src/otlp/index.js';
import { fromSeverityNumber } from '../../src/otlp/log-record.js';
import { readAttributes, writeValue } from '../../src/otlp/values.js';
import { TRACE_ID } from './support.js';

const SPAN_ID = 'b7ad6b7169203331';
const toWire = (...events: object[]) => {
  const records = events.map((overrides) => toLogRecord(buildEvent({ ...overrides })));
  return JSON.parse(Buffer.from(encodeLogs(records, 'json')).toString());
};

it('[G-018, G-021, G-023, G-024, G-026, G-027, G-029, G-030] a bare Event gives a record with nothing but its envelope', () => {
  const bare = { id: 'e1', type: 'agent.started', session: undefined, seq: undefined };
  expect(toLogRecord(buildEvent({ ...bare, data: {}, shopzone: 3 }))).toStrictEqual({
    time_unix_nano: 1_767_225_600_000_000_000n,
    event_name: 'dev.aep.agent.started',
    severity_text: 'INFO',
    severity_number: 9,
    resource: { 'service.name': 'a1' },
    attributes: {
      'aep.agent_id': 'a1',
      'aep.event_id': 'e1',
      'aep.source': 'aep://test/agent/a1/session/s1',
      'aep.capture': 'metadata',
    },
  });
});

it('[G-027] optional attributes are exported, also if they are 0', () => {
  const event = buildEvent({ run: 'r', step: 'p', seq: 0, epoch: 0, cause: 'c', subject: 'x' });
  expect(toLogRecord(event).attributes).toMatchObject({
    'aep.session_id': 's1',
    'aep.run_id': 'r',
    'aep.step': 'p',
    'aep.sequence': 0,
    'aep.epoch': 0,
    'aep.causation_id': 'c',
    'aep.subject': 'x',
  });
});

it.each([
  ['2027-02-01T09:00:00.5+01:00', 1_801_468_800_500_000_000n],
  ['2027-02-01T08:00:00.1234567891Z', 1_801_468_800_123_456_789n],
  ['1969-12-31T23:59:59.25Z', -750_000_000n],
])('[G-020] the time %s is exact', (time, nanos) => {
  expect(toLogRecord(buildEvent({ time })).time_unix_nano).toBe(nanos);
});

it.each([
  ['debug', 'DEBUG', 5, [1, 8]],
  ['info', 'INFO', 9, [9]],
  ['notice', 'INFO2', 10, [10, 12]],
  ['warning', 'WARN', 13, [13, 16]],
  ['error', 'ERROR', 17, [17, 20]],
  ['critical', 'FATAL', 21, [21, 24]],
])('[G-022, G-035] %s is %s %i, and %j map back to it', (severity, text, number, back) => {
  const record = toLogRecord(buildEvent({ severity }));
  expect([record.severity_text, record.severity_number]).toEqual([text, number]);
  for (const each of back) expect(fromSeverityNumber(each)).toBe(severity);
});

it('a severity number outside 1 to 24 gives no severity', () => {
  expect([0, 25].map(fromSeverityNumber)).toEqual([undefined, undefined]);
});

it('[G-023] a record joins the span of traceparent, unless an id is only zeros', () => {
  const record = toLogRecord(buildEvent({ traceparent: `00-${TRACE_ID}-${SPAN_ID}-1a` }));
  expect(record).toMatchObject({ trace_id: TRACE_ID, span_id: SPAN_ID, flags: 26 });
  const zeros = buildEvent({ traceparent: `00-${TRACE_ID}-${'0'.repeat(16)}-01` });
  expect(toLogRecord(zeros)).not.toHaveProperty('trace_id');
});

it('[G-028, G-029] only gen_ai members at the top of the payload move to the attributes', () => {
  const rest = { phase: 'pack', inner: { 'gen_ai.x': 1 } };
  const record = toLogRecord(buildEvent({ data: { 'gen_ai.request.model': 'm', ...rest } }));
  expect(record.attributes['gen_ai.request.model']).toBe('m');
  expect(record.body).toEqual(rest);
});

it.each([
  ['redacted', undefined],
  ['full', 'redacted'],
  ['none', 'full'],
] as const)(
  '[G-031, G-032, G-033, G-034] an Event at %s has no payload with the ceiling %s, and keeps its level',
  (capture, maxCapture) => {
    const event = buildEvent({ capture, data: { 'gen_ai.note': 'secret', text: 'secret' } });
    const record = toLogRecord(event, { maxCapture });
    expect(record).not.toHaveProperty('body');
    expect(record.attributes).not.toHaveProperty(['gen_ai.note']);
    expect(record.attributes['aep.capture']).toBe(capture);
  },
);

it('on the wire, each agent is a resource, and each value names its type', () => {
  const data = { list: [1, 0.5, null, false], huge: 2 ** 63 };
  const { resourceLogs } = toWire({ data }, { agent: 'a2', time: '1969-01-01T00:00:00Z' });
  const [first, second] = resourceLogs.map(
    (each: { scopeLogs: [{ logRecords: [unknown] }] }) => each.scopeLogs[0].logRecords[0],
  );
  const values = [{ intValue: '1' }, { doubleValue: 0.5 }, {}, { boolValue: false }];
  expect(first.body.kvlistValue.values).toEqual([
    { key: 'list', value: { arrayValue: { values } } },
    { key: 'huge', value: { doubleValue: 2 ** 63 } },
  ]);
  expect([first.timeUnixNano, second.timeUnixNano]).toEqual(['1767225600000000000', '0']);
});

it('a long id keeps its digits in both directions', () => {
  const intValue = '1497549923779084301';
  expect([BigInt(intValue), 1497549923779084300, 2n ** 63n].map((id) => writeValue(id))).toEqual([
    { intValue },
    { intValue: '1497549923779084300' },
    { stringValue: '9223372036854775808' },
  ]);
  expect(readAttributes([{ key: 'id', value: { intValue } }])).toEqual({ id: intValue });
});
