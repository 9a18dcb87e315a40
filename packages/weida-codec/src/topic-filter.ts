import { utf8Length } from './bytes.js';
import { WeidaDecodeError, type WeidaDecodeErrorCode } from './errors.js';
import { MAX_TEXT_BYTES } from './limits.js';

const DOT = 0x2e;
const STAR = 0x2a;
const HASH = 0x23;

/** A syntax error in a filter, with its character index. */
export interface FilterIssue {
  readonly code: WeidaDecodeErrorCode & `filter-${string}`;
  readonly index: number;
  /** The rule in spec/clauses/weida.tsv. */
  readonly clause: string;
  readonly detail: string;
}

/** Returns the first syntax error of a topic filter, or `undefined` (weida §6.4). */
export function filterIssue(filter: string): FilterIssue | undefined {
  for (let index = 0; index < filter.length; index++) {
    const unit = filter.charCodeAt(index);
    if (unit !== STAR && unit !== HASH) continue;
    const isLast = index === filter.length - 1;
    const isWholeSegment =
      (index === 0 || filter[index - 1] === '.') && (isLast || filter[index + 1] === '.');
    if (!isWholeSegment) {
      return {
        code: 'filter-wildcard',
        index,
        clause: unit === STAR ? 'W-275' : 'W-276',
        detail: `${filter.charAt(index)} must be a whole segment`,
      };
    }
    if (unit === HASH && !isLast) {
      return { code: 'filter-rest', index, clause: 'W-277', detail: '# must be the last segment' };
    }
  }
  return undefined;
}

/**
 * A topic filter (weida §6.4). Segments are separated by dots. `*` matches exactly one segment, and
 * a final `#` any number of segments, including none. All other segments must be equal. The empty
 * filter matches every topic. There is no escape character.
 *
 * @example
 * ```ts
 * TopicFilter.parse('sensors.*.temp').matches('sensors.1.temp'); // true
 * ```
 */
export class TopicFilter {
  /** The filter as it is sent. */
  readonly text: string;
  /**
   * Characters before a final `#`, without the dot. Without a `*`, every matching topic starts with
   * them.
   */
  readonly #stem: string;
  /** The fastest way to compare a topic with this filter. */
  readonly #method: 'all' | 'exact' | 'prefix' | 'segments';

  private constructor(text: string) {
    this.text = text;
    const endsWithHash = text === '#' || text.endsWith('.#');
    this.#stem = endsWithHash ? text.slice(0, -2) : text;
    if (text === '' || text === '#') this.#method = 'all';
    else if (text.includes('*')) this.#method = 'segments';
    else this.#method = endsWithHash ? 'prefix' : 'exact';
  }

  /**
   * Validates and compiles a filter.
   *
   * @throws {@link WeidaDecodeError} `filter-wildcard` or `filter-rest` if a wildcard is misplaced,
   * `too-long` if the filter exceeds 256 bytes, or `invalid-utf8` if it has a lone surrogate
   */
  static parse(text: string): TopicFilter {
    if (!text.isWellFormed()) {
      throw new WeidaDecodeError(
        'invalid-utf8',
        0,
        'NOTE-1',
        'the filter contains a lone surrogate',
      );
    }
    const size = utf8Length(text);
    if (size > MAX_TEXT_BYTES.filter) {
      throw new WeidaDecodeError(
        'too-long',
        MAX_TEXT_BYTES.filter,
        'W-258',
        `the filter has ${size} bytes, but at most ${MAX_TEXT_BYTES.filter} are allowed`,
      );
    }
    const issue = filterIssue(text);
    if (issue !== undefined) {
      throw new WeidaDecodeError(
        issue.code,
        utf8Length(text.slice(0, issue.index)),
        issue.clause,
        issue.detail,
      );
    }
    return new TopicFilter(text);
  }

  /** Returns whether the filter matches a topic. Reads the topic once and allocates no memory. */
  matches(topic: string): boolean {
    if (this.#method === 'exact') return topic === this.text;
    if (this.#method === 'segments') return this.#matchesSegments(topic);
    return (
      this.#method === 'all' ||
      (topic.startsWith(this.#stem) && isSegmentEnd(topic, this.#stem.length))
    );
  }

  /**
   * Compares a topic with a filter that contains `*`. If the stem is shorter than the filter, a
   * final `#` allows more segments.
   */
  #matchesSegments(topic: string): boolean {
    const stem = this.#stem;
    let at = 0;
    for (let i = 0; i < stem.length; i++) {
      const unit = stem.charCodeAt(i);
      if (unit === STAR) while (!isSegmentEnd(topic, at)) at++;
      else if (at === topic.length || topic.charCodeAt(at++) !== unit) return false;
    }
    return stem.length < this.text.length ? isSegmentEnd(topic, at) : at === topic.length;
  }
}

const isSegmentEnd = (topic: string, at: number): boolean =>
  at === topic.length || topic.charCodeAt(at) === DOT;

/** A trie node. The path to it spells out a filter's segments, including `*` and `#`. */
interface Node<T> {
  readonly parent: Node<T> | undefined;
  readonly segment: string;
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
  readonly #root: Node<T> = {
    parent: undefined,
    segment: '',
    children: new Map(),
    entries: new Set(),
  };
  readonly #nodes = new Map<TopicFilterEntry<T>, Node<T>>();

  /** Number of entries. */
  get size(): number {
    return this.#nodes.size;
  }

  /** Adds a filter with a value. The same pair can be added several times. */
  add(filter: TopicFilter, value: T): TopicFilterEntry<T> {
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
    for (; node?.entries.size === 0 && node.children.size === 0; node = node.parent) {
      node.parent?.children.delete(node.segment);
    }
    return this.#nodes.delete(entry);
  }

  /** Returns the values of all entries whose filter matches the topic, in no particular order. */
  match(topic: string): T[] {
    const matches: T[] = [];
    collectMatches(this.#root, topic, 0, matches);
    return matches;
  }
}

function ensureChild<T>(parent: Node<T>, segment: string): Node<T> {
  const child: Node<T> = parent.children.get(segment) ?? {
    parent,
    segment,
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
  // `start` is past the end once every segment has matched. `#` consumes the rest, so it jumps
  // there.
  if (start > topic.length) for (const { value } of node.entries) matches.push(value);
  if (node.children.size === 0) return;
  collectMatches(node.children.get('#'), topic, topic.length + 1, matches);
  if (start > topic.length) return;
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
