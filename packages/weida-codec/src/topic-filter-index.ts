import type { TopicFilter } from './topic-filter.js';

/** A trie node. The path to it spells out a filter's segments, including `*` and `#`. */
interface Node<T> {
  /** The edge that leads here. The root has none. */
  readonly edge?: { readonly parent: Node<T>; readonly segment: string };
  readonly children: Map<string, Node<T>>;
  readonly entries: Set<TopicFilterEntry<T>>;
}

/** An entry, to pass to {@link TopicFilterIndex.delete}. */
export interface TopicFilterEntry<T> {
  readonly filter: TopicFilter;
  readonly value: T;
}

/**
 * A trie of topic filters, for matching a topic against thousands of them. A lookup visits each
 * node at most once, so it's never worse than checking every filter.
 */
export class TopicFilterIndex<T> {
  readonly #root: Node<T> = { children: new Map(), entries: new Set() };
  readonly #nodes = new Map<TopicFilterEntry<T>, Node<T>>();

  /** Number of entries. */
  get size(): number {
    return this.#nodes.size;
  }

  /** Adds a filter with a value. The same pair can be added several times. */
  add(filter: TopicFilter, value: T): TopicFilterEntry<T> {
    if (typeof filter.text !== 'string') {
      throw new TypeError('create the filter with TopicFilter.parse');
    }
    const entry: TopicFilterEntry<T> = { filter, value };
    // The empty filter matches every topic, as `#` does.
    const segments = filter.text === '' ? ['#'] : filter.text.split('.');
    const node = segments.reduce(ensureChild, this.#root);
    node.entries.add(entry);
    this.#nodes.set(entry, node);
    return entry;
  }

  /** Removes an entry. Returns false if it was already removed. */
  delete(entry: TopicFilterEntry<T>): boolean {
    let node = this.#nodes.get(entry);
    node?.entries.delete(entry);
    // Prune empty nodes on the way up.
    while (node?.edge !== undefined && node.entries.size === 0 && node.children.size === 0) {
      node.edge.parent.children.delete(node.edge.segment);
      node = node.edge.parent;
    }
    return this.#nodes.delete(entry);
  }

  /** Returns the values of all entries whose filter matches the topic, in no particular order. */
  match(topic = ''): T[] {
    const matches: T[] = [];
    collectMatches(this.#root, topic, 0, matches);
    return matches;
  }
}

function ensureChild<T>(parent: Node<T>, segment: string): Node<T> {
  const child: Node<T> = parent.children.get(segment) ?? {
    edge: { parent, segment },
    children: new Map(),
    entries: new Set(),
  };
  parent.children.set(segment, child);
  return child;
}

/**
 * Collects the values under `node` that match the topic from index `start`. The maximum filter
 * length bounds the recursion.
 */
function collectMatches<T>(
  node: Node<T> | undefined,
  topic: string,
  start: number,
  matches: T[],
): void {
  if (node === undefined) return;
  const isTopicConsumed = start > topic.length;
  if (isTopicConsumed) for (const { value } of node.entries) matches.push(value);
  if (node.children.size === 0) return;
  // `#` consumes the rest of the topic, even if nothing is left.
  collectMatches(node.children.get('#'), topic, topic.length + 1, matches);
  if (isTopicConsumed) return;
  const dot = topic.indexOf('.', start);
  const end = dot < 0 ? topic.length : dot;
  const segment = topic.slice(start, end);
  // In a topic, `*` and `#` are ordinary segments. Looking them up by name would visit the node of
  // a wildcard a second time.
  if (segment !== '*' && segment !== '#') {
    collectMatches(node.children.get(segment), topic, end + 1, matches);
  }
  collectMatches(node.children.get('*'), topic, end + 1, matches);
}
