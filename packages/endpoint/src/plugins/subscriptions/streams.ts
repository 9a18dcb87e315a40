import { mayAccess, type Principal, senderOf } from '@aepkit/access/internal/principal';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { seal } from '@aepkit/envelope/internal';
import type { Host } from '@aepkit/plugin';
import type { EventStream } from '@aepkit/subscription-model';

import { LogStream, type LogView } from './log-stream.js';

/** A connection that reads the log. */
export interface Reader {
  readonly caller: Principal;
  /** The requested capture ceiling. */
  readonly capture: Capture | undefined;
  /** Called if the log cannot be read. */
  readonly onFailure: () => void;
}

interface SharedStream {
  readonly stream: LogStream;
  readonly readers: Set<Reader>;
}

/**
 * Shares a stream among readers with the same view, so that each new Event is encoded only once.
 */
export class Streams {
  readonly #host: Host;
  readonly #byView = new Map<string, SharedStream>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Returns a reader's stream. Call `leave` exactly once when it disconnects. */
  join(reader: Reader): { readonly stream: EventStream; readonly leave: () => void } {
    const { caller, capture } = reader;
    // `CAPTURES` is sorted ascending, so this finds the lower of the two levels.
    const ceiling = CAPTURES.find((level) => level === capture || level === caller.ceiling);
    // Redaction counts against its caller, so two senders never share a stream.
    const key = JSON.stringify([senderOf(caller), ceiling, caller.only]);
    const shared = this.#byView.get(key) ?? this.#create(this.#createView(caller, ceiling));
    this.#byView.set(key, shared);

    const { stream, readers } = shared;
    readers.add(reader);
    const leave = (): void => {
      readers.delete(reader);
      if (readers.size > 0) return;
      stream.close();
      this.#byView.delete(key);
    };
    return { stream, leave };
  }

  #createView(caller: Principal, ceiling: Capture | undefined): LogView {
    return {
      senders: caller.only?.sender,
      sessionPrefixes: caller.only?.sessionPrefixes,
      isVisible: (event) => mayAccess(caller, event),
      lower: (events) => this.#host.hub.lower(events.map(seal), ceiling, caller),
    };
  }

  #create(view: LogView): SharedStream {
    const { store, logger } = this.#host;
    const readers = new Set<Reader>();
    const disconnect = (): void => {
      for (const reader of [...readers]) reader.onFailure();
    };
    const onError = (error: unknown): void => {
      if (readers.size > 0) logger.error({ err: error }, 'a consumer could not be served');
      disconnect();
    };
    // The protocol can only report a gap by rejecting a cursor, so make the consumers resume.
    const stream = new LogStream({ log: store.events, view, onError, onLoss: disconnect });
    return { stream, readers };
  }
}
