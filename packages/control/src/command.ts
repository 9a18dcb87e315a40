// Creates and checks commands. The target of a command is the agent that receives it.
import {
  type AepEvent,
  type Capture,
  captureRank,
  createId,
  isCommand,
  type JsonObject,
  type JsonValue,
  type Severity,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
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
  const capture = captureFor(type, request, author);
  const data = dataAt(capture, type, request, author);
  const { run, subject, cause, severity, traceparent, session } = request;
  const { source, agent, createId: nextId = createId } = author;
  const attributes = {
    id: nextId(),
    type,
    subject,
    time: new Date().toISOString(),
    source,
    agent,
    session,
    run,
    cause,
    traceparent,
    severity,
  };
  const event = defined({
    aep: '0.1',
    ...attributes,
    capture: capture === 'metadata' ? undefined : capture,
    data,
  });
  let wire: WireEvent;
  try {
    wire = wireEvent(event);
  } catch (error) {
    throw new ControlError(
      'invalid-command',
      error instanceof Error ? error.message : 'the command is not a valid Event',
      { cause: error },
    );
  }
  const [issue] = validatePayload(wire.event);
  const problem =
    issue === undefined ? missingMember(wire.event) : `${issue.path}: ${issue.message}`;
  if (problem !== undefined) throw new ControlError('invalid-command', problem);
  return wire;
}

function captureFor(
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
  const choiceIds = new Set(fields.flatMap((field) => (field.choices ?? []).map(({ id }) => id)));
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
  return { ...data, answer: redacted };
}

/**
 * Returns the problem of a command's payload, for a `control.rejected` with the reason `invalid`,
 * or `undefined` (AEP-0004 §5).
 */
export function checkCommand(command: AepEvent): string | undefined {
  const [issue] = validatePayload(command);
  if (issue !== undefined) return `${issue.path}: ${issue.code}`;
  const hasAnswer = ['option', 'text', 'values'].some(
    (name) => own(own(command.data, 'answer'), name) !== undefined,
  );
  return command.type === 'control.attention.respond' && !hasAnswer
    ? 'answer: expected option, text or values'
    : missingMember(command);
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
