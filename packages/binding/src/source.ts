// Serves a subscription from the user's own async iterable, for any binding.
import type {
  AepEvent,
  Capture,
  EventFilter,
  EventInput,
  ExhaustedItem,
  Position,
  StreamItem,
  WireEvent,
  WithheldItem,
} from '@aepkit/envelope';
import { consumerQueries, parseJson, toWireEvent } from '@aepkit/envelope/internal';
import {
  abortable,
  backgroundTimers,
  delay,
  errorMessage,
  ignoreErrors,
  isObject,
  own,
  ownString,
  systemTimers,
  within,
} from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { callbackFailure, type CallbackOptions, reportFailure } from './callback-errors.js';
import { type Interest, invalidInterest, parseCapture, parseFrom } from './interest.js';
import { batchOf, type CloseReason, type Sink } from './sink.js';

/** A consumer whose sink stays full for this long is disconnected (AEP-0003 §8.4). */
const STALL_MS = 30_000;
/** Yield to the event loop after this many items, or a source that never waits would block it. */
const ITEMS_PER_TURN = 256;

/** What a consumer asks a {@link Source} for (AEP-0003 §6.5). */
export interface SourceQuery {
  /**
   * What to replay: everything, or the Events after one position in each of these sessions. If it's
   * undefined, the consumer only wants new Events.
   */
  readonly from: 'all' | readonly Position[] | undefined;
  /** Whether new Events should follow the replay. */
  readonly live: boolean;
  /**
   * A JSON object for `compileFilter` in `@aepkit/attr-match`. Compile it before you return the
   * Events, rather than in a generator, so that a `FilterError` refuses the request with a 400.
   */
  readonly filter: EventFilter | undefined;
  /** The capture ceiling, which `gate` in `@aepkit/taxonomy` applies. */
  readonly capture: Capture | undefined;
  /** Aborts when the consumer is gone. Nothing else can end a generator while it's waiting. */
  readonly signal: AbortSignal;
}

/**
 * A string is an Event's JSON. Strings and plain Events are validated before they're sent.
 * `withheld`, which a reader may yield, is about your own token, and isn't passed on.
 * Filter out a reader's other items, such as `invalid` and `gap`, which would end the stream.
 */
export type SourceItem = string | AepEvent | WireEvent | StreamItem | WithheldItem;

type Items<T> = AsyncIterable<T> | Iterable<T>;
type Checked<T> = T extends SourceItem ? T : EventInput<T>;
type SourceItems<T = never> = Items<SourceItem> | (Items<T> & Items<NoInfer<Checked<T>>>);

/**
 * Returns the Events for one consumer. They're pulled only as fast as the consumer reads, and the
 * stream ends when they do. To refuse, throw a `RouteError` before you return them. `T` is
 * inferred, for Events with your own types.
 */
export type Source<T = never> = (query: SourceQuery) => SourceItems<T> | Promise<SourceItems<T>>;

/** Options of the functions that serve a {@link Source}. */
export interface SourceOptions extends CallbackOptions {
  /**
   * Which of `filter` and `capture` your source applies. A request with any other is refused, since
   * ignoring it would send more than the consumer asked for.
   * @defaultValue neither
   */
  readonly applies?: readonly ('filter' | 'capture')[] | undefined;
}

interface Subscriber {
  /** The subscription's id. */
  readonly id: string;
  readonly interest: Interest;
  readonly sink: Sink;
  readonly signal: AbortSignal;
}

/**
 * Like `Caller.subscribe`, with a {@link Source} in place of a log.
 *
 * @throws RouteError if the request is invalid, or the source refuses or fails to start
 */
export async function subscribeToSource<T>(
  source: Source<T>,
  subscriber: Subscriber,
  options: SourceOptions,
): Promise<void> {
  const { id, sink, signal } = subscriber;
  const query = toQuery(subscriber, options);
  let items: SourceItems;
  try {
    items = (await source(query)) as SourceItems;
    assertIterable(items);
  } catch (error) {
    // Many sources end by throwing the signal's reason.
    if (signal.aborted) return;
    throw filterRefusal(error, query) ?? callbackFailure(error, options);
  }
  if (!signal.aborted) sink.subscribed?.({ subscription: id, withheld: false });

  // This runs even if the consumer has left, so that the iterator gets to clean up.
  void deliver(items, subscriber)
    .catch((error: unknown): CloseReason => {
      if (!signal.aborted) reportFailure(error, options);
      return 'unavailable';
    })
    .then((reason) => {
      if (reason !== undefined && !signal.aborted) sink.close(reason, []);
    });
}

function assertIterable(items: unknown): void {
  const isObjectLike = typeof items === 'object' && items !== null;
  if (isObjectLike && (Symbol.asyncIterator in items || Symbol.iterator in items)) return;
  throw new TypeError('a source must return a list of Events, or another iterable of them');
}

function toQuery({ interest, signal }: Subscriber, { applies = [] }: SourceOptions): SourceQuery {
  const from = parseFrom(interest.from);
  const filter = parseFilter(interest.filter);
  const capture = parseCapture(interest.capture);
  const restrictsEvents = filter !== undefined && Object.keys(filter).length > 0;
  const restrictsContent = capture !== undefined && capture !== 'full';
  if (restrictsEvents && !applies.includes('filter')) throw unsupported('filter');
  if (restrictsContent && !applies.includes('capture')) throw unsupported('capture');
  consumerQueries.set(signal, { filter, capture });
  return { from, live: interest.live !== false, filter, capture, signal };
}

/** Goes by name, since bindings don't depend on `@aepkit/attr-match`. */
function filterRefusal(error: unknown, { filter }: SourceQuery): RouteError | undefined {
  // If the consumer sent no filter, the bad one is the app's own.
  if (filter === undefined || ownString(error, 'name') !== 'FilterError') return undefined;
  const code = ownString(error, 'wireCode');
  return code === undefined ? undefined : new RouteError(400, code, errorMessage(error));
}

function unsupported(parameter: string): Error {
  return invalidInterest(`${parameter}: not supported by this endpoint. Leave it out`);
}

function parseFilter(filter: Interest['filter']): EventFilter | undefined {
  if (filter === undefined) return undefined;
  const value = 'text' in filter ? ignoreErrors(() => parseJson(filter.text)) : filter.value;
  if (!isObject(value)) throw invalidInterest('filter: expected a JSON object');
  return value;
}

/** Resolves with the reason to close the sink, or with `undefined` if the consumer has left. */
async function deliver(
  items: SourceItems,
  { id, sink, signal }: Subscriber,
): Promise<CloseReason | undefined> {
  // Unlike `for await`, this also ends a waiting iterator, such as that of `events.on`.
  const iterator =
    Symbol.asyncIterator in items ? items[Symbol.asyncIterator]() : items[Symbol.iterator]();
  try {
    for (let count = 1; ; count += 1) {
      const next = await abortable(Promise.resolve(iterator.next()), signal);
      if (next === undefined || signal.aborted) return undefined;
      if (next.done === true) return 'replay-complete';
      const hasRoom = write(next.value, sink, id);
      if (!hasRoom && !(await drainsInTime(sink, signal))) return 'slow-consumer';
      if (count % ITEMS_PER_TURN === 0) await delay(systemTimers, 0, signal);
    }
  } finally {
    await iterator.return?.();
  }
}

/** Returns whether the sink has room for more. */
function write(item: SourceItem, sink: Sink, id: string): boolean {
  // The size was limited when the Event was accepted.
  if (!isNotice(item)) return sink.write(batchOf(toWireEvent(item, { maxBytes: Infinity })));
  if (item.type === 'withheld') return true;
  sink.exhausted(item, id);
  // Only `sink.write` says whether it's full, so assume that it is after a gap marker.
  return false;
}

async function drainsInTime(sink: Sink, signal: AbortSignal): Promise<boolean> {
  const drained = sink.drained().then(() => true);
  return (await within(backgroundTimers, STALL_MS, drained, signal)) ?? false;
}

/** An Event can't be mistaken for one, because its `type` always has a dot. */
function isNotice(item: SourceItem): item is ExhaustedItem | WithheldItem {
  const type = own(item, 'type');
  return type === 'exhausted' || type === 'withheld';
}
