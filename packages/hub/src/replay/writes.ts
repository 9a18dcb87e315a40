import { setImmediate } from 'node:timers/promises';

import { mayAccess, type Principal } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { attributesOf, textOf } from '@aepkit/envelope/internal';

import { SharedBatch, SharedDelivery } from '../delivery.js';
import type { LogOffset } from '../event-log.js';
import {
  CEILINGS,
  type LiveSubscription,
  lower,
  type QueuedBatch,
  soleElement,
  widestRank,
} from '../fanout.js';
import type { HubState } from '../hub-state.js';
import { needsPipeline } from '../redaction.js';
import type { ReplaySegment } from '../segments.js';
import type { Notice, ReplaySource, Step } from './contracts.js';
import { createHint } from './hint.js';
import { eventMatcher } from './selection.js';

/** A log's pages can be tiny. They count as one until they have filled this many writes. */
const PAGE_WRITES = 4;

/** Events that go out together, and what follows them. */
export interface Write extends QueuedBatch {
  readonly marker: Notice | undefined;
  /** The checkpoint before these Events, if they're the first of a first replay. */
  readonly start: LogOffset | undefined;
  /** How far a replay in log order has got, including the marker. */
  readonly offset: LogOffset | undefined;
  /** Stopping at the end of a page wastes nothing. */
  readonly ends: 'page' | 'replay' | undefined;
}

/**
 * Cuts a replay into bounded writes, selecting Events as fan-out would: once each, at the widest
 * matching ceiling (AEP-0003 §5, §6.5).
 */
export class ReplayWrites {
  readonly #hub: HubState;
  readonly #source: ReplaySource;
  readonly #subscriptions: readonly LiveSubscription[];
  readonly #match: (wire: WireEvent) => readonly LiveSubscription[];
  readonly #principal: Principal;
  readonly #deliveries: SharedDelivery[] = [];
  readonly #matched: (readonly LiveSubscription[])[] = [];
  #offset: LogOffset | undefined;
  /** The text that was read for this write and in this turn, whether or not it matched. */
  #writeChars = 0;
  #turnChars = 0;
  #maxDeliveries: number;
  /** Whether the consumer has yet to get a checkpoint, which has to precede its first Event. */
  #needsStart: boolean;
  #start: LogOffset | undefined;

  constructor(hub: HubState, source: ReplaySource, segment: ReplaySegment, principal: Principal) {
    const { type, from, subscriptions } = segment;
    this.#principal = principal;
    this.#hub = hub;
    this.#source = source;
    this.#subscriptions = subscriptions;
    this.#match = eventMatcher(subscriptions);
    this.#needsStart = from?.isFirst === true;
    // A checkpoint follows each write. A resumed replay starts with short ones, so that it gets
    // somewhere even if each connection breaks after a few Events.
    const isResumed = type === 'replay' && from?.type === 'offset' && !this.#needsStart;
    this.#maxDeliveries = isResumed ? 1 : Infinity;
  }

  /**
   * Continues after the last write. Yields to the event loop between writes, even if the filters
   * reject most Events.
   */
  async *read(): AsyncGenerator<Write> {
    const { events: log, replayWriteBytes } = this.#hub.options;
    this.#turnChars = 0;
    for await (const steps of this.#source.read(await createHint(log, this.#subscriptions))) {
      const charsBefore = this.#turnChars;
      for (const step of steps) {
        if (step.type === 'event') {
          if (!this.#add(step)) continue;
          yield this.#take();
          await setImmediate();
        } else if (step.type === 'repeat') {
          this.#turnChars += step.length;
        } else if (step.type !== 'session-end' || step.gap === true) {
          // A gap marker mustn't overtake the Events before it (AEP-0003 §5).
          yield this.#take(step);
        }
      }
      if (this.#turnChars >= PAGE_WRITES * replayWriteBytes) {
        yield this.#take(undefined, 'page');
        await setImmediate();
      } else if (this.#turnChars === charsBefore && this.#deliveries.length === 0) {
        // A scan that finds nothing has no place to resume from, but must notice its end.
        yield this.#take();
      }
    }
    yield this.#take(undefined, 'replay');
  }

  /** Returns whether the write is complete. */
  #add({ wire, offset }: Extract<Step, { type: 'event' }>): boolean {
    const matching = this.#match(wire);
    const { length } = textOf(wire);
    this.#turnChars += length;
    // A log may apply only a part of the hint. Its checkpoints would then answer a filter that
    // asks about someone else's Events.
    if (matching.length === 0 && this.#isHidden(wire)) return false;
    if (this.#needsStart && offset !== undefined) {
      this.#needsStart = false;
      this.#start = offset - 1;
    }
    if (matching.length > 0) {
      this.#deliveries.push(toDelivery(wire, widestRank(matching), this.#hub.fanout.redacts));
      if (this.#subscriptions.length > 1) this.#matched.push(matching);
    }
    this.#offset = offset;
    this.#writeChars += length;
    const isComplete =
      this.#writeChars >= this.#hub.options.replayWriteBytes ||
      this.#deliveries.length >= this.#maxDeliveries;
    if (isComplete) this.#maxDeliveries *= 4;
    return isComplete;
  }

  #isHidden(wire: WireEvent): boolean {
    return this.#principal.only !== undefined && !mayAccess(this.#principal, attributesOf(wire));
  }

  #take(marker?: Notice, ends?: Write['ends']): Write {
    // A loss is placed before the next Event, which may be someone else's.
    const hasPlace = marker?.type === 'loss' && this.#principal.only === undefined;
    if (marker !== undefined) this.#offset = hasPlace ? marker.offset : undefined;
    const start = this.#start;
    this.#start = undefined;
    this.#writeChars = 0;
    return {
      batch: new SharedBatch(this.#deliveries.splice(0)),
      sole: soleElement(this.#subscriptions),
      matched: this.#matched.splice(0),
      marker,
      start,
      offset: this.#offset,
      ends,
    };
  }
}

function toDelivery(stored: WireEvent, rank: number, redacts: boolean): SharedDelivery {
  const delivery = new SharedDelivery(lower(stored, rank), 'admitted');
  if (redacts && needsPipeline(stored, CEILINGS[rank])) delivery.original = stored;
  return delivery;
}
