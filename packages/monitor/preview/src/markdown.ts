// Entry `@aepkit/preview/markdown`: parses an agent's Markdown within limits. Some inputs cost the
// parser quadratic time, or make millions of cells from a few lines.
import { Lexer, type MarkedToken, type Token, type TokensList } from 'marked';

export type { MarkedToken, Token, Tokens } from 'marked';

const MAX_CHARS = 100_000;
/** A longer paragraph is shown with its marks. */
const MAX_PARAGRAPH_CHARS = 5000;
/** Maximum depth of quotes and lists. */
const MAX_DEPTH = 16;
/** The line below the head of a table with 30 columns or more. */
const WIDE_TABLE = /(?:\|[ \t]*:?-+:?[ \t]*){30}/;

class BoundedLexer extends Lexer {
  #depth = 0;

  override blockTokens(source: string, tokens?: Token[], isClipped?: boolean): TokensList {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw new RangeError('the text is nested too deeply');
    const result = super.blockTokens(source, tokens, isClipped) as TokensList;
    this.#depth -= 1;
    return result;
  }

  override inlineTokens(source: string, tokens: Token[] = []): Token[] {
    if (source.length <= MAX_PARAGRAPH_CHARS) return super.inlineTokens(source, tokens);
    tokens.push({ type: 'text', raw: source, text: source });
    return tokens;
  }
}

/** Returns the tokens of a text. Undefined if it exceeds a limit, or if they would lose a word. */
export function parseMarkdown(text: string): readonly Token[] | undefined {
  if (text.length > MAX_CHARS || WIDE_TABLE.test(text)) return undefined;
  try {
    const tokens = new BoundedLexer().lex(text);
    // The parser drops some parts, such as a second definition of a link, or extra cells of a row.
    return hasAllWords(tokens, text) ? tokens : undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether a link names a local file, as Codex's do. Readers only need its label. */
export function isFileLink({
  href,
  text,
}: {
  readonly href: string;
  readonly text: string;
}): boolean {
  return text.trim() !== '' && /^(?:file:|~?\/(?!\/)|[a-z]:[\\/])/i.test(href);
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

/** Returns the source of the blocks in a token. */
function collectText(token: Token): string {
  const known = token as MarkedToken;
  if (known.type === 'blockquote') return known.tokens.map(collectText).join(' ');
  if (known.type === 'list') return known.items.map(collectText).join(' ');
  if (known.type === 'list_item') return known.tokens.map(collectText).join(' ');
  if (known.type !== 'table') return known.raw;
  return [known.header, ...known.rows].flatMap((row) => row.map(({ text }) => text)).join(' ');
}
