import type { AepEvent, EventHead, SeqPosition, StoredPosition, WireEvent } from '@aepkit/envelope';
import { compareStored, parseStored } from '@aepkit/envelope/internal';

import {
  detached,
  EVENT_OVERHEAD_BYTES,
  restoreText,
  type StoredText,
  storeText,
} from './memory.js';

/** Longer ids are copied, because searching the text for them takes too long. */
const ID_CHARS_TO_SEEK = 64;

/** Owner of an Event. All Events of a session share one object. */
export interface Owner {
  readonly session: string;
  readonly source: string;
}

/** Where and how to store an Event. */
interface Placement {
  readonly owner: Owner;
  readonly position: SeqPosition;
  readonly offset: number;
  /**
   * Whether to copy the text. Without a copy, a line of a batch keeps the whole batch in memory.
   */
  readonly copy: boolean;
  /** Type of the Event. Without it, each replay has to parse the Event. */
  readonly type?: string | undefined;
}

/** A stored Event: its text, and the attributes that are needed to find it again. */
export class StoredEvent implements StoredPosition {
  readonly owner: Owner;
  readonly id: string;
  readonly epoch: number;
  readonly seq: number;
  readonly offset: number;
  /** Memory that it needs, in bytes. */
  readonly bytes: number;
  /** `false` after it was evicted. */
  isStored = true;
  #text: StoredText;
  readonly #type: string | undefined;

  constructor(wire: WireEvent, { owner, position, offset, copy, type }: Placement) {
    const { text, bytes } = storeText(wire.json, copy);
    this.owner = owner;
    this.epoch = position.epoch;
    this.seq = position.seq;
    this.offset = offset;
    // Take the id as a slice of the stored text: a slice shares the memory of its string. Any match
    // will do, even outside the `id` member.
    const { id } = wire.event;
    const at =
      copy && typeof text === 'string' && id.length <= ID_CHARS_TO_SEEK ? text.indexOf(id) : -1;
    if (at >= 0) this.id = restoreText(text).slice(at, at + id.length);
    else this.id = copy ? detached(id) : id;
    this.bytes = bytes + EVENT_OVERHEAD_BYTES + (copy && at < 0 ? 2 * id.length : 0);
    this.#text = text;
    this.#type = type;
  }

  /** Returns the Event as it was received. */
  wire(): WireEvent {
    const json = restoreText(this.#text);
    if (this.#type === undefined) return { event: parseStored(json), json };
    const { session, source } = this.owner;
    return new ReplayedEvent(json, {
      type: this.#type,
      source,
      session,
      epoch: this.epoch,
      seq: this.seq,
    });
  }

  /** Drops the text. A running replay may still refer to this object. */
  release(): void {
    this.isStored = false;
    this.#text = '';
  }
}

/**
 * An Event of a replay. It is parsed only when `event` is read. A consumer without a filter needs
 * just the text and the head.
 */
class ReplayedEvent implements WireEvent {
  readonly json: string;
  readonly head: EventHead;
  #event: AepEvent | undefined;

  constructor(json: string, head: EventHead) {
    this.json = json;
    this.head = head;
  }

  get event(): AepEvent {
    this.#event ??= parseStored(this.json);
    return this.#event;
  }
}

/**
 * Place of a {@link ForeignEvent} in the session of one owner: after the highest position at its
 * arrival (AEP-0003 §5).
 */
export interface Anchor extends StoredPosition {
  isStored: boolean;
  readonly event: ForeignEvent;
}

/**
 * A command or `attention.routed`. It names a session, but has the source of its author and no
 * position: its `epoch` and `seq` are placeholders. Several sources can use one session name, so
 * the Event gets an anchor in the session of each. It stays stored while any anchor does.
 */
export class ForeignEvent extends StoredEvent {
  /** In ascending order. */
  #anchors: Anchor[] = [];

  /** Creates one anchor per position, and returns them in the order of the argument. */
  anchorAt(positions: readonly SeqPosition[]): readonly Anchor[] {
    const anchors = positions.map(({ epoch, seq }) => ({
      epoch,
      seq,
      offset: this.offset,
      isStored: true,
      event: this,
    }));
    this.#anchors = anchors.toSorted(compareStored);
    return anchors;
  }

  /**
   * The highest remaining anchor. A replay merges the sessions of one name, and returns the Event
   * once, at this anchor.
   */
  get last(): Anchor | undefined {
    while (this.#anchors.at(-1)?.isStored === false) this.#anchors.pop();
    return this.#anchors.at(-1);
  }
}
