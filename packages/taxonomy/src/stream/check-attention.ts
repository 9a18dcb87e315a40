// Stream rules for `attention.*` Events.
import { type AepEvent, captureOf, comparePositions, type JsonValue } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { isObject, memberPath, own, ownString } from '@aepkit/utils';

import { type FormField, isChoice, isStructuralAnswer, parseForm } from '../form.js';
import type { StreamIssue } from './stream-issue.js';
import {
  quote,
  type Report,
  type RequestState,
  type RuleContext,
  shorten,
  type StreamState,
  toMapKey,
} from './stream-state.js';

const FOLLOW_UP_TYPES: ReadonlySet<string> = new Set([
  'attention.answered',
  'attention.resolved',
  'attention.timeout',
]);

/**
 * Checks that an attention Event names its request and its cause (AEP-0002 §7.1, AEP-0004 §6). This
 * also applies to Events without a position.
 */
export function checkAttentionLinks(event: AepEvent, report: Report): void {
  const isFollowUp = FOLLOW_UP_TYPES.has(event.type) || event.type === 'attention.routed';
  if (!isFollowUp && event.type !== 'control.attention.respond') return;
  if (event.subject === undefined) {
    report('missing-subject', 'does not name its request', '$.subject');
  }
  if (isFollowUp && event.cause === undefined) {
    report('unlinked-attention', 'does not name its cause', '$.cause', 'warning');
  }
}

/** Checks the lifecycle of a session's attention requests (AEP-0002 §7). */
export function checkAttention(context: RuleContext): void {
  const { state, event, session, report } = context;
  if (event.type === 'attention.requested') recordRequest(context);
  if (!FOLLOW_UP_TYPES.has(event.type) || event.subject === undefined) return;

  const subjectEvent = state.events.touch(toMapKey(event.source, event.subject));
  if (subjectEvent?.nameKey === session.nameKey && subjectEvent.type !== 'attention.requested') {
    report(
      'wrong-subject',
      `subject ${quote(event.subject)} is an Event of type ${subjectEvent.type}`,
      '$.subject',
    );
    return;
  }

  const request = findOrCreateRequest(context, event.subject);
  if (event.type === 'attention.answered') checkAnswers(context, request);
  else closeRequest(context, request);
}

function closeRequest(
  { event, session, position, report }: RuleContext,
  request: RequestState,
): void {
  const { terminal } = request;
  if (terminal === undefined) {
    request.terminal = { type: event.type, at: position };
    session.open?.delete(request);
    return;
  }

  // The diagram in AEP-0002 §7 allows resolving after a timeout, although its text forbids that, so
  // this case is only a warning.
  const isInDiagram = terminal.type === 'attention.timeout' && event.type === 'attention.resolved';
  const message = `request ${quote(request.id)} was already closed by ${terminal.type}`;
  report('second-attention-terminal', message, '$.type', isInDiagram ? 'warning' : 'error');
}

function recordRequest(context: RuleContext): void {
  const { event, session, position } = context;
  const fields = own(event.data, 'fields');
  const form = Array.isArray(fields) ? parseForm(fields) : undefined;
  let size = 1;
  for (const field of form?.values() ?? []) size += 1 + field.choices.size;

  const request = findOrCreateRequest(context, event.id, size);
  request.raised = position;
  // A request without a `kind` could be a form. `validatePayload` reports the missing member.
  request.isOtherKind = (ownString(event.data, 'kind') ?? 'form') !== 'form';
  request.form = form;
  if (request.terminal !== undefined) return;

  session.open ??= new Set();
  session.open.add(request);
}

/** @param size the request's weight toward `maxRequests` */
function findOrCreateRequest(
  { state, session }: RuleContext,
  id: string,
  size?: number,
): RequestState {
  const key = toMapKey(session.key, id);
  const existing = state.requests.touch(key);
  if (existing !== undefined && size === undefined) return existing;
  const request = existing ?? { id: shorten(id), sessionKey: session.key };
  // Cap the size, or the map would reject a huge form outright. This way it's kept until the next
  // request evicts it.
  state.requests.set(key, request, Math.min(size ?? 1, state.options.maxRequests));
  return request;
}

export function neverClosed(request: string): string {
  return `request ${quote(request)} was never closed by attention.resolved or attention.timeout`;
}

/**
 * Reports the requests that were open when their session ended. With `order: 'arrival'`, call it at
 * the end of the stream, because Events may arrive late.
 */
export function* openRequestIssues(state: StreamState): Generator<StreamIssue> {
  for (const { id, sessionKey, raised, terminal } of state.requests.values()) {
    const end = state.sessions.touch(sessionKey)?.end;
    if (end === undefined || raised === undefined || comparePositions(raised, end.at) >= 0) {
      continue;
    }
    if (terminal !== undefined && comparePositions(terminal.at, end.at) < 0) continue;
    yield {
      code: 'open-attention',
      severity: 'error',
      message: neverClosed(id),
      source: end.source,
      eventId: end.id,
    };
  }
}

/**
 * Checks the answers to a form (AEP-0002 §5.3, AEP-0006). Answers to required fields may be
 * missing, because free text is removed below `redacted`. Without the request, nothing is checked.
 */
function checkAnswers(context: RuleContext, request: RequestState): void {
  const values = own(own(context.event.data, 'answer'), 'values');
  if (request.raised === undefined || !isObject(values)) return;
  const path = '$.data.answer.values';
  if (request.isOtherKind === true) {
    context.report('not-a-form', 'contains answers to fields, but the request has none', path);
    return;
  }
  if (request.form === undefined) return;
  for (const [id, value] of Object.entries(values)) {
    const answerPath = memberPath(id, path);
    const field = request.form.get(id);
    if (field === undefined) {
      context.report('unknown-field', 'the form has no such field', answerPath);
    } else checkAnswer(context, field, value, answerPath);
  }
}

function checkAnswer(
  { event, report }: RuleContext,
  field: FormField,
  value: JsonValue,
  answerPath: string,
): void {
  if (field.type !== 'select') {
    if (typeof value !== field.type) report('wrong-answer', `must be a ${field.type}`, answerPath);
  } else {
    if (Array.isArray(value) && !field.multi) {
      report('wrong-answer', 'must be a single choice', answerPath);
    }
    // With `other`, free text is allowed instead of a choice, but no other type.
    const isAllowed = (element: JsonValue): boolean =>
      isChoice(field, element) || (field.other && typeof element === 'string');
    if (![value].flat().every(isAllowed)) {
      report('not-a-choice', 'is not one of the choices of its field', answerPath);
    }
  }

  const mayHaveText = captureRank(captureOf(event)) >= captureRank('redacted');
  if (!mayHaveText && !isStructuralAnswer(field, value)) {
    report(
      'ungated-answer',
      'contains free text, which needs capture redacted or full',
      answerPath,
    );
  }
}
