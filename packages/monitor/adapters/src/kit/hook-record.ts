// A record is a serialized hook call, which the hook command sends to the monitor or spools.
import { type Capture, CAPTURES, type JsonObject, SEVERITIES } from '@aepkit/envelope';
import { vendorName } from '@aepkit/model/activity/vendor-events';
import type { Preview } from '@aepkit/model/preview';
import {
  ceilingOf,
  type Ceilings,
  lowerCeilings,
  lowerLevel,
  mayHaveSecret,
} from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

import { AdapterError } from './errors.js';
import { MAX_FORM_ITEMS } from './forms.js';
import { createMemberReader, isRunId, type MemberReader } from './hook-call.js';
import {
  FLAGS,
  lowerContent,
  type LowerInput,
  type LowerOptions,
  lowerPayload,
  type Payload,
  pickFlags,
  type RecordedEvent,
  VENDOR_LOWERING,
} from './hook-event.js';
import { isIdempotencyKey } from './idempotency-key.js';
import { parsePreview } from './preview/record-preview.js';
import { objects } from './read-json.js';

export const RECORD_VERSION = 3;

const MAX_RECORD_EVENTS = 100;

/** How many tool calls one record can end. */
export const MAX_CALLS = 1000;

/** Event timestamps have four-digit years. */
export const MAX_TIME_MS: number = Date.UTC(9999, 11, 31);

/**
 * One hook call as JSON, lowered to its capture level. It doesn't depend on session state, so it
 * can be spooled to disk. Positions, runs and causes are added later.
 */
export interface HookRecord extends Ceilings {
  readonly v: typeof RECORD_VERSION;
  readonly agent: string;
  readonly hook: string;
  /** The agent whose settings contain the hook, if it isn't `agent`. Not included in Events. */
  readonly hooksOf?: string;
  readonly session: string;
  /** When the hook was called, in milliseconds since 1970. */
  readonly time: number;
  /** The call's idempotency key, a ULID that's also the id of its first Event. */
  readonly key?: string;
  /** The agent's own run id. */
  readonly run?: string;
  readonly events: readonly RecordedEvent[];
  /** Ids of tool calls that have ended. */
  readonly endedCalls?: readonly string[];
  /** The agent's process, as identified by `@aepkit/agents/process`. Not included in Events. */
  readonly process?: string;
  /** The unredacted input of a call awaiting a decision. Never store a record that has one. */
  readonly preview?: Preview;
}

const RECORD_MEMBERS = [
  'v',
  'agent',
  'hook',
  'hooksOf',
  'session',
  'time',
  'key',
  'ceiling',
  'ceilings',
  'run',
  'events',
  'endedCalls',
  'process',
  'preview',
  // Only sent to the owner's monitor, where `HookAdapter.parse` remembers and strips them.
  'secrets',
];
const EVENT_MEMBERS = [
  'type',
  'subject',
  'severity',
  'capture',
  'data',
  'tool',
  'prompt',
  'fields',
  'marks',
  'unless',
  'handsOverAt',
  ...FLAGS,
];

/**
 * Validates a record from disk or the network, and lowers it to the capture levels in `options`.
 *
 * @throws {@link AdapterError} `invalid-record` if the record is malformed
 */
export function parseRecord(value: unknown, options: LowerOptions): HookRecord {
  const record = createStrictReader(value, '$', RECORD_MEMBERS);
  if (record.count('v') !== RECORD_VERSION) return reject('$.v', `must be ${RECORD_VERSION}`);
  if (record.required('agent') !== options.agent) {
    return reject('$.agent', `must be ${options.agent}`);
  }
  const ceilings = lowerCeilings(options.ceilings, parseCeilings(record));

  const key = record.identifier('key');
  const run = record.identifier('run');
  const time = record.count('time') ?? Infinity;
  if (key !== undefined && !isIdempotencyKey(key)) return reject('$.key', 'must be a ULID');
  if (run !== undefined && !isRunId(run)) return reject('$.run', 'must be a run id');
  if (time > MAX_TIME_MS) return reject('$.time', 'must be milliseconds since 1970');
  const events = record.value('events');
  if (!Array.isArray(events) || events.length > MAX_RECORD_EVENTS) {
    return reject('$.events', `must be an array of at most ${MAX_RECORD_EVENTS} Events`);
  }
  const endedCalls = filterStrings(record.value('endedCalls'))?.slice(0, MAX_CALLS);
  const lowerOptions = { ...options, ceilings };
  const lowered = events.map((event: unknown, index) =>
    parseEvent(event, `$.events[${index}]`, lowerOptions),
  );

  return defined({
    v: RECORD_VERSION,
    agent: options.agent,
    hook: record.required('hook'),
    hooksOf: record.token('hooksOf'),
    session: record.required('session'),
    time,
    key,
    ...ceilings,
    run,
    ...parsePreview(record.object('preview'), { events: lowered, sent: events }, lowerOptions),
    endedCalls,
    process: record.identifier('process'),
  });
}

function filterStrings(list: unknown): string[] | undefined {
  return Array.isArray(list) ? list.filter((item: unknown) => typeof item === 'string') : undefined;
}

function parseCeilings(record: MemberReader): Ceilings {
  const categories = record.object('ceilings') ?? {};
  const levels = createMemberReader(categories, '$.ceilings', 'invalid-record');
  return {
    ceiling: parseLevel(record, 'ceiling', '$'),
    ceilings: Object.fromEntries(
      Object.keys(categories).map((name) => [name, parseLevel(levels, name, '$.ceilings')]),
    ),
  };
}

// Excludes `control.*`, because commands and acks don't come from hooks (AEP-0004), and all but
// three `attention.*` types.
const HOOK_EVENT_TYPE =
  /^(?!control\.|attention\.(?!requested$|answered$|resolved$))[a-z0-9_.-]{1,256}$/;

function parseEvent(value: unknown, path: string, options: LowerOptions): RecordedEvent {
  const event = createStrictReader(value, path, EVENT_MEMBERS);
  const type = event.required('type');
  // The project decides which agents may read a session, and any agent can pose as a hook.
  if (!HOOK_EVENT_TYPE.test(type) || vendorName(type) === 'session.project') {
    return reject(`${path}.type`, 'must be a type that hooks can report');
  }

  const subject = event.identifier('subject');
  const prompt = event.text('prompt');
  const tool = parseTool(event.object('tool'), `${path}.tool`);
  const rawFields = event.value('fields');
  const fields = Array.isArray(rawFields) ? objects(rawFields, MAX_FORM_ITEMS) : undefined;
  const data = event.object('data') ?? {};
  const capture = parseLevel(event, 'capture', path);

  return defined({
    type,
    subject,
    severity: SEVERITIES.find((severity) => severity === event.text('severity')),
    ...lowerAgain({ type, data, subject, prompt, fields }, capture, options),
    tool,
    prompt,
    fields,
    marks: event.object('marks'),
    unless: filterStrings(event.value('unless')),
    handsOverAt: event.identifier('handsOverAt'),
    ...pickFlags((name) => event.flag(name)),
  });
}

function parseTool(value: JsonObject | undefined, path: string): RecordedEvent['tool'] {
  if (value === undefined) return undefined;
  const tool = createStrictReader(value, path, ['name', 'call', 'input', 'command']);
  return defined({
    name: tool.required('name'),
    call: tool.identifier('call'),
    input: tool.identifier('input'),
    command: tool.identifier('command'),
  });
}

const DIGEST = /^[0-9a-f]{32}$/;

/**
 * Lowers a payload to `options.ceilings`. Redacted content is redacted again, because our redactor
 * may know more secrets than the sender's.
 */
function lowerAgain(input: LowerInput, capture: Capture, options: LowerOptions): Payload {
  const { type, data } = input;
  const level = lowerLevel(capture, ceilingOf(options.ceilings, type));
  if (level === 'none') return { capture: level };
  const lowerVendor = VENDOR_LOWERING.get(vendorName(type));
  if (lowerVendor !== undefined) return lowerVendor(input, level, options);
  if (level === capture && level !== 'redacted') return { capture, data };
  // Vendor types have no schema to say which fields are content, so above `metadata` they all are.
  if (type.startsWith('x.')) return lowerContent(data, level, options);
  const payload = lowerPayload(input, level, options);
  // Keep the original digests, because the content may have been truncated since.
  const digests = Object.entries(data).filter(
    ([name, value]) => name.endsWith('_digest') && typeof value === 'string' && DIGEST.test(value),
  );
  if (digests.length === 0) return payload;

  // The content may include a secret that the sender didn't know about.
  const redacted = level === 'redacted' ? payload.data : undefined;
  const entries = Object.entries({ ...payload.data, ...Object.fromEntries(digests) });
  const safeEntries = mayHaveSecret(data, options.redactor, redacted)
    ? entries.filter(([name]) => !name.endsWith('_digest'))
    : entries;
  return { ...payload, data: Object.fromEntries(safeEntries) };
}

function parseLevel(members: MemberReader, name: string, path: string): Capture {
  return (
    CAPTURES.find((level) => level === members.text(name)) ??
    reject(`${path}.${name}`, `must be one of ${CAPTURES.join(', ')}`)
  );
}

/** Rejects unknown fields, since they could smuggle in content. */
function createStrictReader(value: unknown, path: string, names: readonly string[]): MemberReader {
  const members = createMemberReader(value, path, 'invalid-record');
  if (Object.keys(value as object).some((name) => !names.includes(name))) {
    return reject(path, 'has an unknown field');
  }
  return members;
}

function reject(path: string, message: string): never {
  throw new AdapterError('invalid-record', path, message);
}

/**
 * Returns whether a full spool may drop this call first (AEP-0003 §8.4): all its Events are `info`
 * or lower, and none concerns a session, run or request.
 */
export function isExpendable({ events, endedCalls }: HookRecord): boolean {
  return endedCalls === undefined && events.every(isMinor);
}

function isMinor({ type, severity = 'info' }: RecordedEvent): boolean {
  return (
    (severity === 'info' || severity === 'debug') && !/^(?:session|run|attention)\./.test(type)
  );
}

/** Returns whether an accepted call may produce no Events, because it duplicates another hook. */
export function mayBeSilent({ events }: HookRecord): boolean {
  return events.length > 0 && events.every(({ unless }) => unless !== undefined);
}
