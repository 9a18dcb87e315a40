// A record is a hook call in the form that the hook command sends to the collector, or stores in a
// spool.
import { vendorName } from '@aepkit/activity/vendor-events';
import { type Capture, CAPTURES, type JsonObject, SEVERITIES } from '@aepkit/envelope';
import type { Preview } from '@aepkit/preview';
import { mayHaveSecret } from '@aepkit/taxonomy';
import { ceilingOf, type Ceilings, lowerCeilings, lowerLevel } from '@aepkit/taxonomy/producer';
import { defined } from '@aepkit/utils';

import { AdapterError } from './errors.js';
import { MAX_FORM_ITEMS } from './forms.js';
import { createMemberReader, isRunId, type MemberReader } from './hook-call.js';
import {
  lowerContent,
  lowerDiffs,
  lowerExit,
  type LowerInput,
  lowerMessage,
  type LowerOptions,
  lowerPayload,
  onlyTrue,
  type Payload,
  type RecordedEvent,
} from './hook-event.js';
import { isIdempotencyKey } from './idempotency-key.js';
import { parsePreview } from './preview/record-preview.js';
import { objects } from './read-json.js';

/** Version of the records that this release writes and reads. */
export const RECORD_VERSION = 3;

/** Maximum number of Events in a record. */
const MAX_RECORD_EVENTS = 100;

/** Maximum number of tool calls that one record ends. */
export const MAX_CALLS = 1000;

/**
 * Latest time of a hook call, in milliseconds since 1970. An Event has four digits for the year.
 */
export const MAX_TIME_MS: number = Date.UTC(9999, 11, 31);

/**
 * One hook call at its capture level, as JSON. It has all that its Events need except the state of
 * the session, so it can wait on the disk: positions, runs and causes are added later.
 */
export interface HookRecord extends Ceilings {
  readonly v: typeof RECORD_VERSION;
  readonly agent: string;
  readonly hook: string;
  /** The agent in whose settings the hook is, if that is not `agent`. It is in no Event. */
  readonly hooksOf?: string;
  readonly session: string;
  /** When the hook was called, in milliseconds since 1970. */
  readonly time: number;
  /** Idempotency key of this call: a ULID, and the id of its first Event. */
  readonly key?: string;
  /** The run that the agent names. */
  readonly run?: string;
  readonly events: readonly RecordedEvent[];
  /** Ids of tool calls that have ended. */
  readonly endedCalls?: readonly string[];
  /** The process of the agent, as `@aepkit/agents/process` names it. It is in no Event. */
  readonly process?: string;
  /** The unredacted input of a call that waits for a decision. Never store such a record. */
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
  // Only on the way to the owner's collector. `HookAdapter.parse` remembers and drops them.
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
  'endsCalls',
  'hasBackgroundWork',
  'isRepeated',
  'isImplied',
  'handsOverAt',
  'outsideRun',
];

/**
 * Checks a record from a disk or a network, and lowers it to the capture levels in `options`.
 * Throws {@link AdapterError} `invalid-record`.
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
  if (run !== undefined && !isRunId(run)) return reject('$.run', 'must be the name of a run');
  if (time > MAX_TIME_MS) return reject('$.time', 'must be milliseconds since 1970');
  const events = record.value('events');
  if (!Array.isArray(events) || events.length > MAX_RECORD_EVENTS) {
    return reject('$.events', `must be a list of at most ${MAX_RECORD_EVENTS}`);
  }
  const endedCalls = onlyStrings(record.value('endedCalls'))?.slice(0, MAX_CALLS);
  const lowering = { ...options, ceilings };
  const lowered = events.map((event: unknown, index) =>
    parseEvent(event, `$.events[${index}]`, lowering),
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
    ...parsePreview(record.object('preview'), { events: lowered, sent: events }, lowering),
    endedCalls,
    process: record.identifier('process'),
  });
}

/** Returns the strings of a list. Undefined for any other value. */
function onlyStrings(list: unknown): string[] | undefined {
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

// Any type except `control.*`, because commands and acks do not come from hooks (AEP-0004). Of
// `attention.*`, only these three.
const TYPE = /^(?!control\.|attention\.(?!requested$|answered$|resolved$))[a-z0-9_.-]{1,256}$/;

function parseEvent(value: unknown, path: string, options: LowerOptions): RecordedEvent {
  const event = createStrictReader(value, path, EVENT_MEMBERS);
  const type = event.required('type');
  // The project decides which agents may read a session, and any agent can pose as a hook.
  if (!TYPE.test(type) || vendorName(type) === 'session.project') {
    return reject(`${path}.type`, 'must be a type that hooks can report');
  }

  const subject = event.identifier('subject');
  const prompt = event.text('prompt');
  const tool = parseTool(event.object('tool'), `${path}.tool`);
  const givenFields = event.value('fields');
  const fields = Array.isArray(givenFields) ? objects(givenFields, MAX_FORM_ITEMS) : undefined;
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
    unless: onlyStrings(event.value('unless')),
    endsCalls: onlyTrue(event.flag('endsCalls')),
    hasBackgroundWork: onlyTrue(event.flag('hasBackgroundWork')),
    isRepeated: onlyTrue(event.flag('isRepeated')),
    isImplied: onlyTrue(event.flag('isImplied')),
    handsOverAt: event.identifier('handsOverAt'),
    outsideRun: onlyTrue(event.flag('outsideRun')),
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
 * Returns the part of a payload that `options.ceilings` allow. Redacted content is redacted again,
 * because `options.redactor` may know more secrets.
 */
function lowerAgain(input: LowerInput, capture: Capture, options: LowerOptions): Payload {
  const { type, data } = input;
  const level = lowerLevel(capture, ceilingOf(options.ceilings, type));
  if (level === 'none') return { capture: level };
  if (vendorName(type) === 'message.replied') return lowerMessage(input, level, options);
  if (vendorName(type) === 'tool.diffs') return lowerDiffs(input, level, options);
  if (vendorName(type) === 'tool.exited') return lowerExit(input, level, options);
  if (level === capture && level !== 'redacted') return { capture, data };
  // A vendor type has no schema that says which members are content. So above `metadata`, all of
  // them count as content.
  if (type.startsWith('x.')) return lowerContent(data, level, options);
  const shown = lowerPayload(input, level, options);
  // Keep the original digests, because the content may have been cut since they were taken.
  const digests = Object.entries(data).filter(
    ([name, value]) => name.endsWith('_digest') && typeof value === 'string' && DIGEST.test(value),
  );
  if (digests.length === 0) return shown;

  // The sender may not have known a secret that is in the content.
  const redacted = level === 'redacted' ? shown.data : undefined;
  const all = Object.entries({ ...shown.data, ...Object.fromEntries(digests) });
  const kept = mayHaveSecret(data, options.redactor, redacted)
    ? all.filter(([name]) => !name.endsWith('_digest'))
    : all;
  return { ...shown, data: Object.fromEntries(kept) };
}

function parseLevel(members: MemberReader, name: string, path: string): Capture {
  return (
    CAPTURES.find((level) => level === members.text(name)) ??
    reject(`${path}.${name}`, `must be one of ${CAPTURES.join(', ')}`)
  );
}

/**
 * Returns a reader of an object that may have only these members. An unknown member could contain
 * content, so it is rejected.
 */
function createStrictReader(value: unknown, path: string, names: readonly string[]): MemberReader {
  const members = createMemberReader(value, path, 'invalid-record');
  if (Object.keys(value as object).some((name) => !names.includes(name))) {
    return reject(path, 'has a member that records do not have');
  }
  return members;
}

function reject(path: string, message: string): never {
  throw new AdapterError('invalid-record', path, message);
}

/**
 * Returns whether a full spool may drop this hook call before others (AEP-0003 §8.4). That is so if
 * all its Events are `info` or less, and none is about a session, a run or a request.
 */
export function isExpendable({ events, endedCalls }: HookRecord): boolean {
  return endedCalls === undefined && events.every(isMinor);
}

function isMinor({ type, severity = 'info' }: RecordedEvent): boolean {
  return (
    (severity === 'info' || severity === 'debug') && !/^(?:session|run|attention)\./.test(type)
  );
}

/**
 * Returns whether a hook call may leave no Event although it was accepted, because another hook has
 * reported the same.
 */
export function mayBeSilent({ events }: HookRecord): boolean {
  // `unless` lists kinds of requests. If one of them is open, the Event is left out.
  return events.length > 0 && events.every(({ unless }) => unless !== undefined);
}
