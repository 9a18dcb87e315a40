import { type IncomingMessage, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';

import { type Principal, senderOf } from '@aepkit/access';
import { UNKNOWN } from '@aepkit/access/internal/principal';
import { requestInfo } from '@aepkit/binding';
import { describeOrigin } from '@aepkit/binding/internal';
import type { Ignored, IgnoredInput, IgnoredTotal } from '@aepkit/plugin';
import { PATHS } from '@aepkit/server/internal/wiring';
import { BoundedMap, Tally } from '@aepkit/utils';
import type { RejectedRequest } from '@aepkit/utils/http';

import { admissionOf } from './endpoint-access.js';

const MAX_SENDERS = 50;
const MAX_TOTALS_PER_SENDER = 20;
const MAX_CHARS = 300;
const LIFETIME_MS = 86_400_000;

const WRONG_PATH =
  'POST Events to /events. If the sender adds a path itself, give it the base URL of this endpoint.';
/** By status, for a response that no binding has explained. */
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

const SEND_HELLO =
  'Start with {"type":"hello","versions":["0.1"],"role":"emitter","identity":{"agent":"NAME"}} (AEP-0003 §4)';
/** By `error`, for the rejections whose own message lacks the rule or the way out. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['hello-required', SEND_HELLO],
  ['invalid-hello', SEND_HELLO],
  ['version-unsupported', SEND_HELLO],
  ['unsupported-version', 'See AEP-0003 §3.2'],
  [
    'unsupported-media-type',
    'Send one Event as application/json, or one per line as application/x-ndjson (AEP-0003 §3.2)',
  ],
  ['too-large', 'Send less at once, or raise max-event-bytes and max-body-bytes (AEP-0003 §3.2)'],
]);

/** Each sender has its own quota, so none can crowd out another's entries. */
export class IgnoredList implements Ignored {
  readonly #senders = new BoundedMap<Map<string, IgnoredTotal>>(MAX_SENDERS);

  add({ sender, count = 1, ...details }: IgnoredInput): void {
    if (count === 0) return;
    const totals = this.#senders.get(sender) ?? new Map<string, IgnoredTotal>();
    this.#senders.set(sender, totals);
    addTo(totals, { ...truncateDetails(details), sender, count, at: Date.now() });
    if (totals.size > MAX_TOTALS_PER_SENDER) makeRoom(totals);
  }

  list(): IgnoredTotal[] {
    const entries = [...this.#senders.values()].flatMap((totals) => [...totals.values()]);
    return entries.filter((total) => !isExpired(total)).sort((a, b) => b.at - a.at);
  }

  /** Counts a request or a message that a binding has rejected. */
  addRejection(
    binding: string,
    { status, error, code, detail, caller: address, origin = address }: RejectedRequest,
    caller?: Principal,
  ): void {
    const hint = HINTS.get(error) ?? (status === 429 ? REMEDIES[status] : undefined);
    this.add({
      sender: caller === undefined ? UNKNOWN : senderOf(caller),
      origin: origin ? `${origin} over ${binding}` : binding,
      unit: 'message',
      reason: `rejected: ${code ?? error}`,
      remedy: [detail, hint].filter(Boolean).join('. '),
    });
  }

  /** Counts an error response, if its request was meant to deliver something. */
  addResponse(request: IncomingMessage, status: number): void {
    const { principal, scope } = admissionOf(request);
    const isMisdirected = scope === undefined && (status === 404 || status === 405);
    // A 412 loses nothing: the sender retries without its precondition.
    if (request.method !== 'POST' || status === 412 || !(scope === 'emit' || isMisdirected)) return;
    // The HTTP binding has already reported its own, with the reason.
    if (scope === 'emit' && pathOf(request) === PATHS.events) return;

    this.add({
      ...locate(request),
      sender: principal === undefined ? UNKNOWN : senderOf(principal),
      unit: 'request',
      reason: `rejected: ${status} ${STATUS_CODES[status]}`,
      remedy: REMEDIES[status] ?? 'The response to the sender says why.',
    });
  }

  /** Counts a WebSocket that nothing has accepted. */
  addStrayWebSocket(request: IncomingMessage): void {
    this.add({
      ...locate(request),
      sender: UNKNOWN,
      unit: 'connection',
      reason: 'rejected: no WebSocket here',
      remedy:
        'Connect to /socket. A proxy must pass on the headers Upgrade and Connection (AEP-0003 §3.5).',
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

export function pathOf({ url = '' }: IncomingMessage): string {
  return url.replace(/\?.*/s, '');
}

function locate(request: IncomingMessage): Pick<Details, 'origin' | 'example'> {
  return {
    origin: describeOrigin(requestInfo(request)) || undefined,
    // A long segment may be a secret.
    example: `${request.method} ${pathOf(request).replace(/[^/]{16,}/g, '…')}`,
  };
}

/** Keeps `totals` in the order of their last occurrence. */
function addTo(totals: Map<string, IgnoredTotal>, total: IgnoredTotal): void {
  const key = toKey(total);
  const previous = totals.get(key);
  const previousCount = previous === undefined || isExpired(previous) ? 0 : previous.count;
  totals.delete(key);
  totals.set(key, { ...total, count: previousCount + total.count });
}

/**
 * Folds the oldest total of the noisiest origin into {@link OVERFLOW}. The newest must stay, since
 * it's what someone is debugging, and all programs without a token share one sender.
 */
function makeRoom(totals: Map<string, IgnoredTotal>): void {
  for (const [key, total] of totals) if (isExpired(total)) totals.delete(key);
  const candidates = [...totals.values()].filter(({ reason }) => reason !== OVERFLOW.reason);
  if (candidates.length <= MAX_TOTALS_PER_SENDER) return;

  const origins = new Tally<string>();
  for (const { origin = '' } of candidates) origins.add(origin, 1);
  const oldest = candidates.find(({ origin = '' }) => origin === origins.largest);
  if (oldest === undefined) return;
  totals.delete(toKey(oldest));
  addTo(totals, { ...OVERFLOW, sender: oldest.sender, count: oldest.count, at: oldest.at });
}

function toKey({ origin, unit, reason, remedy }: Details): string {
  return JSON.stringify([origin, unit, reason, remedy]);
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
