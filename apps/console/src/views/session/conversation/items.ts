// Merges pages of a conversation. Indexes can shift between loads, when a late message is inserted
// or a finished call joins the preceding fold.
import type { Conversation, ConversationItem } from '@aepkit/api';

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

function takeFirst(items: ConversationItem[]): ConversationItem[] {
  const firstDropped = items.filter(({ fold }) => fold === undefined)[MAX_ITEMS];
  return firstDropped === undefined ? items : items.slice(0, items.indexOf(firstDropped));
}

/** Prepends an earlier slice, evicting any excess items from the end. */
export function prepend(known: Slice, earlier: Slice): Slice {
  const ids = new Set(known.items.map(({ id }) => id));
  const added = earlier.items.filter(({ id }) => !ids.has(id));
  return { from: earlier.from, items: takeFirst([...added, ...known.items]) };
}

/**
 * Appends a later slice, replacing the overlap and evicting any excess items from the start.
 * Unchanged items keep their identity, so that they don't re-render.
 */
export function append(known: Slice, later: Slice): Slice {
  const ids = new Set(later.items.map(({ id }) => id));
  const firstShared = known.items.findIndex(({ id }) => ids.has(id));
  const isAligned = firstShared >= 0 && known.items[firstShared]?.id === later.items[0]?.id;
  const end = isAligned ? firstShared : Math.max(0, later.from - known.from);
  const kept = known.items.slice(0, end).filter(({ id }) => !ids.has(id));

  const old = new Map(known.items.map((item) => [item.id, item]));
  const reuse = (item: ConversationItem): ConversationItem => {
    const before = old.get(item.id);
    return before && JSON.stringify(before) === JSON.stringify(item) ? before : item;
  };
  const items = takeFirst([...kept, ...later.items.map(reuse)].reverse()).reverse();
  return { from: Math.max(0, later.from + later.items.length - items.length), items };
}
