import { parseEvent, type AepEvent, type EventHead, type WireEvent } from '@aepkit/envelope';
import type { LogOffset } from '@aepkit/hub';
import { HistoryError } from './errors.js';

/** An Event from the store, with its place in the log. */
export interface StoredEvent extends WireEvent {
  readonly offset: LogOffset;
}

const NO_LIMITS = { maxBytes: Infinity, maxDepth: Infinity } as const;

/** An Event from the store. It is parsed at the first read of `event`, because a consumer without a filter needs only `json`. */
export class LogEvent implements StoredEvent {
  readonly json: string;
  readonly offset: LogOffset;
  readonly head?: EventHead;
  #event: AepEvent | undefined;

  constructor(json: string, offset: LogOffset, head?: EventHead) {
    this.json = json;
    this.offset = offset;
    if (head !== undefined) this.head = head;
  }

  get event(): AepEvent {
    return (this.#event ??= parseStored(this.json));
  }
}

/** Not `parseEvent` alone: rules may have become stricter since the Event was stored. */
function parseStored(json: string): AepEvent {
  try {
    const event = JSON.parse(json) as AepEvent;
    // Extension attributes beyond ±(2^53−1) are exact in an Event, but JSON.parse rounds them.
    return Object.values(event).some((value) => typeof value === 'number' && !Number.isSafeInteger(value))
      ? parseEvent(json, NO_LIMITS).event
      : event;
  } catch (error) {
    throw new HistoryError('corrupt', 'the history contains a string that is not an Event', { cause: error });
  }
}
