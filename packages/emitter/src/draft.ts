// First step of `emit`: turns its arguments into a draft. event-maker.ts then turns the draft into
// an Event.
import {
  CATEGORIES,
  checkExtensions,
  DEFAULT_MAX_DEPTH,
  EnvelopeError,
  type ExtensionValue,
  isAck,
  isAgentScoped,
  isCapture,
  isForeignEmitter,
  isVendorType,
  type JsonObject,
} from '@aepkit/envelope';
import { typeEntry } from '@aepkit/taxonomy';
import { categoryOf } from '@aepkit/taxonomy/producer';
import { memberPath } from '@aepkit/utils';

import { copyArgument, identifier, snapshot, subjectIdentifier } from './check-input.js';
import type { SessionEnd } from './emission.js';
import { EmitterError } from './errors.js';

/** Name of the extension attribute that counts dropped Events (AEP-0003 §8.4). */
export const DROPS_ATTRIBUTE = 'aepkitdrops';

/** Maximum size of a payload in characters, before content is removed. */
const MAX_PAYLOAD_LENGTH = 16_777_216;

/** Arguments of `emit` for any type. */
export type AnyEmission = {
  [Name in Exclude<keyof SessionEnd, 'data'>]?: SessionEnd[Name] | undefined;
} & { data?: object | undefined };

/**
 * A checked Event without id and position. `data` still has all its content, and includes
 * `members`: the caller's own additions to the payload.
 */
export type Draft = Omit<AnyEmission, 'time' | 'data' | 'members'> & {
  type: string;
  time: string;
  data: JsonObject | undefined;
};

/**
 * Checks everything in the arguments of `emit` that does not depend on earlier Events. Throws
 * {@link EmitterError}.
 */
export function createDraft(
  scope: 'agent' | 'session',
  type: unknown,
  emission: AnyEmission | undefined,
): Draft {
  const given = copyArgument(emission, 'invalid-payload');
  if (!isKnownType(type)) {
    throw new EmitterError(
      'unknown-type',
      'must be a registered type or x.{vendor}.{category}.{rest}',
      { path: '$.type' },
    );
  }
  // A foreign emitter is not the owner of the session: it sends commands, or routes requests.
  if (isAgentScoped(type) !== (scope === 'agent') || isForeignEmitter(type)) {
    throw new EmitterError('wrong-scope', `must be a type that the ${scope} itself emits`, {
      path: '$.type',
    });
  }
  if (given.capture !== undefined && !isCapture(given.capture)) {
    throw new EmitterError('invalid-attribute', 'must be none, metadata, redacted or full', {
      path: '$.capture',
    });
  }
  const { subject, run, step, cause, capture, traceparent, late, requests } = given;
  if (subject !== undefined) subjectIdentifier(subject);
  checkIdentifier('run', run, type.startsWith('run.'));
  checkIdentifier('step', step, type.startsWith('run.step.'));
  checkIdentifier(
    'subject',
    subject,
    type.startsWith('attention.') && type !== 'attention.requested',
  );
  checkIdentifier('cause', cause, isAck(type));
  // `attention.*` Events are `notice` by default, so that a full queue does not drop them to make
  // room (AEP-0003 §8.4).
  const severity = given.severity ?? (type.startsWith('attention.') ? 'notice' : undefined);
  const [time, extensions, data] = [
    timeOf(given.time),
    extensionsOf(given.extensions),
    payloadOf(given),
  ];
  return {
    type,
    subject,
    time,
    run,
    step,
    cause,
    traceparent,
    severity,
    capture,
    data,
    extensions,
    late,
    requests,
  };
}

function checkIdentifier(
  name: 'run' | 'step' | 'subject' | 'cause',
  value: unknown,
  isRequired: boolean,
): void {
  if (value !== undefined) identifier(name, value);
  else if (isRequired) {
    throw new EmitterError(`missing-${name}`, 'must be set for this type', { path: `$.${name}` });
  }
}

/**
 * Vendor types of the category `agent` are not allowed in AEP 0.1: such types have no session, but
 * vendor types need one.
 */
function isKnownType(type: unknown): type is string {
  if (typeof type !== 'string') return false;
  if (isVendorType(type)) {
    return CATEGORIES.includes(categoryOf(type)) && categoryOf(type) !== 'agent';
  }
  return (typeEntry(type)?.status ?? 'reserved') !== 'reserved';
}

/** Formatting a time is slow, so the Events of one millisecond share the string. */
let lastTime = { ms: Number.NaN, text: '' };

function currentTime(): string {
  const ms = Date.now();
  if (ms !== lastTime.ms) lastTime = { ms, text: new Date(ms).toISOString() };
  return lastTime.text;
}

function timeOf(time: unknown = currentTime()): string {
  if (typeof time === 'string') return time;
  if (time instanceof Date && !Number.isNaN(time.getTime())) return time.toISOString();
  throw new EmitterError('invalid-attribute', 'must be an RFC 3339 string or a Date', {
    path: '$.time',
  });
}

function payloadOf(given: AnyEmission): JsonObject | undefined {
  // `data` is one level below the Event.
  const data =
    given.data === undefined
      ? undefined
      : snapshot(given.data, 'data', DEFAULT_MAX_DEPTH - 1, MAX_PAYLOAD_LENGTH);
  const members =
    given.members === undefined
      ? undefined
      : snapshot(given.members, 'members', DEFAULT_MAX_DEPTH - 1, MAX_PAYLOAD_LENGTH);
  if (data === undefined || members === undefined) return data ?? members;
  const twice = Object.keys(members).find((name) => Object.hasOwn(data, name));
  if (twice !== undefined) {
    throw new EmitterError('invalid-payload', 'must not be in data, too', {
      path: memberPath(twice, '$.members'),
    });
  }
  return { ...data, ...members };
}

/**
 * Returns a checked copy of extension attributes. Without the check, an extension such as `id`
 * would replace the core attribute (AEP-0001 §5.4).
 */
export function extensionsOf(given: object | undefined): Record<string, ExtensionValue> {
  if (given === undefined) return {};
  const copy = copyArgument(given, 'invalid-extension', '$.extensions') as Record<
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
