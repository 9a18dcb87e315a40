import {
  type AepEvent,
  type Capture,
  createId,
  isCommand,
  type JsonObject,
  type JsonValue,
  type Severity,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
import { captureRank, isVendorType } from '@aepkit/envelope/internal';
import { type FieldSpec, gateData, hasContent, validatePayload } from '@aepkit/taxonomy';
import { defined, isInstance, isObject, own } from '@aepkit/utils';

import { ControlError } from './errors.js';

/** Everything in a command except its type (AEP-0004 §2, §5). */
export interface CommandRequest {
  /** The session to address. */
  readonly session: string;
  /** The run to address, if any. */
  readonly run?: string | undefined;
  /** For `control.attention.respond`: `id` of the `attention.requested` Event. */
  readonly subject?: string | undefined;
  /** `id` of the Event that caused the command. */
  readonly cause?: string | undefined;
  readonly data?: JsonObject | undefined;
  /**
   * The capture level. Vendor types are assumed to need only `metadata`, which every reader gets,
   * so pass `full` if one has text. They can't be `redacted`.
   * @defaultValue `metadata` if that covers `data`, else `redacted` with `redact`, else `full`
   */
  readonly capture?: Capture | undefined;
  readonly severity?: Severity | undefined;
  readonly traceparent?: string | undefined;
  /** When answering a form, pass its `fields`, so that choice ids count as metadata. */
  readonly fields?: readonly FieldSpec[] | undefined;
}

/** The sender of a command. */
export interface CommandAuthor {
  /** The sender's URI. Targets deduplicate retries by `source` and `id` (AEP-0004 §2.3). */
  readonly source: string;
  /** The sender's logical name, such as `telegram-sink`. */
  readonly agent: string;
  /** Removes secrets from text. With it, content is sent at `redacted`, otherwise at `full`. */
  readonly redact?: ((text: string) => string) | undefined;
  /**
   * Returns an id that is unique across all senders.
   * @defaultValue a ULID generator
   */
  readonly createId?: (() => string) | undefined;
}

/**
 * Creates a command at the capture level that its content needs.
 *
 * @throws {@link ControlError} if the command is invalid
 */
export function draftCommand(
  type: string,
  request: CommandRequest,
  author: CommandAuthor,
): WireEvent {
  if (!isCommand(type)) {
    throw new ControlError(
      'not-a-command',
      `type: ${JSON.stringify(type.slice(0, 100))} is not a command. Use control.attention.respond, control.cancel, control.pause, control.resume or x.{vendor}.control.{verb}`,
    );
  }

  const capture = chooseCapture(type, request, author);
  const data = dataAtCapture(capture, type, request, author);
  const nextId = author.createId ?? createId;
  const wire = serialize(
    defined({
      aep: '0.1',
      id: nextId(),
      type,
      subject: request.subject,
      time: new Date().toISOString(),
      source: author.source,
      agent: author.agent,
      session: request.session,
      run: request.run,
      cause: request.cause,
      traceparent: request.traceparent,
      severity: request.severity,
      capture: capture === 'metadata' ? undefined : capture,
      data,
    }),
  );

  const [issue] = validatePayload(wire.event);
  const problem =
    issue === undefined ? findMissingMember(wire.event) : `${issue.path}: ${issue.message}`;
  if (problem !== undefined) throw new ControlError('invalid-command', problem);
  return wire;
}

function serialize(command: AepEvent): WireEvent {
  try {
    return wireEvent(command);
  } catch (cause) {
    const detail = isInstance(cause, Error) ? cause.message : 'the command is not a valid Event';
    throw new ControlError('invalid-command', detail, { cause });
  }
}

function chooseCapture(
  type: string,
  request: CommandRequest,
  { redact, agent }: CommandAuthor,
): Capture {
  const { data, subject, fields } = request;
  // The label would claim a redaction that never happened (AEP-0001 §8.2(e)).
  if (request.capture === 'redacted' && isVendorType(type) && hasContent(type, data ?? {})) {
    throw new ControlError(
      'content-above-capture',
      "capture: a vendor command isn't redacted. Use full for text, or metadata for names and ids",
    );
  }
  // `gateData` returns the same object if it has nothing to remove.
  const hasText =
    data !== undefined && gateData(type, data, 'metadata', { agent, subject, fields }) !== data;
  if (!hasText) return request.capture ?? 'metadata';
  const capture = request.capture ?? (redact === undefined ? 'full' : 'redacted');
  if (captureRank(capture) < captureRank('redacted')) {
    throw new ControlError(
      'content-above-capture',
      `data: contains text that needs capture redacted, not ${capture}`,
    );
  }
  if (capture === 'redacted' && redact === undefined) {
    throw new ControlError('content-above-capture', 'capture: redacted requires the redact option');
  }
  return capture;
}

/**
 * Returns the payload at a capture level. `redacted` applies to a cancel's reason and an answer's
 * text and values, but not to ids or vendor payloads.
 */
function dataAtCapture(
  capture: Capture,
  type: string,
  { data, fields = [] }: CommandRequest,
  { redact }: CommandAuthor,
): JsonObject | undefined {
  if (data === undefined || capture === 'none') return undefined;
  if (capture !== 'redacted' || redact === undefined) return data;
  const { reason, answer } = data;
  if (type === 'control.cancel' && typeof reason === 'string') {
    return { ...data, reason: redact(reason) };
  }
  if (type !== 'control.attention.respond' || !isObject(answer)) return data;
  return { ...data, answer: redactAnswer(answer, fields, redact) };
}

function redactAnswer(
  answer: JsonObject,
  fields: readonly FieldSpec[],
  redact: (text: string) => string,
): JsonObject {
  const choices = fields.flatMap((field) => field.choices ?? []);
  const choiceIds = new Set(choices.map(({ id }) => id));
  const redactValue = (value: JsonValue): JsonValue => {
    if (Array.isArray(value)) return (value as readonly JsonValue[]).map(redactValue);
    return typeof value === 'string' && !choiceIds.has(value) ? redact(value) : value;
  };

  const redacted = { ...answer };
  if (answer.text !== undefined) redacted.text = redactValue(answer.text);
  if (isObject(answer.values)) {
    redacted.values = Object.fromEntries(
      Object.entries(answer.values).map(([id, value]) => [id, redactValue(value)]),
    );
  }
  return redacted;
}

/** Returns why a target should reject a command as `invalid`, if it should (AEP-0004 §5). */
export function checkCommand(command: AepEvent): string | undefined {
  const [issue] = validatePayload(command);
  if (issue !== undefined) return `${issue.path}: ${issue.code}`;

  const answer = own(command.data, 'answer');
  const hasAnswer = ['option', 'text', 'values'].some((name) => own(answer, name) !== undefined);
  if (command.type === 'control.attention.respond' && !hasAnswer) {
    return 'answer: expected option, text or values';
  }
  return findMissingMember(command);
}

/** Checks the rules that the payload schema can't express. Only targets reject an empty answer. */
function findMissingMember({ type, subject = '', run, data }: AepEvent): string | undefined {
  if (type === 'control.attention.respond') {
    if (subject === '') return 'subject: expected the id of the request';
    if (data === undefined) return 'data: missing';
  }
  if (type === 'control.cancel') {
    const scope = own(data, 'scope');
    if (scope !== 'run' && scope !== 'session') return 'data.scope: expected run or session';
    if (scope === 'run' && run === undefined) return 'run: required if the scope is run';
  }
  return undefined;
}
