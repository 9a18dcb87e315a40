import { formatPath, type PathSegment } from '@aepkit/utils';

import { type EnvelopeErrorCode, type EnvelopeIssue, issueAt } from './errors.js';

/**
 * Maximum depth of a recursive walk, far below the limit of the call stack. Deeper values are
 * checked without recursion.
 */
const WALK_DEPTH = 256;

/** Returns how many levels a recursive fast path may descend. */
export function walkDepth(maxDepth: number): number {
  return Math.min(maxDepth, WALK_DEPTH);
}

/** A value that was `built` in code can also hold things that JSON can't, such as `NaN`. */
type Origin = 'parsed' | 'built';

interface JsonCheck {
  readonly maxDepth: number;
  readonly origin: Origin;
  /** Accepts a `bigint`, for a caller that writes its digits. */
  readonly bigints?: boolean;
  /** Where the value is, if it's part of a larger one. */
  readonly rootPath?: readonly PathSegment[];
}

/** Returns the first reason why a value isn't acceptable JSON, such as excessive nesting. */
export function jsonIssue(value: unknown, check: JsonCheck): EnvelopeIssue | undefined {
  if (isValidJson(value, walkDepth(check.maxDepth), check.origin)) return undefined;
  return new IssueFinder(check).find(value);
}

/** The fast path, which doesn't track locations. If it fails, `IssueFinder` has the final say. */
export function isValidJson(value: unknown, levelsLeft: number, origin: Origin): boolean {
  const isBuilt = origin === 'built';
  if (typeof value !== 'object' || value === null) return !isBuilt || isJsonScalar(value);
  if (levelsLeft <= 0 || (isBuilt && !isJsonContainer(value))) return false;
  return Array.isArray(value)
    ? areValidItems(value, levelsLeft - 1, origin)
    : areValidMembers(value, levelsLeft - 1, origin);
}

function areValidItems(items: readonly unknown[], levelsLeft: number, origin: Origin): boolean {
  for (const item of items) {
    if (!isValidJson(item, levelsLeft, origin)) return false;
  }
  return true;
}

function areValidMembers(object: object, levelsLeft: number, origin: Origin): boolean {
  for (const name in object) {
    if (!Object.prototype.hasOwnProperty.call(object, name)) continue;
    const item = (object as Readonly<Record<string, unknown>>)[name];
    // Most members are strings, and a recursive call isn't inlined.
    if (typeof item === 'string') continue;
    if (item !== undefined && !isValidJson(item, levelsLeft, origin)) return false;
  }
  return true;
}

/** An array or object that is being read. */
interface StackFrame {
  readonly container: object;
  readonly children: Iterator<[segment: PathSegment, value: unknown], undefined>;
}

/** Locates a problem iteratively, so that deep nesting can't overflow the stack. */
class IssueFinder {
  readonly #maxDepth: number;
  readonly #isBuilt: boolean;
  readonly #bigints: boolean;
  readonly #rootLength: number;
  readonly #path: PathSegment[];
  readonly #levels: StackFrame[] = [];
  readonly #ancestors = new Set<object>();

  constructor({ maxDepth, origin, bigints = false, rootPath = [] }: JsonCheck) {
    this.#maxDepth = maxDepth;
    this.#isBuilt = origin === 'built';
    this.#bigints = bigints;
    this.#rootLength = rootPath.length;
    this.#path = [...rootPath];
  }

  find(root: unknown): EnvelopeIssue | undefined {
    let issue = this.#enter(root);
    while (issue === undefined) {
      const level = this.#levels.at(-1);
      if (level === undefined) return undefined;
      issue = this.#step(level);
    }
    return issue;
  }

  /** Enters the next child of a container, or leaves the container after its last child. */
  #step({ container, children }: StackFrame): EnvelopeIssue | undefined {
    // Go back to the path of this container.
    this.#path.length = this.#rootLength + this.#levels.length - 1;

    const child = children.next().value;
    if (child === undefined) {
      this.#ancestors.delete(container);
      this.#levels.pop();
      return undefined;
    }

    const [segment, value] = child;
    this.#path.push(segment);
    // JSON.stringify omits an undefined member, but would turn an undefined item into null.
    const isOmitted = value === undefined && !Array.isArray(container);
    return isOmitted ? undefined : this.#enter(value);
  }

  #enter(value: unknown): EnvelopeIssue | undefined {
    if (typeof value === 'object' && value !== null) return this.#enterContainer(value);
    if (!this.#isBuilt || isJsonScalar(value)) return undefined;
    if (this.#bigints && typeof value === 'bigint') return undefined;
    return this.#issue('not-json', 'the value has no JSON form');
  }

  #enterContainer(container: object): EnvelopeIssue | undefined {
    if (this.#isBuilt && !isJsonContainer(container)) {
      return this.#issue('not-json', 'the value is not plain data');
    }
    if (this.#ancestors.has(container)) return this.#issue('not-json', 'the value contains itself');
    if (this.#levels.length >= this.#maxDepth) {
      return this.#issue('too-deep', 'too many levels of arrays and objects');
    }

    const children = Array.isArray(container)
      ? container.entries()
      : Object.entries(container).values();
    this.#ancestors.add(container);
    this.#levels.push({ container, children });
    return undefined;
  }

  #issue(code: EnvelopeErrorCode, detail: string): EnvelopeIssue {
    return issueAt(formatPath(this.#path), { code, section: 'AEP-0001 §5', detail });
  }
}

/** `Infinity` counts, because that's how a number such as 1e999 is parsed. */
function isJsonScalar(value: unknown): boolean {
  return (
    typeof value === 'string' ||
    value === null ||
    typeof value === 'boolean' ||
    (typeof value === 'number' && !Number.isNaN(value))
  );
}

/**
 * Whether JSON.stringify writes an object with exactly its own members or items. False for a Date
 * or a Map, true for an ordinary class instance.
 */
function isJsonContainer(value: object): boolean {
  return (
    !('toJSON' in value && typeof value.toJSON === 'function') &&
    (Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]')
  );
}
