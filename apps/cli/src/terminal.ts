import { once } from 'node:events';
import { createRequire } from 'node:module';
import { styleText } from 'node:util';

/** Writes text and a line feed to standard output. Waits if the reader is slow. */
export async function print(text: string): Promise<void> {
  if (!process.stdout.write(`${text}\n`)) await once(process.stdout, 'drain');
}

/**
 * Ends the command without an error if the reader of its output has ended (`| head`). Other errors, such as a full disk, are reported. If standard
 * error is closed, the command continues.
 */
export function quietPipes(): void {
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(0);
    say(`aep: cannot write to standard output: ${error.message}`);
    process.exit(1);
  });
}

/** Writes one line for people to standard error. */
export function say(text: string): void {
  process.stderr.write(`${text}\n`);
}

// A terminal obeys control characters, and other programs write the Events. So these are escaped: C0, DEL, C1, line and paragraph separators,
// marks that change the direction of text, and invisible characters, which make different words look the same. Joiners of emoji stay.
const UNSAFE = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff\u{e0000}-\u{e007f}]/gu;

/** Returns text that is safe to print in a terminal: control characters and invisible ones become escapes. */
export function escapeText(text: string): string {
  return text.replace(UNSAFE, (char) => {
    const code = char.codePointAt(0) ?? 0;
    if (code > 0xffff) return `\\u{${code.toString(16)}}`;
    return code < 256 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`;
  });
}

const require = createRequire(import.meta.url);

/** Returns the number of columns that a string takes in a terminal. */
export function stringWidth(text: string): number {
  if (/^[ -~…]*$/.test(text)) return text.length;
  // Loading the library takes longer than starting Node, and most commands do not need it.
  return (require('string-width') as { default: (text: string) => number }).default(text);
}

/** Cuts a string to a number of columns, never inside a character. A cut string ends with an ellipsis. */
export function clip(text: string, columns: number): string {
  if (stringWidth(text) <= columns) return text;
  let kept = '';
  let width = 1;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    width += stringWidth(segment);
    if (width > columns) break;
    kept += segment;
  }
  return `${kept}…`;
}

/** Cuts or pads a string to exactly this many columns. Chinese characters and emoji take two. */
export function column(text: string, columns: number): string {
  const cut = clip(text, columns);
  return cut + ' '.repeat(Math.max(0, columns - stringWidth(cut)));
}

/** Functions that colour a string, or return it unchanged if colours are off. */
export type Paint = Record<'dim' | 'bold' | 'yellow' | 'red' | 'green' | 'cyan', (text: string) => string>;

/** Returns colours for a terminal, unless `NO_COLOR` is set. */
export function painter(stream: { isTTY?: boolean }, env: Readonly<Record<string, string | undefined>> = process.env): Paint {
  const on = stream.isTTY === true && (env.NO_COLOR ?? '') === '';
  const style = (name: keyof Paint) => (text: string) => (on ? styleText(name, text, { validateStream: false }) : text);
  return { dim: style('dim'), bold: style('bold'), yellow: style('yellow'), red: style('red'), green: style('green'), cyan: style('cyan') };
}

/** Shows the progress of a command in one line, in a terminal only. */
export class Progress {
  #last = -Infinity;
  #shown = false;

  /** Replaces the line, at most every 200 ms. */
  show(text: () => string): void {
    if (!process.stderr.isTTY || performance.now() - this.#last < REFRESH_MS) return;
    this.#last = performance.now();
    this.#shown = true;
    process.stderr.write(`\r\u001b[K${text()}`);
  }

  /** Removes the line, so that other output can follow. */
  clear(): void {
    if (this.#shown) process.stderr.write('\r\u001b[K');
    this.#shown = false;
    this.#last = -Infinity;
  }
}

const REFRESH_MS = 200;

/** Returns JSON text with all digits of integers beyond 2^53, which are `bigint` values here. */
export function exactJson(value: object): string {
  // Node has it since version 21, the types of TypeScript do not.
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return JSON.stringify(value, (_name, member: unknown) => (typeof member === 'bigint' ? rawJSON(member.toString()) : member));
}

/** Asks a question in the terminal. Returns whether the answer is yes. */
export async function confirm(question: string): Promise<boolean> {
  const { createInterface } = await import('node:readline/promises');
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(?:es)?$/i.test((await reader.question(question)).trim());
  } finally {
    reader.close();
  }
}

/** Returns text of people and agents for a cell of a table: on one line, and escaped. */
export function oneLine(text: string): string {
  return escapeText(text.replace(/[ \t\r\n]+/g, ' ').trim());
}

/** Returns the beginning of a session id, enough to find the session. Ids that begin with a time or a prefix need more characters. */
export function shortId(id: string): string {
  return escapeText(id.slice(0, /^(?:[\da-f]{8}-[\da-f]{4}-7|[a-z]+_|\d{13})/.test(id) ? 13 : 8));
}
