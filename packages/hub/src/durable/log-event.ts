import type { AepEvent, EventHead } from '@aepkit/envelope';
import { parseStored, type StoredWireEvent } from '@aepkit/envelope/internal';

import { LogError } from '../errors.js';
import type { LogOffset } from '../event-log.js';

/** A stored Event. It's parsed lazily, because a consumer without a filter only needs `json`. */
export class LogEvent implements StoredWireEvent {
  /** Each item gets it as an own property, because a copy would lose a getter of the class. */
  static readonly #eventProperty = {
    ...Object.getOwnPropertyDescriptor(this.prototype, 'event'),
    enumerable: true,
  };

  readonly json: string;
  readonly offset: LogOffset;
  readonly head?: EventHead;
  readonly #storedJson: string;
  #event: AepEvent | undefined;

  constructor(json: string, offset: LogOffset, head?: EventHead) {
    this.json = json;
    this.#storedJson = json;
    this.offset = offset;
    if (head !== undefined) this.head = head;
    Object.defineProperty(this, 'event', LogEvent.#eventProperty);
  }

  isStored(): boolean {
    return this.json === this.#storedJson;
  }

  get event(): AepEvent {
    try {
      this.#event ??= parseStored(this.json);
      return this.#event;
    } catch (error) {
      throw new LogError(
        'corrupt',
        'the history contains a string that is not an Event. Restore a backup, or delete its session',
        { cause: error },
      );
    }
  }

  /** Without a setter, code outside strict mode would lose its change in silence. */
  set event(event: AepEvent) {
    this.#event = event;
  }
}
