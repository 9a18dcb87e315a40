// Runs a single connection attempt for a subscription.
import { ClientError, type Closed, type Rejected } from '@aepkit/client/resume';
import type { Capture } from '@aepkit/envelope';
import {
  abortable,
  after,
  defined,
  elementsOf,
  own,
  ownString,
  systemTimers,
  withDeadline,
} from '@aepkit/utils';
import { isMisrouted, isTemporaryStatus, parseRetryAfter, RouteError } from '@aepkit/utils/http';

import { SubscriptionConsumer } from '../consumer.js';
import type { ConsumerItem } from '../consumer-options.js';
import type { ConsumerSubscription } from '../consumer-subscription.js';
import type { TextDuplex } from '../duplex.js';
import type { WireError } from '../errors.js';
import type { FilterSource } from '../filter.js';
import { DELIVERY_MODES, type DeliveryMode, REPLAY_REPORT, TEXT_WITHHELD } from '../message.js';
import { openWebSocket } from '../websocket.js';
import type { ClientItem, ClientOptions, ClosedReason, LIMITS } from './options.js';
import type { SavedCursor } from './saved-cursor.js';

interface Target {
  readonly url: URL;
  readonly token: string | undefined;
}

export type AttemptSettings = ClientOptions &
  typeof LIMITS & {
    readonly target: Target | (() => Promise<Target>);
    readonly capture?: Capture;
    /** The filter without a cursor, and with a delivery mode only if the caller chose one. */
    readonly request: FilterSource;
    readonly live: boolean;
    readonly signal: AbortSignal;
  };

/**
 * Why a connection has ended. `lost`: the producer no longer has all events after the cursor.
 * `no-replay`: it doesn't support cursors at all.
 */
export type AttemptResult =
  | (Closed<ClosedReason> & { readonly retryAfterMs?: number | undefined })
  | Rejected
  | { readonly type: 'lost' }
  | { readonly type: 'no-replay' };

const COMPLETE: AttemptResult = { type: 'closed', reason: 'complete' };

/** The state that carries over between attempts. */
interface ResumeState {
  readonly cursor: SavedCursor;
  /** The cursor to ask for, if the producer can replay. */
  readonly from: string | undefined;
  /** Whether an earlier connection was open. Without a replay, events may then be missing. */
  readonly wasOpen: boolean;
  readonly onOpen: () => void;
}

/** Closes the connection unless it is restarted or canceled within `connectTimeoutMs`. */
class Watchdog {
  hasFired = false;
  #cancelTimer: (() => void) | undefined;
  readonly #timeoutMs: number;
  readonly #duplex: TextDuplex;

  constructor(timeoutMs: number, duplex: TextDuplex) {
    this.#timeoutMs = timeoutMs;
    this.#duplex = duplex;
  }

  cancel(): void {
    this.#cancelTimer?.();
  }

  start(): void {
    this.cancel();
    this.hasFired = false;
    this.#cancelTimer = after(systemTimers, this.#timeoutMs, () => {
      this.hasFired = true;
      this.#duplex.close();
    });
  }
}

/**
 * Connects, subscribes at the cursor and yields the resulting items. Each message is only read once
 * the previous one is processed, so there's no queue and the cursor can't run ahead.
 */
export async function* attempt(
  settings: AttemptSettings,
  resumeState: ResumeState,
): AsyncGenerator<ClientItem, AttemptResult> {
  const { connectTimeoutMs, signal } = settings;
  let duplex: TextDuplex;
  try {
    duplex = await withDeadline(systemTimers, connectTimeoutMs, signal, (deadline) =>
      open(settings, deadline),
    );
  } catch (error) {
    return resultFromError(error, resumeState);
  }

  const close = (): void => duplex.close();
  signal.addEventListener('abort', close);
  const watchdog = new Watchdog(connectTimeoutMs, duplex);
  try {
    watchdog.start();
    if (signal.aborted) close();
    return yield* consume(duplex, settings, resumeState, watchdog);
  } finally {
    watchdog.cancel();
    signal.removeEventListener('abort', close);
    close();
  }
}

async function open(settings: AttemptSettings, signal: AbortSignal): Promise<TextDuplex> {
  const { target, capture } = settings;
  const resolved = typeof target === 'function' ? await abortable(target(), signal) : target;
  if (resolved === undefined) throw new ClientError('network', 'the address lookup timed out');
  const url = new URL(resolved.url);
  if (capture !== undefined) url.searchParams.set('capture', capture);
  return await openWebSocket(url, { ...settings, token: resolved.token, signal });
}

async function* consume(
  duplex: TextDuplex,
  { request, live, maxMessageBytes }: AttemptSettings,
  resumeState: ResumeState,
  watchdog: Watchdog,
): AsyncGenerator<ClientItem, AttemptResult> {
  const items: ConsumerItem[] = [];
  const consumer = new SubscriptionConsumer({
    source: 'agent:aepkit',
    maxMessageBytes,
    send: (text) => duplex.send(text),
    onItem: (item) => items.push(item),
  });
  const { from, cursor } = resumeState;
  // The request has to wait for the producer's capabilities.
  let subscription: ConsumerSubscription | undefined;
  let features: readonly unknown[] = [];
  // Without a replay, there is nothing that `live: false` could wait for.
  const finalItemType = from === undefined ? 'created' : 'replayed';
  // `event.replayed` is optional (C4). Unless a producer promises it, silence ends the replay too.
  const endsWhenIdle = (): boolean => !live && !features.includes(REPLAY_REPORT);
  consumer.open();

  for await (const input of duplex.incoming) {
    consumer.receive(input);
    for (const item of items.splice(0)) {
      const result = resultFromItem(item, subscription === undefined);
      if (result !== undefined) return result;
      if (item.type === 'ready') {
        features = elementsOf(own(item.capabilities, 'features'));
        const mode = strongestOffered(item.capabilities);
        subscription = consumer.subscribe({
          delivery_mode: mode,
          ...request,
          ...defined({ from_cursor: from }),
        });
      }
      for (const clientItem of toClientItems(item, resumeState, features)) {
        watchdog.cancel();
        yield clientItem;
        if (endsWhenIdle()) watchdog.start();
      }
      if (item.type === 'event') consumer.processed(item);
      cursor.move(subscription?.cursor);
      if (!live && item.type === finalItemType) return COMPLETE;
    }
    // Don't let acknowledgements pile up if the producer isn't reading.
    await duplex.drained();
  }
  return resultFromClose(subscription, endsWhenIdle() && watchdog.hasFired);
}

function resultFromClose(
  subscription: ConsumerSubscription | undefined,
  isReplayOver: boolean,
): AttemptResult {
  if (subscription?.state !== 'active') return { type: 'closed', reason: 'no-response' };
  return isReplayOver ? COMPLETE : { type: 'closed', reason: 'cut' };
}

/** Listing the modes is optional (C2). A producer that doesn't can still downgrade (§4). */
function strongestOffered(capabilities: unknown): DeliveryMode {
  const offered = elementsOf(own(capabilities, 'delivery_modes'));
  return DELIVERY_MODES.findLast((mode) => offered.includes(mode)) ?? 'replayable';
}

function* toClientItems(
  item: ConsumerItem,
  { from, wasOpen, onOpen }: ResumeState,
  features: readonly unknown[],
): Generator<ClientItem, void> {
  if (item.type === 'event') yield { type: 'message', message: item.message, text: item.text };
  if (item.type === 'dead-letter' && ownString(item.error.details, 'reason') === 'dropped') {
    yield { type: 'gap', reason: 'dropped' };
  }
  if (item.type !== 'created') return;
  onOpen();
  yield { type: 'open', resume: from === undefined ? 'live' : 'positions' };
  if (features.includes(TEXT_WITHHELD)) yield { type: 'withheld' };
  if (wasOpen && from === undefined) yield { type: 'gap', reason: 'not-stored' };
}

/**
 * Returns the attempt's result if this item ends it.
 * @param isOpening whether the session is still opening, in which case any error rejects it
 */
function resultFromItem(item: ConsumerItem, isOpening: boolean): AttemptResult | undefined {
  switch (item.type) {
    case 'rejected':
      return resultFromRejection(item.error);
    case 'message-rejected':
      return isOpening ? resultFromRejection(item.error) : undefined;
    case 'expired':
      return endedResult(item.reason);
    case 'session-ended':
      return isOpening && item.error !== undefined
        ? resultFromRejection(item.error)
        : endedResult(item.reason ?? item.error?.code);
    case 'bad':
      // It may have been an event, which the cursor must not skip.
      return { type: 'rejected', code: 'invalid-message', detail: item.detail };
    default:
      return undefined;
  }
}

function endedResult(detail: string | undefined): AttemptResult {
  return defined({ type: 'closed', reason: 'ended', detail });
}

function resultFromRejection({ code, message, retryable, details }: WireError): AttemptResult {
  // §5 prescribes this phrase, but not which field it appears in (S-O19).
  if (JSON.stringify([message, details]).includes('replay not supported')) {
    return { type: 'no-replay' };
  }
  if (retryable) return { type: 'closed', reason: 'unavailable', detail: code };
  // The draft has no error for an unknown cursor, so every producer has its own words (S-O18).
  const reason = ownString(details, 'reason') ?? message;
  return code === 'subscription_rejected' && /cursor/i.test(reason)
    ? { type: 'lost' }
    : { type: 'rejected', code, detail: message };
}

/** Omits network error messages, which can contain the URL and any secrets in its query. */
function resultFromError(error: unknown, { wasOpen }: ResumeState): AttemptResult {
  if (error instanceof ClientError) {
    return { type: 'closed', reason: 'no-response', detail: error.message };
  }
  if (!(error instanceof RouteError)) {
    const detail = ownString(error, 'code') ?? 'no connection';
    return { type: 'closed', reason: 'no-response', detail };
  }
  const { status, code, message, headers } = error;
  const retryAfterMs = parseRetryAfter(headers['retry-after'] ?? null);
  return isTemporaryStatus(status) || (wasOpen && isMisrouted(status))
    ? { type: 'closed', reason: 'unavailable', status, retryAfterMs }
    : { type: 'rejected', status, code, detail: message };
}
