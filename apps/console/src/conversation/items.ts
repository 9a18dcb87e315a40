// Joins the parts of a conversation that the page has loaded. Indexes can shift between two loads:
// a late message is inserted, and a call that has ended joins the fold before it.
import type { Conversation, ConversationItem } from '@aepkit/api';

/** The page has at most this many items. Others are loaded again when you scroll back. */
export const MAX_ITEMS = 300;

/** Some items of a conversation, from the index `from` on. */
export type Part = Pick<Conversation, 'from' | 'items'>;

/** Returns `known` with an earlier part before it. Drops the items at the end that are too many. */
export function prepend(known: Part, earlier: Part): Part {
  const ids = new Set(known.items.map(({ id }) => id));
  const added = earlier.items.filter(({ id }) => !ids.has(id));
  return { from: earlier.from, items: [...added, ...known.items].slice(0, MAX_ITEMS) };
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
  const items = [...kept, ...later.items.map(reuse)].slice(-MAX_ITEMS);
  return { from: Math.max(0, later.from + later.items.length - items.length), items };
}
