// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import {
  clauseMatches,
  fieldOf,
  type Filter,
  type FilterClause,
  type FilterField,
} from './filter.js';
import type { Routable } from './message.js';

/** An entry of a {@link SubscriptionIndex}, to pass to `delete`. */
export interface IndexEntry<T> {
  readonly filter: Filter;
  readonly value: T;
}

/**
 * Estimates how many events share a value of a field. The numbers are rough weights, and affect
 * only speed. A new entry is stored under the field of its filter that costs least. The cost grows
 * with this weight, and with the entries under the same value. So if one session has many
 * subscriptions, further ones are stored under another field of their filters.
 */
const FREQUENCY: Readonly<Record<FilterField, number>> = {
  task_id: 4,
  conversation_id: 8,
  session_id: 16,
  topic: 64,
  target: 128,
  source: 128,
  types: 256,
};
/** Factor for each segment that a pattern leaves open. */
const WILDCARD_FACTOR = 8;

/** Stands for a final `.*` in a path. No segment of a type contains a dot. */
const REST = '.';

/**
 * A node of the tree. Its path is a field, followed by a value or by the segments of a type
 * pattern.
 */
interface Node<T> {
  readonly key: string;
  readonly parent: Node<T> | undefined;
  children: Map<string, Node<T>> | undefined;
  entries: Set<Entry<T>> | undefined;
}

interface Entry<T> extends IndexEntry<T> {
  /** Clauses that the path does not check. */
  readonly rest: readonly FilterClause[];
  /**
   * Number of the last event for which this entry was checked. An event can find it on several
   * paths.
   */
  lastEvent: number;
}

/**
 * Finds the subscriptions that match an event without checking all of them. Each one is stored
 * under its most selective field. The results are the same as those of {@link Filter.matches}.
 *
 * @example
 * const index = new SubscriptionIndex<Subscriber>();
 * const entry = index.add(compileFilter({ types: 'task.*' }), subscriber);
 * for (const found of index.match(message)) found.deliver(message);
 * index.delete(entry);
 */
export class SubscriptionIndex<T> {
  readonly #root = createNode<T>('', undefined);
  readonly #nodes = new Map<IndexEntry<T>, readonly Node<T>[]>();
  #eventNumber = 0;

  /** Number of entries. */
  get size(): number {
    return this.#nodes.size;
  }

  /** Number of fields under which entries are stored. */
  get fields(): number {
    return this.#root.children?.size ?? 0;
  }

  /**
   * Adds a filter with its value. Adding the same filter again creates another entry. A filter
   * without clauses never matches.
   */
  add(filter: Filter, value: T): IndexEntry<T> {
    const costs = filter.clauses.map((clause) =>
      listPaths(clause).reduce((sum, path) => sum + this.#cost(clause.field, path), 0),
    );
    const chosen = filter.clauses[costs.indexOf(Math.min(...costs))];
    const entry = {
      filter,
      value,
      rest: filter.clauses.filter((clause) => clause !== chosen),
      lastEvent: 0,
    };
    const nodes =
      chosen === undefined
        ? []
        : listPaths(chosen).map((path) => path.reduce(ensureChild, this.#root));
    for (const node of nodes) {
      node.entries ??= new Set();
      node.entries.add(entry);
    }
    this.#nodes.set(entry, nodes);
    return entry;
  }

  /** Removes an entry. Returns whether it existed. */
  delete(entry: IndexEntry<T>): boolean {
    for (const node of this.#nodes.get(entry) ?? []) {
      node.entries?.delete(entry as Entry<T>);
      prune(node);
    }
    return this.#nodes.delete(entry);
  }

  /** Returns the values of all entries whose filters match, in no particular order. */
  match(event: Routable): T[] {
    const found: T[] = [];
    this.#eventNumber += 1;
    const eventNumber = this.#eventNumber;
    const collect = (node: Node<T> | undefined): void => {
      if (node?.entries === undefined) return;
      for (const entry of node.entries) {
        if (
          entry.lastEvent !== eventNumber &&
          entry.rest.every((clause) => clauseMatches(clause, event))
        ) {
          found.push(entry.value);
        }
        entry.lastEvent = eventNumber;
      }
    };
    for (const node of this.#root.children?.values() ?? []) {
      const value = fieldOf(event, node.key as FilterField);
      if (node.key === 'types') visitPatterns(node, event.type, collect);
      else if (value !== undefined) collect(node.children?.get(value));
    }
    return found;
  }

  #cost(field: FilterField, path: readonly string[]): number {
    const node = path.reduce<Node<T> | undefined>(
      (parent, key) => parent?.children?.get(key),
      this.#root,
    );
    const wildcards = path.filter((key) => key === '*' || key === REST).length;
    // The pattern `*` matches every event, so every other field is better. Other patterns count at
    // most four wildcards, so that their frequency stays below 1e9.
    const frequency =
      path[1] === REST ? 1e9 : FREQUENCY[field] * WILDCARD_FACTOR ** Math.min(wildcards, 4);
    return frequency * (1 + (node?.entries?.size ?? 0));
  }
}

function listPaths({ field, values, patterns }: FilterClause): string[][] {
  const exact = [...values].map((value) =>
    field === 'types' ? [field, ...value.split('.')] : [field, value],
  );
  return [
    ...exact,
    ...patterns.map(({ segments, open }) => [field, ...segments, ...(open ? [REST] : [])]),
  ];
}

function createNode<T>(key: string, parent: Node<T> | undefined): Node<T> {
  return { key, parent, children: undefined, entries: undefined };
}

/** Returns a child of a node, and creates it if it is missing. */
function ensureChild<T>(parent: Node<T>, key: string): Node<T> {
  const child = parent.children?.get(key) ?? createNode(key, parent);
  parent.children ??= new Map();
  parent.children.set(key, child);
  return child;
}

/** Removes a node if it is empty, and then each parent that has become empty. */
function prune<T>(leaf: Node<T>): void {
  let node = leaf;
  while (node.parent !== undefined && !node.entries?.size && !node.children?.size) {
    node.parent.children?.delete(node.key);
    node = node.parent;
  }
}

/**
 * Visits the node of each pattern that matches a type (§2.1). Passes each node at most once, so the
 * work is limited by the size of the tree.
 */
function visitPatterns<T>(
  root: Node<T>,
  type: string,
  visit: (node: Node<T> | undefined) => void,
): void {
  // `from` is the index in the type at which the next segment starts.
  const waiting: { node: Node<T> | undefined; from: number }[] = [{ node: root, from: 0 }];
  for (let { node, from } of waiting) {
    // Follow the children that equal the segments of the type. Each `*` child on the way is added
    // to `waiting`.
    while (node?.children !== undefined && from <= type.length) {
      const dot = type.indexOf('.', from);
      const segment = type.slice(from, dot < 0 ? type.length : dot);
      from += segment.length + 1;
      // A final `.*` needs at least one more segment, which is this one (S-O1).
      visit(node.children.get(REST));
      // If the segment itself is `*`, the next line follows that child already.
      if (segment !== '*' && node.children.has('*')) {
        waiting.push({ node: node.children.get('*'), from });
      }
      node = node.children.get(segment);
    }
    if (from > type.length) visit(node);
  }
}
