import type { WireEvent } from '@aepkit/envelope';
import { mayBeResent } from '@aepkit/envelope/internal';
import { MAX_REQUESTS, REQUEST_ENDS, RUN_ENDS } from '@aepkit/taxonomy/internal';
import { BoundedMap } from '@aepkit/utils';

/** A program may start runs that it never ends. Beyond these limits, the oldest is forgotten. */
const MAX_STARTS = 2 * MAX_REQUESTS;
const MAX_JSON_LENGTH = 8_388_608;

/** The Events that started one session's open runs and questions. */
export class OpenStarts {
  readonly #starts = new BoundedMap<{ readonly wire: WireEvent; isAccepted: boolean }>(MAX_STARTS, {
    maxSize: MAX_JSON_LENGTH,
  });

  get isEmpty(): boolean {
    return this.#starts.size === 0;
  }

  /** Takes each Event as it's emitted, so an end counts even while it can't be delivered. */
  observe(wire: WireEvent): void {
    const { id, type, run, subject = '' } = wire.event;
    if (mayBeResent(type)) {
      this.#starts.set(id, { wire, isAccepted: false }, wire.json.length);
    } else if (type === 'attention.answered' || REQUEST_ENDS.has(type)) {
      this.#starts.delete(subject);
    } else if (RUN_ENDS.has(type)) {
      for (const { event } of Array.from(this.#starts.values(), (start) => start.wire)) {
        if (event.run === run) this.#starts.delete(event.id);
      }
    }
  }

  markAccepted(id: string): void {
    const start = this.#starts.get(id);
    if (start !== undefined) start.isAccepted = true;
  }

  /** Returns those that an endpoint has accepted, in order. */
  accepted(): WireEvent[] {
    return [...this.#starts.values()].filter((start) => start.isAccepted).map(({ wire }) => wire);
  }
}
