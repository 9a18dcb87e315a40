import type { AepEvent, EventHead, WireEvent } from '@aepkit/envelope';
import { parseStored } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';
import { HistoryError } from './errors.js';

/** An Event from the store, with its place in the log. */
export interface StoredEvent extends WireEvent {
  readonly offset: LogOffset;
}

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
    try {
      return (this.#event ??= parseStored(this.json));
    } catch (error) {
      throw new HistoryError('corrupt', 'the history contains a string that is not an Event', { cause: error });
    }
  }
}
