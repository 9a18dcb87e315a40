// The diff viewer. It's also used in HTML exports, so it must not read live data.
import './diff.css';

import { markText } from '@aepkit/model/preview';
import type { Line } from '@aepkit/model/preview/lines';
import { type ComponentChildren, Fragment } from 'preact';
import { useContext, useMemo } from 'preact/hooks';

import { splitPath } from '../lib/format.js';
import type { Token } from '../syntax/highlight.js';
import { type Tokenize, useTokenizer } from '../syntax/syntax.js';
import { MarkedCode, MarkedText, OnCard } from './marked-text.js';
import { Text } from './text.js';

const SIGNS: Partial<Record<Line['type'], string>> = { added: '+', removed: '−' };
/** Some grammars take quadratic time, so long hunks are highlighted in pieces. */
const CHUNK_LINES = 100;
const REDACTION = /\[REDACTED:[^[\]]*\]/;

/** Shows a path with its file name in bold. Long paths wrap instead of being truncated. */
export function FilePath({ path }: { path: string }) {
  const { folder, base } = splitPath(path);
  return (
    <code class="file-path">
      <MarkedCode text={folder} />
      <b>
        <MarkedCode text={base} />
      </b>
    </code>
  );
}

interface DiffProps {
  readonly lines: readonly Line[];
  /** Determines the language for highlighting. */
  readonly path: string;
  /** Returns extra attributes for a line, and content to render below it. */
  readonly annotate?: (index: number) => { attributes: object | false; below: ComponentChildren };
}

/** Renders diff lines. Line numbers and signs are left out when the text is copied. */
export function Diff({ lines, path, annotate }: DiffProps) {
  const language = /[^./\\]*$/.exec(path)?.[0].toLowerCase();
  const tokenize = useTokenizer(language);
  const tokens = useMemo(() => tokenize && highlight(lines, tokenize), [lines, tokenize]);
  const maxLineNumber = lines.reduce(
    (max, line) => Math.max(max, line.number ?? 0, line.oldNumber ?? 0),
    0,
  );
  const width =
    maxLineNumber === 0 ? '0px' : `${Math.max(3, String(maxLineNumber).length) + 1.5}ch`;
  const hasOldNumbers = lines.some((line) => 'oldNumber' in line);
  // Memoized, because every keystroke in a comment re-renders the rows.
  const cells = useMemo(
    () => lines.map((line, index) => <Cells key={index} line={line} tokens={tokens?.get(line)} />),
    [lines, tokens],
  );
  return (
    <div class="diff" style={{ '--new': width, '--old': hasOldNumbers ? width : '0px' }}>
      {lines.map(({ type }, index) => {
        const { attributes, below } = annotate?.(index) ?? {};
        return (
          <Fragment key={index}>
            <div data-line={type} {...attributes}>
              {cells[index]}
            </div>
            {below}
          </Fragment>
        );
      })}
    </div>
  );
}

function Cells({ line, tokens }: { line: Line; tokens: readonly Token[] | undefined }) {
  return (
    <>
      <i aria-hidden="true">{line.oldNumber}</i>
      <i aria-hidden="true">{line.number}</i>
      <i {...(line.type in SIGNS && { role: 'img', 'aria-label': line.type })}>
        {SIGNS[line.type]}
      </i>
      <code>
        <LineText line={line} tokens={tokens} />
      </code>
    </>
  );
}

/**
 * Highlights each hunk's old and new sides separately, since interleaved they aren't valid code.
 */
function highlight(lines: readonly Line[], tokenize: Tokenize): Map<Line, readonly Token[]> {
  const chunks: Line[][] = [[]];
  for (const line of lines) {
    if (line.type === 'hunk' || chunks.at(-1)?.length === CHUNK_LINES) chunks.push([]);
    if (line.type !== 'hunk') chunks.at(-1)?.push(line);
  }
  const result = new Map<Line, readonly Token[]>();
  for (const chunk of chunks) {
    for (const otherSide of ['added', 'removed']) {
      const side = chunk.filter(({ type }) => type !== otherSide);
      const tokens = tokenize(side.map(({ text }) => text).join('\n'));
      side.forEach((line, index) => result.set(line, tokens?.[index] ?? [{ text: line.text }]));
    }
  }
  return result;
}

function LineText({ line, tokens }: { line: Line; tokens: readonly Token[] | undefined }) {
  const { type, text, change, isRedacted } = line;
  const isOnCard = useContext(OnCard);
  // Trust only the monitor's flag, since an agent could write a redaction marker itself.
  if (isRedacted) return <Redacted text={text} />;
  // Highlighting would distract from a suspicious character.
  const isSuspicious = isOnCard && markText(text).some((segment) => segment.type !== 'text');
  if (isSuspicious) return <MarkedText text={text} />;
  // Only use the tokens if they reproduce the line exactly.
  const isExact = tokens?.map((token) => token.text).join('') === text;

  const safeTokens = isExact ? tokens : [{ text }];
  if (change === undefined) return renderRange(safeTokens, 0, text.length);
  const Changed = type === 'added' ? 'ins' : 'del';
  return (
    <>
      {renderRange(safeTokens, 0, change.start)}
      <Changed>{renderRange(safeTokens, change.start, change.end)}</Changed>
      {renderRange(safeTokens, change.end, text.length)}
    </>
  );
}

function renderRange(tokens: readonly Token[], start: number, end: number): ComponentChildren {
  let offset = 0;
  return tokens.map(({ text, kind }) => {
    const part = text.slice(Math.max(0, start - offset), Math.max(0, end - offset));
    offset += text.length;
    if (part === '') return null;
    const content = <Text text={part} />;
    return kind === undefined ? content : <span class={kind}>{content}</span>;
  });
}

function Redacted({ text }: { text: string }) {
  return text.split(REDACTION).map((part, index) => (
    <>
      {index > 0 && <span class="hidden-value">hidden</span>}
      <Text text={part} />
    </>
  ));
}
