import { type AepEvent, createId } from '@aepkit/envelope';
import {
  after,
  backgroundTimers,
  coalesced,
  delay,
  serial,
  systemTimers,
  type Timers,
  Wakeup,
} from '@aepkit/utils';

import { ClientError, rejectionError } from '../errors.js';
import { addToChecksum, type Checksum, EMPTY_CHECKSUM } from './checksum.js';
import type { NameStatus, Rejected } from './items.js';
import {
  type ConsumerTransport,
  type Held,
  type NameResult,
  type Outage,
  requestName,
  toOutage,
} from './name-request.js';
import { type ReconnectOptions, Reconnector } from './reconnector.js';

/** How often a place that has moved is saved, and how often a standby asks for the name. */
const INTERVAL_MS = 1000;
/** Each save renews the hold, so an idle consumer saves too. */
const RENEW_AFTER_MS = 2500;
/** A loop whose handler never awaits anything starves the timer. It then saves by itself. */
const OVERDUE_MS = 4000;
const OPEN_TIMEOUT_MS = 10_000;
/** It leaves time for another attempt before the hold ends. */
const SAVE_TIMEOUT_MS = 4000;
/** A program that's stopping shouldn't wait long for an endpoint that's down. */
const LAST_SAVE = { attempts: 3, pauseMs: 500, timeoutMs: 3000 };
/** Any other refusal of a save may pass, as when a token is replaced or a proxy restarts. */
const FINAL_CODES = ['name-held', 'unknown-consumer', 'forbidden', 'invalid-request'];

/** A cursor, and the Events that were handled after it, if any. */
interface Place {
  readonly cursor: string;
  readonly handled?: Checksum;
}

/** The time from taking a name until losing it, or until a reset. */
interface Term {
  /** The endpoint's id for the consumer. */
  readonly id: string;
  latest: Place;
  saved: Place;
  /** When the last request that renewed the hold was sent. The wall clock also runs in sleep. */
  renewedAt: number;
}

type Attributes = Pick<AepEvent, 'type' | 'source' | 'id' | 'session'>;

/** What a client's named subscriptions share. */
export interface NameSettings extends ReconnectOptions {
  readonly transport: ConsumerTransport;
  readonly timers?: Timers | undefined;
  readonly retryRejected?: boolean | undefined;
}

export interface Subscriber {
  readonly name: string;
  /** Which Events it reads, where a new name starts, and whether it waits for its turn. */
  readonly request: { readonly holdMs: number; readonly [member: string]: unknown };
  /** Aborts once the subscription takes no more Events from the endpoint. */
  readonly ended: AbortSignal;
  /** Whether its loop is handling an item. */
  readonly isBusy: () => boolean;
  /** Starts to read at a cursor. */
  readonly start: (cursor: string) => void;
  /** Stops reading, and drops the Events that are queued. */
  readonly stop: () => void;
  /** A rejection ends the subscription. */
  readonly report: (item: NameStatus | Rejected | Outage) => void;
}

/** Holds a consumer's name on the endpoint, and keeps its place there. */
export class NamedPlace {
  readonly #options: NameSettings & Subscriber;
  readonly #holder = createId();
  readonly #enqueue = serial();
  /** Unset while this process doesn't hold the name. */
  #term: Term | undefined;
  #opening: Promise<void> | undefined;
  #released: Promise<void> | undefined;
  /** Once the name is known to exist, waiting for it must not undo a deletion. */
  #exists = false;
  #attemptedAt = 0;

  constructor(options: NameSettings & Subscriber) {
    this.#options = options;
  }

  /** Waits for the name, and for an endpoint that's down. Then it starts the subscriber. */
  open(): Promise<void> {
    this.#opening = this.#open();
    return this.#opening;
  }

  /** Call this once the Events before a cursor have been handled. */
  reached(cursor: string): void {
    const term = this.#term;
    // A reconnect repeats the cursor, but not the Events since.
    if (term !== undefined && cursor !== '' && cursor !== term.latest.cursor) {
      term.latest = { cursor };
    }
  }

  handled(event: Attributes): void {
    const term = this.#term;
    if (term === undefined || term.latest.cursor === '' || event.session === undefined) return;
    const { cursor, handled = EMPTY_CHECKSUM } = term.latest;
    term.latest = { cursor, handled: addToChecksum(handled, event) };
  }

  /** Goes back to the saved place. */
  forget(): void {
    if (this.#term !== undefined) this.#term.latest = this.#term.saved;
  }

  /** While this is true, call {@link NamedPlace.confirm} instead of handling an Event. */
  get isInDoubt(): boolean {
    return this.#term !== undefined && (this.#hasLapsed || since(this.#attemptedAt) > OVERDUE_MS);
  }

  /** Tries to renew the hold. Returns why that failed, if another process may have the name. */
  async confirm(): Promise<Outage | undefined> {
    const { ended, retryRejected } = this.#options;
    if (since(this.#attemptedAt) < INTERVAL_MS) await delay(systemTimers, INTERVAL_MS, ended);
    const result = this.isInDoubt ? await this.#save() : undefined;
    if (!this.#hasLapsed || (result?.type !== 'closed' && result?.type !== 'rejected')) {
      return undefined;
    }
    if (ended.aborted) {
      this.#options.stop();
    } else if (
      result.type === 'closed' ||
      result.code === 'not-offered' ||
      retryRejected === true
    ) {
      const { retryAfterMs: _, ...outage } = toOutage(result);
      return { ...outage, retryInMs: INTERVAL_MS };
    } else {
      this.#stop();
      this.#options.report(result);
    }
    return undefined;
  }

  /**
   * Saves the exact place, and keeps the name.
   *
   * @throws {@link ClientError} if it can't
   */
  readonly flush: () => Promise<void> = coalesced(
    () => this.#saveLast({ release: false }),
    this.#enqueue,
  );

  /**
   * Saves the exact place, and lets a standby take over. Call it after the subscription's end.
   *
   * @throws {@link ClientError} if it can't save the place
   */
  release(): Promise<void> {
    this.#released ??= this.#enqueue(async () => {
      await this.#opening;
      try {
        await this.#saveLast({ release: true });
      } finally {
        this.#stop();
      }
    });
    return this.#released;
  }

  get #hasLapsed(): boolean {
    return this.#term !== undefined && since(this.#term.renewedAt) >= this.#options.request.holdMs;
  }

  async #open(): Promise<void> {
    const { timers = systemTimers, retryRejected, ended, report, name } = this.#options;
    const retry = new Wakeup();
    const reconnector = new Reconnector(this.#options, () => retry.wake(), timers);
    const giveUp = new AbortController();
    const onEnd = (): void => {
      reconnector.cancel();
      retry.wake();
      // A request that's under way may yet take the name, which then has to be released.
      after(backgroundTimers, LAST_SAVE.timeoutMs, () => giveUp.abort());
    };
    ended.addEventListener('abort', onEnd);
    for (let isWaiting = false; !ended.aborted;) {
      const sentAt = Date.now();
      const body = { ...this.#options.request, create: !this.#exists };
      const result = await this.#request('POST', body, OPEN_TIMEOUT_MS, giveUp.signal);
      this.#exists ||= result.type === 'held' || result.type === 'waiting';
      if (result.type === 'held') {
        this.#begin(result, sentAt);
        break;
      }
      if (result.type === 'waiting') {
        if (!isWaiting) report({ type: 'waiting', name });
        isWaiting = true;
        reconnector.reset();
        await delay(timers, INTERVAL_MS, ended);
      } else if (result.type === 'rejected' && retryRejected !== true) {
        report(result);
        break;
      } else if (!(ended.aborted as boolean)) {
        isWaiting = false;
        const { retryAfterMs, ...closed } = toOutage(result);
        const retrying = retry.wait();
        report({ ...closed, retryInMs: reconnector.schedule(retryAfterMs) });
        await retrying;
      }
    }
    ended.removeEventListener('abort', onEnd);
  }

  #begin({ id, cursor }: Held, renewedAt: number): void {
    const place = { cursor };
    const term = { id, latest: place, saved: place, renewedAt };
    this.#term = term;
    this.#attemptedAt = Date.now();
    void this.#keepSaving(term);
    if (!this.#options.ended.aborted) this.#options.start(cursor);
  }

  #stop(): void {
    this.#term = undefined;
    this.#options.stop();
  }

  /** Goes on after the subscription's end, for as long as its handler takes. */
  async #keepSaving(term: Term): Promise<void> {
    while ((await delay(backgroundTimers, INTERVAL_MS)) && this.#term === term) {
      if (!isSaved(term) || since(term.renewedAt) >= RENEW_AFTER_MS) await this.#save();
    }
  }

  readonly #save = coalesced(async () => {
    const term = this.#term;
    if (term === undefined) return undefined;
    const { ended } = this.#options;
    // The endpoint has to search for Events, which isn't worth it while new cursors keep coming.
    const { cursor } = term.latest;
    const place = cursor === term.saved.cursor ? term.latest : { cursor };
    // The last save mustn't wait for this one.
    const signal = ended.aborted ? undefined : ended;
    const result = await this.#send(term, isSaved(term) ? {} : place, SAVE_TIMEOUT_MS, signal);
    const isReset = result.type === 'held' && result.id !== term.id;
    const isOver = result.type === 'rejected' && FINAL_CODES.includes(result.code);
    if (!isReset && !isOver) return result;
    // After the end, the last save gets the same answer, and reports it.
    if (ended.aborted) this.#options.stop();
    else this.#leave(term, result);
    return undefined;
  }, this.#enqueue);

  #leave({ renewedAt }: Term, result: Held | Rejected): void {
    const { name, report } = this.#options;
    this.#stop();
    if (result.type === 'held') {
      report({ type: 'reset', name });
      this.#begin(result, renewedAt);
    } else if (result.code === 'name-held') {
      report({ type: 'lost', name });
      void this.open();
    } else {
      report(result);
    }
  }

  async #saveLast({ release }: { readonly release: boolean }): Promise<void> {
    const term = this.#term;
    if (term === undefined || (!release && isSaved(term))) return;
    for (let failures = 0; ;) {
      const body = isSaved(term) ? { release } : { ...term.latest, release };
      const result = await this.#send(term, body, LAST_SAVE.timeoutMs);
      // If only the release has failed, the hold ends by itself.
      if (isSaved(term) || (result.type === 'held' && result.isSaved)) return;
      if (result.type === 'rejected') throw rejectionError(result);
      if (result.type !== 'held' || !result.isPending) failures += 1;
      if (failures === LAST_SAVE.attempts) throw unsavedError(result);
      await delay(systemTimers, LAST_SAVE.pauseMs);
    }
  }

  async #send(
    term: Term,
    body: Partial<Place> & { readonly release?: boolean },
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<NameResult> {
    const sentAt = Date.now();
    const result = await this.#request('PUT', { id: term.id, ...body }, timeoutMs, signal);
    this.#attemptedAt = Date.now();
    if (result.type !== 'held') return result;
    term.renewedAt = sentAt;
    const { cursor } = body;
    if (result.isSaved && cursor !== undefined) term.saved = { ...body, cursor };
    return result;
  }

  #request(method: 'POST' | 'PUT', body: object, timeoutMs: number, signal?: AbortSignal) {
    const { name, transport } = this.#options;
    const send = (deadline: AbortSignal) =>
      transport(method, name, { ...body, holder: this.#holder }, deadline);
    return requestName(send, timeoutMs, signal);
  }
}

function isSaved({ latest, saved }: Term): boolean {
  return latest.cursor === saved.cursor && latest.handled === saved.handled;
}

/** A clock that was set back counts too, since it could hide any amount of time. */
function since(time: number): number {
  return Math.abs(Date.now() - time);
}

function unsavedError(result: NameResult): ClientError {
  const cause =
    result.type === 'closed' ? (result.detail ?? result.reason) : "the collector can't write";
  const message = `cannot save the consumer's place, so its last Events may come again: ${cause}`;
  return new ClientError('store-failed', message);
}
