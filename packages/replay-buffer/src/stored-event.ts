import {
  type AepEvent,
  dedupeKey,
  type EventHead,
  type SeqPosition,
  type StoredPosition,
  type WireEvent,
} from '@aepkit/envelope';
import { parseStored } from '@aepkit/envelope/helpers';

import {
  detachString,
  EVENT_OVERHEAD_BYTES,
  foreignBytes,
  restoreText,
  type StoredText,
  storeText,
} from './memory.js';
import type { Share } from './senders.js';
import type { SessionBuffer } from './session-buffer.js';

/** Longer ids are copied, because searching the text for them takes too long. */
const MAX_SLICED_ID_CHARS = 64;

/** Shared by all the Events in a session. */
export interface Owner {
  readonly session: string;
  readonly source: string;
}

/** Where and how to store an Event. */
interface StoreOptions {
  readonly owner: Owner;
  readonly position: SeqPosition;
  readonly offset: number;
  /**
   * Whether to copy the text. Without a copy, a line of a batch keeps the whole batch in memory.
   */
  readonly copy: boolean;
  /** The Event's type. Without it, every replay has to parse the Event. */
  readonly type?: string | undefined;
}

/** An Event's text, plus the attributes needed to look it up. */
export class StoredEvent implements StoredPosition {
  readonly owner: Owner;
  readonly id: string;
  readonly epoch: number;
  readonly seq: number;
  readonly offset: number;
  /** Estimated memory use. */
  bytes: number;
  /** Becomes `false` on eviction. */
  isStored = true;
  #text: StoredText;
  readonly #type: string | undefined;

  constructor(wire: WireEvent, { owner, position, offset, copy, type }: StoreOptions) {
    const { text, bytes } = storeText(wire.json, copy);
    this.owner = owner;
    this.epoch = position.epoch;
    this.seq = position.seq;
    this.offset = offset;
    // Slice the id out of the stored text so that the two share memory. Any occurrence will do,
    // even outside the `id` member.
    const { id } = wire.event;
    const idIndex =
      copy && typeof text === 'string' && id.length <= MAX_SLICED_ID_CHARS ? text.indexOf(id) : -1;
    if (idIndex >= 0) this.id = restoreText(text).slice(idIndex, idIndex + id.length);
    else this.id = copy ? detachString(id) : id;
    this.bytes = bytes + EVENT_OVERHEAD_BYTES + (copy && idIndex < 0 ? 2 * id.length : 0);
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

/** Parses `event` lazily, since a consumer without a filter only needs the text and the head. */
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
 * A command or `attention.routed`. It refers to a session, but has its author's source and no
 * position. So it takes the position of its anchor: the session's highest Event when it arrived
 * (AEP-0003 §5).
 */
export class ForeignEvent extends StoredEvent {
  /** Its source and id. */
  readonly key: string;
  /** Where its anchor is, if it has one. */
  readonly buffer: SessionBuffer | undefined;
  /** Its author's share, which it counts against. */
  readonly share: Share;

  constructor(wire: WireEvent, { buffer, share, ...options }: ForeignOptions) {
    const { session = '', source } = wire.event;
    const owner = {
      session: buffer?.group.name ?? detachString(session),
      source: detachString(source),
    };
    super(wire, { ...options, owner, position: buffer?.events.last ?? { epoch: 0, seq: 0 } });
    this.key = dedupeKey({ source: owner.source, id: this.id });
    this.buffer = buffer;
    this.share = share;
    this.bytes += foreignBytes(wire.event);
  }
}

interface ForeignOptions extends Pick<StoreOptions, 'offset' | 'copy'> {
  readonly buffer: SessionBuffer | undefined;
  readonly share: Share;
}
