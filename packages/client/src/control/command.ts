// Creates and checks commands. The target of a command is the agent that receives it.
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
import { captureRank } from '@aepkit/envelope/internal';
import { type FieldSpec, gateData, validatePayload } from '@aepkit/taxonomy';
import { defined, isObject, own } from '@aepkit/utils';

import { ControlError } from './errors.js';

/** Content of a command, besides its type (AEP-0004 §2, §5). */
export interface CommandRequest {
  /** Session of the target. */
  readonly session: string;
  /** Run of the target, if the command is about one. */
  readonly run?: string;
  /** For `control.attention.respond`: `id` of the `attention.requested` Event. */
  readonly subject?: string;
  /** `id` of the Event that caused the command. */
  readonly cause?: string;
  readonly data?: JsonObject;
  /**
   * Capture level. Default: `metadata` if that is enough for `data`, otherwise `redacted` if the
   * sender can redact, otherwise `full`. Vendor types are expected to need only `metadata`.
   */
  readonly capture?: Capture;
  readonly severity?: Severity;
  readonly traceparent?: string;
  /**
   * For an answer to a form: the `fields` of its request. With them, the id of a choice does not
   * count as content, so it needs only `metadata`.
   */
  readonly fields?: readonly FieldSpec[];
}

/** The sender of a command. */
export interface CommandAuthor {
  /**
   * URI of the sender. Must stay the same for a retry, because targets recognise duplicates by
   * `source` and `id` (AEP-0004 §2.3).
   */
  readonly source: string;
  /** Logical name of the sender, such as `telegram-sink`. */
  readonly agent: string;
  /** Removes secrets from text. With it, content is sent at `redacted`, otherwise at `full`. */
  readonly redact?: (text: string) => string;
  /** Returns an id that is unique across all senders. Default: a ULID. */
  readonly createId?: () => string;
}

/** Creates a command at the level that its content needs. Throws a {@link ControlError}. */
export function draftCommand(
  type: string,
  request: CommandRequest,
  author: CommandAuthor,
): WireEvent {
  if (!isCommand(type)) {
    throw new ControlError(
      'not-a-command',
      `type: ${JSON.stringify(type.slice(0, 100))} is not a command. Use one such as control.cancel`,
    );
  }

  const capture = chooseCapture(type, request, author);
  const data = dataAt(capture, type, request, author);
  const nextId = author.createId ?? createId;
  const wire = serialise(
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
    issue === undefined ? missingMember(wire.event) : `${issue.path}: ${issue.message}`;
  if (problem !== undefined) throw new ControlError('invalid-command', problem);
  return wire;
}

function serialise(command: AepEvent): WireEvent {
  try {
    return wireEvent(command);
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : 'the command is not a valid Event';
    throw new ControlError('invalid-command', detail, { cause });
  }
}

function chooseCapture(
  type: string,
  request: CommandRequest,
  { redact, agent }: CommandAuthor,
): Capture {
  const { data, subject, fields } = request;
  // `gateData` returns the same object if it has nothing to remove.
  const hasContent =
    data !== undefined && gateData(type, data, 'metadata', { agent, subject, fields }) !== data;
  if (!hasContent) return request.capture ?? 'metadata';
  const capture = request.capture ?? (redact === undefined ? 'full' : 'redacted');
  if (captureRank(capture) < captureRank('redacted')) {
    throw new ControlError(
      'content-above-capture',
      `data: contains text that needs capture redacted, not ${capture}`,
    );
  }
  if (capture === 'redacted' && redact === undefined) {
    throw new ControlError('content-above-capture', 'capture: redacted requires the option redact');
  }
  return capture;
}

/**
 * Returns the payload at a capture level. At `redacted`, it redacts the reason of a cancel, and
 * text and values of an answer. Ids and vendor payloads stay.
 */
function dataAt(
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

/**
 * Returns the problem of a command's payload, for a `control.rejected` with the reason `invalid`,
 * or `undefined` (AEP-0004 §5).
 */
export function checkCommand(command: AepEvent): string | undefined {
  const [issue] = validatePayload(command);
  if (issue !== undefined) return `${issue.path}: ${issue.code}`;

  const answer = own(command.data, 'answer');
  const hasAnswer = ['option', 'text', 'values'].some((name) => own(answer, name) !== undefined);
  if (command.type === 'control.attention.respond' && !hasAnswer) {
    return 'answer: expected option, text or values';
  }
  return missingMember(command);
}

/**
 * Checks the rules that the schema of the payload lacks. An empty answer passes here: only the
 * target rejects it, in `checkCommand`.
 */
function missingMember({ type, subject = '', run, data }: AepEvent): string | undefined {
  if (type === 'control.attention.respond') {
    if (subject === '') return 'subject: expected the id of the request';
    if (data === undefined) return 'data: missing';
  }
  if (type === 'control.cancel') {
    const scope = own(data, 'scope');
    if (scope !== 'run' && scope !== 'session') return 'scope: expected run or session';
    if (scope === 'run' && run === undefined) return 'run: required if the scope is run';
  }
  return undefined;
}
