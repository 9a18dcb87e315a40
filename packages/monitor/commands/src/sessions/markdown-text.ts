// Renders an agent's Markdown for a terminal. Web links show their URL, and unsupported syntax is
// printed as written.
import { clipOrPad, paint, stringWidth } from '@aepkit/commands';
import {
  isFileLink,
  type MarkedToken,
  parseMarkdown,
  type Token,
  type Tokens,
} from '@aepkit/model/preview/markdown';
import wrapAnsi from 'wrap-ansi';

/** Deep lists and narrow terminals still get this many columns for their text. */
const MIN_COLUMNS = 20;

/** Renders already escaped text. Returns undefined if it's too large or unusual to parse. */
export function markdownLines(text: string, width: number): string[] | undefined {
  const tokens = parseMarkdown(text);
  return tokens && renderBlocks(tokens, width, 'loose');
}

function renderBlocks(
  tokens: readonly Token[],
  width: number,
  spacing: 'loose' | 'tight',
): string[] {
  return tokens
    .map((token) => renderBlock(token as MarkedToken, Math.max(MIN_COLUMNS, width)))
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index > 0 && spacing === 'loose' ? ['', ...lines] : lines));
}

function renderBlock(token: MarkedToken, width: number): string[] {
  switch (token.type) {
    case 'space':
    case 'checkbox':
      return [];
    case 'heading':
      return wrap(emphasize(renderInline(token.tokens), paint.bold, '# ', ''), width);
    case 'paragraph':
      return wrap(renderInline(token.tokens), width);
    case 'text':
      return wrap(renderInline([token]), width);
    case 'blockquote':
      return renderBlocks(token.tokens, width - 2, 'loose').map(
        (line) => `${paint.dim('│')} ${line}`,
      );
    case 'list':
      return renderList(token, width);
    case 'table':
      return renderTable(token, width);
    // Code isn't wrapped, so that it can be copied.
    case 'code':
      return token.text.split('\n').map((line) => `    ${paint.cyan(line)}`);
    case 'hr':
      return [paint.dim('─'.repeat(MIN_COLUMNS))];
    default:
      return token.raw.trimEnd().split('\n');
  }
}

function renderList({ ordered, start, items }: Tokens.List, width: number): string[] {
  return items.flatMap(({ tokens, task, checked }, index) => {
    const bullet = ordered ? `${(start === '' ? 1 : start) + index}.` : '•';
    const box = checked === true ? '[x]' : '[ ]';
    const mark = task ? box : bullet;
    const [first = '', ...rest] = renderBlocks(tokens, width - mark.length - 1, 'tight');
    return [`${mark} ${first}`, ...rest.map((line) => `${' '.repeat(mark.length)} ${line}`)];
  });
}

/** A table that doesn't fit is printed as written, because truncating it would lose text. */
function renderTable({ header, rows, raw }: Tokens.Table, width: number): string[] {
  const cells = [header, ...rows].map((row) => row.map(({ tokens }) => renderInline(tokens)));
  const widths = header.map((_, index) =>
    cells.reduce((max, row) => Math.max(max, stringWidth(row[index] ?? '')), 0),
  );
  if (widths.reduce((sum, each) => sum + each + 2, -2) > width) return raw.trimEnd().split('\n');
  const [heading = '', ...lines] = cells.map((row) =>
    row.map((cell, index) => clipOrPad(cell, widths[index] ?? 0)).join('  '),
  );
  const rule = widths.map((each) => '─'.repeat(each)).join('  ');
  return [paint.bold(heading), paint.dim(rule), ...lines];
}

function renderInline(tokens: readonly Token[]): string {
  return tokens.map((token) => renderSpan(token as MarkedToken)).join('');
}

function renderSpan(token: MarkedToken): string {
  switch (token.type) {
    case 'text':
      return token.tokens === undefined ? token.raw : renderInline(token.tokens);
    case 'escape':
      return token.text;
    case 'br':
      return '\n';
    // Already rendered as the list item's marker.
    case 'checkbox':
      return '';
    case 'strong':
    case 'em':
      return paint.bold(renderInline(token.tokens));
    case 'codespan':
      return emphasize(token.text, paint.cyan, '`', '`');
    case 'link':
      if (isFileLink(token)) return renderInline(token.tokens);
      return token.raw.startsWith('[') && token.raw.includes(token.href)
        ? `${renderInline(token.tokens)} ${paint.dim(`(${token.href})`)}`
        : token.raw;
    default:
      return token.raw;
  }
}

/** Without colors, keeps the Markdown syntax so that the emphasis isn't lost. */
function emphasize(text: string, style: (text: string) => string, open: string, close: string) {
  const styled = style(text);
  return styled === text ? open + text + close : styled;
}

/** Wraps at spaces, never splitting a long word such as a URL. */
function wrap(text: string, width: number): string[] {
  return wrapAnsi(text, width).split('\n');
}
