import { WeidaDecodeError, type WeidaDecodeErrorCode } from './errors.js';
import { MAX_TEXT_BYTES } from './limits.js';
import { utf8Length } from './utf8.js';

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
  /** Whether a final `#` allows more segments after the stem. */
  readonly #endsWithHash: boolean;
  /** The filter without a final `#` and its dot. */
  readonly #stem: string;
  /** The fastest way to compare a topic with this filter. */
  readonly #method: 'all' | 'exact' | 'prefix' | 'segments';

  private constructor(text: string) {
    this.text = text;
    this.#endsWithHash = text.endsWith('.#');
    this.#stem = this.#endsWithHash ? text.slice(0, -2) : text;
    if (text === '' || text === '#') this.#method = 'all';
    else if (text.includes('*')) this.#method = 'segments';
    else this.#method = this.#endsWithHash ? 'prefix' : 'exact';
  }

  /**
   * Validates and compiles a filter.
   *
   * @throws {@link WeidaDecodeError} `filter-wildcard` or `filter-rest` if a wildcard is misplaced,
   * `too-long` if the filter exceeds 256 bytes, or `invalid-utf8` if it has a lone surrogate
   */
  static parse(text: string): TopicFilter {
    if (typeof text !== 'string') {
      throw new TypeError("pass one filter as a string, such as 'px.*'");
    }
    if (!text.isWellFormed()) {
      throw new WeidaDecodeError('invalid-utf8', {
        offset: 0,
        clause: 'NOTE-1',
        detail: 'the filter contains a lone surrogate',
      });
    }
    const size = utf8Length(text);
    if (size > MAX_TEXT_BYTES.filter) {
      throw new WeidaDecodeError('too-long', {
        offset: MAX_TEXT_BYTES.filter,
        clause: 'W-258',
        detail: `the filter has ${size} bytes, but at most ${MAX_TEXT_BYTES.filter} are allowed`,
      });
    }
    const issue = filterIssue(text);
    if (issue !== undefined) {
      throw new WeidaDecodeError(issue.code, {
        offset: utf8Length(text.slice(0, issue.index)),
        clause: issue.clause,
        detail: issue.detail,
      });
    }
    return new TopicFilter(text);
  }

  /**
   * Returns whether the filter matches a topic, which is empty if the frame has none. Reads the
   * topic once and allocates no memory.
   */
  matches(topic = ''): boolean {
    if (this.#method === 'exact') return topic === this.text;
    if (this.#method === 'segments') return this.#matchesSegments(topic);
    return (
      this.#method === 'all' ||
      (topic.startsWith(this.#stem) && isSegmentEnd(topic, this.#stem.length))
    );
  }

  /** Compares a topic with a filter that contains `*`. */
  #matchesSegments(topic: string): boolean {
    const stem = this.#stem;
    let at = 0;
    for (let i = 0; i < stem.length; i++) {
      const unit = stem.charCodeAt(i);
      if (unit === STAR) {
        while (!isSegmentEnd(topic, at)) at++;
      } else {
        if (at === topic.length || topic.charCodeAt(at) !== unit) return false;
        at++;
      }
    }
    return this.#endsWithHash ? isSegmentEnd(topic, at) : at === topic.length;
  }
}

const isSegmentEnd = (topic: string, at: number): boolean =>
  at === topic.length || topic.charCodeAt(at) === DOT;
