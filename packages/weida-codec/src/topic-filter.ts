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
  readonly clause: string;
  readonly detail: string;
}

/** Returns the first syntax error of a topic filter, or `undefined` (weida §6.4). */
export function filterIssue(filter: string): FilterIssue | undefined {
  const length = filter.length;
  let start = 0;
  for (let i = 0; i < length; i++) {
    const unit = filter.charCodeAt(i);
    if (unit === DOT) start = i + 1;
    else if (unit === STAR || unit === HASH) {
      const alone = i === start && (i + 1 === length || filter.charCodeAt(i + 1) === DOT);
      if (!alone) {
        return unit === STAR
          ? { code: 'filter-wildcard', index: i, clause: 'W-275', detail: '* must be a whole segment' }
          : { code: 'filter-wildcard', index: i, clause: 'W-276', detail: '# must be a whole segment' };
      }
      if (unit === HASH && i + 1 < length) return { code: 'filter-rest', index: i, clause: 'W-277', detail: '# must be the last segment' };
    }
  }
  return undefined;
}

/**
 * A topic filter (weida §6.4). Segments are separated by dots. `*` matches exactly one segment, and a final `#` any number of segments, including
 * none. All other segments must be equal. The empty filter matches every topic. There is no escape character.
 *
 * @example
 * ```ts
 * TopicFilter.parse('sensors.*.temp').matches('sensors.1.temp'); // true
 * ```
 */
export class TopicFilter {
  /** The filter as it is sent. */
  readonly text: string;
  /** Characters before a final `#`, without the dot. Without a `*`, every matching topic starts with them. */
  readonly #stem: string;
  readonly #method: 'all' | 'exact' | 'stem' | 'walk';

  private constructor(text: string) {
    this.text = text;
    const rest = text === '#' || text.endsWith('.#');
    this.#stem = rest ? text.slice(0, -2) : text;
    if (text === '' || text === '#') this.#method = 'all';
    else if (text.includes('*')) this.#method = 'walk';
    else this.#method = rest ? 'stem' : 'exact';
  }

  /**
   * Parses a filter.
   *
   * @throws {@link WeidaDecodeError} `filter-wildcard`, `filter-rest`, `too-long` (more than 256 bytes) or `invalid-utf8`
   */
  static parse(text: string): TopicFilter {
    if (!text.isWellFormed()) throw new WeidaDecodeError('invalid-utf8', 0, 'OPEN-1', 'the filter contains half of a surrogate pair');
    const size = utf8Length(text);
    if (size > MAX_TEXT_BYTES.filter) throw new WeidaDecodeError('too-long', MAX_TEXT_BYTES.filter, 'W-258', `the filter has ${size} bytes, but at most ${MAX_TEXT_BYTES.filter} are allowed`);
    const issue = filterIssue(text);
    if (issue !== undefined) throw new WeidaDecodeError(issue.code, utf8Length(text.slice(0, issue.index)), issue.clause, issue.detail);
    return new TopicFilter(text);
  }

  /** Returns whether the filter matches a topic. Reads the topic once and allocates no memory. */
  matches(topic: string): boolean {
    switch (this.#method) {
      case 'all':
        return true;
      case 'exact':
        return topic === this.text;
      case 'stem': {
        const stem = this.#stem;
        return topic.startsWith(stem) && (topic.length === stem.length || topic.charCodeAt(stem.length) === DOT);
      }
      case 'walk':
        return this.#walk(topic);
    }
  }

  /** Returns the text of the filter. */
  toString(): string {
    return this.text;
  }

  #walk(topic: string): boolean {
    const { text } = this;
    const filterEnd = this.#stem.length;
    const hasRest = filterEnd < text.length;
    const topicEnd = topic.length;
    let f = 0;
    let t = 0;
    // Both indexes are at the start of a segment.
    for (;;) {
      if (f < filterEnd && text.charCodeAt(f) === STAR) {
        f++;
        while (t < topicEnd && topic.charCodeAt(t) !== DOT) t++;
      } else {
        while (f < filterEnd && text.charCodeAt(f) !== DOT) {
          if (t >= topicEnd || topic.charCodeAt(t) !== text.charCodeAt(f)) return false;
          f++;
          t++;
        }
        if (t < topicEnd && topic.charCodeAt(t) !== DOT) return false;
      }
      if (f === filterEnd) return hasRest || t === topicEnd;
      if (t === topicEnd) return false;
      f++;
      t++;
    }
  }
}

interface Node<T> {
  readonly parent: Node<T> | undefined;
  /** The segment between the parent and this node, or `undefined` for `*`. */
  readonly segment: string | undefined;
  readonly literal: Map<string, Node<T>>;
  star: Node<T> | undefined;
  /** Entries whose filter ends here. */
  readonly here: Set<TopicFilterEntry<T>>;
  /** Entries whose filter continues with `#`. */
  readonly rest: Set<TopicFilterEntry<T>>;
}

/** An entry, to pass to {@link TopicFilterIndex.delete}. */
export interface TopicFilterEntry<T> {
  readonly filter: TopicFilter;
  readonly value: T;
}

/**
 * Finds matching topic filters without checking all of them, with a tree of segments. Only filters that combine names and `*` in many ways
 * take longer, and never longer than checking each filter.
 */
export class TopicFilterIndex<T> {
  readonly #root: Node<T> = node(undefined, undefined);
  readonly #locations = new Map<TopicFilterEntry<T>, { readonly node: Node<T>; readonly set: Set<TopicFilterEntry<T>> }>();

  /** Number of entries. */
  get size(): number {
    return this.#locations.size;
  }

  /** Adds a filter with a value. The same pair can be added several times. */
  add(filter: TopicFilter, value: T): TopicFilterEntry<T> {
    const entry: TopicFilterEntry<T> = { filter, value };
    let at = this.#root;
    let rest = filter.text === '';
    if (!rest) {
      for (const segment of filter.text.split('.')) {
        if (segment === '#') rest = true;
        else if (segment === '*') at = at.star ??= node(at, undefined);
        else at = child(at, segment);
      }
    }
    const set = rest ? at.rest : at.here;
    set.add(entry);
    this.#locations.set(entry, { node: at, set });
    return entry;
  }

  /** Removes an entry. Returns false if it was already removed. */
  delete(entry: TopicFilterEntry<T>): boolean {
    const location = this.#locations.get(entry);
    if (location === undefined) return false;
    this.#locations.delete(entry);
    location.set.delete(entry);
    for (let at = location.node; at.parent !== undefined && isEmpty(at); at = at.parent) {
      if (at.segment === undefined) at.parent.star = undefined;
      else at.parent.literal.delete(at.segment);
    }
    return true;
  }

  /** Returns the values of all entries whose filter matches the topic, in no particular order. */
  match(topic: string): T[] {
    const found: T[] = [];
    let level: Node<T>[] = [this.#root];
    let start = 0;
    while (level.length > 0) {
      for (const at of level) for (const entry of at.rest) found.push(entry.value);
      if (start > topic.length) {
        for (const at of level) for (const entry of at.here) found.push(entry.value);
        break;
      }
      const dot = topic.indexOf('.', start);
      const end = dot < 0 ? topic.length : dot;
      const segment = topic.slice(start, end);
      start = end + 1;
      const next: Node<T>[] = [];
      for (const at of level) {
        const literal = at.literal.get(segment);
        if (literal !== undefined) next.push(literal);
        if (at.star !== undefined) next.push(at.star);
      }
      level = next;
    }
    return found;
  }
}

function node<T>(parent: Node<T> | undefined, segment: string | undefined): Node<T> {
  return { parent, segment, literal: new Map(), star: undefined, here: new Set(), rest: new Set() };
}

function child<T>(at: Node<T>, segment: string): Node<T> {
  let found = at.literal.get(segment);
  if (found === undefined) at.literal.set(segment, (found = node(at, segment)));
  return found;
}

function isEmpty(at: Node<unknown>): boolean {
  return at.here.size === 0 && at.rest.size === 0 && at.literal.size === 0 && at.star === undefined;
}
