// Edits JSON text without changing its comments or layout. Callers put the path of the file before
// each error message.
import {
  applyEdits,
  createScanner,
  type Edit,
  findNodeAtLocation,
  type JSONPath,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from 'jsonc-parser';

import { HookError } from './errors.js';

/**
 * Parses JSON that may contain comments and trailing commas. Throws {@link HookError}
 * `invalid-settings` with the place of the first error.
 */
export function parseJson(text: string): Node {
  const errors: ParseError[] = [];
  let root: Node | undefined;
  try {
    // The parser does not know byte order marks. The space keeps the offsets.
    root = parseTree(text.replace(/^\ufeff/, ' '), errors, { allowTrailingComma: true });
  } catch {
    // The parser collects syntax errors in `errors`. It throws only if the stack overflows.
    throw new HookError('invalid-settings', 'is nested too deeply');
  }
  const [first] = errors;
  if (first === undefined && root !== undefined) return root;
  const lines = text.slice(0, first?.offset).split('\n');
  const reason = first === undefined ? 'ValueExpected' : printParseErrorCode(first.error);
  throw new HookError(
    'invalid-settings',
    `is not valid JSON: ${reason} in line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`,
  );
}

/**
 * Adds a value at the end of a list, or a member at the end of an object, in the layout of the
 * text. The library's own `modify` formats the lines around it as well, and moves comments.
 */
export function appendChild(text: string, container: Node, value: unknown, name?: string): string {
  const [first, last] = [container.children?.[0], container.children?.at(-1)];
  const end = last === undefined ? container.offset + 1 : endOf(last);
  const rest = text.slice(end, endOf(container) - 1);
  // Comments after the last child belong to it.
  const at = end + rest.trimEnd().length;
  const hasTrailingComma = last !== undefined && commaAfter(text, last) !== undefined;

  // In a block, each child has a line of its own. An empty container becomes a block if the file
  // has several lines, or is only `{}`.
  const isBlock =
    first === undefined
      ? text.trim().includes('\n') || text.trim() === '{}'
      : text.slice(container.offset, first.offset).includes('\n');
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  const indent = /\n([ \t]+)\S/.exec(text)?.[1] ?? '  ';
  const closingBreak = eol + indentAt(text, container.offset);
  const childBreak =
    isBlock && first !== undefined ? eol + indentAt(text, first.offset) : closingBreak + indent;

  // Outside a block, we indent the value and then join its lines, to get a space after each colon
  // and comma.
  const json = isBlock
    ? JSON.stringify(value, null, indent).replaceAll('\n', childBreak)
    : JSON.stringify(value, null, 1).replace(/\n */g, ' ');
  const space = last === undefined ? '' : ' ';
  // After a line comment, the child needs a new line.
  const before = isBlock || rest.includes('//') ? childBreak : space;
  const after =
    (hasTrailingComma ? ',' : '') +
    (isBlock && first === undefined && !rest.includes('\n') ? closingBreak : '');
  const key = name === undefined ? '' : `${JSON.stringify(name)}: `;
  const comma: Edit[] =
    last === undefined || hasTrailingComma ? [] : [{ offset: end, length: 0, content: ',' }];
  return applyEdits(text, [
    ...comma,
    { offset: at, length: 0, content: before + key + json + after },
  ]);
}

/**
 * Removes an element or a member with its comma and the white space before it: takes back
 * {@link appendChild}. Comments stay.
 */
export function removeAt(text: string, root: Node, path: JSONPath): string {
  const value = findNodeAtLocation(root, path);
  const child = value?.parent?.type === 'property' ? value.parent : value;
  const container = child?.parent;
  if (child === undefined || container?.children === undefined) return text;
  const [open, close] = [container.offset + 1, endOf(container) - 1];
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

/** Returns the offset of the comma after a node. */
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

/** Returns the white space at the start of a line. */
function indentAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset))?.[0] ?? '';
}
