// Tracks an agent's requests and the decisions on them.
import { type AepEvent, timeMs } from '@aepkit/envelope';
import { isRfc3339 } from '@aepkit/envelope/internal';
import { elementsOf, ownString } from '@aepkit/utils';

import { type Step, stringAt } from './activity.js';
import { skipWait } from './call-time.js';
import { denyCall } from './calls.js';
import { GUARDRAIL_SUBJECT } from './guardrails.js';
import { releaseCalls } from './phase.js';
import type { Request } from './rows.js';
import { addToTotal, findTurn } from './turns.js';

/** Keeps an activity's size bounded. Beyond this, the oldest request counts as dismissed. */
const MAX_OPEN_REQUESTS = 50;

/** A generic prompt, once the agent's id and the subject are removed (AEP-0002 §5.3, Annex A.1). */
const GENERAL_PROMPT = /^(?:asks (?:a|\d+) questions?|requests [a-z]+(?: \(\d+ fields?\))?)$/;

/** Handles `attention.requested`. */
export function startRequest(step: Step): void {
  const { activity, event, data, time } = step;
  activity.requests += 1;
  const expires = stringAt(data, 'expires_at');
  const request: Request = {
    number: activity.requests,
    turn: findTurn(step)?.number ?? null,
    call:
      activity.openCalls.findLast(({ startEvent }) => startEvent === event.cause)?.number ?? null,
    event: event.id,
    kind: stringAt(data, 'kind') ?? 'other',
    tool: event.subject ?? null,
    text: readRequestText(event),
    respondVia: elementsOf(data.respond_via).includes('control') ? 'control' : 'terminal',
    askedAt: time,
    // Ignore an invalid timestamp.
    expiresAt: expires !== null && isRfc3339(expires) ? timeMs(expires) : null,
    settledAt: null,
    outcome: 'open',
    answer: null,
    answeredBy: null,
    approver: null,
    answeredVia: null,
  };
  activity.openRequests.push(request);
  step.changed({ kind: 'request', row: request });
  const [oldest] = activity.openRequests;
  if (activity.openRequests.length > MAX_OPEN_REQUESTS && oldest !== undefined) {
    settleRequest(step, oldest, 'dismissed');
  }
}

/** Returns whether a prompt is generic, such as `claude-code asks 1 question`. */
export function isGeneralPrompt(prompt: string, agent: string, subject = ''): boolean {
  const words = prompt.slice(agent.length + 1).replace(`: ${subject}`, '');
  return prompt.startsWith(`${agent} `) && GENERAL_PROMPT.test(words);
}

/**
 * Returns the start of the command or question in an `attention.requested`. For a generic prompt,
 * that's its form's first question, or null if the Event's subject says as much.
 */
export function readRequestText({ agent, subject, data }: AepEvent): string | null {
  const prompt = stringAt(data, 'prompt');
  if (prompt === null) return null;
  if (!isGeneralPrompt(prompt, agent, subject)) return readPermission(prompt).what;

  const [first, ...others] = elementsOf(data?.fields);
  const label = stringAt(first, 'label');
  // Below `redacted`, the label is just the id.
  if (label !== null && label !== stringAt(first, 'id')) {
    return others.length === 0 ? label : `${label} (and ${others.length} more)`;
  }
  return subject === undefined ? `The agent ${prompt.slice(agent.length + 1)}` : null;
}

/**
 * Splits a permission prompt into what the agent wants to do and why.
 *
 * Adapters write `Permission requested: {tool} — {why}`, with `what` on the following lines. If
 * there are none, `what` is the part after the dash, or else the tool. Any other prompt is returned
 * unchanged.
 */
export function readPermission(prompt: string): {
  readonly what: string;
  readonly why: string | null;
} {
  const [first = '', ...lines] = prompt.split('\n');
  const heading = /^Permission requested: (?<tool>.*?)(?: — (?<details>.*))?$/s.exec(first);
  const { tool, details } = heading?.groups ?? {};
  if (tool === undefined) return { what: prompt, why: null };
  return lines.length === 0
    ? { what: details ?? tool, why: null }
    : { what: lines.join('\n'), why: details ?? null };
}

/**
 * Handles `control.accepted` for a request. The answer only counts as sent, because an ack never
 * means that a command has taken effect (AEP-0004 §1).
 */
export function markAnswerSent(step: Step): void {
  const { activity, event, data } = step;
  const request = activity.openRequests.find((open) => open.event === event.subject);
  if (request?.outcome !== 'open') return;
  request.answer = stringAt(data, 'option');
  request.answeredBy = stringAt(data, 'by');
  request.answeredVia = 'control';
  request.outcome = 'sent';
  endWait(step, request);
}

/** Handles `attention.answered`, `attention.resolved`, `attention.timeout`. */
export function endRequest(step: Step): void {
  const { activity, event, data } = step;
  const request = activity.openRequests.find(
    (open) => open.event === event.subject || open.event === event.cause,
  );
  if (request === undefined) return;
  if (event.type === 'attention.answered') {
    request.answer = stringAt(data, 'answer', 'option') ?? stringAt(data, 'answer', 'text');
    request.answeredBy = stringAt(data, 'by');
    request.answeredVia = stringAt(data, 'via');
    settleRequest(step, request, 'answered');
    if (stringAt(data, 'answer', 'option') === 'deny') {
      denyRequestedCalls(step, request, ownString(data.answer, 'text'));
    }
  } else if (event.type === 'attention.timeout') {
    settleRequest(step, request, 'expired');
    if (request.tool === GUARDRAIL_SUBJECT) denyRequestedCalls(step, request);
  } else {
    const resolution = stringAt(data, 'resolution');
    const outcome = resolution === 'answered' || resolution === 'auto' ? resolution : 'dismissed';
    settleRequest(step, request, outcome);
  }
}

function denyRequestedCalls(step: Step, { tool, call }: Request, note?: string): void {
  if (tool === GUARDRAIL_SUBJECT) releaseCalls(step, 'denied', stringAt(note));
  else denyCall(step, call, note);
}

/** Closes a request and counts the wait. `auto` means that the agent went on without an answer. */
export function settleRequest(
  step: Step,
  request: Request,
  outcome: 'answered' | 'dismissed' | 'auto' | 'expired',
): void {
  const { activity } = step;
  activity.openRequests = activity.openRequests.filter((open) => open !== request);
  if (request.outcome === 'sent') {
    request.outcome = outcome === 'answered' ? outcome : 'unconfirmed';
    step.changed({ kind: 'request', row: request });
  } else {
    request.outcome = outcome;
    endWait(step, request);
  }
}

function endWait(step: Step, request: Request): void {
  request.settledAt = step.time;
  skipWait(step, request);
  step.changed({ kind: 'request', row: request });
  // Overlapping waits count once: the request that ends last adds the shared time.
  const others = step.activity.openRequests.filter(
    ({ turn, settledAt }) => turn === request.turn && settledAt === null,
  );
  const overlapStart = Math.min(step.time, ...others.map(({ askedAt }) => askedAt));
  addToTotal(step, request.turn, 'waitedMs', Math.max(0, overlapStart - request.askedAt));
}
