// Merges pages of a conversation. Indexes can shift between loads, when a late message is inserted
// or a finished call joins the preceding fold.
import type { Conversation, ConversationItem } from '@aepkit/model/api';

/**
 * The most items to keep loaded. Folded steps don't count: they take up no space, so evicting them
 * would only trigger another load.
 */
export const MAX_ITEMS = 300;

/** A slice of a conversation, starting at index `from`. */
export type Slice = Pick<Conversation, 'from' | 'items'>;

export function countUnfolded(items: Slice['items']): number {
  return items.filter(({ fold }) => fold === undefined).length;
}

function truncateItems(items: ConversationItem[]): ConversationItem[] {
  const firstDropped = items.filter(({ fold }) => fold === undefined)[MAX_ITEMS];
  return firstDropped === undefined ? items : items.slice(0, items.indexOf(firstDropped));
}

/** Prepends an earlier slice, evicting any excess items from the end. */
export function prepend(current: Slice, earlier: Slice): Slice {
  const ids = new Set(current.items.map(({ id }) => id));
  const newItems = earlier.items.filter(({ id }) => !ids.has(id));
  return { from: earlier.from, items: truncateItems([...newItems, ...current.items]) };
}

/**
 * Appends a later slice, replacing the overlap and evicting any excess items from the start.
 * Unchanged items keep their identity, so that they don't re-render.
 */
export function append(current: Slice, later: Slice): Slice {
  const ids = new Set(later.items.map(({ id }) => id));
  const firstShared = current.items.findIndex(({ id }) => ids.has(id));
  const isAligned = firstShared >= 0 && current.items[firstShared]?.id === later.items[0]?.id;
  const end = isAligned ? firstShared : Math.max(0, later.from - current.from);
  const leadingItems = current.items.slice(0, end).filter(({ id }) => !ids.has(id));

  const currentById = new Map(current.items.map((item) => [item.id, item]));
  const reuse = (item: ConversationItem): ConversationItem => {
    const previous = currentById.get(item.id);
    return previous && JSON.stringify(previous) === JSON.stringify(item) ? previous : item;
  };
  const items = truncateItems([...leadingItems, ...later.items.map(reuse)].reverse()).reverse();
  return { from: Math.max(0, later.from + later.items.length - items.length), items };
}
