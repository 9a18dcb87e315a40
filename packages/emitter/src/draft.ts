// The first stage of `emit`: validates its arguments into a draft for event-maker.ts.
import {
  type Capture,
  EnvelopeError,
  type ExtensionValue,
  type JsonObject,
} from '@aepkit/envelope';
import {
  checkExtensions,
  DEFAULT_MAX_DEPTH,
  isAck,
  isAgentScoped,
  isCapture,
  isForeignEmitter,
  isVendorType,
} from '@aepkit/envelope/internal';
import { typeEntry } from '@aepkit/taxonomy';
import { categoryOf, ceilingOf, type Ceilings, lowerLevel } from '@aepkit/taxonomy/internal';
import {
  checkOptionNames,
  defined,
  ignoreErrors,
  isInstance,
  isObject,
  memberPath,
  type OptionNames,
  own,
} from '@aepkit/utils';

import { copyArgument, validateIdentifier, validateSubject } from './check-input.js';
import type { SessionEnd } from './emission.js';
import { EmitterError } from './errors.js';
import { type OptionalMember, snapshot } from './snapshot.js';

/** Name of the extension attribute that counts dropped Events (AEP-0003 §8.4). */
export const DROPS_ATTRIBUTE = 'aepkitdrops';

/** Larger than an Event can hold, so that the visible truncation happens after redaction. */
export const MAX_TEXT_LENGTH = 2_097_152;

const VENDOR_FORM = 'x.{vendor}.{category}.{rest}';

/** Limits on the raw payload. `data` is nested one level below the Event. */
const PAYLOAD_LIMITS = { maxDepth: DEFAULT_MAX_DEPTH - 1, maxLength: 16_777_216 };

/**
 * How much of a call's content is worth reading when it won't be sent. Short arguments still get a
 * digest, which shows when an agent repeats itself. For long ones, that would mean copying, hashing
 * and searching all of their text for secrets.
 */
const UNSENT_MEMBERS: ReadonlyMap<string, OptionalMember & { readonly digestName: string }> =
  new Map([
    ['tool.requested', { name: 'args', digestName: 'args_digest', maxLength: 1024 }],
    ['tool.completed', { name: 'result', digestName: 'result_digest', maxLength: 0 }],
  ]);

/** Arguments of `emit` for any type. */
export type AnyEmission = {
  [Name in Exclude<keyof SessionEnd, 'data'>]?: SessionEnd[Name] | undefined;
} & { data?: object | undefined };

const OPTIONS: OptionNames<AnyEmission> = {
  data: true,
  subject: true,
  run: true,
  step: true,
  cause: true,
  severity: true,
  capture: true,
  traceparent: true,
  time: true,
  extensions: true,
  members: true,
  late: true,
  requests: false,
};

/**
 * A validated Event that has no id or position yet. `data` hasn't been redacted or gated, and has
 * the caller's `members` merged in.
 */
export type Draft = Omit<AnyEmission, 'time' | 'data' | 'members'> & {
  type: string;
  time: string;
  /** The emitter's ceiling for this type. */
  ceiling: Capture;
  data: JsonObject | undefined;
  /** The size of `data`, as `snapshot` counts it. */
  dataLength: number;
  /** Whether it had a result or arguments that won't be searched for secrets. */
  hasUnreadText: boolean;
  /** What had to be replaced or left out to turn `data` into JSON. */
  problems: readonly EmitterError[];
};

/**
 * Whether content of this type may be shortened to fit. Part of a question could mislead whoever
 * answers it, and part of a state would corrupt the consumer's copy.
 */
export function canTruncate(type: string): boolean {
  const category = categoryOf(type);
  return category !== 'attention' && category !== 'state';
}

function toOptionError(message: string): EmitterError {
  return new EmitterError('invalid-attribute', `${message}. Put the payload in data`);
}

/** Runs all the checks on `emit`'s arguments that don't depend on earlier Events. */
export function createDraft(
  scope: 'agent' | 'session',
  type: unknown,
  emission: AnyEmission | undefined,
  ceilings: Ceilings,
): Draft {
  const input = copyArgument(emission, 'invalid-payload');
  checkType(scope, type);
  checkOptionNames('emit', input, OPTIONS, toOptionError);
  if (input.capture !== undefined && !isCapture(input.capture)) {
    throw new EmitterError('invalid-attribute', 'must be none, metadata, redacted or full', {
      path: '$.capture',
    });
  }
  checkIdentifiers(type, input);
  const ceiling = ceilingOf(ceilings, type);
  const level = lowerLevel(input.capture ?? 'full', ceiling);
  const { data, dataLength, problems } = copyNeededPayload(type, input, level);
  const truncation = problems.find(({ code }) => code === 'too-large');
  if (truncation !== undefined && !canTruncate(type)) throw truncation;

  // `attention.*` Events are `notice` by default, so that a full queue does not drop them to make
  // room (AEP-0003 §8.4).
  const defaultSeverity = type.startsWith('attention.') ? 'notice' : undefined;
  return {
    type,
    subject: input.subject,
    time: formatTime(input.time),
    run: input.run,
    step: input.step,
    cause: input.cause,
    traceparent: input.traceparent,
    severity: input.severity ?? defaultSeverity,
    capture: input.capture,
    ceiling,
    extensions: copyExtensions(input.extensions),
    data: type === 'tool.requested' ? withObjectArguments(data) : data,
    dataLength,
    hasUnreadText: hasUnreadText(type, input, data, level),
    problems,
    late: input.late,
    requests: input.requests,
  };
}

function checkType(scope: 'agent' | 'session', type: unknown): asserts type is string {
  const path = '$.type';
  if (typeof type !== 'string') {
    throw new EmitterError('unknown-type', 'must be a string', { path });
  }
  const nameIssue = typeNameIssue(type);
  if (nameIssue !== undefined) throw new EmitterError('unknown-type', nameIssue, { path });
  const scopeIssue = typeScopeIssue(scope, type);
  if (scopeIssue !== undefined) {
    throw new EmitterError('wrong-scope', `${scopeIssue} (AEP-0001 §5.2)`, { path });
  }
}

function typeNameIssue(type: string): string | undefined {
  if (isVendorType(type)) return undefined;
  if (type.startsWith('x.')) {
    return `a vendor type needs at least four segments, ${VENDOR_FORM}, made of a-z, 0-9 and _. Only the vendor may also contain - (AEP-0001 §6)`;
  }
  const status = typeEntry(type)?.status;
  if (status === undefined) {
    return `must be a registered type, or your own in the form ${VENDOR_FORM} (AEP-0001 §10)`;
  }
  return status === 'reserved'
    ? `is reserved for a later version of AEP. Use ${VENDOR_FORM} instead (AEP-0002 §4.3)`
    : undefined;
}

function typeScopeIssue(scope: 'agent' | 'session', type: string): string | undefined {
  if (isForeignEmitter(type)) {
    return "commands, which include x.{vendor}.control.*, and attention.routed are sent to a session, not by the session's owner";
  }
  if (isAgentScoped(type) === (scope === 'agent')) return undefined;
  return scope === 'agent'
    ? 'every type but agent.* belongs to a session, so use session.emit'
    : 'agent.* types belong to no session, so use emitter.emitAgent';
}

function checkIdentifiers(type: string, { subject, run, step, cause }: AnyEmission): void {
  const isAboutRequest = type.startsWith('attention.') && type !== 'attention.requested';
  if (subject !== undefined) validateSubject(subject);
  checkIdentifier('run', run, type.startsWith('run.'));
  checkIdentifier('step', step, type.startsWith('run.step.'));
  checkIdentifier('subject', subject, isAboutRequest);
  checkIdentifier('cause', cause, isAck(type));
}

function checkIdentifier(
  name: 'run' | 'step' | 'subject' | 'cause',
  value: unknown,
  isRequired: boolean,
): void {
  if (value !== undefined) validateIdentifier(name, value);
  else if (isRequired) {
    throw new EmitterError(`missing-${name}`, 'must be set for this type', { path: `$.${name}` });
  }
}

/** Formatting a timestamp is slow, so cache it for the current millisecond. */
let lastTime = { ms: Number.NaN, text: '' };

function currentTime(): string {
  const ms = Date.now();
  if (ms !== lastTime.ms) lastTime = { ms, text: new Date(ms).toISOString() };
  return lastTime.text;
}

function formatTime(time: unknown = currentTime()): string {
  if (typeof time === 'string') return time;
  if (isInstance(time, Date) && !Number.isNaN(time.getTime())) return time.toISOString();
  throw new EmitterError('invalid-attribute', 'must be an RFC 3339 string or a Date', {
    path: '$.time',
  });
}

/** Arguments must be an object (AEP-0002 §8), but a tool can take anything. */
function withObjectArguments(data: JsonObject | undefined): JsonObject | undefined {
  const args = data?.args;
  return args === undefined || isObject(args) ? data : { ...data, args: { input: args } };
}

type Payload = Pick<Draft, 'data' | 'dataLength' | 'problems'>;

function copyNeededPayload(type: string, input: AnyEmission, level: Capture): Payload {
  const unsent = level === 'none' || level === 'metadata' ? UNSENT_MEMBERS.get(type) : undefined;
  const payload = copyPayload(input, unsent);
  // The caller's own digest may only stay once its content has been searched for secrets.
  const hasDigest = unsent !== undefined && payload.data?.[unsent.digestName] !== undefined;
  return hasDigest ? copyPayload(input) : payload;
}

/** Arguments are searched for the sake of their digest, but a result only if it's redacted. */
function hasUnreadText(
  type: string,
  input: AnyEmission,
  copy: JsonObject | undefined,
  level: Capture,
): boolean {
  const name = UNSENT_MEMBERS.get(type)?.name;
  if (name === undefined || level === 'redacted') return false;
  const isGiven = ignoreErrors(() => own(input.data, name) !== undefined) ?? true;
  return isGiven && (name === 'result' || level === 'none' || copy?.[name] === undefined);
}

function copyPayload(input: AnyEmission, optional?: OptionalMember): Payload {
  const problems: EmitterError[] = [];
  let dataLength = 0;
  const copy = (name: 'data' | 'members'): JsonObject | undefined => {
    if (input[name] === undefined) return undefined;
    const result = snapshot(input, name, PAYLOAD_LIMITS, optional);
    dataLength += result.length;
    problems.push(...result.problems);
    return result.value;
  };
  const data = copy('data');
  const members = copy('members');
  if (data === undefined || members === undefined) {
    return { data: data ?? members, dataLength, problems };
  }
  const duplicateName = Object.keys(members).find((name) => Object.hasOwn(data, name));
  if (duplicateName !== undefined) {
    throw new EmitterError('invalid-payload', 'must not also be in data', {
      path: memberPath(duplicateName, '$.members'),
    });
  }
  return { data: { ...data, ...members }, dataLength, problems };
}

/**
 * Returns a checked copy of extension attributes. Without the check, an extension such as `id`
 * would replace the core attribute (AEP-0001 §5.4).
 */
export function copyExtensions(extensions: object | undefined): Record<string, ExtensionValue> {
  if (extensions === undefined) return {};
  const copy = defined(copyArgument(extensions, 'invalid-extension', '$.extensions')) as Record<
    string,
    ExtensionValue
  >;
  const issue = checkExtensions(copy);
  if (issue !== undefined) {
    throw new EmitterError('invalid-extension', 'must be an extension attribute', {
      path: issue.path,
      cause: new EnvelopeError(issue),
    });
  }
  if (Object.hasOwn(copy, DROPS_ATTRIBUTE)) {
    throw new EmitterError('invalid-extension', 'only the emitter can set this attribute', {
      path: `$.${DROPS_ATTRIBUTE}`,
    });
  }
  // JSON has no -0.
  return Object.fromEntries(
    Object.entries(copy).map(([name, value]) => [name, value === 0 ? 0 : value]),
  );
}
