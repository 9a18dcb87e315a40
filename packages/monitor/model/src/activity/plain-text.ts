// Strips Markdown for places that can't render it. The patterns use bounded repetition, because the
// text can be hostile.

const FENCE = /^\s*(?:```|~~~)/;
/** A horizontal rule, or a table's delimiter row. */
const RULE = /^[\s|:]*[-=*_]{3}[-=*_\s|:]*$/;
/** Markers for quotes, headings, list items and checkboxes. */
const BLOCK_MARKS = /^\s*(?:>\s?){0,8}(?:#{1,6}\s+|[-*+]\s+(?:\[[ xX]\]\s+)?)?/;
const TABLE_ROW = /^\|(.*)\|\s*$/;
/** Code, links and emphasis, but not `__init__`, `2*3*4`, `src/**` or `handlers[name](payload)`. */
const INLINE =
  /(`{1,2})([^`].{0,300}?)\1|(?<![a-zA-Z\d\])])!?\[([^[\]]{0,300})\]\(([^()\s]{1,500})\)|(?<![\w*/\\])(\*{1,3}|~~|_)([^\s*_/.].{0,300}?)(?<=[^\s*])\5(?![\w*])/g;

/** Removes Markdown syntax. Code is left alone, and web links keep their URL. */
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
