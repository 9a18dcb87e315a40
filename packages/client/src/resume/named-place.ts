import type { EndpointResponse } from '@aepkit/binding';
import type { AepEvent } from '@aepkit/envelope';
import {
  backgroundTimers,
  coalesced,
  defined,
  delay,
  serial,
  systemTimers,
  type Timers,
  Wakeup,
  withDeadline,
} from '@aepkit/utils';
import { isTemporaryStatus, refusalCode } from '@aepkit/utils/http';

import { describeNetworkError } from '../diagnosis.js';
import { ClientError, describeStatus, quoteEndpoint, rejectionError } from '../errors.js';
import { addToChecksum, type Checksum, EMPTY_CHECKSUM } from './checksum.js';
import type { Closed, Rejected } from './items.js';
import { type ReconnectOptions, Reconnector } from './reconnector.js';

const SAVE_INTERVAL_MS = 1000;
/** An idle consumer saves too, so that it counts as seen, and hears if it was deleted. */
const IDLE_INTERVALS = 15;
const REQUEST_TIMEOUT_MS = 10_000;
/** A program that's stopping shouldn't wait long for an endpoint that's down. */
const LAST_SAVE = { attempts: 3, pauseMs: 500, timeoutMs: 3000 };
/** Any other refusal of a save may pass, as when a token is replaced or a proxy restarts. */
const FINAL_CODES = ['unknown-consumer', 'forbidden', 'invalid-request'];
const NO_ROUTE =
  'this endpoint has no named consumers. Use the base URL of a collector, or keep the place yourself with positions or --state';

/** Sends one request about a name. `POST` opens it, and `PUT` saves its place. */
export type ConsumerTransport = (
  method: 'POST' | 'PUT',
  name: string,
  body: object,
  signal: AbortSignal,
) => Promise<EndpointResponse>;

/** A cursor, and the Events that were handled after it, if any. */
interface Place {
  readonly cursor: string;
  readonly handled?: Checksum;
}

type Attributes = Pick<AepEvent, 'type' | 'source' | 'id' | 'session'>;
type Outage = Closed<'no-response' | 'unavailable'> & {
  readonly retryAfterMs?: number | undefined;
};
type Failure = Rejected | Outage;

/** What a client's named subscriptions share. */
export interface NameSettings extends ReconnectOptions {
  readonly transport: ConsumerTransport;
  readonly timers?: Timers | undefined;
  readonly retryRejected?: boolean | undefined;
}

export interface Subscriber {
  readonly name: string;
  /** Which Events it reads. */
  readonly selection: object;
  /** Aborts once the subscription has nothing more to yield. */
  readonly ended: AbortSignal;
  /** Takes each failure to open the name, and any refusal that ends the subscription. */
  readonly report: (item: Failure) => void;
}

/** Keeps a consumer's place on the endpoint, under its name. */
export class NamedPlace {
  readonly #options: NameSettings & Subscriber;
  readonly #enqueue = serial();
  /** The endpoint's id for the consumer. Unset before it's open, and once it's lost. */
  #id: string | undefined;
  #latest: Place = { cursor: '' };
  #saved: Place = { cursor: '' };

  constructor(options: NameSettings & Subscriber) {
    this.#options = options;
  }

  /** Returns the saved cursor, and waits for an endpoint that's down. Undefined if it gives up. */
  async open(): Promise<string | undefined> {
    const { selection, timers, retryRejected, ended, report } = this.#options;
    const retry = new Wakeup();
    const reconnector = new Reconnector(this.#options, () => retry.wake(), timers);
    ended.addEventListener('abort', () => {
      reconnector.cancel();
      retry.wake();
    });
    for (;;) {
      const result = await this.#request('POST', selection, REQUEST_TIMEOUT_MS, ended);
      if (ended.aborted) return undefined;
      if (result.type === 'done') {
        this.#id = result.id;
        this.#saved = { cursor: result.cursor };
        this.#latest = this.#saved;
        void this.#keepSaving();
        return result.cursor;
      }
      if (result.type === 'rejected' && retryRejected !== true) {
        report(result);
        return undefined;
      }
      const { retryAfterMs, ...closed }: Outage =
        result.type === 'closed'
          ? result
          : { type: 'closed', reason: 'unavailable', detail: result.detail };
      const retrying = retry.wait();
      report({ ...closed, retryInMs: reconnector.schedule(retryAfterMs) });
      await retrying;
    }
  }

  /** Call this once the Events before a cursor have been handled. */
  reached(cursor: string): void {
    // A reconnect repeats the cursor, but not the Events since.
    if (cursor !== '' && cursor !== this.#latest.cursor) this.#latest = { cursor };
  }

  handled(event: Attributes): void {
    const { cursor, handled = EMPTY_CHECKSUM } = this.#latest;
    if (cursor === '' || event.session === undefined) return;
    this.#latest = { cursor, handled: addToChecksum(handled, event) };
  }

  /** @throws {@link ClientError} `store-failed` if the exact place couldn't be saved */
  readonly flush: () => Promise<void> = coalesced(async () => {
    for (let attempt = 1; this.#id !== undefined && !this.#isSaved; attempt += 1) {
      const failure = await this.#send(this.#latest, LAST_SAVE.timeoutMs);
      if (failure === undefined) return;
      if (failure.type === 'rejected' || attempt === LAST_SAVE.attempts) {
        throw unsavedError(failure);
      }
      await delay(systemTimers, LAST_SAVE.pauseMs);
    }
  }, this.#enqueue);

  get #isSaved(): boolean {
    const { cursor, handled } = this.#latest;
    return cursor === this.#saved.cursor && handled === this.#saved.handled;
  }

  async #keepSaving(): Promise<void> {
    const { ended, report } = this.#options;
    let idleIntervals = 0;
    while (await delay(backgroundTimers, SAVE_INTERVAL_MS, ended)) {
      idleIntervals += 1;
      if (this.#isSaved && idleIntervals < IDLE_INTERVALS) continue;
      idleIntervals = 0;
      // The endpoint has to search for Events, which isn't worth it while new cursors keep coming.
      const { cursor } = this.#latest;
      const place = cursor === this.#saved.cursor ? this.#latest : { cursor };
      const failure = await this.#enqueue(() => this.#send(place, REQUEST_TIMEOUT_MS, ended));
      if (failure?.type !== 'rejected' || !FINAL_CODES.includes(failure.code)) continue;
      this.#id = undefined;
      report(failure);
    }
  }

  async #send(place: Place, timeoutMs: number, signal?: AbortSignal) {
    const result = await this.#request('PUT', { id: this.#id, ...place }, timeoutMs, signal);
    if (result.type !== 'done') return result;
    this.#saved = place;
    return undefined;
  }

  async #request(method: 'POST' | 'PUT', body: object, timeoutMs: number, signal?: AbortSignal) {
    const { name, transport } = this.#options;
    try {
      return toResult(
        await withDeadline(systemTimers, timeoutMs, signal, (deadline) =>
          transport(method, name, body, deadline),
        ),
      );
    } catch (error) {
      const detail = error instanceof ClientError ? error.message : describeNetworkError(error);
      return { type: 'closed', reason: 'no-response', detail } as const;
    }
  }
}

function toResult({
  status,
  body: { id, cursor, error, detail: explanation },
  retryAfterMs,
}: EndpointResponse): Failure | { type: 'done'; id: string; cursor: string } {
  if (status === 200 && typeof id === 'string' && typeof cursor === 'string') {
    return { type: 'done', id, cursor };
  }
  const detail = quoteEndpoint(explanation) ?? describeStatus(status);
  if (isTemporaryStatus(status)) {
    return defined({ type: 'closed', reason: 'unavailable', status, detail, retryAfterMs });
  }
  const code = quoteEndpoint(error) ?? refusalCode(status, undefined);
  const hasNoRoute = status < 300 || ([404, 405].includes(status) && code !== 'unknown-consumer');
  return hasNoRoute
    ? { type: 'rejected', code: 'not-offered', detail: NO_ROUTE }
    : { type: 'rejected', status, code, detail };
}

function unsavedError(failure: Failure): ClientError {
  if (failure.type === 'rejected') return rejectionError(failure);
  const cause = failure.detail ?? failure.reason;
  const message = `cannot save the consumer's place, so its last Events will come again: ${cause}`;
  return new ClientError('store-failed', message);
}
