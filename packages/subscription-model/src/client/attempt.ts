// One connection of a subscription. Marks such as C4 refer to spec/subscription-model.md.
import type { Closed, Rejected } from '@aepkit/client/resume';
import { after, defined, ownString, systemTimers, withDeadline } from '@aepkit/utils';
import { isTemporaryStatus, RouteError } from '@aepkit/utils/http';

import { SubscriptionConsumer } from '../consumer.js';
import type { ConsumerItem } from '../consumer-options.js';
import type { TextDuplex } from '../duplex.js';
import type { WireError } from '../errors.js';
import type { FilterSource } from '../filter.js';
import { openWebSocket } from '../websocket.js';
import type { ClientItem, ClientOptions, ClosedReason, LIMITS } from './options.js';
import type { SavedCursor } from './saved-cursor.js';

/** All that a subscription needs to connect. */
export type AttemptSettings = ClientOptions &
  typeof LIMITS & {
    readonly url: URL;
    /** The filter with its delivery mode. */
    readonly request: FilterSource;
    readonly live: boolean;
    readonly signal: AbortSignal;
  };

/** Why a connection has ended. `lost`: the producer no longer has all events after the cursor. */
export type Ending = Closed<ClosedReason> | Rejected | { readonly type: 'lost' };

/**
 * Connects, subscribes at the cursor, and yields what happens. It reads a message only after the
 * one before was processed, so it needs no queue, and the cursor cannot run ahead.
 */
export async function* attempt(
  settings: AttemptSettings,
  cursor: SavedCursor,
  onOpen: () => void,
): AsyncGenerator<ClientItem, Ending> {
  const { url, connectTimeoutMs, signal } = settings;
  let duplex: TextDuplex;
  try {
    duplex = await withDeadline(systemTimers, connectTimeoutMs, signal, (deadline) =>
      openWebSocket(url, { ...settings, signal: deadline }),
    );
  } catch (error) {
    return describeFailure(error);
  }

  const close = (): void => duplex.close();
  signal.addEventListener('abort', close);
  const cancelTimer = after(systemTimers, connectTimeoutMs, close);
  try {
    if (signal.aborted) close();
    const onCreated = (): void => {
      cancelTimer();
      onOpen();
    };
    return yield* consume(duplex, settings, { cursor, onCreated });
  } finally {
    cancelTimer();
    signal.removeEventListener('abort', close);
    close();
  }
}

async function* consume(
  duplex: TextDuplex,
  { request, live, maxMessageBytes }: AttemptSettings,
  { cursor, onCreated }: { readonly cursor: SavedCursor; readonly onCreated: () => void },
): AsyncGenerator<ClientItem, Ending> {
  const items: ConsumerItem[] = [];
  const consumer = new SubscriptionConsumer({
    source: 'agent:aepkit',
    maxMessageBytes,
    send: (text) => duplex.send(text),
    onItem: (item) => items.push(item),
  });
  const replays = cursor.value !== undefined;
  const subscription = consumer.subscribe({
    ...request,
    ...defined({ from_cursor: cursor.value }),
  });
  // Without a replay, there is nothing that `live: false` could wait for.
  const last = replays ? 'replayed' : 'created';
  consumer.open();

  for await (const input of duplex.incoming) {
    consumer.receive(input);
    for (const item of items.splice(0)) {
      const ending = findEnding(item);
      if (ending !== undefined) return ending;
      if (item.type === 'created') {
        onCreated();
        yield { type: 'open', resume: replays ? 'positions' : 'live' };
      }
      if (item.type === 'event') {
        yield { type: 'message', message: item.message, text: item.text };
        consumer.processed(item);
      }
      cursor.move(subscription.cursor);
      if (!live && item.type === last) return { type: 'closed', reason: 'complete' };
    }
    // Acknowledgements for a producer that does not read must not pile up.
    await duplex.drained();
  }
  return { type: 'closed', reason: subscription.state === 'active' ? 'cut' : 'no-response' };
}

function findEnding(item: ConsumerItem): Ending | undefined {
  switch (item.type) {
    case 'rejected':
      return describeRejection(item.error);
    case 'expired':
      // If events were lost, the next attempt learns that from the rejection of its cursor.
      return ended(item.reason);
    case 'session-ended':
      return ended(item.reason ?? item.error?.code);
    case 'bad':
      // It may have been an event, and the cursor must not pass that.
      return { type: 'rejected', code: 'invalid-message', detail: item.detail };
    default:
      return undefined;
  }
}

function ended(detail: string | undefined): Ending {
  return defined({ type: 'closed', reason: 'ended', detail });
}

function describeRejection({ code, message, retryable, details }: WireError): Ending {
  if (ownString(details, 'reason') === 'cursor not available') return { type: 'lost' };
  return retryable
    ? { type: 'closed', reason: 'unavailable', detail: code }
    : { type: 'rejected', code, detail: message };
}

/** The message of a network error can contain the URL, and its query may be secret. */
function describeFailure(error: unknown): Ending {
  if (!(error instanceof RouteError)) {
    const detail = ownString(error, 'code') ?? 'no connection';
    return { type: 'closed', reason: 'no-response', detail };
  }
  const { status, code, message } = error;
  return isTemporaryStatus(status)
    ? { type: 'closed', reason: 'unavailable', status }
    : { type: 'rejected', status, code, detail: message };
}
