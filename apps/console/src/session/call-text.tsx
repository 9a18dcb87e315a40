import { formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { Breakable } from '../breakable.js';
import { CopyButton } from '../copy.js';
import { visible } from '../format.js';

/** Size of the first part of a string, and of each further one. A line can have a megabyte. */
const FIRST = { lines: 30, chars: 4000 };
const MORE = { lines: 500, chars: 60_000 };
/** Lines that say what went wrong. */
const ERROR_LINE = /^\s*(?:\w*error|fatal|panic)\b/i;

interface CallTextProps {
  readonly title: string;
  readonly note?: string;
  readonly text: string;
}

/** Input or output of a call, in pages. */
export function CallText({ title, note, text }: CallTextProps): VNode {
  const [pages, setPages] = useState(0);
  const end = cutAfter(text, FIRST.lines + pages * MORE.lines, FIRST.chars + pages * MORE.chars);
  const rest = text.slice(end);
  const lines = rest === '' ? 0 : rest.split('\n').length;
  return (
    <section>
      <h3>{title}{note !== undefined && <small>{note}</small>}<CopyButton text={text} /></h3>
      <pre class="well">{visible(text.slice(0, end)).split('\n').map((line, index) => <span key={index} class={ERROR_LINE.test(line) ? 'fail' : undefined}>{index === 0 ? '' : '\n'}<Breakable text={line} /></span>)}</pre>
      {lines > 0 && <button type="button" class="more" onClick={() => setPages(pages + 1)}>{lines > 1 ? formatCount(lines - 1, 'more line') : formatCount(rest.length, 'more character')}</button>}
    </section>
  );
}

/** Text that an edit removed, and text that it added. */
export function EditText({ before, after }: { readonly before: string; readonly after: string }): VNode {
  return (
    <section>
      <h3>Change<CopyButton text={after} label="Copy new text" /></h3>
      <pre class="well edit">
        {before !== '' && <del>{visible(before.slice(0, MORE.chars))}</del>}
        {after !== '' && <ins>{visible(after.slice(0, MORE.chars))}</ins>}
      </pre>
    </section>
  );
}

/** Returns the length of the beginning of a string with up to `lines` lines and `chars` characters. */
function cutAfter(text: string, lines: number, chars: number): number {
  let end = -1;
  for (let line = 0; line < lines; line += 1) {
    end = text.indexOf('\n', end + 1);
    if (end < 0 || end > chars) return Math.min(text.length, chars);
  }
  return end;
}
