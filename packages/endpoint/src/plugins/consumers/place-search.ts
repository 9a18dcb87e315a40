// A consumer only gets a cursor now and then, so it adds a checksum of what it has handled since.
import { addToChecksum, type Checksum, EMPTY_CHECKSUM } from '@aepkit/client/internal';
import { attributesOf } from '@aepkit/envelope/internal';
import { readSelected, resolveCursor, type Selection, toCheckpoint } from '@aepkit/hub/internal';
import type { ReadableLog } from '@aepkit/plugin';
import { succeeds, systemTimers, within } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import type { Place } from './places.js';

/** A save also renews the hold, so it can't wait for a long search. */
const PATIENCE_MS = 1000;

/** A place, and the checksum of the selected Events between a consumer's cursor and there. */
interface Match extends Place {
  readonly sum: Checksum;
}

/** @throws RouteError if the cursor isn't one of this log */
export async function toPlace(log: ReadableLog, cursor: string): Promise<Place> {
  const resolved = await resolveCursor(log, cursor);
  if (resolved !== undefined) return { cursor, offset: resolved.offset };
  throw httpError('invalid-request', "the cursor isn't one of this log");
}

/** Searches for one consumer. Each search goes on from the last, so all cost one replay. */
export class PlaceSearch {
  readonly #log: ReadableLog;
  #latest: { readonly request: string; readonly place: Promise<Place> } | undefined;
  #isRunning = false;
  #match: (Match & { readonly from: string }) | undefined;

  constructor(log: ReadableLog) {
    this.#log = log;
  }

  /**
   * Returns the place after the handled Events, or undefined while the search goes on. If the log
   * has other Events there, as after a restore, that's the cursor: it repeats some, but skips none.
   *
   * @throws RouteError if the cursor isn't one of this log
   */
  find(selection: Selection, cursor: string, handled: Checksum): Promise<Place | undefined> {
    return within(systemTimers, PATIENCE_MS, this.#join(selection, cursor, handled));
  }

  async #join(selection: Selection, cursor: string, handled: Checksum): Promise<Place | undefined> {
    const request = JSON.stringify([cursor, handled]);
    if (this.#latest !== undefined && this.#latest.request !== request) {
      await succeeds(this.#latest.place);
    }
    if (this.#latest?.request === request) return await this.#latest.place;
    if (this.#isRunning) return undefined;

    this.#isRunning = true;
    const place = this.#search(selection, cursor, handled)
      .catch((error: unknown) => {
        this.#latest = undefined;
        throw error;
      })
      .finally(() => {
        this.#isRunning = false;
      });
    this.#latest = { request, place };
    return await place;
  }

  async #search(selection: Selection, cursor: string, handled: Checksum): Promise<Place> {
    const log = this.#log;
    // The consumer may have read its last Event from another replica.
    await log.shared?.sync();
    const start = await this.#findStart(cursor, handled);
    const end = log.cursor();
    let { sum } = start;
    let match: Match | undefined;
    for await (const step of readSelected(log, selection, start.offset, log.offset())) {
      const { wire, offset = start.offset } = step;
      sum = addToChecksum(sum, attributesOf(wire));
      // The second sum fits if all of the consumer's commands and acks were resends.
      if (sum.all === handled.all || sum.all === handled.withoutControl) {
        match = { cursor: toCheckpoint(end, offset), offset, sum };
      }
      if (sum.count >= handled.count) break;
    }
    this.#match = match && { ...match, from: cursor };
    return match ?? (await toPlace(log, cursor));
  }

  /** Returns the last match, if the consumer has gone on from there, and otherwise its cursor. */
  async #findStart(cursor: string, { count }: Checksum): Promise<Match> {
    const match = this.#match;
    if (match?.from === cursor && match.sum.count < count) {
      // A failover may have undone it.
      if ((await resolveCursor(this.#log, match.cursor))?.hasGap === false) return match;
    }
    return { ...(await toPlace(this.#log, cursor)), sum: EMPTY_CHECKSUM };
  }
}
