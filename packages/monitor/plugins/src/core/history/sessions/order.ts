// Sorting and paging. A cursor holds the sort key of the last row rather than its position, so
// sessions that are added or deleted meanwhile make a page neither repeat nor skip any.
import { invalidParameter } from '@aepkit/model/api/server';
import { tryParseJson } from '@aepkit/utils';

/** Compared part by part, smallest first. It ends with a session id, so it's unique. */
export type SortKey = readonly (number | string)[];

export interface Sorted<Item> {
  readonly item: Item;
  readonly key: SortKey;
}

/** Returns a negative number if `a` comes first. */
export function compareKeys(a: SortKey, b: SortKey): number {
  for (let index = 0; index < a.length; index += 1) {
    const first = a[index] ?? 0;
    const second = b[index] ?? 0;
    if (first !== second) return first < second ? -1 : 1;
  }
  return 0;
}

export function sortBy<Item>(
  items: readonly Item[],
  toKey: (item: Item) => SortKey,
): Sorted<Item>[] {
  return items
    .map((item) => ({ item, key: toKey(item) }))
    .sort((a, b) => compareKeys(a.key, b.key));
}

/** Returns the items that come after a key, or all of them if it's empty. */
export function itemsAfter<Item>(sorted: readonly Sorted<Item>[], key: SortKey): Sorted<Item>[] {
  return sorted.filter((each) => key.length === 0 || compareKeys(each.key, key) > 0);
}

/** Returns `next` for a response. `order` names the sort order that the keys belong to. */
export function formatCursor(order: string, keys: readonly SortKey[]): string {
  return Buffer.from(JSON.stringify([order, ...keys])).toString('base64url');
}

/** Returns the keys in a cursor. Throws `invalid-parameter`. */
export function parseCursor(order: string, cursor: string | undefined): readonly SortKey[] {
  if (cursor === undefined) return [];
  const parsed = tryParseJson(Buffer.from(cursor, 'base64url').toString());
  const [name, ...keys] = Array.isArray(parsed) ? (parsed as unknown[]) : [];
  if (name === order && keys.every(isSortKey)) return keys;
  throw invalidParameter('before must be the value of next in a response with the same sort order');
}

function isSortKey(key: unknown): key is SortKey {
  return Array.isArray(key) && key.every((part) => ['number', 'string'].includes(typeof part));
}
