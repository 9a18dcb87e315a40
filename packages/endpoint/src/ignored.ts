import { type IncomingMessage, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';

import { type Principal, senderOf, UNKNOWN } from '@aepkit/access';
import type { Ignored, IgnoredInput, IgnoredTotal } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';
import type { RejectedRequest } from '@aepkit/utils/http';

import { admissionOf } from './endpoint-access.js';

const MAX_SENDERS = 50;
const MAX_TOTALS_PER_SENDER = 20;
const MAX_CHARS = 200;
const LIFETIME_MS = 86_400_000;

const WRONG_PATH = 'Give the sender the base URL of this endpoint, without a path.';
const REMEDIES: Readonly<Record<number, string>> = {
  400: 'The response to the sender explains the error. To check an Event log, run: aep validate',
  401: 'Give the sender a valid token.',
  403: 'Check that its token has the emit scope for this agent and session.',
  404: WRONG_PATH,
  405: WRONG_PATH,
  413: 'Send smaller batches, or raise max-event-bytes and max-body-bytes.',
  415: 'Check the Content-Type and Content-Encoding that the sender uses.',
  426: 'The sender has to speak AEP 0.1, and declare it in the AEP-Version header.',
  429: 'Senders usually retry. If this one needs more, raise rate-limit.',
};

/** Each sender has its own quota, so none can crowd out another's entries. */
export class IgnoredList implements Ignored {
  readonly #senders = new BoundedMap<Map<string, IgnoredTotal>>(MAX_SENDERS);

  add({ sender, count = 1, ...details }: IgnoredInput): void {
    if (count === 0) return;
    const totals = this.#senders.get(sender) ?? new Map<string, IgnoredTotal>();
    this.#senders.set(sender, totals);
    let input = truncateDetails(details);
    if (totals.size >= MAX_TOTALS_PER_SENDER && !totals.has(toKey(input))) {
      deleteExpired(totals);
      if (totals.size >= MAX_TOTALS_PER_SENDER) input = OVERFLOW;
    }
    const key = toKey(input);
    const previous = totals.get(key);
    const previousCount = previous === undefined || isExpired(previous) ? 0 : previous.count;
    totals.set(key, { ...input, sender, count: previousCount + count, at: Date.now() });
  }

  list(): IgnoredTotal[] {
    const entries = [...this.#senders.values()].flatMap((totals) => [...totals.values()]);
    return entries.filter((total) => !isExpired(total)).sort((a, b) => b.at - a.at);
  }

  /** Counts a message that a binding has rejected. */
  addRejection(
    binding: string,
    { status, error, code }: RejectedRequest,
    caller?: Principal,
  ): void {
    this.add({
      sender: caller === undefined ? UNKNOWN : senderOf(caller),
      origin: binding,
      unit: 'message',
      reason: `rejected: ${code ?? error}`,
      remedy: remedyFor(status),
    });
  }

  /** Counts an error response, if its request was meant to deliver something. */
  addResponse(request: IncomingMessage, status: number): void {
    const { principal, scope } = admissionOf(request);
    const isMisdirected = scope === undefined && (status === 404 || status === 405);
    // A 412 loses nothing: the sender retries without its precondition.
    if (request.method !== 'POST' || status === 412 || !(scope === 'emit' || isMisdirected)) return;

    const [path = ''] = (request.url ?? '').split('?', 1);
    const [program] = /^[\w.-]{1,40}(?=[/ ]|$)/.exec(request.headers['user-agent'] ?? '') ?? [];
    this.add({
      sender: principal === undefined ? UNKNOWN : senderOf(principal),
      origin: [program, request.socket.remoteAddress].filter(Boolean).join(' at ') || undefined,
      unit: 'request',
      reason: `rejected: ${status} ${STATUS_CODES[status]}`,
      // A long segment may be a secret.
      example: `POST ${path.replace(/[^/]{16,}/g, '…')}`,
      remedy: remedyFor(status),
    });
  }

  /** Counts a connection that speaks HTTP/2, which is what an SDK does if it defaults to gRPC. */
  addHttp2({ remoteAddress }: Socket): void {
    this.add({
      sender: UNKNOWN,
      origin: remoteAddress,
      unit: 'connection',
      reason: 'rejected: gRPC and HTTP/2 are not supported',
      remedy: 'For OpenTelemetry, set OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf in the sender.',
    });
  }
}

type Details = Omit<IgnoredInput, 'sender' | 'count'>;

const OVERFLOW: Details = {
  unit: 'more item',
  reason: 'ignored for other reasons, or from other sources',
  remedy: 'Fix the other findings about this sender first.',
};

function remedyFor(status: number): string {
  return REMEDIES[status] ?? 'The response to the sender says why.';
}

function toKey({ origin, unit, reason }: Details): string {
  return JSON.stringify([origin, unit, reason]);
}

function truncateDetails({ origin, unit, reason, example, remedy }: Details): Details {
  const truncate = (text: string): string => text.slice(0, MAX_CHARS).toWellFormed();
  return {
    origin: origin && truncate(origin),
    unit: truncate(unit),
    reason: truncate(reason),
    example: example && truncate(example),
    remedy: remedy && truncate(remedy),
  };
}

function isExpired({ at }: IgnoredTotal): boolean {
  return Date.now() - at >= LIFETIME_MS;
}

function deleteExpired(totals: Map<string, IgnoredTotal>): void {
  for (const [key, total] of totals) if (isExpired(total)) totals.delete(key);
}
