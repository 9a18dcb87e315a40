// Shows text of agents, which is untrusted and can be very long.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { formatCount, visible } from './format.js';

/**
 * Size of the first page of an output, and of each further one. Characters are limited too, because
 * one line can have a megabyte.
 */
const FIRST_PAGE = { lines: 30, chars: 4000 };
const NEXT_PAGE = { lines: 500, chars: 60_000 };
const LONG_WORD = /(\S{400})/;
/** Lines that say what went wrong. */
const ERROR_LINE = /^([ \t]*(?:\w*error|fatal|panic)\b.*)/im;
/** Code between two lines of three backticks. An agent may leave out the second line. */
const CODE_BLOCK = /^```.*\n([\s\S]*?)(?:\n```[ \t]*$|(?![\s\S]))/m;
const LIST_ITEM = /^( {0,8})(?:[-*•]|(\d{1,4}[.)])) +/;
const CODE_OR_STRONG = /(`[^`\n]+`|\*\*[^*\n]+\*\*)/;
/** A longer answer is shown without structure, since each line and mark becomes an element. */
const MAX_PROSE_CHARS = 50_000;

interface Drawers {
  readonly match: (part: string) => VNode;
  readonly between: (part: string) => VNode | string;
}

/**
 * Splits a string by a pattern with one group. Draws the matches of the group in one way, and the
 * text between them in another.
 */
function split(text: string, pattern: RegExp, draw: Drawers): VNode {
  const parts = text.split(pattern);
  return (
    <>{parts.map((part, index) => (index % 2 === 1 ? draw.match(part) : draw.between(part)))}</>
  );
}

function plainText(text: string): VNode {
  return <Text text={text} />;
}

/**
 * Any text of an agent. Long words can break: without that, browsers need half a minute for a line
 * of 200,000 characters.
 */
export function Text({ text }: { text: string }) {
  const match = (word: string): VNode => (
    <>
      {word}
      <wbr />
    </>
  );
  return split(visible(text), LONG_WORD, { match, between: (part) => part });
}

/** Returns the beginning of a string, with up to `lines` lines and `chars` characters. */
function beginning(text: string, lines: number, chars: number): string {
  return text.slice(0, chars).split('\n', lines).join('\n');
}

/** A button that says how much of a string is not shown: `36 more lines`. */
function More({ rest, onClick }: { rest: string; onClick: () => void }) {
  if (rest === '') return null;
  // If at most one more line follows, the button counts characters, because that line can be very
  // long.
  const lines = rest.split('\n').length - 1;
  return (
    <button class="more" onClick={onClick}>
      {lines > 1 ? formatCount(lines, 'more line') : formatCount(rest.length, 'more character')}
    </button>
  );
}

/** Input or output of a call, in pages. Lines that report an error are marked. */
export function Output({ text }: { text: string }) {
  const [pages, setPages] = useState(0);
  const shown = beginning(
    text,
    FIRST_PAGE.lines + pages * NEXT_PAGE.lines,
    FIRST_PAGE.chars + pages * NEXT_PAGE.chars,
  );
  return (
    <>
      <pre>{split(shown, ERROR_LINE, { match: errorLine, between: plainText })}</pre>
      <More rest={text.slice(shown.length)} onClick={() => setPages(pages + 1)} />
    </>
  );
}

function errorLine(line: string): VNode {
  return <span class="fail">{plainText(line)}</span>;
}

/**
 * Text of a person or an agent, with the structure that people see in Markdown: paragraphs, lists,
 * code. It never becomes HTML.
 */
export function Prose({ text }: { text: string }) {
  if (text.length > MAX_PROSE_CHARS) return <p>{plainText(text)}</p>;
  return split(text, CODE_BLOCK, {
    match: (code) => <pre class="well">{plainText(code)}</pre>,
    between: (part) => <>{part.split('\n').map(paragraph)}</>,
  });
}

/** Returns a line as a paragraph or an item of a list. A heading becomes bold. */
function paragraph(line: string): VNode {
  const [sign, indent, number = '–'] = LIST_ITEM.exec(line) ?? [];
  if (sign === undefined) return <p>{words(line.replace(/^#{1,6} (.*)/, '**$1**'))}</p>;
  return (
    <p class="item cells">
      <span class="quiet">
        {indent}
        {number}
      </span>
      <span>{words(line.slice(sign.length))}</span>
    </p>
  );
}

/** Returns text with its `code` and **bold** parts. */
function words(text: string): VNode {
  const match = (part: string): VNode => {
    if (part.startsWith('`')) return <code>{plainText(part.slice(1, -1))}</code>;
    return <b>{plainText(part.slice(2, -2))}</b>;
  };
  return split(text, CODE_OR_STRONG, { match, between: plainText });
}
