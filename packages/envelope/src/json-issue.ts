import { formatPath, type PathSegment } from '@aepkit/utils';

import { type EnvelopeErrorCode, type EnvelopeIssue, issueAt } from './errors.js';

/**
 * Returns the first reason to reject the JSON text of a value: too many levels, or half of a
 * surrogate pair.
 *
 * @param origin `built` for a value that was built in code. Then parts without a JSON form, such as
 *   `NaN`, are problems too
 * @param at path of the value, for the issue
 */
export function jsonIssue(
  value: unknown,
  maxDepth: number,
  origin: 'parsed' | 'built',
  at: readonly PathSegment[] = [],
): EnvelopeIssue | undefined {
  const isBuilt = origin === 'built';
  return isValidJson(value, walkDepth(maxDepth), isBuilt)
    ? undefined
    : findIssue(value, maxDepth, isBuilt, at);
}

/** The fast check, which builds no path. If it fails, `findIssue` decides. */
function isValidJson(value: unknown, levelsLeft: number, isBuilt: boolean): boolean {
  if (typeof value === 'string') return value.isWellFormed();
  if (typeof value !== 'object' || value === null) return !isBuilt || isJsonScalar(value);
  if (levelsLeft <= 0 || (isBuilt && !isJsonContainer(value))) return false;
  if (Array.isArray(value)) {
    for (const item of value as readonly unknown[]) {
      if (!isValidJson(item, levelsLeft - 1, isBuilt)) return false;
    }
    return true;
  }
  for (const name in value) {
    if (!Object.prototype.hasOwnProperty.call(value, name)) continue;
    if (!name.isWellFormed()) return false;
    const item = (value as Readonly<Record<string, unknown>>)[name];
    if (item !== undefined && !isValidJson(item, levelsLeft - 1, isBuilt)) return false;
  }
  return true;
}

/** Finds the problem and its path. Works without recursion, so no depth can exhaust the stack. */
function findIssue(
  root: unknown,
  maxDepth: number,
  isBuilt: boolean,
  at: readonly PathSegment[],
): EnvelopeIssue | undefined {
  const path: PathSegment[] = [...at];
  const levels: {
    readonly container: object;
    readonly members: Iterator<[PathSegment, unknown], undefined>;
  }[] = [];
  const ancestors = new Set<object>();
  const issueHere = (code: EnvelopeErrorCode, detail: string): EnvelopeIssue =>
    issueAt(code, formatPath(path), 'AEP-0001 §5', detail);

  const enter = (value: unknown): EnvelopeIssue | undefined => {
    if (typeof value === 'string') {
      return value.isWellFormed()
        ? undefined
        : issueHere('lone-surrogate', 'the string contains half of a surrogate pair');
    }
    if (typeof value !== 'object' || value === null) {
      return isBuilt && !isJsonScalar(value)
        ? issueHere('not-json', 'the value has no JSON form')
        : undefined;
    }
    if (isBuilt && !isJsonContainer(value)) {
      return issueHere('not-json', 'the value is not plain data');
    }
    if (ancestors.has(value)) return issueHere('not-json', 'the value contains itself');
    if (levels.length >= maxDepth) {
      return issueHere('too-deep', 'too many levels of arrays and objects');
    }
    ancestors.add(value);
    levels.push({
      container: value,
      members: Array.isArray(value) ? value.entries() : Object.entries(value).values(),
    });
    return undefined;
  };

  let issue = enter(root);
  for (
    let level = levels.at(-1);
    issue === undefined && level !== undefined;
    level = levels.at(-1)
  ) {
    // Go back to the path of this container.
    path.length = at.length + levels.length - 1;
    const member = level.members.next().value;
    if (member === undefined) {
      ancestors.delete(level.container);
      levels.pop();
      continue;
    }
    const [segment, item] = member;
    path.push(segment);
    if (typeof segment === 'string' && !segment.isWellFormed()) {
      return issueHere('lone-surrogate', 'the name contains half of a surrogate pair');
    }
    // JSON.stringify omits an undefined member, but would turn an undefined element into null.
    if (item !== undefined || typeof segment === 'number') issue = enter(item);
  }
  return issue;
}

function isJsonScalar(value: unknown): boolean {
  return (
    value === null ||
    typeof value === 'boolean' ||
    (typeof value === 'number' && Number.isFinite(value))
  );
}

/**
 * Whether JSON.stringify writes an object with exactly its own members or items. False for a Date
 * or a Map, true for an ordinary class instance.
 */
export function isJsonContainer(value: object): boolean {
  return (
    !('toJSON' in value) &&
    (Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]')
  );
}

/**
 * Maximum depth of a recursive walk, far below the limit of the call stack. Deeper values are
 * checked without recursion.
 */
const WALK_DEPTH = 256;

/** Returns how deep a recursive walk may go if values may have `maxDepth` levels. */
export function walkDepth(maxDepth: number): number {
  return Math.min(maxDepth, WALK_DEPTH);
}
