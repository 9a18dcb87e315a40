import { type EnvelopeErrorCode, type EnvelopeIssue, issueAt } from './errors.js';
import { formatPath, type PathSegment } from './json.js';

/**
 * Returns the first problem of a value that its text would be rejected for: too many levels, or half of a surrogate pair. `strict` also
 * rejects values without a JSON form, for values built in code. `at` is the path of the value.
 */
export function jsonIssue(value: unknown, maxDepth: number, strict = false, at: readonly PathSegment[] = []): EnvelopeIssue | undefined {
  return isValidJson(value, walkDepth(maxDepth), strict) ? undefined : findIssue(value, maxDepth, strict, at);
}

/** The fast check, which builds no path. If it fails, `findIssue` decides. */
function isValidJson(value: unknown, levelsLeft: number, strict: boolean): boolean {
  if (typeof value === 'string') return value.isWellFormed();
  if (typeof value !== 'object' || value === null) return !strict || isJsonScalar(value);
  if (levelsLeft <= 0 || (strict && !isPlain(value))) return false;
  if (Array.isArray(value)) {
    for (const item of value as readonly unknown[]) {
      if (!isValidJson(item, levelsLeft - 1, strict)) return false;
    }
    return true;
  }
  for (const name in value) {
    if (!Object.prototype.hasOwnProperty.call(value, name)) continue;
    if (!name.isWellFormed()) return false;
    const item = (value as Readonly<Record<string, unknown>>)[name];
    if (item !== undefined && !isValidJson(item, levelsLeft - 1, strict)) return false;
  }
  return true;
}

/** Works without recursion, so no depth can exhaust the stack. A cycle ends at the limit. */
function findIssue(root: unknown, maxDepth: number, strict: boolean, at: readonly PathSegment[]): EnvelopeIssue | undefined {
  const path: PathSegment[] = [...at];
  const levels: { readonly holder: object; readonly members: Iterator<[PathSegment, unknown], undefined> }[] = [];
  const ancestors = new Set<object>();
  const issueHere = (code: EnvelopeErrorCode, detail: string): EnvelopeIssue => issueAt(code, formatPath(path), 'AEP-0001 §5', detail);

  const enter = (value: unknown): EnvelopeIssue | undefined => {
    if (typeof value === 'string') return value.isWellFormed() ? undefined : issueHere('lone-surrogate', 'the string contains half of a surrogate pair');
    if (typeof value !== 'object' || value === null) {
      return strict && !isJsonScalar(value) ? issueHere('not-json', 'the value has no JSON form') : undefined;
    }
    if (strict && !isPlain(value)) return issueHere('not-json', 'the value is not plain data');
    if (ancestors.has(value)) return issueHere('not-json', 'the value contains itself');
    if (levels.length >= maxDepth) return issueHere('too-deep', 'too many levels of arrays and objects');
    ancestors.add(value);
    levels.push({ holder: value, members: Array.isArray(value) ? value.entries() : Object.entries(value).values() });
    return undefined;
  };

  let issue = enter(root);
  for (let level = levels.at(-1); issue === undefined && level !== undefined; level = levels.at(-1)) {
    path.length = at.length + levels.length - 1;
    const member = level.members.next().value;
    if (member === undefined) {
      ancestors.delete(level.holder);
      levels.pop();
      continue;
    }
    const [segment, item] = member;
    path.push(segment);
    if (typeof segment === 'string' && !segment.isWellFormed()) return issueHere('lone-surrogate', 'the name contains half of a surrogate pair');
    if (item !== undefined || typeof segment === 'number') issue = enter(item);
  }
  return issue;
}

function isJsonScalar(value: unknown): boolean {
  return value === null || typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value));
}

/** Whether JSON.stringify writes an object with exactly its own members or items. */
export function isPlain(value: object): boolean {
  return !('toJSON' in value) && (Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]');
}

/** Maximum depth of a recursive walk. Deeper values are checked without recursion. */
const WALK_DEPTH = 256;

/** Returns the maximum depth of a recursive walk under a limit. */
export function walkDepth(maxDepth: number): number {
  return Math.min(maxDepth, WALK_DEPTH);
}
