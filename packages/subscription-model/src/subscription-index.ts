import {
  clauseMatches,
  fieldOf,
  type Filter,
  type FilterClause,
  type FilterField,
} from './filter.js';
import type { Routable } from './message.js';

/** A handle to pass to {@link SubscriptionIndex.delete}. */
export interface IndexEntry<T> {
  readonly filter: Filter;
  readonly value: T;
}

/**
 * Rough weights for how many events share a field's value, which only affect speed. Each entry is
 * indexed by its cheapest field, where cost grows with this weight and with the entries already
 * under that value. A session with many subscriptions therefore spills over to other fields.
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
/** Cost multiplier per wildcard segment. */
const WILDCARD_FACTOR = 8;
/** A bare `*` matches everything, so it's the last resort. */
const MATCH_ALL_FREQUENCY = 1e9;
/** Keeps every other pattern below `MATCH_ALL_FREQUENCY`. */
const MAX_WEIGHTED_WILDCARDS = 4;

/** The key for a trailing `.*`, which can't clash because segments never contain dots. */
const REST = '.';

/** A trie node, whose path is a field followed by a value or a type pattern's segments. */
interface Node<T> {
  readonly key: string;
  readonly parent: Node<T> | undefined;
  children: Map<string, Node<T>> | undefined;
  entries: Set<Entry<T>> | undefined;
}

interface Entry<T> extends IndexEntry<T> {
  /** Clauses that the path does not check. */
  readonly otherClauses: readonly FilterClause[];
  /** The last event checked against this entry, which may be reachable by several paths. */
  lastEvent: number;
}

/**
 * Finds the subscriptions that match an event without checking all of them. Each one is stored
 * under its most selective field. The results are the same as those of {@link Filter.matches}.
 *
 * @example
 * ```ts
 * const index = new SubscriptionIndex<Subscriber>();
 * const entry = index.add(compileFilter({ types: 'task.*' }), subscriber);
 * for (const subscriber of index.match(message)) subscriber.deliver(message);
 * index.delete(entry);
 * ```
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
    const indexedClause = filter.clauses[costs.indexOf(Math.min(...costs))];
    const entry = {
      filter,
      value,
      otherClauses: filter.clauses.filter((clause) => clause !== indexedClause),
      lastEvent: 0,
    };
    const nodes =
      indexedClause === undefined
        ? []
        : listPaths(indexedClause).map((path) => path.reduce(ensureChild, this.#root));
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
    const matches: T[] = [];
    this.#eventNumber += 1;
    const eventNumber = this.#eventNumber;
    const collect = (node: Node<T> | undefined): void => {
      if (node?.entries === undefined) return;
      for (const entry of node.entries) {
        if (
          entry.lastEvent !== eventNumber &&
          entry.otherClauses.every((clause) => clauseMatches(clause, event))
        ) {
          matches.push(entry.value);
        }
        entry.lastEvent = eventNumber;
      }
    };
    for (const node of this.#root.children?.values() ?? []) {
      const value = fieldOf(event, node.key as FilterField);
      if (node.key === 'types') visitPatterns(node, event.type, collect);
      else if (value !== undefined) collect(node.children?.get(value));
    }
    return matches;
  }

  #cost(field: FilterField, path: readonly string[]): number {
    const node = path.reduce<Node<T> | undefined>(
      (parent, key) => parent?.children?.get(key),
      this.#root,
    );
    const wildcards = path.filter((key) => key === '*' || key === REST).length;
    const frequency =
      path[1] === REST
        ? MATCH_ALL_FREQUENCY
        : FREQUENCY[field] * WILDCARD_FACTOR ** Math.min(wildcards, MAX_WEIGHTED_WILDCARDS);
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

function ensureChild<T>(parent: Node<T>, key: string): Node<T> {
  const child = parent.children?.get(key) ?? createNode(key, parent);
  parent.children ??= new Map();
  parent.children.set(key, child);
  return child;
}

/** Removes empty nodes from the leaf upward. */
function prune<T>(leaf: Node<T>): void {
  let node = leaf;
  while (node.parent !== undefined && !node.entries?.size && !node.children?.size) {
    node.parent.children?.delete(node.key);
    node = node.parent;
  }
}

/**
 * Visits the node for each pattern that matches a type (§2.1). No node is traversed twice, so the
 * trie's size bounds the work.
 */
function visitPatterns<T>(
  root: Node<T>,
  type: string,
  visit: (node: Node<T> | undefined) => void,
): void {
  // `from` is the index in the type at which the next segment starts.
  const branches: { node: Node<T> | undefined; from: number }[] = [{ node: root, from: 0 }];
  for (let { node, from } of branches) {
    // Follow the literal segments, queuing each `*` branch along the way.
    while (node?.children !== undefined && from <= type.length) {
      const dot = type.indexOf('.', from);
      const segment = type.slice(from, dot < 0 ? type.length : dot);
      from += segment.length + 1;
      // A final `.*` needs at least one more segment, which is this one (S-O1).
      visit(node.children.get(REST));
      // If the segment itself is `*`, the next line follows that child already.
      if (segment !== '*' && node.children.has('*')) {
        branches.push({ node: node.children.get('*'), from });
      }
      node = node.children.get(segment);
    }
    if (from > type.length) visit(node);
  }
}
