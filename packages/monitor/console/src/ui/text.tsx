// Renders agent text, which is untrusted and can be very long.
import { toPlainText } from '@aepkit/model/activity';
import { splitAtRightToLeftWords } from '@aepkit/model/preview';
import { formatCount } from '@aepkit/utils';
import { createContext, type VNode } from 'preact';
import { useContext, useState } from 'preact/hooks';

import { visible } from '../lib/format.js';
import { Button } from './button.js';

/** Page sizes for long output. Characters are capped too, since one line can be a megabyte long. */
const FIRST_PAGE = { lines: 30, chars: 4000 };
const NEXT_PAGE = { lines: 500, chars: 60_000 };
const LONG_WORD = /(\S{400})/;
const ERROR_LINE = /^([ \t]*(?:\w*error|fatal|panic)\b.*)/im;
/** More than fits in any row. */
const LINE_CHARS = 300;
/** Allows for the Markdown syntax and link targets that get stripped. */
const SOURCE_CHARS = 1000;

/** Whether texts and calls are shown uncut, as in an export and where a search hit leads. */
export const IsWhole = createContext(false);

interface Renderers {
  readonly match: (part: string) => VNode;
  readonly between: (part: string) => VNode | string;
}

/** Renders a pattern's matches and the text between them. The pattern needs one capture group. */
function renderMatches(text: string, pattern: RegExp, render: Renderers): VNode {
  const parts = text.split(pattern);
  return (
    <>{parts.map((part, index) => (index % 2 === 1 ? render.match(part) : render.between(part)))}</>
  );
}

function plainText(text: string): VNode {
  return <Text text={text} />;
}

/**
 * Renders agent text with break opportunities in very long words. Without them, browsers take half
 * a minute to lay out a 200,000-character line.
 */
export function Text({ text }: { text: string }) {
  const match = (word: string): VNode => (
    <>
      {word}
      <wbr />
    </>
  );
  return renderMatches(visible(text), LONG_WORD, { match, between: (part) => part });
}

/** Like {@link Text}, but keeps right-to-left words in the order in which a shell reads them. */
export function CodeText({ text }: { text: string }) {
  const parts = splitAtRightToLeftWords(text).map(plainText);
  return <>{parts.map((part, index) => (index % 2 === 1 ? <bdi>{part}</bdi> : part))}</>;
}

export interface Size {
  readonly lines: number;
  readonly chars: number;
}

/** Returns how much text to show after {@link ShowMore} has been clicked this many times. */
export function sizeAfter(clicks: number, first: Size): Size {
  return {
    lines: first.lines + clicks * NEXT_PAGE.lines,
    chars: first.chars + clicks * NEXT_PAGE.chars,
  };
}

export function truncate(text: string, { lines, chars }: Size): string {
  return text.slice(0, chars).split('\n', lines).join('\n');
}

interface ShowMoreProps {
  readonly rest: string;
  /** The number of characters beyond `rest` that haven't been loaded. */
  readonly missing?: number;
  readonly onClick: () => void;
}

/** The button that reveals truncated text, such as `Show 36 more lines`. */
export function ShowMore({ rest, missing = 0, onClick }: ShowMoreProps) {
  const chars = rest.length + missing;
  if (chars === 0) return null;
  // Report characters unless we know that several lines remain, since one line can be very long.
  const lines = missing > 0 ? 0 : rest.split('\n').length - 1;
  return (
    <Button variant="ghost" onClick={onClick}>
      Show {lines > 1 ? formatCount(lines, 'more line') : formatCount(chars, 'more character')}
    </Button>
  );
}

/** Shows a call's input or output a page at a time, with error lines highlighted. */
export function Output({ text, isCommand = false }: { text: string; isCommand?: boolean }) {
  const [pages, setPages] = useState(0);
  const visibleText = useContext(IsWhole) ? text : truncate(text, sizeAfter(pages, FIRST_PAGE));
  return (
    <>
      <pre>
        {isCommand ? (
          <CodeText text={visibleText} />
        ) : (
          renderMatches(visibleText, ERROR_LINE, { match: errorLine, between: plainText })
        )}
      </pre>
      <ShowMore rest={text.slice(visibleText.length)} onClick={() => setPages(pages + 1)} />
    </>
  );
}

function errorLine(line: string): VNode {
  return <span class="bad">{plainText(line)}</span>;
}

/**
 * Reduces Markdown to one line of plain text for list rows. It avoids the Markdown parser, which is
 * too large for the initial bundle.
 */
export function toPlainLine(markdown: string): string {
  return visible(toPlainText(markdown.slice(0, SOURCE_CHARS)).slice(0, LINE_CHARS));
}
