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

/** An open array with the index of its current item, or an open object with its names so far. */
type Container =
  | { readonly kind: 'array'; index: number }
  | { readonly kind: 'object'; readonly names: Set<string> };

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
  const containers: Container[] = [];
  /** Leads to the value being read. An object's segment is added once its name has been read. */
  const path: PathSegment[] = [];
  let expectsName = false;
  for (let index = 0; index < text.length; index += 1) {
    const char = text.charAt(index);
    if (char === '"') {
      const raw = text.slice(index + 1, endOfString(text, index));
      const value = raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw;
      const container = containers.at(-1);
      if (expectsName && container?.kind === 'object') {
        path.push(value);
        if (container.names.has(value)) return { code: 'duplicate-member', path };
        container.names.add(value);
        expectsName = false;
      }
      // An unescaped half of a surrogate pair has no UTF-8 form, even if an escape completes it.
      const isAllowed = raw.isWellFormed() && (value.isWellFormed() || isInside(path, payload));
      if (!isAllowed) return { code: 'lone-surrogate', path };
      index += raw.length + 1;
    } else if (char === '{') {
      if (containers.length >= maxDepth) return { code: 'too-deep', path };
      containers.push({ kind: 'object', names: new Set() });
      expectsName = true;
    } else if (char === '[') {
      if (containers.length >= maxDepth) return { code: 'too-deep', path };
      containers.push({ kind: 'array', index: 0 });
      path.push(0);
    } else if (char === '}' || char === ']') {
      const isEmptyObject = expectsName;
      if (!isEmptyObject) path.pop();
      containers.pop();
      expectsName = false;
    } else if (char === ',') {
      const container = containers.at(-1);
      path.pop();
      if (container?.kind === 'array') {
        container.index += 1;
        path.push(container.index);
      } else {
        expectsName = true;
      }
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

/** Whether the first name in a path is `member`. Arrays around it, as in a batch, don't count. */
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
