import { endOfString, type PathSegment } from '@aepkit/utils';

/** A problem in a JSON text that `JSON.parse` accepts. */
export interface TextFinding {
  readonly code: 'duplicate-member' | 'too-deep' | 'lone-surrogate';
  readonly path: readonly PathSegment[];
}

interface InspectOptions {
  /** The outermost member in which strings and names may have escaped lone surrogates. */
  readonly payload?: string | undefined;
  /** Gets each number as written. Copy the path to keep it, because the array is reused. */
  readonly onNumber?: (path: readonly PathSegment[], token: string) => void;
}

/**
 * Reads a JSON text token by token, and returns the first problem that `JSON.parse` hides: a
 * duplicate member, too many levels, or a lone surrogate.
 *
 * `JSON.parse` must accept the text. Takes linear time and needs no recursion. To find problems,
 * try the faster checks in `proof.ts` first.
 */
// eslint-disable-next-line complexity -- the state machine of a parser, with one branch per token
export function inspectText(
  text: string,
  maxDepth: number,
  { payload, onNumber }: InspectOptions = {},
): TextFinding | undefined {
  const path: PathSegment[] = [];
  /** For each open container, the member names seen so far, or `undefined` for an array. */
  const containers: (Set<string> | undefined)[] = [];
  /** The names of the current object, if the next string is a name. */
  let names: Set<string> | undefined;
  for (let index = 0; index < text.length; index += 1) {
    const char = text.charAt(index);
    if (char === '"') {
      const raw = text.slice(index + 1, endOfString(text, index));
      const value = raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw;
      if (names !== undefined) path[path.length - 1] = value;
      if (names?.has(value) === true) return { code: 'duplicate-member', path };
      // A raw half has no UTF-8 form, even if an escape completes the pair.
      const isAllowed = raw.isWellFormed() && (value.isWellFormed() || isInside(path, payload));
      if (!isAllowed) return { code: 'lone-surrogate', path };
      names?.add(value);
      names = undefined;
      index += raw.length + 1;
    } else if (char === '{' || char === '[') {
      if (containers.length >= maxDepth) return { code: 'too-deep', path };
      names = char === '{' ? new Set() : undefined;
      containers.push(names);
      // The first index of an array. In an object, the first name replaces it.
      path.push(0);
    } else if (char === '}' || char === ']') {
      names = undefined;
      containers.pop();
      path.pop();
    } else if (char === ',') {
      names = containers.at(-1);
      // In an array, a comma moves the path to the next index.
      if (names === undefined) path.push(Number(path.pop()) + 1);
    } else if (onNumber !== undefined && (char === '-' || isDigit(char))) {
      const token = numberAt(text, index);
      onNumber(path, token);
      index += token.length - 1;
    }
  }
  return undefined;
}

const NUMBER_SYMBOLS: ReadonlySet<string> = new Set(['.', 'e', 'E', '+', '-']);
const isDigit = (char: string): boolean => char >= '0' && char <= '9';
const isNumberPart = (char: string): boolean => isDigit(char) || NUMBER_SYMBOLS.has(char);

function numberAt(text: string, start: number): string {
  let end = start + 1;
  while (isNumberPart(text.charAt(end))) end += 1;
  return text.slice(start, end);
}

function isInside(path: readonly PathSegment[], member: string | undefined): boolean {
  return member !== undefined && path.find((segment) => typeof segment === 'string') === member;
}

/**
 * Whether the brackets and braces of a string nest deeper than `maxDepth`. The string need not be
 * valid JSON.
 */
export function nestsDeeperThan(text: string, maxDepth: number): boolean {
  let depth = 0;
  for (let index = 0; index < text.length && depth <= maxDepth; index += 1) {
    const char = text[index];
    if (char === '"') index = endOfString(text, index);
    else if (char === '{' || char === '[') depth += 1;
    else if (char === '}' || char === ']') depth -= 1;
  }
  return depth > maxDepth;
}
