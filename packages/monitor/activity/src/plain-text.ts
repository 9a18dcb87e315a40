// Markdown as a reader sees it, for places that can't render it. The repeats in these patterns are
// bounded, because the text can be hostile.

const FENCE = /^\s*(?:```|~~~)/;
/** A horizontal rule, or the line below the head of a table. */
const RULE = /^[\s|:]*[-=*_]{3}[-=*_\s|:]*$/;
/** The marks of quotes, headings, list items and their checkboxes. */
const BLOCK_MARKS = /^\s*(?:>\s?){0,8}(?:#{1,6}\s+|[-*+]\s+(?:\[[ xX]\]\s+)?)?/;
const TABLE_ROW = /^\|(.*)\|\s*$/;
/** Code, a link, or emphasis. `__init__`, `2*3*4` and `src/**` are none of them. */
const INLINE =
  /(`{1,2})([^`].{0,300}?)\1|!?\[([^[\]]{0,300})\]\(([^()\s]{1,500})\)|(?<![\w*/\\])(\*{1,3}|~~|_)([^\s*_/.].{0,300}?)(?<=[^\s*])\5(?![\w*])/g;

/** Returns Markdown without its marks. Code stays as it is, and a web link keeps its address. */
export function toPlainText(markdown: string): string {
  const lines: string[] = [];
  let isCode = false;
  for (const line of markdown.split('\n')) {
    if (FENCE.test(line)) isCode = !isCode;
    else if (isCode) lines.push(line);
    else if (!RULE.test(line)) lines.push(stripInline(stripBlock(line)));
  }
  return lines.join('\n');
}

function stripBlock(line: string): string {
  const text = line.replace(BLOCK_MARKS, '');
  return TABLE_ROW.exec(text)?.[1]?.replaceAll('|', '·') ?? text;
}

function stripInline(text: string): string {
  return text.replace(INLINE, (...groups: readonly (string | undefined)[]) => {
    const [, , code, label, address = '', , emphasized] = groups;
    if (code !== undefined) return code;
    const inner = stripInline(label ?? emphasized ?? '');
    return /^https?:/.test(address) && address !== inner ? `${inner} (${address})` : inner;
  });
}
