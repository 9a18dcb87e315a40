// Edits JSON while preserving comments and formatting. Callers prefix errors with the file's path.
import {
  applyEdits,
  createScanner,
  type Edit,
  findNodeAtLocation,
  getNodeValue,
  type JSONPath,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from 'jsonc-parser';

import { HookError } from './errors.js';

/**
 * Parses JSON that may contain comments and trailing commas.
 *
 * @throws {@link HookError} `invalid-settings` if it's malformed, with the first error's position
 */
export function parseJson(text: string): Node {
  const errors: ParseError[] = [];
  let root: Node | undefined;
  try {
    // The parser rejects a byte order mark. Replacing it with a space preserves offsets.
    root = parseTree(text.replace(/^\ufeff/, ' '), errors, { allowTrailingComma: true });
  } catch {
    // The parser collects syntax errors in `errors`. It throws only if the stack overflows.
    throw new HookError('invalid-settings', 'is nested too deeply');
  }
  const [first] = errors;
  if (first === undefined && root !== undefined) return root;
  const lines = text.slice(0, first?.offset).split('\n');
  const reason = first === undefined ? 'ValueExpected' : printParseErrorCode(first.error);
  const column = (lines.at(-1)?.length ?? 0) + 1;
  throw new HookError(
    'invalid-settings',
    `is not valid JSON: ${reason} at line ${lines.length}, column ${column}`,
  );
}

/**
 * Appends to an array or object, matching the existing formatting. jsonc-parser's own `modify`
 * would reformat nearby lines and move comments.
 */
export function appendChild(text: string, container: Node, value: unknown, name?: string): string {
  const last = container.children?.at(-1);
  const end = last === undefined ? container.offset + 1 : endOf(last);
  // Comments after the last child belong to it.
  const tail = text.slice(end, endOf(container) - 1);
  const hasTrailingComma = last !== undefined && commaAfter(text, last) !== undefined;

  const { before, json, after } = layOutChild(text, container, { value, tail });
  const prefix = name === undefined ? '' : `${JSON.stringify(name)}: `;
  const content = before + prefix + json + (hasTrailingComma ? ',' : '') + after;

  const edits: Edit[] = [];
  if (last !== undefined && !hasTrailingComma) edits.push({ offset: end, length: 0, content: ',' });
  edits.push({ offset: end + tail.trimEnd().length, length: 0, content });
  return applyEdits(text, edits);
}

interface NewChild {
  readonly value: unknown;
  /** The text between the container's last child and its closing bracket. */
  readonly tail: string;
}

/** Formats a new child and its surrounding whitespace to match the file. */
function layOutChild(
  text: string,
  container: Node,
  { value, tail }: NewChild,
): Record<'before' | 'json' | 'after', string> {
  const first = container.children?.[0];
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  const indent = /\n([ \t]+)\S/.exec(text)?.[1] ?? '  ';
  const closingBreak = eol + indentAt(text, container.offset);

  if (isBlock(text, container)) {
    const before = first === undefined ? closingBreak + indent : eol + indentAt(text, first.offset);
    const json = JSON.stringify(value, null, indent).replaceAll('\n', before);
    const needsClosingBreak = first === undefined && !tail.includes('\n');
    return { before, json, after: needsClosingBreak ? closingBreak : '' };
  }

  // Indent the value and then join its lines, to get a space after each colon and comma.
  const json = JSON.stringify(value, null, 1).replace(/\n */g, ' ');
  // After a line comment, the child needs a new line.
  if (tail.includes('//')) return { before: closingBreak + indent, json, after: '' };
  return { before: first === undefined ? '' : ' ', json, after: '' };
}

/**
 * Returns whether a container has one child per line. An empty container counts if the file is
 * multiline, or is just `{}`.
 */
function isBlock(text: string, container: Node): boolean {
  const first = container.children?.[0];
  if (first === undefined) return text.trim().includes('\n') || text.trim() === '{}';
  return text.slice(container.offset, first.offset).includes('\n');
}

/** Undoes {@link appendChild}, including the comma and leading whitespace. Keeps comments. */
export function removeAt(text: string, root: Node, path: JSONPath): string {
  const value = findNodeAtLocation(root, path);
  const child = value?.parent?.type === 'property' ? value.parent : value;
  const container = child?.parent;
  if (child === undefined || container?.children === undefined) return text;
  const open = container.offset + 1;
  const close = endOf(container) - 1;
  // An only child without comments leaves `[]` or `{}`.
  if (text.slice(open, close).trim() === text.slice(child.offset, endOf(child))) {
    return text.slice(0, open) + text.slice(close);
  }

  const previous = container.children[container.children.indexOf(child) - 1];
  const comma =
    commaAfter(text, child) ?? (previous === undefined ? undefined : commaAfter(text, previous));
  const code = text.slice(0, child.offset).trimEnd();
  const lineBefore = code.slice(
    Math.max(previous === undefined ? open : endOf(previous), code.lastIndexOf('\n')),
  );
  // After a line comment, keep the line break if code follows the child on its line. Otherwise,
  // that code would become part of the comment.
  const isCommented = lineBefore.includes('//') && !/^,?[ \t]*\r?\n/.test(text.slice(endOf(child)));
  const start = isCommented ? child.offset : code.length;
  const edits = [{ offset: start, length: endOf(child) - start, content: '' }];
  if (comma !== undefined) edits.push({ offset: comma, length: 1, content: '' });
  return applyEdits(text, edits);
}

function commaAfter(text: string, node: Node): number | undefined {
  const scanner = createScanner(text, true);
  scanner.setPosition(endOf(node));
  scanner.scan();
  const offset = scanner.getTokenOffset();
  return text[offset] === ',' ? offset : undefined;
}

function endOf(node: Node): number {
  return node.offset + node.length;
}

function indentAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset))?.[0] ?? '';
}

/** Adds an item to the array at `path` if it's missing, creating the array as needed. */
export function addItem(source: string, path: readonly string[], item: string): string {
  const text = source.trim() === '' ? '{}\n' : source;
  let node = parseJson(text);
  for (const [index, name] of path.entries()) {
    if (node.type !== 'object') break;
    const child = findNodeAtLocation(node, [name]);
    if (child === undefined) {
      const rest = path.slice(index + 1);
      const value = rest.reduceRight<unknown>((inner, key) => ({ [key]: inner }), [item]);
      return appendChild(text, node, value, name);
    }
    node = child;
    if (index === path.length - 1 && node.type === 'array') {
      const isPresent = (getNodeValue(node) as unknown[]).includes(item);
      return isPresent ? text : appendChild(text, node, item);
    }
  }
  throw new HookError('invalid-settings', `has a "${path.join('.')}" field that is not a list`);
}

/** Removes an item from the array at `path`, along with any containers left empty. */
export function removeItem(text: string, path: readonly string[], item: string): string {
  if (text.trim() === '') return text;
  const root = parseJson(text);
  const items = findNodeAtLocation(root, [...path])?.children ?? [];
  const index = items.findIndex(({ value }) => value === item);
  if (index < 0) return text;
  const removalPath = [...path, index];
  while (
    removalPath.length > 1 &&
    findNodeAtLocation(root, removalPath.slice(0, -1))?.children?.length === 1
  ) {
    removalPath.pop();
  }
  return removeAt(text, root, removalPath);
}
