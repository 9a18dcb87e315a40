import type { Logger } from '@aepkit/plugin';
import { CodedError, LineBuffer, systemTimers, withDeadline } from '@aepkit/utils';
import { parseRetryAfter } from '@aepkit/utils/http';

import {
  CONTENT_TYPES,
  decodeResponse,
  type Encoding,
  findEncoding,
  isAcknowledgement,
  type Rejection,
} from '../otlp/index.js';
import type { ExportSettings } from './settings.js';

const TIMEOUT_MS = 30_000;
const MAX_RESPONSE_BYTES = 65_536;
const MAX_REASON_CHARS = 200;
/** Statuses that one item can cause. The Collector responds to a permanent error with 500. */
const ITEM_STATUSES = new Set([400, 413, 422, 500]);
/** If this many individual items are rejected in a row, they may not be the problem. */
const MAX_REJECTED_IN_A_ROW = 32;

const ADVICE: Readonly<Record<number, string>> = {
  400: 'It rejects everything. Check which headers it needs',
  401: 'Check otlp-headers-file',
  403: 'Check otlp-headers-file',
  404: 'Check the URL, and whether it accepts this signal',
  415: 'It must accept OTLP over HTTP in protobuf',
};

/** The receiver refused the batch, which will be retried. */
class ReceiverError extends CodedError<'batch-rejected'> {
  override readonly name = 'ReceiverError';
  /** From the `Retry-After` header. */
  readonly retryAfterMs: number;

  constructor({ status, message, retryAfterMs }: ExportResult) {
    const isRedirect = status >= 300 && status < 400;
    const advice = isRedirect
      ? 'Set otlp-export to the new address, unless that is a login page'
      : ADVICE[status];
    const reason = message === '' ? '' : ` (${message})`;
    super(
      'batch-rejected',
      `it responded with ${status}${reason}. ${advice ?? 'The export will be retried'}`,
    );
    this.retryAfterMs = retryAfterMs;
  }
}

interface ExportResult extends Rejection {
  readonly status: number;
  readonly retryAfterMs: number;
}

type Encode<T> = (items: readonly T[], encoding: Encoding) => Uint8Array;

/** The client side of OTLP over HTTP, for one signal. */
export class OtlpClient {
  /** Counts of spans or log records since startup. */
  sent = 0;
  rejected = 0;
  readonly #settings: ExportSettings;
  readonly #logger: Logger;
  readonly #closing: AbortSignal;
  #lastReason: string | undefined;
  /** A request with one item that the receiver has accepted. */
  #acceptedBody: Uint8Array | undefined;
  #guesses = 0;
  #isRetry = false;

  constructor(settings: ExportSettings, logger: Logger, closing: AbortSignal) {
    this.#settings = settings;
    this.#logger = logger;
    this.#closing = closing;
  }

  /**
   * Sends items. If the receiver rejects their size or content, bisects the batch to isolate and
   * drop the offenders.
   *
   * @throws Error if the whole batch should be retried
   */
  async send<T>(items: readonly T[], encode: Encode<T>): Promise<void> {
    try {
      await this.#bisect(items, encode);
      this.#isRetry = false;
    } catch (error) {
      this.#isRetry = true;
      throw error;
    }
  }

  async #bisect<T>(items: readonly T[], encode: Encode<T>): Promise<void> {
    const parts = items.length === 0 ? [] : [items];
    const rejectedParts: (readonly T[])[] = [];
    let hasAccepted = false;
    let mayBeDown = false;
    let rejectedInARow = 0;
    for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
      const result = await this.#post(encode(part, 'protobuf'));
      const { status } = result;
      if (status < 300) {
        hasAccepted = true;
        rejectedInARow = 0;
        this.#recordResult(part.length, result);
        if (result.rejected === 0) this.#acceptedBody = encode(part.slice(0, 1), 'protobuf');
      } else if (!ITEM_STATUSES.has(status)) {
        throw new ReceiverError(result);
      } else if (part.length > 1) {
        const middle = Math.floor(part.length / 2);
        parts.push(part.slice(middle), part.slice(0, middle));
      } else {
        rejectedParts.push(part);
        mayBeDown ||= status === 500;
        rejectedInARow += 1;
        const isStreak = rejectedInARow >= MAX_REJECTED_IN_A_ROW;
        if ((status === 413 && !mayBeDown) || (parts.length > 0 && !isStreak)) continue;
        if (!(await this.#probe(items, encode, { mayBeDown, hasAccepted, isStreak }))) {
          throw new ReceiverError(result);
        }
        hasAccepted ||= mayBeDown;
        rejectedInARow = 0;
      }
    }
    for (const part of rejectedParts) await this.#resendOrDrop(encode(part, 'protobuf'));
  }

  /** The receiver may have recovered since it rejected this item, so try once more. */
  async #resendOrDrop(body: Uint8Array): Promise<void> {
    const result = await this.#post(body);
    const isAccepted = result.status < 300;
    if (!isAccepted && !ITEM_STATUSES.has(result.status)) throw new ReceiverError(result);
    this.#recordResult(1, isAccepted ? result : { ...result, rejected: 1 });
  }

  /**
   * Tells bad items, which must not block the export forever, from a receiver that rejects
   * everything, for example over a missing header. Returns whether the receiver works.
   */
  async #probe<T>(
    items: readonly T[],
    encode: Encode<T>,
    { mayBeDown, hasAccepted, isStreak }: Record<'mayBeDown' | 'hasAccepted' | 'isStreak', boolean>,
  ): Promise<boolean> {
    if (!mayBeDown) return hasAccepted || this.#accepts(encode([], 'protobuf'));
    // A 500 may be an outage, in which an empty request can still succeed. Probing with an item
    // duplicates it, so a few rejections alone wait for the retry.
    const isIsolated = hasAccepted || isStreak;
    if (!isIsolated && !this.#isRetry) return false;
    if (this.#acceptedBody !== undefined && (await this.#accepts(this.#acceptedBody))) return true;
    if (!isIsolated) return false;
    // There may be no accepted item, or it may have expired. Each retry tries another from the end.
    const index = items.length - 1 - (this.#guesses % items.length);
    this.#guesses += 1;
    const body = encode(items.slice(index, index + 1), 'protobuf');
    if (!(await this.#accepts(body))) return false;
    this.#acceptedBody = body;
    return true;
  }

  async #accepts(body: Uint8Array): Promise<boolean> {
    return (await this.#post(body)).status < 300;
  }

  /** OTLP forbids resending the items rejected in a partial success. */
  #recordResult(items: number, result: ExportResult): void {
    const rejected = Math.min(items, result.rejected);
    this.sent += items - rejected;
    this.rejected += rejected;

    const { status, message: reason } = result;
    if ((rejected === 0 && reason === '') || reason === this.#lastReason) return;
    this.#lastReason = reason;
    const info = { url: this.#settings.url, status, rejected, reason };
    this.#logger.warn(info, 'the OTLP receiver rejected items or returned a warning');
  }

  #post(body: Uint8Array): Promise<ExportResult> {
    const { url, headers } = this.#settings;
    return withDeadline(systemTimers, TIMEOUT_MS, this.#closing, async (signal) => {
      const response = await fetch(url, {
        method: 'POST',
        body,
        headers: { ...headers, 'content-type': CONTENT_TYPES.protobuf },
        // Following a redirect could leak the headers and the history to another host.
        redirect: 'manual',
        signal,
      });
      const { status } = response;
      const bytes = await readBodyPrefix(response);
      if (response.ok && !isAcknowledgement(response, bytes)) {
        throw new Error(
          `it responded with ${status}, but not in OTLP. Check the URL, and that no proxy asks for a login`,
        );
      }
      // Some receivers respond in JSON regardless of the request's encoding.
      const encoding = findEncoding(response.headers.get('content-type')) ?? 'protobuf';
      const { rejected, message } = decodeResponse(bytes, encoding, status);
      const retryAfterMs = parseRetryAfter(response.headers.get('retry-after')) ?? 0;
      return { status, rejected, message: this.#redactHeaders(message), retryAfterMs };
    });
  }

  /** The reason is logged, and a receiver may quote the request. */
  #redactHeaders(reason: string): string {
    // The last word of `Bearer abc` is the secret.
    const secrets = Object.values(this.#settings.headers).map((value) => value.split(' ').at(-1));
    const redactedReason = secrets.reduce<string>(
      (text, secret = '') => text.replaceAll(secret, '[header]'),
      reason,
    );
    return redactedReason.slice(0, MAX_REASON_CHARS);
  }
}

/** Reads the start of a body and cancels the rest. */
async function readBodyPrefix(response: Response): Promise<Uint8Array> {
  const body = new LineBuffer(MAX_RESPONSE_BYTES);
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    body.append(chunk);
    if (body.size > MAX_RESPONSE_BYTES) break;
  }
  return body.finish().bytes;
}
