// Joins the parts of a conversation that the page has loaded. Indexes can shift between two loads:
// a late message is inserted, and a call that has ended joins the fold before it.
import type { Conversation, ConversationItem } from '@aepkit/api';

/**
 * The page keeps at most this many items, and loads others again when you scroll back. Folded steps
 * don't count: they take no room, so dropping them would only make the page load them again.
 */
export const MAX_ITEMS = 300;

/** Some items of a conversation, from the index `from` on. */
export type Part = Pick<Conversation, 'from' | 'items'>;

export function countUnfolded(items: Part['items']): number {
  return items.filter(({ fold }) => fold === undefined).length;
}

function takeFirst(items: ConversationItem[]): ConversationItem[] {
  const firstDropped = items.filter(({ fold }) => fold === undefined)[MAX_ITEMS];
  return firstDropped === undefined ? items : items.slice(0, items.indexOf(firstDropped));
}

/** Returns `known` with an earlier part before it. Drops the items at the end that are too many. */
export function prepend(known: Part, earlier: Part): Part {
  const ids = new Set(known.items.map(({ id }) => id));
  const added = earlier.items.filter(({ id }) => !ids.has(id));
  return { from: earlier.from, items: takeFirst([...added, ...known.items]) };
}

/**
 * Returns `known` with a later part in place of its end. Drops the items at the start that are too
 * many. An item that has not changed stays the same object, so that it is not drawn again.
 */
export function append(known: Part, later: Part): Part {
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
