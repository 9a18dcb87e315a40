// Shows text of agents, which is untrusted and can be very long.
import { toPlainText } from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { Button } from './button.js';
import { visible } from './format.js';

/**
 * Size of the first page of an output, and of each further one. Characters are limited too, because
 * one line can have a megabyte.
 */
const FIRST_PAGE = { lines: 30, chars: 4000 };
const NEXT_PAGE = { lines: 500, chars: 60_000 };
const LONG_WORD = /(\S{400})/;
/** Lines that say what went wrong. */
const ERROR_LINE = /^([ \t]*(?:\w*error|fatal|panic)\b.*)/im;
/** No row is wide enough for more characters. */
const LINE_CHARS = 300;
/** Marks and the paths of links take up room that the line doesn't need. */
const SOURCE_CHARS = 1000;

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

/** The size of a part of a text. */
export interface Size {
  readonly lines: number;
  readonly chars: number;
}

/** Returns how much of a text is shown after some clicks on {@link More}. */
export function sizeAfter(clicks: number, first: Size): Size {
  return {
    lines: first.lines + clicks * NEXT_PAGE.lines,
    chars: first.chars + clicks * NEXT_PAGE.chars,
  };
}

/** Returns the beginning of a string, up to a size. */
export function truncate(text: string, { lines, chars }: Size): string {
  return text.slice(0, chars).split('\n', lines).join('\n');
}

interface MoreProps {
  readonly rest: string;
  /** Number of characters after `rest` that are not loaded. Default: 0. */
  readonly missing?: number;
  readonly onClick: () => void;
}

/** The button for the rest of a string: `Show 36 more lines`. */
export function More({ rest, missing = 0, onClick }: MoreProps) {
  const chars = rest.length + missing;
  if (chars === 0) return null;
  // If at most one more line follows, the button counts characters, because that line can be very
  // long.
  const lines = missing > 0 ? 0 : rest.split('\n').length - 1;
  return (
    <Button variant="ghost" onClick={onClick}>
      Show {lines > 1 ? formatCount(lines, 'more line') : formatCount(chars, 'more character')}
    </Button>
  );
}

/** Input or output of a call, in pages. Lines that report an error are marked. */
export function Output({ text }: { text: string }) {
  const [pages, setPages] = useState(0);
  const shown = truncate(text, sizeAfter(pages, FIRST_PAGE));
  return (
    <>
      <pre>{split(shown, ERROR_LINE, { match: errorLine, between: plainText })}</pre>
      <More rest={text.slice(shown.length)} onClick={() => setPages(pages + 1)} />
    </>
  );
}

function errorLine(line: string): VNode {
  return <span class="bad">{plainText(line)}</span>;
}

/**
 * Returns the beginning of Markdown as one line without its marks, for rows in lists. It needs no
 * parser, which the first view could not afford.
 */
export function toPlainLine(markdown: string): string {
  return visible(toPlainText(markdown.slice(0, SOURCE_CHARS)).slice(0, LINE_CHARS));
}
