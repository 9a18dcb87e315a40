// Draws Markdown from its tokens. It never becomes HTML, images never load, and no word of the
// source is left out: the agent reads all of it.
import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';
import type { ComponentChildren } from 'preact';

import { MarkedText } from './marked-text.js';

/** Parsing can take quadratic time, so a longer text is shown as it is. */
const MAX_CHARS = 20_000;

/** Text of an agent in Markdown. */
export function Markdown({ text }: { text: string }) {
  const tokens = parse(text);
  return tokens === undefined ? <p>{plain(text)}</p> : <>{draw(tokens)}</>;
}

function parse(text: string): readonly Token[] | undefined {
  if (text.length > MAX_CHARS) return undefined;
  try {
    const tokens = new Lexer().lex(text);
    // The parser drops some parts, such as a second definition of a link, or extra cells of a row.
    return hasAllWords(tokens, text) ? tokens : undefined;
  } catch {
    // Quotes or lists that are nested thousands of times overflow the stack.
    return undefined;
  }
}

function hasAllWords(tokens: readonly Token[], source: string): boolean {
  const parsed = countWords(tokens.map(collectText).join(' '));
  return [...countWords(source)].every(([word, count]) => (parsed.get(word) ?? 0) >= count);
}

function countWords(text: string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [word] of text.matchAll(/\p{L}+/gu)) counts.set(word, (counts.get(word) ?? 0) + 1);
  return counts;
}

/** Returns the source of the blocks that {@link draw} gets. */
function collectText(token: Token): string {
  const known = token as MarkedToken;
  if (known.type === 'blockquote') return known.tokens.map(collectText).join(' ');
  if (known.type === 'list') return known.items.map(collectText).join(' ');
  if (known.type === 'list_item') return known.tokens.map(collectText).join(' ');
  if (known.type !== 'table') return known.raw;
  return [known.header, ...known.rows].flatMap((row) => row.map(({ text }) => text)).join(' ');
}

function plain(text: string): ComponentChildren {
  return <MarkedText text={text} />;
}

function draw(tokens: readonly Token[]): ComponentChildren {
  return tokens.map((token) => drawBlock(token as MarkedToken));
}

function drawBlock(token: MarkedToken): ComponentChildren {
  switch (token.type) {
    case 'space':
      return null;
    // The headings of an agent are not part of the outline of the page.
    case 'heading':
      return <b class="heading">{draw(token.tokens)}</b>;
    case 'paragraph':
      return <p>{draw(token.tokens)}</p>;
    case 'blockquote':
      return <blockquote>{draw(token.tokens)}</blockquote>;
    case 'list':
      return drawList(token);
    case 'table':
      return drawTable(token);
    case 'code':
      return (
        <pre class="well">
          {token.lang && <small>{plain(`${token.lang}\n`)}</small>}
          {plain(token.text)}
        </pre>
      );
    case 'def':
      return <p>{plain(token.raw.trimEnd())}</p>;
    case 'html':
      return token.block ? <p>{plain(token.raw.trimEnd())}</p> : plain(token.raw);
    case 'hr':
      return <hr />;
    default:
      return drawInline(token);
  }
}

function drawInline(token: MarkedToken): ComponentChildren {
  switch (token.type) {
    case 'text':
      return token.tokens === undefined ? plain(token.raw) : draw(token.tokens);
    case 'escape':
      return plain(token.text);
    case 'strong':
      return <b>{draw(token.tokens)}</b>;
    case 'em':
      return <em>{draw(token.tokens)}</em>;
    case 'codespan':
      return <code>{plain(token.text)}</code>;
    case 'link':
      return drawLink(token);
    // Images and the rest stay as they were written.
    default:
      return plain(token.raw);
  }
}

function drawList({ ordered, start, items }: Tokens.List): ComponentChildren {
  const children = items.map(({ tokens }, index) => <li key={index}>{draw(tokens)}</li>);
  return ordered ? <ol start={start === '' ? 1 : start}>{children}</ol> : <ul>{children}</ul>;
}

function drawTable({ header, rows }: Tokens.Table): ComponentChildren {
  return (
    <table>
      <thead>
        <tr>
          {header.map(({ tokens }, column) => (
            <th key={column}>{draw(tokens)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((cells, row) => (
          <tr key={row}>
            {cells.map(({ tokens }, column) => (
              <td key={column}>{draw(tokens)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A link shows its address, and opens only if that is http or https. */
function drawLink({ href, text, title, tokens }: Tokens.Link): ComponentChildren {
  const address = /^https?:\/\//i.test(href) ? (
    <a class="link" href={href} target="_blank" rel="noreferrer">
      {plain(href)}
    </a>
  ) : (
    plain(href)
  );
  if (text === href && !title) return address;
  return (
    <>
      {draw(tokens)} ({address}
      {title && plain(` ${title}`)})
    </>
  );
}
