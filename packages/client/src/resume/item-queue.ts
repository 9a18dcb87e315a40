import { detach, weightOf } from '@aepkit/envelope/internal';
import { Fifo } from '@aepkit/utils';

import type { Bookmark } from './bookmark.js';
import type { ResumeItem } from './items.js';

const ITEM_OVERHEAD_BYTES = 512;
/** An Event in its bytes holds on to a whole chunk from the socket, so a long queue has copies. */
const MAX_ATTACHED_BYTES = 262_144;

/** Queued behind the Events that it covers, so that it's saved after them. Never yielded. */
interface CursorItem extends Bookmark {
  readonly type: 'cursor';
}

export type QueuedItem<Reason extends string = string> = ResumeItem<Reason> | CursorItem;

/** A subscription's unread items. */
export class ItemQueue<Reason extends string> {
  /** Their estimated size. */
  bytes = 0;
  #entries = new Fifo<{ readonly item: QueuedItem<Reason>; readonly bytes: number }>();

  get first(): QueuedItem<Reason> | undefined {
    return this.#entries.first?.item;
  }

  push(item: QueuedItem<Reason>): void {
    if (item.type === 'event' && this.bytes > MAX_ATTACHED_BYTES) detach(item);
    const bytes = sizeOf(item);
    this.#entries.push({ item, bytes });
    this.bytes += bytes;
  }

  shift(): QueuedItem<Reason> | undefined {
    const entry = this.#entries.shift();
    this.bytes -= entry?.bytes ?? 0;
    return entry?.item;
  }

  clear(): void {
    this.#entries = new Fifo();
    this.bytes = 0;
  }

  /** Removes the Events and their cursors, and keeps the statuses. */
  dropEvents(): void {
    for (let left = this.#entries.length; left > 0; left -= 1) {
      const item = this.shift();
      if (item !== undefined && item.type !== 'event' && item.type !== 'cursor') this.push(item);
    }
  }
}

/** Estimates an item's memory use, measuring only the strings that an endpoint can inflate. */
function sizeOf(item: QueuedItem): number {
  if (item.type === 'event') return ITEM_OVERHEAD_BYTES + weightOf(item);
  if (item.type === 'invalid') return ITEM_OVERHEAD_BYTES + item.detail.length;
  const session = 'session' in item ? item.session : undefined;
  return ITEM_OVERHEAD_BYTES + (session?.length ?? 0);
}
