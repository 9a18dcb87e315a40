import {
  AEP_VERSION,
  type AepEvent,
  type Capture,
  CAPTURES,
  CATEGORIES,
  checkExtensions,
  compareCapture,
  DEFAULT_MAX_DEPTH,
  EnvelopeError,
  isAgentScoped,
  isForeignEmitter,
  isVendorType,
  type JsonObject,
  validateEvent,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
import { ignoreErrors, utf8Length } from '@aepkit/envelope/internal';
import { checkEmission, type FieldSpec, lowerData, type PayloadIssue, typeEntry, validatePayload } from '@aepkit/taxonomy';

import { categoryOf } from './ceilings.js';
import { identifier, snapshot, subjectIdentifier } from './check-input.js';
import type { EmissionAttributes } from './emission.js';
import { EmitterError, type EmitterErrorCode } from './errors.js';
import type { EmitterSettings } from './options.js';

/** Name of the extension attribute that counts what was dropped (AEP-0003 §8.4). */
export const DROPS_ATTRIBUTE = 'aepkitdrops';

/** Arguments of `emit` for any type. */
export type AnyEmission = EmissionAttributes & { readonly data?: object | undefined };

/** A checked Event without a position. */
export interface Draft {
  readonly type: string;
  readonly subject: string | undefined;
  readonly run: string | undefined;
  readonly step: string | undefined;
  readonly cause: string | undefined;
  readonly severity: string | undefined;
  readonly traceparent: string | undefined;
  readonly time: string;
  readonly extensions: Readonly<Record<string, unknown>>;
  /** Payload before content is removed. It shows which Events belong together, and the options of a request. */
  readonly original: JsonObject | undefined;
  readonly members: JsonObject | undefined;
  readonly capture: Capture | undefined;
}

/** Id and position of an Event, and what its session adds to it. */
interface EventIdentity {
  readonly id: string;
  readonly source: string;
  readonly session?: string;
  readonly seq?: number;
  readonly epoch?: number;
  readonly drops?: number | undefined;
  /** Fields of the form that the Event answers. */
  readonly fields?: readonly FieldSpec[] | undefined;
}

/** Event without types, with its members in the order of AEP-0001 §5.1. */
type Mutable = Record<string, unknown>;

const NOTICED: ReadonlySet<string> = new Set(['attention.requested', 'attention.answered', 'attention.resolved', 'attention.timeout']);
/** Warnings of `checkEmission` that are errors for an emitter. */
const GRAVE: ReadonlySet<string> = new Set(['missing-data', 'missing-source', 'duplicate-id']);

/** Returns a copy of the arguments. A getter or proxy could return another value the second time, or throw later. */
export function readEmission(emission: AnyEmission | undefined): AnyEmission {
  if (emission === undefined) return {};
  try {
    // JavaScript may bring null.
    if (typeof emission === 'object' && (emission as object | null) !== null) return { ...emission };
  } catch (cause) {
    throw new EmitterError('invalid-payload', 'the Event cannot be read', { cause });
  }
  throw new EmitterError('invalid-payload', 'the Event must be an object');
}

/** Checks everything in the arguments of `emit` that does not depend on the session. */
export function draft(type: unknown, emission: AnyEmission | undefined, settings: EmitterSettings): Draft {
  const given = readEmission(emission);
  if (typeof type !== 'string') throw new EmitterError('unknown-type', 'must be a string', { path: '$.type' });
  checkType(type);
  const { subject, run, step, cause, severity, capture, traceparent, time, data, members } = given;
  if (capture !== undefined && !CAPTURES.includes(capture)) {
    throw new EmitterError('invalid-attribute', 'must be none, metadata, redacted or full', { path: '$.capture' });
  }
  // `data` is one level below the Event.
  const limits = { maxDepth: DEFAULT_MAX_DEPTH - 1, maxUnits: settings.maxPayloadUnits };
  const result: Draft = {
    type,
    subject: subject === undefined ? undefined : subjectIdentifier(subject),
    run: run === undefined ? undefined : identifier('run', run),
    step: step === undefined ? undefined : identifier('step', step),
    cause: cause === undefined ? undefined : identifier('cause', cause),
    severity: severity ?? (NOTICED.has(type) ? 'notice' : undefined),
    traceparent,
    time: timeOf(time, settings.now),
    extensions: extensionsOf(given.extensions),
    original: data === undefined ? undefined : snapshot(data, 'data', limits),
    members: members === undefined ? undefined : snapshot(members, 'members', limits),
    capture,
  };
  needs(result);
  checkMembers(result);
  return result;
}

/** Creates the Event: removes content above the ceiling, sets the capture level, and checks the result (AEP-0001 §10). */
export function make(draft: Draft, identity: EventIdentity, settings: EmitterSettings): SizedWire {
  const { type, subject, original, members } = draft;
  const { agent, redactor, onIssue } = settings;
  const configured = settings.ceilingOf(type);
  const ceiling = draft.capture !== undefined && compareCapture(draft.capture, configured) < 0 ? draft.capture : configured;
  const event: Mutable = { aep: AEP_VERSION, id: identity.id, type };
  if (subject !== undefined) event.subject = subject;
  event.time = draft.time;
  event.source = identity.source;
  event.agent = agent;
  if (identity.session !== undefined) event.session = identity.session;
  if (draft.run !== undefined) event.run = draft.run;
  if (draft.step !== undefined) event.step = draft.step;
  if (identity.seq !== undefined) event.seq = identity.seq;
  // A missing epoch means 0.
  if (identity.epoch !== undefined && identity.epoch !== 0) event.epoch = identity.epoch;
  if (draft.cause !== undefined) event.cause = draft.cause;
  if (draft.traceparent !== undefined) event.traceparent = draft.traceparent;
  if (draft.severity !== undefined) event.severity = draft.severity;
  if (original !== undefined || members !== undefined) {
    const whole = members === undefined ? (original ?? {}) : { ...original, ...members };
    // Check the complete payload first. Removing content must not hide a mistake.
    throwIssues(validatePayload({ type, data: whole } as unknown as AepEvent));
    const { capture, data, failure } = lowerData(type, whole, ceiling, { agent, subject, fields: identity.fields, redactor });
    if (failure !== undefined) ignoreErrors(() => onIssue?.({ type: 'redaction', error: failure }));
    if (capture !== 'metadata') event.capture = capture;
    if (data !== undefined) event.data = data;
  } else if (ceiling === 'none') event.capture = 'none';
  // Extensions cannot replace the members above, because their names were checked.
  for (const [name, value] of Object.entries(draft.extensions)) event[name] = value === 0 ? 0 : value;
  if (identity.drops !== undefined) event[DROPS_ATTRIBUTE] = identity.drops;
  const made = event as unknown as AepEvent;
  throwIssues(checkEmission(made));
  try {
    return wireOf(made, settings.maxEventBytes);
  } catch (error) {
    throw fromEnvelope(error);
  }
}

/** Throws unless a session can emit the type. */
export function checkSessionType(type: string): void {
  if (isAgentScoped(type) || isForeignEmitter(type)) {
    throw new EmitterError('wrong-scope', 'a session cannot emit this type', { path: '$.type' });
  }
}

/** Throws unless an agent can emit the type without a session. */
export function checkAgentType(type: string): void {
  if (!isAgentScoped(type)) throw new EmitterError('wrong-scope', 'this type belongs to a session', { path: '$.type' });
}

/** Vendor types of the category `agent` are not allowed in 0.1: such types have no session, but vendor types need one. */
function checkType(type: string): void {
  const fine = isVendorType(type)
    ? CATEGORIES.includes(categoryOf(type)) && categoryOf(type) !== 'agent'
    : (typeEntry(type)?.status ?? 'reserved') !== 'reserved';
  if (!fine) throw new EmitterError('unknown-type', 'is neither a registered type nor x.{vendor}.{category}.{rest}', { path: '$.type' });
}

function needs({ type, run, step, subject, cause }: Draft): void {
  const need = (code: EmitterErrorCode & `missing-${string}`, value: string | undefined): void => {
    if (value === undefined) throw new EmitterError(code, 'the type requires it', { path: `$.${code.slice(8)}` });
  };
  if (type.startsWith('run.')) need('missing-run', run);
  if (type.startsWith('run.step.')) need('missing-step', step);
  if (type.startsWith('attention.') && type !== 'attention.requested') need('missing-subject', subject);
  if (type === 'control.accepted' || type === 'control.rejected') need('missing-cause', cause);
}

function checkMembers({ original, members }: Draft): void {
  if (original === undefined || members === undefined) return;
  for (const name of Object.keys(members)) {
    if (Object.hasOwn(original, name)) throw new EmitterError('invalid-payload', 'is also in data', { path: `$.members.${name.slice(0, 100).toWellFormed()}` });
  }
}

function timeOf(time: unknown, now: () => number): string {
  if (typeof time === 'string') return time;
  const moment = time === undefined ? new Date(now()) : time;
  if (!(moment instanceof Date) || Number.isNaN(moment.getTime())) throw new EmitterError('invalid-attribute', 'must be a time', { path: '$.time' });
  return moment.toISOString();
}

/** Checks extensions before they are added. One with the name of a core attribute would replace it (AEP-0001 §5.4). */
export function extensionsOf(given: unknown): Readonly<Record<string, unknown>> {
  if (given === undefined) return {};
  let copy: Record<string, unknown>;
  try {
    if (typeof given !== 'object' || given === null || Array.isArray(given)) throw new TypeError('no object');
    // Copy first, so that a getter cannot return another value after the check.
    copy = Object.fromEntries(Object.entries(given));
  } catch (cause) {
    throw new EmitterError('invalid-extension', 'extensions must be an object', { path: '$.extensions', cause });
  }
  const issue = checkExtensions(copy);
  if (issue !== undefined) throw new EmitterError('invalid-extension', 'must be an extension attribute', { path: issue.path, cause: new EnvelopeError(issue) });
  if (Object.hasOwn(copy, DROPS_ATTRIBUTE)) throw new EmitterError('invalid-extension', 'only the emitter can set this attribute', { path: `$.${DROPS_ATTRIBUTE}` });
  return copy;
}

function throwIssues(all: readonly PayloadIssue[]): void {
  const issues = all.filter(({ severity, code }) => severity === 'error' || GRAVE.has(code));
  const [first] = issues;
  if (first === undefined) return;
  const problem = first.message.startsWith(`${first.path}: `) ? first.message.slice(first.path.length + 2) : first.message;
  throw new EmitterError('invalid-payload', problem, { path: first.path, issues });
}

function fromEnvelope(error: unknown): unknown {
  if (!(error instanceof EnvelopeError)) return error;
  const { path } = error;
  const problem = error.message.slice(path.length + 2);
  return new EmitterError(path.startsWith('$.data') ? 'invalid-payload' : 'invalid-attribute', problem, { path, cause: error });
}

/** An Event with its JSON text and size. */
export interface SizedWire {
  readonly wire: WireEvent;
  /** Size of the JSON text in bytes. */
  readonly bytes: number;
}

/**
 * Returns the same as `wireEvent`, but faster, because it does not parse the JSON text again. That is safe, since `data` is a snapshot. Throws
 * EnvelopeError, and {@link EmitterError} `too-large`.
 */
function wireOf(event: AepEvent, maxBytes: number): SizedWire {
  // JSON.stringify cannot write a `bigint`, so use `wireEvent`.
  if (Object.values(event).some((value) => typeof value === 'bigint')) return sized(wireEvent(event, { maxBytes: Infinity }), maxBytes);
  const issue = validateEvent(event);
  if (issue !== undefined) throw new EnvelopeError(issue);
  return sized({ event, json: JSON.stringify(event) }, maxBytes);
}

function sized(wire: WireEvent, maxBytes: number): SizedWire {
  const bytes = utf8Length(wire.json);
  if (bytes > maxBytes) throw new EmitterError('too-large', `the Event has ${bytes} bytes, more than ${maxBytes}`);
  return { wire, bytes };
}
